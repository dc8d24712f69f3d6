package dialects_test

import (
	"iter"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/site"
)

// A guardedFile guards shop.example/admin on the Service app, whose other paths are open.
type guardedFile struct {
	name   string
	guard  string   // the object in which slips are made
	others []string // the objects that stay as they are
}

const (
	openIngress = `{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: open}, spec: {ingressClassName: CLASS, rules: [
  {host: shop.example, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: app, port: {number: 80}}}}]}}]}}`
	openRoute = `{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: open}, spec: {
  hostnames: [shop.example], rules: [{backendRefs: [{name: app, port: 80}]}]}}`
	openProxy = `{apiVersion: projectcontour.io/v1, kind: HTTPProxy, metadata: {name: open}, spec: {virtualhost: {fqdn: shop.example},
  includes: [{name: admin}], routes: [{services: [{name: app, port: 80}]}]}}`

	adminIngressText = `apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: admin
  annotations:
    GUARD
spec:
  ingressClassName: CLASS
  rules:
  - host: ops.example
    http:
      paths:
      - path: /status
        pathType: Exact
        backend: {service: {name: app, port: {number: 80}}}
  - host: shop.example
    http:
      paths:
      - path: /metrics
        pathType: Exact
        backend: {service: {name: app, port: {number: 80}}}
      - path: /admin
        pathType: Prefix
        backend:
          service:
            name: app
            port:
              number: 80`
	adminRouteText = `apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: admin
  annotations:
    GUARD
spec:
  hostnames:
  - ops.example
  - shop.example
  rules:
  - matches:
    - path:
        type: Exact
        value: /status
    backendRefs: [{name: app, port: 80}]
  - matches:
    - path:
        type: Exact
        value: /metrics
    - path:
        type: PathPrefix
        value: /admin
      method: GET
    backendRefs:
    - name: app
      port: 80`
	officeFilter = `
    filters:
    - type: ExtensionRef
      extensionRef:
        group: traefik.io
        kind: Middleware
        name: ip`
	officeList = `
    ipAllowPolicy:
    - cidr: 192.0.2.0/24
      source: Peer`
)

func withClass(text, class, guard string) string {
	return strings.NewReplacer("CLASS", class, "GUARD", guard).Replace(text)
}

func guardedIngress(class, guard string, others ...string) guardedFile {
	return guardedFile{"Ingress of " + class, withClass(adminIngressText, class, guard), append(others, withClass(openIngress, class, ""))}
}

var guardedFiles = []guardedFile{
	guardedIngress("nginx", "nginx.ingress.kubernetes.io/allowlist-source-range: 192.0.2.0/24"),
	guardedIngress("nginxorg", "nginx.org/basic-auth-secret: users"),
	guardedIngress("haproxy", "haproxy.org/allow-list: 192.0.2.0/24"),
	guardedIngress("haproxy-ingress", "haproxy-ingress.github.io/allowlist-source-range: 192.0.2.0/24"),
	guardedIngress("traefik", "traefik.ingress.kubernetes.io/router.middlewares: default-ip@kubernetescrd", allowList),
	guardedIngress("kong", "konghq.com/plugins: key-auth"),
	{"HTTPRoute", withClass(adminRouteText, "", "team: ops") + officeFilter, []string{openRoute, allowList}},
	{"HTTPRoute of Kong", withClass(adminRouteText, "", "konghq.com/plugins: key-auth\n    konghq.com/methods: GET"), []string{openRoute}},
	{"Middleware", `apiVersion: traefik.io/v1alpha1
kind: Middleware
metadata:
  name: ip
spec:
  ipAllowList:
    sourceRange:
    - 192.0.2.0/24
    - 198.51.100.0/24`, []string{openRoute, withClass(adminRouteText, "", "team: ops") + officeFilter}},
	{"HTTPProxy with a guarded route", `apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata:
  name: admin
spec:
  routes:
  - services: [{name: app, port: 80}]
    conditions:
    - exact: /status
  - services:
    - name: app
      port: 80
    conditions:
    - prefix: /admin` + officeList, []string{openProxy}},
	{"HTTPProxy with a guarded host", `apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata:
  name: admin
spec:
  virtualhost:
    fqdn: shop.example
    tls:
      secretName: certificate` + officeList + `
  routes:
  - services:
    - name: app
      port: 80`, []string{strings.Replace(openProxy, "fqdn: shop.example", `fqdn: "*.example"`, 1)}},
	{"Service", `apiVersion: v1
kind: Service
metadata:
  name: app
  annotations:
    haproxy.org/allow-list: 192.0.2.0/24
spec:
  ports:
  - port: 80
    name: http`, []string{withClass(openIngress, "haproxy", "")}},
	{"ConfigMap", `apiVersion: v1
kind: ConfigMap
metadata:
  name: ingress-nginx-controller
data:
  proxy-body-size: 8m
  whitelist-source-range: 192.0.2.0/24`, []string{withClass(openIngress, "nginx", "")}},
	{"Gateway", `apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: edge
spec:
  gatewayClassName: c
  listeners:
  - name: https
    port: 443
    protocol: HTTPS
    tls:
      certificateRefs:
      - name: certificate
  tls:
    frontend:
      default:
        validation:
          caCertificateRefs:
          - {group: "", kind: ConfigMap, name: ca}`, []string{strings.Replace(openRoute, "hostnames:", "parentRefs: [{name: edge}], hostnames:", 1)}},
}

