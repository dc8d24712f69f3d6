package site

// This file follows redirects through a Site, to find those that never end.
//
// A false warning fails a build, so missing a loop is the lesser fault. A loop is therefore
// reported only after a request has run through it. The walk stops where the next request may
// go elsewhere or look different: at a host that no entry names, another port or listener, a
// new cookie, or a header that a load balancer sets.

import (
	"errors"
	"hash/maphash"
	"slices"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/browser"
)

// No request is followed twice, but redirects that carry a part of the URL along can make new ones
// for each beginning. These limits keep the work linear even then.
const (
	freeHops        = 4 // of each walk, so that a short loop is always found
	hopsPerRedirect = browser.MaxRedirects + 4
	spareHops       = 10_000
	bytesPerHop     = 128 // a longer URL counts as several hops
)

// maxTarget is the most bytes of path and query that servers usually take.
const maxTarget = 8192

// A walker follows redirects as a browser would.
type walker struct {
	site   *Site
	hosts  browser.Hosts
	tested browser.Tested

	budget   int // hops
	crowds   crowds
	seed     maphash.Seed
	followed map[uint64]struct{} // hashes of requests; a collision can only hide a loop
	trail    []hop               // of the current walk
	passed   map[*Route]int      // the last place of each route in trail

	decision Decision
	asking   asking
}

// A hop is a request, with the route that redirects it.
type hop struct {
	route   *Route
	request browser.Request
}

// A loop is a trail whose last route has been passed before. It is valid until the next walk.
type loop struct {
	trail    []hop
	lapStart int  // where that was
	repeats  bool // the request was the same too
}

// lap returns the hops whose routes repeat.
func (l *loop) lap() []hop { return l.trail[l.lapStart : len(l.trail)-1] }

// asking is a route.Request that notices when the choice of a route rests on a guess.
type asking struct {
	browser.Request
	guessed bool
}

func (a *asking) Header(name string) (string, bool) {
	a.guessed = a.guessed || browser.Unpredictable(name)
	return a.Request.Header(name)
}

func newWalker(s *Site, redirects int, anyDepth bool) *walker {
	w := &walker{
		site: s, hosts: browser.Hosts{Names: make(map[string]bool), AnyDepth: anyDepth},
		budget: spareHops + hopsPerRedirect*redirects, crowds: newCrowds(s.routes, anyDepth),
		seed: maphash.MakeSeed(), followed: make(map[uint64]struct{}), passed: make(map[*Route]int),
	}
	for _, r := range s.routes {
		w.hosts.Names[route.Pattern{Host: r.Entry.Pattern.Host}.Canonical().Host] = true
		w.tested.Add(r.Entry)
	}
	return w
}

// decide returns the decision for a request, which is valid until the next call, or nil if that
// would take too long.
func (w *walker) decide(request browser.Request) *Decision {
	if !w.crowds.admit(request.URL) {
		return nil
	}
	w.asking = asking{Request: request}
	w.site.Decide(&w.decision, Request{URL: request.URL, Header: &w.asking}, nil)
	return &w.decision
}

// walk returns the loop that the answer of a route leads into, or nil if there is none or an earlier
// walk has found it. The Site need not choose that route for the request, because the loop begins
// at the target. That spares the lookup for a redirect to another site.
func (w *walker) walk(start hop, status int, location string) *loop {
	for _, h := range w.trail {
		delete(w.passed, h.route) // clear would take as long as the longest walk did
	}
	w.trail = w.trail[:0]
	request, ok := w.next(start, status, location)

	var growing *loop // set once a route is passed again, with another request
	for returns := 0; ok && w.spend(request); {
		d := w.decide(request)
		if d == nil {
			return nil
		}
		if size(request) > maxTarget || errors.Is(d.Err, rewrite.ErrTooLong) || errors.Is(d.Err, rewrite.ErrBudget) {
			return growing
		}
		if d.Location == "" || w.asking.guessed {
			return nil
		}
		h, key := hop{d.Route, request}, maphash.Comparable(w.seed, request)
		last, isBack := w.passed[h.route]
		_, isKnown := w.followed[key]
		w.passed[h.route] = len(w.trail)
		w.trail = append(w.trail, h)
		switch {
		case isBack && w.trail[last] == h:
			return &loop{trail: w.trail, lapStart: last, repeats: true}
		case isBack:
			growing = &loop{trail: w.trail, lapStart: last}
			returns++
		case isKnown:
			return nil
		default:
			w.followed[key] = struct{}{}
		}
		if returns == browser.MaxRedirects {
			return growing
		}
		request, ok = w.next(h, d.Status, d.Location)
	}
	return nil
}

func size(request browser.Request) int { return len(request.URL.Path) + len(request.URL.RawQuery) }

// spend takes a hop from the budget, and reports whether the walk may go on.
func (w *walker) spend(request browser.Request) bool {
	if len(w.trail) < freeHops {
		return true
	}
	w.budget -= 1 + size(request)/bytesPerHop
	return w.budget > 0
}

// next returns the request that follows an answer, if the Site is certain to get that one.
func (w *walker) next(h hop, status int, location string) (next browser.Request, ok bool) {
	e := h.route.Entry
	next, ok = h.request.Follow(status, location)
	host := next.URL.Host
	isSameHost := host == h.request.URL.Host
	switch {
	case !ok, w.tested.Cookies && setsCookie(e):
		return next, false
	case e.Source.Kind == "HTTPRoute": // the table is that of one listener, and another may have the target
		return next, e.Redirect.ListenerPort && (isSameHost || w.hosts.Names[host])
	}
	return next, isSameHost || w.hosts.Has(host)
}

func setsCookie(e *ingress.Entry) bool {
	const name = "Set-Cookie"
	return slices.ContainsFunc(e.ResponseHeaders, func(op ingress.HeaderOp) bool { return strings.EqualFold(op.Name, name) }) ||
		slices.ContainsFunc(e.ResponseTemplates, func(t ingress.HeaderTemplate) bool { return strings.EqualFold(t.Name, name) })
}

// from returns up to n successive requests, of which r, a route of the lap, gets the first.
// They end early if that one comes again.
func (l *loop) from(r *Route, n int) (requests []browser.Request) {
	isOfRoute := func(h hop) bool { return h.route == r }
	hops := l.trail[slices.IndexFunc(l.trail, isOfRoute):]
	if l.repeats {
		lap := l.lap()
		start := slices.IndexFunc(lap, isOfRoute)
		hops = slices.Concat(lap[start:], lap[:start+1])
	}
	for _, h := range hops[:min(len(hops), n)] {
		requests = append(requests, h.request)
	}
	return requests
}
