package route

// Evaluating conditions for a request.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/query"
	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/rewrite"
)

// conditions is the compiled form of Conditions. Its lists are sorted and have no
// duplicates.
type conditions struct {
	scheme  string
	methods []string
	headers []condition
	cookies []condition
	query   []condition

	// onlyMethods has the bit of each method if all are standard ones, and there is no other condition.
	onlyMethods token.Methods
}

type condition struct {
	Condition
	expr expression // for Matches and NotMatches
}

// A request holds what conditions test, and the budget of the lookup. It copies the URL's fields,
// because a pointer stored next to the interface would move the caller's URL to the heap.
type request struct {
	scheme, query string
	r             Request
	pathOnly      bool          // as in Table.Lookup, only routes without conditions match
	otherMethods  token.Methods // of the routes that have been passed over for their methods; see inroute.Finder
	budget        budget
	read          int         // how many bytes of the headers and the query have been read
	values        *keptValues // nil until that is over maxReread
}

func newRequest(u *rewrite.URL, r Request) *request {
	return &request{scheme: u.Scheme, query: u.RawQuery, r: r}
}

// chooseRoute returns the first route of a record's target whose conditions hold or refuse the
// request, or -1.
func (x *index) chooseRoute(target uint32, req *request) (int32, error) {
	if target&hasMembers == 0 {
		return int32(target), nil
	}
	members := x.membersOf(target)
	var mi *memberIndex
	if len(members) >= manyMembers {
		mi = x.memberIndexes[target]
	}
	i, err := x.chooseMember(members, mi, req)
	if i < 0 {
		return -1, nil
	}
	return int32(members[i].route), err
}

// chooseMember returns the position of the first member whose conditions hold or refuse the
// request, or -1. mi is the index of the members, or nil.
func (x *index) chooseMember(members []member, mi *memberIndex, req *request) (int, error) {
	if req.pathOnly {
		if last := len(members) - 1; members[last].when == 0 { // only the last can be without conditions
			return last, nil
		}
		return -1, nil
	}
	if mi != nil && mi.canUseSieve(x, req) {
		return mi.choose(x, members, req)
	}
	var method token.Methods // of the request, once a route has asked for it
	for i, m := range members {
		if m.when == 0 {
			return i, nil
		}
		when := &x.when[m.when]
		if when.onlyMethods != 0 && req.r != nil { // the routes of an API
			if method == 0 {
				method = token.MethodBit(req.r.Method())
			}
			if when.onlyMethods&method != 0 {
				return i, nil
			}
			req.otherMethods |= when.onlyMethods
			continue
		}
		lost, _, err := x.firstFailure(when, req)
		if lost == "" || err != nil {
			return i, err
		}
	}
	return -1, nil
}

// firstFailure returns the code of the first condition that fails and its index in
// its list, or an empty code if all hold.
func (x *index) firstFailure(c *conditions, req *request) (lost Code, at int, err error) {
	if c.scheme != "" && c.scheme != req.scheme {
		return LostScheme, 0, nil
	}
	if len(c.methods) > 0 && !c.hasMethod(req.r) {
		req.otherMethods |= token.AnyMethod
		return LostMethod, 0, nil
	}
	for i := range c.headers {
		h := &c.headers[i]
		value, ok := req.header(h.Name)
		held, err := h.holds(value, ok, &req.budget)
		if err != nil || !held || req.r == nil {
			return LostHeader, i, err
		}
	}
	for i := range c.cookies {
		value, ok := x.cookie(req, c.cookies[i].Name)
		held, err := c.cookies[i].holds(value, ok, &req.budget)
		if err != nil || !held || req.r == nil {
			return LostCookie, i, err
		}
	}
	for i := range c.query {
		raw, ok := x.parameter(req, c.query[i].Name)
		held, err := queryHolds(&c.query[i], raw, ok, req)
		if err != nil || !held {
			return LostQuery, i, err
		}
	}
	return "", 0, nil
}

func (c *conditions) hasMethod(r Request) bool {
	if r == nil {
		return false
	}
	method := r.Method()
	return slices.Contains(c.methods, method)
}

// holds reports whether a value satisfies c. ok is false if the request has no
// value.
func (c *condition) holds(value string, ok bool, b *budget) (held bool, err error) {
	if !ok {
		return c.Test.negated(), nil
	}
	held = true
	switch c.Test {
	case Equals, NotEquals:
		held = value == c.Value
	case BeginsWith, NotBeginsWith:
		held = strings.HasPrefix(value, c.Value)
	case Matches, NotMatches:
		held, err = matchValue(b, &c.expr, value)
	}
	return held != c.Test.negated(), err
}

// queryHolds is like condition.holds for a query value that is still escaped. It reads no more of a
// long value than the test needs.
func queryHolds(c *condition, raw string, ok bool, req *request) (held bool, err error) {
	isCompared := c.expr.Regexp == nil
	if !ok || isCompared && query.IsPlain(raw[:min(len(raw), len(c.Value))]) {
		return c.holds(raw, ok, &req.budget)
	}
	switch c.Test {
	case Equals, NotEquals:
		held = query.Equal(raw, c.Value)
	case BeginsWith, NotBeginsWith:
		order, _ := query.ComparePrefix(raw, c.Value)
		held = order == 0
	case Matches, NotMatches:
		held, err = matchEscaped(c, raw, req)
	}
	return held != c.Test.negated(), err
}

// matchValue reports whether the expression of a condition matches a header or a cookie.
func matchValue(b *budget, e *expression, value string) (bool, error) {
	if matched, isKnown := b.recall(e); isKnown {
		return matched, nil
	}
	return matchWithin(b, e, value)
}

// matchEscaped is matchValue for a query value.
func matchEscaped(c *condition, raw string, req *request) (bool, error) {
	b, e := &req.budget, &c.expr
	if matched, isKnown := b.recall(e); isKnown {
		return matched, nil
	}
	if len(raw) > e.Budget { // decoding it would take longer than matching may
		return false, e.tooLong
	}
	if req.keeps() {
		return matchWithin(b, e, req.keptDecoded(c.Name, raw))
	}
	if query.IsPlain(raw) {
		return matchWithin(b, e, raw)
	}
	buf := buffers.Get().(*[]byte)
	*buf = query.AppendDecoded((*buf)[:0], raw)
	matched, err := matchWithin(b, e, *buf)
	buffers.Put(buf)
	return matched, err
}
