package guard_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/testsize"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/guard"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// A vocabulary has the ways in which a class or kind asks for things.
type vocabulary struct {
	class        string
	guards       []string // none admits an outsider
	regex, alias string
	others       []string
}

var vocabularies = []vocabulary{
	{"nginx", []string{officeOnly, prefix + "auth-url: 'http://auth/'", prefix + "enable-modsecurity: 'true'", prefix + "configuration-snippet: 'deny all;'"},
		prefix + "use-regex: 'true'", prefix + "server-alias: alias", []string{prefix + "force-ssl-redirect: 'true'", prefix + "canary-weight: '1'"}},
	{"traefik", []string{useMiddleware, "traefik.ingress.kubernetes.io/whitelist-source-range: " + office},
		"traefik.ingress.kubernetes.io/router.pathmatcher: PathRegexp", "",
		[]string{"traefik.ingress.kubernetes.io/router.tls: 'true'", "traefik.ingress.kubernetes.io/router.priority: '900'", "traefik.ingress.kubernetes.io/router.entrypoints: websecure"}},
	{"haproxy", []string{"haproxy.org/allow-list: " + office}, "", "", []string{"haproxy.org/ssl-redirect: 'true'", "haproxy.org/route-acl: x"}},
	{"haproxy-ingress", []string{"haproxy-ingress.github.io/auth-secret: users"}, "haproxy-ingress.github.io/path-type: regex", "haproxy-ingress.github.io/server-alias: alias", nil},
	{"nginxorg", []string{"nginx.org/policies: login"}, "nginx.org/path-regex: case_insensitive", "", nil},
	{"kong", []string{"konghq.com/plugins: key-auth"}, "", "konghq.com/host-aliases: alias", []string{"konghq.com/protocols: https"}},
	{"alb", []string{"alb.ingress.kubernetes.io/auth-type: oidc"}, "", "", nil},
	{"HTTPRoute", []string{"filters: [{type: ExtensionRef, extensionRef: {kind: Login, name: sso}}]"}, "regex: 'true'", "", nil},
	{"HTTPProxy", []string{"ipAllowPolicy: [{source: Peer, cidr: " + office + "}]", "authPolicy: {context: {a: b}}"}, "", "", nil},
}

// Two of these paths are either nested or apart, even as text.
var somePaths = []string{"/", "/", "/admin", "/admin", "/admin/pub", "/admin/pub/keys", "/@corp"}

// A claim is an object and what its author meant.
type claim struct {
	object
	guarded bool
	plain   bool // nothing keeps it from answering with 200
}

func randomClaim(rnd *rand.Rand, name string, v vocabulary) claim {
	c := claim{object{name: name, class: v.class, path: pick(rnd, somePaths...), service: pick(rnd, "web", "web", "api")}, rnd.IntN(5) < 2, true}
	isIngress := !strings.HasPrefix(v.class, "HTTP")
	sometimes := func(n int, annotation string) bool {
		ok := annotation != "" && rnd.IntN(n) == 0
		if ok {
			c.annotations = append(c.annotations, annotation)
		}
		return ok
	}
	if c.guarded && isIngress {
		sometimes(1, pick(rnd, v.guards...))
	} else if c.guarded {
		c.more = pick(rnd, v.guards...)
	}
	c.regex = sometimes(3, v.regex)
	if c.regex && v.class == "traefik" {
		c.path = "^" + c.path
	} else if c.regex && v.class == "nginx" {
		c.path += pick(rnd, "", ".*", "[^!]*")
	}
	sometimes(3, v.alias)
	if sometimes(8, "unquoted: false") || v.others != nil && sometimes(4, pick(rnd, v.others...)) || c.regex || c.path == "/@corp" { // nginx rejects the @
		c.plain = false
	}
	if isIngress && rnd.IntN(4) == 0 {
		c.more = "defaultBackend: {service: {name: " + c.service + ", port: {number: 80}}}"
	}
	return c
}

// closest returns the claims with the longest path that covers target.
func closest(claims []claim, target string) (list []claim) {
	longest := 0
	for _, c := range claims {
		if path := strings.Trim(c.path, "^.*[!]"); strings.HasPrefix(target, path) && len(path) >= longest {
			if len(path) > longest {
				list, longest = nil, len(path)
			}
			list = append(list, c)
		}
	}
	return list
}

