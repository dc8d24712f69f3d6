package observehttp

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/internal/text/logtext"
)

// Log returns a function for [Handler] that writes one line for each request, with the message "request". The
// level is Warn for a 5xx and for a response that has broken off while its client was there, and otherwise Info.
// A nil logger selects [slog.Default] at the time of each request. A line has no source, even with AddSource.
//
// A line has no query, no value of a ;jsessionid in a path, and nothing that an error quotes. Its only headers are
// Host and, if rewritehttp.TrustHTTPS has trusted the request, the last 256 bytes of X-Forwarded-For.
// What is not printable is escaped, so that no client can forge a line, and each value is clipped at 1,024 bytes.
//
// If the logger is enabled for Debug, a line also has the backend's path, and the [Record.Rules] without their
// arguments. That path can have a value which a rule has taken from the query.
func Log(logger *slog.Logger) func(*http.Request, Record) {
	return func(r *http.Request, rec Record) { logRequest(logger, r, &rec) }
}

// logRequest is a function of its own. As a closure that is inlined into the caller's package, it would have its buffer on the heap.
func logRequest(logger *slog.Logger, r *http.Request, rec *Record) {
	logger, level := cmp.Or(logger, slog.Default()), slog.LevelInfo
	if rec.Status >= http.StatusInternalServerError || errors.Is(rec.Err, http.ErrAbortHandler) {
		level = slog.LevelWarn
	}
	if !logger.Enabled(r.Context(), level) {
		return
	}
	line := appendRequest(make([]slog.Attr, 0, 24), r, rec)
	if rec.Err != nil {
		line = append(line, unquoted("error", rec.Err.Error()))
	}
	if logger.Enabled(r.Context(), slog.LevelDebug) {
		line = appendDetails(line, rec)
	}
	line = slices.DeleteFunc(line, func(a slog.Attr) bool { return a.Key == "" })
	entry := slog.NewRecord(time.Now(), level, "request", 0) // a Logger would walk the stack for a source that tells nothing
	entry.AddAttrs(line...)
	_ = logger.Handler().Handle(r.Context(), entry) // as a Logger does
}

func appendRequest(line []slog.Attr, r *http.Request, rec *Record) []slog.Attr {
	client, _, _ := net.SplitHostPort(r.RemoteAddr) // a middleware may have left out the port
	line = append(line, text("client", cmp.Or(client, r.RemoteAddr)), text("forwarded_for", rec.forwardedFor),
		text("method", r.Method), text("host", r.Host), path("path", rec.URL, r.RequestURI),
		slog.Int("status", rec.Status), slog.Int64("bytes_in", rec.BytesIn), slog.Int64("bytes_out", rec.BytesOut),
		slog.Float64("seconds", rec.Duration.Seconds()), text("route", rec.Pattern))
	if rec.Redirect >= 0 {
		line = append(line, slog.Int("redirect", rec.Redirect))
	}
	if rec.Checked {
		line = append(line, slog.Bool("checked", true), slog.Bool("denied", rec.Denied))
	}
	line = append(line, text("version", rec.Version), text("endpoint", rec.Endpoint))
	if len(rec.Attempts) == 0 {
		return line
	}
	var earlier []string
	for _, a := range rec.Attempts[:len(rec.Attempts)-1] {
		earlier = append(earlier, fmt.Sprint(a.URL.Host, ": ", cmp.Or[any](a.Err, a.Status)))
	}
	last := rec.Attempts[len(earlier)]
	return append(line, slog.Int("attempts", len(rec.Attempts)), slog.Int("upstream_status", last.Status),
		slog.Float64("upstream_header_seconds", last.Duration.Seconds()), unquoted("earlier_attempts", strings.Join(earlier, "; ")))
}

func appendDetails(line []slog.Attr, rec *Record) []slog.Attr {
	if len(rec.Attempts) > 0 {
		line = append(line, path("upstream_path", rec.Attempts[len(rec.Attempts)-1].URL, ""))
	}
	var rules []string
	for _, step := range rec.Rules() {
		if step.Rule >= 0 {
			rules = append(rules, fmt.Sprint(step.Rule, " ", step.Action.Op()))
		}
	}
	return append(line, text("rules", strings.Join(rules, ", ")))
}

// sessionID matches the parameter in which Java's servers put a session, and captures its name.
var sessionID = regexp.MustCompile(`(?i)((?:;|%3B)jsessionid(?:=|%3D))[^/;]*`)

// path takes the request line of u too, if there is one, which saves escaping the path again.
func path(key string, u *url.URL, target string) slog.Attr {
	escaped := httpcopy.EscapedPath(u, target)
	if strings.Contains(escaped, ";") || strings.Contains(u.Path, ";") { // of which the second finds an escaped one
		escaped = sessionID.ReplaceAllString(escaped[:min(len(escaped), logtext.MaxLength)], "$1")
	}
	return text(key, escaped)
}

// quotation matches what an error quotes, such as a header that net/http cannot parse, or a URL.
var quotation = regexp.MustCompile(`"(?:[^"\\]|\\.?)*"?`)

func unquoted(key, message string) slog.Attr {
	return text(key, quotation.ReplaceAllString(message[:min(len(message), logtext.MaxLength)], "…"))
}

// text gives no key for an empty value.
func text(key, value string) slog.Attr {
	if value == "" {
		return slog.Attr{}
	}
	return slog.String(key, logtext.Printable(value))
}
