package httpcopy

// Letting a proxy see the rewrites in front of a mount that has no rules.
//
// A mount hides the earlier rewrites from those behind it (see mount.go). But programs put Handler(nil, nil, proxy) behind
// a Middleware or a route only to lend the proxy their writer, and then nobody else would undo those rewrites. So the
// proxy "looks through" such a mount, and acts as if it had been called in its place.

import (
	"context"
	"fmt"
	"net/http"
)

// LookThrough gives out, the request that a proxy is preparing, the Record, the public Kinds and the RequestURI from
// outside the mounts that it can look through. It reports whether there were any. The nearest mount must have its Hop.
func LookThrough(out *http.Request) bool {
	nearest := transparentMount(out.Context())
	if nearest == nil {
		return false
	}
	hop := *nearest.Hop()
	hop.looksThrough = true
	outermost := nearest
	for m := nearest; m != nil; m = transparentMount(m.Record.Context) {
		m.SetHop(&hop)
		outermost = m
	}
	*out = *out.WithContext(&outsideContext{Context: out.Context(), outside: outermost.Record.Context})
	out.RequestURI = outermost.Original.RequestURI
	return true
}

// transparentMount returns the mount that has made the latest rewrite of ctx, if a proxy can look through it, or else nil.
func transparentMount(ctx context.Context) *Mount {
	rec := recordIn(ctx)
	if rec == nil || !rec.IsOfMount() || rec.Program != nil {
		return nil
	}
	earlier := rec.previous()
	if earlier == nil {
		return nil
	}
	// A Mount has no Program either, but changes the path unless it is at the root. If the path has changed in any way, even
	// by http.StripPrefix, the earlier rewrite cannot be undone on it.
	keepsPath := rec.Before.Path == earlier.NewPath && rec.NewPath == earlier.NewPath
	hasOwnPublic := ctx.Value(publicKindsKey{}) != nil // which has an effect only inside a mount
	if !keepsPath || hasOwnPublic {
		return nil
	}
	return rec.mount
}

// IsLookedThrough reports whether rec is the Record of a mount that a proxy has looked through. rec may be nil.
func (rec *Record) IsLookedThrough() bool {
	hop := rec.Mount().Hop()
	return hop != nil && hop.looksThrough && rec.IsOfMount()
}

// An outsideContext answers two keys as the context in front of a mount does.
type outsideContext struct {
	context.Context
	outside context.Context
}

func (c *outsideContext) Value(key any) any {
	if key == (recordKey{}) || key == (publicKindsKey{}) {
		return c.outside.Value(key)
	}
	return c.Context.Value(key)
}

// String keeps a transport that logs its context from logging the request and its headers.
func (c *outsideContext) String() string { return fmt.Sprint(c.Context) }
