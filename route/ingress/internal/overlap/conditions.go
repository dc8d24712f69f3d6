package overlap

// This file compares the conditions of routes. It knows nothing about the values that an expression matches.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/route"
)

// Excludes reports whether two conditions on one name obviously cannot both hold.
func Excludes(a, b route.Condition) bool {
	switch {
	case a.Test > route.Absent || b.Test > route.Absent: // a negated test holds without a value, too
		return a.Test == b.Test.Not() && a.Value == b.Value
	case a.Test == route.Equals && b.Test == route.Equals:
		return a.Value != b.Value
	}
	return (a.Test == route.Absent) != (b.Test == route.Absent)
}

// CanMeet reports whether the schemes and the methods of a and b leave a request that has both.
func CanMeet(a, b *route.Conditions) bool {
	if a.Scheme != "" && b.Scheme != "" && a.Scheme != b.Scheme {
		return false
	}
	return len(a.Methods) == 0 || len(b.Methods) == 0 || len(commonMethods(a, b)) > 0
}

// Both returns the conditions that hold where a and b do. [CanMeet] must be true for them.
func Both(a, b *route.Conditions) route.Conditions {
	return route.Conditions{
		Scheme:  cmp.Or(a.Scheme, b.Scheme),
		Methods: commonMethods(a, b),
		Headers: union(a.Headers, b.Headers),
		Cookies: union(a.Cookies, b.Cookies),
		Query:   union(a.Query, b.Query),
	}
}

func commonMethods(a, b *route.Conditions) []string {
	if len(a.Methods) == 0 {
		return b.Methods
	}
	if len(b.Methods) == 0 {
		return a.Methods
	}
	return slices.DeleteFunc(slices.Clone(a.Methods), func(m string) bool { return !slices.Contains(b.Methods, m) })
}

func union(a, b []route.Condition) []route.Condition {
	all := slices.Clip(a)
	for _, c := range b {
		if !slices.Contains(a, c) {
			all = append(all, c)
		}
	}
	return all
}

func allows(c *route.Conditions, scheme, method string) bool {
	return (c.Scheme == "" || c.Scheme == scheme) && (len(c.Methods) == 0 || slices.Contains(c.Methods, method))
}

// Size returns the number of methods and tests in c.
func Size(c *route.Conditions) int {
	return len(c.Methods) + len(c.Headers) + len(c.Cookies) + len(c.Query)
}

// GetsPast reports whether a request may meet c, and yet none of the others. If in doubt, it says yes.
func GetsPast(c *route.Conditions, others []*route.Conditions) bool {
	methods := c.Methods
	if len(methods) == 0 {
		methods = []string{""} // one that nobody has listed
	}
	for _, scheme := range []string{"http", "https"} {
		for _, method := range methods {
			if allows(c, scheme, method) && getsPastWith(scheme, method, c, others) {
				return true
			}
		}
	}
	return false
}

func getsPastWith(scheme, method string, c *route.Conditions, others []*route.Conditions) bool {
	known := facts{}
	for _, t := range testsOf(c) {
		if !known.add(t) {
			return false
		}
	}
	for _, other := range others {
		if !allows(other, scheme, method) {
			continue
		}
		open := slices.DeleteFunc(testsOf(other), known.has)
		if len(open) == 0 {
			return false
		}
		if len(open) == 1 && !known.add(open[0].not()) { // failing that test is the only way past
			return false
		}
	}
	return true
}

// A test is a condition with the part of the request that it is about.
type test struct {
	about subject
	route.Condition
}

type subject struct{ part, name string }

func testsOf(c *route.Conditions) (tests []test) {
	for _, t := range c.Headers {
		tests = append(tests, test{subject{"header", strings.ToLower(t.Name)}, t})
	}
	for _, t := range c.Cookies {
		tests = append(tests, test{subject{"cookie", t.Name}, t})
	}
	for _, t := range c.Query {
		tests = append(tests, test{subject{"query", t.Name}, t})
	}
	return tests
}

func (t test) not() test {
	t.Test = t.Test.Not()
	return t
}

// facts are the tests that a request is known to meet.
type facts map[subject][]route.Condition

// has reports whether t follows from the facts.
func (f facts) has(t test) bool {
	return slices.ContainsFunc(f[t.about], func(known route.Condition) bool { return Excludes(known, t.not().Condition) })
}

// add adds t, and reports whether a request can still meet all facts.
func (f facts) add(t test) bool {
	const maxKept = 8 // about one name, so that the work stays linear; with fewer facts there is only more doubt
	isPossible := !f.has(t.not())
	if len(f[t.about]) < maxKept {
		f[t.about] = append(f[t.about], t.Condition)
	}
	return isPossible
}
