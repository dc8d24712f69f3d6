package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const (
	apiIngress = `apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: api
  annotations:
    team: shop
spec:
  ingressClassName: nginx
  tls: [{hosts: [shop.example], secretName: shop}]
  rules:
  - host: shop.example
    http:
      paths:
      - path: /api
        pathType: Prefix
        backend: {service: {name: api, port: {number: 80}}}
`
	apiRoute = `apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: api}
spec:
  parentRefs: [{name: edge}]
  hostnames: [shop.example]
  rules:
  - matches: [{path: {value: /api}}]
    backendRefs: [{name: api, port: 80}]
`
	nginxKey = "nginx.ingress.kubernetes.io/"
)

// edited returns text with pairs of old and new strings replaced.
func edited(text string, pairs ...string) string { return strings.NewReplacer(pairs...).Replace(text) }

type tree = map[string]string

// enterRepository changes to a new folder with the files, and a route for shop.example/.
func enterRepository(t *testing.T, files tree) {
	inFolder(t, files)
	require.NoError(t, os.WriteFile("web.yaml", []byte(edited(apiIngress, "name: api", "name: web", "/api", "/")), 0o644))
}

func runInProcess(line string) (exit int, output string) {
	var out bytes.Buffer
	exit = run(&environment{nil, &out, &out}, strings.Fields(line))
	return exit, out.String()
}

// assertFaults checks the levels and codes of the errors and warnings of lint.
func assertFaults(t *testing.T, want, args string) (output string) {
	t.Helper()
	var stdout, stderr bytes.Buffer
	run(&environment{nil, &stdout, &stderr}, strings.Fields("lint -json "+args))
	output = stdout.String() + stderr.String()
	var found []struct{ Level, Code string }
	require.NoError(t, json.Unmarshal(stdout.Bytes(), &found), output)
	var got []string
	for _, d := range found {
		if d.Level != "note" {
			got = append(got, d.Level+" "+d.Code)
		}
	}
	assert.Equal(t, want, strings.Join(got, ", "), output)
	return output
}

