package redirect

// Matching headers, and finding out which of them the answer for a URL depends on.

import "github.com/readdress/readdress/rewrite"

// A headerReader has the headers of a search.
type headerReader struct {
	request Request           // may be nil
	values  map[string]string // that have been asked for, because joining a repeated header allocates
	reached []int             // the rules that lacked nothing but the right headers

	isIgnored bool // no condition on a header holds; see search.deciding
}

func (h *headerReader) value(name string) string {
	value, isKnown := h.values[name]
	if isKnown || h.request == nil {
		return value
	}
	value, isPresent := h.request.Header(name)
	if !isPresent {
		value = ""
	}
	if h.values == nil {
		h.values = map[string]string{}
	}
	h.values[name] = value
	return value
}

// reset prepares h for another request.
func (h *headerReader) reset() {
	h.request = nil
	if len(h.reached) > 0 {
		clear(h.values)
		h.reached, h.isIgnored = h.reached[:0], false
	}
}

// meetsHeaders reports whether the Headers and UnlessHeaders of a rule hold, given that all else does.
func (s *search) meetsHeaders(index int) (bool, error) {
	s.headers.reached = append(s.headers.reached, index)
	if s.headers.isIgnored {
		return false, nil
	}
	for _, h := range s.list.rules[index].conditions.headers {
		offsets, matches, err := s.appendVerbatimMatch(s.offsets[:0], h.value, s.headers.value(h.name))
		s.offsets = offsets
		if matches != h.mustMatch || err != nil {
			return false, err
		}
	}
	return true, nil
}

// findVarying is FindRequest that also returns the names of the headers that can change the answer
// for u. They are in order, and must not be modified.
func (l *List) findVarying(u rewrite.URL, r Request) (_ Answer, vary []string, _ error) {
	if !l.mayMatch(&u) {
		return noAnswer, nil, nil
	}
	s := newSearch(l, &u, r)
	s.findFrom(0)
	answer, err := s.answer()
	vary = s.deciding()
	s.release()
	return answer, vary, err
}

// deciding returns the headers of all rules that a request for the URL can reach. They do not depend on
// the headers of this request, because a cache expects the same Vary in all responses for a URL.
//
// If a rule with headers has won, that takes a search among the later ones. Should the budget not
// suffice for it, every header of the list counts, and the answer stands.
func (s *search) deciding() (names []string) {
	if len(s.headers.reached) == 0 {
		return nil
	}
	rules := s.list.rules
	if s.err == nil && s.best < len(rules) && rules[s.best].hasHeaders() {
		s.headers.isIgnored = true
		s.findFrom(s.best + 1)
	}
	if s.err != nil {
		return s.list.headers
	}
	for _, index := range s.headers.reached {
		if index < s.best { // or it was tried before an earlier rule of another group
			names = rules[index].conditions.appendHeaderNames(names)
		}
	}
	return sortedSet(names)
}
