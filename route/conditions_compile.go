package route

// Validating conditions and bringing them into a canonical form.

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/faults/quoted"
	"github.com/readdress/readdress/internal/text/token"
)

// conditions compiles w.
func (c *checker) conditions(w *Conditions) conditions {
	if w.Scheme != "" && w.Scheme != "http" && w.Scheme != "https" {
		c.failf("When.Scheme", "%s: write http or https, in lower case", quote(w.Scheme))
	}
	for i, m := range w.Methods {
		if err := checkToken(m, "a method", "GET"); err != nil {
			c.check(fmt.Sprintf("When.Methods[%d]", i), err)
		}
	}
	methods := append([]string(nil), w.Methods...)
	slices.Sort(methods)
	methods = slices.Compact(methods)
	compiled := conditions{
		scheme:  w.Scheme,
		methods: methods,
		headers: c.conditionList("Headers", w.Headers),
		cookies: c.conditionList("Cookies", w.Cookies),
		query:   c.conditionList("Query", w.Query),
	}
	isStandard := !slices.ContainsFunc(methods, func(m string) bool { return token.MethodBit(m) == 0 })
	if isStandard && w.Scheme == "" && len(w.Headers)+len(w.Cookies)+len(w.Query) == 0 {
		for _, m := range methods {
			compiled.onlyMethods |= token.MethodBit(m)
		}
	}
	return compiled
}

// conditionList compiles one of the lists: Headers, Cookies or Query.
func (c *checker) conditionList(name string, in []Condition) []condition {
	var out []condition
	for i := range in {
		check := func(field string, err error) {
			if err != nil {
				c.check(fmt.Sprintf("When.%s[%d].%s", name, i, field), err)
			}
		}
		next, what := condition{Condition: in[i]}, "header"
		switch name {
		case "Headers":
			check("Name", checkToken(next.Name, "a header", "X-Canary"))
			next.Name = token.Canonical(next.Name)
		case "Cookies":
			what = "cookie"
			check("Name", checkToken(next.Name, "a cookie", "session"))
		case "Query":
			what = "query pair"
			if next.Name == "" {
				check("Name", errors.New("the name is empty: write a decoded query parameter name, such as debug"))
			}
		}
		switch next.Test {
		case Equals, NotEquals, BeginsWith, NotBeginsWith:
		case Matches, NotMatches:
			var err error
			next.expr, err = c.valueExpression(next.Value, what+" "+next.Name)
			check("Value", err)
			next.expr.ofHeader = name == "Headers"
			next.expr.tooLong = &budgetError{what + " " + quote(next.Name) + " is too long for the regular expression of a condition"}
		case Present, Absent:
			if next.Value != "" {
				comparing := map[Test]Test{Present: Equals, Absent: NotEquals}[next.Test]
				check("Value", fmt.Errorf("%s: %s compares no value: write the test %s to compare it, or Present or Absent with an empty value to test only the name",
					quote(next.Value), next.Test, comparing))
			}
		default:
			check("Test", fmt.Errorf("unknown %v: write Equals, BeginsWith, Matches, Present, Absent, NotEquals, NotBeginsWith or NotMatches", next.Test))
		}
		out = append(out, next)
	}
	slices.SortFunc(out, condition.compare)
	return slices.CompactFunc(out, func(a, b condition) bool { return a.Condition == b.Condition })
}

func (c condition) compare(d condition) int {
	return cmp.Or(strings.Compare(c.Name, d.Name), cmp.Compare(c.Test, d.Test), strings.Compare(c.Value, d.Value))
}

// Key returns a string that is equal for two valid Conditions exactly if a table
// takes them to be equal: order, repetition and the case of header names do not
// matter. It is meant for keys of maps, and its format may change.
func (w Conditions) Key() string {
	c := new(checker).conditions(&w)
	return c.key()
}

func (c *conditions) key() string {
	b := make([]byte, 0, 128)
	for _, method := range c.methods {
		b = quoted.Append(b, method)
	}
	for i, list := range [][]condition{c.headers, c.cookies, c.query} {
		for _, one := range list {
			b = append(quoted.Append(b, one.Name), byte(i), byte(one.Test))
			b = quoted.Append(b, one.Value)
		}
	}
	return c.scheme + string(b)
}

// whenID returns the index of c in b.when, to which it appends new conditions.
func (b *builder) whenID(c conditions) uint32 {
	key := c.key()
	id, ok := b.whenIDs[key]
	if !ok && key != "" {
		id = uint32(len(b.when))
		b.whenIDs[key] = id
		b.when = append(b.when, c)
	}
	return id
}

// checkToken returns an error if s is not an HTTP token. The message calls s the
// name of what, and suggests example.
func checkToken(s, what, example string) error {
	if s == "" {
		return fmt.Errorf("the name is empty: write the name of %s, such as %s", what, example)
	}
	if i := token.Bad(s); i >= 0 {
		return fmt.Errorf("%s is not the name of %s, which has no %s (offset %d): write one such as %s",
			quote(s), what, quoted.FirstCharacter(s[i:]), i, example)
	}
	return nil
}
