package convert

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/lint"
	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/route/ingress/policy"
)

// nginxIngress returns an Ingress for one path of a.example. An "@" stands for the prefix
// of the annotations.
func nginxIngress(name, path, annotations string) string {
	pathType := "Prefix"
	if strings.ContainsAny(path, "*[") {
		pathType, annotations = "ImplementationSpecific", `@use-regex: "true", `+annotations
	}
	return fmt.Sprintf("---\nkind: Ingress\nmetadata: {name: %s, annotations: {%s}}\nspec: {ingressClassName: nginx, rules: [{host: a.example, "+
		"http: {paths: [{path: %q, pathType: %s, backend: {service: {name: web, port: {number: 80}}}}]}}]}\n",
		name, strings.ReplaceAll(annotations, "@", "nginx.ingress.kubernetes.io/"), path, pathType)
}

func mustRun(t *testing.T, text string, read engine.Options, opts Options) *Result {
	t.Helper()
	opts.Gateway.Name, opts.requests = "edge", 1000
	r, err := Run("httproute", mustLoad(t, text, &read), &read, &opts)
	require.NoError(t, err)
	return r
}

// verdictOf returns the first verdict in short.
func verdictOf(r *Result) string {
	switch v := r.Verdicts()[0]; {
	case v.Difference != "":
		return "differs in " + r.Differences[0].What
	case v.Review != nil:
		return strings.Join(v.Review, " ")
	case v.Unproved != "":
		return "sampled"
	}
	return "equal"
}

const (
	office = `@whitelist-source-range: 192.0.2.0/24`
	basic  = `@auth-type: basic, @auth-secret: users`
	login  = `@auth-url: "https://$host/check"`
)

func TestVerifyComparesWithCompat(t *testing.T) {
	for _, c := range []struct{ path, annotations, strict, compat string }{
		{"/docs/", "", "differs in status", "equal"},
		{"/docs", `@force-ssl-redirect: "true"`, "differs in status", "equal"},
		{"/", `@rewrite-target: /, @lua-resty-waf: active`, "equal", "equal"},
		{"/docs", `@enable-cors: "true"`, "equal", "equal"},
	} {
		for i, want := range []string{c.strict, c.compat} {
			r := mustRun(t, nginxIngress("web", c.path, c.annotations), engine.Options{Compat: i == 1}, Options{Verify: true})
			assert.Equal(t, want, verdictOf(r), "%v: %v", c, r.Findings)
		}
	}
}

func TestFeatures(t *testing.T) {
	text := nginxIngress("web", "/", `@force-ssl-redirect: "true", @enable-cors: "true"`)
	opts := Options{Verify: true, Class: "traefik", Certificate: Ref{Name: "tls"}}
	r := mustRun(t, text, engine.Options{Compat: true}, opts)
	assert.Equal(t, []string{"HTTPRoute308RedirectStatusCode (status 308)", "HTTPRouteCORS", "HTTPRouteSchemeRedirect"}, r.Features)
	assert.Equal(t, "convert-target", verdictOf(r))

	opts.Target = "traefik"
	r = mustRun(t, text, engine.Options{Compat: true}, opts)
	assert.Equal(t, []string{"Middlewares of traefik.io"}, r.Features)
	assert.Equal(t, "equal", verdictOf(r), r.Findings)
}

func TestMirrors(t *testing.T) {
	const text = `{kind: HTTPRoute, metadata: {name: web}, spec: {rules: [{backendRefs: [{name: web, port: 80}],
 filters: [{type: RequestMirror, requestMirror: {backendRef: {name: copy, port: 80}, percent: 7}}]}]}}`
	r := mustRun(t, "---\n"+text, engine.Options{}, Options{})
	assert.Equal(t, "equal", verdictOf(r), r.Findings)
	assert.Contains(t, r.Features, "HTTPRouteRequestPercentageMirror")
	assert.Empty(t, mustRun(t, "---\n"+text, engine.Options{}, Options{Target: "traefik"}).Features)
}

func TestClassesAreKeptApart(t *testing.T) {
	text := nginxIngress("public", "/", "") + strings.NewReplacer("nginx", "office", "web", "admin").Replace(nginxIngress("private", "/", ""))
	read := engine.Options{Classes: map[string]string{"office": "nginx"}}
	attachments := func(opts Options) (list []string) {
		r := mustRun(t, text, read, opts)
		assert.Empty(t, r.Differences)
		output, err := r.Load()
		require.NoError(t, err)
		for _, route := range output.Set.HTTPRoutes() {
			list = append(list, route.Parents[0].Name+" "+route.Rules[0].BackendRefs[0].Name)
		}
		return list
	}
	assert.Equal(t, []string{"edge-nginx web", "edge-office admin"}, attachments(Options{}))
	assert.Equal(t, []string{"edge admin"}, attachments(Options{MergeClasses: true}))
}

