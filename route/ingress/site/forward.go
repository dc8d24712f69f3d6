package site

// This file prepares one attempt to reach a backend.

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/split"
)

// A Forward says what to send to one backend and how to change its response. It is
// valid for as long as its Decision.
type Forward struct {
	// Status is 0 if the request can be sent. Otherwise it is the status to answer
	// with, and Err is the reason.
	Status int
	// Err is [split.ErrNoBackend] or [split.ErrInvalidBackend] for 500 or the backend's
	// InvalidStatus, and matches [rewrite.ErrRefused] for 400.
	Err error
	// Backend is nil if there is none. It must not be modified.
	Backend *ingress.Backend
	// URL has the backend's scheme, the Host header and the request target.
	URL rewrite.URL
	// Result describes the whole rewrite, from the Decision's Client to URL.
	Result rewrite.Result

	decision *Decision
	index    int // of Backend, or -1 if it is not among the entry's
}

// Forward runs the rules of backend i, an index from [Decision.Pick] or
// [Decision.PickExcept]. It does not change d, so it can be called again for a
// retry. If i is out of range or d.Status is not 0, there is no backend.
func (d *Decision) Forward(i int, scratch *rewrite.Scratch) Forward {
	backends := d.backends()
	if i < 0 || i >= len(backends) {
		return Forward{Status: statusInternalError, Err: split.ErrNoBackend, decision: d}
	}
	u := d.Rewritten
	result, err := d.Route.Compiled.Forward[i].Apply(rewrite.Forward, &u, scratch)
	if !d.Route.bare {
		u.Scheme = cmp.Or(backends[i].Scheme, "http")
	}
	f := Forward{Backend: &backends[i], URL: u, Result: d.result.Then(result), decision: d, index: i}
	f.Status, f.Err = d.Route.BackendStatus(i, err != nil), err
	if f.Backend.Invalid {
		f.Err = split.ErrInvalidBackend
	}
	return f
}

// ForwardTo is like [Decision.Forward] for the backend of a mirror or an error page. It
// is sent d.Rewritten, and its response is not mapped.
func (d *Decision) ForwardTo(b *ingress.Backend) Forward {
	f := Forward{Backend: b, URL: d.Rewritten, decision: d, index: -1}
	f.URL.Scheme = cmp.Or(b.Scheme, "http")
	if b.Invalid {
		f.Status, f.Err = statusInternalError, split.ErrInvalidBackend
	}
	return f
}

const prefixHeader = "X-Forwarded-Prefix"

// sentPrefix returns the prefix that the entry's SendPrefix asks for, or "".
func (d *Decision) sentPrefix() string {
	if d.Route == nil || !d.Route.Entry.SendPrefix {
		return ""
	}
	prefix, ok := strings.CutSuffix(d.Client.Path, strings.TrimPrefix(d.Rewritten.Path, "/"))
	if cut, _, spliced := d.result.Splice(); spliced {
		prefix, ok = d.Client.Path[:cut], true
	}
	// Backends read the header as a list, and would link to another host after "//".
	if !ok || strings.HasPrefix(prefix, "//") || strings.ContainsAny(prefix, `,\`) {
		return ""
	}
	return strings.TrimRight(prefix, "/")
}

// RequestHeaders iterates over the changes to the request's headers: the entry's
// X-Forwarded-Prefix, the Decision's, then the backend's.
func (f *Forward) RequestHeaders() iter.Seq[ingress.HeaderOp] {
	return func(yield func(ingress.HeaderOp) bool) {
		if f.Backend == nil {
			return
		}
		if prefix := f.decision.sentPrefix(); prefix != "" && !yield(ingress.HeaderOp{Name: prefixHeader, Value: prefix}) {
			return
		}
		if yieldAll(f.decision.RequestHeaders, yield) {
			yieldAll(f.Backend.RequestHeaders, yield)
		}
	}
}

// ResponseHeaders iterates over the changes to the response's headers: the
// Decision's, then the backend's. Apply them after the reverse mapping, so that a
// configured Location is not mapped.
func (f *Forward) ResponseHeaders() iter.Seq[ingress.HeaderOp] {
	return func(yield func(ingress.HeaderOp) bool) {
		if f.decision != nil && yieldAll(f.decision.ResponseHeaders, yield) && f.Backend != nil {
			yieldAll(f.Backend.ResponseHeaders, yield)
		}
	}
}

func yieldAll(ops []ingress.HeaderOp, yield func(ingress.HeaderOp) bool) bool {
	for _, op := range ops {
		if !yield(op) {
			return false
		}
	}
	return true
}

// Inverse returns the reverse mapping for Location, Set-Cookie and similar response
// headers, including the entry's explicit mappings. It knows the backend by the
// Host header and by its Upstream. aliases are further host[:port] names, such as
// the dialed address; passing any costs one allocation. It also knows the request's host name with the port of the
// last alias, or else of the Upstream, as nginx writes it, unless that port is 80 or 443.
//
// In two cases it asks the Site where a Location leads: if [rewrite.NewInverse] would keep the backend's own path,
// and if the path fits no template or expression of the route and gets no prefix back. The URL is then used only if a GET
// for it, without headers, can reach a backend that has a weight and the same Upstream, and that gets the URL that was meant.
func (f *Forward) Inverse(aliases ...string) rewrite.Inverse {
	if f.Backend == nil || f.index < 0 {
		return rewrite.Inverse{}
	}
	r := f.decision.Route
	names := append(slices.Clip(r.upstreams[f.index:f.index+1]), aliases...)
	v := rewrite.NewInverse(f.decision.Client, f.URL, f.Result, names...).With(r.Compiled.Back)
	v = inrewrite.WithFollower(v, follower{Site: (*followedSite)(f.decision.site), Backend: f.Backend, Port: f.decision.port})
	v = inrewrite.WithExchange(v, inspect.Exchange{UpstreamPort: hostname.UnusualPort(names[len(names)-1])})
	verbatim := f.Verbatim()
	if verbatim.Location {
		v = v.Without(rewrite.MapLocation)
	}
	if verbatim.CookiePath {
		v = v.Without(rewrite.MapCookiePath)
	}
	if verbatim.CookieDomain {
		v = v.Without(rewrite.MapCookieDomain)
	}
	return v
}

// Verbatim returns the parts of the response for which [Forward.Inverse] derives no
// mapping: those that the entry names, or all if the backend is told its prefix.
func (f *Forward) Verbatim() ingress.Verbatim {
	told := false
	for op := range f.RequestHeaders() {
		if strings.EqualFold(op.Name, prefixHeader) {
			told = op.Value != ""
		}
	}
	if told || f.Backend == nil || f.index < 0 {
		return ingress.Verbatim{Location: true, CookiePath: true, CookieDomain: true}
	}
	return f.decision.Route.Entry.Verbatim
}
