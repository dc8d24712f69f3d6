package controller

import (
	"cmp"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/readdress/readdress/examples/controller/internal/testcluster"
	"github.com/readdress/readdress/route/ingress"
)

// A rig is a controller without an API server. Tests fill its store themselves.
type rig struct {
	*controller
	t testing.TB
}

// testConfig keeps a controller quiet and on loopback.
func testConfig(cfg Config) Config {
	if cfg.IngressClasses == nil {
		cfg.IngressClasses = map[string]string{"nginx": ""}
	}
	cfg.Logger, cfg.DialContext = slog.New(slog.DiscardHandler), testcluster.Dial
	cfg.Listen = func(network, _ string) (net.Listener, error) { return net.Listen(network, "127.0.0.1:0") }
	cfg.Stdout = cmp.Or(cfg.Stdout, io.Discard)
	cfg.setDefaults()
	return cfg
}

// newRig returns a rig with the Service shop/web, whose endpoint answers 200.
func newRig(t testing.TB, cfg Config) rig {
	r := rig{newController(testConfig(cfg)), t}
	t.Cleanup(func() {
		for _, p := range r.ports {
			p.server.Close()
		}
	})
	r.put(services, "web", `spec: {ports: [{port: 80}]}`)
	r.setEndpoint(httptest.NewServer(protocolHandler))
	return r
}

var protocolHandler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.Proto) })

func (r rig) setEndpoint(s *httptest.Server) {
	r.t.Cleanup(s.Close)
	r.put(endpointSlices, "web", fmt.Sprintf(`metadata: {labels: {kubernetes.io/service-name: web}},
		addressType: IPv4, ports: [{port: %d}], endpoints: [{addresses: [192.0.2.1]}]`, s.Listener.Addr().(*net.TCPAddr).Port))
}

// object makes an object of the members of a YAML flow mapping. The default
// namespace is shop, and "/name" has none.
func (r rig) object(k *kind, name, members string) *object {
	var u unstructured.Unstructured
	require.NoError(r.t, yaml.Unmarshal([]byte("{"+members+"}"), &u.Object))
	key := parseKey(k, "shop", name)
	u.SetNamespace(key.namespace)
	u.SetName(key.name)
	return newObject(k, &u)
}

// put stores an object, and reports whether that rebuilt any routes.
func (r rig) put(k *kind, name, members string) bool {
	o := r.object(k, name, members)
	return r.set(o.key, o)
}

func (r rig) delete(k *kind, name string) bool { return r.set(parseKey(k, "shop", name), nil) }

func (r rig) set(k key, o *object) bool {
	before := r.builds()
	r.store.update(map[key]*object{k: o})
	r.rebuild()
	return r.builds() != before
}

func (r rig) get(url string) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	r.handler.ServeHTTP(w, httptest.NewRequest("GET", url, nil))
	return w
}

// errors returns the codes of the current errors.
func (r rig) errors() (codes []ingress.Code) {
	for _, v := range r.views() {
		for _, p := range v.problems {
			if p.Severity == ingress.Error {
				codes = append(codes, p.Code)
			}
		}
	}
	return codes
}

// ingressSpec routes a host to the Service web.
func ingressSpec(class, host, more string) string {
	return fmt.Sprintf(`spec: {ingressClassName: %q, rules: [{host: %q, http: {paths: [
		{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}], %s}`, class, host, more)
}

// newCertificate returns a self-signed certificate, and a Secret that has it as
// both tls.crt and ca.crt.
func newCertificate(t testing.TB, hosts ...string) (_ tls.Certificate, members string) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	template := &x509.Certificate{DNSNames: hosts, NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	require.NoError(t, err)
	keyDER, err := x509.MarshalPKCS8PrivateKey(key)
	require.NoError(t, err)
	encode := func(typ string, der []byte) string {
		return base64.StdEncoding.EncodeToString(pem.EncodeToMemory(&pem.Block{Type: typ, Bytes: der}))
	}
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key},
		fmt.Sprintf(`data: {tls.crt: %q, ca.crt: %[1]q, tls.key: %q}`, encode("CERTIFICATE", der), encode("PRIVATE KEY", keyDER))
}