func TestRepository(t *testing.T) {
	const (
		unreadable, unrendered = "error manifest-unreadable", "warning manifest-unrendered"

		sops    = "sops: {mac: 'ENC[x]'}\n"
		release = "kind: HelmRelease\nmetadata: {name: a, labels: {b: 1}}\n"
		service = "kind: Service\nmetadata: {name: web}\nspec: {ports: [{port: 80}]}\n"
		gateway = "kind: Gateway\nmetadata: {name: edge}\nspec: {listeners: [{name: a, port: 80, protocol: HTTP, hostname: '*.${ZONE}'}]}"
		policy  = "kind: ClientTrafficPolicy\nmetadata: {name: a}\nspec:\n  targetRefs: []\n  "
	)
	template := "{{- if .Values.on }}\n" + edited(apiIngress, "shop.example", "{{ .Values.host }}")
	inStore := edited(apiRoute, "port: 80", "port: 80, namespace: store")
	overlay := func(target string) tree {
		return tree{
			"o/kustomization.yaml": "resources: [../b]\npatches: [{target: {kind: Ingress, name: " + target + "}, patch: '[{op: replace}]'}]",
			"b/kustomization.yaml": "resources: [i.yaml]", "b/i.yaml": edited(apiIngress, "host: shop.example", "host: CHANGEME"),
		}
	}
	twice := func(second string) tree {
		return tree{"a/kustomization.yaml": "resources: [i.yaml]", "a/i.yaml": apiIngress, "b/kustomization.yaml": second, "b/i.yaml": apiIngress}
	}
	renamed := func(reference string) tree {
		return tree{"a/kustomization.yaml": "resources: [s.yaml]\nnameSuffix: -green", "a/s.yaml": service, "i.yaml": edited(apiIngress, "{name: api", "{name: "+reference)}
	}
	of := func(name, class string) string {
		return edited(apiIngress, "name: api", "name: "+name, "nginx", class)
	}
	for name, tt := range map[string]struct {
		files        tree
		faults, says string
		incomplete   bool // so diff and convert refuse
	}{
		"broken bystander":         {tree{"a.yaml": "kind: Job\nspec: [\n  kind: Ingress"}, "", "seems to have no routes", false},
		"broken kind":              {tree{"a.yaml": "apiVersion: v1\nkind: ["}, "", "seems to have no routes", false},
		"broken kind of route":     {tree{"a.yaml": "apiVersion: networking.k8s.io/v1\nkind: ["}, unreadable, "not YAML", true},
		"binary":                   {tree{"a.yaml": "\x00GITCRYPT\xff"}, "", "a.yaml", false},
		"no kind":                  {tree{"a.yaml": "apiVersion: v1\nmetadata: {name: a}", "b.yaml": "a: b\n---\nkind: Job"}, "", "b.yaml", false},
		"broken Ingress":           {tree{"a.yaml": apiIngress + "]"}, unreadable, "not YAML", true},
		"broken JSON list":         {tree{"a.json": `{"kind":"List","items":[{"kind":"Ingress"`}, unreadable, "not JSON", true},
		"broken ConfigMap":         {tree{"a.yaml": "kind: ConfigMap\nmetadata: {name: ingress-nginx-controller"}, unreadable, "", true},
		"chart":                    {tree{"c d/Chart.yaml": "name: c", "c d/templates/a.yaml": template, "c d/templates/b/c.yaml": template}, unrendered, "helm template 'c d'", true},
		"chart of jobs":            {tree{"c/Chart.yaml": "name: c", "c/templates/a.yaml": "kind: Job\nmetadata: {{ .a }}"}, "", "helm template c", false},
		"lone template":            {tree{"a.yaml": template}, unrendered, "helm template", true},
		"valid template":           {tree{"a.yaml": edited(apiIngress, "shop.example", "{{ .Values.host }}")}, unrendered, "helm template", false},
		"variables":                {tree{"a.yaml": edited(apiIngress, "host: shop.example", "host: ${zone}", "name: api", "name: '${APP}'")}, unrendered, "flux envsubst", false},
		"variable in a list":       {tree{"a.yaml": edited(apiRoute, "example", "${ZONE}")}, unrendered, "flux envsubst", true},
		"variable port":            {tree{"a.yaml": edited(apiIngress, "80", "'${PORT:=80}'")}, unrendered, "flux envsubst", false},
		"variable and typo":        {tree{"a.yaml": edited(apiIngress, "host: shop.example", "host: ${ZONE}", "team", nginxKey+"typo")}, "warning nginx-unknown, " + unrendered, "", false},
		"variable of nginx":        {tree{"a.yaml": edited(apiIngress, "team: shop", nginxKey+"rewrite-target: /${arg_a}", "shop", "b")}, "error nginx-variable", "", false},
		"encrypted Secret":         {tree{"a.yaml": "kind: ENC[x]\n" + sops}, "", "sops --decrypt a.yaml", false},
		"encrypted Ingress":        {tree{"a.yaml": edited(apiIngress, "kind: Ingress", "kind: ENC[x]") + sops}, unrendered, "sops --decrypt", true},
		"patch":                    {tree{"o/kustomization.yaml": "patches: [{path: p.yaml}]", "o/p.yaml": "kind: Ingress\nmetadata: {name: web}"}, unrendered, "kubectl kustomize o", true},
		"inline patch":             {tree{"kustomization.yaml": "patches: [{target: {kind: Ingress}, patch: '[{op: remove}]'}]"}, unrendered, "", true},
		"common guard":             {tree{"kustomization.yaml": "commonAnnotations: {konghq.com/plugins: login}"}, unrendered, "", true},
		"replacement":              {tree{"kustomization.yaml": "replacements: [{targets: [{select: {kind: Ingress}}]}]"}, unrendered, "", true},
		"patch by name":            {tree{"kustomization.yaml": "patches: [{target: {name: web}, path: ../p.yaml}]"}, unrendered, "", true},
		"patch of a job":           {tree{"kustomization.yaml": "patches: [{target: {kind: Job}, patch: '[{op: remove}]'}]"}, unrendered, "", true},
		"namespace":                {tree{"o/kustomization.yaml": "namespace: store\nresources: [../b, .]", "b/kustomization.yaml": "resources: [r.yaml]", "b/r.yaml": inStore}, unrendered, "kubectl kustomize o", false},
		"namespace and typo":       {tree{"kustomization.yaml": "namespace: store\nresources: [a.yaml, s.yaml]", "a.yaml": apiIngress, "s.yaml": service}, unrendered, "kubectl kustomize", false},
		"Service with a suffix":    {renamed("web-green"), unrendered, "kubectl kustomize a", false},
		"other Service":            {renamed("shop"), "error unknown-service", "", false},
		"typo beside images":       {tree{"a/kustomization.yaml": "resources: [s.yaml]\nimages: [a]", "a/s.yaml": service, "i.yaml": renamed("webb")["i.yaml"]}, "error unknown-service", "", false},
		"unlisted route":           {tree{"a/kustomization.yaml": "resources: []", "a/i.yaml": apiIngress}, unrendered, "with its Ingress", false},
		"host of an overlay":       {overlay("api"), unrendered, "kubectl kustomize o", true},
		"kustomize variable":       {tree{"kustomization.yaml": "resources: [a.yaml]\nvars: [{name: A}]", "a.yaml": edited(apiIngress, "shop.example", "$(A)")}, unrendered, "", true},
		"variable listener":        {tree{"a.yaml": apiRoute, "b.yaml": gateway}, unrendered, "flux envsubst", false},
		"other listener":           {tree{"a.yaml": apiRoute, "b.yaml": edited(gateway, "${ZONE}", "test")}, "error gateway-parent", "", false},
		"two clusters":             {tree{"a/i.yaml": apiIngress, "b/i.yaml": apiIngress}, "error manifest-duplicate", "separately", false},
		"removed version":          {tree{"a.yaml": edited(apiIngress, "/v1", "/v1beta1")}, "", "1.22", false},
		"refused robots":           {tree{"a.yaml": edited(apiIngress, "team: shop", nginxKey+"configuration-snippet: 'if ($http_user_agent ~ bot) { return 403; }'")}, "", "", false},
		"two overlays":             {twice("resources: [i.yaml]\nnamespace: b"), unrendered, "", false},
		"two plain kustomizations": {twice("resources: [i.yaml]"), "error manifest-duplicate", "", false},
		"duplicates":               {tree{"a.yaml": release, "b.yaml": release, "c.yaml": apiIngress, "d.yaml": apiIngress}, "error manifest-duplicate", "", false},
		"Service of two clusters":  {tree{"a/s.yaml": service, "b/s.yaml": edited(service, "web}", "web, labels: {a: b}}")}, "", "already defined", false},
		"Services that differ":     {tree{"a/s.yaml": service, "b/s.yaml": edited(service, "80", "81")}, "error manifest-duplicate", "", false},
		"class of two clusters":    {tree{"a/c.yaml": "kind: IngressClass\nmetadata: {name: a}", "b/c.yaml": "kind: IngressClass\nmetadata: {name: a}"}, "", "already defined", false},
		"passthrough":              {tree{"a.yaml": edited(apiIngress, "shop.example", "a.example", "team: shop", nginxKey+"ssl-passthrough: 'true'"), "b.yaml": edited(apiIngress, "  name: api", "  name: b")}, "error nginx-access", "", false},
		"Service of a chart":       {tree{"a.yaml": release, "b.yaml": service, "c.yaml": apiIngress}, "", "may provide it", false},
		"redirect":                 {tree{"a.yaml": service, "b.yaml": edited(apiIngress, "team: shop", nginxKey+"permanent-redirect: https://b.example$request_uri")}, "", "forwards no request", false},
		"tuning":                   {tree{"a.yaml": policy + "tls: {minVersion: '1.3'}"}, "", "", false},
		"client certificates":      {tree{"a.yaml": policy + "tls: {clientValidation: {}}"}, "error guard-lost, warning manifest-guard", "", false},
		"two Gateways":             {tree{"a.yaml": edited(apiRoute, "shop", "b"), "b.yaml": edited(apiRoute, "shop", "b", "name: api", "name: b", "edge", "lan")}, "", "one proxy serves both", false},
		"two classes":              {tree{"a.yaml": of("a", "kong"), "b.yaml": of("b", "traefik")}, "", "one proxy serves both", false},
		"two of one class":         {tree{"a.yaml": of("a", "kong"), "b.yaml": of("b", "traefik"), "c.yaml": of("c", "traefik")}, "warning shadowed", "b.yaml:14", false},
		"one controller":           {tree{"a.yaml": of("a", "")}, "", "dialect nginx is assumed", false},
		"two controllers":          {tree{"a.yaml": of("a", ""), "b.yaml": edited(of("b", "kong"), "shop", "b")}, "", "dialect haproxy is assumed", false},
		"guard of no class":        {tree{"a.yaml": edited(of("a", ""), "team: shop", "ingress.kubernetes.io/allow-list: 10.0.0.0/8")}, "error haproxy-access", "", false},
	} {
		t.Run(name, func(t *testing.T) {
			enterRepository(t, tt.files)
			assert.Contains(t, assertFaults(t, tt.faults, "."), tt.says)
			exit, out := runInProcess("diff -n 20 . web.yaml")
			assert.Equal(t, tt.incomplete, exit == exitUnusable, out)
			if tt.incomplete {
				exit, out = runInProcess("convert -to httproute -verify .")
				assert.Equal(t, exitUnusable, exit, out)
			}
		})
	}
}

