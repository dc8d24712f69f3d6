package sitehttp

import (
	"errors"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/serve/httpedit"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route/ingress"
)

// maxInterim limits the 1xx responses to one request.
const maxInterim = 100

var (
	errInterim     = errors.New("sitehttp: the upstream sent too many 1xx responses")
	errNoPublicURL = errors.New("sitehttp: the upstream redirected to a page at its own address that has no public URL: give the route a mapping for it")
)

// respond sends a route's fixed response.
func (x *exchange) respond(r *ingress.Response) {
	if r.Text == "" {
		sent := x.sendErrorPage(r.Status, false)
		if sent {
			return
		}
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
	x.interim++
	switch {
	case status == http.StatusSwitchingProtocols: // HTTP/2 has none, and an HTTP/1 client would take it for final
	case status == http.StatusContinue:
		if x.upload != nil {
			x.upload.invited.Store(true)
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
		x.varyLikeTheFinalResponse(h, final["Vary"])
		x.w.WriteHeader(status)
		clear(h)
		maps.Copy(h, final)
	}
}

// varyLikeTheFinalResponse adds the names of middleware and of the route to the Vary of a 1xx response.
// nginx 1.22 takes a 103 for the final response, and stores the real one as its body.
func (x *exchange) varyLikeTheFinalResponse(h http.Header, ofMiddleware []string) {
	if len(ofMiddleware) > 0 {
		h["Vary"] = slices.Concat(ofMiddleware, h["Vary"])
	}
	for op := range x.target.ResponseHeaders() {
		if strings.EqualFold(op.Name, "Vary") {
			applyOp(h, op)
		}
	}
}

// responseHeader adds the backend's headers to h, in the client's terms.
func (x *exchange) responseHeader(h http.Header, res *http.Response) {
	rewritehttp.MapHeader(res.Header, x.strictInverse)
	copyEndToEnd(h, res.Header)
	for op := range x.target.ResponseHeaders() {
		applyOp(h, op)
	}
	x.setAffinity(h)
}

// strictInverse returns the inverse that removes what it cannot map, as rewritehttp.ModifyResponse does. A backend
// that sends the client back to its Referer has written a public URL.
func (x *exchange) strictInverse() rewrite.Inverse {
	v := x.inverse()
	facts := inrewrite.Exchange(v)
	facts.HidesUpstream = true
	if referer := x.r.Header.Get("Referer"); referer != "" && httpedit.SharesFirstSegment(referer, x.decision.Client.Path) {
		facts.Referer = referer
	}
	return inrewrite.WithExchange(v, facts)
}

// relay passes on the final response.
func (x *exchange) relay(res *http.Response, received framing) error {
	h, sent := x.w.Header(), received.forClient(x.r)
	wasRedirect := httpedit.IsRedirect(res.StatusCode) && len(res.Header["Location"]) > 0
	if received.hasBody {
		httpedit.PreventSniffing(res)
	}
	x.responseHeader(h, res)
	if wasRedirect && len(h["Location"]) == 0 && len(res.Header["Location"]) == 0 {
		httpedit.DescribeNoPublicURL(h)
		x.rec.Err = errNoPublicURL
		x.closeIfUnread()
		x.w.WriteHeader(http.StatusBadGateway)
		io.WriteString(x.w, httpedit.NoPublicURL) // it fails only if the client has left
		return nil
	}
	if _, ok := h["Content-Type"]; !ok {
		h["Content-Type"] = nil // keeps net/http from guessing one
	}
	sent.announce(h)
	if x.upload != nil {
		x.upload.awaitFirstRead()
		x.upload.commit()
		x.client.allowPauses(x.route.timeouts.Read) // the client may now be waiting for the backend
	}
	x.closeIfUnread()
	x.w.WriteHeader(res.StatusCode)
	if !received.hasBody {
		return nil
	}
	if sent.streams || len(sent.trailers) > 0 {
		flush(x.w)
	}
	if err := x.copyBody(res, received.length); err != nil {
		return err
	}
	sent.addTrailers(h, res.Trailer)
	return nil
}

// copyBody sends each piece of the body as soon as it arrives. The length is -1 if it is not known.
func (x *exchange) copyBody(res *http.Response, length int64) error {
	buf, direct := newCopyBuffer(false), x.spliceable(res)
	defer func() { buf.free() }()
	var copied int64
	for {
		n, err := res.Body.Read(buf)
		copied += int64(n)
		if n > 0 {
			if _, err := x.w.Write(buf[:n]); err != nil {
				return err
			}
		}
		if err == io.EOF && copied < length {
			err = io.ErrUnexpectedEOF
		}
		if err == io.EOF {
			return nil
		}
		if err != nil {
			x.brokeOff = true
			return err
		}
		flush(x.w)
		if direct != nil {
			spliced, err := direct.splice(x.w.(*recorder))
			if err != nil {
				return err
			}
			copied += spliced
		} else if n == len(buffer{}) && n == len(buf) && x.r.ProtoMajor == 1 {
			// In HTTP/2, a large piece could take too long beside many other streams.
			buf.free()
			buf = newCopyBuffer(true)
		}
	}
}
