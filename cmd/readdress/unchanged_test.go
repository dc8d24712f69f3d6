package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testseed"
)

var shorthand = strings.NewReplacer("N@", "nginx.ingress.kubernetes.io/", "T@", "traefik.ingress.kubernetes.io/")

// hostedIngress returns an Ingress for one path of a host, whose Service has the name of the Ingress.
func hostedIngress(name, class, host, path, annotations string) string {
	const text = "---\n{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: %s, annotations: {%s}}, " +
		"spec: {ingressClassName: %s, rules: [{host: '%s', http: {paths: [{path: '%s', pathType: ImplementationSpecific, " +
		"backend: {service: {name: %[1]s, port: {number: 80}}}}]}}]}}\n"
	return fmt.Sprintf(text, name, shorthand.Replace(annotations), class, host, path)
}

func manifest(apiVersion, kind, name, rest string) string {
	return fmt.Sprintf("---\n{apiVersion: %s, kind: %s, metadata: {name: %s}, %s}\n", apiVersion, kind, name, rest)
}

func workload(name, image string) string {
	return manifest("apps/v1", "Deployment", name, "spec: {template: {spec: {containers: [{image: '"+image+"'}]}}}")
}

func renamed(text, name string) string {
	return edited(text, "metadata: {name: "+name+",", "metadata: {name: z"+name+",")
}

// obstacles are routes that diff cannot compare. They are for HOST, and have the Service wiki.
var obstacles = map[string]string{
	"a Middleware of a file": hostedIngress("wiki", "traefik", "HOST", "/w", "T@router.middlewares: sso@file"),
	"a Kong plugin":          hostedIngress("wiki", "kong", "HOST", "/w", "konghq.com/plugins: sso"),
	"ModSecurity":            hostedIngress("wiki", "nginx", "HOST", "/w", "N@enable-modsecurity: 'true'"),
	"an allow list":          hostedIngress("wiki", "nginx", "HOST", "/w", "N@allowlist-source-range: 10.0.0.0/8"),
	"another class":          hostedIngress("wiki", "alb", "HOST", "/w", "alb.ingress.kubernetes.io/scheme: internal"),
	"a lookahead":            hostedIngress("wiki", "nginx", "HOST", "/w(?!x)", "N@use-regex: 'true'"),
	"a rejected annotation":  hostedIngress("wiki", "nginx", "HOST", "/w", "N@ssl-redirect: true"),
	"a rejected port":        edited(hostedIngress("wiki", "nginx", "HOST", "/w", ""), "number: 80", "number: [80]"),
	"a duplicate":            strings.Repeat(hostedIngress("wiki", "nginx", "HOST", "/w", ""), 2),
	"an IngressRoute": manifest("traefik.io/v1alpha1", "IngressRoute", "wiki",
		"spec: {routes: [{match: 'Host(`HOST`) && PathPrefix(`/w`)', services: [{name: wiki, port: 80}]}]}"),
	"a VirtualServer": manifest("k8s.nginx.org/v1", "VirtualServer", "wiki", "spec: {host: 'HOST', upstreams: [{service: wiki, port: 80}]}"),
	"a VirtualService": manifest("networking.istio.io/v1", "VirtualService", "wiki",
		"spec: {hosts: ['HOST'], http: [{route: [{destination: {host: wiki.default.svc}}]}]}"),
}

// compareTexts returns the exit status and the output of diff -require-proof.
func compareTexts(t *testing.T, a, b string) (int, string) {
	dir := t.TempDir()
	return runInProcess("diff -n 1 -mode compat -require-proof " + writeLines(t, dir, "a.yaml", a) + " " + writeLines(t, dir, "b.yaml", b))
}

