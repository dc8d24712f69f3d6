package convert

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/cmd/readdress/internal/diff"
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/route/ingress/gateway"
)

func TestAgainstNoticesEdits(t *testing.T) {
	const service = "---\n{kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}\n"
	private := strings.NewReplacer("ClassName: nginx", "ClassName: office", "a.example", "b.example").Replace(nginxIngress("private", "/", ""))
	text := nginxIngress("web", "/", "") + nginxIngress("admin", "/admin", basic+`, @enable-cors: "true"`) + private + service
	read := engine.Options{Compat: true, Enforce: true, Classes: map[string]string{"office": "nginx"}}
	output := string(mustRun(t, text, read, Options{Target: "traefik", Class: "traefik", Certificate: Ref{Name: "tls"}}).Output)
	for _, c := range []struct{ pattern, replacement, want string }{
		{`$`, "", "proved"},
		{`$`, text, "proved"}, // the Ingresses stay until the switch
		{`$`, strings.Replace(service, "app: web", "app: next", 1), "Service default/web differs in spec.selector.app"},
		{`secret: users`, "secret: others", "different"},
		{`addVaryHeader: true`, "frameDeny: true", "spec.headers.frameDeny"},
		{`(?s)(name: admin-headers-\w+)(\n    +- type.*?)(name: admin-basicauth-\w+)`, "$3$2$1", "the place of CORS after a guard or limit"},
		{`(?m)^    - matches:\n.*\n.*\n.*/admin\n(    - )`, "$1", "while a Middleware is missing"},
		{`$`, "---\n{kind: HTTPRoute, metadata: {name: more}, spec: {parentRefs: [{name: public}], rules: [{backendRefs: [{name: web, port: 80}]}]}}", "several classes"},
		{`- name: edge-office`, "- name: edge-office\n    - name: public-office", "different parents"},
		{`- name: edge-office`, "- name: edge-nginx", "several classes"},
	} {
		edited := regexp.MustCompile(c.pattern).ReplaceAllString(output, c.replacement)
		_, parts, err := Against(mustLoad(t, text, &read), mustLoad(t, edited, &read), &read, "traefik", false)
		require.NoError(t, err)
		for _, d := range parts {
			require.NoError(t, d.Run(diff.Sample{N: 1}))
			d.CompareInput(0)
		}
		got := fmt.Sprint(parts.Total().Gaps)
		if total := parts.Total(); total.Proved() {
			got = "proved"
		} else if total.Different > 0 {
			got = "different"
		}
		assert.Contains(t, got, c.want, c.pattern)
	}
}

func TestAgainstAllowsNoMoreThanVerify(t *testing.T) {
	for annotations, read := range map[string]engine.Options{
		`@configuration-snippet: "sub_filter a b;"`:        {Compat: true},
		login + `, @auth-signin: "https://login.example/"`: {Compat: true},
		office: {Compat: true, Handled: []string{"whitelist-source-range"}},
	} {
		text := nginxIngress("web", "/", annotations)
		r := mustRun(t, text, read, Options{Target: "traefik", Verify: true})
		require.Equal(t, NeedsPerson, r.Worst(r.Verdicts()), annotations)
		_, parts, err := Against(mustLoad(t, text, &read), mustLoad(t, string(r.Output), &read), &read, "traefik", false)
		require.NoError(t, err)
		assert.Contains(t, fmt.Sprint(parts[0].Gaps), "needs a person", annotations)
	}
}

func TestAgainstWithMergedClasses(t *testing.T) {
	text := nginxIngress("web", "/", login) + strings.NewReplacer("ClassName: nginx", "ClassName: office").Replace(nginxIngress("private", "/private", ""))
	read := engine.Options{Compat: true, Enforce: true, Classes: map[string]string{"office": "nginx"}}
	output := string(mustRun(t, text, read, Options{Target: "traefik", MergeClasses: true}).Output)
	for _, merge := range []bool{false, true} {
		_, parts, err := Against(mustLoad(t, text, &read), mustLoad(t, output, &read), &read, "traefik", merge)
		require.NoError(t, err)
		require.NoError(t, parts[0].Run(diff.Sample{N: 1}))
		parts[0].CompareInput(0)
		assert.Equal(t, merge, parts.Total().Proved(), parts.Total().Gaps)
	}
}