func TestHeavyBypasses(t *testing.T) {
	actuator := nginxIngress("guarded", "/.*/actuator", office)
	tangle := ""
	for c := 'a'; c < 'q'; c++ {
		tangle += nginxIngress(string(c), "/.*/"+string(c)+"/.*x", office)
	}
	for name, c := range map[string]struct {
		text         string
		target       Target
		open, closed string // paths; a guarded one counts as closed
	}{
		"a location":        {nginxIngress("web", "/", `@server-snippet: "location /metrics { deny all; }"`), "", "/ /metric", "/metrics /metricsx"},
		"an expression":     {actuator + nginxIngress("api", "/api", "") + nginxIngress("web", "/", ""), "", "/ /api/a", "/api/actuator /a/actuator"},
		"within its folder": {nginxIngress("guarded", "/api/v[0-9]/admin", office) + nginxIngress("web", "/", ""), "", "/api/v1", "/api/v1/admin"},
		"behind a redirect": {nginxIngress("guarded", "/.*/actuator", office+`, @force-ssl-redirect: "true"`) + nginxIngress("web", "/", ""), "", "/", "/a/actuator"},
		"undecided":         {tangle + nginxIngress("web", "/", ""), "", "", "/"},
		"by a rewrite": {
			nginxIngress("guarded", "/file[s]$", office) + nginxIngress("web", "/pub/(.*)", "@rewrite-target: /files/$1"), "", "", "/pub",
		},
		"a longer prefix": {actuator + nginxIngress("api", "/orders/v1", ""), "", "", "/orders/v1/actuator /orders/v1"},
		"a known order":   {actuator + nginxIngress("api", "/orders/v1", ""), "traefik", "/orders/v1", "/orders/v1/actuator"},
	} {
		t.Run(name, func(t *testing.T) {
			if name == "undecided" { // it uses up the budget of the analysis
				optin.Heavy.Require(t)
			}
			r := mustRun(t, c.text, engine.Options{}, Options{Target: c.target})
			for i, paths := range []string{c.closed, c.open} {
				for path := range strings.FieldsSeq(paths) {
					a, err := r.parts[0].diff.B.Run(&engine.Request{URL: "http://a.example" + path})
					require.NoError(t, err)
					assert.Equal(t, i == 1, a.Status == 0 && !isProtected(a.Site.Entry), "%s in\n%s", path, r.Output)
				}
			}
		})
	}
}

// Traefik has one order for the rules of all hosts, and no rule for ties.
func TestOrderOfTraefik(t *testing.T) {
	on := func(host, text string) string { return strings.ReplaceAll(text, "a.example", host) }
	secure := func(text string) string {
		return strings.Replace(text, "rules:", "tls: [{hosts: [a.example], secretName: tls}], rules:", 1)
	}
	guarded, root, api := nginxIngress("guarded", "/", office), nginxIngress("open", "/", ""), nginxIngress("open", "/api", "")
	elsewhere := strings.Replace(api, "name: web", "name: docs", 1)
	const closed, warned = "convert-bypass", "convert-target"
	for name, c := range map[string]struct{ text, want string }{
		"a longer path":           {guarded + on(`""`, api), closed},
		"a host of equal length":  {guarded + on(`"*.example"`, root), closed},
		"another namespace":       {nginxIngress("guarded", "/z.*/env", office) + nginxIngress("open, namespace: x", "/.*/[a]b", ""), warned},
		"no guard":                {nginxIngress("web", "/", "") + on(`""`, elsewhere), warned},
		"the same answer":         {nginxIngress("web", "/", "") + on(`""`, api), ""},
		"another Service":         {guarded + on(`"*.example"`, elsewhere), closed},
		"a route for each scheme": {secure(guarded) + nginxIngress("web", "/api", ""), ""},
		"a shorter host":          {on("admin.example", guarded) + on(`"*.example"`, root), ""},
		"a longer own path":       {nginxIngress("guarded", "/api/v1", office) + nginxIngress("web", "/api", "") + on(`""`, api), ""},
		"a listener for the host": {secure(guarded) + on(`""`, root), ""},
	} {
		t.Run(name, func(t *testing.T) {
			r := mustRun(t, c.text, engine.Options{Compat: true}, Options{Target: "traefik", Class: "traefik", Certificate: Ref{Name: "any"}, Gateway: Ref{Namespace: "infra"}})
			got := ""
			for _, d := range r.Findings {
				if d.Code == closed || d.Code == warned && got == "" {
					got = d.Code
				}
			}
			assert.Equal(t, c.want, got, r.Findings)
			if len(r.Differences) > 0 {
				assert.Equal(t, c.want == "", r.Verdicts()[0].Grade() == Proved, "the object that loses requests")
			}
			for _, route := range r.parts[0].routes {
				if route.Hostnames == nil && strings.Contains(c.text, "tls:") {
					assert.Equal(t, "[http https]", fmt.Sprint([]string{route.Parents[0].SectionName, route.Parents[1].SectionName}))
				}
			}
		})
	}
}

