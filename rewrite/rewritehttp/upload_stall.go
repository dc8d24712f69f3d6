package rewritehttp

// Ending an upload that its backend has stopped reading. The proxy then stops reading too, and so cannot notice
// that an HTTP/1 client has left. ResponseHeaderTimeout does not help, since it begins after the last byte.

import (
	"context"
	"fmt"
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

// A stallTimer cancels a request if it runs for maxStall. It runs from the end of one read of the body to the
// beginning of the next, while the transport is writing.
type stallTimer struct {
	mu        sync.Mutex
	cancel    context.CancelCauseFunc // nil for a small body, and after end
	timer     *time.Timer
	isRunning bool
}

// attach returns the context for a request whose body has the given length, or -1.
func (s *stallTimer) attach(ctx context.Context, length int64) context.Context {
	if length <= 0 || length > maxSmallBody {
		ctx, s.cancel = context.WithCancelCause(ctx)
	}
	return ctx
}

func (s *stallTimer) start() {
	s.mu.Lock()
	defer s.mu.Unlock()
	cancel := s.cancel
	if cancel == nil {
		return
	}
	if s.timer == nil {
		s.timer = time.AfterFunc(maxStall, func() { cancel(errStalled) })
	}
	s.timer.Reset(maxStall)
	s.isRunning = true
}

// extend lets a running timer begin again, for a backend that ignores the upload but is still sending its response.
func (s *stallTimer) extend() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.isRunning {
		s.timer.Reset(maxStall)
	}
}

func (s *stallTimer) pause() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.isRunning {
		s.timer.Stop()
		s.isRunning = false
	}
}

// end stops the timer for good, even if a read is still pending.
func (s *stallTimer) end() {
	s.mu.Lock()
	s.cancel = nil
	s.mu.Unlock()
	s.pause()
}
