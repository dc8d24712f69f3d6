package splithttp

// Health checks.

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/rewrite"
)

// Check sends one GET to each server, all at once, and applies the results together when the last is in. Call it
// every few seconds:
//
//	err := pool.Check("/healthz", time.Second)
//
// A server fails if it sends a 5xx, or no response within timeout. Any other status passes, even 404 or a redirect,
// and no body is read. A timeout of 0 or less leaves only the limits of the server's transport.
//
// A server that has failed gets no requests, unless all others are as badly off. That lasts until it passes a check,
// or for two minutes after its last failure. A pass after a failure counts as an answer, and so ends a debt, a silence
// and a pause. Check never undoes [Pool.SetOut]. Calls may overlap, and a result is dropped if that of a later call
// has been applied.
//
// target is a path with an optional query. It can also be a URL, such as https://shop.example/healthz, which stands for
// a client that has asked for that host and scheme. Check returns an error only if target is malformed, and then sends
// nothing. What it has found is in [Pool.Servers], and in the servers' ErrorLog.
//
// The GET passes the Rewrite and the Transport of a server's proxy, but no handler in front of the pool, so it meets
// no Mount and no rules. It reaches no ModifyResponse, ErrorHandler or access log, and is not counted as Active.
// It has no RemoteAddr. A name that is in several versions is asked once, through its first proxy.
func (p *Pool) Check(target string, timeout time.Duration) error {
	r, err := newCheckRequest(target)
	if err != nil {
		return fmt.Errorf("splithttp: the target of Check is malformed: %w: pass a path such as /healthz, or an http or https URL", err)
	}
	ctx := context.Background()
	if timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	number := p.checks.Add(1)
	servers := slices.Collect(maps.Values(p.current().byName))
	causes := make([]error, len(servers))
	var all sync.WaitGroup
	for i, s := range servers {
		all.Go(func() { causes[i] = s.sendCheck(r.Clone(ctx)) })
	}
	all.Wait()
	p.locked(func() {
		for i, s := range servers {
			s.noteCheck(number, causes[i])
		}
	})
	return nil
}

// newCheckRequest returns a GET for target, in the form that a proxy gets from an http.Server.
func newCheckRequest(target string) (*http.Request, error) {
	if target == "" { // which ParseTarget would take for "/"
		return nil, rewrite.ErrTarget
	}
	u, err := rewrite.ParseTarget("", "", target)
	if err != nil {
		return nil, err
	}
	err = new(rewrite.Input).Clean(&u, nil) // what this refuses, such as "..", the proxies of NewProxy would refuse too
	if err != nil {
		return nil, err
	}
	r := &http.Request{
		Method: http.MethodGet, Host: u.Host, RequestURI: string(u.AppendTarget(nil)),
		Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1,
		Header: http.Header{}, Body: http.NoBody,
	}
	if u.Scheme == "https" {
		r.TLS = new(tls.ConnectionState)
	}
	r.URL, err = url.ParseRequestURI(r.RequestURI)
	return r, err
}

// errPassed ends the proxy's work on a check that has passed.
var errPassed = errors.New("splithttp: the check has passed")

// sendCheck returns why the server fails a check, or nil. It does not need the lock.
func (s *server) sendCheck(r *http.Request) (cause error) {
	// A Rewrite may panic without the values that a middleware gives each request. No http.Server would recover that here.
	defer func() {
		value := recover()
		if value != nil {
			cause = fmt.Errorf("its proxy has panicked: %v", value)
		}
	}()
	proxy := *s.proxy
	// After an error from ModifyResponse, the proxy closes the body unread, and hands that error to the ErrorHandler.
	proxy.ModifyResponse = func(res *http.Response) error {
		if res.StatusCode >= http.StatusInternalServerError {
			return fmt.Errorf("it has responded with %d", res.StatusCode)
		}
		return errPassed
	}
	proxy.ErrorHandler = func(_ http.ResponseWriter, out *http.Request, err error) {
		if err != errPassed {
			cause = httpcopy.WithoutURL(cmp.Or(httpcopy.RefusalOf(out), err))
		}
	}
	ctx := httptrace.WithClientTrace(r.Context(), &httptrace.ClientTrace{GetConn: s.noteAddress})
	proxy.ServeHTTP(nobody{}, r.WithContext(ctx))
	return cause
}

// nobody is the client of a check. It drops what it gets, which is at most an interim response such as 103.
type nobody struct{}

func (nobody) Header() http.Header         { return http.Header{} }
func (nobody) WriteHeader(int)             {}
func (nobody) Write(p []byte) (int, error) { return len(p), nil }

// A checkResult is that of a server's newest check.
type checkResult struct {
	number   uint64    // of the call of Check, counted in the order in which the calls began
	failedAt time.Time // zero if it has passed
}

// checkExpiry is how long a failure counts, so that a program which stops checking gets its servers back.
const checkExpiry = 2 * time.Minute

func (c checkResult) hasFailed(now time.Time) bool {
	return !c.failedAt.IsZero() && now.Sub(c.failedAt) < checkExpiry
}

// noteCheck applies the result of a check, which has passed if cause is nil.
func (s *server) noteCheck(number uint64, cause error) {
	earlier := s.check
	if number < earlier.number {
		return
	}
	s.check = checkResult{number: number}
	switch {
	case cause != nil:
		s.check.failedAt = time.Now()
		if !earlier.hasFailed(s.check.failedAt) {
			s.reportFailedCheck(cause)
		}
	case !earlier.failedAt.IsZero(): // even if that failure has expired
		// It has recovered, so this counts as an answer. Other passes do not, since its pages can be broken all the same.
		s.lastDial = connected
		s.noteSignOfLife()
		s.endFailing()
		s.clearDebt()
	}
}