func TestGuardedExpressionsMatchLineBreaks(t *testing.T) {
	for _, target := range []Target{"", "traefik"} {
		r := mustRun(t, nginxIngress("guarded", "/v[0-9]/admin", office), engine.Options{}, Options{Target: target})
		assert.Regexp(t, matchOf(&r.parts[0].routes[0].Rules[0]).Path.Value, "/v1/admin/a\nb")
	}
}

func TestOwnRoutesComeFirstOnAListener(t *testing.T) {
	own := strings.Replace(nginxIngress("web", "/", ""), "rules:", "tls: [{hosts: [a.example], secretName: tls}], rules:", 1)
	r := mustRun(t, own+strings.NewReplacer("a.example", `""`, "web", "api").Replace(nginxIngress("any", "/api", "")), engine.Options{}, withGateway)
	assert.Empty(t, r.Differences)
}

func TestGuardOfAWildcardStaysOpen(t *testing.T) {
	text := strings.ReplaceAll(nginxIngress("guarded", "/admin", office), "a.example", `"*.example"`) + strings.ReplaceAll(nginxIngress("open", "/", ""), "a.example", `""`)
	assert.Contains(t, string(mustRun(t, text, engine.Options{Compat: true}, Options{Target: "traefik"}).Output), "ipAllowList")
}

func TestTraefikTarget(t *testing.T) {
	for _, c := range []struct{ annotations, has, verdict string }{
		{office, "- 192.0.2.0/24", "equal"},
		{`@denylist-source-range: 128.0.0.0/1`, "- 0.0.0.0/1", "equal"},
		{basic, "removeHeader: true", "equal"},
		{login, "address: https://a.example/check", "equal"},
		{office + "," + basic + "," + login, "- Authorization", "equal"},
		{login + `, @auth-signin: "https://login.example/"`, "authSigninURL: https://login.example/?rd=https://a.example%2F", "convert-target"},
		{`@limit-rps: "2", @limit-connections: "3"`, "burst: 11", "equal"},
		{`@limit-rps: "2", @limit-whitelist: 192.0.2.1`, "backendRefs", "differs in policy"},
		{`@enable-cors: "true", @cors-allow-origin: "https://*.b.example"`, `^https://[a-z0-9-]+\.b\.example$`, "equal"},
		{`@rewrite-target: /v1/$2, @upstream-vhost: b.example`, "replacement: /${2}", "equal"},
		{`@app-root: /api`, "replacement: ${1}://${2}${3}/api", "equal"},
		{`@upstream-vhost: "b.example:8080", @rewrite-target: /v1/$2`, "Host: b.example:8080", "equal"},
		{`@proxy-body-size: "0"`, "backendRefs", "equal"},
		{`@proxy-body-size: 1k`, "maxRequestBodyBytes: 1024", "equal"},

		{office + "," + basic + ", @satisfy: any", "", "differs in status"},
		{`@denylist-source-range: "0.0.0.0/0,::/0"`, "", "differs in status"},
		{office + ", @configuration-snippet: 'rewrite ^/api/a /b?c=d break;'", "", "differs in status"},
		{basic + ", @auth-secret-type: auth-map", "", "differs in status"},
		{login + ", @auth-method: POST", "", "differs in status"},
		{`@auth-url: "https://login.example/?u=$request_uri"`, "", "differs in status"},
	} {
		r := mustRun(t, nginxIngress("web", "/api(/|$)(.*)", c.annotations), engine.Options{Compat: true}, Options{Target: "traefik", Verify: true})
		assert.Equal(t, c.verdict, verdictOf(r), "%s: %v", c.annotations, r.Findings)
		assert.Contains(t, string(r.Output), c.has)
		assert.Equal(t, c.has != "", strings.Contains(string(r.Output), "backendRefs"), c.annotations)
	}
}

