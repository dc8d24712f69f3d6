package site

// This file builds and combines Sites.

import (
	"cmp"
	"iter"
	"slices"
	"sync"

	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
	"github.com/readdress/readdress/route/ingress/internal/spelling"
)

// Options configure [New]. A nil *Options is the same as the zero value.
type Options struct {
	// Cluster provides the options for rules and for the route table, as in
	// [ingress.Build]. It may be nil.
	Cluster *ingress.Cluster
	// Input is the policy for URLs. If it is nil, dot-segments are refused and
	// escapes reach the backend as the client wrote them.
	Input *rewrite.Input
	// Guard, if set, gives the policies of the entries their enforcers. Entries from package
	// dialects have them already.
	Guard Guard
}

// A Site is a compiled set of routes. It is safe for concurrent use, and immutable
// apart from the position of its traffic splits. A nil or zero Site has no routes.
type Site struct {
	protected protection
	limited   *spellings              // of the routes with limits, or nil if there are none
	refusal   *ingress.LostGuardError // see Err

	// These are set by New.
	input       rewrite.Input
	table       *route.Table[*Route]
	tryNextHost bool // an option of the table
	routes      []*Route
	splits      []trafficSplit

	// These are set by Join, Select and Switch.
	parts  []*Site
	choose func(Request) int

	listeners []Listener // nil until Declare is called
}

// A Route is an entry of a Site with its compiled form. It must not be modified.
type Route struct {
	Entry    *ingress.Entry
	Compiled *ingress.Compiled

	split     int      // index into Site.splits, if there are several backends
	upstreams []string // of each backend, so that Inverse need not allocate
	path      *overlap.Path
	templates *templates // nil if it has none
	limits    []appliedLimit
	forwards  bool // it has a valid backend
	protected bool // it is guarded or closed
	counts    bool // it is protected or limited, and its expression counts characters, as .{1,4} does
	bare      bool // it comes from OfProgram

	backendRewrites bool                                // the rules of one of its backends may change the path
	spellsDots      bool                                // a rule of the route or of a backend has a hidden dot-segment in its own text
	allGuards       map[ingress.Target][]*ingress.Entry // see insite.AddGuards
}

func (r *Route) program() *rewrite.Program { return r.Compiled.Program }

func (r *Route) redirectsHTTP() bool { return r.Entry.Redirect != nil && r.Entry.When.Scheme == "http" }

// New compiles entries into a Site, which is never nil. It retains the entries, so
// the caller must not modify them afterwards. It keeps broader routes from serving guarded and closed
// paths, as [ingress.Translation.Protect] describes, unless there is no Guard and the Cluster has DeferProtection.
//
// The problems begin with those of Options.Guard, and of [ingress.Build]: an entry that does not
// compile answers 500, and the others are served. One with an invalid host, path or condition is
// left out instead. If such an entry keeps clients out, or the literal path of one that does looks
// like a pattern, the Site is refused as a whole; see [Site.Err]. These problems are
// followed by notes with the findings of [rewrite.Program.Lint] and [route.Table.Lint], and by
// those of [ingress.CodeRuleScope].
//
// Last come the notes about redirects: [ingress.CodeRedirectNoScheme], and [ingress.CodeRedirectLoop]
// and [ingress.CodeRedirectMisses], each with a request that the Site has answered that way. New
// tries a few requests for each redirect, so its work is linear in the number of entries, and it
// can miss a loop that only an unusual request enters.
//
// Entries that no dialect has made also get a note if they always answer 500, with that
// Status, if they answer requests that a redirect to https is meant for ([ingress.CodePlainHTTP]),
// or if a setting does not have the effect that it seems to have, as with "hsts: true". A
// program that reloads a file should refuse one with an error, or with a note of
// [ingress.CodeUnenforced], [ingress.CodeNoBackend] or [ingress.CodeNoWeight].
func New(entries []ingress.Entry, opts *Options) (*Site, []ingress.Problem) {
	if opts == nil {
		opts = &Options{}
	}
	v := newReview(entries, opts.Cluster)
	isLeftToCaller := opts.Cluster != nil && opts.Cluster.DeferProtection
	switch {
	case opts.Guard != nil:
		entries = v.protect(v.enforce(entries, opts.Guard))
	case !isLeftToCaller && slices.ContainsFunc(entries, isProtected):
		entries = v.protect(slices.Clone(entries))
	}
	s := &Site{routes: make([]*Route, 0, len(entries))}
	if opts.Input != nil {
		s.input = *opts.Input
	}
	if opts.Cluster != nil && opts.Cluster.Table != nil {
		s.tryNextHost = opts.Cluster.Table.TryNextHost
	}
	var problems []ingress.Problem
	indexes, next := make([]int, 0, len(entries)), 0 // of each route's entry
	paths := make([]overlap.Path, len(entries))
	s.table, problems = ingress.Build(entries, opts.Cluster, func(e *ingress.Entry, compiled *ingress.Compiled) (*Route, error) {
		r, err := s.add(e, compiled, &paths[next])
		if err == nil {
			indexes = append(indexes, next)
		}
		next++
		return r, err
	})
	v.problems = append(v.problems, problems...)
	s.refusal = v.refuseLostGuards()
	v.checkRoutes(s.withRefusal(nil), indexes)
	return s, v.problems
}

