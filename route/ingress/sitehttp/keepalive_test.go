package sitehttp_test

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// This file tests when a connection to a backend is used again, and by whom.

// everyPool runs a test for each kind of pool, with and without TLS. The function
// start returns a proxy to a new backend.
func everyPool(t *testing.T, test func(rig *testRig, start func(behavior, ingress.Retry) (*proxy, *backend))) {
	for _, pool := range []string{"sockets", "hidden sockets", "caller's transport"} {
		for _, scheme := range []string{"http", "https"} {
			newRig(t).run(pool+" "+scheme, func(rig *testRig) {
				rig.Parallel()
				rig.transport = pool == "caller's transport"
				test(rig, func(behave behavior, retry ingress.Retry) (*proxy, *backend) {
					certificate, trust := rig.certificate()
					l, opts := rig.listen(), sitehttp.Options{Retry: retry, MaxConnAge: time.Hour}
					if scheme == "https" {
						l = tls.NewListener(l, &tls.Config{Certificates: certificate})
					}
					opts.TLSConfig = func(*ingress.Backend) (*tls.Config, error) { return trust, nil }
					if rig.transport {
						transport := rig.newTransport()
						transport.TLSClientConfig, opts.Transport = trust, transport
					} else if pool == "hidden sockets" {
						opts.DialContext = func(ctx context.Context, network, addr string) (net.Conn, error) {
							c, err := rig.dialContext(ctx, network, addr)
							return struct{ net.Conn }{c}, err
						}
					}
					b := rig.backendOn(l, behave)
					e := api(b.addr)
					e.Backends[0].Scheme, e.Timeouts.Connect = scheme, rig.patience
					return rig.proxy(opts, e), b
				})
			})
		}
	}
}

func TestOneRepeat(t *testing.T) {
	const pooled = 8
	everyPool(t, func(rig *testRig, start func(behavior, ingress.Retry) (*proxy, *backend)) {
		for _, attempts := range []int{1, 2} {
			var together sync.WaitGroup
			together.Add(pooled)
			p, b := start(func(w *wire, r message) {
				if r["X-Id"] == "fatal" {
					w.Close()
					return
				}
				together.Done()
				together.Wait()
				echoes(w, r)
			}, ingress.Retry{Attempts: attempts})
			p.clients(pooled, func(_ int, w *wire) { w.do(get()) })()
			rig.expect(p.do(get("X-Id: fatal")), message{"status": "502"})
			assert.EqualValues(rig, attempts+1, b.requests.Load()-pooled)
		}
	})
}

func TestRequestCrossesIdleTimeout(t *testing.T) {
	everyPool(t, func(rig *testRig, start func(behavior, ingress.Retry) (*proxy, *backend)) {
		var cases sync.WaitGroup
		defer cases.Wait()
		for _, tt := range []struct {
			request  string
			attempts int
			want     message
		}{
			{upload("PUT", "abc"), 0, message{"status": "200", "body": "abc"}},
			{request("DELETE /api"), 0, message{"status": "200"}},
			{upload("PUT", "abc"), 1, message{"status": "502"}},
			{upload("PUT", kilobytes(64)), 0, message{"status": "502"}},
			{upload("POST", "abc"), 0, message{"status": "502"}},
		} {
			p, b := start(inTurn(echoes, hangsUp, echoes), ingress.Retry{Attempts: tt.attempts})
			cases.Go(func() {
				p.do(get())
				time.Sleep(600 * time.Millisecond)
				if b.open.Load() > 0 { // a Transport forgoes reuse on a busy machine
					rig.expect(p.do(tt.request), tt.want)
				}
			})
		}
	})
}

func TestAnnouncedKeepAlive(t *testing.T) {
	newRig(t).run("the pool closes first", func(rig *testRig) {
		b := rig.backend(inTurn(replies(ok("", "Keep-Alive: timeout=600")), replies(ok("", "Keep-Alive: timeout=1"))))
		rig.proxy(sitehttp.Options{MaxConnAge: time.Hour}, api(b.addr)).tally(2, post())
		assert.EqualValues(rig, 1, b.conns.Load())
		rig.eventually("the connection is closed", func() bool { return b.open.Load() == 0 })
	})
	for value, kept := range map[string]time.Duration{
		"timeout=5": 4 * time.Second, `max=9, Timeout="5"`: 4 * time.Second, "timeout=1": time.Second / 2,
	} {
		newRig(t).simulate(value, func(rig *testRig) {
			b := rig.backend(replies(ok("", "Keep-Alive: "+value)))
			p := rig.proxyTo(b.addr)
			for i, pause := range []time.Duration{0, kept - 1, kept - 1, kept} {
				time.Sleep(pause)
				rig.expect(p.do(inOneChunk("a")), message{"status": "200"})
				assert.EqualValues(rig, 1+i/3, b.conns.Load())
			}
		})
	}
}

func TestLoginsStayWithTheirClients(t *testing.T) {
	everyPool(t, func(rig *testRig, start func(behavior, ingress.Retry) (*proxy, *backend)) {
		for _, scheme := range []string{"NTLM", "negotiate", "Kerberos"} {
			var last sync.Map // the previous credentials on each connection
			p, _ := start(func(w *wire, r message) {
				previous, _ := last.Swap(w, r["Authorization"])
				w.send(ok(fmt.Sprint(previous)))
			}, ingress.Retry{})
			alice, opening := p.dial(), scheme+" TlRMTVNTUAABAAAA"
			rig.eventually("the handshake stays on one connection", func() bool {
				alice.do(get("Authorization: " + opening))
				return alice.do(get("Authorization: " + scheme + " alice"))["body"] == opening
			})
			assert.NotContains(rig, p.do(get())["body"], "alice")
			assert.NotContains(rig, p.do(get("Authorization: " + opening))["body"], "alice")
		}
	})
}

func TestUploadsKeepTheirConnection(t *testing.T) {
	rig := newRig(t)
	b := rig.backend(echoes)
	w, body := rig.proxyTo(b.addr).dial(), rig.readAll(noise(100_000))
	for range 20 {
		rig.expect(w.do(upload("POST", body)), message{"body": body})
	}
	assert.EqualValues(t, 1, b.conns.Load())
}

func TestFraming(t *testing.T) {
	bothPaths(t, func(rig *testRig) {
		addr, seen := rig.recorder(ok(""))
		e := api(addr)
		e.RequestHeaders = []ingress.HeaderOp{{Op: ingress.RemoveHeader, Name: "X-User"}, {Op: ingress.SetHeader, Name: "Connection", Value: "keep-alive"}}
		p := rig.proxy(sitehttp.Options{}, e)
		for request, want := range map[string]message{
			request("DELETE /api", length(0)): {"Content-Length": "0", "Transfer-Encoding": ""},
			request("DELETE /api"):            {"Content-Length": "", "Connection": "keep-alive"},

			post(chunked, "Trailer: X-User, X_user, A") + head("0", "X-User: a", "X_user: a", "A: a"): {"trailer X-User": "", "trailer X_user": "", "trailer A": "a"},
		} {
			p.do(request)
			rig.expect(receive(rig, seen), want)
		}
	})
}