func TestRoutesThatAKustomizationContradictsAreStillCheckedWithAWarning(t *testing.T) {
	enterRepository(t, tree{"a/kustomization.yaml": "resources: []", "a/i.yaml": edited(apiIngress, "  tls:", "  #")})
	for _, command := range []string{"diff a a", "convert -to httproute -verify a", "explain -f a https://shop.example/api"} {
		exit, out := runInProcess(command)
		assert.Equal(t, exitOK, exit, out)
		assert.Contains(t, out, "a/i.yaml with its Ingress", command)
	}
}

func TestOneFindingPerSource(t *testing.T) {
	template := "{{ if .on }}\n" + apiIngress
	enterRepository(t, tree{
		"chart/Chart.yaml": "name: c", "chart/values.yaml": "a: b", "chart/templates/a.yaml": template,
		"overlay/kustomization.yaml": "kind: Kustomization\npatches: [{path: p.yaml}]", "overlay/p.yaml": apiIngress,
	})
	for _, folder := range []string{"chart", "chart/templates", "overlay"} {
		exit, out := runInProcess("lint " + folder)
		assert.Equal(t, exitFound, exit)
		assert.Regexp(t, `^\S+ manifest-unrendered: .*\n$`, out)
	}
}

func TestTraceIsBrief(t *testing.T) {
	enterRepository(t, nil)
	_, out := runInProcess("explain web.yaml http://shop.example/")
	assert.Contains(t, out, "308")
	assert.NotContains(t, out, "lost", "a path does not lose to its own redirect")
	_, out, _ = inProcess("explain", writeNumbered(t, numberedIngress, 20), "http://unknown.test/")
	assert.Regexp(t, `answer .*\nmanifest  20 objects have no route`, out)
}

