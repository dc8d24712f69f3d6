package dialects_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

const (
	onlyOffice = "@allowlist-source-range: 10.0.0.0/8"
	jwtPolicy  = "{apiVersion: gateway.envoyproxy.io/v1alpha1, kind: SecurityPolicy, metadata: {name: staff}, spec: {targetRefs: [{name: a}], jwt: {}}}"
)

func proxyText(spec string) string {
	return "{apiVersion: projectcontour.io/v1, kind: HTTPProxy, metadata: {name: a}, spec: {virtualhost: {fqdn: blog.example}, " + spec + "}}"
}

// besideAnOpenHost loads text with an open Ingress for news.example.
func besideAnOpenHost(t *testing.T, text string, opts *dialects.Options) (*site.Site, []ingress.Problem) {
	t.Helper()
	open := strings.Replace(ingressText("news", "nginx", "/", "news", ""), "shop.example", "news.example", 1)
	return loadText(t, text+"\n"+open, opts)
}

func TestFilesAreRefusedOnlyIfTheyMayHaveLostAGuard(t *testing.T) {
	const (
		toApp     = "services: [{name: app, port: 80}]"
		configMap = "{apiVersion: v1, kind: %s, metadata: {name: ingress-nginx-controller}, data: {%s: 10.0.0.0/8}}"
		ofGKE     = "{apiVersion: networking.gke.io/v1, kind: GCPBackendPolicy, metadata: {name: a}, spec: {targetRef: {name: app}, default: {%s}}}"
	)
	listenerSet := "{apiVersion: gateway.networking.k8s.io/v1, kind: ListenerSet, metadata: {name: more}, spec: {listeners: [{name: a, protocol: HTTPS, %s}]}}\n---\n" +
		strings.Replace(openRoute, "hostnames:", "parentRefs: [{kind: ListenerSet, name: more}], hostnames:", 1)
	ingressWith := func(annotations string, edits ...string) string {
		return strings.NewReplacer(edits...).Replace(ingressText("admin", "nginx", "/admin", "app", annotations))
	}
	// Each slip is tried with a guard, which gets the files refused, and without one.
	for name, slip := range map[string]func(annotations string) string{
		"a rejection":         func(a string) string { return ingressWith(a + ", @ssl-redirect: false") },
		"an unknown key":      func(a string) string { return ingressWith(a, "rules:", "ruels:") },
		"a differing copy":    func(a string) string { return ingressWith("team: a") + ingressWith(a) },
		"a misspelled kind":   func(a string) string { return ingressWith(a, "kind: Ingress", "kind: Ingres") },
		"an invalid host":     func(a string) string { return ingressWith(a, "shop.example", "'https://shop.example'") },
		"a key above a guard": func(a string) string { return ingressWith(a, "annotations:", "anotations:") },
	} {
		s, _ := besideAnOpenHost(t, slip(onlyOffice), nil)
		assert.Error(t, s.Err(), name)
		assert.Equal(t, "500", outcomeOf(t, s, "http://news.example/"), name)
		s, _ = besideAnOpenHost(t, slip("team: b"), nil)
		assert.Equal(t, "news", outcomeOf(t, s, "http://news.example/"), name)
	}
	for text, isRefused := range map[string]bool{
		routeWithRules("", "{filter: [], backendRefs: [{name: app, port: 80}]}"): true,
		routeWithRules("", ruleToApp("{path: {value: admin}}", useFilter)):       true,
		routeWithRules("", ruleToApp("{path: {value: admin}}", "")):              false,
		proxyText("routes: [{ipAllowPolicies: [], " + toApp + "}]"):              true,
		proxyText("routes: [{" + toApp + "}], includes: [{name: b}]"):            true,
		proxyText("includes: [{name: b, conditions: [{prefix: /admin}]}]"):       false,

		proxyText("routes: [{conditions: [{prefix: /a}], " + toApp + "}, {ipAllowPolicy: []}]"): true,
		proxyText("routes: [{authPolicy: {}, conditions: [{prefix: /a}]}]"):                     false,

		fmt.Sprintf(listenerSet, "tls: {option: {}}"):                 true,
		fmt.Sprintf(listenerSet, "tls: {options: {}}"):                false,
		fmt.Sprintf(configMap, "ConfigMa", "whitelist-source-range"):  true,
		fmt.Sprintf(configMap, "ConfigMa", "block-cidrs"):             true,
		fmt.Sprintf(configMap, "ConfigMap", "whitelist-source-rang"):  true,
		fmt.Sprintf(configMap, "ConfigMap", "whitelist-source-range"): false,
		fmt.Sprintf(configMap, "ConfigMap", "proxy-real-ip-cid"):      false,

		jwtPolicy: true,
		strings.Replace(jwtPolicy, "targetRefs", "targetsRef", 1):                                                                true,
		strings.Replace(jwtPolicy, "spec", "spce", 1):                                                                            true,
		strings.Replace(jwtPolicy, "SecurityPolicy", "SecurityPolcy", 1):                                                         true,
		fmt.Sprintf(ofGKE, "iap: {enabled: true}"):                                                                               true,
		fmt.Sprintf(ofGKE, "timeoutSec: 40"):                                                                                     false,
		strings.Replace(jwtPolicy, "jwt", "cors", 1):                                                                             false,
		ingressWith(onlyOffice) + ingressWith(onlyOffice):                                                                        false,
		strings.Replace(routeWithRules("", ruleToApp("", useFilter)), "hostnames:", "parentRefs: [{name: typo}], hostnames:", 1): false,
	} {
		s, problems := besideAnOpenHost(t, text, nil)
		assert.Equal(t, isRefused, s.Err() != nil, "%s\n%v", text, problems)
		assert.Equal(t, isRefused, slices.ContainsFunc(problems, func(p ingress.Problem) bool { return p.Code == ingress.CodeLostGuard }), text)
	}
}

