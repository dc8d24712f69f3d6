package sitehttp_test

// This file tests the options by which a caller takes part in a request.

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
	"github.com/readdress/readdress/split"
)

// A Handler needs neither a site nor options, nor the ResponseWriter of a server.
func TestZeroValues(t *testing.T) {
	rig, h := newRig(t), sitehttp.New(nil, nil)
	t.Cleanup(func() { h.Drain(t.Context()) })
	status := func() int {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest("POST", "http://site.test/api", strings.NewReader(kilobytes(256))))
		return w.Code
	}
	assert.Equal(t, 404, status())
	h.Swap(rig.site(api(rig.named("a"))))
	assert.Equal(t, 200, status())
	h.Swap(nil)
	assert.Equal(t, 404, status())
}

func TestEndpoints(t *testing.T) {
	bothPaths(t, func(rig *testRig) {
		var services sync.Map
		p := rig.proxy(sitehttp.Options{Endpoints: func(b *ingress.Backend) []string {
			addrs, _ := services.LoadOrStore(b.Service.Name, []string{})
			return addrs.([]string)
		}}, api(rig.down(), rig.down()))
		assert.Equal(rig, map[string]int{"503": 2}, p.tally(2, get()))

		services.Store("api-0", []string{rig.named("a"), rig.named("b")})
		services.Store("api-1", []string{rig.named("c"), rig.named("d")})
		assert.Equal(rig, map[string]int{"a": 2, "b": 2, "c": 2, "d": 2}, p.tally(8, get()))
	})
}

func TestBackendAddressesAreMappedBack(t *testing.T) {
	bothPaths(t, func(rig *testRig) {
		b := rig.backend(func(w *wire, r message) { w.send(ok("", "Location: http://"+r["X-To"]+"/v2/y")) })
		p := rig.proxy(sitehttp.Options{Endpoints: endpoints(b.addr)}, api("api.test:8080"))
		for _, host := range []string{b.addr, "api.test:8080", "site.test"} {
			rig.expect(p.do(get("X-To: "+host)), message{"Location": "http://site.test/api/y"})
		}
	})
}

func TestPort(t *testing.T) {
	rig, e := newRig(t), api()
	e.Redirect = &ingress.Redirect{ListenerPort: true, Rules: []rewrite.Rule{{Action: rewrite.SetHostname("other.test")}}}
	rig.expect(rig.proxy(sitehttp.Options{Port: 8080}, e).do(get()), message{"Location": "http://other.test:8080/api/x"})

	addr, seen := rig.recorder(ok(""))
	rig.proxy(sitehttp.Options{Port: 8080}, api(addr)).do(get())
	rig.expect(receive(rig, seen), message{"X-Forwarded-Port": "8080"})
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func TestTransport(t *testing.T) {
	type traceKey struct{}
	rig := newRig(t)
	addr := rig.down()
	p := rig.proxy(sitehttp.Options{
		Middleware: func(_ *site.Route, next http.Handler) http.Handler {
			return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				next.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), traceKey{}, "trace")))
			})
		},
		Transport: roundTripper(func(r *http.Request) (*http.Response, error) {
			w := httptest.NewRecorder()
			fmt.Fprintln(w, r.URL, r.URL.Path, r.Host, r.Context().Value(traceKey{}))
			return w.Result(), nil
		}),
	}, api(addr))
	rig.expect(p.do(request("GET /api/a%2Fb?c")), message{"body": "http://" + addr + "/v2/a%2Fb?c /v2/a/b site.test trace\n"})
}

// before returns a middleware that calls f, and forwards unless f returns a status.
func before(f func(w http.ResponseWriter, r *http.Request) int) func(*site.Route, http.Handler) http.Handler {
	return func(_ *site.Route, next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if status := f(w, r); status != 0 {
				w.WriteHeader(status)
				return
			}
			next.ServeHTTP(w, r)
		})
	}
}

