package contour

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/judge"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

// The limits of a route together with the includes that lead to it.
const (
	maxConditions = 64
	maxPath       = 2048
)

// A kind is how a path is compared.
type kind int8

const (
	kindPrefix kind = iota // as a string
	kindExact
	kindRegex // with the whole path
)

func (k kind) String() string { return [...]string{"prefix", "exact", "regex"}[k] }

// A match joins the conditions of a route and of the includes that lead to it.
type match struct {
	path    string
	kind    kind
	when    route.Conditions
	widened bool // path is only the beginning of an invalid one
}

func (m *match) pattern() route.Pattern {
	p := route.Pattern{Path: m.path}
	switch {
	case m.kind == kindExact:
		p.Type = route.Exact
	case m.kind == kindRegex:
		p.Type, p.Path = route.Regex, regex.FromWholeMatch(p.Path)
	case p.Path != "/":
		p.Type = route.TextPrefix
	}
	return p
}

// entry returns an entry for the requests of m. Envoy presents the method as the
// header :method.
func (m *match) entry() ingress.Entry {
	e := ingress.Entry{Pattern: m.pattern(), When: route.Conditions{Query: m.when.Query}}
	for _, c := range m.when.Headers {
		if c.Name == ":method" && c.Test == route.Equals {
			e.When.Methods = []string{c.Value}
		} else {
			e.When.Headers = append(e.When.Headers, c)
		}
	}
	return e
}

// A fault is an invalid condition.
type fault struct {
	at  rewrite.Origin
	err error
}

func (f field) fault(format string, args ...any) *fault {
	return &fault{f.at, fmt.Errorf(format, args...)}
}

const unknownCondition = "this condition is unknown: check the spelling"

// join returns m with the conditions of f added. After a fault, the result has
// the valid ones, and so covers at least the requests that were meant.
func (m match) join(f field, list []Condition) (match, *fault) {
	if len(list) > maxConditions {
		return m, f.child("conditions").fault("there are %d conditions: use at most %d", len(list), maxConditions)
	}
	m.when.Headers, m.when.Query = slices.Clip(m.when.Headers), slices.Clip(m.when.Query)
	var first *fault
	hasPath := false
	for i, c := range list {
		f := f.item("conditions", i)
		if len(c.Unread) > 0 {
			first = cmp.Or(first, f.child(c.Unread[0]).fault(unknownCondition))
		}
		for k, value := range []string{c.Prefix, c.Exact, c.Regex} {
			if value != "" && hasPath {
				first, m.widened = cmp.Or(first, f.fault("this is a second condition on the path: join the two into one, or give each a route of its own if either is enough")), true
			} else if value != "" {
				fault := m.joinPath(f.child(kind(k).String()), kind(k), value)
				first, hasPath, m.widened = cmp.Or(first, fault), true, fault != nil
			}
		}
		first = cmp.Or(first, c.Header.addTo(&m.when.Headers, f, "header"), c.QueryParameter.addTo(&m.when.Query, f, "queryParameter"))
	}
	name := cmp.Or(contradiction(m.when.Headers, strings.EqualFold), contradiction(m.when.Query, func(a, b string) bool { return a == b }))
	switch n := m.tests(); {
	case first != nil:
	case n > maxConditions:
		first = f.child("conditions").fault("there are %d conditions, counting those of the includes: use at most %d", n, maxConditions)
	case name != "":
		first = f.child("conditions").fault("the conditions on %.64s, here and in the includes, contradict each other: correct one, because without it the route can match requests that it was meant to exclude", name)
	}
	return m, first
}

// widen drops the conditions of m if a table would reject them, and cuts an
// expression that is too costly to its beginning.
func (m *match) widen(f field) (first *fault) {
	for _, err := range judge.Route(m.pattern(), m.entry().When, f.cluster) {
		first = cmp.Or(first, f.child("conditions").fault("%v", err.Err))
		if err.Field != "Pattern.Path" {
			m.when = route.Conditions{}
		} else if m.kind == kindRegex {
			m.path, m.kind = regex.Beginning(m.path), kindPrefix
		}
	}
	return first
}

// beginning returns the text with which all paths of m begin.
func (m *match) beginning() string {
	if m.kind == kindRegex {
		return "/" + strings.TrimPrefix(regex.Beginning(m.path), "/")
	}
	return m.path
}

func (m *match) tests() int { return len(m.when.Headers) + len(m.when.Query) }

// contradiction returns a name whose conditions no request can meet.
func contradiction(list []route.Condition, same func(a, b string) bool) string {
	for i, a := range list {
		for _, b := range list[:i] {
			if same(a.Name, b.Name) && overlap.Excludes(a, b) {
				return a.Name
			}
		}
	}
	return ""
}

