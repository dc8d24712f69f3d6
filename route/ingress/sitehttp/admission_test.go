package sitehttp_test

// This file tests whom Options.MaxConns lets in.

import (
	"crypto/tls"
	"net"
	"net/http"
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route/ingress/sitehttp"
)

func TestClientsWithinMaxConnsGetInAgain(t *testing.T) {
	const clients = 4
	certificate, trust := newRig(t).certificate()
	trust.ServerName = "example.com"
	start := func(rig *testRig) *proxy {
		return rig.proxy(sitehttp.Options{MaxConns: clients}, api(rig.named("abc")))
	}
	repeat := func(times int, visit func()) {
		var all sync.WaitGroup
		for range clients {
			all.Go(func() {
				for range times {
					visit()
				}
			})
		}
		all.Wait()
	}
	http10 := head("GET /api HTTP/1.0", "Host: site.test")
	for name, tt := range map[string]struct {
		request              string
		awaitsEnd, staysOpen bool
	}{
		"HTTP 1.0 to the end":              {request: http10, awaitsEnd: true},
		"HTTP 1.0 without closing":         {request: http10, awaitsEnd: true, staysOpen: true},
		"by length":                        {request: get("Connection: close")},
		"by length without closing":        {request: get("Connection: close"), staysOpen: true},
		"closing what the server has kept": {request: get()},
	} {
		for scheme, secure := range map[string]bool{"http": false, "https": true} {
			newRig(t).run(name+" over "+scheme, func(rig *testRig) {
				p := start(rig)
				addr := p.addr
				if secure {
					addr = p.serveTLS(certificate)
				}
				repeat(8, func() {
					w := rig.dial(addr)
					if secure {
						w = newWire(tls.Client(w.Conn, trust))
					}
					rig.expect(w.do(tt.request), message{"body": "abc"})
					if tt.awaitsEnd {
						w.rest()
					}
					if !tt.staysOpen {
						w.Close()
					}
				})
			})
		}
	}
	newRig(t).run("HTTP 2", func(rig *testRig) {
		p := start(rig)
		repeat(20, func() {
			conn, err := rig.http2Client().NewClientConn(rig.Context(), "http", p.addr)
			if !assert.NoError(rig, err) {
				return
			}
			defer conn.Close()
			res, err := conn.RoundTrip(p.newRequest("GET", nil))
			if assert.NoError(rig, err) {
				assert.Equal(rig, "abc", rig.readAll(res.Body))
			}
		})
	})
	newRig(t).run("after the refusal of a large upload", func(rig *testRig) {
		e := api(rig.named("abc"))
		e.MaxBodySize = 1
		p := rig.proxy(sitehttp.Options{MaxConns: clients}, e)
		repeat(8, func() { rig.expect(p.do(post(length(1<<20))), message{"status": "413"}) })
	})
}

func TestPausedReadersAreBoundedAndKeepTheirResponses(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux says what a client has yet to receive")
	}
	t.Parallel()
	const limit = 3
	rig, body := newRig(t), kilobytes(400)
	p := rig.proxy(sitehttp.Options{MaxConns: limit}, api(rig.backend(replies(ok(body))).addr))
	var paused []*wire
	for i := range int64(2 * limit) {
		w := p.dial()
		w.send(get("Connection: close"))
		rig.eventually("the connection lingers", func() bool { return p.Lingering() == i+1 })
		paused = append(paused, w)
	}
	rig.expect(p.do(get()), message{"end": "broken"})
	for _, w := range paused {
		w.send("\r\n") // a closed socket would answer with a reset
		rig.expect(w.read(), message{"body": body})
		w.Close()
	}
	rig.eventually("the connections are closed", func() bool { return p.Lingering() == 0 })
	rig.expect(p.do(get()), message{"body": body})
}

func TestConnectionsBeyondMaxConns(t *testing.T) {
	// simulate gives its test a proxy whose only slot is taken.
	simulate := func(name string, test func(rig *testRig, p *proxy, holder *wire)) {
		newRig(t).simulate(name, func(rig *testRig) {
			p := rig.proxy(sitehttp.Options{MaxConns: 1}, api(rig.named("abc")))
			holder := p.dial()
			rig.expect(holder.do(get()), message{"body": "abc"})
			test(rig, p, holder)
		})
	}
	refusedAfter := func(rig *testRig, p *proxy) time.Duration {
		start := time.Now()
		rig.expect(p.do(get()), message{"end": "broken"})
		return time.Since(start)
	}
	simulate("get a slot that is about to be freed", func(rig *testRig, p *proxy, holder *wire) {
		time.AfterFunc(150*time.Millisecond, func() { holder.Close() })
		rig.expect(p.do(get()), message{"body": "abc"})
	})
	simulate("do not wait once another has done so in vain", func(rig *testRig, p *proxy, _ *wire) {
		assert.Equal(rig, 200*time.Millisecond, refusedAfter(rig, p))
		assert.Zero(rig, refusedAfter(rig, p))
		time.Sleep(200 * time.Millisecond)
		assert.Equal(rig, 200*time.Millisecond, refusedAfter(rig, p))
	})
	simulate("do not wait if MaxConns others do", func(rig *testRig, p *proxy, _ *wire) {
		p.dial()
		assert.Zero(rig, refusedAfter(rig, p))
	})
	simulate("are served if Drain begins while they wait", func(rig *testRig, p *proxy, holder *wire) {
		w := p.dial()
		drained := p.drain(time.Minute)
		synctest.Wait()
		holder.Close()
		rig.expect(w.do(get()), message{"body": "abc"})
		assert.NoError(rig, receive(rig, drained))
	})
	simulate("are closed with the server", func(rig *testRig, p *proxy, _ *wire) {
		w := p.dial()
		p.server.Close()
		assert.Empty(rig, w.rest())
		synctest.Wait() // for the holder's connection to end too
		assert.Zero(rig, p.InUse())
	})
}

func TestHalfClosingATunnelLeavesItOpen(t *testing.T) {
	t.Parallel()
	rig := newRig(t)
	p, l, heard := rig.proxy(sitehttp.Options{}), rig.listen(), make(chan string, 1)
	p.server.Close()
	p.server = sitehttp.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == "OPTIONS" {
			p.ServeHTTP(w, r)
			return
		}
		c, _, err := http.NewResponseController(w).Hijack()
		if assert.NoError(rig, err) {
			c.(interface{ CloseWrite() error }).CloseWrite()
			heard <- rig.adopt(c).rest()
		}
	}))
	p.server.DisableGeneralOptionsHandler = true
	go p.server.Serve(p.Listener(l))
	w := rig.dial(l.Addr().String())
	rig.expect(w.do(request("OPTIONS *", length(1))+"a"), message{"status": "200"}) // the Handler leaves this body unread
	w.send(get())
	w.rest()
	w.send("abc")
	w.Conn.(*net.TCPConn).CloseWrite()
	assert.Equal(t, "abc", receive(rig, heard))
}
