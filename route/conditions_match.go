package route

// Evaluating conditions for a request.

import (
	"strings"

	"github.com/readdress/readdress/internal/query"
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
}

type condition struct {
	Condition
	expr    expression   // for Matches and NotMatches
	tooLong *budgetError // the error for a value that exceeds the budget of expr
}

// A request holds what conditions test, and the budget of the lookup. It copies the URL's fields,
// because a pointer stored next to the interface would move the caller's URL to the heap.
type request struct {
	scheme, query string
	r             Request
	pathOnly      bool // as in Table.Lookup, only routes without conditions match
	budget        budget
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
	if mi != nil && mi.canSkip(req) {
		return mi.choose(x, members, req)
	}
	for i, m := range members {
		if m.when == 0 {
			return i, nil
		}
		lost, _, err := x.firstFailure(&x.when[m.when], req)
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
		return LostMethod, 0, nil
	}
	for i := range c.headers {
		h := &c.headers[i]
		value, ok := header(req.r, h.Name)
		held, err := h.holds(value, ok, &req.budget)
		if err != nil || !held || req.r == nil {
			return LostHeader, i, err
		}
	}
	if len(c.cookies) > 0 {
		cookies, _ := header(req.r, "Cookie")
		for i := range c.cookies {
			value, ok := findCookie(cookies, c.cookies[i].Name)
			held, err := c.cookies[i].holds(value, ok, &req.budget)
			if err != nil || !held || req.r == nil {
				return LostCookie, i, err
			}
		}
	}
	for i := range c.query {
		raw, ok := query.Find(req.query, c.query[i].Name)
		held, err := x.queryHolds(&c.query[i], raw, ok, &req.budget)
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
	for _, m := range c.methods {
		if m == method {
			return true
		}
	}
	return false
}

func header(r Request, name string) (value string, ok bool) {
	if r == nil {
		return "", false
	}
	return r.Header(name)
}

// findCookie returns the value of the first cookie with the given name.
func findCookie(cookies, name string) (value string, ok bool) {
	for cookies != "" {
		var pair string
		pair, cookies, _ = strings.Cut(cookies, ";")
		if key, value, ok := strings.Cut(strings.Trim(pair, " \t"), "="); ok && key == name {
			return value, true
		}
	}
	return "", false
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
		if !c.expr.withinBudget(value) {
			return false, c.tooLong
		}
		held, err = matchValue(b, &c.expr, value)
	}
	return held != c.Test.negated(), err
}

// queryHolds is like condition.holds for a query value that is still escaped.
func (x *index) queryHolds(c *condition, raw string, ok bool, b *budget) (held bool, err error) {
	if !ok || c.Test == Present || c.Test == Absent || query.IsPlain(raw) {
		return c.holds(raw, ok, b)
	}
	if c.expr.re != nil && !c.expr.withinBudget(raw) {
		return false, c.tooLong
	}
	buf := x.buffer()
	value := query.AppendDecoded((*buf)[:0], raw)
	switch c.Test {
	case Equals, NotEquals:
		held = string(value) == c.Value
	case BeginsWith, NotBeginsWith:
		held = len(value) >= len(c.Value) && string(value[:len(c.Value)]) == c.Value
	default:
		held, err = matchValue(b, &c.expr, value)
	}
	*buf = value
	x.buffers.Put(buf)
	return held != c.Test.negated(), err
}

// matchValue reports whether the expression of a condition matches a decoded value.
func matchValue[T string | []byte](b *budget, e *expression, value T) (bool, error) {
	if matched, isKnown := b.recall(e); isKnown {
		return matched, nil
	}
	return matchWithin(b, e, value)
}
