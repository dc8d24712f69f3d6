package guard_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
)

func TestSourceRangesInAnyKindOfObjectAreEnforcedOrCloseThePath(t *testing.T) {
	const hostPolicy = "fqdn: \"h\", ipDenyPolicy: [{source: Remote, cidr: " + office + "}]"
	allow := object{class: "HTTPProxy", more: "ipAllowPolicy: [{source: Peer, cidr: " + office + "}]"}.String()
	for _, c := range []struct {
		objects         []string
		inside, outside int // the statuses for insider and outsider
	}{
		{[]string{annotated("traefik", useMiddleware), middleware("ipAllowList: {sourceRange: [" + office + "], rejectStatusCode: 404}")}, 200, 404},
		{[]string{annotated("traefik", useMiddleware), middleware("ipAllowList: {sourceRange: []}")}, 500, 500},
		{[]string{annotated("traefik", useMiddleware), middleware("ipAllowList: {sourceRange: [" + office + "], ipStrategy: {depth: 2}}")}, 500, 500},
		{[]string{allow}, 200, 403},
		{[]string{strings.Replace(annotated("HTTPProxy"), `fqdn: "h"`, hostPolicy, 1)}, 403, 200},
		{[]string{strings.Replace(allow, `fqdn: "h"`, hostPolicy, 1)}, 200, 403},
		{[]string{annotated("haproxy"), configMap("kubernetes-ingress", "allow-list: "+office)}, 200, 403},
		{[]string{annotated("haproxy"), "kind: Service\nmetadata: {name: web, annotations: {haproxy.org/allow-list: " + office + "}}\nspec: {ports: [{port: 80}]}"}, 200, 403},
		{[]string{annotated("nginx", officeOnly), configMap("ingress-nginx-controller", "use-proxy-protocol: 'true'")}, 500, 500},
		{[]string{annotated("nginx", prefix+"auth-tls-secret: default/ca")}, 500, 500},
	} {
		p := newProxy().apply(t, c.objects...)
		assert.Equal(t, []int{c.inside, c.outside}, []int{p.get(insider, "/").Code, p.get(outsider, "/").Code}, c.objects)
		p.opts.Enforce = nil
		assert.Equal(t, 500, p.apply(t, c.objects...).get(insider, "/").Code, c.objects)
	}
}

func TestForwardedForAdmitsOnlyFromATrustedProxyButRefusesFromAny(t *testing.T) {
	const trusted = "198.51.100.1:1"
	p := newProxy().apply(t, annotated("nginx", officeOnly), configMap("ingress-nginx-controller", "use-forwarded-headers: 'true'"))
	for _, c := range []struct {
		peer, forwardedFor string
		want               int
	}{
		{insider, "", 200},
		{insider, "192.0.2.7", 200},
		{insider, "203.0.113.1", 403},
		{insider, "192.0.2.7, 203.0.113.1", 403},
		{insider, "unknown", 403},
		{outsider, "192.0.2.7", 403},
		{trusted, "203.0.113.1, 192.0.2.7", 200},
		{trusted, "192.0.2.7, 203.0.113.1", 403},
	} {
		assert.Equal(t, c.want, p.get(c.peer, "/", "X-Forwarded-For", c.forwardedFor).Code, c)
	}
}

func TestTraefiksBasicAuthAndForwardAuthAreEnforced(t *testing.T) {
	route := annotated("traefik", useMiddleware)
	for _, secret := range []string{users, "kind: Secret\nmetadata: {name: users}\ndata: {username: YW5u, password: c2VzYW1l}"} {
		p := newProxy().apply(t, route, secret, middleware("basicAuth: {secret: users, headerField: X-User, removeHeader: true}"))
		assert.Equal(t, `Basic realm="traefik"`, p.get(outsider, "/").Header().Get("WWW-Authenticate"))
		require.Equal(t, 200, p.get(outsider, "/", "Authorization", ann, "X-User", "root").Code)
		assert.Equal(t, []string{"ann"}, p.forwarded.Header["X-User"])
		assert.Empty(t, p.forwarded.Header["Authorization"])
	}

	p := newProxy().apply(t, route, middleware("forwardAuth: {address: 'http://sso/check', authResponseHeaders: [X-User], authRequestHeaders: [Cookie]}"))
	require.Equal(t, 200, p.get(outsider, "/a?b", "Cookie", "session=ann", "X-Forwarded-Uri", "/public", "Accept", "*").Code)
	assert.Equal(t, "/a?b", p.asked.Header.Get("X-Forwarded-Uri"))
	assert.Empty(t, p.asked.Header["Accept"])
	assert.Equal(t, "ann", p.forwarded.Header.Get("X-User"))
	p.service = func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, "https://sso/login", http.StatusFound)
	}
	w := p.get(outsider, "/")
	assert.Equal(t, "302 https://sso/login", fmt.Sprint(w.Code, " ", w.Header().Get("Location")))
	assert.Contains(t, w.Body.String(), "Found")
}

