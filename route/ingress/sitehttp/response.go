package sitehttp

import (
	"errors"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route/ingress"
)

// maxInterim limits the 1xx responses to one request.
const maxInterim = 100

var errInterim = errors.New("sitehttp: the upstream sent too many 1xx responses")

// respond sends a route's fixed response.
func (x *exchange) respond(r *ingress.Response) {
	if r.Text == "" && x.sendErrorPage(r.Status, false) {
		return
	}
	h := x.w.Header()
	applyOps(h, slices.Values(x.decision.ResponseHeaders))
	if _, ok := h["Content-Type"]; !ok && r.Text != "" {
		h.Set("Content-Type", "text/plain; charset=utf-8")
	}
	h.Del("Content-Length") // a configured one could be wrong
	x.closeIfUnread()
	x.w.WriteHeader(r.Status)
	io.WriteString(x.w, r.Text) // it fails only if the client has left
}

// inform passes on a 1xx response.
func (x *exchange) inform(status int, header http.Header) {
	switch x.interim++; {
	case status == http.StatusContinue:
		if x.upload != nil {
			notify(x.upload.continued)
		}
	case !x.r.ProtoAtLeast(1, 1): // HTTP/1.0 has no such responses
	case x.upload != nil && x.upload.size.Load() == 0 && len(x.header["Expect"]) > 0:
		// The server may be writing 100 Continue from the upload's goroutine.
	default:
		h := x.w.Header()
		final := maps.Clone(h)
		clear(h)
		copyEndToEnd(h, header)
		x.w.WriteHeader(status)
		clear(h)
		maps.Copy(h, final)
	}
}

// responseHeader adds the backend's headers to h, in the client's terms.
func (x *exchange) responseHeader(h http.Header, res *http.Response) {
	rewritehttp.MapHeader(res.Header, x.inverse)
	copyEndToEnd(h, res.Header)
	for op := range x.target.ResponseHeaders() {
		applyOp(h, op)
	}
	x.setAffinity(h)
}

// relay passes on the final response.
func (x *exchange) relay(res *http.Response) error {
	h := x.w.Header()
	x.responseHeader(h, res)
	if _, ok := h["Content-Type"]; !ok {
		h["Content-Type"] = nil // keeps net/http from guessing one
	}
	if res.StatusCode == http.StatusNoContent {
		h.Del("Content-Length") // an HTTP/2 client would miss the bytes
	}
	var announced []string
	if len(res.Trailer) > 0 {
		announced = slices.Sorted(maps.Keys(res.Trailer))
		h.Set("Trailer", strings.Join(announced, ", "))
		h.Del("Content-Length") // HTTP/1.1 needs chunks for trailers
	}
	if x.upload != nil {
		x.upload.commit()
		x.client.allowPauses(x.route.timeouts.Read) // the client may now be waiting for the backend
	}
	x.closeIfUnread()
	x.w.WriteHeader(res.StatusCode)
	if res.ContentLength < 0 || announced != nil {
		flush(x.w) // the first piece of a stream may be far off
	}
	if err := x.copyBody(res); err != nil {
		return err
	}
	for name, values := range res.Trailer {
		if _, ok := slices.BinarySearch(announced, name); !ok {
			name = http.TrailerPrefix + name
		}
		h[name] = values
	}
	return nil
}

// copyBody sends each piece of the body as soon as it arrives.
func (x *exchange) copyBody(res *http.Response) error {
	buf, direct := newCopyBuffer(false), x.spliceable(res)
	defer func() { buf.free() }()
	for {
		n, err := res.Body.Read(buf)
		if n > 0 {
			if _, err := x.w.Write(buf[:n]); err != nil {
				return err
			}
		}
		switch err {
		case nil:
			flush(x.w)
			if direct != nil {
				if err := direct.splice(x.w.(*recorder)); err != nil {
					return err
				}
			} else if n == len(buffer{}) && n == len(buf) && x.r.ProtoMajor == 1 {
				// In HTTP/2, a large piece could take too long beside many other streams.
				buf.free()
				buf = newCopyBuffer(true)
			}
		case io.EOF:
			return nil
		default:
			x.brokeOff = true
			return err
		}
	}
}
