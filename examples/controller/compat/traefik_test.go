package compat

import (
	"context"
	"crypto/sha1"
	"crypto/tls"
	"encoding/base64"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/examples/controller/internal/testcluster"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/guard"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

var (
	seed  = flag.Uint64("seed", 1, "the seed of the generated objects")
	hosts = flag.Int("hosts", 50, "the number of hosts with generated Ingresses")
)

const httpRoutes = 6

func TestTraefik(t *testing.T) {
	testcluster.Require(t, "traefik")
	addrs := testcluster.FreeAddrs(2)
	port := int(netip.MustParseAddrPort(addrs[0]).Port())
	objects := generate(t, port)
	ours, theirs := startOurs(t, objects, port), startTraefik(t, testcluster.New(t), objects, addrs, true, "http://near.test/", "https://near.test/", "http://g0.test/shop/7")

	statuses, failures := make(map[string]int), 0
	compare := func(method, url, password string) {
		want, err := theirs.ask(t.Context(), method, url, password)
		require.NoError(t, err)
		got, err := ours.ask(t.Context(), method, url, password)
		require.NoError(t, err)
		statuses[want[:3]]++
		if got != want {
			t.Errorf("%s %s %s\nTraefik:   %s\nreaddress: %s", method, url, password, want, got)
			failures++
			require.Less(t, failures, 25, "too many differences")
		}
	}
	for _, name := range policies {
		for _, password := range []string{"", "wrong", "sesame", "sesame", ""} {
			compare("POST", "http://"+name+".test/a?b=c", password)
		}
	}
	for i, target := range targets {
		for n := range *hosts {
			for _, origin := range []string{"http://h%d.test", "https://h%d.test"} {
				compare("GET", fmt.Sprintf(origin, n)+target, "")
				compare([]string{"HEAD", "POST", "OPTIONS"}[(i+n)%3], fmt.Sprintf(origin, n)+target, "")
			}
		}
		for n := range httpRoutes {
			compare("GET", fmt.Sprintf("http://g%d.test%s", n, target), "")
		}
	}
	t.Log("answers by status:", statuses)
	for status := range strings.FieldsSeq("200 301 302 307 308 401 403 404 429") {
		assert.Positive(t, statuses[status], "no answer has status %s", status)
	}
}

// generate starts the backends and returns all objects. The Gateway listens on port.
func generate(t *testing.T, port int) string {
	g := &generator{Rand: testseed.Rand(t, *seed, 0)}
	for _, name := range services {
		b := testcluster.NewBackend(name, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if strings.HasPrefix(r.URL.Path, "/v1") {
				r.Header.Del("X-Forwarded-Prefix") // see the documentation of package traefik
			}
			w.Header().Set("X-Seen", fmt.Sprint(name, " ", r.Host, r.RequestURI, r.Header["X-User"], r.Header["Authorization"], r.Header["X-Forwarded-Prefix"]))
		}))
		t.Cleanup(b.Close)
		g.object("v1", "Service", name, "spec: {type: ExternalName, externalName: 127.0.0.1, ports: [{name: http, port: %d}]}", b.Port)
	}
	auth := httptest.NewServer(http.HandlerFunc(authenticate))
	t.Cleanup(auth.Close)
	for name, spec := range middlewares {
		g.object("traefik.io/v1alpha1", "Middleware", name, "spec: {%s}", strings.ReplaceAll(spec, "AUTH", auth.Listener.Addr().String()))
	}
	hash := sha1.Sum([]byte("sesame"))
	g.object("v1", "Secret", "users", "stringData: {users: 'ann:{SHA}%s'}", base64.StdEncoding.EncodeToString(hash[:]))
	g.object("v1", "Secret", "ann", "type: kubernetes.io/basic-auth, stringData: {username: ann, password: sesame}")
	for _, name := range policies {
		g.ingress(router{host: name + ".test", path: "/", pathType: "Prefix", middlewares: name}, 0)
	}
	for n := range *hosts {
		g.routers(fmt.Sprintf("h%d.test", n))
	}
	g.object(gatewayAPI, "GatewayClass", "main", "spec: {controllerName: traefik.io/gateway-controller}")
	g.object(gatewayAPI, "Gateway", "edge", "spec: {gatewayClassName: main, listeners: [{name: web, protocol: HTTP, port: %d}]}", port)
	for n := range httpRoutes {
		g.httpRoute(fmt.Sprintf("g%d.test", n))
	}
	return g.String()
}

// authenticate is the service behind forwardAuth. The user's name shows what it was sent.
func authenticate(w http.ResponseWriter, r *http.Request) {
	switch _, password, _ := r.BasicAuth(); password {
	case "sesame":
		h := r.Header
		w.Header().Set("X-User", fmt.Sprint(r.Method, r.RequestURI, h["X-Forwarded-Method"], h["X-Forwarded-Proto"], h["X-Forwarded-Host"], h["X-Forwarded-Uri"], h["X-Forwarded-For"]))
	case "":
		http.Redirect(w, r, "https://login.test/", http.StatusFound)
	default:
		w.Header().Set("X-Seen", "refused")
		w.WriteHeader(http.StatusTeapot)
	}
}

