package analysis

import (
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/text/query"
)

// This file divides a branch by what a rule asks of the host and the query.

// A hostName is the host of a branch, in terms of the client's: that name without its last cut
// labels, followed by tail. Replacing the suffix example.com by test gives {2, "test"}. The zero
// value is the name exactly as the client sent it.
type hostName struct {
	cut  int    // the number of labels that are gone, or wholeName
	tail string // may have placeholders; see value
}

const wholeName = -1

// labelOf returns label i of name, counted from the right: literal text, a placeholder for a label
// of the client's host, or absent if the name is known to be shorter.
func (r *runner) labelOf(name hostName, i int) string {
	var tail []string
	if name.tail != "" {
		tail = splitLabels(name.tail)
	}
	switch {
	case i < len(tail):
		return tail[i]
	case name.cut == wholeName:
		return absent
	}
	return r.placeholder(value{label: name.cut + i - len(tail)})
}

// withSuffix returns the name with a suffix in place of its last n labels.
func (name hostName) withSuffix(n int, suffix string) hostName {
	var tail []string
	if name.tail != "" {
		tail = splitLabels(name.tail)
	}
	if n > len(tail) {
		return hostName{name.cut + n - len(tail), suffix}
	}
	return hostName{name.cut, joinLabels(append(splitLabels(suffix), tail[n:]...))}
}

// A candidateMatch is a branch that has passed the tests of a rule so far.
type candidateMatch struct {
	branch
	params map[int]string // by group number, the label or query value that the rule has captured
	unsure bool           // a test could not be decided, so some of its URLs may not match
}

// A sorting splits one branch by the tests that one rule makes on the host and the query. It sorts
// in the sense of sorting mail, and orders nothing. Each test moves the URLs that fail it from
// passed to failed, and records what it has learned in the facts of both parts.
//
// For RewriteURL("/a?q=1", "/b"), passed ends up with the URLs whose q is 1, and failed with those
// that have no q or another value.
type sorting struct {
	*runner
	passed []candidateMatch
	failed []branch
}

func (r *runner) newSorting(b branch) *sorting {
	return &sorting{runner: r, passed: []candidateMatch{{branch: b}}}
}

// each empties s.passed and calls test for each match that was in it. test has to add the match, or
// the parts into which it splits it, to s.passed or s.failed.
func (s *sorting) each(test func(candidateMatch)) {
	passed := s.passed
	s.passed = nil
	for _, m := range passed {
		s.budget.Spend(1 + len(m.facts))
		test(m)
	}
}

// require applies a test to text, which is a host label or a query value of m, and may have
// placeholders or be absent. It adds the URLs that pass to s.passed, and the others to s.failed. If
// it cannot separate them, all of m passes and is marked as unsure.
func (s *sorting) require(m candidateMatch, text string, test fact) {
	var yes, no bool
	switch f, isField := s.fieldOf(text); {
	case isField:
		s.requireOfField(m, f, text, test)
		return
	case text == absent:
		yes, no = test.grades&gradeAbsent != 0, test.grades&gradeAbsent == 0
	case hasPlaceholder(text):
		grades := s.gradesOfText(text)
		yes, no = grades&test.grades != 0, grades&^test.grades != 0 || test.equals != ""
	case test.equals != "":
		yes = query.Equal(text, test.equals)
		no = !yes
	default:
		grades := gradesOfValue(query.Decode(text))
		yes, no = grades&test.grades != 0, grades&^test.grades != 0
	}
	if !yes {
		s.failed = append(s.failed, m.branch)
		return
	}
	m.unsure = m.unsure || no
	s.passed = append(s.passed, m)
}

// gradesOfText returns the grades that a text with placeholders can have.
func (s *sorting) gradesOfText(text string) grade {
	v, isValue := s.valueOf(text)
	switch {
	case isValue && v.in == intoHost:
		return gradeLabel
	case placeholders.ReplaceAllString(text, "") != "":
		return notEmpty
	}
	return present
}

// requireOfField is require for a text that stands for the field f of the client's URL.
func (s *sorting) requireOfField(m candidateMatch, f field, text string, test fact) {
	if test.equals != "" && f.isLabel() && test.equals != strings.ToLower(test.equals) {
		s.failed = append(s.failed, m.branch)
		return
	}
	passing, failing := m, m
	var passes, fails bool
	passing.facts, passes = m.facts.and(facts{f: test})
	failing.facts, fails = m.facts.and(facts{f: test.negated()})
	if passes {
		s.passed = append(s.passed, passing)
	}
	// An earlier rule that moved the value within the query has escaped any stray percent sign. The
	// moved value may therefore fit into a path although the client's spelling did not.
	v, _ := s.valueOf(text)
	switch {
	case fails && test.grades == fitsPath && v.in == intoQuery:
		failing.unsure = true
		s.passed = append(s.passed, failing)
	case fails:
		s.failed = append(s.failed, failing.branch)
	}
}

// with returns m with text recorded as the capture of a group. Group 0 captures nothing.
func (m candidateMatch) with(group int, text string) candidateMatch {
	if group > 0 {
		params := map[int]string{group: text}
		maps.Copy(params, m.params)
		m.params = params
	}
	return m
}

