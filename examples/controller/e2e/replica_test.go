package e2e

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/readdress/readdress/examples/controller/internal/testcluster"
)

// A replica is a running controller, with a client that sends all requests to it.
type replica struct {
	*testcluster.Process
	t          *testing.T
	kubeconfig string
	ports      map[string]string // the listening address for each port of a URL
	transport  *http.Transport
}

const (
	admin       = "http://admin:8081"
	gatewayPort = "9443"
)

// start starts a replica with further arguments, and waits until it is ready.
func start(t *testing.T, args ...string) *replica {
	t.Helper()
	r := launch(t, args...)
	r.await("200", admin+"/readyz")
	return r
}

func launch(t *testing.T, args ...string) *replica {
	t.Helper()
	return launchAs(t, kubeconfig, deployment(t), args...)
}

// launchAs starts a replica of a Deployment.
func launchAs(t *testing.T, kubeconfig string, d *appsv1.Deployment, args ...string) *replica {
	t.Helper()
	addrs := testcluster.FreeAddrs(4)
	r := &replica{t: t, kubeconfig: kubeconfig, ports: map[string]string{"80": addrs[0], "443": addrs[1], "8081": addrs[2], gatewayPort: addrs[3]}}
	r.transport = &http.Transport{
		DialContext: func(ctx context.Context, network, addr string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, r.ports[portOf(addr)])
		},
		TLSClientConfig:       &tls.Config{InsecureSkipVerify: true}, // tests look at the certificate themselves
		MaxIdleConnsPerHost:   loadClients,
		ResponseHeaderTimeout: patience,
	}
	all := append([]string{"replica"}, d.Spec.Template.Spec.Containers[0].Args...)
	all = append(all, "-kubeconfig", kubeconfig, "-shutdown-delay=0",
		"-http", addrs[0], "-https", addrs[1], "-admin", addrs[2], "-gateway-port", portOf(addrs[3]))
	self, err := os.Executable()
	require.NoError(t, err)
	r.Process, err = testcluster.StartProcess(filepath.Join(t.TempDir(), "log"), self, append(all, args...)...)
	require.NoError(t, err)
	t.Cleanup(func() {
		r.Stop()
		r.transport.CloseIdleConnections()
		// The next test need not wait for the Lease, if there is one, to expire.
		_ = cluster.Client.CoordinationV1().Leases(own).Delete(context.Background(), own, metav1.DeleteOptions{})
		assert.NotRegexp(t, "panic|DATA RACE", r.Log())
		if t.Failed() {
			t.Log(r.Log())
		}
	})
	return r
}

func portOf(addr string) string { return addr[strings.LastIndexByte(addr, ':')+1:] }

// An answer is a response, or the error in its place.
type answer struct {
	*http.Response
	err  error
	body string
	echo testcluster.Echo
}

// String returns the status, followed by the backend and the target that it got, or
// by the Location.
func (a answer) String() string {
	if a.err != nil {
		return a.err.Error()
	}
	return strings.Join(strings.Fields(fmt.Sprintln(a.StatusCode, a.echo.Backend, a.echo.Target, a.Header.Get("Location"))), " ")
}

// send sends a request with header lines such as "Cookie: a=1".
func (r *replica) send(method, url string, header ...string) (a answer) {
	req, err := http.NewRequestWithContext(r.t.Context(), method, url, nil)
	if err != nil {
		return answer{err: err}
	}
	for _, line := range header {
		name, value, _ := strings.Cut(line, ": ")
		req.Header.Add(name, value)
	}
	a.Response, a.err = r.transport.RoundTrip(req)
	if a.err != nil {
		return a
	}
	defer a.Body.Close()
	body, err := io.ReadAll(a.Body)
	a.body, a.err = string(body), err
	_ = json.Unmarshal(body, &a.echo) // not every answer comes from a backend
	return a
}

// expect checks the answer to one GET request.
func (r *replica) expect(want, url string, header ...string) answer {
	r.t.Helper()
	a := r.send("GET", url, header...)
	require.NoError(r.t, a.err, url)
	assert.Equal(r.t, want, a.String(), "%s %q", url, header)
	return a
}

// await repeats a GET request until a change has taken effect.
func (r *replica) await(want, url string, header ...string) {
	r.t.Helper()
	await(r.t, want, func() string { return r.send("GET", url, header...).String() }, url)
}

// awaitCertificate waits until a new connection gets the certificate of this name.
func (r *replica) awaitCertificate(want, url string) {
	r.t.Helper()
	await(r.t, want, func() string {
		r.transport.CloseIdleConnections()
		if a := r.send("GET", url); a.err == nil {
			return a.TLS.PeerCertificates[0].Subject.CommonName
		}
		return "none"
	}, url)
}

// metric returns the value of a series, or -1 if there is none.
func (r *replica) metric(series string) int {
	r.t.Helper()
	for line := range strings.Lines(r.expect("200", admin+"/metrics").body) {
		if text, ok := strings.CutPrefix(line, "readdress_"+series+" "); ok {
			value, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
			require.NoError(r.t, err)
			return int(value)
		}
	}
	return -1
}

func (r *replica) awaitMetric(want int, series string) {
	r.t.Helper()
	await(r.t, want, func() int { return r.metric(series) }, series)
}

func (r *replica) awaitLog(text string) {
	r.t.Helper()
	await(r.t, true, func() bool { return strings.Contains(r.Log(), text) }, "the log lacks "+text)
}
