package sitehttp

// This file lets the kernel move a large body from the backend's socket to the client's.

import (
	"io"
	"net"
	"net/http"
	"runtime"
	"slices"
	"time"
)

// spliceStep is how much a client has to take within Options.ClientTimeout.
const spliceStep = int64(len(largeBuffer{}))

// spliceable returns the body of res if nothing has to look at it, or nil.
func (x *exchange) spliceable(res *http.Response) *replyBody {
	b, ok := res.Body.(*replyBody)
	if !ok || runtime.GOOS != "linux" || res.ContentLength <= spliceStep || b.conn.tls != nil {
		return nil
	}
	_, isTCP := b.conn.Conn.(*net.TCPConn)
	_, isOwn := x.w.(*recorder) // and not middleware's
	if isTCP && isOwn && x.client.takesSplices() && slices.Equal(x.w.Header()["Content-Length"], res.Header["Content-Length"]) {
		return b
	}
	return nil
}

// takesSplices reports whether ReadFrom reaches a cleartext connection, and whether a step
// may take an alarmInterval longer than the client needs. d may be nil.
func (d *downstream) takesSplices() bool {
	if d == nil || d.r.ProtoMajor != 1 || d.r.TLS != nil || d.server == nil || d.server.WriteTimeout > 0 {
		return false
	}
	_, ok := d.ResponseWriter.(io.ReaderFrom)
	return ok && !isShort(d.write.limit)
}

// splice moves the body to w as long as the backend keeps up. Only a Read can wait for
// one that pauses, because a splice does not tell which side it is waiting for.
func (b *replyBody) splice(w *recorder) error {
	c := b.conn
	if c.unwatch == nil {
		c.watch()
	}
	for step := (&io.LimitedReader{R: c.Conn}); b.remaining > 0 && step.N == 0 && c.reader.Buffered() == 0; {
		step.N = min(b.remaining, spliceStep)
		c.SetReadDeadline(time.Now().Add(alarmInterval))
		n, err := w.readFrom(step)
		if b.remaining -= n; err != nil && (!isTimeout(err) || w.client.failure() != nil) {
			return err
		}
	}
	return nil
}
