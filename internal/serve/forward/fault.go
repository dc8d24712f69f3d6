package forward

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"

	"github.com/readdress/readdress/rewrite"
)

// The first two are the errors that a client causes by taking too long.
var (
	ErrSlowUpload    = fmt.Errorf("rewritehttp: the client has not sent its upload in time: %w", rewrite.ErrRefused)
	ErrSlowDownload  = errors.New("rewritehttp: the client has stopped taking the response")
	errSilentBackend = errors.New("rewritehttp: the backend has stopped sending its response")
	errFullBackend   = errors.New("rewritehttp: the backend has stopped taking the upload")
	errHungUp        = errors.New("rewritehttp: the backend has hung up during the upload")
	errSurplus       = errors.New("rewritehttp: the backend has sent more than its last response declared")
	errStale         = errors.New("rewritehttp: the connection has been idle for too long")
	errNotRepeatable = errors.New("rewritehttp: the backend has ended its connection, and the request cannot be sent again")
	errSpent         = errors.New("rewritehttp: another backend has read the request's body")
	errStopped       = errors.New("rewritehttp: the request's body has been given up before its end")
)

// ErrFormWasRead is the program's fault, and no client's. It counts as a refusal so that a pool blames no server.
var ErrFormWasRead = fmt.Errorf("rewritehttp: a handler has used up the body by parsing the form: "+
	"let it call URL.Query in place of FormValue, or put a copy of the body back: %w", rewrite.ErrRefused)

// IsTimeout reports whether a transport's error is a timeout.
func IsTimeout(err error) bool {
	failure, isOfNetwork := errors.AsType[net.Error](err)
	return isOfNetwork && failure.Timeout()
}

// clientsFault returns the error for a failed read of a request's body, or nil if the client is not to blame. Most are
// refusals, as for a broken chunk, since otherwise the backend would get the blame.
func clientsFault(requestCtx context.Context, failure error) error {
	_, isTooLarge := errors.AsType[*http.MaxBytesError](failure)
	isClosed := errors.Is(failure, http.ErrBodyReadAfterClose) || failure.Error() == "body closed by handler" // HTTP/2 exports none
	isOfEarlierProxy := errors.Is(failure, errSpent) || errors.Is(failure, errStopped)                        // whose ErrorHandler has passed its upload on
	switch {
	case isTooLarge:
		return failure
	case IsTimeout(failure): // which has canceled the context too, in HTTP/1
		return fmt.Errorf("%w: %w", ErrSlowUpload, failure)
	case isClosed, isOfEarlierProxy, requestCtx.Err() != nil: // the program has ended the body, or the client has left
		return nil
	}
	return fmt.Errorf("rewritehttp: the request's body is broken: %w: %w", failure, rewrite.ErrRefused)
}

// Cause returns why the request r of a proxy has failed, since err may be only the consequence. When a read from the
// client fails, a transport can report instead that the context was canceled, or that its connection was closed.
func Cause(r *http.Request, err error) error {
	if u := uploadOf(r); u != nil {
		u.update(func() { err = cmp.Or(u.failure, err) })
	}
	return err
}
