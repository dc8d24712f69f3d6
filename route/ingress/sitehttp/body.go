package sitehttp

// This file decides how a request body is forwarded: in one piece with the head,
// buffered, or streamed.

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"time"

	"golang.org/x/net/http/httpguts"

	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/route/ingress"
)

// maxShortBody is the largest body that is always read before it is forwarded. It
// fits in a socket's buffers, so it can be written before the response is read.
const maxShortBody = 32 << 10

func (x *exchange) limitedBody() io.ReadCloser {
	if x.route.maxBodySize <= 0 || x.r.ContentLength == 0 {
		return x.r.Body
	}
	return http.MaxBytesReader(nil, x.r.Body, x.route.maxBodySize)
}

// readBody sets x.body or x.upload, if there is a body. Unless it fails, endUpload
// must follow.
func (x *exchange) readBody() error {
	n := x.r.ContentLength
	if n == 0 {
		return nil
	}
	src := &source{body: x.limitedBody(), remaining: n, verify: x.route.middleware != nil || len(x.r.Trailer) > 0}
	if 0 < n && n <= maxShortBody && len(x.header["Expect"]) == 0 && len(x.r.Trailer) == 0 {
		x.body = make([]byte, n)
		read, err := io.ReadFull(src, x.body)
		x.rec.BytesIn = int64(read)
		return err
	}
	u := newUpload(src, x.h.storage)
	if x.route.BufferRequest && !x.isGRPC(x.backend) {
		if err := x.buffer(u); x.rec.Unbuffered == nil {
			return err
		}
	}
	if len(x.header["Expect"]) > 0 {
		u.progress = make(chan struct{}, 1)
	}
	// The error is ignored because HTTP/2 is always full duplex.
	_ = http.NewResponseController(x.w).EnableFullDuplex()
	u.trailers = slices.Collect(maps.Keys(x.r.Trailer))
	x.upload, u.keep = u, x.needsHTTP2(x.backend)
	if u.keep && n < 0 && (x.r.ProtoMajor > 1 || x.isGRPC(x.backend)) {
		x.client.allowPauses(x.route.timeouts.Read) // it may be a stream of messages
	}
	return nil
}

// buffer reads all of u. Trailers are dropped, as they cannot follow a Content-Length.
// If it sets x.rec.Unbuffered instead, u is to be streamed, beginning with what it has kept.
func (x *exchange) buffer(u *upload) error {
	if u.length > x.h.storage.largest {
		x.rec.Unbuffered = x.h.storage.tooLarge()
		return nil
	}
	delete(x.header, "Expect") // the first read answers it
	err := u.fill()
	if err == nil && u.kept.full != nil && x.mayStream(u.kept.full) {
		x.rec.Unbuffered = u.kept.full
		return nil
	}
	err, u.length = cmp.Or(err, u.kept.full), u.size.Load()
	x.rec.BytesIn = u.length
	if err == nil && u.length > maxShortBody {
		x.upload = u
		return nil
	}
	defer u.close()
	if err == nil {
		x.body = make([]byte, u.length)
		_, err = u.kept.readAt(x.body, 0)
	}
	return err
}

// mayStream reports whether a body that found no room is streamed rather than refused,
// because nobody asked for buffering or the proxy was given no place for it.
func (x *exchange) mayStream(cause error) bool {
	return slices.Contains(x.route.Defaults, ingress.SettingRequestBuffering) || errors.Is(cause, errNoTempDir)
}

// A source reads a request body, and holds it to its declared length.
type source struct {
	body      io.Reader
	remaining int64 // negative if unknown
	verify    bool  // wait for the end, because something may follow the last byte
}

func (s *source) Read(p []byte) (int, error) {
	n, err := s.body.Read(p)
	if s.remaining > 0 {
		s.remaining -= int64(n)
		if s.remaining == 0 && err == nil {
			err = io.EOF
			if s.verify {
				var surplus int64
				surplus, err = io.CopyN(io.Discard, s.body, 1)
				s.remaining -= surplus
			}
		}
		if s.remaining < 0 {
			return 0, errLongBody
		}
		if s.remaining > 0 && err == io.EOF {
			err = io.ErrUnexpectedEOF
		}
	}
	if err != nil && err != io.EOF {
		return 0, fmt.Errorf("%w: %w", errBody, err)
	}
	return n, err
}

// declaresLength reports whether a request that has no upload gets a Content-Length.
func (x *exchange) declaresLength() bool {
	switch x.r.Method {
	case http.MethodPost, http.MethodPut, http.MethodPatch:
		return true
	case http.MethodGet, http.MethodHead:
		return len(x.body) > 0
	}
	return x.body != nil || x.client != nil && len(x.client.r.Header["Content-Length"]) > 0
}

// needsChunks reports whether the upload cannot be sent with a Content-Length.
func (x *exchange) needsChunks() bool { return x.upload.length < 0 || len(x.trailer()) > 0 }

// trailer returns the announced trailers that may follow the upload, without values.
// Some backends merge them into the headers, so a trailer must not pass for one.
func (x *exchange) trailer() http.Header {
	if len(x.upload.trailers) == 0 {
		return nil
	}
	trailer, taken := make(http.Header), make(map[string]bool)
	for name := range x.requestHeader() {
		taken[string(token.Fold(nil, name))] = true
	}
	for _, name := range x.upload.trailers {
		// A guard has removed its names from the trailers, but the server adds them again at the end of the body.
		passesForHeader := taken[string(token.Fold(nil, name))] || namesClient(x.route.Entry, name)
		if !passesForHeader && passes(name, false) && httpguts.ValidTrailerHeader(name) {
			trailer[name] = nil
		}
	}
	return trailer
}

// fillTrailer gives the announced trailers their values, once the body of r has ended.
func fillTrailer(trailer http.Header, r *http.Request) {
	for name := range trailer {
		trailer[name] = r.Trailer[name]
	}
}

// closeIfUnread ends an HTTP/1 connection after a response that begins before the
// end of the request body, whose rest must not be taken for the next request.
func (x *exchange) closeIfUnread() {
	if x.client.unread() {
		x.w.Header().Set("Connection", "close")
	}
}

// endUpload frees the upload, and interrupts a read of the client's body. If one
// reached the end after the handler had returned, the HTTP/1 server could wait forever.
func (x *exchange) endUpload() {
	u := x.upload
	if u == nil {
		return
	}
	u.close()
	x.rec.BytesIn = u.size.Load()
	if !u.awaitsClient() || !x.client.unread() {
		return
	}
	if err := http.NewResponseController(x.w).SetReadDeadline(time.Now()); err != nil {
		return
	}
	select {
	case u.reading <- struct{}{}:
	case <-time.After(time.Second): // middleware's own body need not heed the deadline
	}
}
