package front

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"testing"
	"testing/iotest"
	"time"

	"github.com/pires/go-proxyproto"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// start starts a server that answers with the client's address.
func start(t *testing.T, s Settings, start func(*httptest.Server)) (*httptest.Server, *Listener) {
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.RemoteAddr) }))
	l := NewListener(server.Listener, func() Settings { return s })
	server.Listener, server.Config.ErrorLog = l, log.New(io.Discard, "", 0)
	start(server)
	t.Cleanup(server.Close)
	return server, l
}

func dial(t *testing.T, l net.Listener) net.Conn {
	conn, err := net.Dial("tcp", l.Addr().String())
	require.NoError(t, err)
	t.Cleanup(func() { conn.Close() })
	return conn
}

// ask returns the body of the response to a request, or the error.
func ask(conn net.Conn, preamble string) string {
	fmt.Fprint(conn, preamble, "GET / HTTP/1.1\r\nHost: h\r\n\r\n")
	res, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		return "error: " + err.Error()
	}
	body, _ := io.ReadAll(res.Body)
	return string(body)
}

func TestProxyProtocol(t *testing.T) {
	const line = "PROXY TCP4 198.51.100.7 192.0.2.1 4000 80\r\n"
	client := &net.TCPAddr{IP: net.ParseIP("2001:db8::7"), Port: 4000}
	binary, err := proxyproto.HeaderProxyFromAddrs(2, client, client).Format()
	require.NoError(t, err)
	for _, c := range []struct{ trusted, preamble, want string }{
		{"127.0.0.0/8", line, "198.51.100.7:4000"},
		{"127.0.0.0/8", string(binary), client.String()},
		{"127.0.0.0/8", "PROXY UNKNOWN\r\n", "127.0.0.1:"},
		{"127.0.0.0/8", "PROXY TCP4 x\r\n", "error"},
		{"127.0.0.0/8", "", "error"},
		{"10.0.0.0/8", line, "127.0.0.1:"},
		{"10.0.0.0/8", "", "error"},
	} {
		_, l := start(t, Settings{ProxyTimeout: time.Hour, Proxies: []netip.Prefix{netip.MustParsePrefix(c.trusted)}}, (*httptest.Server).Start)
		dial(t, l) // a silent client holds up no other
		assert.Contains(t, ask(dial(t, l), c.preamble), c.want, "%q", c)
	}
}

// A trickle sends one byte at a time.
type trickle struct{ net.Conn }

func (c trickle) Write(p []byte) (int, error) {
	n, err := io.Copy(c.Conn, iotest.OneByteReader(bytes.NewReader(p)))
	return int(n), err
}

func TestPassthrough(t *testing.T) {
	pod := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "pod") }))
	defer pod.Close()
	server, l := start(t, Settings{Passthrough: func(_ context.Context, name string, _ netip.Addr) (net.Conn, error) {
		if name != "pod.example" {
			return nil, nil
		}
		return net.Dial("tcp", pod.Listener.Addr().String())
	}}, (*httptest.Server).StartTLS)
	connect := func(name string) net.Conn {
		return tls.Client(trickle{dial(t, l)}, &tls.Config{ServerName: name, InsecureSkipVerify: true})
	}
	assert.Contains(t, ask(connect("other.example"), ""), "127.0.0.1:")
	assert.Contains(t, ask(dial(t, l), ""), "HTTP request to an HTTPS server")
	tunnel := connect("pod.example")
	assert.Equal(t, "pod", ask(tunnel, ""))

	server.Config.Close()
	assert.Equal(t, "pod", ask(tunnel, ""), "only Drain ends a tunnel")
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	l.Drain(ctx)
	_, err := tunnel.Read(make([]byte, 1))
	assert.Error(t, err)
}
