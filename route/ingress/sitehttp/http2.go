package sitehttp

// This file sends a request in HTTP/2.

import (
	"context"
	"net/http/httptrace"
	"strings"
	"sync/atomic"

	"github.com/readdress/readdress/route/ingress"
)

func (x *exchange) needsHTTP2(b *backend) bool {
	switch {
	case x.upgrade != "": // only HTTP/1.1 has upgrades
		return false
	case b.Protocol != "":
		return b.speaksHTTP2()
	}
	return x.isGRPC(b)
}

func (b *backend) speaksHTTP2() bool { return b.Protocol != "" && b.Protocol != ingress.HTTP1 }

func (x *exchange) isGRPC(b *backend) bool {
	if b.Protocol == ingress.GRPC || x.r.ProtoMajor < 2 {
		return b.Protocol == ingress.GRPC
	}
	mediaType, _, _ := strings.Cut(x.header.Get("Content-Type"), "+")
	return mediaType == "application/grpc"
}

// sendHTTP2 falls back on HTTP/1.1 if TLS has not negotiated HTTP/2. If first is set, the
// request is the first of a new connection.
func (x *exchange) sendHTTP2(ctx context.Context, first bool) outcome {
	t := x.newTrip(ctx)
	key := laneKey{destination: x.destination(), connect: t.timeouts.Connect, guessed: x.backend.Protocol == ""}
	l, err := x.h.lanes.reserve(t, key, x.weight(), first)
	if err != nil {
		_, err = t.result(nil, err)
		if err == errNoHTTP2 {
			return x.sendHTTP1(ctx)
		}
		return outcome{err: err, refused: err == errUnusable, unreachable: err != errUnusable}
	}
	var written atomic.Bool
	res, err := x.roundTrip(t, l.conn, &httptrace.ClientTrace{WroteHeaders: func() { written.Store(true) }})
	interrupted := context.Cause(t.ctx)
	l.observe(err == nil, interrupted)
	o := outcome{sent: err == nil || interrupted != nil || written.Load()}
	switch {
	case err != nil && isRefusal(err):
		o.refused = true
	case !o.sent:
		// If the connection works and has room, the request itself is why it was not sent.
		o.refused = l.conn.Err() != nil || l.conn.Available() == 0
	}
	o.res, o.err = t.result(res, err)
	return o
}

// weight returns what the body adds to a lane at first, or -1 if there is none.
func (x *exchange) weight() int64 {
	switch {
	case x.upload == nil && len(x.body) == 0:
		return -1
	case x.upload == nil:
		return int64(len(x.body))
	case x.upload.length >= 0:
		return min(x.upload.length, laneSize)
	case x.isGRPC(x.backend): // most calls are short, so theirs is counted as it is sent
		return 0
	}
	return laneSize
}