func TestNothingReadable(t *testing.T) {
	enterRepository(t, tree{"jobs/a.yaml": "kind: Job\nspec: ["})
	for _, line := range []string{"lint . jobs/a.yaml", "lint jobs"} {
		exit, out := runInProcess(line)
		assert.Equal(t, exitUnusable, exit, out)
	}
}

func TestLinksToNoFile(t *testing.T) {
	enterRepository(t, nil)
	if err := errors.Join(os.Symlink("missing", "a.yaml"), os.Symlink(t.TempDir(), "b.yaml")); err != nil {
		t.Skipf("this system does not allow symbolic links: %v", err)
	}
	assert.Equal(t, 2, strings.Count(assertFaults(t, "", "."), "manifest-unreadable"))
}

func TestAnswersNameWhatWasDropped(t *testing.T) {
	for code, text := range map[string]string{
		"manifest-value":      edited(apiIngress, "team: shop", "team: true"),
		"manifest-object":     edited(apiIngress, "80", "[80]"),
		"manifest-kind":       edited(apiIngress, "kind: Ingress", "kind: Ingres"),
		"manifest-duplicate":  edited(apiIngress, "name: api", "name: web"),
		"manifest-unreadable": apiIngress + "]",
		"manifest-unrendered": edited(apiIngress, "host: shop.example", "host: shop.${ZONE}"),
		"unmatched":           edited(apiIngress, "nginx", "internal"),
		"no-rule":             edited(apiIngress, "paths:", "pahts:"),
		"bad-entry":           edited(apiIngress, "host: shop.example", "host: https://shop.example"),
		"nginx-regex":         edited(apiIngress, "team: shop", nginxKey+"use-regex: 'true'", "/api", "/api/(?!x)", "Prefix", "ImplementationSpecific"),
		"nginx-canary-alone":  edited(apiIngress, "team: shop", nginxKey+"canary: 'true'"),
		"gateway-match":       edited(apiRoute, "value: /api", "type: Prefix, value: /api"),
	} {
		t.Run(code, func(t *testing.T) {
			enterRepository(t, tree{"z.yaml": text, "table": "manifests: [.]\ncases: [{request: 'https://shop.example/', backend: web}, {request: shop.example, status: 308}]"})
			_, out := runInProcess("explain . https://shop.example/api/users")
			assert.Regexp(t, `^GET .*\nanswer .*//web.*\ndropped .* because of `+code+`  z.yaml`, out)
			assert.Contains(t, out, ": "+code+": ")
			_, out = runInProcess("explain . https://shop.example/cart")
			assert.NotContains(t, out, "dropped")

			exit, out := runInProcess("test table")
			assert.Equal(t, code == "manifest-unreadable", exit == exitFound, out)
			assert.Contains(t, out, ": "+code+": ")
			assert.NotContains(t, out, "100.0 %")
			_, out = runInProcess("test -v table")
			assert.Contains(t, out, "not exercised: dropped by "+code)
		})
	}
}