func TestARefusalNamesItsPositionAndCause(t *testing.T) {
	s, _ := loadText(t, routeWithRules("", "{filter: [], backendRefs: [{name: app, port: 80}]}"), nil)
	lost, ok := errors.AsType[*ingress.LostGuardError](s.Err())
	require.True(t, ok)
	assert.Equal(t, "site.yaml:2:46", fmt.Sprintf("%s:%d:%d", lost.File, lost.Line, lost.Column))
	assert.EqualValues(t, "gateway-unknown-field", lost.Cause.Code)
	assert.Equal(t, "spec.rules[0].filter", lost.Cause.Origin.Key)
}

func TestAnUnreadPolicyCanBeListedAsHandled(t *testing.T) {
	for handled, want := range map[string]string{"SecurityPolicy": "news", "staff": "news", "SecurityPolicy/staff": "news", "other": "500"} {
		s, _ := besideAnOpenHost(t, jwtPolicy, &dialects.Options{Handled: []string{handled}})
		assert.Equal(t, want, outcomeOf(t, s, "http://news.example/"), handled)
	}
	s, _ := besideAnOpenHost(t, strings.Replace(jwtPolicy, "staff", "oauth", 1), &dialects.Options{Handled: []string{"oauth"}})
	assert.Error(t, s.Err(), "that name stands for an annotation")
}

func TestObjectsThatAProgramFillsInAreNeverRefused(t *testing.T) {
	set := read(t, openIngress, routeWithRules("", "{filter: [], backendRefs: [{name: app, port: 80}]}"))
	objects := dialects.Objects{Ingresses: set.Ingresses(), HTTPRoutes: set.HTTPRoutes()}
	assert.NoError(t, objects.Compile(set.Cluster(), nil).Site.Err())
}

func TestARefusedSiteStopsNoOtherTenant(t *testing.T) {
	web := ingressText("web", "nginx", "/", "web", "")
	refused, _ := loadText(t, web+strings.Replace(ingressText("all", "nginx", "/", "web", onlyOffice), "host:", "hots:", 1), nil)
	sound, _ := besideAnOpenHost(t, "", nil)
	for _, s := range []*site.Site{site.Join(refused, sound), site.Join(sound, refused)} {
		assert.NoError(t, s.Err())
		assert.Equal(t, "news", outcomeOf(t, s, "http://news.example/"))
		assert.Equal(t, "500", outcomeOf(t, s, "http://shop.example/"))
		assert.Equal(t, "500", outcomeOf(t, s, "http://other.example/"))
	}
}

