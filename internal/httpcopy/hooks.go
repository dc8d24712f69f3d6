package httpcopy

// Which Forward rules are left for rewritehttp.NewProxy to run.

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/readdress/readdress/rewrite"
)

// A HookRun is a context which says that a hook of a program has run on its request. A Record has no
// room for it, so its callers allocate the two together.
type HookRun struct {
	context.Context
	Program *rewrite.Program
	Hook    rewrite.Hook // AfterLocation or Forward
}

type hookRunKey struct{}

// Value implements context.Context.
func (c *HookRun) Value(key any) any {
	if key == (hookRunKey{}) {
		return c
	}
	return c.Context.Value(key)
}

// String keeps a handler that logs its context from logging the program.
func (c *HookRun) String() string { return fmt.Sprint(c.Context) }

func hookRunIn(ctx context.Context) *HookRun {
	run, _ := ctx.Value(hookRunKey{}).(*HookRun)
	return run
}

// HasForwardRules reports whether a HookRun of p is worth having. p may be nil.
func HasForwardRules(p *rewrite.Program) bool { return p.Touches(rewrite.Forward) != 0 }

// ForwardPrograms returns the programs with Forward rules whose AfterLocation has run on r, each once and
// the outermost first. They are due unless their Forward rules have run too, and are then done.
func ForwardPrograms(r *http.Request) (due, done []*rewrite.Program) {
	for run := hookRunIn(r.Context()); run != nil; run = hookRunIn(run.Context) {
		switch {
		case !HasForwardRules(run.Program):
		case run.Hook == rewrite.Forward:
			done = append(done, run.Program)
		default:
			due = slices.DeleteFunc(due, func(inner *rewrite.Program) bool { return inner == run.Program })
			due = append(due, run.Program)
		}
	}
	slices.Reverse(due)
	return slices.DeleteFunc(due, func(p *rewrite.Program) bool { return slices.Contains(done, p) }), done
}

// A Proxied is the context of a request that rewritehttp.NewProxy has prepared.
type Proxied struct {
	context.Context
	Forwarded []*rewrite.Program // whose Forward rules have run
}

type proxiedKey struct{}

// Value implements context.Context. It hides the HookRuns, whose rules a further proxy must not run again.
func (c *Proxied) Value(key any) any {
	switch key.(type) {
	case proxiedKey:
		return c
	case hookRunKey:
		return nil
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
