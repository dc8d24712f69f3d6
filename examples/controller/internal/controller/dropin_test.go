package controller

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
)

// newDropIn returns a rig with -drop-in and a ConfigMap.
func newDropIn(t *testing.T, cfg Config, settings string) rig {
	cfg.DropIn, cfg.ConfigMaps = true, map[string]string{"nginx": "shop/settings"}
	r := newRig(t, cfg)
	r.put(configMaps, "settings", "data: {"+settings+"}")
	return r
}

// annotated returns metadata with annotations of ingress-nginx, each as "name: value".
func annotated(items ...string) string {
	return `, metadata: {annotations: {nginx.ingress.kubernetes.io/` + strings.Join(items, ", nginx.ingress.kubernetes.io/") + `}}`
}

func (r rig) certificateOf(name string) [][]byte {
	config, _ := r.handshake(&tls.ClientHelloInfo{ServerName: name})
	if len(config.Certificates) == 0 {
		return nil
	}
	return config.Certificates[0].Certificate
}

// listenTLS opens an HTTPS port until the test ends.
func (r rig) listenTLS() net.Listener {
	l, err := r.Listen("tcp", "")
	require.NoError(r.t, err)
	server := r.serve(r.front(l, true), http.HandlerFunc(r.serveTLS), &tls.Config{GetConfigForClient: r.handshake})
	r.t.Cleanup(func() { server.Close() })
	return l
}

func (r rig) getTLS(preamble, host string, config *tls.Config) (*http.Response, error) {
	return head(r.listenTLS(), preamble, host, config)
}

// head sends a preamble to l, and then a request for a host over TLS.
func head(l net.Listener, preamble, host string, config *tls.Config) (*http.Response, error) {
	config.InsecureSkipVerify = true
	client := http.Client{Transport: &http.Transport{TLSClientConfig: config, DisableKeepAlives: true, ForceAttemptHTTP2: true,
		DialContext: func(context.Context, string, string) (net.Conn, error) {
			conn, err := net.Dial("tcp", l.Addr().String())
			if err == nil {
				_, err = io.WriteString(conn, preamble)
			}
			return conn, err
		}}}
	return client.Head("https://" + host)
}

func statusOf(res *http.Response, err error) int {
	if err != nil {
		return 0
	}
	return res.StatusCode
}

func TestClassesOfTheSameController(t *testing.T) {
	served := func(cfg Config, nginx string) (classes []string) {
		r := newRig(t, cfg)
		for name, controller := range map[string]string{"nginx": nginx, "alias": "k8s.io/ingress-nginx", "internal": "k8s.io/internal", "private": "k8s.io/internal", "f5": "nginx.org/ingress-controller"} {
			if controller != "" {
				r.put(ingressClasses, "/"+name, `spec: {controller: `+controller+`}`)
			}
			r.put(ingresses, name, ingressSpec(name, name+".example", ``))
		}
		r.put(ingresses, "annotated", ingressSpec("", "annotated.example", ``)+`, metadata: {annotations: {kubernetes.io/ingress.class: alias}}`)
		for _, name := range []string{"nginx", "alias", "annotated", "internal", "private", "f5"} {
			if r.get("http://"+name+".example/").Code == 200 {
				classes = append(classes, name)
			}
		}
		return classes
	}
	assert.Equal(t, []string{"nginx"}, served(Config{}, "k8s.io/ingress-nginx"))
	assert.Equal(t, []string{"nginx", "alias"}, served(Config{DropIn: true}, "k8s.io/ingress-nginx"))
	assert.Equal(t, []string{"nginx", "alias"}, served(Config{DropIn: true}, ""))
	assert.Equal(t, []string{"nginx"}, served(Config{DropIn: true, IngressClasses: map[string]string{"nginx": "nginx"}}, "nginx.org/ingress-controller"))
	assert.Equal(t, []string{"internal", "private"}, served(Config{DropIn: true, IngressClasses: map[string]string{"internal": ""}}, "k8s.io/ingress-nginx"))
}

