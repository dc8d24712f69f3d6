package sitehttp_test

// This file tests backends that are slow, broken or down.

import (
	"cmp"
	"context"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// drips sends a response in pieces, with a pause before each.
func drips(pause time.Duration, pieces ...string) behavior {
	return func(w *wire, r message) {
		w.readBody(r)
		for _, piece := range pieces {
			time.Sleep(pause)
			w.send(piece)
		}
	}
}

func TestTimeouts(t *testing.T) {
	type timeouts = ingress.Timeouts
	const s = time.Second
	timedOut, broken, whole := message{"status": "504"}, message{"end": "broken"}, message{"body": "abc"}
	slow := drips(2*s, response(200, length(3)), "a", "b", "c")
	neverReads := func(*wire, message) { time.Sleep(time.Hour) }
	large := upload("POST", kilobytes(256))
	tests := []struct {
		name          string
		option, entry timeouts
		request       string   // by default a GET
		backend       behavior // nil if connecting hangs
		want          message
		after         time.Duration
	}{
		{name: "default connect", want: timedOut, after: 5 * s},
		{name: "default read", backend: staysSilent, want: timedOut, after: 60 * s},
		{name: "default write", request: large, backend: neverReads, want: timedOut, after: 60 * s},
		{name: "connect", entry: timeouts{Connect: 2 * s}, want: timedOut, after: 2 * s},
		{name: "connect ends with the connection", entry: timeouts{Connect: s}, backend: slow, want: whole, after: 8 * s},
		{name: "write", entry: timeouts{Write: 3 * s}, request: large, backend: neverReads, want: timedOut, after: 3 * s},
		{name: "write ends with the request", entry: timeouts{Write: s}, request: large, backend: slow, want: whole, after: 8 * s},
		{name: "read", entry: timeouts{Read: 3 * s}, backend: staysSilent, want: timedOut, after: 3 * s},
		{name: "read after an upload", entry: timeouts{Read: 3 * s}, request: large, backend: staysSilent, want: timedOut, after: 3 * s},
		{name: "read in the body", entry: timeouts{Read: 3 * s}, backend: replies(response(200, length(3)) + "a"), want: broken, after: 3 * s},
		{name: "read restarts with each piece", entry: timeouts{Read: 3 * s}, backend: slow, want: whole, after: 8 * s},
		{name: "attempt", entry: timeouts{Attempt: 3 * s}, backend: staysSilent, want: timedOut, after: 3 * s},
		{name: "attempt in the body", entry: timeouts{Attempt: 5 * s}, backend: slow, want: broken, after: 5 * s},
		{name: "request", entry: timeouts{Request: 3 * s}, backend: staysSilent, want: timedOut, after: 3 * s},
		{name: "request while connecting", entry: timeouts{Request: 3 * s}, want: timedOut, after: 3 * s},
		{name: "request in the body", entry: timeouts{Request: 5 * s}, backend: slow, want: broken, after: 5 * s},
		{name: "option", option: timeouts{Read: 7 * s}, entry: timeouts{Connect: s}, backend: staysSilent, want: timedOut, after: 7 * s},
		{name: "entry overrides option", option: timeouts{Read: s}, entry: timeouts{Read: 90 * s}, backend: staysSilent, want: timedOut, after: 90 * s},
		{name: "turned off", entry: timeouts{Read: ingress.NoTimeout}, backend: drips(time.Hour, ok("abc")), want: whole, after: time.Hour},
	}
	bothPaths(t, func(rig *testRig) {
		for _, tt := range tests {
			rig.simulate(tt.name, func(rig *testRig) {
				opts := sitehttp.Options{Timeouts: tt.option, Retry: ingress.Retry{Attempts: 1}}
				if tt.backend == nil {
					opts.DialContext = func(ctx context.Context, _, _ string) (net.Conn, error) {
						<-ctx.Done()
						return nil, &net.OpError{Op: "dial", Err: ctx.Err()}
					}
				}
				e := api(rig.backend(tt.backend).addr)
				e.Timeouts = tt.entry
				start := time.Now()
				rig.expect(rig.proxy(opts, e).do(cmp.Or(tt.request, get())), tt.want)
				assert.Equal(rig, tt.after, time.Since(start))
			})
		}

		strict := sitehttp.Options{Timeouts: timeouts{Read: s, Write: s}}
		rig.simulate("a slow client is not a slow backend", func(rig *testRig) {
			w := rig.proxy(strict, api(rig.backend(echoes).addr)).dial()
			w.send(post(chunked) + chunk(kilobytes(256)))
			time.Sleep(10 * s)
			w.send(lastChunk)
			time.Sleep(10 * s)
			rig.expect(w.read(), message{"body": kilobytes(256)})
		})
		rig.simulate("timeouts end with their request", func(rig *testRig) {
			b := rig.backend(echoes)
			w := rig.proxy(strict, api(b.addr)).dial()
			for range 2 {
				rig.expect(w.do(post(chunked)+lastChunk), message{"status": "200"})
				time.Sleep(2 * s)
			}
			assert.EqualValues(rig, 1, b.conns.Load())
		})
		rig.simulate("a WebSocket stays open while it is active", func(rig *testRig) {
			e := api(rig.backend(echoes).addr)
			e.Timeouts = timeouts{Read: 55 * s, Request: s}
			w := rig.proxy(sitehttp.Options{}, e).dial()
			w.do(get(webSocket))
			for range 20 {
				time.Sleep(50 * s)
				w.send("ping")
				rig.arrives(w.in, "ping")
			}
			start := time.Now()
			w.rest()
			assert.Equal(rig, 55*s, time.Since(start))
		})
		rig.simulate("a WebSocket may idle by default", func(rig *testRig) {
			w := rig.proxyTo(rig.backend(echoes).addr).dial()
			w.do(get(webSocket))
			time.Sleep(time.Hour)
			w.send("ping")
			rig.arrives(w.in, "ping")
		})
	})
}

func TestRetries(t *testing.T) {
	type retry = ingress.Retry
	const s = time.Second
	busy, on503 := replies(response(503, length(4), "Retry-After: 1")+"busy"), []int{503}
	once := func(b behavior) []behavior { return []behavior{b, echoes} }
	always := func(b behavior) []behavior { return []behavior{b} }
	status := func(code string) message { return message{"status": code} }
	tests := []struct {
		name     string
		retry    retry
		request  string
		backend  []behavior
		want     message
		attempts int
		after    time.Duration
	}{
		{"attempts", retry{Attempts: 5, OnReset: true}, get(), always(hangsUp), status("502"), 5, 0},
		{"default attempts", retry{OnReset: true}, get(), always(hangsUp), status("502"), 3, 0},
		{"turned off", retry{Attempts: 1, OnReset: true}, get(), once(hangsUp), status("502"), 1, 0},
		{"reset", retry{OnReset: true}, get(), once(hangsUp), status("200"), 2, 0},
		{"reset not listed", retry{OnTimeout: true}, get(), once(hangsUp), status("502"), 1, 0},
		{"timeout", retry{OnTimeout: true}, get(), once(staysSilent), status("200"), 2, 10 * s},
		{"timeout not listed", retry{OnReset: true}, get(), once(staysSilent), status("504"), 1, 10 * s},
		{"status", retry{OnStatus: on503}, get(), once(busy), message{"status": "200", "Retry-After": ""}, 2, 0},
		{"status not listed", retry{OnStatus: []int{500}}, get(), once(busy), status("503"), 1, 0},
		{"the last response is passed on", retry{OnStatus: on503}, get(), always(busy), message{"status": "503", "body": "busy"}, 3, 0},
		{"POST after a reset", retry{OnReset: true}, post(), once(hangsUp), status("502"), 1, 0},
		{"POST after a timeout", retry{OnTimeout: true}, post(), once(staysSilent), status("504"), 1, 10 * s},
		{"POST after a status", retry{OnStatus: on503}, post(), once(busy), status("503"), 1, 0},
		{"POST permitted", retry{OnReset: true, NonIdempotent: true}, upload("POST", "abc"), once(hangsUp), message{"body": "abc"}, 2, 0},
		{"a streamed body is gone", retry{OnReset: true, NonIdempotent: true}, upload("POST", kilobytes(2048)), once(hangsUp), status("502"), 1, 0},
		{"backoff", retry{OnStatus: on503, Backoff: 2 * s}, get(), always(busy), status("503"), 3, 4 * s},
		{"within", retry{Attempts: 9, OnTimeout: true, Within: 15 * s}, get(), always(staysSilent), status("504"), 2, 20 * s},
		{"backoff beyond within", retry{OnStatus: on503, Backoff: 2 * s, Within: 3 * s}, get(), always(busy), status("503"), 2, 2 * s},
		{"backoff beyond the request timeout", retry{OnStatus: on503, Backoff: 60 * s}, get(), always(busy), status("504"), 1, 35 * s},
		{"the request timeout covers all attempts", retry{Attempts: 9, OnTimeout: true}, get(), always(staysSilent), status("504"), 4, 35 * s},
	}
	bothPaths(t, func(rig *testRig) {
		for _, tt := range tests {
			for _, place := range []string{"entry", "option"} {
				rig.simulate(tt.name+" in "+place, func(rig *testRig) {
					b := rig.backend(inTurn(tt.backend...))
					e, opts := api(b.addr), sitehttp.Options{Timeouts: ingress.Timeouts{Attempt: 10 * s, Request: 35 * s}}
					if place == "entry" {
						e.Retry = &tt.retry
					} else {
						opts.Retry = tt.retry
					}
					p, start := rig.proxy(opts, e), time.Now()
					rig.expect(p.do(tt.request), tt.want)
					assert.Equal(rig, tt.after, time.Since(start))
					assert.EqualValues(rig, tt.attempts, b.requests.Load())
					assert.Equal(rig, tt.attempts, receive(rig, p.records).Attempts)
				})
			}
		}
	})
}

// By default, a request that may have had an effect is never sent twice.
func TestBackendHangsUp(t *testing.T) {
	tests := []struct {
		name, request, status string
		sent                  int
	}{
		{"GET", get(), "200", 2},
		{"HEAD", request("HEAD /api/x"), "200", 2},
		{"OPTIONS", request("OPTIONS /api/x"), "200", 2},
		{"GET with a body", upload("GET", "abc"), "502", 1},
		{"POST", upload("POST", "abc"), "502", 1},
		{"POST without a body", post(), "502", 1},
		{"POST with chunks", post(chunked) + chunk("abc") + lastChunk, "502", 1},
		{"POST with a key that http.Transport trusts", post("Idempotency-Key: 1"), "502", 1},
		{"PUT", upload("PUT", "abc"), "502", 1},
		{"DELETE", request("DELETE /api/x"), "502", 1},
	}
	bothPaths(t, func(rig *testRig) {
		for _, tt := range tests {
			rig.run(tt.name+" on a new connection", func(rig *testRig) {
				b := rig.backend(inTurn(hangsUp, echoes))
				rig.expect(rig.proxyTo(b.addr, b.addr).do(tt.request), message{"status": tt.status})
				assert.EqualValues(rig, tt.sent, b.requests.Load())
			})
			rig.run(tt.name+" on a reused connection", func(rig *testRig) {
				b := rig.backend(inTurn(echoes, hangsUp, echoes))
				w := rig.proxyTo(b.addr, b.addr).dial()
				w.do(tt.request)
				rig.expect(w.do(tt.request), message{"status": tt.status})
				assert.EqualValues(rig, 1+tt.sent, b.requests.Load())
			})
		}
	})
}

func TestBackendDown(t *testing.T) {
	bothPaths(t, func(rig *testRig) {
		rig.expect(rig.proxyTo(rig.down()).do(get()), message{"status": "502"})

		// No backend has seen the request, so any request can go to another.
		for _, tt := range []struct{ name, request, body string }{
			{"GET", get(), ""},
			{"POST", upload("POST", "abc"), "abc"},
			{"large POST", upload("POST", kilobytes(256)), kilobytes(256)},
			{"chunks", post(chunked) + chunk("abc") + lastChunk, "abc"},
		} {
			rig.run(tt.name, func(rig *testRig) {
				down, up := rig.down(), rig.backend(echoes)
				for _, p := range []*proxy{rig.proxyTo(down, up.addr), rig.proxy(sitehttp.Options{Endpoints: endpoints(down, up.addr)}, api(down))} {
					for range 4 {
						rig.expect(p.do(tt.request), message{"status": "200", "body": tt.body})
					}
				}
				assert.EqualValues(rig, 8, up.requests.Load())
			})
		}
		rig.run("each attempt starts from the client's request", func(rig *testRig) {
			addr, seen := rig.recorder(ok(""))
			e := api(rig.down(), addr)
			e.RequestHeaders = []ingress.HeaderOp{{Op: ingress.AddHeader, Name: "A", Value: "entry"}}
			for i, name := range []string{"down", "up"} {
				b := &e.Backends[i]
				b.Rules = []rewrite.Rule{{Hook: rewrite.Forward, Action: rewrite.AddPathPrefix("/" + name)}}
				b.RequestHeaders = []ingress.HeaderOp{{Op: ingress.AddHeader, Name: "A", Value: name}}
				b.ResponseHeaders = b.RequestHeaders
			}
			p := rig.proxy(sitehttp.Options{}, e)
			for range 2 {
				rig.expect(p.do(get()), message{"A": "up"})
				rig.expect(receive(rig, seen), message{"target": "/up/v2/x", "A": "entry | up", "X-Forwarded-For": "127.0.0.1"})
			}
		})
	})
}

func TestBackendsThatAreUpKeepTheirWeights(t *testing.T) {
	bothPaths(t, func(rig *testRig) {
		rig.simulate("three of five are down", func(rig *testRig) {
			e := api(rig.down(), rig.down(), rig.down(), rig.named("a"), rig.named("b"))
			for i, weight := range []uint32{4, 4, 4, 3, 1} {
				e.Backends[i].Weight = weight
			}
			p := rig.proxy(sitehttp.Options{Retry: ingress.Retry{Attempts: 4}}, e)
			assert.InDeltaMapValues(rig, map[string]int{"a": 300, "b": 100}, p.tally(400, get()), 15)
		})
	})
}

func TestDownTime(t *testing.T) {
	// unreachable returns a dialer that refuses addr until up is set.
	unreachable := func(rig *testRig, addr string, up *atomic.Bool) func(context.Context, string, string) (net.Conn, error) {
		return func(ctx context.Context, network, to string) (net.Conn, error) {
			if to == addr && !up.Load() {
				return nil, errRefused
			}
			return rig.dialContext(ctx, network, to)
		}
	}
	bothPaths(t, func(rig *testRig) {
		for option, downTime := range map[time.Duration]time.Duration{0: 10 * time.Second, time.Minute: time.Minute} {
			rig.simulate(downTime.String(), func(rig *testRig) {
				var up atomic.Bool
				a, b := rig.named("a"), rig.named("b")
				p := rig.proxy(sitehttp.Options{DownTime: option, Endpoints: endpoints(a, b), DialContext: unreachable(rig, a, &up)}, api(a))
				assert.Equal(rig, map[string]int{"b": 4}, p.tally(4, get()))
				up.Store(true)
				p.Swap(rig.site(api(a)))
				time.Sleep(downTime - time.Second)
				assert.Equal(rig, map[string]int{"b": 4}, p.tally(4, get()))
				time.Sleep(2 * time.Second)
				assert.Equal(rig, map[string]int{"a": 2, "b": 2}, p.tally(4, get()))
			})
		}
		rig.simulate("turned off", func(rig *testRig) {
			var up atomic.Bool
			a, b := rig.named("a"), rig.named("b")
			p := rig.proxy(sitehttp.Options{DownTime: -1, DialContext: unreachable(rig, a, &up)}, api(a, b))
			assert.Equal(rig, map[string]int{"b": 4}, p.tally(4, get()))
			up.Store(true)
			assert.Equal(rig, map[string]int{"a": 2, "b": 2}, p.tally(4, get()))
		})
		rig.simulate("the only endpoint is always tried", func(rig *testRig) {
			var up atomic.Bool
			a := rig.named("a")
			p := rig.proxy(sitehttp.Options{DialContext: unreachable(rig, a, &up)}, api(a))
			rig.expect(p.do(get()), message{"status": "502"})
			assert.Zero(rig, receive(rig, p.records).Duration)
			up.Store(true)
			rig.expect(p.do(get()), message{"body": "a"})
		})
		rig.simulate("the others share the load evenly", func(rig *testRig) {
			down := rig.down()
			p := rig.proxy(sitehttp.Options{Endpoints: endpoints(down, rig.named("a"), rig.named("b"))}, api(down))
			assert.InDelta(rig, 30, p.tally(60, get())["a"], 2)
		})
	})
}

func TestAddressChanges(t *testing.T) {
	// start returns a proxy to a name that has just moved from old to a new backend.
	start := func(rig *testRig, maxConnAge time.Duration, old behavior) *proxy {
		var address atomic.Value
		address.Store(rig.backend(old).addr)
		p := rig.proxy(sitehttp.Options{MaxConnAge: maxConnAge, DialContext: func(ctx context.Context, network, addr string) (net.Conn, error) {
			assert.Equal(rig, "api.test:80", addr)
			return rig.dialContext(ctx, network, address.Load().(string))
		}}, api("api.test:80"))
		rig.expect(p.do(get()), message{"body": "old"})
		rig.expect(p.do(post(chunked)+lastChunk), message{"body": "old"})
		address.Store(rig.named("new"))
		return p
	}
	bothPaths(t, func(rig *testRig) {
		p := start(rig, 0, inTurn(replies(ok("old")), replies(ok("old")), hangsUp))
		rig.expect(p.do(get()), message{"body": "new"})
	})
	// The age of a caller's connections is up to its Transport.
	for name, request := range map[string]string{"GET": get(), "chunks": post(chunked) + lastChunk} {
		newRig(t).run(name, func(rig *testRig) {
			w := start(rig, 20*time.Millisecond, replies(ok("old"))).dial()
			rig.eventually("traffic moves", func() bool { return w.do(request)["body"] == "new" })
		})
		newRig(t).simulate(name+" within a minute by default", func(rig *testRig) {
			p := start(rig, 0, replies(ok("old")))
			rig.expect(p.do(request), message{"body": "old"})
			for range 59 {
				time.Sleep(time.Second)
				rig.expect(p.do(request), message{"status": "200"})
			}
			rig.expect(p.do(request), message{"body": "new"})
		})
	}
}
