package sitehttp

// Plain requests skip http.Transport, which would hand each one to two more
// goroutines.

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"net/http"
	"strconv"

	"golang.org/x/net/http/httpguts"
)

// isPlain reports whether the attempt is cleartext HTTP/1.1 that can be written
// in one piece before the response is read.
func (x *exchange) isPlain() bool {
	return canProbe && x.h.opts.Transport == nil && !x.h.pool.unusable.Load() &&
		x.backend.Scheme != "https" && x.upgrade == "" && !x.streams() && !x.needsHTTP2()
}

func (x *exchange) sendPlain(ctx context.Context) (o outcome) {
	if o.err = cmp.Or(ctx.Err(), x.encode()); o.err != nil {
		return o
	}
	for {
		// Only one pooled connection is risked, in case the request itself is what
		// makes the backend hang up.
		var c *conn
		if !o.sent {
			c = x.h.pool.get(x.rec.Endpoint, x.rec.Start)
		}
		if c == nil {
			if c, o.err = x.h.pool.dial(ctx, x.rec.Endpoint, x.route.timeouts.Connect); o.err != nil {
				o.unreachable = true
				return o
			}
		}
		if o.res, o.err = x.exchangeOn(ctx, c); o.err == nil {
			o.sent = true
			return o
		}
		c.release(false)
		if o.err == errStale {
			continue
		}
		// A backend may close an idle connection just as a request is on its way.
		o.sent = true
		closedIdle := c.reused && c.budget == maxResponseHeader && !isTimeout(o.err) && ctx.Err() == nil
		if !closedIdle || !x.isSafe() {
			return o
		}
	}
}

// encode writes the request to x.wire. It validates every part that the rewrite
// engine has not, because middleware can set anything.
func (x *exchange) encode() error {
	method, host := x.r.Method, cmp.Or(x.target.URL.Host, x.rec.Endpoint)
	if !httpguts.ValidHeaderFieldName(method) || !httpguts.ValidHostHeader(host) {
		return fmt.Errorf("sitehttp: invalid method %q or host %q", method, host)
	}
	b := append(append(x.wire[:0], method...), ' ')
	b = append(x.target.URL.AppendTarget(b), " HTTP/1.1\r\n"...)
	b = appendField(b, "Host", host)
	for name, values := range x.requestHeader() {
		if isFraming(name) {
			continue
		}
		for _, value := range values {
			if !httpguts.ValidHeaderFieldName(name) || !httpguts.ValidHeaderFieldValue(value) {
				return fmt.Errorf("sitehttp: invalid request header %q", name)
			}
			b = appendField(b, name, value)
		}
	}
	if x.body != nil || method == http.MethodPost || method == http.MethodPut || method == http.MethodPatch {
		b = appendField(b, "Content-Length", strconv.Itoa(len(x.body)))
	}
	x.wire = append(append(b, "\r\n"...), x.body...)
	return nil
}

func isFraming(name string) bool {
	return name == "Host" || name == "Content-Length" || name == "Transfer-Encoding" || name == "Trailer"
}

func appendField(b []byte, name, value string) []byte {
	b = append(append(b, name...), ": "...)
	return append(append(b, value...), "\r\n"...)
}

// exchangeOn sends the request and reads up to the body of the final response.
// Closing that body releases c.
func (x *exchange) exchangeOn(ctx context.Context, c *conn) (*http.Response, error) {
	if err := c.send(ctx, x.wire, &x.route.timeouts); err != nil {
		return nil, err
	}
	for {
		res, err := http.ReadResponse(c.reader, x.r)
		if err != nil {
			return nil, cmp.Or(c.err, err) // the parser hides why a line was cut short
		}
		if res.StatusCode/100 == 1 && res.StatusCode != http.StatusSwitchingProtocols {
			if err := x.inform(res.StatusCode, res.Header); err != nil {
				return nil, err
			}
			continue
		}
		c.budget = math.MaxInt64
		x.plainBody = plainBody{conn: c, body: res.Body, keep: !res.Close && res.StatusCode >= http.StatusOK}
		res.Body = &x.plainBody
		return res, nil
	}
}

// A plainBody is a response body that owns its connection until it is closed.
type plainBody struct {
	conn *conn
	body io.Reader // never closed, which would read it to the end
	keep bool      // the backend expects another request
	done bool
}

func (b *plainBody) Read(p []byte) (int, error) {
	n, err := b.body.Read(p)
	b.done = err == io.EOF
	return n, err
}

func (b *plainBody) Close() error {
	b.conn.release(b.keep && b.done)
	return nil
}