func TestChoiceOfCertificates(t *testing.T) {
	own, ownSecret := newCertificate(t, "a.example", "*.a.example")
	other, otherSecret := newCertificate(t, "other.example")
	for dropIn, contested := range map[bool]tls.Certificate{false: other, true: own} {
		r := newRig(t, Config{DropIn: dropIn})
		r.put(secrets, "own", ownSecret)
		r.put(secrets, "other", otherSecret)
		const items = `tls: [{secretName: own, hosts: [a.example]}]`
		r.put(ingresses, "b", ingressSpec("nginx", "a.example", items)+annotated(`server-alias: "alias.a.example,far.example"`, `from-to-www-redirect: "true"`))
		r.put(ingresses, "c", ingressSpec("nginx", "covered.a.example", items))
		for _, name := range []string{"a.example", "alias.a.example", "www.a.example", "covered.a.example"} {
			assert.Equal(t, own.Certificate, r.certificateOf(name), name)
		}
		assert.Nil(t, r.certificateOf("far.example"))
		assert.Empty(t, r.errors())

		r.put(ingresses, "a", ingressSpec("nginx", "other.example", `tls: [{secretName: other, hosts: [a.example]}]`))
		assert.Equal(t, contested.Certificate, r.certificateOf("a.example"))
	}
}

func TestCertificatesComeFromTheOwner(t *testing.T) {
	const wildcard = `tls: [{hosts: ["*.example", b.example], secretName: tls}]`
	for class, dropIn := range map[string]bool{"nginx": true, "kong": false} {
		r := newRig(t, Config{HostOwners: true, DropIn: dropIn, IngressClasses: map[string]string{class: ""}})
		// Each namespace offers a certificate for both hosts.
		for namespace, host := range map[string]string{"first": "a.example", "second": "b.example"} {
			certificate, secret := newCertificate(t, "*.example")
			r.put(secrets, namespace+"/tls", secret)
			r.put(ingresses, namespace+"/web", ingressSpec(class, host, wildcard))
			assert.Equal(t, certificate.Certificate, r.certificateOf(host), class)
		}
		assert.NotEqual(t, r.certificateOf("a.example"), r.certificateOf("b.example"), class)
		assert.NotContains(t, r.errors(), codeCertificate, class)

		r.put(ingresses, "second/web", ingressSpec(class, "b.example", ``))
		assert.Nil(t, r.certificateOf("b.example"), class)
	}
}

func TestDamagedSecretKeepsItsCertificate(t *testing.T) {
	r := newRig(t, Config{})
	good, secret := newCertificate(t, "a.example")
	r.put(secrets, "cert", secret)
	r.put(ingresses, "a", ingressSpec("nginx", "a.example", `tls: [{secretName: cert}]`))
	for _, damaged := range []string{``, `data: {tls.crt: AAAA}`} {
		r.put(secrets, "cert", damaged)
		assert.Equal(t, good.Certificate, r.certificateOf("a.example"))
		assert.Equal(t, []ingress.Code{codeCertificate}, r.errors())
	}
	r.delete(secrets, "cert")
	assert.Nil(t, r.certificateOf("a.example"))
}

func TestRedirectToHostWithoutCertificate(t *testing.T) {
	r := newRig(t, Config{})
	_, secret := newCertificate(t, "a.example")
	r.put(secrets, "cert", secret)
	spec := ingressSpec("nginx", "b.example", `tls: [{secretName: cert, hosts: [a.example]}]`)
	r.put(ingresses, "b", spec)
	assert.Equal(t, 200, r.get("http://b.example/").Code, "no certificate would answer")
	assert.Empty(t, r.errors())

	r.put(secrets, "default", secret)
	r.DefaultCertificate = "shop/default"
	r.buildIngresses()
	assert.Equal(t, 308, r.get("http://b.example/").Code)
	assert.Equal(t, []ingress.Code{codeCertificate}, r.errors())
	r.put(ingresses, "b", spec+annotated(`ssl-redirect: "false"`))
	assert.Empty(t, r.errors())
}

func TestHandshakeSettings(t *testing.T) {
	r := newDropIn(t, Config{}, `ssl-protocols: TLSv1.2, ssl-ciphers: ECDHE-RSA-AES256-GCM-SHA384, use-http2: "false", ssl-reject-handshake: "true"`)
	var err error
	r.fallback, err = generateCertificate()
	require.NoError(t, err)
	r.put(ingresses, "a", ingressSpec("nginx", "a.example", ``))
	res, err := r.getTLS("", "a.example", new(tls.Config))
	require.NoError(t, err)
	assert.Equal(t, tls.TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384, res.TLS.CipherSuite)
	assert.Equal(t, "HTTP/1.1", res.Proto)
	assert.Zero(t, statusOf(r.getTLS("", "unknown.example", new(tls.Config))))

	r.put(configMaps, "settings", `data: {ssl-protocols: TLSv1.3}`)
	assert.Zero(t, statusOf(r.getTLS("", "a.example", &tls.Config{MaxVersion: tls.VersionTLS12})))
	res, err = r.getTLS("", "unknown.example", new(tls.Config))
	require.NoError(t, err)
	assert.Equal(t, "HTTP/2.0", res.Proto)
}

