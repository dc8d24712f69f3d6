package httpcopy

// Which Forward rules are left for rewritehttp.NewProxy to run.
//
// A program's Forward rules run just before the request is sent, so the handler that runs its AfterLocation
// rules cannot run them. That handler leaves the program in its Record (see record.go), where the proxy finds
// it. Suppose that a request has passed these handlers, and that the programs A, B and C have Forward rules:
//
//	AfterLocation of A, AfterLocation of B, AfterLocation of C, a Middleware for Forward of B
//
// Then A and C are due, in that order, and B has already run.

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/readdress/readdress/rewrite"
)

// HasForwardRules reports whether p has rules for the hook Forward. p may be nil.
func HasForwardRules(p *rewrite.Program) bool { return p.Touches(rewrite.Forward) != 0 }

// ForwardPrograms returns two lists of programs that have Forward rules. due has those whose AfterLocation
// rules have run on r and whose Forward rules have not, each once and the outermost first. alreadyRun has
// those for which a Middleware has run the Forward rules, the innermost first and perhaps more than once.
func ForwardPrograms(r *http.Request) (due, alreadyRun []*rewrite.Program) {
	// A request passes two proxies if, for example, the ErrorHandler of the first hands it to a fallback.
	earlierProxy := ProxiedOf(r)
	for rec := range RecordOf(r).All { // from the innermost to the outermost
		if earlierProxy != nil && rec == earlierProxy.Record { // that proxy has dealt with the remaining Records
			break
		}
		switch {
		case !HasForwardRules(rec.Program):
		case rec.Hook == rewrite.Forward:
			alreadyRun = append(alreadyRun, rec.Program)
		case rec.Hook == rewrite.AfterLocation:
			due = slices.DeleteFunc(due, func(inner *rewrite.Program) bool { return inner == rec.Program })
			due = append(due, rec.Program)
		}
	}
	slices.Reverse(due)
	return slices.DeleteFunc(due, func(p *rewrite.Program) bool { return slices.Contains(alreadyRun, p) }), alreadyRun
}

// A Proxied is the context of a request that rewritehttp.NewProxy has prepared. It keeps a later proxy or a
// rewritehttp.Transport from running the same Forward rules again.
type Proxied struct {
	context.Context
	Record    *Record            // the latest Record of the prepared request
	Forwarded []*rewrite.Program // the programs whose Forward rules have run
	Out       **http.Request     // the value for OutKey
}

type proxiedKey struct{}

// OutKey is the key in a context for a pointer to the field Out of an httputil.ProxyRequest. Once the caller's
// Rewrite has returned, that is the request as the caller has made it, without what httputil adds afterwards.
type OutKey struct{}

// Value implements context.Context.
func (c *Proxied) Value(key any) any {
	switch key {
	case proxiedKey{}:
		return c
	case OutKey{}:
		return c.Out
	}
	return c.Context.Value(key)
}

// String keeps a transport that logs its context from logging the programs.
func (c *Proxied) String() string { return fmt.Sprint(c.Context) }

// ProxiedOf returns the latest Proxied that r went through, or nil.
func ProxiedOf(r *http.Request) *Proxied {
	c, _ := r.Context().Value(proxiedKey{}).(*Proxied)
	return c
}

// HasForwarded reports whether the Forward rules of p have run. c may be nil.
func (c *Proxied) HasForwarded(p *rewrite.Program) bool {
	return c != nil && slices.Contains(c.Forwarded, p)
}