func startOurs(t *testing.T, objects string, port int) client {
	var set manifests.Set
	require.NoError(t, set.Read("objects", strings.NewReader(objects)))
	guards := guard.New(&guard.Options{Transport: new(http.Transport)})
	s, problems := dialects.Load(&set, nil, &dialects.Options{Mode: ingress.Compat, Enforce: guards.Enforce})
	for _, p := range problems {
		assert.NotEqual(t, ingress.Error, p.Severity, "%v", p)
	}
	h := sitehttp.New(s, &sitehttp.Options{Port: port, Endpoints: func(b *ingress.Backend) []string {
		return []string{fmt.Sprint("127.0.0.1:", b.Service.Port)}
	}})
	plain, secure := httptest.NewServer(h), httptest.NewTLSServer(h)
	t.Cleanup(plain.Close)
	t.Cleanup(secure.Close)
	return newClient(plain.Listener.Addr().String(), secure.Listener.Addr().String())
}

const traefikConfig = `
global: {checkNewVersion: false, sendAnonymousUsage: false}
entryPoints:
  web: {address: %[1]q, http: {encodedCharacters: {allowEncodedSlash: %[4]t}}}
  websecure: {address: %[2]q, http: {tls: {}, encodedCharacters: {allowEncodedSlash: %[4]t}}}
providers:
  providersThrottleDuration: 0s
  kubernetesIngress: {%[3]s, allowExternalNameServices: true}
  kubernetesCRD: {%[3]s}
  kubernetesGateway: {%[3]s}
`

// startTraefik creates the objects first, so that the first configuration of each of
// Traefik's providers is complete. It waits until the URLs in ready are served.
func startTraefik(t *testing.T, cluster *testcluster.Cluster, objects string, addrs []string, encodedSlashes bool, ready ...string) client {
	require.NoError(t, cluster.InstallGatewayAPI(t.Context(), "standard", "grpcroutes", "tlsroutes"))
	require.NoError(t, cluster.Apply(t.Context(), "", definitions()+objects))

	api, file := cluster.Config, filepath.Join(cluster.Dir, "traefik.yaml")
	access := fmt.Sprintf("endpoint: %q, token: %q, certAuthFilePath: %q", api.Host, api.BearerToken, api.CAFile)
	require.NoError(t, os.WriteFile(file, fmt.Appendf(nil, traefikConfig, addrs[0], addrs[1], access, encodedSlashes), 0o600))
	process, err := testcluster.StartProcess(filepath.Join(cluster.Dir, "traefik.log"), "traefik", "--configFile="+file)
	require.NoError(t, err)
	t.Cleanup(process.Stop)

	c := newClient(addrs[0], addrs[1])
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	for _, url := range ready {
		require.NoError(t, process.Await(ctx, func(ctx context.Context) error {
			defer c.CloseIdleConnections() // a connection keeps the TLS settings that it began with
			answer, err := c.ask(ctx, "GET", url, "")
			if err == nil && answer >= "400" {
				err = fmt.Errorf("%s answers %s", url, answer)
			}
			return err
		}))
	}
	return c
}

// A client sends the requests for all hosts to one proxy, and follows no redirect.
type client struct{ *http.Transport }

func newClient(plain, secure string) client {
	return client{&http.Transport{
		DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, plain)
		},
		DialTLSContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return (&tls.Dialer{Config: &tls.Config{InsecureSkipVerify: true}}).DialContext(ctx, network, secure)
		},
	}}
}

// ask returns the status and the headers that have to be the same.
func (c client) ask(ctx context.Context, method, url, password string) (string, error) {
	r, err := http.NewRequestWithContext(ctx, method, url, nil)
	if err != nil {
		return "", err
	}
	r.Header = http.Header{"Origin": {"https://app.test"}, "Access-Control-Request-Method": {"PUT"}, "X-User": {"claimed"}, "X-Forwarded-For": {"192.0.2.1"}}
	r.Header.Set("X-Original-URL", "/forged")
	if password != "" {
		r.SetBasicAuth("ann", password)
	}
	res, err := c.RoundTrip(r)
	if err != nil {
		return "", err
	}
	defer res.Body.Close()
	_, err = io.Copy(io.Discard, res.Body)
	h := res.Header
	if h["X-Seen"] == nil {
		h.Del("X-Mark") // an entry's own answers also get the headers of later middlewares
	}
	return fmt.Sprint(res.StatusCode, h["Location"], h["X-Seen"], h["X-Mark"], h["Access-Control-Allow-Origin"], h["Www-Authenticate"]), err
}
