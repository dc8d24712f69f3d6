package sitehttp

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"sync"
	"time"

	"golang.org/x/net/http/httpguts"

	"github.com/readdress/readdress/internal/serve/forward"
)

// upgradeOf returns the protocols that a client offers to switch to. It is empty for an offer that is withdrawn.
func upgradeOf(r *http.Request) string {
	if !httpguts.HeaderValuesContainsToken(r.Header["Connection"], "upgrade") || r.ProtoMinor != 1 {
		return ""
	}
	offer := r.Header.Get("Upgrade")
	if forward.OffersHTTP(offer) {
		return ""
	}
	return offer
}

// awaitRequest waits until all of a request is written, which a 101 response can overtake. The
// trip goes on enforcing the timeouts.
func awaitRequest(t *trip, written <-chan error) error {
	select {
	case err := <-written:
		return err
	case <-t.ctx.Done():
		return context.Cause(t.ctx)
	}
}

// lastChunkDelay is the time that Options.Transport is given to send the end of a chunked body.
const lastChunkDelay = 250 * time.Millisecond

// awaitLastChunk holds back a tunnel whose first bytes could overtake the end of the request.
// An http.Transport reports a request as written while the last chunk is still in its buffer,
// and it has no hook for the flush that follows, so there is no event to wait for. Buffering the
// body would avoid chunks, but would lose its trailers and hold back an early refusal.
func (x *exchange) awaitLastChunk() {
	if x.h.opts.Transport != nil && x.upload != nil && x.needsChunks() {
		time.Sleep(lastChunkDelay)
	}
}

// tunnel passes on a 101 response, and then copies bytes in both directions.
func (x *exchange) tunnel(res *http.Response) {
	backend, _ := bareBody(res).(io.ReadWriteCloser)
	protocol := res.Header.Get("Upgrade")
	if backend == nil || protocol == "" || !httpguts.HeaderValuesContainsToken([]string{x.upgrade}, protocol) {
		x.fail(fmt.Errorf("sitehttp: the upstream switched to protocol %q, which the client did not offer", protocol))
		return
	}
	h := x.w.Header().Clone()
	x.responseHeader(h, res)
	h.Set("Connection", "Upgrade")
	h.Set("Upgrade", protocol)

	x.awaitLastChunk()
	x.endUpload() // it is complete, and what the client sends from now on belongs to the tunnel
	x.upload = nil
	client, buffered, err := http.NewResponseController(x.w).Hijack()
	if err != nil {
		x.fail(fmt.Errorf("sitehttp: cannot switch protocols: give the ResponseWriter's wrappers an Unwrap method: %w", err))
		return
	}
	hangUp := func() {
		backend.Close()
		client.Close()
	}
	defer hangUp()
	defer context.AfterFunc(x.h.drained, hangUp)()

	timeout := x.h.clientTimeout()
	client.SetWriteDeadline(deadline(timeout))
	buffered.WriteString("HTTP/1.1 101 Switching Protocols\r\n")
	h.Write(buffered)
	buffered.WriteString("\r\n")
	x.rec.Err = buffered.Flush()
	if x.rec.Err != nil {
		return
	}
	client.SetWriteDeadline(time.Time{})
	b := &bridge{idleTimeout: x.route.Timeouts.Read, idle: time.AfterFunc(time.Hour, hangUp), hangUp: hangUp}
	defer b.idle.Stop()
	b.touch()
	var inbound sync.WaitGroup
	inbound.Go(func() { x.rec.BytesIn += b.copy(impatientWriter{backend, x.route.timeouts.Write, hangUp}, buffered) })
	x.rec.BytesOut = b.copy(impatientWriter{client, timeout, hangUp}, backend)
	inbound.Wait()
}

// An impatientWriter gives up if one write takes too long.
type impatientWriter struct {
	dst     io.Writer
	timeout time.Duration
	giveUp  func()
}

func (w impatientWriter) Write(p []byte) (int, error) {
	defer time.AfterFunc(orNever(w.timeout), w.giveUp).Stop()
	return w.dst.Write(p)
}

func (w impatientWriter) CloseWrite() error { return closeWrite(w.dst) }

// halfClosedTimeout ends a tunnel that is silent after one side has finished.
const halfClosedTimeout = time.Minute

// A bridge joins two connections until they end or fall idle.
type bridge struct {
	hangUp func()
	idle   *time.Timer

	mu          sync.Mutex
	idleTimeout time.Duration
}

func (b *bridge) touch() {
	b.mu.Lock()
	defer b.mu.Unlock()
	resetTimer(b.idle, b.idleTimeout)
}

// Write notes that there is traffic.
func (b *bridge) Write(p []byte) (int, error) {
	b.touch()
	return len(p), nil
}

// copy copies one direction, and passes on its end.
func (b *bridge) copy(dst io.Writer, src io.Reader) int64 {
	n, err := io.Copy(dst, io.TeeReader(src, b))
	if err == nil {
		err = closeWrite(dst)
	}
	if err != nil {
		b.hangUp()
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.idleTimeout <= 0 {
		b.idleTimeout = halfClosedTimeout
		b.idle.Reset(b.idleTimeout)
	}
	return n
}