// respell returns a path that a backend may take for the same.
func respell(rnd *rand.Rand, path string) string {
	for range rnd.IntN(3) {
		change := pick(rnd, [2]string{"/", "//"}, [2]string{"a", "%61"}, [2]string{"@", "%40"}, [2]string{"n/", "n%2F"}, [2]string{"n/", "n;v=1/"}, [2]string{"/", "/z/..%2F"})
		path = strings.Replace(path, change[0], change[1], 1)
	}
	return path
}

// TestPromise changes clusters of mixed dialects and kinds one object at a time. After
// each reload, no outsider reaches the Service of a guarded path, by any host or spelling.
func TestPromise(t *testing.T) {
	seeds, refused, open := testsize.Of[uint64](t, 250, 1000), 0, 0
	for seed := range seeds {
		rnd := rand.New(rand.NewPCG(seed, 1))
		p, usual := newProxy(), pick(rnd, vocabularies...)
		p.opts.Mode, p.opts.Enforce = pick(rnd, ingress.Strict, ingress.Compat), pick(rnd, p.opts.Enforce, p.opts.Enforce, nil)
		p.classes = values{"alb": pick(rnd, "nginx", "contour", "bfe", "kong")}
		var claims []claim
		for step := range 6 {
			if len(claims) > 3 {
				claims = claims[rnd.IntN(2):]
			}
			claims = append(claims, randomClaim(rnd, fmt.Sprint(pick(rnd, "a", "z"), step), pick(rnd, usual, pick(rnd, vocabularies...))))
			objects := []string{users, middleware("ipAllowList: {sourceRange: [" + office + "]}")}
			for _, c := range claims {
				objects = append(objects, c.String())
			}
			p.apply(t, objects...)
			world := fmt.Sprintf("seed %d, %v, %v, enforced: %t\n%s", seed, p.opts.Mode, p.classes, p.opts.Enforce != nil, strings.Join(objects[2:], "\n---\n"))
			for _, path := range somePaths {
				target := strings.TrimSuffix(path, "/") + "/x"
				owners := closest(claims, target)
				for _, c := range owners {
					for i := 0; i < 8 && c.guarded; i++ {
						url := pick(rnd, "http://", "https://") + pick(rnd, "h", "H.:8", "alias", "unknown") + respell(rnd, target)
						p.get(outsider, url)
						if p.backend() == c.service {
							t.Fatalf("%s reaches the Service of %s: %s", url, c.name, world)
						}
						refused++
					}
				}
				// F5's controller and Contour give a host to one object.
				differs := func(c claim) bool {
					return !c.plain || c.class != usual.class || c.class == "HTTPProxy" || c.class == "nginxorg"
				}
				if len(owners) == 1 && !owners[0].guarded && !slices.ContainsFunc(claims, differs) {
					require.Equal(t, 200, p.get(outsider, target).Code, "%s: %s", target, world)
					open++
				}
			}
		}
	}
	assert.Greater(t, min(refused/50, open), int(seeds/2), "too few requests were checked for the test to mean much")
}