func TestJoiningOpensNoPathOfARefusedSite(t *testing.T) {
	sound, _ := loadText(t, strings.Replace(ingressText("web", "nginx", "/", "web", ""), "shop.example", "'*.example'", 1), nil)
	for _, text := range []string{
		ingressText("admin", "nginx", "/admin", "web", onlyOffice) + "---\n" + jwtPolicy,
		ingressText("admin", "nginx", "/admin", "web", onlyOffice+", @ssl-redirect: false"),
	} {
		refused, _ := loadText(t, text, &dialects.Options{Enforce: admitAll})
		for _, s := range []*site.Site{site.Join(refused, sound), site.Join(sound, refused)} {
			assert.Equal(t, "500", outcomeOf(t, s, "http://shop.example/admin"), text)
			assert.Equal(t, "web", outcomeOf(t, s, "http://news.example/admin"), text)
		}
	}
}

func TestTheGuardsOfOneTenantAddNoSpellingsForAnother(t *testing.T) {
	victim := ingressText("shop", "nginx", "/shop(/|$)(.*)", "web", onlyOffice+", @rewrite-target: /$2")
	stranger := strings.NewReplacer("shop.example", "other.example", "name: c,", "name: c, namespace: other,").Replace(ingressText("c", "nginx", "/Shop/c", "web", onlyOffice))
	s, _ := loadText(t, victim+stranger, &dialects.Options{Enforce: admitAll})
	assert.Equal(t, "web", outcomeOf(t, s, "http://shop.example/shop/cart"))
}

func TestARoutesOwnGuardDoesNotRefuseItsEscapedSlashes(t *testing.T) {
	s, _ := loadText(t, ingressText("p", "nginx", "/p/([^/]+)$", "web", onlyOffice+", @rewrite-target: /$1"), &dialects.Options{Enforce: admitAll})
	assert.Equal(t, "web", outcomeOf(t, s, "http://shop.example/p/team%2Fapp"))
}

func TestSwapKeepsThePreviousSiteInPlaceOfARefusedOne(t *testing.T) {
	refused, _ := loadText(t, jwtPolicy, nil)
	sound, _ := loadText(t, ingressText("web", "nginx", "/", "web", "@permanent-redirect: 'https://new.example'"), nil)
	h := sitehttp.New(refused, nil)
	for _, step := range []struct {
		site *site.Site
		want int
	}{{refused, 500}, {sound, 301}, {refused, 301}} {
		h.Swap(step.site)
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "http://shop.example/", nil))
		assert.Equal(t, step.want, w.Code)
	}
}

func TestAGuardThatNobodyReadsClosesItsPath(t *testing.T) {
	const foreign, misspelled = "haproxy.org/allow-list: 10.0.0.0/8", "@auth-ur: 'http://login/'"
	for annotations, want := range map[string]string{
		foreign:                     "500",
		foreign + ", " + onlyOffice: "web",
		misspelled:                  "500",
		foreign + ", @allowlist-source-range: 0.0.0.0/0": "500",
		misspelled + ", " + onlyOffice:                   "500",

		`@auth-tls-verify-client: "on"`:                           "500",
		`@auth-tls-verify-client: "off"`:                          "web",
		"haproxy.org/allow-list: 0.0.0.0/0":                       "web",
		"haproxy.org/backend-config-snippet: 'http-request deny'": "500",
		"haproxy.org/backend-config-snippet: 'option httplog'":    "web",
	} {
		text := ingressText("web", "nginx", "/", "web", annotations)
		s, _ := loadText(t, text, &dialects.Options{Enforce: admitAll})
		assert.Equal(t, want, outcomeOf(t, s, "http://shop.example/"), annotations)
		s, _ = loadText(t, text, &dialects.Options{Enforce: admitAll, DropIn: true, Mode: ingress.Compat})
		assert.Equal(t, "web", outcomeOf(t, s, "http://shop.example/"), "as a drop-in: %s", annotations)
	}
}