func TestMiddleware(t *testing.T) {
	guard := sitehttp.Options{
		TrustedProxies: []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")},
		Middleware: before(func(w http.ResponseWriter, r *http.Request) int {
			if r.Header.Get("Authorization") == "" {
				return http.StatusUnauthorized
			}
			client := sitehttp.ClientOf(r)
			r.Header.Del("Authorization")
			r.Header.Set("X-Forwarded-User", fmt.Sprint(client.Addr, client.URL))
			w.Header().Set("Set-Cookie", "guard=1; Path=/v2")
			return 0
		}),
	}
	bothPaths(t, func(rig *testRig) {
		rig.run("refuses", func(rig *testRig) {
			b := rig.backend(echoes)
			e := api(b.addr)
			e.ResponseHeaders = []ingress.HeaderOp{{Op: ingress.AddHeader, Name: "A", Value: "1"}}
			p := rig.proxy(guard, e)
			rig.expect(p.do(get()), message{"status": "401", "A": "1"})
			assert.Equal(rig, 401, receive(rig, p.records).Status)
			assert.Zero(rig, b.conns.Load())
			rig.expect(p.do(get("Authorization: a")), message{"status": "200", "A": "1"})
		})
		rig.run("changes headers", func(rig *testRig) {
			addr, seen := rig.recorder(response(103) + ok("", "Set-Cookie: backend=1"))
			got := rig.proxy(guard, api(addr)).do(get("Authorization: a", "Connection: X-Forwarded-User", "X-Forwarded-For: 192.0.2.1", "X-Forwarded-Proto: https"))
			rig.expect(got, message{"Set-Cookie": "guard=1; Path=/v2 | backend=1"})
			rig.expect(receive(rig, seen), message{"Authorization": "", "X-Forwarded-User": "192.0.2.1 https://site.test/api/x"})
		})
		rig.run("lets a WebSocket through", func(rig *testRig) {
			w := rig.proxy(guard, api(rig.backend(echoes).addr)).dial()
			rig.expect(w.do(get("Authorization: a", webSocket)+"ping"), message{"status": "101", "Set-Cookie": "guard=1; Path=/v2"})
			rig.arrives(w.in, "ping")
		})
		rig.run("comes after redirects and preflights", func(rig *testRig) {
			redirect, cors := api(), api(rig.down())
			redirect.Redirect = &ingress.Redirect{Location: "/new"}
			cors.CORS = &ingress.CORS{AllowOrigins: []string{"*"}, AnyOptions: true, PreflightStatus: 204}
			rig.expect(rig.proxy(guard, redirect).do(get()), message{"status": "302"})
			rig.expect(rig.proxy(guard, cors).do(request("OPTIONS /api", "Origin: https://app.test")), message{"status": "204"})
		})
		rig.run("sees no forged headers", func(rig *testRig) {
			p := rig.proxy(sitehttp.Options{Middleware: before(func(_ http.ResponseWriter, r *http.Request) int {
				assert.NotContains(rig, fmt.Sprint(r.Header), "forged")
				return http.StatusForbidden
			})}, api(rig.down()))
			rig.expect(p.do(get("X-Real-IP: forged")), message{"status": "403"})
		})
		rig.run("sees a header that Connection names", func(rig *testRig) {
			p := rig.proxy(sitehttp.Options{Middleware: before(func(_ http.ResponseWriter, r *http.Request) int {
				assert.Equal(rig, "crawler", r.Header.Get("User-Agent"))
				return http.StatusForbidden
			})}, api(rig.down()))
			rig.expect(p.do(get("Connection: User-Agent", "User-Agent: crawler")), message{"status": "403"})
		})
		rig.run("replaces the body", func(rig *testRig) {
			p := rig.proxy(sitehttp.Options{Middleware: before(func(_ http.ResponseWriter, r *http.Request) int {
				r.Body, r.ContentLength = io.NopCloser(strings.NewReader("longer")), 6
				r.Header.Set("Content-Length", "6")
				return 0
			})}, api(rig.backend(echoes).addr))
			rig.expect(p.do(upload("POST", "abc")), message{"body": "longer"})
		})
		rig.run("replaces the body but not its length", func(rig *testRig) {
			b := rig.backend(echoes)
			p := rig.proxy(sitehttp.Options{Middleware: before(func(_ http.ResponseWriter, r *http.Request) int {
				r.Body = io.NopCloser(strings.NewReader("longer"))
				return 0
			})}, api(b.addr))
			rig.expect(p.do(upload("POST", "abc")), message{"status": "500"})
			assert.ErrorContains(rig, receive(rig, p.records).Err, "ContentLength")
			assert.Zero(rig, b.conns.Load())
		})
		rig.run("leaves the client's body unread", func(rig *testRig) {
			w := rig.proxy(sitehttp.Options{Middleware: before(func(_ http.ResponseWriter, r *http.Request) int {
				r.Body, r.ContentLength = io.NopCloser(io.LimitReader(r.Body, 4)), -1
				return 0
			})}, api(rig.backend(echoes).addr)).dial()
			rig.expect(w.do(upload("POST", "abc")), message{"body": "abc", "Connection": ""})
			rig.expect(w.do(upload("POST", "abcdef")), message{"body": "abcd", "Connection": "close"})
		})
		rig.run("cannot split a request", func(rig *testRig) {
			b := rig.backend(echoes)
			p := rig.proxy(sitehttp.Options{Middleware: before(func(_ http.ResponseWriter, r *http.Request) int {
				r.Header.Set(r.FormValue("name"), r.FormValue("value"))
				return 0
			})}, api(b.addr))
			for _, query := range []string{"name=a&value=1%0D%0AX-Id:+split", "name=a:1%0D%0AX-Id&value=split"} {
				assert.NotEqual(rig, "split", p.do(request("GET /api?" + query))["body"])
			}
		})
		rig.run("returns before the handler that it wraps", func(rig *testRig) {
			b := rig.backend(staysSilent)
			p := rig.proxy(sitehttp.Options{Middleware: func(_ *site.Route, next http.Handler) http.Handler {
				return http.TimeoutHandler(next, time.Millisecond, "")
			}}, api(b.addr))
			for range 20 {
				assert.Regexp(rig, "50[34]", p.do(get())["status"])
			}
		})
	})
	for name, broken := range map[string]func(*site.Route, http.Handler) http.Handler{
		"is nil": func(*site.Route, http.Handler) http.Handler { return nil },
		"drops the context": func(_ *site.Route, next http.Handler) http.Handler {
			return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { next.ServeHTTP(w, r.WithContext(t.Context())) })
		},
	} {
		newRig(t).run(name, func(rig *testRig) {
			rig.expect(rig.proxy(sitehttp.Options{Middleware: broken}, api(rig.named("a"))).do(get()), message{"status": "500"})
		})
	}
	newRig(t).run("is built once for each route", func(rig *testRig) {
		var paths []string
		e := api(rig.named("a"))
		p := rig.proxy(sitehttp.Options{Middleware: func(r *site.Route, next http.Handler) http.Handler {
			paths = append(paths, r.Entry.Pattern.Path)
			return next
		}}, e)
		e.Pattern.Path = "/"
		p.Swap(rig.site(e))
		rig.expect(p.do(get()), message{"body": "a"})
		assert.Equal(rig, []string{"/api", "/"}, paths)
	})
}

