package sitehttp_test

// This file tests how the connections of clients end.

import (
	"bytes"
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"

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

func TestDrainWithIdleHTTP2Client(t *testing.T) {
	newRig(t).simulate("that ignores GOAWAY", func(t *rig) {
		p := t.proxyTo(t.backend(replies(ok(kilobytes(3000)))).addr)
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
		receive(t, ended)
		assert.NoError(t, receive(t, p.drain(8*time.Second)))
	})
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
