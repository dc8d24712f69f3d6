package sitehttp

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/textproto"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// maxRefusals is how often an HTTP/2 endpoint may turn a request away unprocessed
// before it counts as unreachable.
const maxRefusals = 8

var (
	errHungUp   = errors.New("sitehttp: the upstream closed the connection without a response")
	errUnusable = errors.New("sitehttp: the upstream's connection takes no more requests")
)

// roundTrip sends any request that sendPlain does not.
func (x *exchange) roundTrip(ctx context.Context) (o outcome) {
	for refusals := 0; ; {
		var p progress
		if o.res, p, o.err = x.roundTripOnce(ctx); o.err == nil {
			return outcome{res: o.res, sent: true}
		}
		live := ctx.Err() == nil && !isTimeout(o.err)
		if live && o.err == errStale && x.upload.withdraw() {
			continue
		}
		if live && (x.needsHTTP2() || p.version == 2) && p.refused(o.err) && x.upload.withdraw() {
			// Calls that were refused together should not all come back at once.
			if refusals++; refusals < maxRefusals && sleep(ctx, time.Millisecond<<refusals/4) == nil {
				continue
			}
			o.unreachable = refusals == maxRefusals
			return o
		}
		op, ok := errors.AsType[*net.OpError](o.err)
		o.unreachable = p.connecting || ok && op.Op == "dial"
		o.sent = o.sent || p.conn != nil || !o.unreachable
		if !live || o.unreachable || !p.hungUp() || !x.repeat(p.idle) {
			return o
		}
	}
}

func (x *exchange) roundTripOnce(ctx context.Context) (*http.Response, progress, error) {
	t := &tracer{trip: x.newTrip(context.WithValue(ctx, connectTimeoutKey{}, x.route.timeouts.Connect))}
	defer t.detach() // in case the RoundTripper panics
	res, err := x.transport(t.trip).RoundTrip(x.outgoing(t))
	t.mu.Lock()
	p, abandoned := t.progress, t.x == nil
	t.x = nil
	t.mu.Unlock()
	if abandoned && err == nil {
		res.Body.Close() // it is not the response to this request
		err = errStale
	}
	if c := asWatched(p.conn); c != nil && err == nil {
		c.expireIn(x.destination().idleTime(res.Header))
	}
	res, err = t.result(res, err)
	return res, p, err
}

func (x *exchange) outgoing(t *tracer) *http.Request {
	out := &http.Request{
		Method:     x.r.Method,
		URL:        &url.URL{Scheme: x.target.URL.Scheme, Host: x.rec.Endpoint},
		Proto:      "HTTP/1.1",
		ProtoMajor: 1,
		ProtoMinor: 1,
		Header:     x.requestHeader().Clone(),
	}
	out = rewritehttp.With(out.WithContext(httptrace.WithClientTrace(t.ctx, t.trace())), x.target.URL)
	if _, ok := out.Header["User-Agent"]; !ok {
		out.Header["User-Agent"] = nil // keeps Go's own out
	}
	// The caller's Transport has no private connections. NTLM's opening message
	// proves nothing yet, and needs its connection for the next one.
	const ntlmOpening = " TlRMTVNTUAAB"
	out.Close = x.h.opts.Transport != nil && x.logsIn() && !strings.Contains(x.header.Get("Authorization"), ntlmOpening)
	switch {
	case x.upload != nil:
		x.attachUpload(out, t)
	case len(x.body) > 0:
		out.Body, out.ContentLength = io.NopCloser(bytes.NewReader(x.body)), int64(len(x.body))
	default:
		if x.declaresLength() {
			out.Body, out.TransferEncoding = http.NoBody, []string{"identity"} // sends Content-Length: 0
		}
		// A Transport repeats even a POST if it finds one of these in canonical form.
		for _, name := range [...]string{"Idempotency-Key", "X-Idempotency-Key"} {
			if values, ok := out.Header[name]; ok {
				delete(out.Header, name)
				out.Header[strings.ToLower(name)] = values
			}
		}
	}
	return out
}