func TestAssumedDialect(t *testing.T) {
	for other, want := range map[string]string{
		"kind: Middleware\nmetadata: {name: a}":                                                       "traefik",
		"kind: HTTPProxy\nmetadata: {name: a}":                                                        "contour",
		"apiVersion: configuration.konghq.com/v1\nkind: KongPlugin\nmetadata: {name: a}":              "kong",
		"kind: ConfigMap\nmetadata: {name: ingress-nginx-controller}":                                 "nginx",
		"kind: ConfigMap\nmetadata: {name: nginx-config}":                                             "haproxy",
		"kind: Middleware\nmetadata: {name: a}\n---\nkind: HTTPProxy\nmetadata: {name: a}":            "haproxy",
		"kind: Middleware\nmetadata: {name: a}\n---\n" + edited(apiIngress, "name: api", "name: web"): "nginx",
	} {
		inFolder(t, tree{
			"a.yaml": edited(apiIngress, "nginx", "", "shop", "b"), "b.yaml": other,
			"table": "manifests: [.]\ncases: [{request: c.example, status: 404}]",
		})
		_, out := runInProcess("explain . https://b.example/api")
		assert.Contains(t, out, "assumed to be for "+want, other)
		_, out = runInProcess("test table")
		assert.Contains(t, out, "the dialect "+want+" is assumed", other)
	}
}

