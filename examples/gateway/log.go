package main

// This file logs requests.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"unicode"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// logFailure logs a request that failed because of a route or its backend.
func logFailure(l *log.Logger, r *http.Request, rec sitehttp.Record) {
	var refusal interface{ ClientText() string } // by a guard or a limit
	clientsFault := errors.As(rec.Err, &refusal) || rec.Status/100 == 4 && rec.Attempts == 0 || errors.Is(rec.Err, context.Canceled)
	if rec.Err == nil || rec.Route == nil || clientsFault {
		return
	}
	culprit := routeName(rec.Route.Entry)
	if b := rec.Backend; b != nil && b.Service.Name != "" {
		culprit = "service " + b.Service.Namespace + "/" + b.Service.Name
	}
	l.Print(printable(fmt.Sprintf("%s %s: %s: %v", r.Host, r.URL.RequestURI(), culprit, rec.Err)))
}

// routeName returns the object of a route, or what an entry without a source matches. Unlike its
// place in the file, that stays the same when other entries are added.
func routeName(e *ingress.Entry) string {
	if e.Source != (ingress.Source{}) {
		return e.Source.String()
	}
	when := slices.Concat(strings.Fields(e.When.Scheme), e.When.Methods)
	for _, c := range slices.Concat(e.When.Headers, e.When.Cookies, e.When.Query) {
		when = append(when, c.Name) // its value can be a secret
	}
	name := route.Pattern{Host: e.Pattern.Host, Path: cmp.Or(e.Pattern.Path, "/"), Type: e.Pattern.Type}.String()
	if len(when) > 0 {
		name += " (" + strings.Join(when, ", ") + ")"
	}
	return "entry " + name
}

// printable escapes what a terminal could take for a command.
func printable(text string) string {
	var out strings.Builder
	for _, r := range text { // a byte that is not UTF-8 becomes U+FFFD
		if unicode.IsPrint(r) {
			out.WriteRune(r)
		} else {
			fmt.Fprintf(&out, `\u%04x`, r)
		}
	}
	return out.String()
}

// logAccess writes one line of the access log.
func logAccess(l *slog.Logger, r *http.Request, rec sitehttp.Record) {
	attrs := []any{
		"client", rec.Client.Addr, "method", r.Method, "host", r.Host, "target", r.URL.RequestURI(),
		"status", rec.Status, "bytes_in", rec.BytesIn, "bytes_out", rec.BytesOut, "seconds", rec.Duration.Seconds(),
	}
	if rec.Route != nil {
		attrs = append(attrs, "route", routeName(rec.Route.Entry), "endpoint", rec.Endpoint, "attempts", rec.Attempts)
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
