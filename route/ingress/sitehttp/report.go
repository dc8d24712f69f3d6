package sitehttp

// This file tells a client's connection when a request begins and ends, and how the connection has to end.

import (
	"errors"
	"net/http"
	"time"
)

// sendRest writes what the server still holds of the response, and notes if that fails.
func (d *downstream) sendRest() {
	defer d.end(d.begin(&d.write))
	err := http.NewResponseController(d.ResponseWriter).Flush()
	if err != nil && !errors.Is(err, http.ErrNotSupported) {
		d.breakOff()
	}
}

// takesCloseForEnd reports whether the client speaks HTTP/1.0, which has no chunks.
func (d *downstream) takesCloseForEnd() bool { return !d.r.ProtoAtLeast(1, 1) }

func (d *downstream) reportStart() {
	switch {
	case d.conn == nil:
	case d.r.ProtoMajor == 2:
		d.conn.http2.Store(true)
	default:
		d.conn.setHandled(true)
	}
	if d.takesCloseForEnd() { // the server can close the connection at any time
		d.requireReset(true)
	}
}

// reportComplete notes that the client has been sent all that it needs to tell where the response ends.
func (d *downstream) reportComplete() {
	if d.takesCloseForEnd() {
		d.requireReset(false)
	}
}

// requireReset says whether closing an HTTP/1 connection has to reset it.
func (d *downstream) requireReset(required bool) {
	switch {
	case d.r.ProtoMajor != 1:
	case d.conn != nil:
		d.conn.mustReset.Store(required)
	default:
		setReset(d.socket, required)
	}
}

// finish stops the timer, and tells the connection how the response has ended.
func (d *downstream) finish(hijacked bool) {
	unread := d.unread()
	d.mu.Lock()
	defer d.mu.Unlock()
	d.finished = true
	if d.timer != nil {
		d.timer.Stop()
	}
	if hijacked {
		return
	}
	if d.conn != nil && d.r.ProtoMajor == 1 {
		d.conn.unread.Store(unread)
		d.conn.setHandled(false)
	}
	stalled, client := d.err == errStalledResponse, http.NewResponseController(d.ResponseWriter)
	if !d.cut && !stalled {
		d.reportComplete()
	} else if d.takesCloseForEnd() {
		if conn, _, err := client.Hijack(); err == nil {
			reset(conn)
			return
		}
	}
	if d.server != nil && !stalled {
		d.limitServer(client, unread)
	}
}

// limitServer sets deadlines for what the server does after the handler: it discards the rest
// of the body, and writes the end of the response. The caller holds d.mu.
func (d *downstream) limitServer(client *http.ResponseController, unread bool) {
	now := time.Since(d.start)
	if unread && d.err == nil {
		now += lingerTimeout
		client.SetReadDeadline(d.start.Add(min(now, orNever(d.server.ReadTimeout))))
	}
	if d.r.ProtoMajor > 1 && (d.timer == nil || d.r.Context().Err() != nil) {
		return // no data can be waiting, and the deadline could outlive the stream
	}
	d.write.pending, d.write.since = true, now
	if _, write := d.expiry(); write < orNever(d.server.WriteTimeout) {
		client.SetWriteDeadline(d.start.Add(write))
	}
}
