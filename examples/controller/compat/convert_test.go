package compat

import (
	"context"
	"crypto/sha1"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/examples/controller/internal/testcluster"
)

// migrated are Ingresses of ingress-nginx. An "@" stands for the prefix of its annotations.
var migrated = []struct{ host, path, annotations string }{
	{"near", "/", `@whitelist-source-range: 127.0.0.1`},
	{"far", "/", `@whitelist-source-range: 192.0.2.0/24`},
	{"denied", "/", `@denylist-source-range: 127.0.0.0/8`},
	{"others", "/", `@denylist-source-range: 127.0.0.2`},
	{"basic", "/", `@auth-type: basic, @auth-secret: users, @auth-realm: staff`},
	{"either", "/", `@auth-type: basic, @auth-secret: users, @whitelist-source-range: 192.0.2.0/24, @satisfy: any`},
	{"login", "/", `@auth-url: "AUTH/check", @auth-signin: "https://$host/start", @auth-response-headers: X-User`},
	{"rate", "/", `@limit-rpm: "1", @limit-burst-multiplier: "1", @limit-connections: "5"`},
	{"cors", "/", `@enable-cors: "true", @cors-allow-origin: "https://*.test", @whitelist-source-range: 192.0.2.0/24`},
	{"secure", "/", `@force-ssl-redirect: "true"`},
	{"shop", "/api(/|$)(.*)", `@rewrite-target: /v1/$2, @upstream-vhost: inner.test`},
	{"shop", "/.*/actuator/env", `@use-regex: "true", @whitelist-source-range: 192.0.2.0/24`},
	{"admin.wide", "/", `@whitelist-source-range: 192.0.2.0/24`},
	{"*.wide", "/api", ``},
	{"port", "/", `@upstream-vhost: "inner.test:8080"`},
	{"moved", "/", `@permanent-redirect: "https://new.test/a"`},
	{"site", "/", ``},
	{"site", "/admin", `@auth-type: basic, @auth-secret: users`},
	{"site", "/office", `@whitelist-source-range: 192.0.2.0/24, @force-ssl-redirect: "true"`},
	{"site", "/login", `@auth-url: "AUTH/check"`},
}

