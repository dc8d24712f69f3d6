package sitehttp_test

// This file tests Drain with clients that have left the network, which only Linux lets the proxy notice.

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// vanish makes a socket drop all that arrives.
func (rig *testRig) vanish(c net.Conn) {
	raw, err := c.(*net.TCPConn).SyscallConn()
	require.NoError(rig, err)
	dropAll := []syscall.SockFilter{{Code: syscall.BPF_RET | syscall.BPF_K}}
	require.NoError(rig, raw.Control(func(fd uintptr) {
		//lint:ignore SA1019 The successor of this call would be a further dependency.
		assert.NoError(rig, syscall.AttachLsf(int(fd), dropAll))
	}))
}

func TestHeavyVanishedClientsAreGivenUp(t *testing.T) {
	optin.Heavy.Require(t)
	t.Parallel()
	// The subtests only wait, so they run side by side whatever the number of processors.
	var all sync.WaitGroup
	defer all.Wait()
	run := func(name string, test func(rig *testRig)) { all.Go(func() { newRig(t).run(name, test) }) }

	run("one that has paused", func(rig *testRig) {
		p := rig.proxyTo(rig.backend(replies(ok(kilobytes(400)))).addr)
		w := p.dial()
		w.send(get("Connection: close"))
		rig.eventually("the connection lingers", func() bool { return p.Lingering() == 1 })
		time.Sleep(300 * time.Millisecond) // all that fits has arrived
		rig.vanish(w.Conn)
		assert.NoError(rig, receive(rig, p.drain(25*time.Second)))
	})
	if !testsize.Exhaustive() {
		return // the others take over five seconds; TestLingeringFollowsDelivery has them with a fake clock
	}
	certificate, trust := newRig(t).certificate()
	trust.ServerName, trust.NextProtos = "example.com", []string{"h2"}
	for _, scheme := range []string{"http", "https"} {
		for closer, idleTimeout := range map[string]time.Duration{"Drain": time.Hour, "the idle timeout": time.Second} {
			run("an idle one in HTTP 2 over "+scheme+" that "+closer+" closes", func(rig *testRig) {
				p, l := rig.proxyTo(rig.named("abc")), rig.listen()
				p.server.Close()
				p.server = sitehttp.NewServer(p.Handler)
				p.server.IdleTimeout = idleTimeout
				socket := rig.dial(l.Addr().String()).Conn
				l = p.Listener(l)
				client, r := rig.http2Client(), p.newRequest("GET", nil)
				client.DialContext = func(context.Context, string, string) (net.Conn, error) { return socket, nil }
				if scheme == "https" {
					l = tls.NewListener(l, &tls.Config{Certificates: certificate, NextProtos: []string{"h2"}})
					r.URL.Scheme, client.TLSClientConfig, client.Protocols = scheme, trust.Clone(), new(http.Protocols)
					client.Protocols.SetHTTP2(true)
				}
				go p.server.Serve(l)
				assert.Equal(rig, "abc", rig.readAll(rig.roundTrip(client, r).Body))
				rig.vanish(socket)
				if idleTimeout < time.Hour {
					rig.eventually("the connection lingers", func() bool { return p.Lingering() == 1 })
				}
				assert.NoError(rig, receive(rig, p.drain(25*time.Second)))
			})
		}
	}
}