func TestKeepController(t *testing.T) {
	annotated := func(text string) string { return edited(apiIngress, "team: shop", nginxKey+text) }
	forwardAuth := func(fields string) string {
		return edited(apiIngress, "nginx", "traefik", "team: shop", "traefik.ingress.kubernetes.io/router.middlewares: default-a@kubernetescrd") +
			"---\nkind: Middleware\nmetadata: {name: a}\nspec: {forwardAuth: {" + fields + "}}"
	}
	expression := func(path string) string {
		return edited(annotated("use-regex: 'true'"), "/api", path, "Prefix", "ImplementationSpecific")
	}
	inStore := edited(apiRoute, "port: 80", "port: 80, namespace: store")
	edge := edited(apiRoute, "name: edge", "name: edge, namespace: net") + "---\nkind: Gateway\nmetadata: {name: edge}\nspec: {listeners: [{name: a, port: 80, protocol: HTTP}]}"
	for text, want := range map[string]string{
		inStore:                                "",
		edge:                                   "",
		annotated("auth-tls-secret: store/ca"): "",
		edited(forwardAuth("address: 'http://a/'"), "default-a", "my-store-a"): "",
		edited(inStore, "{name: api}", "{name: api, namespace: default}"):      "error gateway-grant",
		edited(edge, "{name: edge}", "{name: lan}"):                            "warning gateway-parent",
		edited(forwardAuth("address: 'http://a/'"), "default-a", "store-b"):    "error traefik-middleware",

		annotated("auth-url: https://login.example/"): "",
		edited(apiIngress, "nginx", "traefik", "team: shop", "traefik.ingress.kubernetes.io/router.middlewares: login@file"): "",
		annotated("auth-type: digest"):                        "",
		annotated("enable-modsecurity: 'true'"):               "",
		annotated("configuration-snippet: 'sub_filter a b;'"): "",
		expression("/api/(?!x)"):                              "",
		expression("/" + strings.Repeat("[ab]", 200)):         "",
		expression("/[ab]{300}"):                              "",
		edited(apiIngress, "nginx", "haproxy", "team: shop", "haproxy.org/path-rewrite: '/[ab]{300} /x'"): "",
		edited(apiIngress, "nginx", "tailscale"):                                                          "",
		edited(apiIngress, "number: 80", "name: web"):                                                     "",
		edited(apiRoute, "kind: HTTPRoute", "kind: GRPCRoute"):                                            "",
		edited(apiRoute, "port: 80", "kind: Backend, group: x"):                                           "",
		apiRoute + "    filters: [{type: ExtensionRef, extensionRef: {group: x, kind: Login, name: a}}]":  "",
		edited(apiIngress, "nginx", "haproxy", "team: shop", "haproxy.org/allow-list: patterns/office"):   "",
		edited(apiIngress, "nginx", "", "team: shop", "alb.ingress.kubernetes.io/auth-type: oidc"):        "",
		edited(apiIngress, "nginx", "gce"):                                                                "",
		forwardAuth("address: 'http://a/', forwardBody: true"):                                            "",

		forwardAuth("adress: 'http://a/'"):                            "error traefik-access",
		edited(apiRoute, "/api", "/api/*"):                            "warning gateway-literal",
		annotated("limit-rps: ten"):                                   "warning nginx-refused",
		annotated("enable-modsecurity: ture"):                         "error nginx-access",
		annotated("auth-secret: users"):                               "warning nginx-no-effect",
		expression("/api/(?!x)(.*"):                                   "error nginx-regex",
		edited(apiRoute, "port: 80", "kind: service"):                 "error gateway-backend",
		apiRoute + "    filters: [{type: ExtensionRef}]":              "warning manifest-field",
		edited(annotated("auth-url: http://a/"), ": nginx", ": alb"):  "warning foreign-dialect",
		annotated("whitelist-source-range: it is unsupported"):        "error nginx-access",
		apiRoute + "    filters: [{type: URLRewite}]":                 "error gateway-filter",
		annotated("backend-protocol: HTPS"):                           "warning nginx-backend-protocol",
		annotated("auth-type: basci"):                                 "error nginx-access",
		annotated("auth-ur: https://login.example/"):                  "warning nginx-unknown",
		expression("/api/("):                                          "error nginx-regex",
		edited(apiIngress, "nginx", "ngnix"):                          "warning unmatched",
		edited(apiIngress, "team: shop", "konghq.com/plugins: login"): "warning foreign-dialect",
	} {
		enterRepository(t, tree{"a.yaml": text})
		exit, out := runInProcess("lint a.yaml")
		assert.Equal(t, exitFound, exit, text)
		assert.NotContains(t, out, "Options.")
		assertFaults(t, want, "-keep-controller a.yaml")
	}
}

