//go:build unix

package sitehttp_test

// This file tests exchanges that outlast the alarm, the short deadline under which
// a reused connection starts.

import (
	"context"
	"net"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// An alarmTest is a proxy with one idle connection, whose deadlines it controls.
type alarmTest struct {
	*proxy
	upstream *backend
	wires    chan *wire // the backend's end, for each request that has arrived

	watched     atomic.Bool // the real read deadline has replaced the alarm
	ringAtOnce  atomic.Bool // the alarm is due as soon as it is set
	ringInWrite atomic.Bool // the alarm is due halfway through the next write
	expire      atomic.Bool // a read deadline of about an hour is due at once
}

func newAlarmTest(rig *testRig) *alarmTest {
	a := &alarmTest{wires: make(chan *wire, 4)}
	a.upstream = rig.backend(func(w *wire, r message) {
		if r["method"] == "POST" {
			echoes(w, r)
		} else {
			a.wires <- w
		}
	})
	a.proxy = rig.proxy(sitehttp.Options{
		Timeouts:   ingress.Timeouts{Read: time.Hour},
		MaxConnAge: time.Hour,
		DialContext: func(ctx context.Context, network, addr string) (net.Conn, error) {
			c, err := rig.dialContext(ctx, network, addr)
			if err != nil {
				return nil, err
			}
			return alarmSocket{c.(*net.TCPConn), a}, nil
		},
	}, api(a.upstream.addr))
	a.echo("first")
	return a
}

// echo makes a quick exchange, and waits until its connection is idle.
func (a *alarmTest) echo(body string) {
	a.rig.Helper()
	a.rig.expect(a.do(upload("POST", body)), message{"status": "200", "body": body})
	assert.NoError(a.rig, receive(a.rig, a.records).Err)
}

// begin sends a GET, which the test responds to in the backend's place.
func (a *alarmTest) begin() (client, backend *wire) {
	client = a.dial()
	client.send(get())
	return client, receive(a.rig, a.wires)
}

type alarmSocket struct {
	*net.TCPConn
	test *alarmTest
}

func (s alarmSocket) SetDeadline(at time.Time) error {
	s.test.watched.Store(false)
	if s.test.ringAtOnce.Load() {
		at = time.Now()
	}
	return s.TCPConn.SetDeadline(at)
}

func (s alarmSocket) SetReadDeadline(at time.Time) error {
	s.test.watched.Store(true)
	if s.test.expire.Load() && time.Until(at).Round(time.Hour) == time.Hour {
		at = time.Now()
	}
	return s.TCPConn.SetReadDeadline(at)
}

func (s alarmSocket) Write(p []byte) (int, error) {
	if s.test.watched.Load() || !s.test.ringInWrite.Swap(false) {
		return s.TCPConn.Write(p)
	}
	n, _ := s.TCPConn.Write(p[:len(p)/2])
	s.TCPConn.SetDeadline(time.Now())
	return n, os.ErrDeadlineExceeded
}

func TestHeavyAlarmWhileReading(t *testing.T) {
	optin.Heavy.Require(t)
	stream := response(200, chunked) + chunk("one")
	for name, c := range map[string]struct {
		before, after string // the alarm
	}{
		"no response yet": {"", ok("onetwo")},
		"interim":         {response(103), ok("onetwo")},
		"head":            {ok("onetwo")[:30], ok("onetwo")[30:]},
		"body":            {response(200, length(6)) + "one", "two"},
		"stream":          {stream, chunk("two") + lastChunk},
	} {
		run := func(outcome string, test func(rig *testRig, a *alarmTest)) {
			newRig(t).run(name+"/"+outcome, func(rig *testRig) { test(rig, newAlarmTest(rig)) })
		}
		run("completes", func(rig *testRig, a *alarmTest) {
			client, backend := a.begin()
			backend.send(c.before)
			rig.eventually("the alarm rings", a.watched.Load)
			backend.send(c.after)
			rig.expect(client.read(), message{"status": "200", "body": "onetwo"})
			assert.NoError(rig, receive(rig, a.records).Err)
			a.echo("next")
			assert.EqualValues(rig, 3, a.upstream.requests.Load())
		})
		run("client leaves", func(rig *testRig, a *alarmTest) {
			client, backend := a.begin()
			backend.send(c.before)
			client.Close()
			assert.ErrorIs(rig, receive(rig, a.records).Err, context.Canceled)
			rig.eventually("the backend's connection is closed", func() bool { return a.upstream.open.Load() == 0 })
			a.echo("next")
			assert.EqualValues(rig, 3, a.upstream.requests.Load())
		})
	}
}

func TestTimeoutAfterAlarm(t *testing.T) {
	newRig(t).run("before the response", func(rig *testRig) {
		a := newAlarmTest(rig)
		a.expire.Store(true)
		client, _ := a.begin()
		rig.expect(client.read(), message{"status": "504"})
		rig.eventually("the backend's connection is closed", func() bool { return a.upstream.open.Load() == 0 })
		assert.EqualValues(rig, 2, a.upstream.requests.Load())
	})
	newRig(t).run("in a stream", func(rig *testRig) {
		a := newAlarmTest(rig)
		client, backend := a.begin()
		backend.send(response(200, chunked))
		m := client.readHead()
		rig.eventually("the alarm rings", a.watched.Load)
		a.expire.Store(true)
		backend.send(chunk("one")) // each read renews the deadline
		rig.expect(client.readBody(m), message{"status": "200", "end": "broken"})
		assert.ErrorIs(rig, receive(rig, a.records).Err, os.ErrDeadlineExceeded)
	})
}

func TestAlarmWhileSending(t *testing.T) {
	newRig(t).run("before the connection is checked", func(rig *testRig) {
		a := newAlarmTest(rig)
		a.ringAtOnce.Store(true)
		a.echo("once")
		assert.EqualValues(rig, 2, a.upstream.requests.Load())
		assert.EqualValues(rig, 2, a.upstream.conns.Load())
	})
	newRig(t).run("in the request", func(rig *testRig) {
		a := newAlarmTest(rig)
		a.ringInWrite.Store(true)
		a.echo(kilobytes(4))
		assert.EqualValues(rig, 2, a.upstream.requests.Load())
	})
}