func TestAgainstKeepsListeners(t *testing.T) {
	secure := func(name string) string {
		text := strings.Replace(nginxIngress(name, "/", ""), "rules:", "tls: [{hosts: [a.example], secretName: tls}], rules:", 1)
		return strings.ReplaceAll(text, "a.example", name+".example")
	}
	text, read := secure("api")+secure("shop"), engine.Options{Compat: true, Enforce: true}
	const api = "hostname: api.example\n      port: 443"
	for _, c := range []struct {
		old, new string
		proved   bool
	}{
		{api, api, true},
		{"port: 443", "port: 8443", true}, // a load balancer forwards to the only port for https
		{api, "hostname: api.example\n      port: 8443", false},
		{api, "hostname: api.example\n      port: 442", false},
		{api, "hostname: other.example\n      port: 443", false},
	} {
		for _, target := range []Target{"traefik", ""} {
			output := string(mustRun(t, text, read, Options{Target: target, Class: "traefik"}).Output)
			require.Contains(t, output, c.old)
			edited := mustLoad(t, strings.ReplaceAll(output, c.old, c.new), &read)
			_, parts, err := Against(mustLoad(t, text, &read), edited, &read, target, false)
			require.NoError(t, err)
			require.NoError(t, parts[0].Run(diff.Sample{N: 1}))
			assert.Equal(t, c.proved, parts.Total().Different == 0, "%s with target %q", c.new, target)
			assert.Equal(t, c.proved, parts.Total().Proved(), "%s with target %q", c.new, target)
		}
	}
}

func TestAgainstDoubtsListenersThatKeepRequestsAway(t *testing.T) {
	text, read := nginxIngress("web", "/", ""), engine.Options{Compat: true, Enforce: true}
	output := string(mustRun(t, text, read, Options{Target: "traefik", Class: "traefik"}).Output)
	const emptyListener = "    - {name: x, port: 80, protocol: HTTP, hostname: a.example, allowedRoutes: {namespaces: {from: Selector, " +
		"selector: {matchLabels: {a: b}}}}}\n"
	for want, edit := range map[string][2]string{
		"has no route for it":      {"  listeners:\n", "  listeners:\n" + emptyListener},
		"expects HTTP on port 443": {"port: 80\n      protocol", "port: 443\n      protocol"},
	} {
		require.Contains(t, output, edit[0])
		edited := mustLoad(t, strings.Replace(output, edit[0], edit[1], 1), &read)
		_, parts, err := Against(mustLoad(t, text, &read), edited, &read, "traefik", false)
		require.NoError(t, err)
		assert.Contains(t, fmt.Sprint(parts.Total().Gaps), want)
	}
}

func TestAgainstDoubtsAHostOnTwoGatewaysOfASeries(t *testing.T) {
	const (
		gateway = "---\n{kind: Gateway, metadata: {name: %s}, spec: {gatewayClassName: traefik, listeners: [{name: http, port: 80, protocol: HTTP}]}}\n"
		route   = "---\n{kind: HTTPRoute, metadata: {name: %[1]s}, spec: {parentRefs: [name: %[2]s], hostnames: [a.example], " +
			"rules: [{matches: [path: {value: /%[1]s}], backendRefs: [{name: web, port: 80}]}]}}\n"
	)
	text, read := nginxIngress("a", "/a", "")+nginxIngress("b", "/b", ""), engine.Options{}
	for _, parents := range [][2]string{{"edge", "edge-2"}, {"edge-2", "edge"}, {"edge-2", "edge-2"}} {
		edited := fmt.Sprintf(gateway, "edge") + fmt.Sprintf(gateway, "edge-2") + fmt.Sprintf(route, "a", parents[0]) + fmt.Sprintf(route, "b", parents[1])
		_, parts, err := Against(mustLoad(t, text, &read), mustLoad(t, edited, &read), &read, "", false)
		require.NoError(t, err)
		hasGap := strings.Contains(fmt.Sprint(parts.Total().Gaps), "different parents")
		assert.Equal(t, parents[0] != parents[1], hasGap, parents)
	}
}

