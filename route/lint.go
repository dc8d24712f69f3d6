package route

// Routes that are valid, but cannot match what was meant.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/regex"
	"github.com/readdress/readdress/internal/slip"
)

// Lint reports routes that are valid but can never match what they seem meant for, in the
// order of declaration, each with a cause and a remedy. Treat them as warnings. It finds:
//
//   - regular expressions that match no clean path, such as /café/ (paths are escaped) and
//     /search\?q= (the query is not part of the path);
//   - literal paths written as patterns, such as the Prefix /assets/* or /users/{id}, which
//     match only that very text;
//   - templates in the syntax of other routers, such as /users/:id.
//
// [Table.Shadows] finds the routes that others keep from matching.
func (t *Table[T]) Lint() RouteErrors {
	if t.empty() {
		return nil
	}
	x := &t.index
	var found RouteErrors
	report := func(route uint32, path, problem string) {
		found = append(found, &RouteError{int(route), "Pattern.Path", fmt.Errorf("%s %s", quote(path), problem)})
	}
	for _, s := range x.slips {
		report(s.route, s.path, s.problem)
	}
	reasons := make([]string, len(x.exprs))
	for i := range x.exprs {
		if parsed, err := regex.Parse(x.exprs[i].text); err == nil {
			reasons[i], _ = parsed.NeverMatches()
		}
	}
	for i := range x.records {
		if r := &x.records[i]; r.pathType().isRegex() && reasons[r.path] != "" {
			for _, m := range x.routesOf(r) {
				report(m.route, x.exprs[r.path].text, "can never match, because "+reasons[r.path])
			}
		}
	}
	slices.SortStableFunc(found, func(a, b *RouteError) int { return cmp.Compare(a.Index, b.Index) })
	return found
}

// A pathSlip is a Lint finding that is recorded while the table is built, because it depends on
// the path as the user wrote it. The table keeps only the canonical path, in which a mistaken "{"
// looks the same as a deliberate %7B.
type pathSlip struct {
	route         uint32
	path, problem string
}

// patternSigns marks the bytes without which patternProblem finds nothing.
var patternSigns = [256]bool{'^': true, '|': true, '(': true, '*': true, '+': true, ':': true, '{': true}

// noteSlip keeps the finding of Lint for a path that is not a regular expression, if there is one.
func (b *builder) noteSlip(route uint32, p *Pattern) {
	for i := range len(p.Path) {
		if patternSigns[p.Path[i]] {
			if problem := patternProblem(p); problem != "" {
				b.slips = append(b.slips, pathSlip{route, strings.Clone(p.Path), problem})
			}
			return
		}
	}
}

func patternProblem(p *Pattern) string {
	const (
		inLiteral  = "can never match as a pattern, because this type of path is literal text: "
		inTemplate = "can never match as a pattern, because text outside braces is literal: "
		useRegex   = "give the route a path type for regular expressions"
	)
	isRegex, hasParameter := slip.Regex(p.Path) >= 0, slip.RouterParameter(p.Path) >= 0
	switch {
	case p.Type == Template && isRegex:
		return inTemplate + useRegex
	case p.Type == Template && hasParameter:
		return inTemplate + "write {name} for one segment, or {name...} for the rest of the path"
	case p.Type == Template:
		return ""
	case isRegex:
		return inLiteral + useRegex
	case strings.HasSuffix(p.Path, "*") && p.Type == Exact:
		return inLiteral + "remove the wildcard, and make the path a prefix"
	case strings.HasSuffix(p.Path, "*"):
		return inLiteral + "remove the wildcard, because a prefix already matches what is below it"
	case hasParameter || strings.Contains(p.Path, "{"):
		return inLiteral + "make it a Template with {name} for a parameter, or a regular expression with [^/]+"
	}
	return ""
}
