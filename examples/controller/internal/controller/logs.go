package controller

// What is logged about requests and connections.

import (
	"log/slog"
	"net/http"
	"strings"
	"time"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// logAccess writes a line of the access log, unless the request's Ingress opts out.
func (c *controller) logAccess(r *http.Request, rec *sitehttp.Record) {
	var route, failure string
	if rec.Route != nil {
		source := rec.Route.Entry.Source
		if in := valueOf[ingress.Ingress](c.store.get(keyOf(source))); in != nil && in.Annotations["nginx.ingress.kubernetes.io/enable-access-log"] == "false" {
			return
		}
		route = source.Object().String()
	}
	if rec.Err != nil {
		failure = rec.Err.Error()
	}
	c.accessLog.LogAttrs(r.Context(), slog.LevelInfo, "request",
		slog.String("client", rec.Client.Addr.String()),
		slog.String("request_id", rec.RequestID),
		slog.String("method", r.Method),
		slog.String("host", r.Host),
		slog.String("target", r.RequestURI),
		slog.String("protocol", r.Proto),
		slog.Int("status", rec.Status),
		slog.Int64("bytes_in", rec.BytesIn),
		slog.Int64("bytes_out", rec.BytesOut),
		slog.Float64("seconds", rec.Duration.Seconds()),
		slog.String("referer", r.Referer()),
		slog.String("user_agent", r.UserAgent()),
		slog.String("route", route),
		slog.String("endpoint", rec.Endpoint),
		slog.Int("attempts", rec.Attempts),
		slog.Int("upstream_status", rec.UpstreamStatus),
		slog.Float64("upstream_seconds", rec.UpstreamDuration.Seconds()),
		slog.String("error", failure),
	)
}

// logFailure logs one line a second, which names the cause of an outage without flooding the log.
func (c *controller) logFailure(now time.Time, message string, args ...any) {
	if c.lastFailure.Swap(now.Unix()) != now.Unix() {
		c.Logger.Warn(message, args...)
	}
}

// logUnbuffered logs one line a minute about bodies that were streamed for lack of space.
func (c *controller) logUnbuffered(rec *sitehttp.Record, route ingress.Source) {
	if minute := rec.Start.Add(rec.Duration).Unix() / 60; c.lastUnbuffered.Swap(minute) != minute {
		c.Logger.Warn("a request body was streamed instead of buffered: check that /tmp is a writable volume with free space", "route", route, "error", rec.Unbuffered)
	}
}

// A serverLog gets the messages of an http.Server.
type serverLog struct{ *slog.Logger }

func (l serverLog) Write(line []byte) (int, error) {
	message := strings.TrimSpace(string(line))
	if strings.Contains(message, "TLS handshake error") || strings.Contains(message, "error reading preface") {
		l.Debug(message) // every TCP health check and scanner causes one
	} else {
		l.Info(message)
	}
	return len(line), nil
}
