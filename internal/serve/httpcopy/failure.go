package httpcopy

// Reading the failure of a request that a proxy has made.

import (
	"context"
	"errors"
	"fmt"
	"net"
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

// IsTimeout reports whether a transport's error is a timeout.
func IsTimeout(err error) bool {
	failure, isOfNetwork := errors.AsType[net.Error](err)
	return isOfNetwork && failure.Timeout()
}
