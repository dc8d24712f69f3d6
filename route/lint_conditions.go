package route

// Conditions that hold for no ordinary request. Each finding is only a note, because the route may
// work for its other methods, or for a client that does send such a value.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/slip"
	"github.com/readdress/readdress/internal/text/token"
)

// noteConditions keeps the findings of Lint for w, whose compiled form is c.
func (b *builder) noteConditions(route uint32, w *Conditions, c *conditions) {
	if c.onlyMethods != 0 { // so they are standard ones
		return
	}
	b.noteMethods(route, w.Methods)
	b.noteList(route, "Headers", w.Headers, c.headers)
	b.noteList(route, "Cookies", w.Cookies, c.cookies)
	b.noteList(route, "Query", w.Query, c.query)
}

func (b *builder) noteMethods(route uint32, methods []string) {
	isUnusual := func(m string) bool { return !slices.Contains(token.StandardMethods(), m) }
	if !slices.ContainsFunc(methods, isUnusual) {
		return
	}
	note := func(i int, cause, remedy string) {
		b.slips = append(b.slips, routeSlip{route, fmt.Sprintf("When.Methods[%d]", i), slip.Finding{
			Problem: "the method " + quote(methods[i]) + " matches no ordinary request, because " + cause,
			Remedy:  remedy, InManifest: remedy, IsOnlyNote: true,
		}})
	}
	for _, standard := range token.StandardMethods() {
		i := slices.IndexFunc(methods, func(m string) bool { return strings.EqualFold(m, standard) })
		if i >= 0 && !slices.Contains(methods, standard) {
			note(i, "methods are case-sensitive", "write "+standard)
		}
	}
	for i, m := range methods {
		remedy := methodRemedy(m)
		if remedy != "" {
			note(i, "it is compared as text", remedy)
		}
	}
}

// methodRemedy says what to write in place of a method that was meant as a pattern, or returns "".
func methodRemedy(method string) string {
	switch {
	case method == "*", method == ".*", strings.EqualFold(method, "ANY"), strings.EqualFold(method, "ALL"):
		return "leave out the whole list of methods to match them all"
	case strings.HasPrefix(method, "!"):
		return "a method cannot be negated, so list the methods that should match"
	case strings.ContainsAny(method, "|*^$&'"):
		return "list each method as an item of its own"
	}
	return ""
}

// noteList keeps the findings for Headers, Cookies or Query.
func (b *builder) noteList(route uint32, list string, written []Condition, compiled []condition) {
	note := func(i int, field string, f *slip.Finding) {
		if f != nil {
			b.slips = append(b.slips, routeSlip{route, fmt.Sprintf("When.%s[%d].%s", list, i, field), *f})
		}
	}
	for i, c := range written {
		if list == "Query" {
			f, _ := slip.Name.Leftover(c.Name, quote)
			note(i, "Name", f)
		}
		note(i, "Value", c.valueNote(list))
	}
	if !hasTwoEquals(compiled) {
		return
	}
	first := map[string]string{} // the value of each name's first Equals
	for i, c := range written {
		if c.Test != Equals {
			continue
		}
		name := c.Name
		if list == "Headers" {
			name = token.Canonical(name)
		}
		value, isKnown := first[name]
		if !isKnown {
			first[name] = c.Value
		} else if value != c.Value {
			note(i, "Value", &slip.Finding{
				Problem:    fmt.Sprintf("%s cannot equal both %s and %s, and all conditions have to hold", quote(c.Name), quote(value), quote(c.Value)),
				Remedy:     "write a route for each value, or one condition with the test Matches and an expression such as a|b",
				IsOnlyNote: true,
			})
		}
	}
}

// hasTwoEquals reports whether a compiled list, which is sorted and has no repetitions, has two Equals for one name.
func hasTwoEquals(list []condition) bool {
	for i := 1; i < len(list); i++ {
		if list[i].Test == Equals && list[i].Name == list[i-1].Name {
			return true
		}
	}
	return false
}

// valueNote returns the note about the value of c, which is in the given list, or nil.
func (c Condition) valueNote(list string) *slip.Finding {
	note, _ := slip.Value.Leftover(c.Value, quote)
	needsEmptyValue := c.Value == "" && (c.Test == Equals || c.Test == Matches)
	switch {
	case note != nil:
		return note
	case needsEmptyValue && list != "Query": // ?debug is an ordinary query
		return &slip.Finding{
			Problem:    "the condition on " + quote(c.Name) + " has no value, so it holds only if that is sent empty",
			Remedy:     "write the value, or the test Present if it has to be there, or Absent if it has to be missing",
			IsOnlyNote: true,
		}
	case c.Test == Matches, c.Test == NotMatches, !slip.IsPatternValue(c.Value):
		return nil
	case list == "Headers" && hasStarAsValue(c):
		return nil
	}
	exists, matches := Present, Matches
	if c.Test.negated() {
		exists, matches = Absent, NotMatches
	}
	const syntax = `.* is any text, and literal punctuation needs a backslash, as in \. and \|`
	remedy := fmt.Sprintf("if a pattern is meant, write the test %v with a regular expression for the whole value, in which %s", matches, syntax)
	if c.Value == "*" {
		remedy = fmt.Sprintf("if it stands for any value, write the test %v without a value", exists)
	}
	return &slip.Finding{
		Problem: "the value " + quote(c.Value) + " of " + quote(c.Name) + " is compared as text",
		Remedy:  remedy, InManifest: "if a pattern is meant, use a match for regular expressions, if this controller has one; there, " + syntax,
		IsOnlyNote: true,
	}
}

// hasStarAsValue reports whether c is about a header in which clients do send stars, as in Accept: */*,
// and has no other sign of a pattern.
func hasStarAsValue(c Condition) bool {
	name := token.Canonical(c.Name)
	if name == "If-Match" || name == "If-None-Match" {
		return c.Value == "*"
	}
	isAccept := name == "Accept" || strings.HasPrefix(name, "Accept-")
	isPattern := func(item string) bool { return item != "*" && slip.IsPatternValue(item) }
	items := strings.FieldsFunc(c.Value, func(r rune) bool { return strings.ContainsRune("/,; ", r) })
	return isAccept && !slices.ContainsFunc(items, isPattern)
}
