package redirect

// Rules that are meant to remove a query, but keep it.

import (
	"fmt"
	"slices"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
)

// maxExactPaths is how many alternatives a Path may have, as in ^/(a|b)$, and still count as exact.
const maxExactPaths = 16

// findKeptQueries reports the rules for an exact path and a query that always lead to the
// request's own URL. A rule that redirects some requests, if only to add a slash, may be right.
func (l *List) findKeptQueries(exprs *regex.Cache) (found rewrite.RuleErrors) {
	for i := range l.rules {
		r := &l.rules[i]
		if !r.keepsTestedQuery(exprs) {
			continue
		}
		paths := exprs.Valid(r.path.source).Literals(maxExactPaths)
		leadsElsewhere := func(path regex.Literal) bool { return !l.leadsToItself(r, path) }
		if len(paths) == 0 || slices.ContainsFunc(paths, leadsElsewhere) {
			continue
		}
		err := fmt.Errorf("%s is the request's own URL, because the query is kept, so the rule never redirects: "+
			"set DropQuery, or remove To if the rule is only meant to end the search", quote(r.To))
		found = append(found, &rewrite.RuleError{Index: i, Param: "to", Offset: -1, Err: err})
	}
	return found
}

// keepsTestedQuery reports whether r needs a query, and does nothing with it but pass it on.
func (r *rule) keepsTestedQuery(exprs *regex.Cache) bool {
	t := r.target
	passesOn := t != nil && !t.dropsQuery && !t.movesQuery && len(t.query) == 0
	return passesOn && r.sampleQuery(exprs) != ""
}

// leadsToItself reports whether the target of r has the origin and the path of a request for one of its
// paths. That is false for an absolute target unless r has both a Scheme and a Host.
func (l *List) leadsToItself(r *rule, path regex.Literal) bool {
	s := newSearch(l, &rewrite.URL{Scheme: r.Scheme, Host: r.sampleHost(), Path: path.Path}, nil)
	defer s.release()
	s.match.path = append([]int{0, len(path.Path)}, path.Captures...)
	t := *r.target
	t.hasFragment = false // it makes no difference, and may need captures of the query
	location, err := s.location(&t)
	return location == "" && err == nil
}