// yamlLine divides a line into its indentation, its dash, its key and its value. The last three may be empty.
var yamlLine = regexp.MustCompile(`^( *)(- )?(?:([\w./-]+):(?: |$))?(.*)$`)

// slipsIn yields the key of the line and the new text for each slip that can be made in one line of text.
func slipsIn(text string) iter.Seq2[string, string] {
	lines := strings.Split(text, "\n")
	return func(yield func(string, string) bool) {
		for i, line := range lines {
			end := blockEnd(lines, i)
			changes := [][]string{
				slices.Delete(slices.Clone(lines), i, i+1),
				slices.Insert(slices.Clone(lines), i, line),
				slices.Concat(lines[:i], shifted(lines[i:end], 2), lines[end:]),
				slices.Concat(lines[:i], shifted(lines[i:end], -2), lines[end:]),
			}
			for _, mistyped := range mistypings(line) {
				changes = append(changes, slices.Concat(lines[:i], []string{mistyped}, lines[i+1:]))
			}
			for _, changed := range changes {
				if !yield(yamlLine.FindStringSubmatch(line)[3], strings.Join(changed, "\n")) {
					return
				}
			}
		}
	}
}

// mistypings returns the slips that change only the given line.
func mistypings(line string) []string {
	m := yamlLine.FindStringSubmatch(line)
	indent, dash, key, value := m[1], m[2], m[3], m[4]
	list := []string{"  " + line, strings.TrimPrefix(line, "  ")}
	if dash != "" {
		list = append(list, strings.Replace(line, "- ", "  ", 1))
	} else if indent != "" {
		list = append(list, indent[2:]+"- "+line[len(indent):])
	}
	if key != "" {
		list = append(list, strings.Replace(line, key+":", key+"z:", 1))
	}
	if value != "" {
		before := strings.TrimSuffix(line, value)
		for _, other := range []string{"", "1", "true", "[" + value + "]", value[1:]} {
			list = append(list, before+other)
		}
	}
	return list
}

// blockEnd returns the index of the first line after lines[i] that does not belong to it.
func blockEnd(lines []string, i int) int {
	head := yamlLine.FindStringSubmatch(lines[i])
	end := i + 1
	for ; end < len(lines); end++ {
		next := yamlLine.FindStringSubmatch(lines[end])
		isOwnItem := len(next[1]) == len(head[1]) && head[2] == "" && next[2] != ""
		if len(next[1]) <= len(head[1]) && !isOwnItem {
			break
		}
	}
	return end
}

func shifted(lines []string, by int) (out []string) {
	for _, line := range lines {
		if by > 0 {
			out = append(out, strings.Repeat(" ", by)+line)
		} else {
			out = append(out, strings.TrimPrefix(line, strings.Repeat(" ", -by)))
		}
	}
	return out
}

// loadErrors returns the Site of a file and the codes of its errors. The Site is nil if the file cannot be read at all.
func loadErrors(opts *dialects.Options, objects ...string) (s *site.Site, codes []ingress.Code) {
	set := new(manifests.Set)
	if err := set.Read("test.yaml", strings.NewReader(strings.Join(objects, "\n---\n"))); err != nil {
		return nil, nil
	}
	s, problems := dialects.Load(set, nil, opts)
	for _, p := range set.Problems {
		problems = append(problems, p.Problem)
	}
	for _, p := range problems {
		if p.Severity == ingress.Error {
			codes = append(codes, p.Code)
		}
	}
	return s, codes
}

// isOpen reports whether an https request for a path of shop.example is forwarded without a guard.
func isOpen(s *site.Site, path string) bool {
	var d site.Decision
	s.Decide(&d, site.Request{URL: rewrite.URL{Scheme: "https", Host: "shop.example", Path: path}, Header: methodOnly("GET")}, nil)
	return d.Status == 0 && !d.Route.Entry.Policies.Guarded() && d.Forward(d.Pick(0), nil).Status == 0
}

type methodOnly string

func (m methodOnly) Method() string             { return string(m) }
func (methodOnly) Header(string) (string, bool) { return "", false }

func TestNoSlipWithAnErrorOpensAGuardedPathHeavy(t *testing.T) {
	optin.Heavy.Require(t)
	const path = "/admin/users"
	opts := &dialects.Options{Enforce: admitAll}
	for _, f := range guardedFiles {
		s, ownErrors := loadErrors(opts, append(slices.Clip(f.others), f.guard)...)
		require.False(t, isOpen(s, path), f.name)
		for key, text := range slipsIn(f.guard) {
			isLost := func(word string) bool { return strings.Count(text, word) < strings.Count(f.guard, word) }
			if isLost("shop.example") || key != "name" && isLost("admin") {
				continue // nothing says any longer which requests are meant
			}
			s, codes := loadErrors(opts, append(slices.Clip(f.others), text)...)
			if len(codes) > 0 && !slices.Equal(codes, ownErrors) {
				assert.False(t, isOpen(s, path), "%s is open despite the errors %v:\n%s", path, codes, text)
			}
		}
	}
}