func TestObstaclesStandOnlyInTheWayOfTheirHosts(t *testing.T) {
	shop := hostedIngress("shop", "nginx", "shop.example", "/", "")
	for name, template := range obstacles {
		on := func(host string) string { return edited(template, "HOST", host) }
		for _, c := range []struct {
			what, a, b string
			proved     bool
		}{
			{"an image", on("shop.example") + shop + workload("wiki", "a:1"), on("shop.example") + shop + workload("wiki", "a:2"), true},
			{"an image, without other routes", on("") + workload("wiki", "a:1"), on("") + workload("wiki", "a:2"), true},
			{"a rename", on("wiki.example") + shop, on("wiki.example") + renamed(shop, "shop"), true},
			{"a reordering", on("wiki.example") + shop, shop + on("wiki.example"), true},
			{"a rename on its host", on("shop.example") + shop, on("shop.example") + renamed(shop, "shop"), false},
			{"a rename below its wildcard", on("*.example") + shop, on("*.example") + renamed(shop, "shop"), false},
			{"a rename, while it has no host", on("") + shop, on("") + renamed(shop, "shop"), false},
			{"a rename, while its host is a variable", on("${HOST}") + shop, on("${HOST}") + renamed(shop, "shop"), false},
			{"its port", on("wiki.example") + shop, edited(on("wiki.example"), "80", "81", "svc", "svc.local") + shop, false},
			{"its removal", on("wiki.example") + shop, shop, false},
		} {
			exit, output := compareTexts(t, c.a, c.b)
			assert.Equal(t, c.proved, exit == 0, "%s beside %s:\n%s", c.what, name, output)
			assert.Equal(t, c.proved, strings.Contains(output, "no change meets its requests\n") && exit == 0, "%s beside %s", c.what, name)
		}
	}
}

