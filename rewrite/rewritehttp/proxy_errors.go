package rewritehttp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"

	"github.com/readdress/readdress/internal/serve/forward"
	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/internal/serve/notes"
	"github.com/readdress/readdress/internal/text/logtext"
	"github.com/readdress/readdress/rewrite"
)

// makeUnsendable keeps a refused request from its upstream. A Rewrite function cannot return an error,
// and the caller may have replaced the transport.
//
// An http.Transport returns the cause of a canceled context, provided that the URL has a scheme and a
// host. In case another transport ignores the context, nothing can listen on that port, and net/http
// writes no target with a control byte, even to another address.
func makeUnsendable(out *http.Request, refusal error) {
	notes.Fail(out, refusal)
	ctx, cancel := context.WithCancelCause(out.Context())
	cancel(refusal)
	*out = *out.WithContext(ctx)
	out.URL = &url.URL{Scheme: "http", Host: "127.0.0.1:0", Opaque: "\x00"}
}

// receiving notes a response and modifies it, but discards what a transport such as a cache has answered to a refused request.
func receiving(modify func(*http.Response) error) func(*http.Response) error {
	return func(res *http.Response) error {
		if refusal := httpcopy.RefusalOf(res.Request); refusal != nil {
			return refusal
		}
		notes.Answered(res)
		return modify(res)
	}
}

// errDirector replaces the error of httputil, which invites setting Rewrite to nil.
var errDirector = errors.New("a proxy of NewProxy cannot have a Director, and needs its Rewrite to check requests: " +
	"leave Director nil, set headers in a Rewrite that calls the old one, and change the path by a mount or rules")

// answerError is the ErrorHandler of proxy.
func answerError(proxy *httputil.ReverseProxy, w http.ResponseWriter, r *http.Request, err error) {
	//lint:ignore SA1019 Callers still set this field.
	if proxy.Director != nil && proxy.Rewrite != nil {
		err = errDirector
	}
	err = cmp.Or(httpcopy.CheckUpgrade(r.Header), forward.Cause(r, err))
	notes.Fail(r, err)
	status := statusOfError(r, err)
	if status >= http.StatusInternalServerError {
		line := fmt.Sprintf("rewritehttp: %d for %.32s %.128s from %s: %v", status, r.Method, httpcopy.PathForLog(r), r.URL.Host, httpcopy.WithoutURL(err))
		cmp.Or(proxy.ErrorLog, log.Default()).Print(logtext.Printable(line))
	}
	forward.Abandon(w, r)
	http.Error(w, cmp.Or(http.StatusText(status), "Client Closed Request"), status)
}

// statusOfError also asks the context, since a transport may report its end as any error.
func statusOfError(r *http.Request, err error) int {
	_, isTooLarge := errors.AsType[*http.MaxBytesError](err)
	switch {
	case errors.Is(err, forward.ErrFormWasRead):
		return http.StatusInternalServerError
	case errors.Is(err, forward.ErrSlowUpload):
		return http.StatusRequestTimeout
	case errors.Is(err, rewrite.ErrRefused), httpcopy.RefusalOf(r) != nil:
		return http.StatusBadRequest
	case isTooLarge:
		return http.StatusRequestEntityTooLarge
	case forward.HasClientLeft(r.Context()):
		return httpcopy.StatusClientLeft
	case r.Context().Err() == context.DeadlineExceeded, forward.IsTimeout(err):
		return http.StatusGatewayTimeout
	}
	return http.StatusBadGateway
}
