package testcluster

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strconv"
	"strings"

	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// podNetwork holds the addresses of backends. The API server refuses loopback
// addresses in EndpointSlices, so they are taken from a documentation range.
var podNetwork = netip.MustParsePrefix("192.0.2.0/24")

// Dial connects to a [Backend]: it maps an address in 192.0.2.0/24 to the same
// port on loopback, and refuses all other addresses and all names.
func Dial(ctx context.Context, network, addr string) (net.Conn, error) {
	target, err := netip.ParseAddrPort(addr)
	if err != nil || !podNetwork.Contains(target.Addr()) {
		return nil, &net.OpError{Op: "dial", Net: network, Err: fmt.Errorf("%s is outside of the test cluster's network, %s", addr, podNetwork)}
	}
	return new(net.Dialer).DialContext(ctx, network, fmt.Sprintf("127.0.0.1:%d", target.Port()))
}

// A Backend stands in for a pod. It serves HTTP/1 and unencrypted HTTP/2.
type Backend struct {
	Name     string
	IP       string // reachable through Dial
	Port     int
	NotReady bool // read by Cluster.SetService

	server *httptest.Server
}

// An Echo describes the request that a backend received.
type Echo struct {
	Backend, Method, Host, Target string
	Header                        http.Header
}

// NewBackend starts a backend. If h is nil, it answers with an [Echo] in JSON.
func NewBackend(name string, h http.Handler) *Backend {
	if h == nil {
		h = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			encoder := json.NewEncoder(w)
			encoder.SetEscapeHTML(false)
			encoder.Encode(Echo{name, r.Method, r.Host, r.RequestURI, r.Header})
		})
	}
	server := httptest.NewUnstartedServer(h)
	server.Config.Protocols = new(http.Protocols)
	server.Config.Protocols.SetHTTP1(true)
	server.Config.Protocols.SetUnencryptedHTTP2(true)
	server.Start()
	port := server.Listener.Addr().(*net.TCPAddr).Port
	return &Backend{Name: name, IP: fmt.Sprintf("192.0.2.%d", 1+port%254), Port: port, server: server}
}

// Addr returns the address to pass to [Dial].
func (b *Backend) Addr() string { return net.JoinHostPort(b.IP, strconv.Itoa(b.Port)) }

// Close stops the backend after its requests have been answered.
func (b *Backend) Close() { b.server.Close() }

const serviceTemplate = `
apiVersion: v1
kind: Service
metadata: {name: %q}
spec:
  ports: [{name: http, port: 80, targetPort: web}]
`

const sliceTemplate = `---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: %q
  labels: {kubernetes.io/service-name: %q}
addressType: IPv4
ports: [{name: http, port: %d}]
endpoints: [{addresses: [%q], conditions: {ready: %t}}]
`

// SetService creates or updates a Service whose port 80, named "http", leads to
// the backends. Each has its own EndpointSlice, as pods do when they give a named
// target port different numbers. New backends are added before old ones go.
func (c *Cluster) SetService(ctx context.Context, namespace, name string, backends ...*Backend) error {
	var manifests strings.Builder
	fmt.Fprintf(&manifests, serviceTemplate, name)
	stale := metav1.ListOptions{LabelSelector: discoveryv1.LabelServiceName + "=" + name, FieldSelector: "metadata.namespace=" + namespace}
	for _, b := range backends {
		slice := fmt.Sprintf("%s-%d", name, b.Port)
		fmt.Fprintf(&manifests, sliceTemplate, slice, name, b.Port, b.IP, !b.NotReady)
		stale.FieldSelector += ",metadata.name!=" + slice
	}
	if err := c.Apply(ctx, namespace, manifests.String()); err != nil {
		return err
	}
	return c.Client.DiscoveryV1().EndpointSlices(namespace).DeleteCollection(ctx, metav1.DeleteOptions{}, stale)
}
