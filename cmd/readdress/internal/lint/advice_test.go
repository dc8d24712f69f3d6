package lint_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/lint"
	"github.com/readdress/readdress/internal/ingress/traits"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/analysis"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// An idleSetting is an Ingress that has something without effect, at least on some paths.
type idleSetting struct {
	class       string
	annotations string // separated by " & "
	path        string // its type and text; the default is Prefix /app
	service     string // an annotation of its Service
	older       string // an annotation of an older Ingress for the host
	middleware  string // the spec of the Middleware default/m
}

const useMiddleware = "router.middlewares: default-m@kubernetescrd"

var idleSettings = []idleSetting{
	{class: "nginx", annotations: "rewrite-target: /", path: "Prefix /"},
	{class: "nginx", annotations: "rewrite-target: /app"},
	{class: "nginx", annotations: "rewrite-target: /app", path: "Exact /app"},
	{class: "nginx", annotations: "rewrite-target: /app", path: "ImplementationSpecific /app"},
	{class: "nginx", annotations: "rewrite-target: /app/", path: "Prefix /app/"},
	{class: "nginx", annotations: "rewrite-target: /app & use-regex: 'true'"},
	{class: "nginx", annotations: "rewrite-target: / & x-forwarded-prefix: /x", path: "Prefix /"},
	{class: "nginx", annotations: "rewrite-target: /$1 & permanent-redirect: https://b.example/$1", path: "ImplementationSpecific /app/(.*)"},
	{class: "nginx", annotations: "x-forwarded-prefix: /x"},
	{class: "nginx", annotations: "auth-secret: users"},
	{class: "nginx", annotations: "app-root: /new", older: "app-root: /old"},
	{class: "nginx", annotations: "permanent-redirect: https://b.example/ & temporal-redirect: https://c.example/"},
	{class: "nginx", annotations: "canary: 'true' & canary-by-header: a & canary-by-header-value: b & canary-by-header-pattern: c", path: "Prefix /old"},
	{class: "nginx", annotations: "configuration-snippet: |\n      return 302 /a;\n      rewrite ^/app/b /c break;"},
	{class: "nginx", annotations: "no-such-thing: a & secure-backends: 'true' & grpc-backend: 'true'"},
	{class: "nginxorg", annotations: "no-such-thing: a"},
	{class: "nginxorg", annotations: "rewrites: serviceName=web rewrite=/x & rewrite-target: /y"},
	{class: "haproxy", annotations: "request-redirect: b.example & path-rewrite: /x & set-host: c & request-set-header: A b"},
	{class: "haproxy", annotations: "ssl-redirect: 'false' & ssl-redirect-code: '301' & ssl-redirect-port: '444' & request-redirect-code: '301'"},
	{class: "haproxy", annotations: "path-rewrite: /x & haproxy.com/path-rewrite: /y"},
	{class: "haproxy", annotations: "path-rewrite: |\n      (.*) /x\\1\n      (.*) /x\\1"},
	{class: "haproxy-ingress", annotations: "redirect-to: https://b.example & rewrite-target: /x & ssl-redirect: 'true'"},
	{class: "haproxy-ingress", annotations: "redirect-from: a.example & server-alias: a.example"},
	{class: "kong", annotations: "strip-path: 'true' & rewrite: /x"},
	{class: "kong", annotations: "strip-path: 'true' & protocols: grpc"},
	{class: "kong", annotations: "protocols: http,https & ingress.kubernetes.io/force-ssl-redirect: 'true'"},
	{class: "kong", annotations: "rewrite: /x", service: "path: /base"},
	{class: "kong", annotations: "preserve-host: 'true'", service: "host-header: inner"},
	{class: "kong", annotations: "no-such-thing: a"},
	{class: "bfe", annotations: "no-such-thing: a"},
	{class: "traefik", annotations: "rewrite-target: /x & ingress.kubernetes.io/rewrite-target: /y"},
	{class: "traefik", annotations: useMiddleware + " & redirect-entry-point: https", middleware: "redirectScheme: {scheme: https}"},
	{class: "traefik", annotations: useMiddleware + " & redirect-regex: /a & redirect-replacement: /b", middleware: "redirectRegex: {regex: /c, replacement: /d}"},
	{class: "traefik", annotations: useMiddleware, middleware: "stripPrefix:\n    prefixes:\n    - '' # idle\n    - /app"},
	{class: "traefik", annotations: useMiddleware, middleware: "headers:\n    customRequestHeaders:\n      A: b\n      Host: '' # idle"},
}

