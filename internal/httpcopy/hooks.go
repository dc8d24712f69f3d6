package httpcopy

// Which Forward rules are left for rewritehttp.NewProxy to run.

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/readdress/readdress/rewrite"
)

// HasForwardRules reports whether p has any. p may be nil.
func HasForwardRules(p *rewrite.Program) bool { return p.Touches(rewrite.Forward) != 0 }

// ForwardPrograms returns the programs with Forward rules whose AfterLocation has run on r, each once and
// the outermost first. They are due unless their Forward rules have run too, and are then done.
func ForwardPrograms(r *http.Request) (due, done []*rewrite.Program) {
	earlierProxy := ProxiedOf(r)
	for rec := range RecordOf(r).All {
		if earlierProxy != nil && rec == earlierProxy.Record { // it has run the rules from here on
			break
		}
		switch {
		case !HasForwardRules(rec.Program):
		case rec.Hook == rewrite.Forward:
			done = append(done, rec.Program)
		case rec.Hook == rewrite.AfterLocation:
			due = slices.DeleteFunc(due, func(inner *rewrite.Program) bool { return inner == rec.Program })
			due = append(due, rec.Program)
		}
	}
	slices.Reverse(due)
	return slices.DeleteFunc(due, func(p *rewrite.Program) bool { return slices.Contains(done, p) }), done
}

// A Proxied is the context of a request that rewritehttp.NewProxy has prepared.
type Proxied struct {
	context.Context
	Record    *Record            // the latest one of that request
	Forwarded []*rewrite.Program // whose Forward rules have run
}

type proxiedKey struct{}

// Value implements context.Context.
func (c *Proxied) Value(key any) any {
	if key == (proxiedKey{}) {
		return c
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