// The comparison cannot check this concession, because both sides have it.
func TestAllowTheRest(t *testing.T) {
	r := testseed.Rand(t, 1, 0)
	address := func(last int) netip.Addr { return netip.AddrFrom4([4]byte{192, 0, 2, byte(last)}) }
	networks := func(n int) (list policy.Networks) {
		for range n {
			list = append(list, netip.PrefixFrom(address(r.IntN(256)), 24+r.IntN(9)).Masked())
		}
		return list
	}
	for range 200 {
		before := &policy.Access{Allow: networks(r.IntN(3)), Deny: networks(1 + r.IntN(4))}
		after, ok := allowTheRest(before, nil).(*policy.Access)
		for last := range 256 {
			require.Equal(t, before.Decide(address(last)) == policy.Admitted, ok && after.Allow.Contains(address(last)), "%v became %v", before, after)
		}
	}
}

func TestRedirectsAreProved(t *testing.T) {
	for annotations, want := range map[string]string{
		`@permanent-redirect: "https://b.example"`:         "equal",
		`@temporal-redirect: "https://b.example/x?y=1"`:    "equal",
		`@from-to-www-redirect: "true"`:                    "equal",
		`@permanent-redirect: "https://a.example/old/new"`: "differs in status", // only ingress-nginx redirects it to itself
	} {
		r := mustRun(t, nginxIngress("web", "/old", annotations), engine.Options{Compat: true}, Options{Target: "traefik", Verify: true})
		assert.Equal(t, want, verdictOf(r), "%s: %v", annotations, r.Findings)
	}
}

func TestTwins(t *testing.T) {
	text := nginxIngress("web", "/", "")
	for i := range 20 {
		text += nginxIngress(fmt.Sprint("guarded", i), fmt.Sprint("/admin", i), office+`, @force-ssl-redirect: "true"`)
	}
	r := mustRun(t, text, engine.Options{Compat: true}, Options{Target: "traefik", Class: "traefik", Certificate: Ref{Name: "tls"}, Verify: true})
	assert.Equal(t, Proved, r.Worst(r.Verdicts()), r.Verdicts()[0])
	output, err := r.Load()
	require.NoError(t, err)
	assert.Empty(t, append(lint.Run(output), lint.Analyze(output)...))
	twins := 0
	for _, route := range output.Set.HTTPRoutes() {
		assert.LessOrEqual(t, len(route.Rules), 16)
		for i, rule := range route.Rules {
			assert.Equal(t, len(rule.Filters) > 0, route.HasTwin(i))
			if route.HasTwin(i) {
				twins++
			}
		}
	}
	assert.Equal(t, 2*20, twins, "one for each guard, and one for its redirect to https")
}

func TestNamespaceWithTwoHyphens(t *testing.T) {
	for _, annotations := range []string{office, `@enable-cors: "true"`} {
		r := mustRun(t, nginxIngress("web, namespace: a--b", "/admin", annotations), engine.Options{Compat: true}, Options{Target: "traefik"})
		assert.True(t, r.Incomplete)
		assert.Contains(t, fmt.Sprint(r.Findings), "two hyphens")
		assert.Contains(t, string(r.Output), "/admin")
		assert.NotRegexp(t, "Middleware|backendRefs", string(r.Output))
	}
}

func TestRemarks(t *testing.T) {
	secure := strings.Replace(nginxIngress("web", "/", office+`, cert-manager.io/issuer: acme`), "rules:", "tls: [{hosts: [a.example], secretName: tls}], rules:", 1)
	opts := Options{Target: "traefik", Class: "traefik", Verify: true}
	r := mustRun(t, secure, engine.Options{Compat: true}, opts)
	assert.Equal(t, "equal", verdictOf(r))
	for _, text := range []string{"allowEncodedSlash", "Traefik drops its listener", "HSTS", "1 MiB", "cert-manager.io/issuer"} {
		assert.Contains(t, fmt.Sprint(r.Remarks), text)
	}

	const others = `---
{kind: Secret, metadata: {name: other}, type: kubernetes.io/tls}
---
{kind: ConfigMap, metadata: {name: ingress-nginx-controller}, data: {hsts: "false", proxy-body-size: "0"}}
`
	r = mustRun(t, secure+others, engine.Options{Compat: true}, opts)
	assert.Contains(t, fmt.Sprint(r.Findings), "Secret default/tls is not among")
	assert.NotRegexp(t, "HSTS|1 MiB", fmt.Sprint(r.Remarks))
}