// manifests returns s alone, with a second path, and with a second host. An older Ingress
// always shares the host and the Service.
func (s idleSetting) manifests() (list []string) {
	prefix := map[string]string{
		"nginx": "nginx.ingress.kubernetes.io/", "nginxorg": "nginx.org/", "haproxy": "haproxy.org/", "haproxy-ingress": "haproxy-ingress.github.io/",
		"kong": "konghq.com/", "bfe": "bfe.ingress.kubernetes.io/", "traefik": "traefik.ingress.kubernetes.io/",
	}[s.class]
	object := func(kind, name, annotations, spec string) string {
		text := fmt.Sprintf("---\nkind: %s\nmetadata:\n  name: %s\n  annotations:\n", kind, name)
		for line := range strings.SplitSeq(annotations, " & ") {
			if key, _, ok := strings.Cut(line, ":"); ok && !strings.Contains(key, "/") {
				line = prefix + line
			}
			text += "    " + line + "\n"
		}
		return text + "spec:\n  " + spec + "\n"
	}
	rule := func(host, path, service string) string {
		pathType, path, _ := strings.Cut(path, " ")
		return fmt.Sprintf("\n  - {host: %s, http: {paths: [{path: '%s', pathType: %s, backend: {service: {name: %s, port: {number: 80}}}}]}}", host, path, pathType, service)
	}
	if s.path == "" {
		s.path = "Prefix /app"
	}
	spec, service := "ingressClassName: "+s.class+"\n  rules:", "web"
	if strings.HasPrefix(s.annotations, "canary") {
		service = "next"
	}
	others := object("Service", "web", s.service, "ports: [{port: 80}]") + object("Service", "next", "", "ports: [{port: 80}]") +
		object("Middleware", "m", "", s.middleware) + object("Ingress", "a-older", s.older, spec+rule("a.example", "Prefix /old", "web"))
	for _, more := range []string{"", rule("a.example", "Prefix /other", service), rule("z.example", s.path, service)} {
		list = append(list, others+object("Ingress", "web", s.annotations, spec+rule("a.example", s.path, service)+more))
	}
	return list
}

var (
	removal = regexp.MustCompile(`remove (it|this)\b`)
	// This leaves the user to guess which of two settings is the idle one.
	vagueRemoval = regexp.MustCompile(`remove (one|the \w+ or)\b`)
)

// followAdvice removes each thing that lint calls idle and advises to remove, and proves that
// no request notices. It returns the number of findings about idle things.
func followAdvice(t *testing.T, text string, compat bool) (idle int) {
	t.Helper()
	load := func(text string) *engine.Config {
		set := new(manifests.Set)
		require.NoError(t, set.Read("f.yaml", strings.NewReader(text)))
		c, err := engine.Load(set, &engine.Options{Compat: compat, Enforce: true})
		require.NoError(t, err)
		return c
	}
	before, lines := load(text), strings.SplitAfter(text, "\n")
	for _, d := range lint.Run(before) {
		if strings.Contains(d.Key, "rewrite-target") || d.Nature == ingress.NoEffect {
			idle++
		}
		if d.Nature != ingress.NoEffect || traits.Has(d.Code, traits.Rivalry) { // between rivals the user has to choose
			continue
		}
		assert.NotRegexp(t, vagueRemoval, d.Detail)
		if !removal.MatchString(d.Detail) {
			continue
		}
		i := d.At.Line - 1
		if strings.HasSuffix(d.Key, ".middlewares") { // the position is that of the reference
			i = slices.IndexFunc(lines, func(line string) bool { return strings.Contains(line, "# idle") })
		}
		after := load(strings.Join(slices.Delete(slices.Clone(lines), i, i+1), ""))
		report := analysis.Compare(before.Served(), after.Served(), nil)
		assert.Equal(t, analysis.Proved, report.Verdict, "compat %t: %s\n%v %v\n%s", compat, d.Message(), report.Found, report.Gaps, text)
	}
	return idle
}

func TestAdviceToRemoveChangesNothing(t *testing.T) {
	for _, s := range idleSettings {
		idle := 0
		for _, text := range s.manifests() {
			idle += followAdvice(t, text, false) + followAdvice(t, text, true)
		}
		assert.Positive(t, idle, "no finding for %+v", s)
	}
}

func TestAdviceForTheExamplesOfCodes(t *testing.T) {
	files, err := filepath.Glob("../codes/examples/*.yaml")
	require.NoError(t, err)
	idle := 0
	for _, file := range files {
		if code := ingress.Code(strings.TrimSuffix(filepath.Base(file), ".yaml")); code.Nature() == ingress.NoEffect {
			text, err := os.ReadFile(file)
			require.NoError(t, err)
			idle += followAdvice(t, string(text), false) + followAdvice(t, string(text), true)
		}
	}
	assert.Positive(t, idle)
}