func TestErrorPage(t *testing.T) {
	bothPaths(t, func(rig *testRig) {
		slow, limited := api(rig.backend(staysSilent).addr), api(rig.down())
		slow.Timeouts.Read, limited.MaxBodySize = time.Millisecond, 1
		for _, tt := range []struct {
			status, request string
			entry           ingress.Entry
			err             error
		}{
			{"400", request("GET /api/../x"), api(), rewrite.ErrRefused},
			{"404", request("GET /other"), api(), route.ErrNoRoute},
			{"413", upload("POST", "abc"), limited, nil},
			{"500", get(), api(), nil},
			{"502", get(), api(rig.down()), nil},
			{"504", get(), slow, nil},
		} {
			rig.run(tt.status, func(rig *testRig) {
				p := rig.proxy(sitehttp.Options{ErrorPage: func(w http.ResponseWriter, _ *http.Request, status int, err error) {
					if assert.Error(rig, err) && tt.err != nil {
						assert.ErrorIs(rig, err, tt.err)
					}
					http.Error(w, "sorry", status)
				}}, tt.entry)
				rig.expect(p.do(tt.request), message{"status": tt.status, "body": "sorry\n"})
				assert.Error(rig, receive(rig, p.records).Err)

				page := rig.proxy(sitehttp.Options{}, tt.entry).do(tt.request)
				rig.expect(page, message{"status": tt.status})
				assert.NotRegexp(rig, `127\.0\.0\.1|shop`, page["body"], "the default page names nothing in the cluster")
			})
		}
		rig.run("has the route's headers", func(rig *testRig) {
			e := api(rig.down())
			e.ResponseHeaders = []ingress.HeaderOp{{Op: ingress.AddHeader, Name: "A", Value: "1"}}
			rig.expect(rig.proxy(sitehttp.Options{}, e).do(get()), message{"status": "502", "A": "1"})
		})
	})
}

