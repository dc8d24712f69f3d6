package main

// This file logs requests.

import (
	"context"
	"errors"
	"log"
	"log/slog"
	"net/http"

	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// logFailure logs a request that failed because of a route or its backend.
func logFailure(l *log.Logger, r *http.Request, rec sitehttp.Record) {
	var refusal interface{ ClientText() string } // by a guard or a limit
	clientsFault := errors.As(rec.Err, &refusal) || rec.Status/100 == 4 && rec.Attempts == 0 || errors.Is(rec.Err, context.Canceled)
	if rec.Err == nil || rec.Route == nil || clientsFault {
		return
	}
	culprit := rec.Route.Entry.Source.String()
	if b := rec.Backend; b != nil && b.Service.Name != "" {
		culprit = "service " + b.Service.Namespace + "/" + b.Service.Name
	}
	l.Printf("%s %s: %s: %v", r.Host, r.URL.RequestURI(), culprit, rec.Err)
}

// logAccess writes one line of the access log.
func logAccess(l *slog.Logger, r *http.Request, rec sitehttp.Record) {
	attrs := []any{
		"client", rec.Client.Addr, "method", r.Method, "host", r.Host, "target", r.URL.RequestURI(),
		"status", rec.Status, "bytes_in", rec.BytesIn, "bytes_out", rec.BytesOut, "seconds", rec.Duration.Seconds(),
	}
	if rec.Route != nil {
		attrs = append(attrs, "route", rec.Route.Entry.Source.String(), "endpoint", rec.Endpoint, "attempts", rec.Attempts)
	}
	if rec.Attempts > 0 {
		attrs = append(attrs, "upstream_status", rec.UpstreamStatus,
			"upstream_header_seconds", rec.UpstreamHeader.Seconds(), "upstream_seconds", rec.UpstreamDuration.Seconds())
	}
	if rec.RequestID != "" {
		attrs = append(attrs, "request_id", rec.RequestID)
	}
	if rec.Err != nil {
		attrs = append(attrs, "error", rec.Err)
	}
	l.Info("request", attrs...)
}