// requireLabels keeps the URLs whose host ends in the given labels, which are in order from left to
// right.
func (s *sorting) requireLabels(labels []inspect.Part) {
	for i := range labels {
		part, test := labels[len(labels)-1-i], fact{grades: notEmpty}
		if part.Group == 0 {
			test = fact{grades: gradeOfLabel(part.Text), equals: part.Text}
		}
		s.each(func(m candidateMatch) {
			label := s.labelOf(m.name, i)
			if part.Group > 0 && isIPv6(label) {
				s.failed = append(s.failed, m.branch)
			} else {
				s.require(m.with(part.Group, label), label, test)
			}
		})
	}
}

// requireParameter keeps the queries in which the first value of a name passes a test.
func (s *sorting) requireParameter(name string, group int, test fact) {
	s.each(func(m candidateMatch) {
		for _, found := range s.findParameter(m, name) {
			if found.unsure && found.text == "" {
				s.passed = append(s.passed, found.candidateMatch)
			} else {
				s.require(found.with(group, found.text), found.text, test)
			}
		}
	})
}

// A finding is the result of looking up a query parameter, for a part of a branch. text is the
// parameter's first value, or absent if the query has none. If the value cannot be determined, text
// is empty and the match is unsure.
type finding struct {
	candidateMatch
	text string
}

// findParameter looks up the first value of a parameter in the rewritten query. It splits m by
// where that value comes from: a pair that a rule has added, a pair of the client's, or nowhere.
func (s *sorting) findParameter(m candidateMatch, name string) (list []finding) {
	first := func(m candidateMatch, pairs []addedPair) (found finding, ok bool) {
		i := slices.IndexFunc(pairs, func(p addedPair) bool { return p.name == name || p.isUnknown() })
		switch {
		case i < 0:
			return finding{m, absent}, false
		case pairs[i].isUnknown() || strings.Contains(name, "%"):
			m.unsure = true
			return finding{m, ""}, true
		}
		return finding{m, pairs[i].value()}, true
	}
	if found, ok := first(m, m.query.front); ok {
		return []finding{found}
	}
	// A rule can have renamed several of the client's names to this one.
	list = []finding{{m, absent}}
	for _, origin := range m.query.filter.origins(name) {
		var divided []finding
		for _, without := range list {
			with, f := without, field{name: origin}
			with.text = s.placeholder(value{field: f})
			if without.text != absent { // the order of the client's pairs decides
				with.text, with.unsure = "", true
			}
			divided = append(with.given(divided, f, present), without.given(nil, f, gradeAbsent)...)
			s.budget.Spend(len(divided))
		}
		if s.budget.Exhausted() {
			return nil
		}
		list = divided
	}
	for i, found := range list {
		if found.text == absent {
			list[i], _ = first(found.candidateMatch, m.query.back)
		}
	}
	return list
}

// given narrows found to the requests in which the field f has one of the grades, and appends it to
// list if there are such requests.
func (found finding) given(list []finding, f field, grades grade) []finding {
	known, ok := found.facts.and(facts{f: {grades: grades}})
	if !ok {
		return list
	}
	found.facts = known
	return append(list, found)
}

// sortByURL splits b by the tests that a RewriteURL step makes beyond the path: its host and query
// must match, and each captured value must fit the place in the target where it goes. For any other
// step, all of b passes.
func (r *runner) sortByURL(b branch, step *inspect.Step) *sorting {
	s, u := r.newSorting(b), &step.URL
	if u.Host != nil {
		s.requireLabels(u.Host)
		s.each(func(m candidateMatch) { s.require(m, s.labelOf(m.name, len(u.Host)), fact{grades: gradeAbsent}) })
	}
	for _, pair := range u.Pairs {
		test := fact{grades: gradesOfValue(pair.Value), equals: pair.Value}
		switch part := (inspect.Part{Group: pair.Group}); {
		case pair.Group == 0:
		case slices.Contains(step.Paths[0].Template, part):
			test.grades = fitsPath
		default:
			test.grades = notEmpty
		}
		s.requireParameter(pair.Name, pair.Group, test)
	}
	hints := allowedLabels(u)
	for _, part := range u.ToHost {
		s.each(func(m candidateMatch) {
			if text, ok := m.params[part.Group]; ok {
				s.require(m, text, fact{grades: gradeLabel, hint: hints[part.Group]})
			} else { // the expression tests the captures of the path
				s.passed = append(s.passed, m)
			}
		})
	}
	return s
}

// allowedLabels returns values for the groups in the target host of u that give a host on the allow
// list, or nil. For the target {x}.test and the allowed host a.test, the value of x is "a".
func allowedLabels(u *inspect.URLTemplates) map[int]string {
entries:
	for _, entry := range u.Allowed {
		name, _, _ := strings.Cut(entry, ":")
		suffix, isWildcard := strings.CutPrefix(name, ".")
		labels, values := splitLabels(suffix), make(map[int]string)
		if len(labels) > len(u.ToHost) || isWildcard == (len(labels) == len(u.ToHost)) {
			continue
		}
		for i, label := range labels {
			if part := u.ToHost[len(u.ToHost)-1-i]; part.Group > 0 {
				values[part.Group] = label
			} else if part.Text != label {
				continue entries
			}
		}
		return values
	}
	return nil
}