func TestDone(t *testing.T) {
	newRig(t).simulate("times", func(rig *testRig) {
		slow := rig.backend(func(w *wire, _ message) {
			time.Sleep(time.Second)
			w.send(response(200, length(1)))
			time.Sleep(2 * time.Second)
			w.send("x")
		})
		p := rig.proxy(sitehttp.Options{Endpoints: endpoints(rig.backend(staysSilent).addr, slow.addr), Retry: ingress.Retry{OnTimeout: true}}, api("api:80"))
		p.do(get())
		got := receive(rig, p.records)
		assert.Equal(rig, []any{2, slow.addr, time.Second, 3 * time.Second, 63 * time.Second}, []any{got.Attempts, got.Endpoint, got.UpstreamHeader, got.UpstreamDuration, got.Duration})
	})
	bothPaths(t, func(rig *testRig) {
		e := api(rig.named("hello"))
		p, start := rig.proxy(sitehttp.Options{}, e), time.Now()
		for _, request := range []string{upload("POST", "abc"), post(chunked) + chunk("abc") + lastChunk} {
			p.do(request)
			got := receive(rig, p.records)
			assert.Equal(rig, e.Source, got.Route.Entry.Source)
			assert.WithinRange(rig, got.Start, start, time.Now().Add(-got.Duration))
			assert.Equal(rig, sitehttp.Record{
				Client: sitehttp.Client{Addr: netip.MustParseAddr("127.0.0.1"), URL: rewrite.URL{Scheme: "http", Host: "site.test", Path: "/api/x"}},
				Route:  got.Route, Backend: &e.Backends[0], Endpoint: e.Backends[0].Upstream,
				Attempts: 1, Status: 200, BytesIn: 3, BytesOut: 5, Start: got.Start, Duration: got.Duration,
				UpstreamStatus: 200, UpstreamHeader: got.UpstreamHeader, UpstreamDuration: got.UpstreamDuration,
			}, got)
		}

		// A record may be kept, and holds nothing of other requests.
		page := p.do(request("GET /é"))["body"]
		got := receive(rig, p.records)
		p.do(request("GET /ü"))
		assert.Equal(rig, "/%C3%A9", got.Client.URL.Path)
		assert.Equal(rig, sitehttp.Record{
			Client: got.Client, Status: 404, Err: route.ErrNoRoute, BytesOut: int64(len(page)), Start: got.Start, Duration: got.Duration,
		}, got)

		rig.simulate("duration", func(rig *testRig) {
			p := rig.proxyTo(rig.backend(drips(time.Second, response(200, length(1)), "a")).addr)
			p.do(get())
			assert.Equal(rig, 2*time.Second, receive(rig, p.records).Duration)
		})
	})
}

func TestStalledClients(t *testing.T) {
	const linger = 500 * time.Millisecond // how long net/http waits before it closes a connection whose request is incomplete
	for _, tt := range []struct {
		name, sent         string
		readTimeout, after time.Duration
		response           string
	}{
		{"in the head", "GET /api/x HTTP/1.1\r\n", 0, time.Minute, "^$"},
		{"between requests", get(), 0, 2 * time.Minute, "^HTTP/1.1 200"},
		{"in a small body", post(length(3)) + "a", time.Hour, time.Hour + linger, "^HTTP/1.1 400"},
		{"in chunks", post(chunked) + chunk("a"), time.Hour, time.Hour + linger, "^HTTP/1.1 400"},
	} {
		newRig(t).simulate(tt.name, func(rig *testRig) {
			server := sitehttp.NewServer(rig.proxyTo(rig.backend(echoes).addr))
			server.ReadTimeout = tt.readTimeout
			w, start := rig.dial(rig.serve(server)), time.Now()
			w.send(tt.sent)
			assert.Regexp(rig, tt.response, w.rest())
			assert.Equal(rig, tt.after, time.Since(start))
		})
	}
}

func TestClosedPathNamesItsProblem(t *testing.T) {
	rig, e := newRig(t), api("api:80")
	e.Close("nginx-access")
	p := rig.proxy(sitehttp.Options{}, e)
	rig.expect(p.do(get()), message{"status": "500"})
	err := receive(rig, p.records).Err
	assert.ErrorContains(t, err, "nginx-access")
	assert.ErrorIs(t, err, split.ErrInvalidBackend)
}

func TestPanicOfTransportReachesTheServer(t *testing.T) {
	rig := newRig(t)
	p := rig.proxy(sitehttp.Options{Transport: roundTripper(func(*http.Request) (*http.Response, error) { panic("broken") })}, api("api:80"))
	assert.PanicsWithValue(t, "broken", func() { p.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", "http://site.test/api", nil)) })
}
