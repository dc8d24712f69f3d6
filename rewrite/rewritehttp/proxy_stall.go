package rewritehttp

// Ending an upload that its backend has stopped reading. The proxy then stops reading too, and so cannot notice
// that an HTTP/1 client has left. ResponseHeaderTimeout does not help, since it begins after the last byte.

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"sync"
	"time"
)

const (
	// maxStall is long because the buffers of a socket empty in large steps. Behind them, a backend that reads
	// 12 KB a second takes nothing for over a minute.
	maxStall = 10 * time.Minute
	// maxSmallBody fits into those buffers, so it cannot stall.
	maxSmallBody = 32 << 10
)

var errStalled = fmt.Errorf("the backend has read nothing of the upload for %v: %w", maxStall, os.ErrDeadlineExceeded)

// mayStall reports whether r has a body from an HTTP/1 client that does not fit into those buffers.
func mayStall(r *http.Request) bool {
	return hasBody(r) && r.ProtoMajor < 2 && (r.ContentLength <= 0 || r.ContentLength > maxSmallBody)
}

// sendWatched cancels r if, for maxStall, the transport takes nothing of its body and the backend sends nothing.
func (t *ProxyTransport) sendWatched(r *http.Request) (*http.Response, error) {
	ctx, cancel := context.WithCancelCause(r.Context())
	body := &timedBody{body: r.Body, timer: time.AfterFunc(maxStall, func() { cancel(errStalled) })}
	body.timer.Stop()
	end := func() {
		body.endTimer()
		cancel(nil)
	}
	watched := r.WithContext(ctx)
	watched.Body = body
	res, err := t.send(watched)
	switch {
	case err != nil && context.Cause(ctx) == errStalled:
		end()
		return nil, errStalled
	case err != nil, res.StatusCode == http.StatusSwitchingProtocols: // a tunnel no longer depends on the context
		end()
	default:
		res.Body = &timedAnswer{res.Body, body, end}
	}
	return res, err
}

// A timedBody runs its timer from the end of one read to the beginning of the next, while the transport is writing.
// A slow client is not the backend's fault.
type timedBody struct {
	body  io.ReadCloser
	timer *time.Timer

	mu                  sync.Mutex
	isRunning, hasEnded bool
}

func (b *timedBody) Read(p []byte) (int, error) {
	b.setRunning(false)
	n, err := b.body.Read(p)
	b.setRunning(err == nil)
	return n, err
}

func (b *timedBody) Close() error {
	b.endTimer()
	return b.body.Close()
}

func (b *timedBody) setRunning(isRunning bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.isRunning = isRunning && !b.hasEnded
	if b.isRunning {
		b.timer.Reset(maxStall)
	} else {
		b.timer.Stop()
	}
}

// endTimer stops the timer for good, even if a read is still pending.
func (b *timedBody) endTimer() {
	b.mu.Lock()
	b.hasEnded = true
	b.mu.Unlock()
	b.setRunning(false)
}

// extendTimer lets a running timer begin again.
func (b *timedBody) extendTimer() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.isRunning {
		b.timer.Reset(maxStall)
	}
}

// A timedAnswer spares a backend that ignores the upload, but is still sending its response.
type timedAnswer struct {
	body   io.ReadCloser
	upload *timedBody
	end    func()
}

func (a *timedAnswer) Read(p []byte) (int, error) {
	defer a.upload.extendTimer()
	return a.body.Read(p)
}

func (a *timedAnswer) Close() error {
	defer a.end()
	return a.body.Close()
}
