package route

// Explain: every route that had a chance, and why it lost.

import (
	"fmt"
	"iter"

	"github.com/readdress/readdress/rewrite"
)

// A Code is the outcome for a Candidate.
type Code string

const (
	Chosen       Code = "chosen"   // Match returns this route
	LostPath     Code = "path"     // the path does not match
	LostScheme   Code = "scheme"   // the scheme does not match
	LostMethod   Code = "method"   // the method does not match, or the Request is nil
	LostHeader   Code = "header"   // a condition on a header does not hold
	LostCookie   Code = "cookie"   // a condition on a cookie does not hold
	LostQuery    Code = "query"    // a condition on the query does not hold
	LostRank     Code = "rank"     // it matches, and a better one does too
	LostHost     Code = "host"     // it matches, but a more specific host was chosen
	LostConflict Code = "conflict" // a route that is tried earlier has the same pattern and conditions
	LostBudget   Code = "budget"   // a regular expression exceeds its budget, which ends the lookup
	LostEnd      Code = "end"      // it matches, but the lookup had already ended
)

// A Candidate is a route whose host matches the request.
type Candidate struct {
	Route   int     // index in the slice given to NewTable
	Pattern Pattern // in canonical form
	Code    Code
	Detail  string // the failed condition or the winning route, if any
}

// String returns the candidate in one line.
func (c Candidate) String() string {
	s := fmt.Sprintf("route %d %v: %s", c.Route, c.Pattern, c.Code)
	if c.Detail != "" {
		s += ": " + c.Detail
	}
	return s
}

// Explain traces a lookup. It yields every route whose host matches u, best
// first, with the reason it won or lost. The Chosen one is what Match returns.
// It is meant for debugging: it allocates and takes time linear in those
// routes.
func (t *Table[T]) Explain(u *rewrite.URL, r Request) iter.Seq[Candidate] {
	return func(yield func(Candidate) bool) {
		if t.empty() || u == nil || u.Path == "" || u.Path[0] != '/' {
			return
		}
		e := explainer{x: &t.index, path: u.Path, req: request{u.Scheme, u.RawQuery, r}, yield: yield}
		if len(e.x.clashes) > 0 {
			e.losers = map[uint32][]clash{}
			for _, c := range e.x.clashes {
				e.losers[c.winner] = append(e.losers[c.winner], c)
			}
		}
		var s hostSearch
		for h := e.x.firstHost(&s, u.Host); h >= 0; h = e.x.nextHost(&s) {
			if !e.host(h) {
				return
			}
			e.behind = !e.x.tryNext
		}
	}
}

// An explainer is one Explain.
type explainer struct {
	x      *index
	path   string
	req    request
	yield  func(Candidate) bool
	behind bool               // the host is not the best, and that is the only one asked
	code   Code               // of what matches from now on: LostRank or LostEnd; empty: Chosen
	detail string             // of that
	losers map[uint32][]clash // of conflicts, by winner
}

// host yields the routes of a host and reports whether to go on.
func (e *explainer) host(h int32) bool {
	for i := range e.x.run(h) {
		r := &e.x.run(h)[i]
		matched, err := e.x.matches(r, e.path)
		for _, m := range e.x.routes(r) {
			c := Candidate{Route: int(m.route), Pattern: e.x.pattern(h, i, m.route), Code: LostPath}
			if matched || err != nil {
				c.Code, c.Detail = e.judge(&m, err)
			}
			if !e.yield(c) || !e.conflicts(h, i, m.route) {
				return false
			}
		}
	}
	return true
}

// judge returns what becomes of a route whose path matches, or could not be
// matched because of err.
func (e *explainer) judge(m *member, err error) (Code, string) {
	c := &e.x.when[m.when]
	var lost Code
	at := 0
	if err == nil {
		lost, at, err = e.x.holds(c, &e.req)
	}
	switch {
	case err != nil:
		if e.code == "" && !e.behind {
			e.code, e.detail = LostEnd, fmt.Sprintf("route %d ended the lookup", m.route)
		}
		return LostBudget, err.Error()
	case lost != "":
		return lost, c.detail(lost, at, &e.req)
	case e.code != "":
		return e.code, e.detail
	case e.behind:
		return LostHost, "a better host is in the table, and Options.TryNextHost is not set"
	}
	e.code, e.detail = LostRank, fmt.Sprintf("route %d comes before it", m.route)
	return Chosen, ""
}

// conflicts yields the routes that conflict with a better one.
func (e *explainer) conflicts(h int32, i int, winner uint32) bool {
	for _, c := range e.losers[winner] {
		pattern := e.x.pattern(h, i, c.loser)
		pattern.Priority = c.priority
		detail := fmt.Sprintf("route %d has the same pattern and conditions", winner)
		if !e.yield(Candidate{int(c.loser), pattern, LostConflict, detail}) {
			return false
		}
	}
	return true
}

// detail says what did not hold.
func (c *conditions) detail(lost Code, at int, req *request) string {
	switch lost {
	case LostScheme:
		return fmt.Sprintf("%q is not %s", req.scheme, c.scheme)
	case LostMethod:
		if req.r == nil {
			return "there is no Request"
		}
		return fmt.Sprintf("%s is not one of %q", quote(req.r.Method()), c.methods)
	}
	list := c.query
	switch lost {
	case LostHeader:
		list = c.headers
	case LostCookie:
		list = c.cookies
	}
	if lost != LostQuery && req.r == nil {
		return list[at].String() + ": there is no Request"
	}
	return list[at].String()
}
