package rewritetest

// The client and the upstream on either side of a proxy under test.

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// Echo is the backend for [CheckProxy]. It responds with the host and target of
// the request, as in "shop.example /cart?page=2\n". It can also be the handler
// behind a middleware in the same process.
func Echo(w http.ResponseWriter, r *http.Request) {
	target := r.RequestURI
	if u, err := rewritehttp.URL(r); err == nil {
		target = string(u.AppendTarget(nil))
	}
	w.Header().Set("Content-Type", "text/plain")
	fmt.Fprintln(w, r.Host, target)
}

var defaultPorts = map[string]string{"http": "80", "https": "443"}

// maxResponse leaves room for a path and a query of the default maximum length.
const maxResponse = 5 << 20

// send returns the proxy's outcome for r. A broken connection is an outcome and
// not an error, so that a request that makes a handler panic is shrunk too.
func (c *proxyCheck) send(ctx context.Context, r request) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	dial := new(net.Dialer).DialContext
	if c.proxy.Scheme == "https" {
		config := cmp.Or(c.TLSConfig.Clone(), new(tls.Config))
		config.NextProtos = nil // a client's configuration may offer HTTP/2
		dial = (&tls.Dialer{Config: config}).DialContext
	}
	conn, err := dial(ctx, "tcp", net.JoinHostPort(c.proxy.Hostname(), cmp.Or(c.proxy.Port(), defaultPorts[c.proxy.Scheme])))
	if err != nil {
		return "", err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()

	status, body, err := exchange(conn, r)
	if err != nil {
		return "no valid response: " + err.Error(), ctx.Err()
	}
	if status != http.StatusOK {
		return answered(status), nil
	}
	host, target, _ := strings.Cut(strings.TrimSuffix(body, "\n"), " ")
	if !strings.HasPrefix(target, "/") {
		return "status 200, but not from rewritetest.Echo", nil
	}
	return c.forwarded(host, target), nil
}

// exchange writes the request itself, because http.Client would escape the target.
func exchange(conn net.Conn, r request) (status int, body string, err error) {
	if _, err := fmt.Fprintf(conn, "GET %s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n", r.target, r.host); err != nil {
		return 0, "", err
	}
	reader := bufio.NewReader(io.LimitReader(conn, maxResponse))
	for {
		res, err := http.ReadResponse(reader, nil)
		if err != nil {
			return 0, "", err
		}
		if res.StatusCode >= http.StatusOK {
			text, err := io.ReadAll(res.Body)
			return res.StatusCode, string(text), err
		}
	}
}
