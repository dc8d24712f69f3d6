package sitehttp_test

import (
	"io"
	"net"
	"runtime"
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
	start := func(t *rig, behave behavior) (*proxy, *backend, *wire) {
		b := t.backend(behave)
		e := api(b.addr)
		e.Timeouts.Read = time.Second
		p, l := t.proxy(sitehttp.Options{}, e), &splicingListener{Listener: t.listen()}
		go p.server.Serve(p.Listener(l))
		t.Cleanup(func() { assert.Greater(t, int(l.spliced.Load()), len(body)/4) })
		return p, b, t.dial(l.Addr().String())
	}
	newRig(t).run("keeps both connections", func(t *rig) {
		p, b, w := start(t, inTurn(replies(whole), replies(whole+stray), replies(whole)))
		for _, conns := range []int{1, 1, 2} {
			t.expect(w.do(get()), message{"body": body})
			assert.EqualValues(t, len(body), receive(t, p.records).BytesOut)
			assert.EqualValues(t, conns, b.conns.Load())
		}
	})
	newRig(t).run("passes on what has come before a pause", func(t *rig) {
		resume := make(chan bool)
		_, _, w := start(t, func(w *wire, _ message) { w.send(first); <-resume; time.Sleep(300 * time.Millisecond); w.send(second) })
		w.send(get())
		w.readHead()
		t.arrives(w.in, body[:len(body)-len(second)])
		close(resume)
		t.arrives(w.in, second)
	})
	for name, behave := range map[string]behavior{"is cut": closesAfter(first), "times out": replies(first)} {
		newRig(t).run(name, func(t *rig) {
			p, _, w := start(t, behave)
			t.expect(w.do(get()), message{"end": "broken"})
			assert.Error(t, receive(t, p.records).Err)
		})
	}
	newRig(t).run("ends if the client leaves", func(t *rig) {
		p, b, w := start(t, floods(response(200, length(1<<30))))
		w.send(get())
		take(w.in, len(body))
		w.Close()
		assert.Error(t, receive(t, p.records).Err)
		t.eventually("the backend's connection is closed", func() bool { return b.open.Load() == 0 })
	})
}
