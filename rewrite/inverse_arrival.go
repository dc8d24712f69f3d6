package rewrite

// Checking that a client who follows a mapped URL arrives where the upstream sent it.
//
// Undoing the rules that this request matched can give a URL that another rule takes. Suppose that one rule
// replaces /docs/old with /archive, and the next replaces /docs with /manual. After a request for /docs/a, the
// Location /manual/old is mapped to /docs/old, which would lead to /archive. No rule changes /manual/old
// itself, so the client is better served with the path that the upstream wrote.
//
// prefersUnmapped decides that, by trying the rules on both URLs. The goal is what the upstream wrote,
// /manual/old. A URL "arrives" if the rules turn it into the goal. The mapped URL is given up only if it does
// not arrive and the unmapped one does.

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/internal/text/query"
)

// A Router knows the routes of a proxy that chooses its rules or its backend by the URL.
type Router interface {
	// SameRoute reports whether a request for u would take the route of the request that the
	// Inverse belongs to. It should report false if it cannot tell.
	SameRoute(u URL) bool
}

// WithRouter returns v with a Router. A Location sometimes keeps the backend's own path (see
// [NewInverse]), which may belong to another route or to none. With a Router, it does so only
// if the same route takes that path, and is mapped otherwise. Package routehttp does this for
// you.
func (v Inverse) WithRouter(r Router) Inverse {
	v.router = r
	return v
}

// A follower lets the check ask the gateway, whose Site (its table of routes) chooses among many Programs, and
// runs the rules of both a route and its backend. Outside the gateway it is zero, and only v.program is tried.
type follower = inspect.Follower[URL]

// mayMisleadLocations reports whether a mapped URL could fail to arrive where the upstream's own
// would. That cannot happen in the commonest programs, whose only rule for the path replaces one
// prefix and leaves the slash after it alone.
func (p *Program) mayMisleadLocations() bool {
	pathRules := 0
	for i := range p.hooks {
		for j := range p.hooks[i].steps {
			s := &p.hooks[i].steps[j]
			if s.last {
				return true
			}
			if s.touches()&PathChanged == 0 {
				continue
			}
			pathRules++
			// Is it a TrimPathPrefix or ReplacePathPrefix with one prefix? One that was compiled from an expression
			// may need or add a slash. It does neither if it has mergeSlash, and its replacement ends in no slash.
			replacesOnePrefix := s.bySegment() && len(s.match) == 1 && s.slash == mergeSlash && !strings.HasSuffix(s.with(), "/")
			if pathRules > 1 || !replacesOnePrefix && s.op != OpAddPathPrefix {
				return true
			}
		}
	}
	return false
}

// programToCheck returns the first Program of r whose mapped URLs need the check, or nil.
func (r Result) programToCheck() (first *Program) {
	for t := (&trail{r.hook, r.earlier}); t != nil && t.hook != nil; t = t.earlier {
		if t.hook.program.mayMislead {
			first = t.hook.program
		}
	}
	return first
}

// trialScratches has the memory for the URLs of prefersUnmapped, none of which outlives it.
var trialScratches = sync.Pool{New: func() any { return new(Scratch) }}

// prefersUnmapped reports whether the path and query that the upstream has written arrive, while those of mapped do not.
// asked is the path that a client would make of the unmapped URL, which differs from the upstream's for a relative one.
// v.program is nil if the rules are too simple to need this check.
func (v *Inverse) prefersUnmapped(written reference, asked string, mapped *urlPieces) bool {
	unchanged := splitText{mapped[piecePrefix], mapped[pieceRest]}.equal(asked) && mapped[pieceTail] == written.tail
	if unchanged || v.program == nil {
		return false
	}
	s := trialScratches.Get().(*Scratch)
	defer trialScratches.Put(s)
	defer s.Reuse()

	// viaMapped is the request for /docs/old, and goal is /manual/old, which the upstream should get.
	goal, goalIsClean := v.requestAfter(written.path, written.tail, s)
	viaMapped, mappedIsClean := v.requestAfter(s.concat(mapped[piecePrefix], mapped[pieceRest]), mapped[pieceTail], s)
	if !goalIsClean || doubleSlash(goal.Path) { // rules reduce "//" to one slash on purpose
		return false
	}
	// Can v.program alone predict where a URL leads? Only if it turns this request, /docs/a, into the path that the
	// upstream got. Otherwise a proxy's base path or a second Program is involved.
	sent, ok := v.program.applyAll(URL{Scheme: v.client.scheme, Host: v.client.host, Path: v.path, RawQuery: v.query}, s)
	rulesAreKnown := ok && sent.Path == v.sentPath
	goal.Host = sent.Host
	arrivesByRules := func(u URL) bool {
		u.Host = v.client.host
		u, ok := v.program.applyAll(u, s)
		return ok && arrives(u, goal)
	}
	if mappedIsClean && rulesAreKnown && arrivesByRules(viaMapped) { // the usual case: the mapped URL works
		return false
	}
	// The mapped URL fails, or the program cannot tell. In the gateway, the Site can judge both URLs. Elsewhere,
	// only the program can say that the unmapped URL arrives. In both cases, the user's Router may object.
	scheme := mapped[pieceScheme]
	unmapped, _ := v.requestAfter(asked, written.tail, s)
	if v.follower.Site != nil {
		mappedArrives := mappedIsClean && v.arrivesBySite(viaMapped, goal, scheme)
		ok = !mappedArrives && v.arrivesBySite(unmapped, goal, scheme)
	} else {
		ok = rulesAreKnown && arrivesByRules(unmapped)
	}
	return ok && (v.router == nil || v.router.SameRoute(v.asRequest(unmapped, scheme)))
}