func TestClientCertificates(t *testing.T) {
	r := newRig(t, Config{DefaultCertificate: "shop/a"})
	clients := make(map[string][]tls.Certificate)
	for _, name := range []string{"a", "b"} {
		certificate, secret := newCertificate(t, name+".example")
		clients[name] = []tls.Certificate{certificate}
		r.put(secrets, name, secret)
		r.put(ingresses, name, ingressSpec("nginx", name+".example", ``)+annotated("auth-tls-secret: shop/"+name))
	}
	for _, c := range []struct {
		serverName, client string
		want               int
	}{{"a", "a", 200}, {"a", "", 400}, {"a", "b", 400}, {"b", "b", 421}, {"b", "a", 421}, {"unknown", "a", 421}} {
		assert.Equal(t, c.want, statusOf(r.getTLS("", "a.example", &tls.Config{ServerName: c.serverName + ".example", Certificates: clients[c.client]})), "%v", c)
	}
}

func TestSessionWithoutCertificateIsNotResumed(t *testing.T) {
	r := newRig(t, Config{DefaultCertificate: "shop/a"})
	certificate, secret := newCertificate(t, "a.example")
	r.put(secrets, "a", secret)
	r.put(ingresses, "a", ingressSpec("nginx", "a.example", ``)+annotated("auth-tls-secret: shop/a"))
	l, sessions := r.listenTLS(), tls.NewLRUClientSessionCache(1)
	assert.Equal(t, 400, statusOf(head(l, "", "a.example", &tls.Config{ClientSessionCache: sessions})))
	assert.Equal(t, 200, statusOf(head(l, "", "a.example", &tls.Config{ClientSessionCache: sessions, Certificates: []tls.Certificate{certificate}})))
}

func TestUnverifiedAuthenticationService(t *testing.T) {
	service := httptest.NewTLSServer(protocolHandler)
	defer service.Close()
	for _, c := range []struct {
		cfg  Config
		want int
	}{{Config{DropIn: true}, 500}, {Config{InsecureBackends: true}, 500}, {Config{DropIn: true, InsecureBackends: true}, 200}} {
		r := newRig(t, c.cfg)
		r.put(ingresses, "a", ingressSpec("nginx", "a.example", ``)+annotated("auth-url: "+strings.Replace(service.URL, "127.0.0.1", "192.0.2.1", 1)))
		assert.Equal(t, c.want, r.get("http://a.example/").Code)
	}
}

func TestPassthroughBehindProxyProtocol(t *testing.T) {
	const inside, outside = "PROXY TCP4 198.51.100.7 192.0.2.1 4000 443\r\n", "PROXY TCP4 203.0.113.7 192.0.2.1 4000 443\r\n"
	r := newDropIn(t, Config{DefaultCertificate: "shop/cert"}, `use-proxy-protocol: "true"`)
	_, secret := newCertificate(t, "*.example")
	r.put(secrets, "cert", secret)
	pod := httptest.NewTLSServer(protocolHandler)
	r.setEndpoint(pod)
	r.put(ingresses, "a", ingressSpec("nginx", "a.example", ``)+annotated(`ssl-passthrough: "true"`, "allowlist-source-range: 198.51.100.0/24"))

	res, err := r.getTLS(inside, "a.example", new(tls.Config))
	require.NoError(t, err)
	assert.True(t, pod.Certificate().Equal(res.TLS.PeerCertificates[0]))
	assert.Zero(t, statusOf(r.getTLS(outside, "a.example", new(tls.Config))))
	assert.Zero(t, statusOf(r.getTLS("", "b.example", new(tls.Config))))
	assert.Equal(t, 404, statusOf(r.getTLS(inside, "b.example", new(tls.Config))))
	assert.Equal(t, 421, statusOf(r.getTLS(inside, "a.example", &tls.Config{ServerName: "b.example"})))
}