// OfProgram returns a Site with one route, which runs all hooks of p on every request. Its one
// backend has no address, and gets the scheme that the rules leave. Such a Site shows what rules
// do without routes; it cannot be served.
func OfProgram(p *rewrite.Program) *Site {
	r := &Route{
		Entry:     &ingress.Entry{Backends: []ingress.Backend{{Weight: 1}}},
		Compiled:  &ingress.Compiled{Program: p, Forward: []*rewrite.Program{p}},
		upstreams: []string{""}, forwards: true, bare: true, backendRewrites: changesPath(p, rewrite.Forward),
	}
	r.path = &overlap.Path{Of: &r.Entry.Pattern}
	table, _ := route.NewTable([]route.Route[*Route]{{Value: r}}, nil) // the zero Pattern is valid
	return &Site{table: table, routes: []*Route{r}}
}

func (s *Site) add(e *ingress.Entry, compiled *ingress.Compiled, path *overlap.Path) (*Route, error) {
	path.Of = &e.Pattern
	r := &Route{Entry: e, Compiled: compiled, upstreams: make([]string, len(e.Backends)), path: path}
	for i := range e.Backends {
		r.upstreams[i] = e.Backends[i].Upstream
	}
	if len(e.Backends) > 1 {
		t, err := newSplit(r)
		if err != nil {
			return nil, err
		}
		r.split, s.splits = len(s.splits), append(s.splits, t)
	}
	if len(e.RequestTemplates)+len(e.ResponseTemplates) > 0 {
		r.templates = &templates{parseTemplates(e.RequestTemplates, claims(e.Policies)), parseTemplates(e.ResponseTemplates, nil)}
	}
	r.forwards, r.protected = len(e.Backends) > 0 && !e.IsClosed(), e.Protection() >= ingress.AllInvalid
	r.backendRewrites = slices.ContainsFunc(compiled.Forward, func(p *rewrite.Program) bool { return changesPath(p, rewrite.Forward) })
	r.spellsDots = inrewrite.SpellsDots(compiled.Program) || slices.ContainsFunc(compiled.Forward, inrewrite.SpellsDots)
	r.limits = appliedLimits(r)
	if r.protected || len(r.limits) > 0 {
		r.counts = !overlap.IsLiteral(&e.Pattern) && spelling.Counts(e.Pattern.Path)
	}
	if r.protected {
		s.addProtected(r)
	}
	if len(r.limits) > 0 {
		s.limited = cmp.Or(s.limited, new(spellings))
		s.limited.addRoute(r)
	}
	s.routes = append(s.routes, r)
	return r, nil
}

// Join returns a Site that asks sites in order, until one has a route for the
// request or refuses its URL. Ingresses, HTTPRoutes and HTTPProxies rank hosts
// differently, so each kind needs a Site of its own.
//
// A guarded or closed route of a later Site wins over a broader route of an earlier one.
func Join(sites ...*Site) *Site { return Switch(nil, sites...) }

// Select returns a Site that asks only the site whose index choose returns for the
// request's Port and host. An index out of range, such as -1, means 404. For the
// listeners of a Gateway, choose is the Match method of gateway.AttachedGateway.
// If the Port is 0, choose gets 443 for https and otherwise 80.
//
// choose must be safe for concurrent use, and gets the host before it is validated.
// If it is nil, Select is [Join].
func Select(choose func(port int, host string) int, sites ...*Site) *Site {
	if choose == nil {
		return Join(sites...)
	}
	return Switch(func(r Request) int { return choose(r.port(), r.URL.Host) }, sites...)
}

// Switch is like [Select], but choose gets the whole request, and may be called more
// than once for it.
func Switch(choose func(Request) int, sites ...*Site) *Site {
	s := &Site{parts: slices.Clone(sites), choose: choose}
	for _, part := range sites {
		if part == nil {
			continue
		}
		if part.protected.exists() && !s.protected.exists() {
			s.protected.neighbours = new(sync.Map)
		}
		s.protected.tables += part.protected.tables
		s.protected.addAll(&part.protected.spellings)
		if part.limited != nil {
			s.limited = cmp.Or(s.limited, new(spellings))
			s.limited.addAll(part.limited)
		}
	}
	return s
}

// Routes iterates over the routes in the order of their entries, including those
// that no request can reach.
func (s *Site) Routes() iter.Seq[*Route] {
	return func(yield func(*Route) bool) {
		for part := range s.walk {
			for _, r := range part.routes {
				if !yield(r) {
					return
				}
			}
		}
	}
}

// Table returns the route table, for tracing a lookup with [route.Table.Explain].
// Its routes are numbered in the order of [Site.Routes]. It is nil for a Site made
// of others; see [Site.Parts].
func (s *Site) Table() *route.Table[*Route] {
	if s == nil {
		return nil
	}
	return s.table
}

// walk iterates over s and all the Sites that it is made of.
func (s *Site) walk(yield func(*Site) bool) {
	if s == nil || !yield(s) {
		return
	}
	for _, part := range s.parts {
		for inner := range part.walk {
			if !yield(inner) {
				return
			}
		}
	}
}