// attachUpload makes the client's body and trailers those of out. A pipe separates
// the two, because a Transport does not give up while it waits for a read of the body.
func (x *exchange) attachUpload(out *http.Request, t *tracer) {
	out.ContentLength, out.Trailer = x.upload.length, trailerFor(out.Header, x.upload.trailers)
	if out.ContentLength < 0 || len(out.Trailer) > 0 {
		out.ContentLength, out.TransferEncoding = -1, []string{"chunked"}
	}
	in, pump := x.r, x.newPump(t.trip)
	reader, writer := io.Pipe()
	context.AfterFunc(t.ctx, func() { reader.Close() })
	out.Body = &pipedBody{PipeReader: reader, fill: func() {
		err := pump.run(writer)
		if err == nil {
			for name := range out.Trailer {
				out.Trailer[name] = in.Trailer[name]
			}
		}
		writer.CloseWithError(err)
	}}
}

// A pipedBody leaves the upload alone until there is a connection to send it on.
type pipedBody struct {
	*io.PipeReader
	start sync.Once
	fill  func()
}

func (b *pipedBody) Read(p []byte) (int, error) {
	b.start.Do(func() { go b.fill() })
	return b.PipeReader.Read(p)
}

// progress is how far a RoundTripper got, if it reports that.
type progress struct {
	connecting bool
	conn       net.Conn // the latest, which the other fields are about
	reused     bool
	idle       time.Duration
	version    int // of HTTP, once the request is being written
	answered   bool
}

// hungUp reports whether a failure may be that of an idle HTTP/1 connection.
func (p *progress) hungUp() bool { return p.reused && p.version < 2 && !p.answered }

// refused reports whether an HTTP/2 backend is known not to have processed the request
// (RFC 9113, section 8.7). net/http tells that only in the text of the error. Given a
// GetBody it would retry by itself, but after seconds, and also on a PROTOCOL_ERROR.
func (p *progress) refused(err error) bool {
	text := err.Error()
	return p.conn != nil && p.version == 0 && !strings.Contains(text, "header") || // invalid headers are not written either
		strings.Contains(text, "REFUSED_STREAM; received from peer") ||
		strings.Contains(text, "Transport received Server's graceful shutdown GOAWAY") ||
		strings.Contains(text, "Transport received GOAWAY from server")
}

// A tracer is a trip through a RoundTripper.
type tracer struct {
	*trip
	progress // guarded by mu
}

func (t *tracer) trace() *httptrace.ClientTrace {
	return &httptrace.ClientTrace{
		GetConn: func(string) {
			t.update(func() { t.connecting = true })
			t.await(t.timeouts.Connect)
		},
		GotConn: func(info httptrace.GotConnInfo) {
			stale := info.Reused && asWatched(info.Conn).closeIfStale()
			t.update(func() {
				if err := t.gotConn(info, stale); err != nil {
					t.x = nil
					t.cancel(err)
				}
			})
			t.await(t.timeouts.Read)
		},
		WroteHeaderField: func(name string, _ []string) {
			switch name {
			case "Host":
				t.update(func() { t.version = 1 })
			case ":authority":
				t.update(func() { t.version = 2 })
			}
		},
		GotFirstResponseByte: func() { t.update(func() { t.answered = true }) },
		Got1xxResponse: func(status int, header textproto.MIMEHeader) (err error) {
			t.update(func() { err = t.x.inform(status, http.Header(header)) })
			return err
		},
	}
}

// update calls f, unless the trip is over.
func (t *tracer) update(f func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.x != nil {
		f()
	}
}

// gotConn returns an error if the request must not be sent on a connection.
func (t *tracer) gotConn(info httptrace.GotConnInfo, stale bool) error {
	t.connecting = false
	switch x := t.x; {
	case t.version == 1 && t.hungUp():
		// A Transport would go through all of its idle connections. Only closing stops it.
		if x.repeated || info.Reused && x.h.opts.Transport == nil {
			info.Conn.Close()
			return errHungUp
		}
		x.repeated = true
	case stale:
		x.upload.withdraw()
		return errStale
	case t.conn != nil && t.version == 0 && x.upload != nil && x.needsHTTP2():
		return errUnusable // the Transport would send a body that it has closed
	}
	t.progress = progress{conn: info.Conn, reused: info.Reused, idle: info.IdleTime}
	return nil
}