func TestAWiderHostnameHasToBeOnTheGatewaysOfTheHostsThatItServes(t *testing.T) {
	route := func(host, path string, parents ...string) *gateway.HTTPRoute {
		r := &gateway.HTTPRoute{Hostnames: strings.Fields(host), Rules: []gateway.Rule{{Matches: []gateway.Match{{Path: gateway.PathMatch{Value: path}}}}}}
		for _, parent := range parents {
			name, section, _ := strings.Cut(parent, "/")
			r.Parents = append(r.Parents, gateway.ParentRef{Name: name, SectionName: section})
		}
		return r
	}
	for name, c := range map[string]struct {
		a, b   *gateway.HTTPRoute
		shared bool
	}{
		"two hosts":                  {route("a.example", "/a", "edge"), route("b.example", "/b", "edge-2"), false},
		"no hostnames":               {route("", "/a", "edge"), route("", "/b", "edge-2"), true},
		"no hostnames, on both":      {route("", "/a", "edge", "edge-2"), route("", "/b", "edge-2", "edge"), false},
		"a host and all others":      {route("", "/a", "edge"), route("b.example", "/b", "edge-2"), true},
		"a host and its wildcard":    {route("*.example", "/a", "edge"), route("b.example", "/b", "edge-2"), true},
		"another wildcard":           {route("*.test", "/a", "edge"), route("b.example", "/b", "edge-2"), false},
		"all others are on both":     {route("", "/a", "edge", "edge-2"), route("b.example", "/b", "edge-2"), false},
		"every path, only for http":  {route("", "/a", "edge"), route("b.example", "/", "edge-2/http"), true},
		"every path, for both":       {route("", "/a", "edge"), route("b.example", "/", "edge-2/http", "edge-2/https"), false},
		"the host serves every path": {route("", "/a", "edge"), route("b.example", "/", "edge-2"), false},
	} {
		assert.Equal(t, c.shared, gatewaysThatShareAHost([]*gateway.HTTPRoute{c.a, c.b}) != nil, name)
	}
}

func TestRestrictedBalancersAreNamed(t *testing.T) {
	const (
		ranges   = "the source ranges of Service edge/ingress-nginx-controller"
		internal = "the internal address of Service edge/ingress-nginx-controller"
		beta     = "service.beta.kubernetes.io/"
	)
	for _, c := range []struct{ name, annotations, spec, want string }{
		{"ingress-nginx-controller", "", "loadBalancerSourceRanges: [10.0.0.0/8]", ranges},
		{"ingress-nginx-controller", beta + "load-balancer-source-ranges: 10.0.0.0/8", "", ranges},
		{"ingress-nginx-controller", beta + "azure-load-balancer-internal: 'true'", "", internal},
		{"ingress-nginx-controller", beta + "aws-load-balancer-scheme: internal", "", internal},
		{"ingress-nginx-controller", "networking.gke.io/load-balancer-type: Internal", "", internal},
		{"ingress-nginx-controller", "", "loadBalancerIP: 10.0.0.7", internal},
		{"ingress-nginx-controller", beta + "aws-load-balancer-internal: 'false'", "loadBalancerSourceRanges: [0.0.0.0/0]", ""},
		{"ingress-nginx-controller", beta + "aws-load-balancer-scheme: internet-facing", "loadBalancerIP: 192.0.2.1", ""},
		{"database", "", "loadBalancerSourceRanges: [10.0.0.0/8]", ""},
	} {
		const services = "---\n{kind: Service, metadata: {name: web}, spec: {ports: [{port: 80}]}}\n" +
			"---\n{kind: Service, metadata: {name: %s, namespace: edge, annotations: {%s}}, spec: {type: LoadBalancer, %s}}\n"
		text, read := nginxIngress("web", "/", "")+fmt.Sprintf(services, c.name, c.annotations, c.spec), engine.Options{Compat: true}
		converted := mustRun(t, text, read, Options{})
		compared, _, err := Against(mustLoad(t, text, &read), mustLoad(t, string(converted.Output), &read), &read, "", false)
		require.NoError(t, err)
		compared.Remark()
		for _, r := range []*Result{converted, compared} {
			assert.Contains(t, fmt.Sprint(r.Remarks), c.want, c)
			assert.Equal(t, c.want != "", strings.Contains(fmt.Sprint(r.Remarks), "carried over"), c)
		}
	}
}
