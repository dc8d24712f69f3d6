package sitehttp_test

// This file tests what Drain waits for, and what it does not.

import (
	"bytes"
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"

	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// A slowLink takes a millisecond for each read of 4 KiB, and can be held.
type slowLink struct {
	net.Conn
	held *sync.RWMutex
}

func (c slowLink) Read(p []byte) (int, error) {
	time.Sleep(time.Millisecond)
	n, err := c.Conn.Read(p[:min(len(p), 4<<10)])
	c.held.RLock()
	defer c.held.RUnlock()
	return n, err
}

func (rig *testRig) dialSlowly(held *sync.RWMutex) func(context.Context, string, string) (net.Conn, error) {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		c, err := rig.dialContext(ctx, network, addr)
		return slowLink{c, held}, err
	}
}

// closeAfterDrain covers Drain's second of notice, and the second after a server's GOAWAY.
const closeAfterDrain = 2300 * time.Millisecond

func TestHeavyDrainWaitsForSlowHTTP2Client(t *testing.T) {
	optin.Heavy.Require(t)
	t.Parallel()
	rig, body := newRig(t), kilobytes(300)
	p, client := rig.proxyTo(rig.backend(replies(ok(body))).addr), rig.http2Client()
	var held sync.RWMutex
	client.DialContext = rig.dialSlowly(&held)
	res := rig.roundTrip(client, p.newRequest("GET", nil))
	held.Lock()
	drained := p.drain(rig.patience)
	time.Sleep(closeAfterDrain)
	assert.Empty(t, drained)
	held.Unlock()
	assert.Len(t, rig.readAll(res.Body), len(body))
	assert.NoError(t, receive(rig, drained))
}

func TestDrainWithIdleHTTP2Client(t *testing.T) {
	newRig(t).simulate("that ignores GOAWAY", func(rig *testRig) {
		p := rig.proxyTo(rig.backend(replies(ok(kilobytes(3000)))).addr)
		w := p.dial()
		w.send(http2.ClientPreface)
		frames, ended := http2.NewFramer(w, w.in), make(chan struct{})
		go func() {
			for f, err := frames.ReadFrame(); err == nil; f, err = frames.ReadFrame() {
				if data, ok := f.(*http2.DataFrame); ok && data.StreamEnded() {
					close(ended)
				}
			}
		}()
		var head bytes.Buffer
		for encoder, fields := hpack.NewEncoder(&head), strings.Fields(":method GET :scheme http :authority h :path /api/x"); len(fields) > 0; fields = fields[2:] {
			encoder.WriteField(hpack.HeaderField{Name: fields[0], Value: fields[1]})
		}
		frames.WriteSettings(http2.Setting{ID: http2.SettingInitialWindowSize, Val: 1 << 30})
		frames.WriteWindowUpdate(0, 1<<30)
		frames.WriteHeaders(http2.HeadersFrameParam{StreamID: 1, BlockFragment: head.Bytes(), EndHeaders: true, EndStream: true})
		receive(rig, ended)
		assert.NoError(rig, receive(rig, p.drain(8*time.Second)))
	})
}

func TestDrainWaitsForBegunRequests(t *testing.T) {
	newRig(t).simulate("that go on", func(rig *testRig) {
		p := rig.proxyTo(rig.named("abc"))
		fresh, kept, request := p.dial(), p.dial(), get()
		kept.do(request)
		drained := p.drain(time.Minute)
		for i := range 3 {
			fresh.send(request[i : i+1])
			kept.send(request[i : i+1])
			time.Sleep(4 * time.Second)
		}
		for _, w := range []*wire{fresh, kept} {
			rig.expect(w.do(request[3:]), message{"body": "abc", "Connection": "close"})
		}
		assert.NoError(rig, receive(rig, drained))
	})
	newRig(t).simulate("but not for one that has stopped", func(rig *testRig) {
		p, start := rig.proxyTo(rig.named("abc")), time.Now()
		p.dial().send("GET /")
		assert.NoError(rig, receive(rig, p.drain(time.Minute)))
		assert.Less(rig, time.Since(start), 8*time.Second)
	})
	newRig(t).simulate("and says if it could not", func(rig *testRig) {
		p := rig.proxyTo(rig.named("abc"))
		w := p.dial()
		w.do(get())
		w.send("GET /")
		assert.ErrorIs(rig, receive(rig, p.drain(3*time.Second)), context.DeadlineExceeded)
	})
}

