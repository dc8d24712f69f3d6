package splithttp

// Taking servers out, and waiting for their requests.

import (
	"context"
	"fmt"
)

// SetOut takes a server out, or puts it back. A server that is out finishes its requests and gets no others, even if
// it is the last. SetOut returns false if the pool has no server of that name.
func (p *Pool) SetOut(name string, isOut bool) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	s := p.current().byName[name]
	if s == nil {
		return false
	}
	if s.isOut && !isOut {
		s.wait = wait{} // it may have been restarted, so its next turn tries it
	}
	s.isOut = isOut
	return true
}

// Drain takes a server out like [Pool.SetOut], and returns nil as soon as it has no request in progress. Call it before
// a reload removes the name, because it returns an error for a name that the pool does not have.
//
// If ctx ends first, Drain returns ctx.Err(). A stream or a WebSocket may never finish, so give ctx a deadline.
// In both cases, the server stays out until SetOut puts it back.
func (p *Pool) Drain(ctx context.Context, name string) error {
	idle, err := p.beginDrain(name)
	if idle == nil { // the name is unknown, or nothing is active
		return err
	}
	select {
	case <-idle:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// beginDrain takes a server out. If that has requests in progress, it returns a channel that the last of them closes.
func (p *Pool) beginDrain(name string) (idle <-chan struct{}, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	s := p.current().byName[name]
	if s == nil {
		return nil, fmt.Errorf("splithttp: the pool has no server %q: pass a name that Servers lists", name)
	}
	s.isOut = true
	if s.active > 0 && s.idle == nil {
		s.idle = make(chan struct{})
	}
	return s.idle, nil
}

// endRequest counts one request in progress less, and ends the drains after the last.
func (h *health) endRequest() {
	h.active--
	if h.active == 0 && h.idle != nil {
		close(h.idle)
		h.idle = nil
	}
}
