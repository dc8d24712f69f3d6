package httpcopy

// The context in which a handler other than a Mount lends its writer to the proxies behind it.

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httputil"

	"github.com/readdress/readdress/internal/serve/forward"
)

// A LoanContext is a context that holds a Loan. A handler can keep it in an allocation that it makes anyway.
type LoanContext struct {
	context.Context
	forward.Loan
}

// Value implements context.Context.
func (c *LoanContext) Value(key any) any {
	if key == (forward.LoanKey{}) {
		return c.Outermost(c.Context)
	}
	return c.Context.Value(key)
}

// String keeps a handler that logs its context from logging the writer.
func (c *LoanContext) String() string { return fmt.Sprint(c.Context) }

// LendToProxy puts a Loan in front of h if that is a proxy. It is for guards and routes, which otherwise allocate nothing.
func LendToProxy(h http.Handler) http.Handler {
	if _, isProxy := h.(*httputil.ReverseProxy); !isProxy {
		return h
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx := &LoanContext{Context: r.Context()}
		ctx.Begin(w)
		defer ctx.End(r)
		h.ServeHTTP(w, r.WithContext(ctx))
	})
}