func (m *match) joinPath(f field, k kind, value string) *fault {
	const noSlash = "%.64q does not begin with a slash: add one"
	before := strings.TrimSuffix(m.path, "/")
	switch n := len(before) + len(value); {
	case n > maxPath:
		return f.fault("the path has %d bytes, counting those of the includes: use at most %d", n, maxPath)
	case k != kindRegex && value[0] != '/':
		m.path = mergeSlashes(before + "/" + value)
		return f.fault(noSlash, value)
	case k != kindRegex:
		m.path, m.kind = mergeSlashes(before+value), k
		return nil
	}
	switch x, err := regex.Parse(value); {
	case err != nil:
		m.path, f.at.Offset = before+regex.Beginning(value), err.Offset
		return &fault{f.at, err}
	case before != "":
		value = regexp.QuoteMeta(before) + "(?:" + regex.TrimCaret(value) + ")"
	case x.Prefix() != "" && x.Prefix()[0] != '/':
		m.path += x.Prefix()
		return f.fault(noSlash, value)
	}
	f.WarnUnlessForEnvoy(CodeUnsupported, f.at, value)
	m.path, m.kind = value, k
	return nil
}

func mergeSlashes(path string) string {
	for strings.Contains(path, "//") {
		path = strings.ReplaceAll(path, "//", "/")
	}
	return path
}

// addTo appends v, the named child of f, to a list of conditions. v may be nil.
func (v *ValueCondition) addTo(list *[]route.Condition, f field, name string) *fault {
	if v == nil {
		return nil
	}
	f, tests := f.child(name), v.tests(name == "header")
	switch {
	case len(v.Unread) > 0:
		return f.child(v.Unread[0]).fault(unknownCondition)
	case v.Name == "":
		return f.fault("the name is missing")
	case name != "header" && v.isNegated():
		return f.fault("a queryParameter condition has no notexact or notcontains: add a route for the excluded value")
	case len(tests) != 1:
		return f.fault("there are %d tests, and a condition needs exactly one: give each test a condition of its own", len(tests))
	case v.TreatMissingAsEmpty && v.Regex != "":
		return &fault{f.at, cause.Unsupportedf("treatMissingAsEmpty is unsupported with regex: without it, a request that lacks the header does not match, so add a route with notpresent if it should")}
	case name == "header" && (v.Prefix != "" || v.Suffix != ""):
		return f.fault("a header condition has no prefix or suffix: use regex")
	case v.Regex != "":
		if _, err := regex.Parse(v.Regex); err != nil {
			f.at.Offset = err.Offset
			return f.child("regex").fault("%v", err)
		}
	}
	if v.isNegated() && !v.TreatMissingAsEmpty { // a negated test alone also holds without the header
		*list = append(*list, route.Condition{Name: v.Name, Test: route.Present})
	}
	*list = append(*list, tests[0])
	return nil
}

func (v *ValueCondition) isNegated() bool { return v.NotExact != "" || v.NotContains != "" }

func isNegated(c route.Condition) bool {
	return c.Test == route.NotEquals || c.Test == route.NotMatches
}

// tests returns a condition for each test that v sets.
func (v *ValueCondition) tests(isHeader bool) (list []route.Condition) {
	add := func(set bool, test route.Test, value string) {
		if set {
			list = append(list, route.Condition{Name: v.Name, Test: test, Value: value})
		}
	}
	flags := ""
	switch { // a parameter can contain a line feed, which "." must match
	case v.IgnoreCase && isHeader:
		flags = "(?i)"
	case v.IgnoreCase:
		flags = "(?is)"
	case !isHeader:
		flags = "(?s)"
	}
	add(v.Present, route.Present, "")
	add(v.NotPresent, route.Absent, "")
	add(v.Exact != "" && !v.IgnoreCase, route.Equals, v.Exact)
	add(v.Exact != "" && v.IgnoreCase, route.Matches, "(?i)"+regexp.QuoteMeta(v.Exact))
	add(v.Contains != "", route.Matches, flags+".*"+regexp.QuoteMeta(v.Contains)+".*")
	add(v.NotExact != "" && !v.IgnoreCase, route.NotEquals, v.NotExact)
	add(v.NotExact != "" && v.IgnoreCase, route.NotMatches, "(?i)"+regexp.QuoteMeta(v.NotExact))
	add(v.NotContains != "", route.NotMatches, flags+".*"+regexp.QuoteMeta(v.NotContains)+".*")
	add(v.Prefix != "", route.Matches, flags+regexp.QuoteMeta(v.Prefix)+".*")
	add(v.Suffix != "", route.Matches, flags+".*"+regexp.QuoteMeta(v.Suffix))
	add(v.Regex != "", route.Matches, v.Regex)
	return list
}