func TestPassthroughSkipsNoGuardOfAnotherDialect(t *testing.T) {
	const login = `, metadata: {annotations: {traefik.ingress.kubernetes.io/router.middlewares: login@file}}`
	for _, path := range []string{"/", "/admin"} {
		r := newDropIn(t, Config{DefaultCertificate: "shop/cert", IngressClasses: map[string]string{"nginx": "", "traefik": ""}}, "")
		_, secret := newCertificate(t, "*.example")
		r.put(secrets, "cert", secret)
		pod := httptest.NewTLSServer(protocolHandler)
		r.setEndpoint(pod)
		reachesPod := func() bool {
			res, err := r.getTLS("", "a.example", new(tls.Config))
			require.NoError(t, err)
			return pod.Certificate().Equal(res.TLS.PeerCertificates[0])
		}
		other := strings.Replace(ingressSpec("traefik", "a.example", ``), "path: /", "path: "+path, 1)
		r.put(ingresses, "passed", ingressSpec("nginx", "a.example", ``)+annotated(`ssl-passthrough: "true"`))
		r.put(ingresses, "other", other)
		assert.True(t, reachesPod(), path)

		r.put(ingresses, "other", other+login)
		assert.False(t, reachesPod(), path)
	}
}

func TestTrustedProxyReplacesTheDefaultOfTheConfigMap(t *testing.T) {
	for trusted, want := range map[string]int{"192.0.2.1/32": 200, "192.0.2.2/32": 403} {
		r := newDropIn(t, Config{TrustedProxies: []netip.Prefix{netip.MustParsePrefix(trusted)}}, `use-forwarded-headers: "true"`)
		r.put(ingresses, "a", ingressSpec("nginx", "a.example", ``)+annotated("allowlist-source-range: 198.51.100.0/24"))
		w, request := httptest.NewRecorder(), httptest.NewRequest("GET", "http://a.example/", nil) // from 192.0.2.1
		request.Header.Set("X-Forwarded-For", "198.51.100.7")
		r.handler.ServeHTTP(w, request)
		assert.Equal(t, want, w.Code, trusted)
	}
}

func TestWhichHeadersATrustedProxyMayPass(t *testing.T) {
	const useAll = `use-forwarded-headers: "true"`
	for _, tt := range []struct{ flags, settings, want string }{
		{"", "", "80 "},
		{"", useAll, "8443 /a"},
		{"-trusted-header=*", "", "8443 /a"},
		{"-trusted-header=x-forwarded-port", "", "8443 "},
		{"-trusted-header=X-Forwarded-Prefix", useAll, "80 /a"},
	} {
		var cfg Config
		flags := flag.NewFlagSet("", flag.ContinueOnError)
		cfg.RegisterFlags(flags)
		require.NoError(t, flags.Parse(strings.Fields("-trusted-proxy=192.0.2.1/32 "+tt.flags)))
		r := newDropIn(t, Config{TrustedProxies: cfg.TrustedProxies, TrustedHeaders: cfg.TrustedHeaders}, tt.settings)
		r.setEndpoint(httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			fmt.Fprint(w, r.Header.Get("X-Forwarded-Port"), " ", r.Header.Get("X-Forwarded-Prefix"))
		})))
		r.put(ingresses, "a", ingressSpec("nginx", "a.example", ``))
		w, request := httptest.NewRecorder(), httptest.NewRequest("GET", "http://a.example/", nil) // from 192.0.2.1
		request.Header = http.Header{"X-Forwarded-Port": {"8443"}, "X-Forwarded-Prefix": {"/a"}}
		r.handler.ServeHTTP(w, request)
		assert.Equal(t, tt.want, w.Body.String(), tt)
	}
}

func TestAccessLog(t *testing.T) {
	var log bytes.Buffer
	r := newDropIn(t, Config{Stdout: &log}, ``)
	r.put(ingresses, "a", ingressSpec("nginx", "a.example", ``))
	r.put(ingresses, "b", ingressSpec("nginx", "b.example", ``)+annotated(`enable-access-log: "false"`))
	r.get("http://a.example/")
	r.get("http://b.example/")
	r.put(configMaps, "settings", `data: {disable-access-log: "true"}`)
	r.get("http://a.example/")

	var line map[string]any
	require.NoError(t, json.Unmarshal(log.Bytes(), &line), "there is one line")
	assert.Subset(t, line, map[string]any{"client": "192.0.2.1", "host": "a.example", "status": 200.0, "route": "Ingress shop/a"})
	assert.NotEmpty(t, line["request_id"])
}