func TestDetours(t *testing.T) {
	const catchAll = "defaultBackend: {service: {name: web, port: {number: 80}}}"
	guarded := func(o object) string {
		o.name, o.annotations = "guarded", append(o.annotations, officeOnly)
		return o.String()
	}
	web, admin, public := object{}.String(), guarded(object{path: "/admin"}), object{name: "pub", path: "/admin/pub"}.String()
	useRegex := []string{prefix + "use-regex: 'true'"}
	for name, c := range map[string]struct {
		objects []string
		want    map[string]int
	}{
		"an alias": {[]string{annotated("nginx", prefix+"server-alias: alias"), admin, public},
			map[string]int{"http://alias/": 200, "http://alias/admin": 500, "http://alias/admin/pub": 200, "/admin": 403}},
		"a default backend": {[]string{object{more: catchAll}.String(), admin, public},
			map[string]int{"http://other/": 200, "http://other/admin": 500, "http://other//admin": 400, "http://other/admin/pub": 200}},
		"a default backend for another Service": {[]string{object{more: catchAll}.String(), guarded(object{path: "/admin", service: "api"})},
			map[string]int{"http://other/admin": 200}},
		"a host that is meant to be open": {[]string{object{host: "internal"}.String(), admin}, map[string]int{"http://internal/admin": 200}},
		"a guarded host below a wildcard": {[]string{object{host: "*.h"}.String(), guarded(object{host: "admin.h"})},
			map[string]int{"http://shop.h/": 200, "http://admin.h/": 403}},
		"a guarded wildcard": {[]string{object{host: "shop.h"}.String(), guarded(object{host: "*.h", path: "/admin"})},
			map[string]int{"http://shop.h/": 200, "http://shop.h/admin": 500}},
		"an expression across a prefix": {[]string{object{class: "traefik", path: "/api"}.String(), guarded(object{path: "/.*/actuator", regex: true, annotations: useRegex})},
			map[string]int{"/api/x": 200, "/api/actuator": 403}},
		"an open expression across a prefix": {[]string{object{path: "/(api|admin)/health", regex: true, annotations: useRegex}.String(), admin},
			map[string]int{"/admin/health": 200, "/admin/x": 403}},
		"an open expression for a suffix": {[]string{object{path: "/.*[.](php|json)", regex: true, annotations: useRegex}.String(), admin},
			map[string]int{"/a.php": 200, "/admin/a.php": 403}},
		"a misplaced guard":             {[]string{web, strings.Replace(admin, "annotations", "annotation", 1)}, map[string]int{"/": 200, "/admin": 500}},
		"misplaced paths":               {[]string{web, strings.Replace(admin, "paths", "path", 1)}, map[string]int{"/": 200, "/admin": 500}},
		"no kind":                       {[]string{web, strings.TrimPrefix(admin, "kind: Ingress")}, map[string]int{"/": 200, "/admin": 500}},
		"a misplaced key":               {[]string{web, "kind: Configmap\nmetadata: {name: ingress-nginx-controller}\ndata:\nwhitelist-source-range: " + office}, map[string]int{"/": 403}},
		"a path written with an escape": {[]string{web, guarded(object{path: "/%40a:b"})}, map[string]int{"/%40a:b": 403, "/@a:b": 500, "/@a%3Ab": 400}},
		"another kind": {[]string{web, public, object{class: "HTTPProxy", path: "/admin", more: vocabularies[8].guards[0]}.String()},
			map[string]int{"/": 200, "/admin": 403, "//admin": 400, "/admin/pub": 200}},
		"a class that nobody reads": {[]string{web, object{name: "cloud", class: "alb", path: "/admin", annotations: vocabularies[6].guards}.String()},
			map[string]int{"/": 200, "/admin": 500}},
		"a guarded duplicate":  {[]string{web, annotated("nginx", officeOnly)}, map[string]int{"/": 500}},
		"an equal duplicate":   {[]string{admin, admin}, map[string]int{"/admin": 403}},
		"a repeated key":       {[]string{web, public, admin + "\nkind: Ingress"}, map[string]int{"/": 200, "/admin": 500, "/admin/pub": 200}},
		"a rejected ConfigMap": {[]string{web, configMap("ingress-nginx-controller, labels: {v: 1}", "whitelist-source-range: "+office)}, map[string]int{"/": 403}},
		"a guard of F5 beside the ConfigMap of ingress-nginx": {
			[]string{annotated("nginx", "nginx.org/policies: login"), configMap("ingress-nginx-controller", "denylist-source-range: "+office)}, map[string]int{"/": 500}},
	} {
		p := newProxy().apply(t, c.objects...)
		for target, want := range c.want {
			assert.Equal(t, want, p.get(outsider, target).Code, "%s: %s", name, target)
		}
	}
}

func TestCloudGuards(t *testing.T) {
	const service = "kind: Service\nmetadata: {name: web, annotations: {cloud.google.com/backend-config: '{\"default\": \"b\"}'}}\nspec: {ports: [{port: 80}]}"
	const class = "kind: IngressClass\nmetadata: {name: public}\nspec: {controller: ingress.k8s.aws/alb, parameters: {apiGroup: elbv2.k8s.aws, kind: IngressClassParams, name: p}}"
	const backendConfig, group = "apiVersion: cloud.google.com/v1\nkind: BackendConfig\nmetadata: {name: b}\nspec: ", "alb.ingress.kubernetes.io/group.name: g"
	for want, clusters := range map[int][][]string{
		500: {
			{annotated("gce"), service},
			{annotated("gce"), service, backendConfig + "{iap: {enabled: true}}"},
			{annotated("public", `alb.ingress.kubernetes.io/conditions.web: '[{"field": "source-ip"}]'`)},
			{annotated("public"), class, "apiVersion: elbv2.k8s.aws/v1beta1\nkind: IngressClassParams\nmetadata: {name: p}\nspec: {inboundCIDRs: [10.0.0.0/8]}"},
			{annotated("public", group), object{name: "b", class: "public", host: "b", annotations: []string{group, "alb.ingress.kubernetes.io/security-groups: sg"}}.String()},
			{annotated("openshift-default", "haproxy.router.openshift.io/ip_whitelist: "+office)},
			{annotated("public", "alb.ingress.kubernetes.io/inbound-cidrs: "+office), class},
		},
		200: {
			{annotated("nginx"), service},
			{annotated("gce"), service, backendConfig + "{healthCheck: {port: 80}}"},
			{annotated("public", "alb.ingress.kubernetes.io/auth-type: none"), class},
		},
	} {
		for _, objects := range clusters {
			p := newProxy()
			p.classes = values{"gce": "nginx", "openshift-default": "haproxy", "public": "traefik"}
			assert.Equal(t, want, p.apply(t, objects...).get(outsider, "/").Code, objects)
		}
	}
}

