package route

// Explaining why each route won or lost a lookup.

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
	LostBudget   Code = "budget"   // a regular expression exceeds its budget or that of the lookup, which ends there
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
		e := explainer{x: &t.index, path: u.Path, req: *newRequest(u, r), yield: yield}
		e.end, e.refusal = e.x.find(u.Host, u.Path, newRequest(u, r))
		if len(e.x.duplicates) > 0 {
			e.losers = map[uint32][]duplicate{}
			for _, c := range e.x.duplicates {
				e.losers[c.winner] = append(e.losers[c.winner], c)
			}
		}
		var s hostSearch
		for h := e.x.firstHost(&s, u.Host); h >= 0; h = e.x.nextHost(&s) {
			if !e.yieldHost(h) {
				return
			}
			e.hostHidden = !e.x.tryNext
		}
	}
}

// An explainer holds the state of one call of Explain.
type explainer struct {
	x          *index
	path       string
	req        request
	yield      func(Candidate) bool
	hostHidden bool                   // a lookup would have stopped at a more specific host
	code       Code                   // for all further matches: LostRank or LostEnd; empty while the lookup is open
	detail     string                 // the Candidate.Detail of those matches
	losers     map[uint32][]duplicate // by the route that they lost to

	// Explain runs more expressions than a lookup, so only a real one shows where its budget runs out.
	end     int32
	refusal error
}

// yieldHost yields the routes of a host, and reports whether to continue.
func (e *explainer) yieldHost(h int32) bool {
	useFilter := !e.x.filterGivesUp(h, e.path)
	for i := range e.x.recordsOf(h) {
		r := &e.x.recordsOf(h)[i]
		matched, err := e.x.matches(r, e.path, useFilter, &e.req.budget)
		for _, m := range e.x.routesOf(r) {
			c := Candidate{Route: int(m.route), Pattern: e.x.pattern(h, i, m.route), Code: LostPath}
			if e.refusal != nil && c.Route == int(e.end) {
				c.Code, c.Detail = e.outcome(&m, e.refusal)
			} else if matched || err != nil {
				c.Code, c.Detail = e.outcome(&m, err)
			}
			if !e.yield(c) || !e.yieldLosers(h, i, m.route) {
				return false
			}
		}
	}
	return true
}

// outcome returns the code and detail for a route whose path matches, or whose
// expression failed with err.
func (e *explainer) outcome(m *member, err error) (Code, string) {
	c := &e.x.when[m.when]
	var lost Code
	at := 0
	if err == nil {
		lost, at, err = e.x.firstFailure(c, &e.req)
	}
	switch {
	case err != nil:
		if e.code == "" && !e.hostHidden {
			e.code, e.detail = LostEnd, fmt.Sprintf("route %d ended the lookup", m.route)
		}
		return LostBudget, err.Error()
	case lost != "":
		return lost, c.describeFailure(lost, at, &e.req)
	case e.code != "":
		return e.code, e.detail
	case e.hostHidden:
		return LostHost, "a better host is in the table, and only its routes are tried"
	}
	e.code, e.detail = LostRank, fmt.Sprintf("route %d comes before it", m.route)
	return Chosen, ""
}

// yieldLosers yields the duplicates of a route in record i of host h, and reports
// whether to continue.
func (e *explainer) yieldLosers(h int32, i int, winner uint32) bool {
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

// describeFailure puts a result of firstFailure into words.
func (c *conditions) describeFailure(lost Code, at int, req *request) string {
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
