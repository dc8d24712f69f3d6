package sitehttp

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

// A Record describes a finished request, for Options.Done.
type Record struct {
	Client Client
	Route  *site.Route // nil if none matched

	Attempts int              // 0 if the request was not forwarded
	Backend  *ingress.Backend // the last one chosen, or nil
	Endpoint string           // of the last attempt

	// Status is 499, as in nginx, if the client left before the response, but 400
	// if it left an HTTP/1 body unfinished.
	Status int
	// BytesIn and BytesOut count the bodies, or the traffic after an upgrade.
	BytesIn, BytesOut int64
	Start             time.Time
	Duration          time.Duration
	// Err says why the request was refused or failed. If a response broke off, Err
	// is set and Status is still the backend's. It matches [context.Canceled] if the client
	// has left before or during the response.
	Err error

	// RequestID is the X-Request-ID, if Forwarded.RequestID is set. The client may have
	// chosen it.
	RequestID string
	// UpstreamStatus is the backend's status in the last attempt, or 0 if it sent none.
	UpstreamStatus int
	// UpstreamHeader and UpstreamDuration are the times from the start of the last attempt
	// to the response's header or the failure, and to the end of the response.
	UpstreamHeader, UpstreamDuration time.Duration
	// MirrorsSkipped counts the copies that were due but not sent, usually because of a limit.
	MirrorsSkipped int
	// Unbuffered says why the body was streamed although its route has BufferRequest;
	// see [Buffers].
	Unbuffered error
}

// A recorder sees every response, whether it comes from a backend, middleware or
// an error page.
type recorder struct {
	http.ResponseWriter
	client   *downstream // the same
	draining *atomic.Bool
	// net/http hides the Transfer-Encoding of an HTTP/1.0 request, and would read
	// its body as the next request. Such connections are therefore never kept.
	http10 bool
	call   *call // nil without middleware
	hsts   string
	route  *route // nil if the request has none

	status  int
	written int64
	ended   bool
}

// minSocketBuffer is less than any new connection takes without waiting for the client.
const minSocketBuffer = 4 << 10

// end notes that nothing more will be written.
//
// If the server failed to send the end of a response after the Handler has returned, it would close
// the connection in good order, which an HTTP/1.0 client takes for success. A short response
// cannot stall, and is left to the server so that it gets a Content-Length.
func (w *recorder) end() {
	w.ended = true
	if w.http10 && w.written > minSocketBuffer && w.status != http.StatusSwitchingProtocols {
		w.client.sendRest()
	}
}

func (w *recorder) WriteHeader(status int) {
	if w.status == 0 && status >= http.StatusOK {
		w.status = status
		if w.call != nil && !w.call.passed.Load() {
			// Without the route's CORS headers, a script could not see a guard's 401.
			applyOps(w.Header(), slices.Values(w.call.decision.ResponseHeaders))
		}
		if w.hsts != "" {
			w.Header().Set("Strict-Transport-Security", w.hsts)
		}
		if w.http10 || w.draining.Load() {
			w.Header().Set("Connection", "close")
		}
	}
	if w.route != nil {
		w.route.describeForCaches(w.Header())
	}
	joinVary(w.Header())
	w.ResponseWriter.WriteHeader(status)
}

// begin sends the implicit status, unless one was sent.
func (w *recorder) begin() {
	if w.status == 0 {
		w.WriteHeader(http.StatusOK)
	}
}

func (w *recorder) Write(p []byte) (int, error) {
	w.begin()
	n, err := w.ResponseWriter.Write(p)
	w.written += int64(n)
	return n, err
}

// readFrom follows the head of a response to a client that takesSplices.
func (w *recorder) readFrom(r io.Reader) (int64, error) {
	d := w.client
	defer d.end(d.begin(&d.write))
	n, err := d.ResponseWriter.(io.ReaderFrom).ReadFrom(r)
	w.written += n
	return n, err
}

func (w *recorder) Flush() {
	w.begin()
	flush(w.ResponseWriter)
}

func (w *recorder) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	conn, buffered, err := http.NewResponseController(w.ResponseWriter).Hijack()
	if err == nil {
		w.status = http.StatusSwitchingProtocols
		w.client.reportComplete()
	}
	return conn, buffered, err
}

func (w *recorder) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// flush ignores errors: not every writer can flush, and a broken connection also
// fails the next write.
func flush(w http.ResponseWriter) { _ = http.NewResponseController(w).Flush() }