func TestWhatMeetsAnUnchangedRoute(t *testing.T) {
	const allow = "N@allowlist-source-range: 10.0.0.0/8"
	nginx := func(name, annotations string) string {
		return hostedIngress(name, "nginx", name+".example", "/", annotations)
	}
	alb := func(annotations string) string { return hostedIngress("wiki", "alb", "wiki.example", "/", annotations) }
	toShop := func(text string) string { return edited(text, "service: {name: wiki", "service: {name: shop") }
	service := func(name string) string {
		return manifest("v1", "Service", name, "spec: {ports: [{name: a, port: 80}]}")
	}
	data := func(kind, name string) string { return manifest("v1", kind, name, "data: {a: «YQ==¦Yg==»}") }
	middleware := func(name, spec string) string {
		return manifest("traefik.io/v1alpha1", "Middleware", name, "spec: {"+spec+"}")
	}
	ingressRoute := func(rule, rest string) string {
		return manifest("traefik.io/v1alpha1", "IngressRoute", "wiki", "spec: {routes: [{match: '"+rule+"', "+rest+"}]}")
	}
	proxy := func(name, spec string) string {
		return manifest("projectcontour.io/v1", "HTTPProxy", name, "spec: {"+spec+"}")
	}
	httpRoute := func(name, host string) string {
		spec := "spec: {hostnames: [" + host + "], rules: [{backendRefs: [{name: a, port: 80}]}]}"
		return manifest("gateway.networking.k8s.io/v1", "HTTPRoute", name, spec)
	}
	policy := func(route string) string {
		spec := "spec: {targetRefs: [{kind: HTTPRoute, name: " + route + "}], basicAuth: {users: {name: users}}}"
		return manifest("gateway.envoyproxy.io/v1alpha1", "SecurityPolicy", "login", spec) + httpRoute("wiki", "wiki.example")
	}
	inNamespace := func(namespace, text string) string {
		return edited(text, "metadata: {", "metadata: {namespace: "+namespace+", ")
	}
	var (
		shop, closed = nginx("shop", ""), nginx("wiki", allow)
		rename       = edited(shop, "metadata: {name: shop", "metadata: {name: «shop¦store»")
		bump         = workload("wiki", "«a:1¦a:2»")
		addPort      = edited(service("wiki"), "port: 80}", "port: 80}«¦, {name: b, port: 9}»")
		chain        = middleware("chain", "chain: {middlewares: [{name: login}]}")
		anchored     = manifest("batch/v1", "Job", "a", "spec: &a «1¦2»")
		changedOther = middleware("a.b, namespace: other", "«¦compress: {}»")
		chained      = ingressRoute("Host(`wiki.example`)", "middlewares: [{name: chain}]") + chain
		twoKeys      = "---\nkind: Ingress\nmetadata: {name: wiki}\nspec: {ingressClassName: a}\nspec: {x: 1}\n"
		annotated    = hostedIngress("wiki", "traefik", "wiki.example", "/", "T@router.middlewares: a-my-login@kubernetescrd")
		changedLogin = middleware("my-login", "digestAuth: {secret: «users¦others»}")
		hidden       = nginx("wiki", "") + httpRoute("wiki", "wiki.example")
		included     = proxy("root", "virtualhost: {fqdn: HOST}, includes: [{name: part}]") +
			proxy("part", "routes: [{services: [{name: a, port: 80«¦, weight: 0»}]}]")
	)
	// Each text has the first of each «a¦b» on one side, and the second on the other.
	proved := []string{
		closed + nginx("shop", "«¦N@proxy-read-timeout: '60'»"),
		shop + edited(closed, "annotations: {", "labels: {helm.sh/chart: «a-1¦a-2»}, annotations: {checksum/config: «a¦b», "),
		shop + closed + data("ConfigMap", "wiki") + data("Secret", "wiki"),
		inNamespace("a", shop+alb("")+service("shop")) + inNamespace("b", addPort),
		shop + inNamespace("a", annotated) + inNamespace("b", changedLogin),
		rename + toShop(closed),
		rename + hidden,
		rename + policy("wiki"),
		rename + chained + middleware("login", "basicAuth: {secret: users}"),
		rename + ingressRoute("(Host(`a.example`) || Host(`b.example`)) && !Path(`/`)", ""),
		rename + service("shop") + nginx("wiki", "") + edited(service("wiki"), "name: wiki", "name: wiki, labels: {a: 1}"),
		shop + closed + edited(included, "HOST", "other.example"),
		shop + twoKeys + bump,
		shop + manifest("security.istio.io/v1", "AuthorizationPolicy", "a", "spec: {}") + bump,
	}
	blocked := []string{
		rename + alb("alb.ingress.kubernetes.io/conditions.a: host-header"),
		rename + edited(alb(""), "rules:", "defaultBackend: {service: {name: a, port: {number: 80}}}, rules:"),
		rename + edited(alb(""), "rules:", "tls: [{hosts: [shop.example]}], rules:"),
		rename + edited(alb(""), "host:", "Host:"),
		rename + nginx("wiki", allow+", N@server-alias: 'a.example, shop.example'"),
		rename + nginx("wiki", allow+", N@server-alias: '~^shop'"),
		rename + nginx("wiki", allow+", N@server-snippet: 'server_name shop.example;'"),
		rename + hostedIngress("wiki", "nginx", "www.shop.example", "/", allow+", N@from-to-www-redirect: 'true'"),
		rename + toShop(nginx("wiki", allow+", N@load-balance: ewma")),
		edited(rename+toShop(nginx("wiki", "haproxy.org/allow-list: 10.0.0.0/8")), "Name: nginx", "Name: haproxy"),
		rename + edited(hidden, "wiki.example", "shop.example"),
		rename + policy("absent"),
		rename + edited(policy("wiki"), "wiki.example", "'*.example'"),
		rename + edited(policy("wiki"), "kind: HTTPRoute, name:", "kind: Gateway, name:"),
		rename + edited(policy("wiki"), "basicAuth:", "targetSelectors: [{kind: HTTPRoute}], basicAuth:"),
		shop + policy("wiki") + data("Secret", "users"),
		rename + ingressRoute("Host(`wiki.example`) || PathPrefix(`/`)", ""),
		rename + ingressRoute("!Host(`wiki.example`)", ""),
		rename + ingressRoute("HostRegexp(`^wiki`)", ""),
		rename + ingressRoute("Host(`wiki.example`", ""),
		rename + ingressRoute("Host(`wiki.example`)", "services: [{name: default-shop-80@kubernetes}]"),
		rename + nginx("wiki", allow+", N@configuration-snippet: 'set $proxy_upstream_name default-shop-80;'"),
		shop + alb("") + manifest("discovery.k8s.io/v1", "EndpointSlice", "a, labels: {kubernetes.io/service-name: «wiki¦x»}", "ports: []"),
		rename + edited(httpRoute("wiki", "wiki.example"), "name: a,", "kind: HTTPRoute, name: a,"),
		shop + service("shop") + addPort + nginx("blog", allow+", N@configuration-snippet: 'set $proxy_upstream_name default-wiki-80;'"),
		rename + twoKeys,
		rename + manifest("security.istio.io/v1", "AuthorizationPolicy", "a", "spec: {}"),
		shop + edited(twoKeys, "x: 1", "x: «1¦2»"),
		shop + anchored + edited(twoKeys, "x: 1", "x: *a"),
		shop + edited(closed, "annotations:", "creationTimestamp: '«2020¦2021»-01-01T00:00:00Z', annotations:"),
		shop + alb("") + service("shop") + addPort,
		shop + edited(alb(""), "service: {name: wiki", "service: {name: '${APP}'") + data("ConfigMap", "variables"),
		shop + alb("") + workload("aws-load-balancer-controller", "«a:1¦a:2»"),
		shop + alb("") + manifest("elbv2.k8s.aws/v1beta1", "IngressClassParams", "a", "spec: {«¦scheme: internal»}"),
		shop + alb("") + manifest("example.com/v1", "Unknown", "a", "spec: {a: «1¦2»}"),
		shop + closed + manifest("v1", "ConfigMap", "ingress-nginx-controller", "data: {«¦ssl-redirect: 'true'»}"),
		shop + edited(alb(""), "rules:", "tls: [{secretName: cert}], rules:") + data("Secret", "cert"),
		shop + chained + middleware("login", "basicAuth: {secret: «users¦others»}"),
		shop + chained + middleware("login", "basicAuth: {secret: users}") + data("Secret", "users"),
		shop + edited(chained, "name: login}]", "name: other-a-b@kubernetescrd}]") + changedOther,
		shop + edited(chained, "name: login}]", "name: a.b, namespace: other}]") + changedOther,
		shop + closed + edited(included, "HOST", "wiki.example"),
		shop + inNamespace("a", annotated+changedLogin),
		shop + inNamespace("a", annotated) + changedLogin, // whoever applies it chooses its namespace
		shop + inNamespace("a", alb("")) + service("shop") + addPort,
		inNamespace("a", shop+service("shop")+addPort) + alb(""),
	}
	for _, text := range slices.Concat(proved, blocked) {
		a, b := alternative(text, 0), alternative(text, 1)
		for _, sides := range [][2]string{{a, b}, {b, a}} {
			exit, output := compareTexts(t, sides[0], sides[1])
			assert.Equal(t, slices.Contains(proved, text), exit == 0, "%s\n%s", text, output)
		}
		exit, output := compareTexts(t, a, a)
		assert.Equal(t, !strings.Contains(a, "*a"), exit == 0, "without a change:\n%s\n%s", a, output)
		assert.True(t, exit != 0 || strings.Contains(output, "no change meets"), "there is no obstacle:\n%s\n%s", a, output)
	}
}

