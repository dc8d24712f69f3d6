package route

// Routes that are valid, but cannot match what was meant.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/regex"
	"github.com/readdress/readdress/internal/slip"
	"github.com/readdress/readdress/internal/token"
)

// Lint reports routes that are valid but can never match what they seem meant for, in the
// order of declaration, each with a cause and a remedy. Treat them as warnings. It finds:
//
//   - regular expressions that match no clean path, such as /café/ (paths are escaped) and
//     /search\?q= (the query is not part of the path);
//   - literal paths written as patterns, such as the Prefixes /assets/*, /users/{id} and
//     /users/[0-9]+, which match only that very text;
//   - templates and expressions in the syntax of other routers, such as /users/:id and /admin*;
//   - a standard method that a route lists only in the wrong case, such as get.
//
// An Exact path with a colon or a star, such as /CSS/:hover, is reported although it may be a real
// address. So is a template that ends in a star.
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
	reasons := make([]string, len(x.exprs))
	for i := range x.exprs {
		if parsed, err := regex.Parse(x.exprs[i].text); err == nil {
			reasons[i], _ = parsed.NeverMatches()
		}
	}
	for i := range x.records {
		if r := &x.records[i]; r.pathType().isRegex() && reasons[r.path] != "" {
			for _, m := range x.routesOf(r) {
				err := fmt.Errorf("%s can never match, because %s", quote(x.exprs[r.path].text), reasons[r.path])
				found = append(found, &RouteError{int(m.route), "Pattern.Path", err})
			}
		}
	}
	slices.SortStableFunc(found, func(a, b *RouteError) int { return cmp.Compare(a.Index, b.Index) })
	return found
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

// noteMethods keeps a finding of Lint for each standard method that is listed only in the wrong case.
func (b *builder) noteMethods(route uint32, methods []string) {
	for _, standard := range token.StandardMethods() {
		i := slices.IndexFunc(methods, func(m string) bool { return strings.EqualFold(m, standard) })
		if i < 0 || slices.Contains(methods, standard) {
			continue
		}
		remedy := "write " + standard
		b.slips = append(b.slips, routeSlip{route, fmt.Sprintf("When.Methods[%d]", i), slip.Finding{
			Problem: "the method " + quote(methods[i]) + " matches no ordinary request, because methods are case-sensitive",
			Remedy:  remedy, InManifest: remedy,
			Works: true, // for its other methods, or for a client that does send this one
		}})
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
	return "give the route the type Template, and write {name} for a parameter"
}