func TestBackendSecretOfAnotherNamespace(t *testing.T) {
	r := newDropIn(t, Config{}, ``)
	pod := httptest.NewUnstartedServer(protocolHandler)
	pod.TLS = &tls.Config{ClientAuth: tls.RequireAnyClientCert}
	pod.StartTLS()
	r.setEndpoint(pod)
	_, secret := newCertificate(t)
	r.put(secrets, "pki/client", strings.Replace(secret, "ca.crt", "unused", 1))
	r.put(ingresses, "a", ingressSpec("nginx", "a.example", ``)+annotated("backend-protocol: HTTPS", "proxy-ssl-secret: pki/client"))
	assert.GreaterOrEqual(t, r.get("http://a.example/").Code, 500)
	r.put(configMaps, "settings", `data: {allow-cross-namespace-resources: "true"}`)
	assert.Equal(t, 200, r.get("http://a.example/").Code)
}

// Only ingress-nginx's hosts ask for a certificate in the handshake.
func TestClientCertificatesOfOtherDialectsStayClosed(t *testing.T) {
	r := newRig(t, Config{DefaultCertificate: "shop/ca", IngressClasses: map[string]string{"haproxy-ingress": ""}})
	certificate, secret := newCertificate(t, "*.example")
	r.put(secrets, "ca", secret)
	r.put(httpProxies, "a", `spec: {ingressClassName: haproxy-ingress, routes: [{services: [{name: web, port: 80}]}],
		virtualhost: {fqdn: a.example, tls: {secretName: ca, clientValidation: {caSecret: ca}}}}`)
	spec := ingressSpec("haproxy-ingress", "b.example", `tls: [{secretName: ca}]`)
	r.put(ingresses, "b", spec+`, metadata: {annotations: {haproxy-ingress.github.io/auth-tls-secret: ca}}`)
	for _, host := range []string{"a.example", "b.example"} {
		assert.Equal(t, 500, statusOf(r.getTLS("", host, &tls.Config{Certificates: []tls.Certificate{certificate}})), host)
	}
}

func TestBuffersOnlyOnRequest(t *testing.T) {
	t.Setenv("TMPDIR", filepath.Join(t.TempDir(), "absent"))
	for _, c := range []struct {
		dropIn            bool
		class, annotation string
		want              int
		logged            bool
	}{
		{false, "nginx", ``, 200, false}, {false, "nginxorg", `nginx.org/client-max-body-size: 2m`, 200, false}, {false, "kong", ``, 200, false},
		{false, "nginx", `nginx.ingress.kubernetes.io/proxy-request-buffering: "on"`, 200, true},
		{false, "kong", `konghq.com/request-buffering: "true"`, 200, true},
		{true, "nginx", `nginx.ingress.kubernetes.io/proxy-body-size: 2m`, 507, false},
	} {
		r := newRig(t, Config{DropIn: c.dropIn, IngressClasses: map[string]string{c.class: ""}})
		r.setEndpoint(httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { io.Copy(io.Discard, r.Body) })))
		r.put(ingresses, "a", ingressSpec(c.class, "a.example", ``)+`, metadata: {annotations: {`+c.annotation+`}}`)
		w, log := httptest.NewRecorder(), new(strings.Builder)
		r.Logger = slog.New(slog.NewTextHandler(log, nil))
		r.handler.ServeHTTP(w, httptest.NewRequest("POST", "http://a.example/", bytes.NewReader(make([]byte, 3<<19))))
		assert.Equal(t, c.want, w.Code, c)
		assert.Equal(t, c.logged, strings.Contains(log.String(), "streamed instead of buffered"), c)
	}
}

func TestCertificateWithoutHostsCrossesNamespaces(t *testing.T) {
	r := newRig(t, Config{})
	_, secret := newCertificate(t, "*.example")
	r.put(secrets, "other/tls", secret)
	r.put(ingresses, "shop/web", ingressSpec("nginx", "a.example", ``))
	r.put(ingresses, "other/web", ingressSpec("nginx", "b.example", `tls: [{secretName: tls}]`))
	var warned []string
	require.NotNil(t, r.certificateOf("a.example"))
	for _, p := range r.ingressBuild.Load().problems {
		if p.Code == dialects.CodeCrossNamespace {
			warned = append(warned, p.Source.Namespace)
		}
	}
	assert.ElementsMatch(t, []string{"shop", "other"}, warned)
}