func TestRateLimitsAdmitABurstThenTheirRateAndSurviveAReload(t *testing.T) {
	// Each limit allows two requests a second.
	for _, c := range []struct {
		objects []string
		burst   int // how many requests are admitted at once
		status  int // the answer to the next request
		other   int // the answer to another client at that time
	}{
		{[]string{annotated("nginx", prefix+"limit-rps: '2'")}, 11, 503, 200},
		{[]string{annotated("nginx", prefix+"limit-rpm: '120'", prefix+"limit-burst-multiplier: '1'"), configMap("ingress-nginx-controller", "limit-req-status-code: '429'")}, 121, 429, 200},
		{[]string{annotated("nginxorg", "nginx.org/limit-req-rate: 2r/s", "nginx.org/limit-req-burst: '3'")}, 4, 429, 200},
		{[]string{annotated("haproxy", "haproxy.org/rate-limit-requests: '20'", "haproxy.org/rate-limit-period: 10s")}, 20, 403, 200},
		{[]string{annotated("haproxy-ingress"), configMap("haproxy-ingress", "limit-rps: '2'")}, 2, 429, 200},
		{[]string{annotated("traefik", useMiddleware), middleware("rateLimit: {average: 120, period: 1m, burst: 5}")}, 5, 429, 200},
		{[]string{object{class: "HTTPProxy", more: "rateLimitPolicy: {local: {requests: 2, unit: second, burst: 1}}"}.String()}, 3, 429, 429},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := newProxy().apply(t, c.objects...)
			admitted := func() (n int) {
				for n < 200 && p.get(outsider, "/").Code == 200 {
					n++
				}
				return n
			}
			warns := func() bool {
				return slices.ContainsFunc(p.problems, func(p ingress.Problem) bool { return p.Severity != ingress.Note })
			}
			assert.False(t, warns(), p.problems)
			assert.Equal(t, c.burst, admitted(), c.objects)
			assert.Equal(t, c.status, p.apply(t, c.objects...).get(outsider, "/").Code, "after a reload: %s", c.objects)
			assert.Equal(t, c.other, p.get(insider, "/").Code, c.objects)
			time.Sleep(time.Second)
			assert.Equal(t, 2, admitted(), c.objects)

			p.opts.Enforce = nil
			p.apply(t, c.objects...)
			assert.Equal(t, 200, admitted(), c.objects)
			assert.True(t, warns(), c.objects)
		})
	}
}

func TestConnectionLimitCountsAcrossReloadsExceptForExemptClients(t *testing.T) {
	route := annotated("nginx", prefix+"limit-connections: '2'", prefix+"limit-allowlist: "+office, prefix+"auth-url: 'http://sso/'")
	p := newProxy().apply(t, route)
	for _, c := range []struct {
		from string
		want int // how many requests are in progress at once, of at most 5
	}{{outsider, 2}, {outsider, 2}, {insider, 5}} {
		// Each request starts the next one, after a reload, while it is still in progress.
		depth := 0
		p.service = func(http.ResponseWriter, *http.Request) {
			depth++
			if depth < 5 {
				p.apply(t, route).get(c.from, "/")
			}
		}
		assert.Equal(t, 200, p.get(c.from, "/").Code)
		assert.Equal(t, c.want, depth, c.from)
	}
}

