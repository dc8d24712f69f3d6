package sitehttp_test

// This file tests clients that stall, and the limits on connections and requests.

import (
	"io"
	"net/http"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// floods sends a head, and then bytes until the connection is closed.
func floods(head string) behavior {
	return func(w *wire, _ message) { w.send(head); io.Copy(w, noise(1<<30)) }
}

func TestStalledBodies(t *testing.T) {
	reads := before(func(_ http.ResponseWriter, r *http.Request) int { io.Copy(io.Discard, r.Body); return 403 })
	bothPaths(t, func(rig *testRig) {
		for form, request := range map[string]string{"short": post(length(9)) + "a", "long": post(length(1<<17)) + "a", "chunks": post(chunked) + chunk("a")} {
			for _, tt := range []struct {
				name   string
				opts   sitehttp.Options
				entry  func(*ingress.Entry)
				status string
				after  time.Duration
			}{
				{name: "default", status: "408", after: time.Minute},
				{name: "option", opts: sitehttp.Options{ClientTimeout: time.Hour}, status: "408", after: time.Hour},
				{name: "buffered", entry: func(e *ingress.Entry) { e.BufferRequest = true }, status: "408", after: time.Minute},
				{name: "middleware", opts: sitehttp.Options{Middleware: reads}, status: "403", after: time.Minute},
				{name: "no route", entry: func(e *ingress.Entry) { e.Pattern.Host = "other.test" }, status: "404", after: 5 * time.Second},
				{name: "redirect", entry: func(e *ingress.Entry) { e.Backends, e.Redirect = nil, &ingress.Redirect{Location: "/"} }, status: "302", after: 5 * time.Second},
				{"request timeout", sitehttp.Options{ClientTimeout: -1}, func(e *ingress.Entry) { e.Timeouts.Request = time.Hour }, "504", time.Hour},
			} {
				rig.simulate(form+" "+tt.name, func(rig *testRig) {
					b := rig.backend(echoes)
					e := api(b.addr)
					if tt.entry != nil {
						tt.entry(&e)
					}
					w, start := rig.proxy(tt.opts, e).dial(), time.Now()
					rig.expect(w.do(request), message{"status": tt.status})
					assert.Empty(rig, w.rest())
					assert.WithinRange(rig, time.Now(), start.Add(tt.after), start.Add(tt.after+5*time.Second))
					synctest.Wait()
					assert.Zero(rig, b.open.Load())
				})
			}
		}
		rig.simulate("HTTP2", func(rig *testRig) {
			body, _ := io.Pipe()
			p, start := rig.proxyTo(rig.backend(echoes).addr), time.Now()
			assert.Equal(rig, 408, rig.roundTrip(rig.http2Client(), p.newRequest("POST", body)).StatusCode)
			assert.Equal(rig, time.Minute, time.Since(start))
		})
		rig.simulate("OPTIONS *", func(rig *testRig) {
			w, start := rig.proxyTo(rig.down()).dial(), time.Now()
			rig.expect(w.do(request("OPTIONS *", length(9))+"a"), message{"status": "200"})
			assert.Empty(rig, w.rest())
			assert.LessOrEqual(rig, time.Since(start), 6*time.Second)
		})
		rig.simulate("chunks to an HTTP2 backend are no stream", func(rig *testRig) {
			e := api(rig.server(func(_ http.ResponseWriter, r *http.Request) { io.Copy(io.Discard, r.Body) }))
			e.Backends[0].Protocol, e.Timeouts.Read = ingress.HTTP2, time.Hour
			p := rig.proxy(sitehttp.Options{}, e)
			rig.expect(p.do(post(chunked)+chunk("a")), message{"status": "408"})
			assert.Equal(rig, time.Minute, receive(rig, p.records).Duration)
		})
		rig.simulate("a slow body is not stalled", func(rig *testRig) {
			w := rig.proxyTo(rig.backend(echoes).addr).dial()
			w.send(post(length(9)))
			for range 9 {
				time.Sleep(59 * time.Second)
				w.send("a")
			}
			rig.expect(w.read(), message{"status": "200", "Connection": ""})
		})
	})
}

func TestStalledReaders(t *testing.T) {
	bothPaths(t, func(rig *testRig) {
		for limit, timeouts := range map[time.Duration]ingress.Timeouts{time.Minute: {}, 3 * time.Second: {Request: 3 * time.Second}, 2 * time.Second: {Attempt: 2 * time.Second}} {
			for name, behave := range map[string]behavior{
				"length": floods(response(200, length(1<<30))),
				"stream": floods(response(200)),
				"short":  closesAfter(ok("written after the handler has returned")),
			} {
				run := func(protocol string, stall func(p *proxy) (resume func() error)) {
					rig.simulate(protocol+" "+name+" "+limit.String(), func(rig *testRig) {
						b := rig.backend(behave)
						p := rig.proxy(sitehttp.Options{Timeouts: timeouts}, api(b.addr))
						resume := stall(p)
						time.Sleep(limit + time.Millisecond)
						assert.Zero(rig, b.open.Load())
						assert.Error(rig, resume())
						if rec := receive(rig, p.records); name != "short" {
							assert.ErrorIs(rig, rec.Err, os.ErrDeadlineExceeded)
							assert.Equal(rig, limit, rec.Duration)
						}
					})
				}
				run("HTTP1", func(p *proxy) func() error {
					w := p.dial()
					w.send(get())
					return func() error { _, err := w.in.ReadByte(); return err }
				})
				run("HTTP2", func(p *proxy) func() error {
					client := p.rig.http2Client()
					client.HTTP2 = &http.HTTP2Config{MaxReceiveBufferPerStream: 1}
					res := p.rig.roundTrip(client, p.newRequest("GET", nil))
					return func() error { _, err := io.CopyN(io.Discard, res.Body, 9); return err }
				})
			}
		}
		rig.simulate("WebSocket", func(rig *testRig) {
			p := rig.proxyTo(rig.backend(floods(response(101, webSocket))).addr)
			p.dial().do(get(webSocket))
			assert.Equal(rig, time.Minute, receive(rig, p.records).Duration)
		})
		rig.simulate("WebSocket whose backend does not read", func(rig *testRig) {
			b := rig.backend(func(w *wire, _ message) { w.send(response(101, webSocket)); <-rig.Context().Done() })
			p := rig.proxy(sitehttp.Options{Timeouts: ingress.Timeouts{Write: time.Hour}}, api(b.addr))
			w := p.dial()
			w.do(get(webSocket))
			w.send("a")
			assert.Equal(rig, time.Hour, receive(rig, p.records).Duration)
		})
		rig.simulate("a slow reader is not stalled", func(rig *testRig) {
			w := rig.proxyTo(rig.backend(floods(response(200, length(1<<30)))).addr).dial()
			w.send(get())
			for range 200 {
				time.Sleep(time.Second)
				require.Len(rig, take(w.in, 4096), 4096)
			}
		})
	})
}

// A stream lives as long as either side sends, and ends when both are silent.
func TestOneSidedStreams(t *testing.T) {
	bothPaths(t, func(rig *testRig) {
		for _, sender := range []string{"client", "backend"} {
			for name, framing := range map[string]string{"length": length(1 << 20), "chunks": chunked} {
				rig.simulate(sender+" "+name, func(rig *testRig) {
					p, client, upstream := rig.begin(post(framing))
					go io.Copy(io.Discard, upstream.Conn)
					go client.rest()
					upstream.send(response(200, chunked))
					for range 10 {
						time.Sleep(30 * time.Second)
						map[string]*wire{"client": client, "backend": upstream}[sender].send(chunk("a"))
					}
					assert.Equal(rig, 6*time.Minute, receive(rig, p.records).Duration.Round(time.Second))
				})
			}
		}
		rig.simulate("gRPC may pause for the route's Read timeout", func(rig *testRig) {
			body, _ := io.Pipe()
			addr := rig.server(func(_ http.ResponseWriter, r *http.Request) { io.Copy(io.Discard, r.Body) })
			p := rig.grpcProxy(sitehttp.Options{Timeouts: ingress.Timeouts{Read: time.Hour}}, addr)
			assert.Equal(rig, 408, rig.roundTrip(rig.http2Client(), p.newRequest("POST", body)).StatusCode)
			assert.Equal(rig, time.Hour, receive(rig, p.records).Duration)
		})
	})
}

func TestMaxRequests(t *testing.T) {
	newRig(t).simulate("a WebSocket counts", func(rig *testRig) {
		p := rig.proxy(sitehttp.Options{MaxRequests: 1}, api(rig.backend(echoes).addr))
		socket := p.dial()
		rig.expect(socket.do(get(webSocket)), message{"status": "101"})
		rig.expect(p.do(get()), message{"status": "503", "body": "the proxy is at its capacity\n"})
		assert.ErrorContains(rig, receive(rig, p.records).Err, "MaxRequests")
		socket.Close()
		synctest.Wait()
		rig.expect(p.do(get()), message{"status": "200"})
	})
}

func TestListener(t *testing.T) {
	newRig(t).simulate("MaxConns", func(rig *testRig) {
		p := rig.proxy(sitehttp.Options{MaxConns: 1}, api(rig.backend(echoes).addr))
		for _, request := range []string{get(), get(webSocket), get()} {
			w := p.dial()
			assert.Regexp(rig, "200|101", w.do(request)["status"])
			rig.expect(p.do(get()), message{"end": "broken"})
			w.Close()
			synctest.Wait()
		}
	})
	newRig(t).simulate("Drain answers or refuses each connection", func(rig *testRig) {
		p, served := rig.proxyTo(rig.backend(echoes).addr), make(chan error, 1)
		go func() { served <- p.server.Serve(p.Listener(rig.listen())) }()
		accepted := p.dial()
		drained := p.drain(time.Minute)
		time.Sleep(900 * time.Millisecond)
		_, err := rig.dialContext(rig.Context(), "tcp", p.addr)
		assert.ErrorIs(rig, err, errRefused)
		rig.expect(accepted.do(upload("POST", "aaa")), message{"body": "aaa"})
		assert.NoError(rig, receive(rig, drained))
		assert.ErrorIs(rig, receive(rig, served), http.ErrServerClosed)
	})
}