// TestConvertedForTraefik has Traefik serve the output of convert -target traefik.
func TestConvertedForTraefik(t *testing.T) {
	testcluster.Require(t, "traefik")
	auth := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-User", "ann"+r.Header.Get("X-Original-URL"))
		if _, password, _ := r.BasicAuth(); password != "sesame" {
			w.WriteHeader(http.StatusUnauthorized)
		}
	}))
	t.Cleanup(auth.Close)
	var source generator
	for i, in := range migrated {
		annotations := strings.NewReplacer("@", "nginx.ingress.kubernetes.io/", "AUTH", auth.URL).Replace(in.annotations)
		source.object("networking.k8s.io/v1", "Ingress", fmt.Sprintf("in%d, annotations: {%s}", i, annotations),
			"spec: {ingressClassName: nginx, rules: [{host: '%s.test', http: {paths: [{path: %q, pathType: ImplementationSpecific, backend: {service: {name: web, port: {number: 80}}}}]}}]}", in.host, in.path)
	}
	addrs := testcluster.FreeAddrs(2)
	output, summary := convert(t, source.String(), addrs)
	require.Contains(t, summary, "equal: 16, different: 3, needs a person: 1", "satisfy: any and the wildcard are closed, which also takes /api from admin.wide, and the sign-in URL is fixed")
	cluster, others := testcluster.New(t), prerequisites(t)
	proxy := startTraefik(t, cluster, others+withoutTwin+"---\n"+output, addrs, false, "http://near.test/", "https://near.test/")

	for _, c := range []struct{ method, url, password, want string }{
		{"GET", "http://near.test/a", "", "200 [] [near.test/a[claimed] []]"},
		{"GET", "http://far.test/", "", "403"},
		{"GET", "https://far.test/", "", "403"},
		{"GET", "http://denied.test/", "", "403"},
		{"GET", "http://others.test/", "", "200"},
		{"GET", "http://basic.test/", "wrong", `401 [] [] [] [] [Basic realm="staff"]`},
		{"GET", "http://basic.test/", "sesame", "200 [] [basic.test/[claimed] []]"},
		{"GET", "http://either.test/", "sesame", "50"},
		{"GET", "http://login.test/a", "", "302 [https://login.test/start?rd=https://login.test%2F]"},
		{"GET", "http://login.test/a", "sesame", "200 [] [login.test/a[ann] "},
		{"GET", "http://rate.test/", "", "200"},
		{"GET", "http://rate.test/", "", "200"},
		{"GET", "http://rate.test/", "", "429"},
		{"OPTIONS", "http://cors.test/", "", "200 [] [] [] [https://app.test]"},
		{"GET", "http://cors.test/", "", "403"},
		{"GET", "http://secure.test/a?b", "", "301 [https://secure.test/a?b]"},
		{"POST", "http://secure.test/a", "", "308 [https://secure.test/a]"},
		{"POST", "https://secure.test/a", "", "200"},
		{"GET", "http://shop.test/API/a?b", "", "200 [] [inner.test/v1/a?b["},
		{"GET", "http://shop.test/api", "", "200 [] [inner.test/v1/["},
		{"GET", "http://shop.test/api/actuator/env", "", "403"},
		{"GET", "http://shop.test/api/actuator/env/a%0Ab", "", "403"},
		{"GET", "http://shop.test/apis", "", "404"},
		{"GET", "http://admin.wide.test/", "", "403"},
		{"GET", "http://admin.wide.test/api", "", "50"},
		{"GET", "http://port.test/a", "", "200 [] [inner.test:8080/a["},
		{"GET", "http://moved.test/b?c", "", "301 [https://new.test/a]"},
		{"GET", "http://site.test/admin", "sesame", "200"},
		{"GET", "http://site.test/admin%2Fx", "", "400"},
	} {
		got, err := proxy.ask(t.Context(), c.method, c.url, c.password)
		require.NoError(t, err)
		assert.True(t, strings.HasPrefix(got, c.want), "%s %s %s\ngot  %s\nwant %s", c.method, c.url, c.password, got, c.want)
	}
	t.Run("guards fail closed", func(t *testing.T) { damageGuards(t, cluster, proxy, others, output) })
}

// withoutTwin is a guarded rule as a person might write it. It shows that the damage can open a path.
const withoutTwin = `---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: bare, namespace: default}
spec:
  parentRefs: [{name: edge}]
  hostnames: [bare.test]
  rules:
  - backendRefs: [{name: web, port: 80}]
  - matches: [{path: {value: /admin}}]
    filters: [{type: ExtensionRef, extensionRef: {group: traefik.io, kind: Middleware, name: bare}}]
    backendRefs: [{name: web, port: 80}]
---
{apiVersion: traefik.io/v1alpha1, kind: Middleware, metadata: {name: bare, namespace: default}, spec: {basicAuth: {secret: users}}}
`

