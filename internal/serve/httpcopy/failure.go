package httpcopy

// Reading the failure of a request that a proxy has made.

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/readdress/readdress/rewrite"
)

// StatusClientLeft is nginx's status for that. Writing none would show up as 200 in logs and metrics.
const StatusClientLeft = 499

// RefusalOf returns the refusal with which a proxy has canceled the context of r, or nil. r may be nil.
func RefusalOf(r *http.Request) error {
	if r == nil || r.Context().Err() == nil {
		return nil
	}
	if cause := context.Cause(r.Context()); errors.Is(cause, rewrite.ErrRefused) {
		return cause
	}
	return nil
}

// WithoutURL keeps the query out of a log, where a transport that uses an http.Client would put it.
func WithoutURL(err error) error {
	if withURL, ok := errors.AsType[*url.Error](err); ok && withURL.Err != nil {
		return WithoutURL(withURL.Err)
	}
	return err
}

var errUpgrade = fmt.Errorf("the header Upgrade is not printable ASCII: %w", rewrite.ErrRefused)

// CheckUpgrade returns a refusal if the request that an ErrorHandler has got offers an invalid upgrade. httputil
// turns that down before it calls Rewrite, with an error of no particular type.
func CheckUpgrade(header http.Header) error {
	if strings.ContainsFunc(header.Get("Upgrade"), func(c rune) bool { return c < ' ' || c > '~' }) {
		return errUpgrade
	}
	return nil
}

// PathForLog returns the path that the client of a proxy's request has asked for. It ends before any parameter, such
// as ;jsessionid, which can be a secret.
func PathForLog(r *http.Request) string {
	path := SentURL(r).Path
	if first := RecordOf(r).First(); first != nil && beforeMounts(r).RequestURI == "" { // r has only the backend's URL
		path = first.Before.Path
	}
	for _, semicolon := range []string{";", "%3B", "%3b"} {
		path, _, _ = strings.Cut(path, semicolon)
	}
	return path
}