func TestHeavyExpressionsThatOverlapInTooManyWays(t *testing.T) {
	optin.Heavy.Require(t)
	shop := hostedIngress("shop", "nginx", "shop.example", "/", "")
	hard := hostedIngress("hard", "nginx", "HOST", `/(a|b)*a(a|b){24}$`, "N@use-regex: 'true'") +
		hostedIngress("office", "nginx", "HOST", "/a/b", "N@allowlist-source-range: 10.0.0.0/8")
	for host, want := range map[string]string{
		"wiki.example": "for every request: proved",
		"shop.example": "the change to Ingress default/shop may concern the same requests",
	} {
		_, output := compareTexts(t, shop+edited(hard, "HOST", host), renamed(shop, "shop")+edited(hard, "HOST", host))
		assert.Contains(t, output, want)
	}
}

// A template depends on values that diff does not see, and kubectl would refuse the other file.
func TestUnchangedTextThatCannotBeParsedHasNoVerdict(t *testing.T) {
	for _, text := range []string{"kind: Ingress\nspec: [", "kind: Ingress\nspec:\n{{- toYaml .Values.spec }}"} {
		dir := t.TempDir()
		writeLines(t, dir, "shop.yaml", hostedIngress("shop", "nginx", "shop.example", "/", ""))
		writeLines(t, dir, "wiki.yaml", text)
		exit, output := runInProcess("diff -require-proof " + dir + " " + dir)
		assert.Equal(t, 2, exit, output)
		assert.Contains(t, output, "wiki.yaml")
	}
}

// alternative replaces each «a¦b» by a or by b.
func alternative(text string, i int) string {
	for strings.Contains(text, "«") {
		before, rest, _ := strings.Cut(text, "«")
		choices, after, _ := strings.Cut(rest, "»")
		text = before + strings.Split(choices, "¦")[i] + after
	}
	return text
}