// shutsDownAtOnce drains p while a client keeps sending a heartbeat, and checks that this
// does not put off Shutdown beyond the second of notice.
func (rig *testRig) shutsDownAtOnce(p *proxy, client *wire, heartbeat string) {
	go func() {
		for rig.Context().Err() == nil {
			client.send(heartbeat)
			time.Sleep(200 * time.Millisecond)
		}
	}()
	shutDown := make(chan bool, 2)
	p.server.RegisterOnShutdown(func() { shutDown <- true })
	p.drain(rig.patience)
	select {
	case <-shutDown:
	case <-time.After(4 * time.Second): // less than a pause in a request's head may take
		rig.Error("the server has not been shut down")
	}
}

func TestTalkingClientsDoNotPutOffShutdown(t *testing.T) {
	t.Parallel()
	servers := map[string]func(*http.Server){
		"NewServer":                  func(*http.Server) {},
		"a ConnState of the caller":  func(s *http.Server) { s.ConnState = func(net.Conn, http.ConnState) {} },
		"a server that has no hooks": func(s *http.Server) { s.ConnState, s.ConnContext = nil, nil },
	}
	clients := map[string]struct{ request, heartbeat string }{
		"WebSocket": {get(webSocket), "pong"},
		"upload":    {post(chunked), chunk("a")},
	}
	silent := func(w *wire, r message) {
		if r["Upgrade"] != "" {
			w.send(response(101, webSocket))
		}
		w.rest()
	}
	start := func(rig *testRig, change func(*http.Server)) (*proxy, *wire) {
		p, l := rig.proxyTo(rig.backend(silent).addr), rig.listen()
		p.server.Close()
		p.server = sitehttp.NewServer(p.Handler)
		change(p.server)
		go p.server.Serve(p.Listener(l))
		w := rig.dial(l.Addr().String())
		rig.eventually("the client is accepted", func() bool { return p.InUse()[1] == 1 })
		return p, w
	}
	// The subtests only wait, so they run side by side whatever the number of processors.
	var all sync.WaitGroup
	defer all.Wait()
	run := func(name string, test func(rig *testRig)) { all.Go(func() { newRig(t).run(name, test) }) }

	for client, tt := range clients {
		for server, change := range servers {
			run(client+" on "+server, func(rig *testRig) {
				p, w := start(rig, change)
				w.send(tt.request)
				rig.shutsDownAtOnce(p, w, tt.heartbeat)
			})
		}
		run(client+" through a wrapper", func(rig *testRig) {
			p, l := rig.proxyTo(rig.backend(silent).addr), rig.listen()
			go p.server.Serve(opaqueListener{p.Listener(l)})
			w := rig.dial(l.Addr().String())
			rig.eventually("the client is accepted", func() bool { return p.InUse()[1] == 1 })
			w.send(tt.request)
			rig.shutsDownAtOnce(p, w, tt.heartbeat)
		})
		run(client+" to another handler", func(rig *testRig) {
			p, w := start(rig, func(s *http.Server) {
				s.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					io.Copy(io.Discard, r.Body)
					if c, _, err := http.NewResponseController(w).Hijack(); err == nil {
						go io.Copy(io.Discard, rig.adopt(c))
					}
				})
			})
			w.send(tt.request)
			rig.shutsDownAtOnce(p, w, tt.heartbeat)
		})
	}

	run("blank lines behind a request", func(rig *testRig) {
		p := rig.proxyTo(rig.named("abc"))
		w := p.dial()
		w.do(get())
		w.send("\r\n")
		rig.shutsDownAtOnce(p, w, "")
	})

	const settings, windowUpdate = "\x00\x00\x00\x04\x00\x00\x00\x00\x00", "\x00\x00\x04\x08\x00\x00\x00\x00\x00\x00\x00\x00\x01"
	run("HTTP 2 before its first request", func(rig *testRig) {
		p, w := start(rig, servers["NewServer"])
		w.send(http2.ClientPreface + settings)
		rig.shutsDownAtOnce(p, w, windowUpdate)
	})
	run("HTTP 2 over TLS before its first request", func(rig *testRig) {
		certificate, trust := rig.certificate()
		trust.ServerName, trust.NextProtos = "example.com", []string{"h2"}
		p := rig.proxyTo(rig.named("abc"))
		w := newWire(tls.Client(rig.dial(p.serveTLS(certificate)).Conn, trust))
		w.send(http2.ClientPreface + settings)
		rig.shutsDownAtOnce(p, w, windowUpdate)
	})
}
