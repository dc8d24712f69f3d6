package sitehttp

import (
	"errors"
	"io"
	"sync"
	"sync/atomic"
	"time"
)

// continueTimeout is how long a backend has to answer Expect: 100-continue.
const continueTimeout = time.Second

var errWithdrawn = errors.New("sitehttp: the request body is no longer this attempt's")

// An upload is a request body that is sent while the response is awaited. Each
// attempt has a pump, which sends what the upload has kept and then reads on.
type upload struct {
	src       *source
	length    int64         // negative if unknown
	trailers  []string      // the announced names
	reading   chan struct{} // a lock on src
	continued chan struct{} // receives when the body may be requested from the client
	progress  chan struct{} // receives when a pump has read from the client; nil unless that expects a 100

	size     atomic.Int64 // the bytes read from src
	complete atomic.Bool
	invited  atomic.Bool // a backend has sent 100 Continue

	mu      sync.Mutex
	kept    spool // the last bytes read
	keep    bool  // streamed bytes are kept as long as they fit in memory
	current *pump
	closed  bool
	err     error // never the backend's fault
}

func newUpload(src *source, s *storage) *upload {
	return &upload{
		src: src, length: src.remaining, kept: spool{storage: s},
		reading: make(chan struct{}, 1), continued: make(chan struct{}, 1),
	}
}

// fill reads and keeps the body before any attempt, until it ends or u.kept is full.
func (u *upload) fill() error {
	buf := buffers.Get().(*buffer)
	defer buffers.Put(buf)
	for u.err == nil && !u.complete.Load() && u.kept.full == nil {
		n, err := u.src.Read(buf[:])
		u.record(buf[:n], err, false)
	}
	return u.err
}

// record notes the result of a read. If no pump sends the piece, it is kept for the
// next one. The caller holds u.mu.
func (u *upload) record(piece []byte, err error, sending bool) {
	u.size.Add(int64(len(piece)))
	u.complete.Store(err == io.EOF)
	switch {
	case err != nil && err != io.EOF:
		u.err = err
	case u.closed:
	case !sending:
		u.kept.write(piece)
	case !u.keep:
		u.kept.reset()
	default:
		rest := u.kept.hold(piece)
		if len(rest) > 0 {
			u.keep = false
			u.kept.reset()
		}
	}
}

// withdraw takes the body from its pump for another attempt. It returns false, and
// does nothing, if part of the body is gone. u may be nil.
func (u *upload) withdraw() bool {
	if u == nil {
		return true
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	whole := u.err == nil && u.kept.size() == u.size.Load()
	if whole {
		u.current = nil
	}
	return whole
}

// awaitFirstRead holds back a response that has followed the backend's 100 Continue at once. The server sends the
// client its 100 when the body is first read, but not once the response has begun, and then both sides would wait.
func (u *upload) awaitFirstRead() {
	if u.progress == nil || !u.invited.Load() || u.size.Load() > 0 {
		return
	}
	select {
	case <-u.progress:
	case <-time.After(continueTimeout): // the client has its 100 by now, but may wait for the response
	}
}

// commit frees what was kept only for another attempt, as the response may last long.
func (u *upload) commit() {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.keep = false
	if u.current != nil && u.current.offset == u.size.Load() {
		u.kept.reset()
	}
}

func (u *upload) close() {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.current, u.closed = nil, true
	u.kept.reset()
}

// failure returns the error from reading or keeping the body. u may be nil.
func (u *upload) failure() error {
	if u == nil {
		return nil
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.err
}

// awaitsClient reports whether a read of the body is pending. u may be nil.
func (u *upload) awaitsClient() bool { return u != nil && len(u.reading) > 0 }

// notify wakes the receiver of c, which has room for one signal.
func notify(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// A pump sends an upload to one attempt, on a goroutine of its own.
type pump struct {
	u       *upload
	t       *trip
	expects bool        // the request has Expect: 100-continue
	offset  int64       // guarded by u.mu
	ending  atomic.Bool // only the last write is left
}

func (x *exchange) newPump(t *trip) *pump {
	u, p := x.upload, &pump{u: x.upload, t: t, expects: len(x.requestHeader()["Expect"]) > 0}
	u.mu.Lock()
	defer u.mu.Unlock()
	u.current = p
	return p
}

// run writes the body to dst, and closes dst if that is complete. If the body fails, it
// cancels the trip.
func (p *pump) run(dst io.WriteCloser) error {
	t := p.t
	defer t.await(t.timeouts.Read)
	if p.expects { // the first read makes the server send 100 Continue
		t.await(0)
		select {
		case <-p.u.continued:
		case <-time.After(continueTimeout):
		case <-t.ctx.Done():
		}
	}
	buf := newCopyBuffer(false)
	defer buf.free()
	for t.ctx.Err() == nil {
		t.await(0) // a slow client is not the backend's fault
		n, err := p.read(buf)
		if err != nil && err != io.EOF {
			t.cancel(err)
			return err
		}
		p.ending.Store(err == io.EOF)
		t.await(t.timeouts.Write)
		if n > 0 {
			t.weigh(p.u.size.Load())
			if _, err := dst.Write(buf[:n]); err != nil {
				return err
			}
		}
		if err == io.EOF {
			err = dst.Close()
			if errors.Is(err, errBody) {
				t.cancel(err)
			}
			return err
		}
	}
	return t.ctx.Err()
}

func (p *pump) read(buf []byte) (int, error) {
	// An earlier pump may still be waiting for the client. That must not delay what
	// was kept, and what it gets comes next.
	if n, err := p.replay(buf); n > 0 || err != nil {
		return n, err
	}
	u := p.u
	select {
	case u.reading <- struct{}{}:
		defer func() { <-u.reading }()
	case <-p.t.ctx.Done():
		return 0, p.t.ctx.Err()
	}
	if n, err := p.replay(buf); n > 0 || err != nil {
		return n, err
	}
	n, err := u.src.Read(buf)
	notify(u.progress)
	u.mu.Lock()
	defer u.mu.Unlock()
	u.record(buf[:n], err, u.current == p)
	if u.current != p {
		return 0, errWithdrawn
	}
	p.offset += int64(n)
	return n, err
}

// replay reads from what was kept. It returns 0 and nil if the client is next.
func (p *pump) replay(buf []byte) (n int, err error) {
	u := p.u
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.current != p {
		return 0, errWithdrawn
	}
	size := u.size.Load()
	if u.err == nil {
		n, u.err = u.kept.readAt(buf, p.offset-(size-u.kept.size()))
	}
	p.offset += int64(n)
	if p.offset == size && u.complete.Load() && u.err == nil {
		return n, io.EOF
	}
	return n, u.err
}
