// Package observehttp reports what has happened to each request, for access logs and metrics:
//
//	handler = observehttp.Handler(handler, observehttp.Log(nil), measure)
//
// The handlers of rewritehttp, redirecthttp, routehttp and splithttp need no setting for that. Inside a
// [Handler], they note which rule has applied, which server has answered, and why they have refused a request.
// [The manual] has the keys of the log, and functions for Prometheus and OpenTelemetry.
//
// [The manual]: https://github.com/readdress/readdress/blob/main/docs/observing.md
package observehttp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"net/http"
	"net/url"
	"os"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/readdress/readdress/internal/serve/forward"
	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/internal/serve/httpedit"
	"github.com/readdress/readdress/internal/serve/nilcheck"
	"github.com/readdress/readdress/internal/serve/notes"
)

// Handler returns a handler that passes a copy of each request to next, and then calls each function in done once,
// in their order. They get the request that the Handler was given, and its [Record]. Read the URL from the Record,
// because rules may have changed that of the request in place.
//
// The functions run before the server finishes the response, so they have to be quick, and safe for concurrent
// use. They also run after a panic of next or of one another, which then goes on.
//
// Put the Handler around all routers, guards and mounts, so that it sees the client's URL and every refusal. A
// middleware that copies the request, as Request.WithContext does, hides the Pattern of a router behind it. A second
// Handler directly inside that middleware restores it, and needs no functions. Tracing, such as otelhttp, goes outside.
//
// If that middleware is inside a mount, the Pattern lacks the mount's prefix. A request that [http.TimeoutHandler] has ended
// has no Pattern, and gin sets none.
//
// Attempts are reported by a pool, by rewritehttp.NewProxyTransport, and by the ModifyResponse and ErrorHandler of
// rewritehttp.NewProxy. If you replace all of those, their outcome is missing. A guard's check has to pass the request's context
// on, or it counts as Denied. A mirror needs an unrelated context, or it counts as the last attempt.
//
// [http.MaxBytesReader] cannot close the connection through this Handler's writer. Put [http.MaxBytesHandler] outside, or set
// "Connection: close" with your 413, which otherwise waits for up to 256 KB of the upload.
//
// next gets a writer that supports [http.ResponseController], [http.Flusher], [http.Hijacker], [io.ReaderFrom] and
// [http.CloseNotifier] if the underlying writer does. When next returns, the original request gets the Pattern, and
// the temporary files of an upload are removed. Path values and parsed forms stay with the copy, which gets only
// the request trailers that the client has announced.
//
// Handler panics if next or one of the functions is nil.
func Handler(next http.Handler, done ...func(*http.Request, Record)) http.Handler {
	if nilcheck.IsNil(next) {
		panic("observehttp: Handler: the handler is nil: pass the one to observe, such as a router")
	}
	if at := slices.IndexFunc(done, func(f func(*http.Request, Record)) bool { return f == nil }); at >= 0 {
		panic(fmt.Sprintf("observehttp: Handler: function %d is nil: leave it out, or pass Log(nil) for the default logger", at))
	}
	done = slices.Clone(done)
	return &httpcopy.Passage{Next: next, HandlerFunc: func(w http.ResponseWriter, r *http.Request) {
		x := &exchange{url: *r.URL, writer: writer{ResponseWriter: w}, start: time.Now()}
		x.ctx.Context = x.notes.Open(r.Context())
		x.request = *r.WithContext(&x.ctx)
		x.ctx.Begin(w)
		defer x.ctx.End(r)
		if r.Body != nil && r.Body != http.NoBody {
			x.body.ReadCloser, x.request.Body = r.Body, &x.body
		}
		if reflect.TypeOf(r.Body) == limitedBody { // ParseForm cuts any other type off at 10 MB
			x.request.Body = http.MaxBytesReader(nil, &x.body, math.MaxInt64)
		}
		if httpcopy.TrustsHTTPS(r.Context()) {
			notes.Balanced(&x.request)
		}
		defer x.finish(r, done)
		next.ServeHTTP(&x.writer, &x.request)
	}}
}

var limitedBody = reflect.TypeOf(http.MaxBytesReader(nil, nil, 0))

// An exchange has the state of one request, in one allocation.
type exchange struct {
	notes   notes.Notes
	ctx     httpcopy.LoanContext
	request http.Request // the copy
	url     url.URL      // the client's, which the copy does not use
	body    countedBody
	writer  writer
	start   time.Time
}

