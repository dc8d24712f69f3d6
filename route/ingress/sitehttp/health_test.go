package sitehttp_test

// This file tests whose failures count against an endpoint.

import (
	"context"
	"io"
	"net"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"golang.org/x/net/http2"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// twoPods starts a proxy whose route /api has the pods a and b, while /other has only a.
func (rig *testRig) twoPods(a string, edit func(api, other *ingress.Entry)) *proxy {
	b, e, other := rig.server(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "b") }), api("both:80"), api("one:80")
	other.Pattern.Path, other.Source.Name = "/other", "other"
	edit(&e, &other)
	return rig.proxy(sitehttp.Options{
		DownTime: time.Hour,
		Endpoints: func(to *ingress.Backend) []string {
			if to.Upstream == "one:80" {
				return []string{a}
			}
			return []string{a, b}
		},
		DialContext: func(ctx context.Context, network, addr string) (net.Conn, error) {
			select {
			case <-time.After(10 * time.Millisecond):
				return rig.dialContext(ctx, network, addr)
			case <-ctx.Done():
				return nil, &net.OpError{Op: "dial", Err: ctx.Err()}
			}
		},
	}, e, other)
}

// healthy answers in HTTP/1.1 after a moment, and hangs up on all else.
func healthy(w *wire, r message) {
	if r["proto"] != "HTTP/1.1" || r["X-Id"] == "fatal" {
		w.Close()
		return
	}
	w.readBody(r)
	time.Sleep(100 * time.Millisecond)
	w.send(ok("a"))
}

var evenly = map[string]int{"a": 3, "b": 3}

func TestAnotherRouteEjectsNoPod(t *testing.T) {
	for name, edit := range map[string]func(_, other *ingress.Entry){
		"TLS":             func(_, e *ingress.Entry) { e.Backends[0].Scheme = "https" },
		"HTTP2":           func(_, e *ingress.Entry) { e.Backends[0].Protocol = ingress.HTTP2 },
		"read timeout":    func(_, e *ingress.Entry) { e.Timeouts.Read = time.Millisecond },
		"connect timeout": func(_, e *ingress.Entry) { e.Timeouts.Connect = time.Millisecond },
		"request timeout": func(_, e *ingress.Entry) { e.Timeouts.Request = time.Millisecond },
		"fatal header": func(_, e *ingress.Entry) {
			e.RequestHeaders = []ingress.HeaderOp{{Op: ingress.SetHeader, Name: "X-Id", Value: "fatal"}}
		},
	} {
		newRig(t).simulate(name, func(rig *testRig) {
			p := rig.twoPods(rig.backend(healthy).addr, edit)
			assert.Zero(rig, p.tally(5, request("GET /other"))["a"])
			assert.Equal(rig, evenly, p.tally(6, post()))
		})
	}
	newRig(t).simulate("but all learn of a refused connection", func(rig *testRig) {
		p := rig.twoPods(rig.down(), func(e, _ *ingress.Entry) { e.Retry = &ingress.Retry{Attempts: 1} })
		p.do(request("GET /other"))
		assert.Equal(rig, map[string]int{"b": 6}, p.tally(6, post()))
	})
}

func TestAClientEjectsNoPod(t *testing.T) {
	asItIs := func(_, _ *ingress.Entry) {}
	newRig(t).simulate("by claiming gRPC", func(rig *testRig) {
		p, client := rig.twoPods(rig.backend(healthy).addr, asItIs), rig.http2Client()
		for range 10 {
			r := p.newRequest("POST", nil)
			r.Header.Set("Content-Type", "application/grpc")
			rig.readAll(rig.roundTrip(client, r).Body)
		}
		assert.Equal(rig, evenly, p.tally(6, post()))
	})
	newRig(t).simulate("by asking for an upgrade", func(rig *testRig) {
		onlyHTTP2 := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "a") })}
		onlyHTTP2.Protocols = rig.http2Client().Protocols
		p := rig.twoPods(rig.serve(onlyHTTP2), func(e, _ *ingress.Entry) {
			e.Backends[0].Protocol, e.Retry = ingress.HTTP2, &ingress.Retry{Attempts: 1}
		})
		assert.Equal(rig, 3, p.tally(10, get(webSocket))["502"])
		assert.Equal(rig, evenly, p.tally(6, post()))
	})
	newRig(t).simulate("by using up the time", func(rig *testRig) {
		p := rig.twoPods(rig.backend(healthy).addr, func(e, _ *ingress.Entry) { e.Timeouts.Request = time.Second })
		for range 10 {
			w := p.dial()
			w.send(post(length(1)))
			time.Sleep(995 * time.Millisecond)
			w.do("a")
		}
		assert.Equal(rig, evenly, p.tally(6, post()))
	})
	newRig(t).run("by a short gRPC deadline", func(rig *testRig) {
		var cancels atomic.Bool
		pod, _ := rig.scripted(func(f *http2.Framer, stream uint32, _ *http2.MetaHeadersFrame) {
			if cancels.Load() {
				f.WriteRSTStream(stream, http2.ErrCodeCancel)
			} else {
				f.WriteHeaders(http2.HeadersFrameParam{StreamID: stream, BlockFragment: []byte{0x80 | 8}, EndHeaders: true}) // 200
				f.WriteData(stream, true, []byte("a"))
			}
		})
		p := rig.twoPods(pod, func(e, _ *ingress.Entry) { e.Backends[0].Protocol = ingress.GRPC })
		cancels.Store(true)
		assert.Equal(rig, 5, p.tally(10, post())["502"])
		cancels.Store(false)
		assert.Equal(rig, evenly, p.tally(6, post()))
	})
	newRig(t).simulate("by an upload that is too large", func(rig *testRig) {
		p := rig.twoPods(rig.backend(func(w *wire, r message) {
			if r["method"] != "PUT" {
				healthy(w, r)
				return
			}
			take(w.in, 100<<10)
			w.Close()
		}).addr, asItIs)
		for range 10 {
			w := p.dial()
			go io.WriteString(w, upload("PUT", kilobytes(200)))
			w.read()
			w.Close()
			synctest.Wait()
		}
		assert.Equal(rig, evenly, p.tally(6, post()))
	})
	for name, request := range map[string]string{"by sending slowly": post(chunked, "X-Id: slow"), "by reading slowly": get("X-Id: slow")} {
		newRig(t).simulate(name, func(rig *testRig) {
			p := rig.twoPods(rig.backend(func(w *wire, r message) {
				if r["X-Id"] == "" {
					healthy(w, r)
					return
				}
				w.SetDeadline(time.Now().Add(time.Second))
				w.readBody(r)
				floods(response(200, length(1<<30)))(w, r)
				w.Close()
			}).addr, asItIs)
			for range 10 {
				w := p.dial()
				w.send(request)
				time.Sleep(2 * time.Second)
				w.read()
				w.Close()
				synctest.Wait()
			}
			assert.Equal(rig, evenly, p.tally(6, post()))
		})
	}
}