// The settings of an entry show the value of its guard, whether the guard is enforced, listed in
// Options.Handled or neither. Each manifest is loaded with 1 and with 2 in place of VALUE, which
// has to make a difference. The word "classified" marks a credential, which must not be shown.
func TestEntryRecordsTheValueOfEveryGuardButNoCredentials(t *testing.T) {
	traefik := annotated("traefik", useMiddleware) + "\n---\n"
	for name, manifest := range map[string]string{
		"auth-url":              annotated("nginx", prefix+"auth-url: 'http://ann:classifiedVALUE@sso/'"),
		"auth-type":             annotated("nginx", prefix+"auth-type: digest", prefix+"auth-secret: sVALUE"),
		"auth-tls-secret":       annotated("nginx", prefix+"auth-tls-secret: default/caVALUE"),
		"enable-modsecurity":    annotated("nginx", prefix+"enable-modsecurity: 'true'", prefix+"modsecurity-snippet: SecRuleRemoveById VALUE"),
		"configuration-snippet": annotated("nginx", prefix+"configuration-snippet: 'auth_request /VALUE;'"),
		"block-cidrs":           annotated("nginx") + "\n---\n" + configMap("ingress-nginx-controller", "block-cidrs: 192.0.2.VALUE"),
		"global-auth-url":       annotated("nginx") + "\n---\n" + configMap("ingress-nginx-controller", "global-auth-url: 'http://sso/VALUE'"),
		"server-snippets":       annotated("nginx") + "\n---\n" + configMap("nginx-config", "server-snippets: 'deny 192.0.2.VALUE;'"),
		"waf":                   annotated("haproxy-ingress", "haproxy-ingress.github.io/waf: wVALUE"),
		"plugins":               annotated("kong", "konghq.com/plugins: pVALUE"),
		"konghq.com/plugins":    annotated("HTTPRoute", "konghq.com/plugins: pVALUE"),
		"policies":              annotated("nginxorg", "nginx.org/policies: p") + "\n---\napiVersion: k8s.nginx.org/v1\nkind: Policy\nmetadata: {name: p}\nspec: {apiKey: classifiedVALUE}",
		"jwtVerificationPolicy": strings.Replace(object{class: "HTTPProxy", more: "jwtVerificationPolicy: {require: p}"}.String(), "fqdn:", "jwtProviders: [{name: p, issuer: iVALUE}], fqdn:", 1),
		"plugin":                traefik + middleware("plugin: {sso: {clientSecret: classifiedVALUE}}"),
		"router.middlewares":    traefik + middleware("digestAuth: {secret: sVALUE}"),
		"authPolicy":            object{class: "HTTPProxy", more: "authPolicy: {context: {group: gVALUE}}"}.String(),
		"ExtensionRef":          object{class: "HTTPRoute", more: "filters: [{type: ExtensionRef, extensionRef: {name: nVALUE}}]"}.String(),
	} {
		for _, opts := range []dialects.Options{{}, {Handled: []string{name}}, newProxy().opts} {
			settings := func(value string) string {
				p := newProxy()
				p.opts = opts
				e := slices.Collect(p.apply(t, strings.ReplaceAll(manifest, "VALUE", value)).site.Routes())[0].Entry
				assert.True(t, e.Policies.Guarded(), name)
				assert.Equal(t, e.IsClosed(), e.Closed != "" && e.Closed != ingress.CodeBadEntry, name)
				return fmt.Sprint(e.Settings())
			}
			assert.NotEqual(t, settings("1"), settings("2"), name)
			assert.NotContains(t, settings("1"), "classified")
		}
	}
}

func TestRefusedRequestsUseUpNoOtherLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newProxy().apply(t, annotated("nginx", prefix+"limit-rps: '1'", prefix+"limit-rpm: '10'", prefix+"limit-burst-multiplier: '1'"))
		admitted := 0
		for range 5 {
			for range 50 {
				if p.get(outsider, "/").Code == 200 {
					admitted++
				}
			}
			time.Sleep(2 * time.Second)
		}
		assert.Equal(t, 10, admitted)
	})
}

func TestErrorPagesOfAGuardedServiceAreReported(t *testing.T) {
	const service = "kind: Service\nmetadata: {name: %s}\nspec: {ports: [{port: 80}]}"
	pages := func(from string) []string {
		return []string{prefix + "custom-http-errors: '403'", prefix + "default-backend: " + from}
	}
	for _, c := range []struct {
		objects  []object
		reported bool
	}{
		{[]object{{path: "/admin", annotations: append(pages("web"), officeOnly)}}, true},
		{[]object{{annotations: []string{officeOnly}}, {name: "b", host: "b", service: "pages", annotations: pages("web")}}, true},
		{[]object{{annotations: append(pages("pages"), officeOnly)}}, false},
		{[]object{{annotations: []string{prefix + "default-backend: web", officeOnly}}}, false},
		{[]object{{path: "/admin", annotations: []string{officeOnly}}, {name: "b", host: "b", annotations: pages("web")}}, false},
	} {
		objects := []string{fmt.Sprintf(service, "web"), fmt.Sprintf(service, "pages")}
		for _, o := range c.objects {
			objects = append(objects, o.String())
		}
		problems := newProxy().apply(t, objects...).problems
		assert.Equal(t, c.reported, slices.ContainsFunc(problems, func(p ingress.Problem) bool { return p.Code == ingress.CodeBypass }), objects)
	}
}

func TestABlockSeesAForwardingHeaderThatTheBackendDoesNotGet(t *testing.T) {
	r := serveFile(t, `- {upstream: "x:1", policies: [{header_block: {header: CF-Connecting-IP, values: [203.0.113.9]}}]}`)
	assert.Equal(t, 403, r.get(outsider, "/", "CF-Connecting-IP", "203.0.113.9").Code)
	assert.Equal(t, 200, r.get(outsider, "/", "CF-Connecting-IP", "203.0.113.8").Code)
}