func TestOrdinaryIngressesGetNoWarning(t *testing.T) {
	texts := []string{
		edited(apiIngress, "team: shop", nginxKey+"rewrite-target: /$2", "/api", "/api(/|$)(.*)", "Prefix", "ImplementationSpecific"),
		edited(apiIngress, "team: shop", nginxKey+"rewrite-target: /$1", "/api", "/api/(.+)", "Prefix", "ImplementationSpecific"),
		edited(apiIngress, "team: shop", `haproxy.org/path-rewrite: /api/(.*) /\1`, "nginx", "haproxy"),
		edited(apiIngress, "team: shop", "konghq.com/strip-path: 'true'", "nginx", "kong"),
		edited(apiIngress, "/api", "/api/"),
	}
	for _, class := range []string{"", "bfe", "contour", "haproxy", "haproxy-ingress", "kong", "nginx", "nginxorg", "traefik"} {
		texts = append(texts, edited(apiIngress, "nginx", class))
	}
	for _, text := range texts {
		enterRepository(t, tree{"a.yaml": text})
		for _, flag := range []string{"-mode strict", "-mode compat", "-drop-in"} {
			assertFaults(t, "", flag+" a.yaml")
		}
		assert.NotContains(t, assertFaults(t, "", "-keep-controller a.yaml"), "nginx-normalises")
	}
}

func TestDropIn(t *testing.T) {
	enterRepository(t, tree{
		"a.yaml":     edited(apiIngress, "team: shop", nginxKey+"auth-tls-secret: default/ca"),
		"route.yaml": "{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: r}, spec: {hostnames: [r.example]}}",
		"table":      "manifests: [web.yaml]\ndropIn: true\ncases: [{request: 'https://shop.example/', backend: web}, {request: shop.example, status: 308}]",
	})
	assertFaults(t, "", "-drop-in a.yaml")
	_, out := runInProcess("explain -drop-in a.yaml https://shop.example/api")
	assert.Regexp(t, `(?s)answer +forwarded.*\(enforced\).*the controller's default`, out)
	_, out = runInProcess("explain -drop-in route.yaml http://other.example/")
	assert.Regexp(t, `answer +404`, out)
	exit, out := runInProcess("test -min-coverage 100 table")
	assert.Equal(t, exitOK, exit, out)
}

func TestClassesOfGKEReadNoAllowList(t *testing.T) {
	for _, class := range []string{"gce", "gce-internal", "gce-multi-cluster", "gce-regional-external"} {
		inFolder(t, tree{"a.yaml": edited(apiIngress, "Name: nginx", "Name: "+class, "team: shop", nginxKey+"whitelist-source-range: 10.0.0.0/8")})
		exit, out := runInProcess("lint -keep-controller a.yaml")
		assert.Equal(t, exitFound, exit, out)
		assert.Contains(t, out, "keeps nobody out", class)
	}
}
