package rewritehttp

// Withholding a backend's interim responses, without losing a caller's hook.

import (
	"context"
	"net/http"
	"net/http/httptrace"
	"net/http/httputil"
	"sync"

	"github.com/readdress/readdress/internal/serve/httpcopy"
)

// withholdInterim returns the request to send for r, which a proxy has made. httputil has joined its hook for interim
// responses with any of the caller's, so both are removed, and the caller's is added again.
func withholdInterim(r *http.Request) *http.Request {
	trace := httptrace.ContextClientTrace(r.Context())
	var callers *httptrace.ClientTrace
	if out, ok := r.Context().Value(httpcopy.OutKey{}).(**http.Request); ok {
		callers = httptrace.ContextClientTrace((*out).Context())
	}
	if trace == nil || trace == callers {
		return r
	}
	removeInterimHook(trace)
	if callers == nil || callers.Got1xxResponse == nil {
		return r
	}
	return r.WithContext(httptrace.WithClientTrace(r.Context(), &httptrace.ClientTrace{Got1xxResponse: callers.Got1xxResponse}))
}

// removeInterimHook changes trace in place, which saves three allocations, since httputil makes one for each request.
// A caller's transport may make several attempts at once. Only the first writes, before any of them is sent.
func removeInterimHook(trace *httptrace.ClientTrace) {
	traceEdits.Lock()
	defer traceEdits.Unlock()
	if trace.Got1xxResponse != nil {
		trace.Got1xxResponse = nil
	}
}

var traceEdits sync.Mutex

// rememberTrace lets withholdInterim find the trace that pr.Out has. Without one, it saves the allocation.
func rememberTrace(pr *httputil.ProxyRequest) {
	ctx := pr.Out.Context()
	if httptrace.ContextClientTrace(ctx) != nil {
		*pr.Out = *pr.Out.WithContext(context.WithValue(ctx, httpcopy.OutKey{}, &pr.Out))
	}
}
