package sitehttp

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"os"
	"sync"
	"time"
)

const (
	defaultClientTimeout = time.Minute
	// minSlowness is more than the network alone makes most requests wait for their client.
	minSlowness = 50 * time.Millisecond
	// lastWriteTimeout lets an error page out after the Request timeout.
	lastWriteTimeout = time.Second
	// never is longer than any timeout, and can still be added to one.
	never = time.Duration(math.MaxInt64 / 4)
)

var (
	errStalledBody     = &statusError{http.StatusRequestTimeout, fmt.Errorf("%w: the client stopped sending: %w", errBody, os.ErrDeadlineExceeded)}
	errLateBody        = &statusError{http.StatusGatewayTimeout, fmt.Errorf("%w: the request timeout expired: %w", errBody, os.ErrDeadlineExceeded)}
	errStalledResponse = fmt.Errorf("sitehttp: the client did not read the response in time: %w", os.ErrDeadlineExceeded)
)

// A downstream is the client's side of a request. It stands in for both the body and
// the ResponseWriter, and interrupts a read or write that takes too long.
//
// It uses a timer, because deadlines would replace the server's ReadTimeout and
// WriteTimeout, and in HTTP/2 each one is a message to another goroutine.
type downstream struct {
	http.ResponseWriter
	r        *http.Request // as the server made it
	server   *http.Server  // nil if there is none
	socket   net.Conn      // below TLS; nil if it is not known
	conn     *clientConn   // nil unless it has come through Handler.Listener
	start    time.Time     // points in time are measured from here
	deadline time.Duration // of the whole exchange

	mu          sync.Mutex
	read, write wait
	timer       *time.Timer
	due         time.Duration // when the timer fires
	remaining   int64         // of the body; negative if unknown
	waited      time.Duration // for the client, in the reads and writes that have ended
	cut         bool          // the response has broken off
	finished    bool
	err         error // why the client was given up
}

// A wait is the state of one direction.
type wait struct {
	pending      bool
	since, limit time.Duration
}

// newDownstream also returns a request whose body is read through d.
func (h *Handler) newDownstream(w http.ResponseWriter, r *http.Request) (d *downstream, limited *http.Request) {
	d = &downstream{ResponseWriter: w, r: r, start: time.Now(), deadline: never, due: never, remaining: r.ContentLength}
	d.socket, d.conn = h.connectionOf(r)
	d.reportStart()
	var readTotal, writeTotal time.Duration
	d.server, _ = r.Context().Value(http.ServerContextKey).(*http.Server)
	if d.server != nil {
		readTotal, writeTotal = d.server.ReadTimeout, d.server.WriteTimeout
	}
	timeout := h.opts.ClientTimeout
	d.read.limit, d.write.limit = clientLimit(timeout, readTotal), clientLimit(timeout, writeTotal)
	if r.ContentLength != 0 {
		r = r.WithContext(r.Context())
		r.Body = d
	}
	return d, r
}

// clientTimeout returns the limit of a write outside a request, or 0 if there is none.
func (h *Handler) clientTimeout() time.Duration {
	return max(cmp.Or(h.opts.ClientTimeout, defaultClientTimeout), 0)
}

// clientLimit returns the limit of one wait. The default yields to a server's own.
func clientLimit(option, serverTotal time.Duration) time.Duration {
	if option == 0 && serverTotal == 0 {
		return defaultClientTimeout
	}
	return orNever(option)
}

func orNever(timeout time.Duration) time.Duration {
	if timeout <= 0 {
		return never
	}
	return min(timeout, never)
}

func (d *downstream) Read(p []byte) (int, error) {
	d.begin(&d.read)
	n, err := d.r.Body.Read(p)
	d.end(&d.read)
	d.mu.Lock()
	defer d.mu.Unlock()
	switch {
	case d.err != nil: // even if the read just made it, the connection is spoiled
		return 0, d.err
	case err == io.EOF:
		d.remaining = 0
	default:
		d.remaining -= int64(n)
	}
	return n, err
}