func TestGuardsSwapWithTheSite(t *testing.T) {
	r := serve(nil)
	for _, c := range []struct {
		annotations values
		want        int
	}{{byAddress, 403}, {byPassword, 401}, {values{"limit-rpm": "1"}, 200}} {
		s, _ := site.New(guard.Dispatch([]*ingress.Ingress{newIngress("web", "nginx", c.annotations)}, nil, r.options()).Entries, nil)
		r.handler.(*sitehttp.Handler).Swap(s)
		for range 10 {
			assert.Equal(t, c.want, r.get(outsider, "/").Code, c.annotations)
		}
	}
}

func TestStoredEntriesAreClosed(t *testing.T) {
	entries := serve(byPassword).Entries
	data, err := json.Marshal(entries)
	require.NoError(t, err)
	assert.NotContains(t, fmt.Sprintf("%s %+v %#v", data, entries, entries), "sesame")
	assert.Contains(t, string(data), `"invalid":true`)
	assert.False(t, entries[0].IsClosed(), "writing an entry does not change it")

	var stored guard.Result
	require.NoError(t, json.Unmarshal(data, &stored.Entries))
	assert.Equal(t, entries[0].Policies[0].Spec, stored.Entries[0].Policies[0].Spec)
	assert.Equal(t, 500, new(rig).use(&stored).get(insider, "/", "Authorization", ann).Code)

	routes, problems := gateway.Write(entries, nil)
	assert.Empty(t, routes[0].Rules[0].BackendRefs)
	assert.Equal(t, ingress.CodeUnenforced, problems[0].Code)
}

// A canary or an if block gives a path further routes, which are no exceptions to a guard.
func TestVariantsOfAnOpenPath(t *testing.T) {
	canary := object{name: "canary", service: "next", annotations: []string{prefix + "canary: 'true'", prefix + "canary-by-header: X-Canary"}}.String()
	rewriting := func(path, condition string) string {
		return object{path: path, annotations: []string{prefix + "configuration-snippet: 'if (" + condition + ") { rewrite ^ /admin/y break; }'"}}.String()
	}
	guarded := object{name: "guarded", class: "traefik", path: "/admin", annotations: []string{useMiddleware}}.String()
	for name, objects := range map[string][]string{
		"a canary":           {object{}.String(), canary, object{name: "guarded", annotations: []string{officeOnly}}.String()},
		"a header condition": {rewriting("/admin", "$http_x_canary"), guarded},
		"a path condition":   {rewriting("/", "$uri = /admin/x"), guarded},
	} {
		p := newProxy().apply(t, append(objects, middleware("ipAllowList: {sourceRange: ["+office+"]}"))...)
		assert.Equal(t, 403, p.get(outsider, "/admin/x", "X-Canary", "never").Code, name)
	}
}

func TestSpellingsAroundConditions(t *testing.T) {
	for snippet, want := range map[string]map[string]int{
		"if ($arg_debug) { return 403; }": {
			"/admin?debug=1": 403, "/admin?DEBUG=1": 400, "/admin?debug&debug=1": 400, "/admin?d%65bug=0&debug=1": 400, "//admin?Debug=1": 400,
			"/admin?DEBUG=0": 200, "/admin?debug": 200, "/?DEBUG=1": 200,
		},
		"if ($arg_key != k) { rewrite ^ /login break; }": {"/admin": 200, "//admin": 400, "//admin?key=k": 200},
	} {
		admin := object{name: "admin", path: "/admin", annotations: []string{prefix + "configuration-snippet: '" + snippet + "'"}}
		p := newProxy().apply(t, object{}.String(), admin.String())
		for target, status := range want {
			assert.Equal(t, status, p.get(outsider, target).Code, "%s: %s", snippet, target)
		}
	}
}