func (x *exchange) finish(r *http.Request, done []func(*http.Request, Record)) {
	failure := recover()
	if failure != nil {
		defer panic(failure) // the stack still shows where it began
	}
	rec := Record{URL: &x.url, Pattern: x.request.Pattern, BytesIn: x.body.count.Load(), Start: x.start, Duration: time.Since(x.start)}
	var whyBroken error
	x.notes.Locked(func(f *notes.Facts) {
		rec.addFacts(f)
		whyBroken = f.Break
	})
	if failure == nil && hasOutlastedWriteTimeout(r, rec.Duration) {
		x.writer.probe()
	}
	rec.addOutcome(&x.request, &x.writer, failure, whyBroken)
	httpcopy.Release(&x.request, r, r.MultipartForm)
	if r.Pattern != rec.Pattern {
		r.Pattern = rec.Pattern
	}
	notes.Edit(r, func(f *notes.Facts) { f.Pattern = cmp.Or(rec.Pattern, f.Pattern) })
	report(done, r, rec)
}

func hasOutlastedWriteTimeout(r *http.Request, duration time.Duration) bool {
	server, ok := r.Context().Value(http.ServerContextKey).(*http.Server)
	return ok && server.WriteTimeout > 0 && duration >= server.WriteTimeout
}

// report calls the later functions even if the first one panics.
func report(done []func(*http.Request, Record), r *http.Request, rec Record) {
	if len(done) > 0 {
		defer report(done[1:], r, rec)
		done[0](r, rec)
	}
}

func (rec *Record) addFacts(f *notes.Facts) {
	rec.Redirect, rec.Checked, rec.Denied = f.Redirect, f.Checks > 0, f.Checks > f.Passes
	rec.Version, rec.Err, rec.runs, rec.forwardedFor = f.Version, f.Err, slices.Clone(f.Runs), f.ForwardedFor
	for _, t := range f.Tries {
		if t.URL != nil {
			ended := cmp.Or(t.Ended, time.Now())
			rec.Attempts = append(rec.Attempts, Attempt{t.Version, t.URL, t.Status, ended.Sub(t.Began), t.Err})
			rec.Endpoint = t.URL.Host
		}
	}
	// If a Handler further in has noted /u/{id}, that replaces an outer router's /app/, but not the /app/u/{id} of a Mount.
	if _, path, _ := strings.Cut(f.Pattern, "/"); f.Pattern != "" && !strings.HasSuffix(rec.Pattern, "/"+path) {
		rec.Pattern = f.Pattern
	}
}

// aborted is an error that also matches http.ErrAbortHandler.
type aborted struct{ error }

func (a aborted) Unwrap() []error { return []error{a.error, http.ErrAbortHandler} }

// addOutcome describes the response to r, whose handler has panicked with failure, unless that is nil. whyBroken is
// nil unless a proxy knows a cause.
func (rec *Record) addOutcome(r *http.Request, w *writer, failure any, whyBroken error) {
	// The server cancels the context after its own WriteTimeout too.
	hasLeft := (forward.HasClientLeft(r.Context()) || showsClientGone(r, w.err)) && !forward.IsTimeout(w.err)
	isBroken := failure != nil || w.err != nil
	rec.Status = cmp.Or(w.status, http.StatusOK)
	if w.status == 0 && hasLeft {
		rec.Status = httpcopy.StatusClientLeft
	} else if w.status == 0 && failure != nil {
		rec.Status = http.StatusInternalServerError
	}
	switch {
	case failure != nil && failure != http.ErrAbortHandler:
		rec.Err = aborted{fmt.Errorf("observehttp: the handler has panicked: %v", failure)}
	case isBroken && (errors.Is(whyBroken, forward.ErrSlowUpload) || errors.Is(whyBroken, forward.ErrSlowDownload)):
		rec.Err = whyBroken
	case isBroken && whyBroken != nil:
		rec.Err = aborted{fmt.Errorf("observehttp: the response has broken off: %w", whyBroken)}
	case hasLeft && (isBroken || rec.Status == httpcopy.StatusClientLeft):
		rec.Err = context.Canceled
	case w.err != nil:
		rec.Err = aborted{fmt.Errorf("observehttp: the response has broken off: %w", httpcopy.WithoutURL(w.err))}
	case failure != nil: // as in a proxy whose backend has hung up
		rec.Err = aborted{errors.New("observehttp: the response has broken off")}
	}
	if r.Method != http.MethodHead { // for which the server discards the body
		rec.BytesOut = w.count
	}
	if r.Method == http.MethodConnect && rec.Status == http.StatusTemporaryRedirect {
		rec.Pattern = "" // a ServeMux has put the client's path there, which is not safe as a label
	}
}

// showsClientGone reports whether a write has failed because the client has left, in the two cases in which the server
// may not have canceled the context by then: after sendfile, and in HTTP/2.
func showsClientGone(r *http.Request, err error) bool {
	if call, ok := errors.AsType[*os.SyscallError](err); ok && call.Syscall == "sendfile" {
		return httpedit.IsHangUp(call)
	}
	if r.ProtoMajor < 2 || err == nil {
		return false
	}
	op, isOfNetwork := errors.AsType[*net.OpError](err)
	return isOfNetwork && op.Op == "write" || err.Error() == "client disconnected" // HTTP/2 exports no such error
}
