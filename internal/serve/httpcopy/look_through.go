package httpcopy

// Letting a proxy see the rewrites in front of a mount that has no rules.
//
// A mount hides the earlier rewrites from those behind it (see mount.go). But programs put Handler(nil, nil, proxy) behind
// a Middleware or a route only to lend the proxy their writer, and then nobody else would undo those rewrites. So the
// proxy "looks through" such a mount, and acts as if it had been called in its place.

import (
	"context"
	"fmt"
	"net/http/httputil"
)

// LookThrough gives pr.Out the Record, the public Kinds and the RequestURI from outside the mounts that its proxy can look
// through, and reports whether there were any. Call it once the nearest mount has been given its Hop. Each of those mounts
// gets a copy of that, so that it can still map the headers which the proxy leaves to it.
func LookThrough(pr *httputil.ProxyRequest) bool {
	out := pr.Out
	nearest := transparentMount(out.Context())
	if nearest == nil {
		return false
	}
	if EscapedPath(pr.In.URL, pr.In.RequestURI) != nearest.Record.NewPath { // a handler behind the mount has changed it
		return false
	}
	ctx := &outsideContext{Context: out.Context(), hop: *nearest.Hop()}
	ctx.hop.looksThrough = true
	outermost := nearest
	for m := nearest; m != nil; m = transparentMount(m.Record.Context) {
		m.SetHop(&ctx.hop)
		outermost = m
	}
	ctx.outside = outermost.Record.Context
	*out = *out.WithContext(ctx)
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
	// A Mount has no Program either, but changes the path unless it is at the root. So can cleaning, or an http.StripPrefix in
	// front of the mount. The earlier rewrite could then not be undone.
	keepsPath := rec.Before.Path == earlier.NewPath && rec.NewPath == earlier.NewPath
	hasPublicBehind := ctx.Value(publicKindsKey{}) != nil                     // which needs this mount to have any effect
	keepsScheme := rec.IsBehindTLSBalancer() == earlier.IsBehindTLSBalancer() // which a TrustHTTPS between the two changes
	if !keepsPath || !keepsScheme || hasPublicBehind {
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
	hop     Hop // of the mounts in between; it is here to save an allocation
}

func (c *outsideContext) Value(key any) any {
	if key == (recordKey{}) || key == (publicKindsKey{}) {
		return c.outside.Value(key)
	}
	return c.Context.Value(key)
}

// String keeps a transport that logs its context from logging the request and its headers.
func (c *outsideContext) String() string { return fmt.Sprint(c.Context) }