func TestAClientCertificateCoversItsHostInItsNamespace(t *testing.T) {
	secured := ingressText("web", "nginx", "/", "web", "@auth-tls-secret: default/ca")
	for namespace, want := range map[string]string{"default": "500", "blog": "api"} {
		other := strings.Replace(ingressText("api", "nginx", "/api", "api", ""), "name: api,", "name: api, namespace: "+namespace+",", 1)
		s, _ := loadText(t, secured+other, nil)
		assert.Equal(t, want, outcomeOf(t, s, "https://shop.example/api"), namespace)
	}
}

func TestAClosedPathProtectsItsCanarysService(t *testing.T) {
	s, _ := loadText(t, ingressText("admin", "nginx", "/admin", "app", onlyOffice)+
		ingressText("admin-beta", "nginx", "/admin", "beta", `@canary: "true", @canary-weight: "10"`)+
		strings.Replace(ingressText("preview", "nginx", "/", "beta", ""), "host: shop.example, ", "", 1), nil)
	assert.Equal(t, "500", outcomeOf(t, s, "http://other.example/admin"))
	assert.Equal(t, "beta", outcomeOf(t, s, "http://other.example/news"))
}

func TestARejectedRouteClosesNoServiceThatItLacksAGrantFor(t *testing.T) {
	const (
		edge = `{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: edge}, spec: {gatewayClassName: c,
  listeners: [{name: a, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: All}}}]}}`
		route = `{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: %s, namespace: %s}, spec: {hostnames: [shop.example],
  parentRefs: [{name: edge, namespace: default, sectionName: %s}], rules: [{%s backendRefs: [{name: app, namespace: default, port: 80}]}]}}`
		guard = "matches: [{path: {value: /cart}}], filters: [{type: ExtensionRef, extensionRef: {kind: Login, name: a}}],"
	)
	for namespace, want := range map[string]string{"default": "500", "stranger": "app"} {
		text := strings.Join([]string{edge, fmt.Sprintf(route, "web", "default", "a", ""), fmt.Sprintf(route, "rejected", namespace, "typo", guard)}, "\n---\n")
		s, _ := loadText(t, text, nil)
		assert.Equal(t, want, outcomeOf(t, s, "http://shop.example/cart"), namespace)
	}
}

func TestThePathOfAStickyCookie(t *testing.T) {
	for path, want := range map[string]string{"/shop": "/shop", "/shop(/|$)(.*)": "/shop", "/shop/v1/.*": "/shop/v1", "/shop.*": "/", "/(a|b)/c": "/"} {
		s, _ := loadText(t, ingressText("web", "nginx", path, "web", "@affinity: cookie, @rewrite-target: /"), nil)
		for r := range s.Routes() {
			require.NotNil(t, r.Entry.Affinity, path)
			assert.Equal(t, want, r.Entry.Affinity.Path, path)
		}
	}
}

func TestAnOptionalCertificateClosesNoOtherIngress(t *testing.T) {
	optional := ingressText("web", "nginx", "/", "web", "@auth-tls-secret: default/ca, @auth-tls-verify-client: optional")
	s, _ := loadText(t, optional+ingressText("api", "nginx", "/api", "api", ""), nil)
	assert.Equal(t, "api", outcomeOf(t, s, "https://shop.example/api"))
}

