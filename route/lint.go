package route

// Routes that are valid, but cannot match what was meant.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/match/slip"
)

// Lint reports routes that are valid but can never match what they seem meant for, in the
// order of declaration, each with a cause and a remedy. Treat them as warnings. It finds:
//
//   - regular expressions that match no clean path, or none that can be meant, such as /search\?q=
//     (the query is not part of the path), and classes such as \pL, which matches no escape;
//   - literal paths written as patterns, such as the Prefixes /assets/*, /users/{id} and
//     /users/[0-9]+, which match only that very text;
//   - templates and expressions in the syntax of other routers, such as /users/:id and /admin*;
//   - the syntax of a file that has become part of a host, a path, a name or a value: quotes, a
//     space at one end of a path, an unfilled placeholder, or two paths in one;
//   - methods that no ordinary request has, such as get, *, ANY, !GET and PUT|DELETE;
//   - a header or cookie without its value, a pattern such as Mozilla* that is compared as text, and
//     two different Equals for one name.
//
// A finding does not prove a mistake: the Exact path /CSS/:hover is reported although it may be a
// real address. Later versions may also find more. So log the findings, and do not refuse routes
// because of them.
//
// Test the length of the list before you return it as an error, which would never be nil.
// [Table.Shadows] finds the routes that others keep from matching.
func (t *Table[T]) Lint() RouteErrors {
	if t.empty() {
		return nil
	}
	x := &t.index
	var found RouteErrors
	for _, s := range x.slips {
		found = append(found, &RouteError{int(s.route), s.field, new(s.finding)})
	}
	findings := make([]error, len(x.exprs))
	for i := range x.exprs {
		findings[i] = lintExpression(x.exprs[i].text)
	}
	for i := range x.records {
		if r := &x.records[i]; r.pathType().isRegex() && findings[r.path] != nil {
			for _, m := range x.routesOf(r) {
				found = append(found, &RouteError{int(m.route), "Pattern.Path", findings[r.path]})
			}
		}
	}
	slices.SortStableFunc(found, func(a, b *RouteError) int { return cmp.Compare(a.Index, b.Index) })
	return found
}

// lintExpression returns the finding for the expression of a path, or nil.
func lintExpression(text string) error {
	parsed, err := regex.Parse(text)
	if err != nil {
		return nil
	}
	if problem, _ := parsed.NeverMatches(); problem != "" {
		return fmt.Errorf("%s %s", quote(text), problem)
	}
	note, _ := slip.Regex.Leftover(text, quote)
	if note != nil {
		return note
	}
	if problem, _ := parsed.MissedEscapes(); problem != "" {
		return fmt.Errorf("%s %s", quote(text), problem)
	}
	return nil
}

// A routeSlip is a Lint finding that is recorded while the table is built, because it depends on
// the route as the user wrote it. The table keeps only the canonical path, in which a mistaken "{"
// looks the same as a deliberate %7B.
type routeSlip struct {
	route   uint32
	field   string
	finding slip.Finding
}

// noteSlip keeps the finding of Lint for a path in the wrong syntax, if there is one.
func (b *builder) noteSlip(route uint32, p *Pattern) {
	sign, remedy := patternRemedy(p)
	if remedy == "" {
		if !p.Type.isRegex() { // that is left to lintExpression
			b.noteLeftover(route, "Pattern.Path", p.Path, slip.Path)
		}
		return
	}
	fixed := p.Path[:max(strings.IndexAny(p.Path, `^$|([\*+:{`), 0)]
	cause := "this type of path is literal text"
	inManifest := fmt.Sprintf("write the prefix %s", quote(fixed[:strings.LastIndexByte(fixed, '/')+1]))
	if sign != slip.FinalWildcard {
		inManifest += " if everything below that should match"
	}
	if p.Type == Template {
		cause = "text outside braces is literal"
	} else if p.Type.isRegex() {
		cause, inManifest = "a colon is literal text", remedy
	}
	if slip.IsUnfilled(p.Path) {
		remedy, inManifest = slip.ForUnfilled, slip.ForUnfilled
	}
	finding := slip.Finding{Problem: quote(p.Path) + " can never match as a pattern, because " + cause, Remedy: remedy, InManifest: inManifest}
	mayBeLiteral := func(problem string) slip.Finding {
		const ifMeant = "if a pattern is meant, "
		return slip.Finding{Problem: quote(p.Path) + problem, Remedy: ifMeant + remedy, InManifest: ifMeant + inManifest, MayBeLiteral: true}
	}
	if p.Type == Exact && slip.MayBeLiteral(p.Path) {
		finding = mayBeLiteral(" matches only this very text")
	} else if p.Type == Template && sign == slip.FinalWildcard {
		finding = mayBeLiteral(" matches only paths that end in a star")
	}
	b.slips = append(b.slips, routeSlip{route, "Pattern.Path", finding})
}

// noteLeftover keeps the note of Lint for a field that has the syntax of a file in it, if there is one.
func (b *builder) noteLeftover(route uint32, field, text string, kind slip.Text) {
	note, _ := kind.Leftover(text, quote)
	if note != nil {
		b.slips = append(b.slips, routeSlip{route, field, *note})
	}
}

// patternRemedy says how to write a path that is in the syntax of another type, or returns "".
func patternRemedy(p *Pattern) (sign slip.Sign, remedy string) {
	switch {
	case p.Type == Template:
		sign, _ = slip.InTemplate(p.Path)
	case !p.Type.isRegex():
		sign, _ = slip.InPath(p.Path)
	case slip.ParameterInRegex(p.Path) >= 0:
		return slip.Parameter, slip.ForColon
	}
	return sign, remedyFor(sign, p)
}

func remedyFor(sign slip.Sign, p *Pattern) string {
	switch {
	case sign == 0:
		return ""
	case sign == slip.Expression:
		return "give the route a path type for regular expressions" + slip.AsRegex(p.Path)
	case sign == slip.Beside:
		return slip.ForBeside
	case p.Type == Template && sign == slip.FinalWildcard:
		return "write /{name...} in place of the star, with another route for the path itself"
	case p.Type == Template:
		return "write {name} for one segment, or {name...} for the rest of the path"
	case sign == slip.FinalWildcard && !strings.Contains(p.Path, "/*") && !strings.Contains(p.Path, "/.*"):
		return "remove the wildcard, and give the route the type TextPrefix, which can end inside a segment"
	case sign == slip.FinalWildcard && p.Type == Exact:
		return "remove the wildcard, and make the path a prefix"
	case sign == slip.FinalWildcard:
		return "remove the wildcard, because a prefix already matches what is below it"
	}
	return "give the route the type Template, and write {name} for a parameter" + restOfPrefix(p)
}

// restOfPrefix says what a template needs to match all that p does, if that is a prefix.
func restOfPrefix(p *Pattern) string {
	const twice = "; to match both the path and all below it, as a prefix does, write the route twice, with and without a final slash"
	lastSegment := p.Path[strings.LastIndexByte(p.Path, '/')+1:]
	switch {
	case p.Type == Exact, strings.HasSuffix(lastSegment, "...}"), p.Type == TextPrefix && lastSegment == "":
		return ""
	case p.Type == TextPrefix && !strings.ContainsAny(lastSegment, "*:{<"):
		return twice + "; if more text may follow in the last segment, add the same two with a {name} at the end of that segment"
	}
	return twice
}
