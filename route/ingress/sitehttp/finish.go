package sitehttp

// This file ends the client's side of a request, and tells the connection whether the response is complete.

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

// report tells an HTTP/1 connection how far its response has got. Without a clientConn, the server
// can close the socket at any time, as it does after a failed write, so that is prepared for a reset.
func (d *downstream) report(p phase) {
	switch {
	case d.conn != nil && d.r.ProtoMajor == 1:
		d.conn.enter(p)
	case !d.takesCloseForEnd():
	case p.isIncomplete():
		armReset(d.socket)
	default:
		disarmReset(d.socket)
	}
}

// finish stops the timer, and tells the connection how the response has ended.
func (d *downstream) finish(isHijacked bool) {
	unread := d.unread()
	d.mu.Lock()
	defer d.mu.Unlock()
	d.finished = true
	if d.timer != nil {
		d.timer.Stop()
	}
	stalled, result := d.err == errStalledResponse, answered
	if isHijacked {
		result = hijacked
	} else if d.cut || stalled {
		result = brokenOff
	}
	if d.conn != nil {
		d.conn.unread.Store(unread)
	}
	d.report(result)
	if d.server == nil || isHijacked {
		return
	}
	client := http.NewResponseController(d.ResponseWriter)
	if result == brokenOff && d.takesCloseForEnd() {
		if conn, _, err := client.Hijack(); err == nil {
			reset(conn)
			return
		}
	}
	if !stalled {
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