func TestWhichHeadersAnUnsupportedDirectiveWithholds(t *testing.T) {
	const (
		login   = "@auth-url: 'http://login/', @auth-response-headers: 'X-Email, X-User', "
		setUser = "proxy_set_header X-User $other;"
		global  = "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: ingress-nginx-controller}, data: {location-snippet: '" + setUser + "'}}"
	)
	nginx := func(snippet string) string { return "@configuration-snippet: '" + snippet + "'" }
	haproxy := func(rule string) string { return "haproxy.org/backend-config-snippet: 'http-request " + rule + "'" }
	for _, c := range []struct{ class, annotations, more, want string }{
		{"nginx", nginx(setUser), "", "X-User"},
		{"nginx", login + nginx(setUser), "", ""},
		{"nginx", "", global, "X-User"},
		{"nginx", login, global, ""},
		{"nginx", nginx("proxy_set_header X-Forwarded-User $remote_user;"), "", "X-Forwarded-User"},
		{"nginx", nginx("proxy_set_header X-Forwarded-For $other;"), "", ""},
		{"nginx", nginx("proxy_set_header Content-Type $other;"), "", ""},
		{"nginx", nginx("set $to $http_destination; proxy_set_header Destination $to;"), "", ""},
		{"nginx", nginx("set $user $http_x_user; proxy_set_header X-User $user_verified;"), "", "X-User"},
		{"nginx", nginx(`more_set_input_headers -r "X-User: $other";`), "", "X-User"},
		{"nginx", nginx(`if ($other) { more_set_input_headers "X-User: a" "Authorization: b"; }`), "", "X-User"},
		{"haproxy", haproxy("del-header X-User if { req.hdr(X-User) -m found }"), "", "X-User"},
		{"haproxy", haproxy("del-header Authorization if { path_beg /public }"), "", ""},
		{"haproxy", haproxy("set-header CN %[ssl_c_s_dn(cn)]"), "", "CN"},
		{"haproxy", haproxy("set-header X-User %[req.hdr(X-User,1)]"), "", ""},
	} {
		for _, opts := range []*dialects.Options{{Enforce: admitAll}, {Handled: []string{"auth-url"}}} {
			s, problems := loadText(t, ingressText("web", c.class, "/", "web", c.annotations)+c.more, opts)
			var removed []string
			for r := range s.Routes() {
				for _, h := range r.Entry.RequestHeaders {
					if h.Op == ingress.RemoveHeader {
						removed = append(removed, h.Name)
					}
				}
			}
			assert.Equal(t, c.want, strings.Join(removed, " "), c)
			if c.want != "" {
				assert.Contains(t, fmt.Sprint(problems), "the client's own "+c.want+" is removed")
			}
		}
	}
}

func TestAWildcardClosesAPathOnlyIfItRemovesHeadersOfTheClient(t *testing.T) {
	for snippet, want := range map[string]string{
		`more_clear_input_headers X-Auth-*;`:                 "500",
		`if ($other) { more_clear_input_headers X-Auth-*; }`: "500",
		`more_clear_input_headers X-Auth-User;`:              "web",
		`more_set_input_headers "Accept: */*";`:              "web",
		`more_clear_headers X-Debug-*;`:                      "web",
	} {
		s, _ := loadText(t, ingressText("web", "nginx", "/", "web", "@configuration-snippet: '"+snippet+"'"), nil)
		assert.Equal(t, want, outcomeOf(t, s, "http://shop.example/"), snippet)
	}
}

func TestAnIngressOfAnotherControllerClaimsNoHost(t *testing.T) {
	older := strings.Replace(ingressText("old", "other", "/", "old", ""), "name: old,", "name: old, namespace: a,", 1)
	set := read(t, older+ingressText("web", "nginx", "/", "web", ""))
	for mapped, want := range map[string]string{"": "web", "other": "404"} {
		cluster := &ingress.Cluster{Known: []string{"other"}, Classes: map[string]string{"other": mapped}}
		s, _ := dialects.Load(set, cluster, &dialects.Options{HostOwners: true})
		assert.Equal(t, want, outcomeOf(t, s, "http://shop.example/"), mapped)
	}
}

func TestAnotherLetterCaseDoesNotPassAFixedRefusal(t *testing.T) {
	s, _ := loadText(t, ingressText("web", "nginx", "/", "web", "")+ingressText("admin", "nginx", "/admin", "unused", "@configuration-snippet: 'return 403;'"), nil)
	assert.Equal(t, "400", outcomeOf(t, s, "http://shop.example/Admin"))
}

func TestAnIngressMayAskForTheCertificateOfItsNeighbour(t *testing.T) {
	text := ingressText("web", "nginx", "/", "web", "@auth-tls-secret: default/ca") + ingressText("admin", "nginx", "/admin", "admin", `@auth-tls-verify-client: "on"`)
	s, problems := loadText(t, text, &dialects.Options{Enforce: admitAll})
	assert.Equal(t, "admin", outcomeOf(t, s, "https://shop.example/admin"))
	assert.NotContains(t, fmt.Sprint(problems), "no client certificate is checked")
}
