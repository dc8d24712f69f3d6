package rewritehttp

// Withholding a backend's interim responses, without losing a caller's hook or a client's upload.

import (
	"context"
	"io"
	"net/http"
	"net/http/httptrace"
	"net/http/httputil"
	"sync"
	"sync/atomic"
	"time"

	"github.com/readdress/readdress/internal/httpcopy"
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

// sendExpecting sends a request whose client waits for 100 Continue. The proxy's server sends that when the body is
// first read, unless the response has begun. A backend can send its 100 and the head of its response at once, so that
// head is held back until the first read has ended. Otherwise the client and the backend would wait for each other.
func (t *ProxyTransport) sendExpecting(r *http.Request) (*http.Response, error) {
	var isInvited atomic.Bool
	sent := r.WithContext(httptrace.WithClientTrace(r.Context(), &httptrace.ClientTrace{Got100Continue: func() { isInvited.Store(true) }}))
	touched := make(chan struct{})
	sent.Body = &watchedBody{r.Body, sync.OnceFunc(func() { close(touched) })}
	res, err := t.Transport.RoundTrip(sent)
	if err == nil && isInvited.Load() {
		select {
		case <-touched:
		case <-r.Context().Done():
		case <-time.After(maxWaitForBody):
		}
	}
	return res, err
}

// maxWaitForBody is for a client that has got its 100 Continue, but sends nothing until it sees the response.
const maxWaitForBody = time.Second

// A watchedBody calls touch after each Read, and when it is closed.
type watchedBody struct {
	body  io.ReadCloser
	touch func()
}

func (b *watchedBody) Read(p []byte) (int, error) {
	defer b.touch()
	return b.body.Read(p)
}

func (b *watchedBody) Close() error {
	b.touch()
	return b.body.Close()
}
