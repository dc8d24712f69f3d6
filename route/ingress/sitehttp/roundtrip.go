package sitehttp

// This file hands a request to net/http: to an HTTP/2 connection, or to Options.Transport.

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptrace"
	"net/textproto"
	"net/url"
	"strings"
	"sync"

	"golang.org/x/net/http2"

	"github.com/readdress/readdress/internal/serve/forward"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// roundTrip passes on interim responses while another goroutine waits for the final one.
// They arrive in a loop that serves all requests of a connection, and must not wait for a client.
func (x *exchange) roundTrip(t *trip, via http.RoundTripper, trace *httptrace.ClientTrace) (res *http.Response, err error) {
	box := &inbox{trip: t, changed: make(chan struct{}, 1)}
	trace.Got1xxResponse = box.add
	out, done := x.outgoing(t, trace), make(chan any, 1)
	go func() {
		defer func() { done <- recover() }()
		defer t.detach()
		res, err = via.RoundTrip(out)
	}()
	for waiting := true; waiting; {
		select {
		case <-box.changed:
		case panicked := <-done:
			waiting = false
			if panicked != nil {
				panic(panicked) // the server recovers on this goroutine only
			}
		}
		for _, interim := range box.take() {
			x.inform(interim.StatusCode, interim.Header)
		}
	}
	return res, err
}

// An inbox holds the interim responses of a trip until the client has them.
type inbox struct {
	trip    *trip
	changed chan struct{}

	mu          sync.Mutex
	waiting     []*http.Response
	count, size int // of all so far
}

func (b *inbox) add(status int, header textproto.MIMEHeader) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	for name, values := range header {
		b.size += len(values)*len(name) + len(strings.Join(values, ""))
	}
	b.count++
	if b.count > maxInterim || b.size > maxResponseHeader {
		return errInterim
	}
	b.waiting = append(b.waiting, &http.Response{StatusCode: status, Header: http.Header(header)})
	b.trip.progressed()
	notify(b.changed)
	return nil
}

func (b *inbox) take() (list []*http.Response) {
	b.mu.Lock()
	defer b.mu.Unlock()
	list, b.waiting = b.waiting, nil
	return list
}

func (x *exchange) outgoing(t *trip, trace *httptrace.ClientTrace) *http.Request {
	out := &http.Request{
		Method:     x.r.Method,
		URL:        &url.URL{Scheme: x.target.URL.Scheme, Host: x.rec.Endpoint},
		Proto:      "HTTP/1.1",
		ProtoMajor: 1,
		ProtoMinor: 1,
		Header:     x.requestHeader().Clone(),
	}
	out.Header, out.Close = forward.CloseAfterOffer(out.Header, x.r.ContentLength != 0)
	out = rewritehttp.With(out.WithContext(httptrace.WithClientTrace(t.ctx, trace)), x.target.URL)
	if _, ok := out.Header["User-Agent"]; !ok {
		out.Header["User-Agent"] = nil // keeps Go's own out
	}
	switch {
	case x.upload != nil:
		x.attachUpload(out, t)
	case len(x.body) > 0:
		out.Body, out.ContentLength = io.NopCloser(bytes.NewReader(x.body)), int64(len(x.body))
	case x.declaresLength():
		out.Body, out.TransferEncoding = http.NoBody, []string{"identity"} // sends Content-Length: 0
	}
	return out
}

// attachUpload makes the client's body and trailers those of out. A pipe separates
// the two, because net/http does not give up while it waits for a read of the body.
func (x *exchange) attachUpload(out *http.Request, t *trip) {
	out.ContentLength = x.upload.length
	if x.needsChunks() {
		out.ContentLength, out.TransferEncoding, out.Trailer = -1, []string{"chunked"}, x.trailer()
	}
	pump := x.newPump(t)
	reader, writer := io.Pipe()
	context.AfterFunc(t.ctx, func() { reader.Close() })
	end := pipeEnd{writer, out.Trailer, x.r}
	out.Body = &pipedBody{PipeReader: reader, fill: func() { writer.CloseWithError(pump.run(end)) }}
}

// A pipeEnd provides the trailers before it ends the body.
type pipeEnd struct {
	io.Writer
	trailer http.Header
	request *http.Request
}

func (w pipeEnd) Close() error {
	fillTrailer(w.trailer, w.request)
	return nil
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

// isRefusal reports whether an HTTP/2 backend has said that it did not process a request
// (RFC 9113, section 8.7). net/http does not export its errors for GOAWAY, and an
// http.Transport keeps only the text of any error after which it could not retry.
func isRefusal(err error) bool {
	if reset, ok := errors.AsType[http2.StreamError](err); ok {
		return reset.Code == http2.ErrCodeRefusedStream
	}
	// A release candidate of Go 1.28 drops that text too. But without GetBody, it tries to rewind only
	// an unprocessed request.
	if err.Error() == "net/http: cannot rewind body after connection loss" {
		return true
	}
	text := strings.TrimPrefix(err.Error(), "http2: Transport: cannot retry err [")
	return strings.HasPrefix(text, "http2: Transport received Server's graceful shutdown GOAWAY") ||
		strings.HasPrefix(text, "http2: Transport received GOAWAY from server") ||
		strings.HasPrefix(text, "stream error") && strings.Contains(text, "REFUSED_STREAM; received from peer]")
}