// The reference knows which hosts each object was made for, and tries them with example names.
func TestHeavyOnlyChangesElsewhereAreProved(t *testing.T) {
	hosts := []string{"a.example", "b.example", "c.example", "x.a.example", "*.a.example", "*.example", "a.test", "b.test", "c.test", ""}
	matches := func(pattern, name string) bool {
		return pattern == name || pattern == "" || pattern[0] == '*' && strings.HasSuffix(name, pattern[1:])
	}
	overlap := func(a, b string) bool {
		return slices.ContainsFunc(hosts, func(host string) bool {
			name := strings.Replace(host, "*", "any", 1)
			return matches(a, name) && matches(b, name)
		})
	}
	kinds, proved := slices.Sorted(maps.Keys(obstacles)), 0
	seeds := optin.Sample(t, uint64(120))
	for seed := uint64(0); seed < seeds || proved <= int(seeds/8); seed++ {
		require.Less(t, seed, testseed.Either(t, seeds, 3*seeds), "too few of the changes are elsewhere for the test to mean much")
		rng := testseed.Rand(t, seed, 0)
		var objects, hostOf []string
		for i := range 5 { // the first two are obstacles
			name, host := fmt.Sprint("app", i), hosts[rng.IntN(len(hosts))]
			text := hostedIngress(name, "nginx", host, "/"+name, "")
			if i < 2 {
				text = edited(obstacles[kinds[rng.IntN(len(kinds))]], "HOST", host, "wiki", name, "/w", "/"+name)
			}
			text += manifest("v1", "Service", name, "spec: {ports: [{name: a, port: 80}]}") + workload(name, "a:1")
			objects, hostOf = append(objects, text), append(hostOf, host)
		}
		before, i := strings.Join(objects, ""), rng.IntN(len(objects))
		edit := [][]string{
			{"a:1", "a:2"},
			{"[{name: a, port: 80}]", "[{name: a, port: 80}, {name: b, port: 9}]"},
			{"metadata: {name: app", "metadata: {creationTimestamp: '2020-01-01T00:00:00Z', name: app"},
			{"Ingress, metadata: {name: ", "Ingress, metadata: {name: a"},
			{"annotations: {", "annotations: {nginx.ingress.kubernetes.io/proxy-read-timeout: '60', "},
		}[rng.IntN(5)]
		isChange := edit[0] != "a:1" && strings.Contains(objects[i], edit[0])
		meets := isChange && (overlap(hostOf[i], hostOf[0]) || overlap(hostOf[i], hostOf[1]))
		objects[i] = edited(objects[i], edit...)
		rng.Shuffle(len(objects), func(i, j int) { objects[i], objects[j] = objects[j], objects[i] })
		exit, output := compareTexts(t, before, strings.Join(objects, ""))
		require.Equal(t, !meets, exit == 0, "seed %d, %s in app%d:\n%s\n%s", seed, edit[1], i, before, output)
		if isChange && !meets {
			proved++
		}
	}
}

func TestHarmlessChangesMeetNoRoute(t *testing.T) {
	closed := hostedIngress("wiki", "nginx", "wiki.example", "/", "N@enable-modsecurity: 'true', example.com/build: «a¦b»")
	text := closed + manifest("example.com/v1", "Backup", "wiki", "spec: {a: «1¦2»}")
	text += hostedIngress("shop", "nginx", "shop.example", "/", "")
	dir := t.TempDir()
	files := writeLines(t, dir, "a.yaml", alternative(text, 0)) + " " + writeLines(t, dir, "b.yaml", alternative(text, 1))
	const kind, annotation = "-harmless Backup ", "-harmless example.com/* "
	for flags, want := range map[string]int{kind + annotation: 0, kind: 1, annotation: 1} {
		exit, output := runInProcess("diff -require-proof " + flags + files)
		assert.Equal(t, want, exit, "%s\n%s", flags, output)
	}
}

func TestAMergedValueThatOnlyKubectlLetsWinPreventsAProof(t *testing.T) {
	file := func(path string) string {
		dir := t.TempDir()
		writeLines(t, dir, "web.yaml", "apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {name: web}\nspec: {rules: [{host: a.example, http: {paths: "+
			"[&api {path: /api, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}, "+path+"]}}]}")
		return dir
	}
	const agreed, disputed = "{<<: *api, path: /graphql}", "{path: /graphql, <<: *api}"
	for sides, want := range map[[2]string]int{{agreed, disputed}: 1, {disputed, agreed}: 1, {disputed, "{path: '/graphql', <<: *api}"}: 0} {
		exit, output := runInProcess("diff -require-proof " + file(sides[0]) + " " + file(sides[1]))
		assert.Equal(t, want, exit, output)
	}
}

func TestALabelWithoutAColonFailsNoCommand(t *testing.T) {
	file := func(labels string) string {
		dir := t.TempDir()
		writeLines(t, dir, "web.yaml", "apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {name: web, labels: "+labels+"}\n"+
			"spec: {rules: [{host: a.example, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]}")
		return dir
	}
	one, two := file("{canary}"), file("{app: web, canary}")
	for _, command := range []string{"lint " + one, "lint " + two, "convert -to httproute -verify " + two, "diff -require-proof " + one + " " + two} {
		exit, output := runInProcess(command)
		assert.Zero(t, exit, "%s\n%s", command, output)
	}
}
