package conformance

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/url"
	"sync"

	"golang.org/x/net/websocket"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/gateway-api/conformance/utils/config"
	"sigs.k8s.io/gateway-api/conformance/utils/roundtripper"

	"github.com/readdress/readdress/examples/controller/internal/testcluster"
)

// A network stands in for the pod network and kube-proxy. It maps the addresses
// of pods and Gateways to loopback, and refuses all others.
type network struct {
	cluster   *testcluster.Cluster
	logs      logs
	pods      sync.Map // from a pod's IP and port to the address of its Backend
	listeners sync.Map // from the controller's ":port" to a loopback address
}

// listen opens a port of the controller's pod.
func (n *network) listen(network, addr string) (net.Listener, error) {
	l, err := net.Listen(network, "127.0.0.1:0")
	if err == nil {
		n.listeners.Store(addr, l.Addr().String())
	}
	return l, err
}

func (n *network) dialPod(ctx context.Context, network, addr string) (net.Conn, error) {
	backend, ok := n.pods.Load(addr)
	if !ok {
		return nil, fmt.Errorf("no pod listens on %s", addr)
	}
	return testcluster.Dial(ctx, network, backend.(string))
}

// resolve follows a Gateway's address through its Service to the controller.
func (n *network) resolve(ctx context.Context, addr string) (string, error) {
	services, err := n.cluster.Client.CoreV1().Services("readdress").List(ctx, metav1.ListOptions{ResourceVersion: "0"})
	if err != nil {
		return "", err
	}
	for _, s := range services.Items {
		for _, port := range s.Spec.Ports {
			listener, ok := n.listeners.Load(":" + port.TargetPort.String())
			if ok && addr == fmt.Sprintf("%s:%d", s.Spec.ClusterIP, port.Port) {
				return listener.(string), nil
			}
		}
	}
	return "", fmt.Errorf("no Gateway listens on %s", addr)
}

func (n *network) dialGateway(ctx context.Context, network, addr string) (net.Conn, error) {
	listener, err := n.resolve(ctx, addr)
	if err != nil {
		return nil, err
	}
	return new(net.Dialer).DialContext(ctx, network, listener)
}

// CaptureRoundTrip sends a request of the suite with the suite's own client.
func (n *network) CaptureRoundTrip(r roundtripper.Request) (*roundtripper.CapturedRequest, *roundtripper.CapturedResponse, error) {
	// For HTTP/2, that client ignores CustomDialContext.
	if r.Protocol == roundtripper.H2Protocol || r.Protocol == roundtripper.H2CPriorKnowledgeProtocol {
		listener, err := n.resolve(context.Background(), hostPort(&r.URL))
		if err != nil {
			return nil, nil, err
		}
		r.Host = cmp.Or(r.Host, r.URL.Host)
		r.URL.Host = listener
		r.UnfollowRedirect = true
	}
	client := roundtripper.DefaultRoundTripper{TimeoutConfig: config.DefaultTimeoutConfig(), CustomDialContext: n.dialGateway}
	return client.CaptureRoundTrip(r)
}

// Dial opens a WebSocket for the suite.
func (n *network) Dial(url, protocol, origin string) (*websocket.Conn, error) {
	config, err := websocket.NewConfig(url, origin)
	if err != nil {
		return nil, err
	}
	if protocol != "" {
		config.Protocol = []string{protocol}
	}
	conn, err := n.dialGateway(context.Background(), "tcp", hostPort(config.Location))
	if err != nil {
		return nil, err
	}
	ws, err := websocket.NewClient(config, conn)
	if err != nil {
		conn.Close()
	}
	return ws, err
}

func hostPort(u *url.URL) string {
	port := "80"
	if u.Scheme == "https" {
		port = "443"
	}
	return net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), port))
}
