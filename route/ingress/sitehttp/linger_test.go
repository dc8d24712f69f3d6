package sitehttp_test

// This file tests how the connections of clients end.

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"runtime"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

func TestRefusalsReachClientsThatSendFirst(t *testing.T) {
	t.Parallel()
	body := kilobytes(8 << 10)
	for status, change := range map[string]func(*sitehttp.Options, *ingress.Entry){
		"413": func(_ *sitehttp.Options, e *ingress.Entry) { e.MaxBodySize = 1 },
		"401": func(o *sitehttp.Options, _ *ingress.Entry) {
			o.Middleware = before(func(http.ResponseWriter, *http.Request) int { return 401 })
		},
		"507": func(o *sitehttp.Options, e *ingress.Entry) {
			o.Buffers.Dir, e.BufferRequest = t.TempDir()+"/absent", true
		},
		"403": func(*sitehttp.Options, *ingress.Entry) {}, // the backend's
	} {
		newRig(t).run(status, func(rig *testRig) {
			rig.Parallel()
			backend := staysSilent
			if status == "403" {
				backend = func(w *wire, _ message) { w.send(response(403, length(0))); w.rest() }
			}
			opts, e := sitehttp.Options{}, api(rig.backend(backend).addr)
			change(&opts, &e)
			p := rig.proxy(opts, e)
			for _, request := range []string{upload("POST", body), upload("POST", body, "Connection: close"), inOneChunk(body)} {
				w := p.dial()
				w.Conn.(*net.TCPConn).SetWriteBuffer(64 << 10)
				_, err := io.WriteString(w, request)
				require.NoError(rig, err)
				rig.expect(w.read(), message{"status": status})
				w.Close()
			}
			rig.eventually("the connections are closed", func() bool { return p.InUse()[1] == 0 })
		})
	}
}

// dialNarrowly returns a connection whose system takes little at a time, so that the end of a
// response is still in the proxy's socket when the server closes that.
func (rig *testRig) dialNarrowly(addr string) *wire {
	w := rig.dial(addr)
	w.Conn.(*net.TCPConn).SetReadBuffer(64 << 10)
	return w
}

// An opaqueListener hides all that its connections can do beyond net.Conn.
type opaqueListener struct{ net.Listener }

func (l opaqueListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	return struct{ net.Conn }{c}, err
}

func TestHeavyInputBehindARequestCutsNoResponse(t *testing.T) {
	optin.Heavy.Require(t)
	t.Parallel()
	body := kilobytes(1 << 10)
	start := func(rig *testRig) *proxy { return rig.proxyTo(rig.backend(replies(ok(body))).addr) }
	for name, more := range map[string]string{"a blank line": "\r\n", "a request": get(), "an upload": upload("POST", kilobytes(40))} {
		newRig(t).run(name+" during the response", func(rig *testRig) {
			w := rig.dialNarrowly(start(rig).addr)
			w.send(get("Connection: close"))
			got := w.readHead()
			w.send(more)
			time.Sleep(50 * time.Millisecond)
			rig.expect(w.readBody(got), message{"body": body})
			assert.Empty(rig, w.rest())
		})
		newRig(t).run(name+" after the server has closed", func(rig *testRig) {
			if runtime.GOOS != "linux" {
				rig.Skip("only Linux says what a client has yet to receive")
			}
			p := start(rig)
			w := rig.dialNarrowly(p.addr)
			w.send(get("Connection: close"))
			got := w.readHead()
			first := take(w.in, len(body)/2)
			time.Sleep(200 * time.Millisecond)
			w.send(more)
			assert.Len(rig, first+w.rest(), len(body))
			rig.expect(got, message{"status": "200"})
		})
	}
	newRig(t).run("a request during Drain", func(rig *testRig) {
		p := start(rig)
		w := rig.dialNarrowly(p.addr)
		w.send(get())
		got := w.readHead()
		drained := p.drain(rig.patience)
		time.Sleep(1200 * time.Millisecond)
		w.send(get())
		rig.expect(w.readBody(got), message{"body": body})
		w.Close()
		assert.NoError(rig, receive(rig, drained))
	})
	newRig(t).run("a connection that cannot be half closed ends without delay", func(rig *testRig) {
		p, l := rig.proxyTo(rig.named("abc")), rig.listen()
		go p.server.Serve(p.Listener(opaqueListener{l}))
		w := rig.dial(l.Addr().String())
		rig.expect(w.do(get("Connection: close")), message{"body": "abc"})
		w.SetDeadline(time.Now().Add(4 * time.Second)) // less than a connection may linger
		assert.Empty(rig, w.rest())
	})
}

func TestFailureTakesNothingThatWasSent(t *testing.T) {
	t.Parallel()
	body := kilobytes(1 << 10)
	begun := response(200, length(2*len(body))) + body
	newRig(t).run("of its own response", func(rig *testRig) {
		p := rig.proxyTo(rig.backend(closesAfter(begun)).addr)
		w := rig.dialNarrowly(p.addr)
		w.send(get())
		time.Sleep(100 * time.Millisecond)
		rig.expect(w.read(), message{"body": body, "end": "broken"})
	})
	newRig(t).run("of the response before it", func(rig *testRig) {
		p := rig.proxyTo(rig.backend(inTurn(replies(ok(body)), closesAfter(response(200, chunked)))).addr)
		w := rig.dialNarrowly(p.addr)
		w.send(get() + get())
		time.Sleep(100 * time.Millisecond)
		rig.expect(w.read(), message{"body": body})
		rig.expect(w.read(), message{"end": "broken"})
	})
}

