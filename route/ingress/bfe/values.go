package bfe

// The primitives that test headers, cookies and query parameters.

import (
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/route"
)

// A subject is what a primitive compares. BFE treats an absent header or parameter
// as an empty one, whereas an absent cookie makes its primitives false.
type subject string

const (
	header subject = "header"
	cookie subject = "cookie"
	query  subject = "query"
)

const anyText = "(?s:.*)"

// in returns the conditions of c on s.
func (s subject) in(c *route.Conditions) *[]route.Condition {
	switch s {
	case cookie:
		return &c.Cookies
	case query:
		return &c.Query
	}
	return &c.Headers
}

// is returns the alternative in which name passes the test with all the values.
func (s subject) is(name string, test route.Test, values ...string) (a alternative) {
	list := s.in(&a.when)
	for _, v := range values {
		*list = append(*list, route.Condition{Name: name, Test: test, Value: v})
	}
	return a
}

func headerKeyIn(t term) (out []alternative) {
	if t.not {
		out = []alternative{{}}
	}
	for _, name := range t.values[0].list() {
		if t.not {
			out = t.and(out, []alternative{header.is(name, route.Absent, ""), header.is(name, route.Equals, "")}, t.at)
		} else {
			out = append(out, header.is(name, route.Matches, "(?s:.+)"))
		}
	}
	return out
}

func (s subject) keyIn(t term) (out []alternative) {
	var none alternative
	absent := s.in(&none.when)
	for _, name := range t.values[0].list() {
		out = append(out, s.is(name, route.Present, ""))
		*absent = append(*absent, route.Condition{Name: name, Test: route.Absent})
	}
	if t.not {
		return []alternative{none}
	}
	return out
}

// valueIn reads a list of values that s equals or begins with.
func (s subject) valueIn(test route.Test) func(term) []alternative {
	return func(t term) (out []alternative) {
		name, values, fold := t.values[0].text, strings.Split(t.values[1].text, "|"), t.values[2].text == "true"
		hasEmpty := slices.Contains(values, "")
		switch everyValue := test == route.BeginsWith && hasEmpty; {
		case everyValue && s != cookie:
			return always(t)
		case everyValue && t.not:
		case t.not:
			t.spend(16*len(values), t.at) // each becomes a regular expression
			for i, v := range values {
				values[i] = enclose(differsFrom(v, test), fold)
			}
			out = append(out, s.is(name, route.Matches, values...))
		case len(values) == 1 && !fold:
			out = append(out, s.is(name, test, values[0]))
		default:
			re := oneOf(values, fold)
			if test == route.BeginsWith {
				re += anyText
			}
			out = append(out, s.is(name, route.Matches, re))
		}
		if holdsIfAbsent := hasEmpty && s != cookie; holdsIfAbsent != t.not {
			out = append(out, s.is(name, route.Absent, ""))
		}
		return out
	}
}

// valueContains reads a list of texts that occur in a value, before the given end.
func (s subject) valueContains(end string) func(term) []alternative {
	return func(t term) []alternative {
		texts := strings.Split(t.values[1].text, "|")
		if s != cookie && slices.Contains(texts, "") {
			return always(t)
		}
		return []alternative{s.is(t.values[0].text, route.Matches, anyText+oneOf(texts, t.values[2].text == "true")+end)}
	}
}

// oneOf returns a regular expression for any of the texts, which have no "|".
func oneOf(texts []string, fold bool) string {
	return enclose(strings.ReplaceAll(regexp.QuoteMeta(strings.Join(texts, "|")), `\|`, "|"), fold)
}

func enclose(re string, fold bool) string {
	if fold {
		return "(?i:" + re + ")"
	}
	return "(?:" + re + ")"
}

// differsFrom returns a regular expression for the texts that do not equal v, or
// do not begin with it: at each character they end, differ, or go on like v.
func differsFrom(v string, test route.Test) string {
	var steps []string
	for _, r := range v {
		c := regexp.QuoteMeta(string(r))
		steps = append(steps, "|[^"+strings.ReplaceAll(c, "-", `\-`)+"].*|"+c)
	}
	last := `[^\x00-\x{10FFFF}]` // matches nothing
	if test == route.Equals {
		last = ".+"
	}
	return "(?s:" + strings.Join(steps, "(?:") + last + strings.Repeat(")", max(len(steps), 1))
}

func userAgentMatches(t term) []alternative {
	t.primitive = &primitive{t.name, t.at, []value{{text: "User-Agent"}, t.values[0]}}
	return header.valueMatches(t)
}

// valueMatches reads a regular expression, which BFE searches for in the value.
func (s subject) valueMatches(t term) []alternative {
	name, text := t.values[0].text, t.values[1].text
	if s == cookie { // files from earlier versions of Write have it
		t.warn(t.at, CodeCond, "BFE has no req_cookie_value_regmatch and rejects the file: write req_cookie_value_in or req_cookie_value_contain")
	}
	matchesEmpty, err := regexp.MatchString(text, "")
	if err != nil {
		t.fail(t.values[1].at, "%v", err)
	}
	whole := strings.TrimSuffix(strings.TrimPrefix(text, "^(?:"), ")$")
	if _, err := regex.Parse(whole); err != nil || text != "^(?:"+whole+")$" {
		whole = anyText + regex.Enclose(text) + anyText
	}
	out := []alternative{s.is(name, route.Matches, whole)}
	if s != cookie && matchesEmpty {
		out = append(out, s.is(name, route.Absent, ""))
	}
	return out
}
