package sitehttp

// This file sends a request in HTTP/1.1. An http.Transport would hand each one to two
// more goroutines, and repeat some without asking.

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/net/http/httpguts"

	"github.com/readdress/readdress/internal/serve/forward"
)

func (x *exchange) sendHTTP1(ctx context.Context) (o outcome) {
	o.err = x.encode()
	if o.err != nil {
		return o
	}
	for to := x.destination(); ; {
		var c *conn
		if !x.repeated {
			c = x.h.pool.get(to)
		}
		if c == nil {
			c, o.err = x.h.pool.dial(ctx, to, x.route.timeouts.Connect)
			if o.err != nil {
				return outcome{err: o.err, unreachable: true}
			}
		}
		o.res, o.err = x.exchangeOn(ctx, c)
		if o.err == nil {
			return outcome{res: o.res, sent: true}
		}
		c.release(false)
		if o.err != errStale {
			return outcome{err: o.err, sent: true, hungUp: c.reused && !c.answered, idle: c.idle}
		}
	}
}

// encode writes the request to x.wire, with its body unless that is an upload. It validates
// every part that the rewrite engine has not, because middleware can set anything.
func (x *exchange) encode() error {
	method, host, header := x.r.Method, cmp.Or(x.target.URL.Host, x.rec.Endpoint), x.requestHeader()
	if !httpguts.ValidHeaderFieldName(method) || !httpguts.ValidHostHeader(host) {
		return fmt.Errorf("sitehttp: invalid method %q or host %q", method, host)
	}
	header, x.closes = forward.CloseAfterOffer(header, x.r.ContentLength != 0)
	b := append(append(x.wire[:0], method...), ' ')
	b = append(x.target.URL.AppendTarget(b), " HTTP/1.1\r\n"...)
	b, err := appendFields(appendField(b, "Host", host), header)
	if err != nil {
		return err
	}
	switch {
	case x.upload == nil:
		if x.declaresLength() {
			b = appendField(b, "Content-Length", strconv.Itoa(len(x.body)))
		}
	case x.needsChunks():
		b = appendField(b, "Transfer-Encoding", "chunked")
		if trailer := x.trailer(); len(trailer) > 0 {
			b = appendField(b, "Trailer", strings.Join(slices.Sorted(maps.Keys(trailer)), ","))
		}
	default:
		b = appendField(b, "Content-Length", strconv.FormatInt(x.upload.length, 10))
	}
	x.wire = append(append(b, "\r\n"...), x.body...)
	return nil
}

// appendFields leaves out the fields that frame a request.
func appendFields(b []byte, fields http.Header) ([]byte, error) {
	for name, values := range fields {
		if name == "Host" || name == "Content-Length" || name == "Transfer-Encoding" || name == "Trailer" {
			continue
		}
		for _, value := range values {
			if !httpguts.ValidHeaderFieldName(name) || !httpguts.ValidHeaderFieldValue(value) {
				return nil, fmt.Errorf("sitehttp: invalid request header %q", name)
			}
			b = appendField(b, name, value)
		}
	}
	return b, nil
}

func appendField(b []byte, name, value string) []byte {
	b = append(append(b, name...), ": "...)
	return append(append(b, value...), "\r\n"...)
}

// exchangeOn sends the request and reads up to the body of the final response.
// Closing that body releases c.
func (x *exchange) exchangeOn(ctx context.Context, c *conn) (*http.Response, error) {
	x.replyBody = replyBody{conn: c, last: x.closes}
	if x.upload != nil || c.raw == nil { // a hidden socket need not have deadlines
		t := x.newTrip(ctx)
		return t.result(x.exchangeWithin(t, c))
	}
	request, err := c.encrypt(&x.wire)
	if err == nil {
		err = c.send(ctx, request, &x.route.timeouts)
	}
	if err != nil {
		return nil, err
	}
	return x.receive(c, nil)
}

// exchangeWithin leaves the timeouts to a trip.
func (x *exchange) exchangeWithin(t *trip, c *conn) (*http.Response, error) {
	if err := c.begin(t.ctx); err != nil {
		return nil, err
	}
	var head io.Writer = c.writer
	var body io.WriteCloser
	switch {
	case x.upload == nil:
	case x.needsChunks():
		body = &chunkWriter{dst: c.writer, trailer: x.trailer(), request: x.r}
	default:
		body = newGatherer(c.writer, int64(len(x.wire))+x.upload.length)
		head = body
	}
	t.await(t.timeouts.Write)
	if _, err := head.Write(x.wire); err != nil {
		return nil, err
	}
	t.await(t.timeouts.Read)
	if body != nil {
		// A failed write is left for the read to report, as a response may come first.
		pump, sent := x.newPump(t), make(chan error, 1)
		go func() { sent <- pump.run(body) }()
		x.replyBody.pump, x.replyBody.sent = pump, sent
	}
	return x.receive(c, t)
}

// receive reads up to the body of the final response. t may be nil.
func (x *exchange) receive(c *conn, t *trip) (*http.Response, error) {
	if _, err := c.reader.Peek(1); err != nil {
		return nil, fmt.Errorf("sitehttp: no response from the upstream: %w", err)
	}
	c.answered = true
	res := &x.reply
	for {
		if err := readHead(c.reader, res, &x.wire); err != nil {
			return nil, err
		}
		if res.StatusCode/100 != 1 || res.StatusCode == http.StatusSwitchingProtocols {
			break
		}
		if x.interim == maxInterim {
			return nil, errInterim
		}
		x.inform(res.StatusCode, res.Header)
		t.progressed()
	}
	c.budget, c.used = math.MaxInt64, time.Now()
	c.expires = c.used.Add(min(c.to.idleTime(res.Header), c.retires.Sub(c.used)))
	if res.StatusCode == http.StatusSwitchingProtocols {
		if sent := x.replyBody.sent; sent != nil { // the new protocol begins behind the body
			if err := awaitRequest(t, sent); err != nil {
				return nil, err
			}
		}
		res.Body = c.upgrade()
		return res, nil
	}
	res.Body = &x.replyBody
	return res, x.replyBody.frame(res, x.r.Method)
}

// A chunkWriter sends each piece of an upload as a chunk, and the trailers when it is closed.
type chunkWriter struct {
	dst     io.Writer
	trailer http.Header
	request *http.Request
}

func (w *chunkWriter) Write(p []byte) (int, error) {
	buf := newCopyBuffer(true)
	defer buf.free()
	size := append(strconv.AppendInt(buf[:0], int64(len(p)), 16), "\r\n"...)
	if _, err := w.dst.Write(append(append(size, p...), "\r\n"...)); err != nil {
		return 0, err
	}
	return len(p), nil
}

func (w *chunkWriter) Close() error {
	fillTrailer(w.trailer, w.request)
	last, err := appendFields([]byte("0\r\n"), w.trailer)
	if err != nil {
		return fmt.Errorf("%w: %w", errBody, err)
	}
	_, err = w.dst.Write(append(last, "\r\n"...))
	return err
}