func TestSilentClientDoesNotLinger(t *testing.T) {
	t.Parallel()
	rig := newRig(t)
	p := rig.proxyTo(rig.named("abc"))
	rig.expect(p.dial().do(get()), message{"body": "abc"})
	assert.NoError(t, receive(rig, p.drain(4*time.Second)), "the client has everything, and only ignores the end")
}

func TestIncompleteResponsesAreVisiblyCut(t *testing.T) {
	t.Parallel()
	begun := response(200, chunked) + chunk("abc")
	panics := func(*site.Route, http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			io.WriteString(w, "abc")
			http.NewResponseController(w).Flush()
			panic(http.ErrAbortHandler)
		})
	}
	causes := []struct {
		name    string
		backend behavior
		opts    sitehttp.Options
		drains  bool
		stalls  bool
	}{
		{name: "the backend fails", backend: closesAfter(begun)},
		{name: "the backend stalls", backend: replies(begun), opts: sitehttp.Options{Timeouts: ingress.Timeouts{Read: 50 * time.Millisecond}}},
		{name: "the client stalls", backend: floods(response(200)), opts: sitehttp.Options{ClientTimeout: 50 * time.Millisecond}, stalls: true},
		{name: "middleware panics", backend: staysSilent, opts: sitehttp.Options{Middleware: panics}},
		{name: "Drain gives up", backend: replies(begun), drains: true},
	}
	certificate, trust := newRig(t).certificate()
	trust.ServerName = "example.com"
	for _, cause := range causes {
		for _, way := range []struct {
			name, proto               string
			secure, listener, wrapped bool
		}{
			{name: "HTTP 1.0", proto: "HTTP/1.0", listener: true},
			{name: "HTTP 1.0 over TLS", proto: "HTTP/1.0", secure: true, listener: true},
			{name: "HTTP 1.0 without the Listener", proto: "HTTP/1.0"},
			{name: "HTTP 1.0 over TLS without the Listener", proto: "HTTP/1.0", secure: true},
			{name: "HTTP 1.0 through a wrapper", proto: "HTTP/1.0", listener: true, wrapped: true},
			{name: "HTTP 1.0 over TLS through a wrapper", proto: "HTTP/1.0", secure: true, listener: true, wrapped: true},
			{name: "HTTP 1.1", proto: "HTTP/1.1", listener: true},
		} {
			if cause.stalls && way.secure {
				continue // crypto/tls takes five seconds to close; see TestStalledHTTP10ClientOverTLS
			}
			newRig(t).run(cause.name+"/"+way.name, func(rig *testRig) {
				p, l := rig.proxy(cause.opts, api(rig.backend(cause.backend).addr)), rig.listen()
				w := rig.dial(l.Addr().String())
				if way.listener {
					l = p.Listener(l)
				}
				if way.wrapped {
					l = opaqueListener{l}
				}
				if way.secure {
					l, w = tls.NewListener(l, &tls.Config{Certificates: certificate}), newWire(tls.Client(w.Conn, trust))
				}
				go p.server.Serve(l)
				w.send(head("GET /api "+way.proto, "Host: site.test"))
				got := w.readHead()
				rig.expect(got, message{"status": "200"})
				if cause.drains {
					_, err := w.in.Peek(len("abc")) // the head can arrive before the body
					assert.NoError(rig, err)
					assert.ErrorIs(rig, receive(rig, p.drain(time.Millisecond)), context.DeadlineExceeded)
				}
				receive(rig, p.records)
				if way.proto == "HTTP/1.0" || cause.stalls {
					_, err := io.Copy(io.Discard, w.in)
					assert.ErrorIs(rig, err, connectionReset())
				} else {
					rig.expect(w.readBody(got), message{"body": "abc", "end": "broken"})
				}
				rig.eventually("the connection is given back", func() bool { return p.InUse()[1] == 0 })
			})
		}
	}
}

// connectionReset returns the error of a read whose peer has reset the connection.
func connectionReset() syscall.Errno {
	if runtime.GOOS == "windows" {
		return 10054 // WSAECONNRESET, which package syscall has only there
	}
	return syscall.ECONNRESET
}

func TestStalledHTTP10ClientOverTLS(t *testing.T) {
	t.Parallel()
	rig, body := newRig(t), kilobytes(32<<10)
	certificate, trust := rig.certificate()
	trust.ServerName = "example.com"
	p := rig.proxy(sitehttp.Options{ClientTimeout: 50 * time.Millisecond}, api(rig.backend(closesAfter(response(200)+body)).addr))
	w := newWire(tls.Client(rig.dial(p.serveTLS(certificate)).Conn, trust))
	w.send(head("GET /api HTTP/1.0", "Host: site.test"))
	got := w.readHead()
	time.Sleep(500 * time.Millisecond)
	w.readBody(got)
	assert.True(t, got["end"] == "broken" || got["body"] == body, "%d bytes pass for the whole", len(got["body"]))
}