// requestAfter returns the clean URL that a client asks for after a redirect to path and tail (query, fragment).
func (v *Inverse) requestAfter(path, tail string, s *Scratch) (u URL, ok bool) {
	tail, _, _ = strings.Cut(tail, "#")
	u = URL{Scheme: v.client.scheme, Path: cmp.Or(path, "/"), RawQuery: strings.TrimPrefix(tail, "?")}
	err := new(Input).Clean(&u, s)
	return u, err == nil
}

// applyAll returns what all hooks make of u, unless one of them refuses it.
func (p *Program) applyAll(u URL, s *Scratch) (sent URL, ok bool) {
	for _, h := range Hooks() {
		if _, err := p.Apply(h, &u, s); err != nil {
			return u, false
		}
	}
	return u, true
}

// asRequest returns the URL of a client's request for the path and query of u. scheme is that of
// the redirect, if it has one. The result has memory of its own, because a caller may keep it.
func (v *Inverse) asRequest(u URL, scheme string) URL {
	u.Scheme, u.Host = cmp.Or(strings.ToLower(scheme), v.client.scheme), v.client.host
	return u.Clone()
}

// arrivesBySite reports whether a request with the path and query of u can reach this request's upstream with
// those of goal. So if u is goal, it asks whether some route leaves them alone. scheme is as for asRequest.
func (v *Inverse) arrivesBySite(u, goal URL, scheme string) bool {
	f, request := v.follower, v.asRequest(u, scheme)
	if request.Scheme != v.client.scheme {
		f.Port = 0 // the client will connect to another listener, whose port is unknown
	}
	goal.Host = v.upstream.host
	return slices.ContainsFunc(f.Site.Follow(f, request), func(sent URL) bool { return arrives(sent, goal) })
}

// arrives reports whether u, as the upstream gets it, has the host, the path and the query values of goal.
func arrives(u, goal URL) bool {
	return equalFoldASCII(u.Host, goal.Host) && samePath(u.Path, goal.Path) && keepsPairs(u.RawQuery, goal.RawQuery)
}

// samePath reports whether two paths have the same segments once these are decoded. A value that
// went through a query can come back with more escapes.
func samePath(a, b string) bool {
	for a != "" && b != "" {
		x, xWidth := escape.OctetAt(a, 0)
		y, yWidth := escape.OctetAt(b, 0)
		if x != y || x == '/' && xWidth != yWidth {
			return false
		}
		a, b = a[xWidth:], b[yWidth:]
	}
	return a == b
}

// keepsPairs reports whether each name of the query goal has the same values in got, in the same
// order. A pair that repeats the one before does not count. If a rule adds v=1, and the upstream copies
// that pair into a Location, the rule gives the next request a second v=1.
func keepsPairs(got, goal string) bool {
	if got == goal || goal == "" {
		return true
	}
	var gotBuffer, goalBuffer [32]rawPair
	have, want := sortedPairs(gotBuffer[:0], got), sortedPairs(goalBuffer[:0], goal)
	have = slices.DeleteFunc(have, func(p rawPair) bool {
		_, named := slices.BinarySearchFunc(want, p, compareNames)
		return !named
	})
	return slices.EqualFunc(have, want, rawPair.equal)
}

// A rawPair is a name and value of a query, with their escapes.
type rawPair struct{ name, value string }

func compareNames(a, b rawPair) int { return query.Compare(a.name, b.name) }

func (a rawPair) equal(b rawPair) bool {
	return compareNames(a, b) == 0 && query.Compare(a.value, b.value) == 0
}

// sortedPairs sorts the pairs of a query by name, and then drops each that equals the one before. It uses buffer.
func sortedPairs(buffer []rawPair, rawQuery string) []rawPair {
	for pair := range strings.SplitSeq(rawQuery, "&") {
		if name, value, _ := strings.Cut(pair, "="); pair != "" {
			buffer = append(buffer, rawPair{name, value})
		}
	}
	slices.SortStableFunc(buffer, compareNames)
	return slices.CompactFunc(buffer, rawPair.equal)
}
