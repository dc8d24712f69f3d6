package guard_test

// This file tests protection, which keeps other routes from leading around a guard. If /admin is
// guarded and / is open, and both lead to one Service, then no other host, spelling of the path or
// order of routes may take an outsider's request for /admin to that Service. A path is called
// closed if it answers 500 to every client. See "No way around a guard" in docs/gateway/policies.md.

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// A classSyntax lists what the objects of one class or kind can ask for, as pieces of YAML.
type classSyntax struct {
	class  string   // as in object
	guards []string // annotations of an Ingress, or fields of a rule; none admits an outsider
	regex  string   // the annotation that makes the path a regular expression, or ""
	alias  string   // the annotation that also serves the path on the host "alias", or ""
	others []string // further annotations that may change how requests are routed
}

var syntaxes = []classSyntax{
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

// If one of somePaths begins with the text of another, it is also below it by whole segments:
// there is no /administrator beside /admin. So closest need not know how a dialect matches prefixes.
var somePaths = []string{"/", "/", "/admin", "/admin", "/admin/pub", "/admin/pub/keys", "/@corp"}

// A randomObject is a generated object, with what the test may expect of it.
type randomObject struct {
	object
	guarded  bool // it asks for a guard
	rejected bool // it has an invalid annotation
	plain    bool // it has no invalid annotation, expression or other setting that may prevent a 200
}

// nestedHosts all match the first one, and each is wider than those before it. "-" is no host.
var nestedHosts = []string{"a.h", "*.h", "-"}

func (c randomObject) width() int { return slices.Index(nestedHosts, c.host) }

func newRandomObject(rnd *rand.Rand, name string, v classSyntax, hosts []string) randomObject {
	c := randomObject{guarded: rnd.IntN(5) < 2, plain: true,
		name: name, class: v.class, host: pick(rnd, hosts...), path: pick(rnd, somePaths...), service: pick(rnd, "web", "web", "api"),
	}
	if c.host == "-" && v.class == "HTTPProxy" { // which needs one
		c.host = "*.h"
	}
	isIngress := !strings.HasPrefix(v.class, "HTTP")
	// sometimes adds the annotation with a chance of 1 in n, and reports whether it did.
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
	if c.host != "-" { // or Kong would serve the path only under the alias
		sometimes(3, v.alias)
	}
	c.rejected = sometimes(8, "unquoted: false")
	if c.rejected || v.others != nil && sometimes(4, pick(rnd, v.others...)) || c.regex || c.path == "/@corp" { // nginx rejects the @
		c.plain = false
	}
	if isIngress && rnd.IntN(4) == 0 {
		c.more = "defaultBackend: {service: {name: " + c.service + ", port: {number: 80}}}"
	}
	return c
}

// plainPath returns the path without the syntax that newRandomObject adds to make it a regular expression.
func (c randomObject) plainPath() string { return strings.Trim(c.path, "^.*[!]") }

// closest returns the objects with the longest path that covers target.
func closest(cluster []randomObject, target string) (list []randomObject) {
	longest := 0
	for _, c := range cluster {
		if path := c.plainPath(); strings.HasPrefix(target, path) && len(path) >= longest {
			if len(path) > longest {
				list, longest = nil, len(path)
			}
			list = append(list, c)
		}
	}
	return list
}

// guardsFor returns the guarded objects whose Service an outsider must not reach with target under a.h.
// Those are the closest ones, unless another host may be meant to be open: a narrower one, or a wider
// one with the same path. A rejected object has to be closed whatever paths the wider hosts have.
func guardsFor(cluster []randomObject, target string) (list []randomObject) {
	for _, c := range cluster {
		rivals := cluster
		if c.rejected {
			rivals = slices.DeleteFunc(slices.Clone(cluster), func(o randomObject) bool { return o.width() > c.width() })
		}
		isClosest := slices.ContainsFunc(closest(rivals, target), func(o randomObject) bool { return o.name == c.name })
		isOpened := slices.ContainsFunc(rivals, func(o randomObject) bool {
			return o.width() < c.width() || o.width() > c.width() && o.plainPath() == c.plainPath()
		})
		if c.guarded && isClosest && !isOpened {
			list = append(list, c)
		}
	}
	return list
}

// respell returns path, or another spelling that a backend may read as the same path, such as
// //admin or /%61dmin for /admin.
func respell(rnd *rand.Rand, path string) string {
	for range rnd.IntN(3) {
		change := pick(rnd, [2]string{"/", "//"}, [2]string{"a", "%61"}, [2]string{"@", "%40"}, [2]string{"n/", "n%2F"}, [2]string{"n/", "n;v=1/"}, [2]string{"/", "/z/..%2F"})
		path = strings.Replace(path, change[0], change[1], 1)
	}
	return path
}

// This test changes random clusters of mixed dialects and kinds one object at a time. After each
// reload, no outsider reaches the Service of a guarded path, by any host or spelling. So that
// refusing everything does not pass, open paths in simple clusters have to answer 200.
func TestHeavyNoHostOrSpellingLeadsAnOutsiderToAGuardedService(t *testing.T) {
	seeds, refused, open := optin.Sample(t, testsize.Of[uint64](t, 400, 2000)), 0, 0
	// Few clusters are simple, so a sample that happens to lack them is extended.
	checkedEnough := func() bool { return min(refused/50, open) > int(seeds/2) }
	for seed := uint64(0); seed < seeds || !checkedEnough(); seed++ {
		require.Less(t, seed, 5*seeds, "too few requests were checked for the test to mean much: %d refused, %d open", refused, open)
		rnd := testseed.Rand(t, seed, 1)
		p, usual := newProxy(), pick(rnd, syntaxes...)
		p.opts.Mode, p.opts.Enforce = pick(rnd, ingress.Strict, ingress.Compat), pick(rnd, p.opts.Enforce, p.opts.Enforce, nil)
		p.classes = values{"alb": pick(rnd, "nginx", "contour", "bfe", "kong")}
		// If objects have several hosts, those of other names may be meant to be open.
		hosts, names := nestedHosts[:1], []string{"a.h", "A.H.:8", "alias", "unknown"}
		if seed%2 == 1 {
			hosts, names = nestedHosts, names[:2]
		}
		var cluster []randomObject
		for step := range 6 {
			if len(cluster) > 3 {
				cluster = cluster[rnd.IntN(2):]
			}
			cluster = append(cluster, newRandomObject(rnd, fmt.Sprint(pick(rnd, "a", "z"), step), pick(rnd, usual, pick(rnd, syntaxes...)), hosts))
			objects := []string{users, middleware("ipAllowList: {sourceRange: [" + office + "]}")}
			for _, c := range cluster {
				objects = append(objects, c.String())
			}
			p.apply(t, objects...)
			setup := fmt.Sprintf("seed %d, %v, %v, enforced: %t\n%s", seed, p.opts.Mode, p.classes, p.opts.Enforce != nil, strings.Join(objects[2:], "\n---\n"))
			for _, path := range somePaths {
				target := strings.TrimSuffix(path, "/") + "/x"
				owners := closest(cluster, target)
				for _, c := range guardsFor(cluster, target) {
					for range 8 {
						url := pick(rnd, "http://", "https://") + pick(rnd, names...) + respell(rnd, target)
						p.get(outsider, url)
						if p.backend() == c.service {
							t.Fatalf("%s reaches the Service of %s: %s", url, c.name, setup)
						}
						refused++
					}
				}
				// A 200 is certain only if all objects are plain and of one class. F5's controller
				// and Contour's HTTPProxy are left out, because they give a host to one object.
				differs := func(c randomObject) bool {
					return !c.plain || c.host != cluster[0].host || c.class != usual.class || c.class == "HTTPProxy" || c.class == "nginxorg"
				}
				if len(owners) == 1 && !owners[0].guarded && !slices.ContainsFunc(cluster, differs) {
					require.Equal(t, 200, p.get(outsider, "http://a.h"+target).Code, "%s: %s", target, setup)
					open++
				}
			}
		}
	}
}

func TestOtherRoutesOfferNoWayAroundAGuard(t *testing.T) {
	const catchAll = "defaultBackend: {service: {name: web, port: {number: 80}}}"
	guarded := func(o object) string {
		o.name, o.annotations = "guarded", append(o.annotations, officeOnly)
		return o.String()
	}
	web, admin, public := object{}.String(), guarded(object{path: "/admin"}), object{name: "pub", path: "/admin/pub"}.String()
	useRegex := []string{prefix + "use-regex: 'true'"}
	for name, c := range map[string]struct {
		objects []string
		want    map[string]int // the status that an outsider gets, by URL or path of the host "h"
	}{
		"an alias that only the open Ingress has answers 500 for the guarded path": {
			[]string{annotated("nginx", prefix+"server-alias: alias"), admin, public},
			map[string]int{"http://alias/": 200, "http://alias/admin": 500, "http://alias/admin/pub": 200, "/admin": 403}},
		"a default backend with the same Service answers 500 for the guarded path": {
			[]string{object{more: catchAll}.String(), admin, public},
			map[string]int{"http://other/": 200, "http://other/admin": 500, "http://other//admin": 400, "http://other/admin/pub": 200}},
		"a default backend stays open if the guarded path has another Service": {
			[]string{object{more: catchAll}.String(), guarded(object{path: "/admin", service: "api"})},
			map[string]int{"http://other/admin": 200}},
		"an open route that is written for another host stays open": {
			[]string{object{host: "internal"}.String(), admin}, map[string]int{"http://internal/admin": 200}},
		"a guarded host below an open wildcard leaves the other hosts open": {
			[]string{object{host: "*.h"}.String(), guarded(object{host: "admin.h"})},
			map[string]int{"http://shop.h/": 200, "http://admin.h/": 403}},
		"the guarded path of a wildcard answers 500 on an open host below it": {
			[]string{object{host: "shop.h"}.String(), guarded(object{host: "*.h", path: "/admin"})},
			map[string]int{"http://shop.h/": 200, "http://shop.h/admin": 500}},
		"a host that hides the guarded path of a wildcard does not leave it to an HTTPRoute": {
			[]string{
				guarded(object{host: "*.h", path: "/admin"}), object{class: "HTTPRoute", host: "*.h"}.String(),
				object{name: "a", host: "a.h", path: "/pub"}.String(), object{name: "b", host: "b.h", path: "/admin"}.String(),
			},
			map[string]int{"http://a.h/admin": 500, "http://a.h/cart": 200, "http://b.h/admin": 200, "http://c.h/admin": 403}},
		"a guarded expression gets its requests although an open prefix matches them": {
			[]string{object{class: "traefik", path: "/api"}.String(), guarded(object{path: "/.*/actuator", regex: true, annotations: useRegex})},
			map[string]int{"/api/x": 200, "/api/actuator": 403}},
		"an open expression for a more specific path is an exception to a guarded prefix": {
			[]string{object{path: "/(api|admin)/health", regex: true, annotations: useRegex}.String(), admin},
			map[string]int{"/admin/health": 200, "/admin/x": 403}},
		"an open expression for a suffix does not get the requests of a guarded prefix": {
			[]string{object{path: "/.*[.](php|json)", regex: true, annotations: useRegex}.String(), admin},
			map[string]int{"/a.php": 200, "/admin/a.php": 403}},
		"a rejected object closes its expression beside a shorter open one": {
			[]string{
				object{path: "/jobs/[0-9]+", regex: true, annotations: useRegex}.String(),
				guarded(object{path: "/jobs/[^/]+/cancel", regex: true, annotations: useRegex}) + "\nkind: Ingress",
			},
			map[string]int{"/jobs/7": 200, "/jobs/7/cancel": 500}},
		"a guarded expression of a class that no dialect reads is closed beside a shorter open one": {
			[]string{
				object{path: "/jobs/[0-9]+", regex: true, annotations: useRegex}.String(),
				object{name: "cloud", class: "alb", path: "/jobs/[^/]+/cancel", regex: true, annotations: syntaxes[6].guards}.String(),
			},
			map[string]int{"/jobs/7": 200, "/jobs/7/cancel": 500}},
		"a guard under a misspelled annotations key closes its path": {
			[]string{web, strings.Replace(admin, "annotations", "annotation", 1)}, map[string]int{"/": 200, "/admin": 500}},
		"a guarded path under a misspelled paths key is closed": {
			[]string{web, strings.Replace(admin, "paths", "path", 1)}, map[string]int{"/": 200, "/admin": 500}},
		"a guard that is indented below the default backend closes its path": {
			[]string{web, object{name: "guarded", path: "/admin", more: "defaultBackend: {annotations: {" + officeOnly + "}}"}.String()},
			map[string]int{"/": 200, "/admin": 500}},
		"a guarded object without a kind closes its path": {
			[]string{web, strings.TrimPrefix(admin, "kind: Ingress")}, map[string]int{"/": 200, "/admin": 500}},
		"a guard in a ConfigMap with a misspelled kind and wrong indentation still applies": {
			[]string{web, "kind: Configmap\nmetadata: {name: ingress-nginx-controller}\ndata:\nwhitelist-source-range: " + office}, map[string]int{"/": 403}},
		"a guarded path that is written with an escape is not served in other spellings": {
			[]string{web, guarded(object{path: "/%40a:b"})}, map[string]int{"/%40a:b": 403, "/@a:b": 500, "/@a%3Ab": 400}},
		"the guard of an HTTPProxy holds beside open Ingresses": {
			[]string{web, public, object{class: "HTTPProxy", path: "/admin", more: syntaxes[8].guards[0]}.String()},
			map[string]int{"/": 200, "/admin": 403, "//admin": 400, "/admin/pub": 200}},
		"a guarded path of a class that no dialect reads is closed": {
			[]string{web, object{name: "cloud", class: "alb", path: "/admin", annotations: syntaxes[6].guards}.String()},
			map[string]int{"/": 200, "/admin": 500}},
		"an object that is defined twice, once with a guard, is closed": {
			[]string{web, annotated("nginx", officeOnly)}, map[string]int{"/": 500}},
		"an object that is defined twice in the same way keeps its guard": {
			[]string{admin, admin}, map[string]int{"/admin": 403}},
		"a guarded object with a repeated key closes its path": {
			[]string{web, public, admin + "\nkind: Ingress"}, map[string]int{"/": 200, "/admin": 500, "/admin/pub": 200}},
		"a guard in a ConfigMap with an invalid label still applies": {
			[]string{web, configMap("ingress-nginx-controller, labels: {v: 1}", "whitelist-source-range: "+office)}, map[string]int{"/": 403}},
		"a guard of F5 closes its path although ingress-nginx's ConfigMap admits the client": {
			[]string{annotated("nginx", "nginx.org/policies: login"), configMap("ingress-nginx-controller", "denylist-source-range: "+office)}, map[string]int{"/": 500}},
	} {
		p := newProxy().apply(t, c.objects...)
		for target, want := range c.want {
			assert.Equal(t, want, p.get(outsider, target).Code, "%s: %s", name, target)
		}
	}
}

func TestGuardsOfAWSGKEAndOpenShiftCloseTheirPaths(t *testing.T) {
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

func TestSwappingTheSiteReplacesItsGuards(t *testing.T) {
	r := serve(nil)
	for _, c := range []struct {
		annotations values
		want        int
	}{{byAddress, 403}, {byPassword, 401}, {nil, 200}} {
		s, _ := site.New(r.dispatch(r.options(), newIngress("web", "nginx", c.annotations)).Entries, nil)
		r.handler.(*sitehttp.Handler).Swap(s)
		for range 10 {
			assert.Equal(t, c.want, r.get(outsider, "/").Code, c.annotations)
		}
	}
}

func TestGuardedEntryIsWrittenAsClosedAndWithoutPasswords(t *testing.T) {
	entries := serve(byPassword).Entries
	data, err := json.Marshal(entries)
	require.NoError(t, err)
	assert.NotContains(t, fmt.Sprintf("%s %+v %#v", data, entries, entries), "sesame")
	assert.Contains(t, string(data), `"invalid":true`)
	assert.False(t, entries[0].IsClosed(), "writing an entry does not change it")

	var stored ingress.Result
	require.NoError(t, json.Unmarshal(data, &stored.Entries))
	assert.Equal(t, entries[0].Policies[0].Spec, stored.Entries[0].Policies[0].Spec)
	assert.Equal(t, 500, new(rig).use(&stored).get(insider, "/", "Authorization", ann).Code)

	routes, problems := gateway.Write(entries, nil)
	assert.Empty(t, routes[0].Rules[0].BackendRefs)
	assert.Equal(t, ingress.CodeUnenforced, problems[0].Code)
}

// A canary, or an if block in a snippet, gives an open path further routes with conditions. Unlike
// a longer path, such a route must not count as a deliberate exception to a guard.
func TestConditionalRoutesOfAnOpenPathAreNoExceptionToAGuard(t *testing.T) {
	canary := object{name: "canary", service: "next", annotations: []string{prefix + "canary: 'true'", prefix + "canary-by-header: X-Canary"}}.String()
	rewriting := func(path, condition string) string {
		return object{path: path, annotations: []string{prefix + "configuration-snippet: 'if (" + condition + ") { rewrite ^ /admin/y break; }'"}}.String()
	}
	guarded := object{name: "guarded", class: "traefik", path: "/admin", annotations: []string{useMiddleware}}.String()
	for name, objects := range map[string][]string{
		"the guard holds beside a canary":                        {object{}.String(), canary, object{name: "guarded", annotations: []string{officeOnly}}.String()},
		"the guard holds beside an if block that tests a header": {rewriting("/admin", "$http_x_canary"), guarded},
		"the guard holds beside an if block that tests the path": {rewriting("/", "$uri = /admin/x"), guarded},
	} {
		p := newProxy().apply(t, append(objects, middleware("ipAllowList: {sourceRange: ["+office+"]}"))...)
		assert.Equal(t, 403, p.get(outsider, "/admin/x", "X-Canary", "never").Code, name)
	}
}

func TestSpellingsThatCouldEvadeTheConditionOfASnippetGet400(t *testing.T) {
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
