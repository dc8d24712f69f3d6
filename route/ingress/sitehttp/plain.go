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
	"time"

	"golang.org/x/net/http/httpguts"
)

// isPlain reports whether the attempt is HTTP/1.1 without chunks or an upgrade.
func (x *exchange) isPlain() bool {
	chunked := x.upload != nil && (x.upload.length < 0 || len(x.upload.trailers) > 0)
	return canProbe && x.h.opts.Transport == nil && !x.h.pool.unusable.Load() && !chunked && x.upgrade == "" && !x.needsHTTP2()
}

func (x *exchange) sendPlain(ctx context.Context) (o outcome) {
	if o.err = cmp.Or(ctx.Err(), x.encode()); o.err != nil {
		return o
	}
	for to := x.destination(); ; {
		var c *conn
		if !x.repeated {
			c = x.h.pool.get(to)
		}
		if c == nil {
			if c, o.err = x.h.pool.dial(ctx, to, x.route.timeouts.Connect); o.err != nil {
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
		o.sent = true
		if !c.reused || c.answered || isTimeout(o.err) || ctx.Err() != nil || !x.repeat(c.idle) {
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
	if x.upload != nil {
		b = appendField(b, "Content-Length", strconv.FormatInt(x.upload.length, 10))
	} else if x.declaresLength() {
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
	x.plainBody = plainBody{conn: c}
	if x.upload != nil {
		t := x.newTrip(ctx)
		return t.result(x.uploadOn(t, c))
	}
	request, err := c.seal(&x.wire)
	if err == nil {
		err = c.send(ctx, request, &x.route.timeouts)
	}
	if err != nil {
		return nil, err
	}
	return x.receive(c)
}

func (x *exchange) uploadOn(t *trip, c *conn) (*http.Response, error) {
	body, err := c.beginUpload(t, x.wire, x.upload.length)
	if err != nil {
		return nil, err
	}
	// A failed write is left for the read to report, as a response may come first.
	pump, sent := x.newPump(t), make(chan error, 1)
	go func() { sent <- pump.run(body) }()
	x.plainBody.pump, x.plainBody.sent = pump, sent
	return x.receive(c)
}

func (x *exchange) receive(c *conn) (*http.Response, error) {
	if _, err := c.reader.Peek(1); err != nil {
		return nil, fmt.Errorf("sitehttp: no response from the upstream: %w", err)
	}
	c.answered = true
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
		c.budget, c.used = math.MaxInt64, time.Now()
		c.expires = c.used.Add(min(c.to.idleTime(res.Header), c.retires.Sub(c.used)))
		b := &x.plainBody
		b.body, b.keep, res.Body = res.Body, !res.Close && res.StatusCode >= http.StatusOK, b
		return res, nil
	}
}

// A plainBody is a response body that owns its connection until it is closed.
type plainBody struct {
	conn *conn
	body io.Reader // never closed, which would read it to the end
	keep bool      // the backend expects another request
	done bool

	pump *pump      // nil without an upload
	sent chan error // the pump's result
}

func (b *plainBody) Read(p []byte) (int, error) {
	n, err := b.body.Read(p)
	b.done = err == io.EOF
	return n, err
}

func (b *plainBody) Close() error {
	b.conn.release(b.keep && b.done && b.requestEnded())
	return nil
}

// requestEnded reports whether all of the request was written. A response can overtake
// the return of the last write, so that write is made to return now.
func (b *plainBody) requestEnded() bool {
	return b.pump == nil || b.pump.ending.Load() && b.conn.SetWriteDeadline(longAgo) == nil && <-b.sent == nil
}