// damageGuards removes and damages what the guards of site.test need, and asks for their paths
// all the while.
func damageGuards(t *testing.T, cluster *testcluster.Cluster, proxy client, others, output string) {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	ofKind := func(text, pattern string) (list string) {
		for document := range strings.SplitSeq(text, "---\n") {
			if regexp.MustCompile(pattern).MatchString(document) {
				list += "---\n" + document
			}
		}
		return list
	}
	middlewares := ofKind(output+withoutTwin, `(?m)^kind: Middleware|^{.*kind: Middleware`)
	users, certificate := ofKind(others, "Secret.*name: users"), ofKind(others, "Secret.*name: tls")
	// await asks for the guarded paths until a URL has a status.
	await := func(url, status string) {
		require.NoError(t, testcluster.Await(ctx, func(ctx context.Context) error {
			defer proxy.CloseIdleConnections()
			got, err := proxy.ask(ctx, "GET", url, "")
			for _, path := range []string{"/admin", "/admin/x", "/office", "/login"} {
				for _, origin := range []string{"http://site.test", "https://site.test"} {
					answer, _ := proxy.ask(ctx, "GET", origin+path, "") // a failed handshake serves nothing either
					require.NotContains(t, answer, "[site.test/", "%s%s is served", origin, path)
				}
			}
			if err == nil && !strings.HasPrefix(got, status) {
				err = fmt.Errorf("%s answers %s", url, got)
			}
			return err
		}))
	}
	const control = "http://bare.test/admin"
	for _, damage := range []struct{ apply, remove, url, status string }{
		{remove: middlewares, url: control, status: "200"},
		{apply: strings.NewReplacer("secret: users", "secret: nobody", "192.0.2.0/24", "nowhere", "forwardAuth:", "other:").Replace(middlewares), url: control, status: "200"},
		{remove: users, url: control, status: "200"},
		{apply: strings.Replace(users, "{auth:", "{second: key, auth:", 1), url: control, status: "200"},
		{apply: strings.Replace(users, "='", "=:a comment'", 1), url: control, status: "200"},
		{remove: certificate, url: "https://site.test/", status: "404"},
	} {
		require.NoError(t, errors.Join(cluster.Delete(ctx, "", damage.remove), cluster.Apply(ctx, "", damage.apply)))
		await(damage.url, damage.status)
		require.NoError(t, errors.Join(cluster.Delete(ctx, "", damage.apply), cluster.Apply(ctx, "", middlewares+users+certificate)))
		await(control, "401")
		await("https://site.test/admin", "401")
	}
}

// convert runs the tool, and moves the listeners to the ports of Traefik's entry points.
func convert(t *testing.T, source string, addrs []string) (output, summary string) {
	const args = "run -race=false github.com/readdress/readdress/cmd/readdress convert -to httproute -mode compat -verify " +
		"-target traefik -gateway edge -gateway-class main -default-certificate tls -f -"
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), "go", strings.Fields(args)...)
	cmd.Dir, cmd.Stdin, cmd.Stderr = "../../..", strings.NewReader(source), &stderr
	out, err := cmd.Output()
	require.NotEmpty(t, out, "%v: %s", err, &stderr)
	output = string(out)
	for i, port := range []int{80, 443} {
		const listener = "port: %d\n      protocol"
		output = strings.ReplaceAll(output, fmt.Sprintf(listener, port), fmt.Sprintf(listener, netip.MustParseAddrPort(addrs[i]).Port()))
	}
	return output, stderr.String()
}

// endpointSlice leads a port of a Service to one on loopback, which a slice of type IPv4 could not.
func (g *generator) endpointSlice(service, portName string, port int) {
	g.object("discovery.k8s.io/v1", "EndpointSlice", service+", labels: {kubernetes.io/service-name: "+service+"}",
		"addressType: FQDN, ports: [{name: %s, port: %d}], endpoints: [{addresses: [127.0.0.1], conditions: {ready: true}}]", portName, port)
}

// prerequisites starts a backend, and returns the objects that the output refers to.
func prerequisites(t *testing.T) string {
	var g generator
	g.object(gatewayAPI, "GatewayClass", "main", "spec: {controllerName: traefik.io/gateway-controller}")
	b := testcluster.NewBackend("web", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Seen", fmt.Sprint(r.Host, r.RequestURI, r.Header["X-User"], r.Header["Authorization"]))
	}))
	t.Cleanup(b.Close)
	g.object("v1", "Service", "web", "spec: {clusterIP: None, ports: [{name: http, port: 80}]}")
	g.endpointSlice("web", "http", b.Port)
	hash := sha1.Sum([]byte("sesame"))
	g.object("v1", "Secret", "users", "stringData: {auth: 'ann:{SHA}%s'}", base64.StdEncoding.EncodeToString(hash[:]))

	server := httptest.NewTLSServer(nil) // for its certificate
	server.Close()
	key, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
	require.NoError(t, err)
	g.object("v1", "Secret", "tls", "type: kubernetes.io/tls, stringData: {tls.crt: %q, tls.key: %q}",
		pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}))
	return g.String()
}
