package sitehttp_test

import (
	"io"
	"net"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// A splicingListener counts what its connections get through ReadFrom.
type splicingListener struct {
	net.Listener
	spliced atomic.Int64
}

func (l *splicingListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return splicingConn{c.(*net.TCPConn), l}, nil
}

type splicingConn struct {
	*net.TCPConn
	l *splicingListener
}

func (c splicingConn) NetConn() net.Conn { return c.TCPConn }

func (c splicingConn) ReadFrom(r io.Reader) (int64, error) {
	n, err := c.TCPConn.ReadFrom(r)
	c.l.spliced.Add(n)
	return n, err
}

func TestSplice(t *testing.T) {
	t.Parallel()
	if runtime.GOOS != "linux" {
		t.Skip("only Linux splices")
	}
	body := newRig(t).readAll(noise(1 << 20))
	whole := ok(body)
	first, second := whole[:len(whole)/2], whole[len(whole)/2:]
	start := func(rig *testRig, behave behavior) (*proxy, *backend, *wire) {
		b := rig.backend(behave)
		e := api(b.addr)
		e.Timeouts.Read = time.Second
		p, l := rig.proxy(sitehttp.Options{}, e), &splicingListener{Listener: rig.listen()}
		go p.server.Serve(p.Listener(l))
		rig.Cleanup(func() { assert.Greater(rig, int(l.spliced.Load()), len(body)/4) })
		return p, b, rig.dial(l.Addr().String())
	}
	newRig(t).run("keeps both connections", func(rig *testRig) {
		p, b, w := start(rig, inTurn(replies(whole), replies(whole+stray), replies(whole)))
		for _, conns := range []int{1, 1, 2} {
			rig.expect(w.do(get()), message{"body": body})
			assert.EqualValues(rig, len(body), receive(rig, p.records).BytesOut)
			assert.EqualValues(rig, conns, b.conns.Load())
		}
	})
	newRig(t).run("passes on what has come before a pause", func(rig *testRig) {
		resume := make(chan bool)
		_, _, w := start(rig, func(w *wire, _ message) { w.send(first); <-resume; time.Sleep(300 * time.Millisecond); w.send(second) })
		w.send(get())
		w.readHead()
		rig.arrives(w.in, body[:len(body)-len(second)])
		close(resume)
		rig.arrives(w.in, second)
	})
	for name, behave := range map[string]behavior{"is cut": closesAfter(first), "times out": replies(first)} {
		newRig(t).run(name, func(rig *testRig) {
			p, _, w := start(rig, behave)
			rig.expect(w.do(get()), message{"end": "broken"})
			assert.Error(rig, receive(rig, p.records).Err)
		})
	}
	newRig(t).run("ends if the client leaves", func(rig *testRig) {
		p, b, w := start(rig, floods(response(200, length(1<<30))))
		w.send(get())
		take(w.in, len(body))
		w.Close()
		assert.Error(rig, receive(rig, p.records).Err)
		rig.eventually("the backend's connection is closed", func() bool { return b.open.Load() == 0 })
	})
}

// A strictListener gives each write of its connections a moment.
type strictListener struct {
	net.Listener
	written atomic.Int64
}

func (l *strictListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return strictConn{c.(*net.TCPConn), l}, nil
}

// A strictConn inherits a ReadFrom that would go past its Write.
type strictConn struct {
	*net.TCPConn
	l *strictListener
}

func (c strictConn) Write(p []byte) (int, error) {
	c.SetWriteDeadline(time.Now().Add(300 * time.Millisecond))
	n, err := c.TCPConn.Write(p)
	c.l.written.Add(int64(n))
	return n, err
}

func TestFailedWriteLeavesNoGap(t *testing.T) {
	t.Parallel()
	body := newRig(t).readAll(noise(16 << 20))
	download := func(rig *testRig, p *proxy, l net.Listener) (received string) {
		go p.server.Serve(p.Listener(l))
		w := rig.dial(l.Addr().String())
		w.send(get())
		assert.Error(rig, receive(rig, p.records).Err)
		got := w.read()
		assert.Equal(rig, "broken", got["end"])
		assert.True(rig, strings.HasPrefix(body, got["body"]), "the body has a gap")
		return got["body"]
	}
	newRig(t).run("under a listener's limit", func(rig *testRig) {
		l := &strictListener{Listener: rig.listen()}
		received := download(rig, rig.proxyTo(rig.backend(replies(ok(body))).addr), l)
		assert.Greater(rig, int(l.written.Load()), len(received), "some bytes have gone past Write")
	})
	newRig(t).run("under the server's WriteTimeout", func(rig *testRig) {
		p := rig.proxyTo(rig.backend(replies(ok(body))).addr)
		p.server.Close()
		p.server = sitehttp.NewServer(p)
		p.server.WriteTimeout = 300 * time.Millisecond
		download(rig, p, rig.listen())
	})
}

func TestFailuresOfLargeDownloadsAreAttributed(t *testing.T) {
	t.Parallel()
	const size = 1 << 20
	start := func(rig *testRig, first behavior) *proxy {
		pods := endpoints(rig.backend(first).addr, rig.named("other"))
		return rig.proxy(sitehttp.Options{Endpoints: pods, DownTime: time.Hour}, api("pods:80"))
	}
	newRig(t).run("to a backend that resets", func(rig *testRig) {
		received := make(chan bool)
		p := start(rig, func(w *wire, _ message) {
			w.send(response(200, length(2*size)) + kilobytes(size>>10))
			<-received
			time.Sleep(100 * time.Millisecond) // this wait is not the client's doing
			w.Conn.(*net.TCPConn).SetLinger(0)
			w.Close()
		})
		broken := 0
		for range 12 {
			w := p.dial()
			w.send(get())
			if w.readHead()["Content-Length"] != "5" {
				take(w.in, size)
				received <- true
				broken++
			}
			receive(rig, p.records)
			w.Close()
		}
		// On a busy machine this client can be slow, and then its download does not count against the pod.
		assert.GreaterOrEqual(rig, broken, 3, "downloads until the pod is left out")
		assert.Less(rig, broken, 6, "the pod has kept its half of the downloads")
	})
	newRig(t).run("and not to one whose clients do", func(rig *testRig) {
		p, begun := start(rig, floods(response(200, length(1<<30)))), 0
		for range 12 {
			w := p.dial()
			w.send(get())
			if w.readHead()["Content-Length"] != "5" {
				take(w.in, size)
				begun++
			}
			w.Conn.(*net.TCPConn).SetLinger(0)
			w.Close()
			receive(rig, p.records)
		}
		assert.Equal(rig, 6, begun)
	})
}
