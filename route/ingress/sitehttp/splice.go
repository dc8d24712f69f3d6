package sitehttp

// This file lets the kernel move a large body from the backend's socket to the client's.

import (
	"cmp"
	"io"
	"net"
	"net/http"
	"runtime"
	"slices"
	"time"
)

// maxSplice is how much a client has to take within Options.ClientTimeout.
const maxSplice = int64(len(largeBuffer{}))

// spliceable returns the body of res if nothing has to look at it, or nil.
func (x *exchange) spliceable(res *http.Response) *replyBody {
	b, isHTTP1 := res.Body.(*replyBody)
	if !isHTTP1 || runtime.GOOS != "linux" || res.ContentLength <= maxSplice {
		return nil
	}
	_, isTCP := b.conn.Conn.(*net.TCPConn)
	if !isTCP || b.conn.tls != nil {
		return nil
	}
	_, isOwn := x.w.(*recorder) // and not middleware's
	keepsLength := slices.Equal(x.w.Header()["Content-Length"], res.Header["Content-Length"])
	if isOwn && keepsLength && x.client.takesSplices() {
		return b
	}
	return nil
}

// takesSplices reports whether the ResponseWriter's ReadFrom reaches a TCP socket. d may be nil.
func (d *downstream) takesSplices() bool {
	if d == nil || d.r.ProtoMajor != 1 || d.r.TLS != nil {
		return false
	}
	_, canReadFrom := d.ResponseWriter.(io.ReaderFrom)
	return canReadFrom && isBareTCP(d.socket)
}

// isBareTCP reports whether c is a TCP socket. A wrapper counts only if it says that it leaves the
// bytes alone, by having both NetConn and ReadFrom. Any other must see each Write.
func isBareTCP(c net.Conn) bool {
	type transparent interface {
		io.ReaderFrom
		NetConn() net.Conn
	}
	if wrapper, ok := c.(transparent); ok {
		return isBareTCP(wrapper.NetConn())
	}
	_, isTCP := c.(*net.TCPConn)
	return isTCP
}

// splice moves the body to w, and returns how much of it. Its error is the client's. If the backend
// ends or fails, it stops and leaves that for the next Read to report.
//
// The kernel does not say which socket a splice has failed on, and bytes may be lost between the
// two. So each splice is given only what has already arrived, and no error is recovered from.
func (b *replyBody) splice(w *recorder) (int64, error) {
	c := b.conn
	if c.unwatch == nil {
		c.watch()
	}
	var total, arrived int64
	step := &io.LimitedReader{R: c.Conn}
	for b.remaining > 0 && c.reader.Buffered() == 0 {
		if arrived < maxSplice {
			arrived = c.awaitBytes()
		}
		size := min(b.remaining, arrived, maxSplice)
		if size == 0 {
			break
		}
		step.N = size
		n, err := w.readFrom(step)
		b.remaining -= n
		arrived -= n
		total += n
		if err != nil {
			return total, err
		}
		if taken := size - step.N; taken != n {
			return total, io.ErrShortWrite
		}
		if n < size {
			break
		}
	}
	return total, nil
}

// awaitBytes waits for the backend, and returns how much can then be read without waiting.
// It returns 0 if the connection has ended or failed.
func (c *conn) awaitBytes() int64 {
	c.SetReadDeadline(deadline(c.timeouts.Read))
	n, err := countArrived(c.raw)
	c.SetReadDeadline(time.Time{}) // the time that the client takes must not count against the backend
	c.err = cmp.Or(c.err, err)
	return int64(n)
}
