package sitehttp

import (
	"io"
	"time"
)

// gatherDelay is how long part of a request may wait for more.
const gatherDelay = time.Millisecond

// A gatherer joins the pieces of a request of known length into large writes. A client's
// TLS yields at most 16 KiB at a time, and a system call for each would cost more than
// decrypting it.
type gatherer struct {
	dst       io.Writer
	lock      chan struct{} // held during writes to dst
	timer     *time.Timer
	pending   copyBuffer // nil if it is empty
	remaining int64
	err       error
}

func newGatherer(dst io.Writer, length int64) *gatherer {
	g := &gatherer{dst: dst, remaining: length, lock: make(chan struct{}, 1)}
	g.timer = time.AfterFunc(never, func() {
		g.lock <- struct{}{}
		defer func() { <-g.lock }()
		g.flush()
	})
	return g
}

// Write has passed everything on when it returns for the last time.
func (g *gatherer) Write(p []byte) (n int, err error) {
	g.lock <- struct{}{}
	defer func() { <-g.lock }()
	for n < len(p) && g.err == nil {
		if g.pending == nil {
			g.timer.Reset(gatherDelay)
		}
		added := g.pending.add(p[n:])
		n, g.remaining = n+added, g.remaining-int64(added)
		if g.pending.full() || g.remaining == 0 {
			g.flush()
		}
	}
	return n, g.err
}

func (g *gatherer) Close() error { return nil }

func (g *gatherer) flush() {
	g.timer.Stop()
	if g.pending != nil {
		_, g.err = g.dst.Write(g.pending)
		g.pending.free()
		g.pending = nil
	}
}
