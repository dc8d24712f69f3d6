package sitehttp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"slices"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
)

const statusClientLeft = 499

var (
	errNoEndpoint = errors.New("sitehttp: the backend has no ready endpoints")
	errTimeout    = fmt.Errorf("sitehttp: the upstream took too long: %w", os.ErrDeadlineExceeded)
	errBody       = errors.New("sitehttp: the request body is malformed or incomplete")
	errLongBody   = errors.New("sitehttp: middleware made the request body longer than r.ContentLength: set that to the new length, or to -1")
	errMethod     = errors.New("sitehttp: the request method is not a token")
	errClientLeft = fmt.Errorf("sitehttp: the client closed the connection: %w", context.Canceled)
	errBusy       = &statusError{http.StatusServiceUnavailable, errors.New("sitehttp: too many requests are in flight: raise Options.MaxRequests")}
)

// A statusError is a failure that no backend is to blame for, with its answer.
type statusError struct {
	status int
	error
}

func (e *statusError) Unwrap() error { return e.error }

// A closedError names the problem for which all backends of a route are invalid.
type closedError struct {
	code ingress.Code
	err  error
}

func (e closedError) Unwrap() error { return e.err }

func (e closedError) Error() string {
	return fmt.Sprintf("sitehttp: the path is closed: resolve the problem %s of its route", e.code)
}

func isTimeout(err error) bool {
	e, ok := errors.AsType[net.Error](err)
	return ok && e.Timeout()
}

// isHangUp reports whether a write has failed because its connection has ended.
func isHangUp(err error) bool {
	if op, ok := errors.AsType[*net.OpError](err); ok {
		return !op.Timeout()
	}
	return err.Error() == "client disconnected" // the HTTP/2 server does not export this error
}

// fail answers a request that could not be forwarded.
func (x *exchange) fail(err error) {
	left := x.clientLeft()
	if left { // the server also says so when the Handler has just given the client up
		err = cmp.Or(x.client.failure(), err)
	}
	limit, tooLarge := errors.AsType[*http.MaxBytesError](err)
	own, isOwn := errors.AsType[*statusError](err)
	switch {
	case isOwn:
		x.refuse(own.status, own)
	case tooLarge:
		x.refuse(http.StatusRequestEntityTooLarge, limit)
	case errors.Is(err, errBody):
		x.refuse(http.StatusBadRequest, err)
	case err == errLongBody:
		x.refuse(http.StatusInternalServerError, err)
	case left:
		x.rec.Err = errClientLeft
		x.closeIfUnread()
		x.w.WriteHeader(statusClientLeft)
	case isTimeout(err):
		x.refuse(http.StatusGatewayTimeout, err)
	default:
		x.refuse(http.StatusBadGateway, err)
	}
}

func (x *exchange) clientLeft() bool { return x.r.Context().Err() == context.Canceled }

func (x *exchange) refuse(status int, err error) {
	x.rec.Err = err
	x.unanswered = x.route != nil && x.route.secondary
	if x.unanswered {
		return
	}
	if err != errBusy { // a page would be one more request in flight
		sent := x.sendErrorPage(status, false)
		if sent {
			return
		}
	}
	applyOps(x.w.Header(), slices.Values(x.decision.ResponseHeaders))
	x.closeIfUnread()
	x.h.opts.ErrorPage(x.w, x.r, status, err)
}

// abort breaks off a response that has begun.
func (x *exchange) abort(err error) {
	x.rec.Err = fmt.Errorf("sitehttp: the response broke off: %w", err)
	// A failed splice does not cancel the request, and the HTTP/2 server does so only after the write has failed.
	writeFoundClientGone := !x.brokeOff && isHangUp(err)
	if writeFoundClientGone || x.clientLeft() {
		x.rec.Err = errClientLeft
	}
	// A client that has received nothing at all might send the request again.
	flush(x.w)
	x.client.breakOff()
	if x.r.Context().Value(http.ServerContextKey) != nil {
		panic(http.ErrAbortHandler) // only a server recovers from it
	}
}

var errorTexts = map[int]string{
	http.StatusBadRequest:            "the request body is malformed or incomplete",
	http.StatusNotFound:              "no route for this host and path",
	http.StatusRequestTimeout:        "the request body did not arrive in time",
	http.StatusRequestEntityTooLarge: "the request body exceeds this route's limit",
	http.StatusInternalServerError:   "this route has no service for the request",
	http.StatusBadGateway:            "the upstream did not answer",
	http.StatusServiceUnavailable:    "the service has no ready endpoints",
	http.StatusGatewayTimeout:        "the upstream did not answer in time",
	http.StatusInsufficientStorage:   "the proxy cannot store the request body",
}

// A clientError has its own explanation for the client.
type clientError interface {
	error
	ClientText() string
}

// plainErrorPage tells a client what is wrong with its URL, but nothing about the
// backends.
func plainErrorPage(w http.ResponseWriter, _ *http.Request, status int, err error) {
	text := cmp.Or(errorTexts[status], http.StatusText(status))
	if errors.Is(err, rewrite.ErrRefused) || err == errMethod {
		text = err.Error()
	} else if err == errBusy || err == errBuffersFull {
		text = "the proxy is at its capacity"
	} else if e, ok := errors.AsType[clientError](err); ok {
		text = e.ClientText()
	}
	http.Error(w, text, status)
}