// Close waits for the client too, as the HTTP/1 server discards the rest of the body.
func (d *downstream) Close() error {
	defer d.end(d.begin(&d.read))
	return d.r.Body.Close()
}

func (d *downstream) WriteHeader(status int) {
	if status < http.StatusOK { // others are only buffered
		defer d.end(d.begin(&d.write))
	} else if d.r.ProtoMajor == 1 && d.failure() != nil {
		d.Header().Set("Connection", "close")
	}
	d.ResponseWriter.WriteHeader(status)
}

func (d *downstream) Write(p []byte) (int, error) {
	defer d.end(d.begin(&d.write))
	return d.ResponseWriter.Write(p)
}

func (d *downstream) Flush() {
	defer d.end(d.begin(&d.write))
	flush(d.ResponseWriter)
}

func (d *downstream) Unwrap() http.ResponseWriter { return d.ResponseWriter }

func (d *downstream) begin(w *wait) *wait {
	d.mu.Lock()
	defer d.mu.Unlock()
	now := time.Since(d.start)
	w.pending, w.since = true, now
	d.read.since = now // a client that is receiving need not send
	d.schedule(now)
	return w
}

func (d *downstream) end(w *wait) {
	d.mu.Lock()
	defer d.mu.Unlock()
	w.pending, d.waited = false, d.waited+time.Since(d.start)-w.since
}

// isSlow reports whether the client has taken a good part of the time so far. It may then
// have used up a timeout, of the proxy or of the backend. d may be nil.
func (d *downstream) isSlow() bool {
	if d == nil {
		return false
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	now, waited := time.Since(d.start), d.waited
	if d.read.pending {
		waited += now - d.read.since
	}
	return waited >= max(minSlowness, now/4)
}

// breakOff notes that the response is incomplete. d may be nil.
func (d *downstream) breakOff() {
	if d != nil {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.cut = true
	}
}

// expiry returns when the pending read and write must have ended.
func (d *downstream) expiry() (read, write time.Duration) {
	read, write = never, never
	if d.read.pending && d.err == nil {
		read = min(d.read.since+d.read.limit, d.deadline)
	}
	if d.write.pending {
		write = min(d.write.since+d.write.limit, max(d.deadline, d.write.since+lastWriteTimeout))
	}
	return read, write
}

// schedule only ever brings the timer forward, so most calls leave it alone.
func (d *downstream) schedule(now time.Duration) {
	read, write := d.expiry()
	due := min(read, write)
	if due >= d.due || d.finished {
		return
	}
	d.due = due
	if d.timer == nil {
		d.timer = time.AfterFunc(due-now, d.check)
	} else {
		d.timer.Reset(due - now)
	}
}

func (d *downstream) check() {
	d.mu.Lock()
	defer d.mu.Unlock()
	now, client := time.Since(d.start), http.NewResponseController(d.ResponseWriter)
	switch read, write := d.expiry(); {
	case d.finished:
	case write <= now:
		d.err, d.write.pending = errStalledResponse, false
		d.requireReset(true) // before the write fails, because the server then closes the connection
		client.SetWriteDeadline(longAgo)
		client.SetReadDeadline(longAgo) // the server may be discarding the body first
	case read <= now:
		d.err = errStalledBody
		if d.deadline <= now {
			d.err = errLateBody
		}
		client.SetReadDeadline(longAgo)
	}
	d.due = never
	d.schedule(now)
}

// allowPauses lets the body pause for at least timeout. d may be nil.
func (d *downstream) allowPauses(timeout time.Duration) {
	if d != nil {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.read.limit = max(d.read.limit, orNever(timeout))
	}
}

// endBy brings the deadline of the exchange forward to t. d may be nil.
func (d *downstream) endBy(t time.Time) {
	if d != nil {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.deadline = min(d.deadline, t.Sub(d.start))
	}
}

// failure returns why the client was given up, if it was. d may be nil.
func (d *downstream) failure() error {
	if d == nil {
		return nil
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.err
}

// unread reports whether an HTTP/1 connection still has part of the body. d may be nil.
func (d *downstream) unread() bool {
	if d == nil || d.r.ProtoMajor != 1 {
		return false
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.remaining != 0
}
