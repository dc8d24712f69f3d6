package sitehttp_test

// This file tests what is recorded of a download that its client cancels.

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestCanceledDownloadsAreTheClients(t *testing.T) {
	t.Parallel()
	start := func(rig *testRig) *proxy { return rig.proxyTo(rig.backend(floods(response(200, length(1<<30)))).addr) }
	newRig(t).run("in HTTP 1", func(rig *testRig) {
		p := start(rig)
		for range 10 {
			w := p.dial()
			w.send(get())
			w.readHead()
			w.send("G") // the server stops watching a connection on which the next request has begun
			take(w.in, 1<<20)
			w.Close()
			assert.ErrorIs(rig, receive(rig, p.records).Err, context.Canceled)
		}
	})
	newRig(t).run("in HTTP 2", func(rig *testRig) {
		p := start(rig)
		for range 50 {
			client, socket := rig.http2Client(), p.dial().Conn
			client.DialContext = func(context.Context, string, string) (net.Conn, error) { return socket, nil }
			take(rig.roundTrip(client, p.newRequest("GET", nil)).Body, 1<<20)
			socket.Close()
			assert.ErrorIs(rig, receive(rig, p.records).Err, context.Canceled)
		}
	})
}

// A failingWriter takes no body.
type failingWriter struct {
	http.ResponseWriter
	err error
}

func (w failingWriter) Write([]byte) (int, error) { return 0, w.err }

func TestOnlyHangUpsAmongFailedWritesAreCancellations(t *testing.T) {
	t.Parallel()
	rig := newRig(t)
	p := rig.proxyTo(rig.named("abc"))
	for err, isCancellation := range map[error]bool{
		&net.OpError{Op: "write", Err: syscall.EPIPE}:     true,
		errors.New("client disconnected"):                 true,
		&net.OpError{Op: "write", Err: syscall.ETIMEDOUT}: false,
		http.ErrContentLength:                             false,
	} {
		p.ServeHTTP(failingWriter{httptest.NewRecorder(), err}, p.newRequest("GET", http.NoBody))
		recorded := receive(rig, p.records).Err
		assert.Equal(t, isCancellation, errors.Is(recorded, context.Canceled), err)
		assert.Equal(t, !isCancellation, errors.Is(recorded, err), err)
	}
}
