package sitehttp_test

// This file tests how the connections of clients end.

import (
	"context"
	"io"
	"net"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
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
		newRig(t).run(status, func(t *rig) {
			t.Parallel()
			backend := staysSilent
			if status == "403" {
				backend = func(w *wire, _ message) { w.send(response(403, length(0))); w.rest() }
			}
			opts, e := sitehttp.Options{}, api(t.backend(backend).addr)
			change(&opts, &e)
			p := t.proxy(opts, e)
			for _, request := range []string{upload("POST", body), upload("POST", body, "Connection: close"), inOneChunk(body)} {
				w := p.dial()
				w.Conn.(*net.TCPConn).SetWriteBuffer(64 << 10)
				_, err := io.WriteString(w, request)
				require.NoError(t, err)
				t.expect(w.read(), message{"status": status})
				w.Close()
			}
			t.eventually("the connections are closed", func() bool { return p.InUse()[1] == 0 })
		})
	}
}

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

func (t *rig) dialSlowly(held *sync.RWMutex) func(context.Context, string, string) (net.Conn, error) {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		c, err := t.dialContext(ctx, network, addr)
		return slowLink{c, held}, err
	}
}

// closeAfterDrain covers Drain's second of notice, and the second after a server's GOAWAY.
const closeAfterDrain = 2300 * time.Millisecond

func TestDrainWaitsForSlowHTTP2Client(t *testing.T) {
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

func TestDrainWaitsForBegunRequests(t *testing.T) {
	newRig(t).simulate("that go on", func(t *rig) {
		p := t.proxyTo(t.named("abc"))
		fresh, kept, request := p.dial(), p.dial(), get()
		kept.do(request)
		drained := p.drain(time.Minute)
		for i := range 3 {
			fresh.send(request[i : i+1])
			kept.send(request[i : i+1])
			time.Sleep(4 * time.Second)
		}
		for _, w := range []*wire{fresh, kept} {
			t.expect(w.do(request[3:]), message{"body": "abc", "Connection": "close"})
		}
		assert.NoError(t, receive(t, drained))
	})
	newRig(t).simulate("but not for one that has stopped", func(t *rig) {
		p, start := t.proxyTo(t.named("abc")), time.Now()
		p.dial().send("GET /")
		assert.NoError(t, receive(t, p.drain(time.Minute)))
		assert.Less(t, time.Since(start), 8*time.Second)
	})
	newRig(t).simulate("and says if it could not", func(t *rig) {
		p := t.proxyTo(t.named("abc"))
		w := p.dial()
		w.do(get())
		w.send("GET /")
		assert.ErrorIs(t, receive(t, p.drain(3*time.Second)), context.DeadlineExceeded)
	})
}
