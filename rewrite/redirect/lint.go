package redirect

// Rules that compile but cannot do what was meant.

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/match/placeholder"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
)

// Lint reports rules that compile but cannot do what was meant, in their order, each with a cause
// and a remedy. A finding does not prove a mistake, and later versions may find more, so log the
// findings, and do not refuse a list because of them. It finds:
//
//   - what [rewrite.Program.Lint] finds in expressions and their replacements, such as ^old/,
//     which matches no path, or :splat and \1 in To, which are literal text;
//   - a backslash in To, as in Apache's /new\.html, which is no escape and stays in the address;
//   - Firebase's /:1 in To, if Path has such a group;
//   - a Path such as /news/*, whose star was meant as a wildcard, or one with a query, such as /a?id=7;
//   - the syntax of a file that has become part of a field: quotes, a space at one end, an unfilled
//     placeholder, the status in "/new 302", or the U+FFFD that encoding/json makes of Latin-1;
//   - a Query that begins with the "?", or has an accent as a character of its own;
//   - an expression for a header that matches every value, and a name such as HTTP_ACCEPT;
//   - a "!" before an expression for the query or a header, which does not negate it;
//   - rules that never match because one earlier rule takes all their requests, or because one
//     of their Unless plainly covers their Path;
//   - $0 in a rule without a Path, or with only a fixed beginning such as ^/admin/, where it lacks the rest;
//   - a To in a rule without any condition, which redirects the whole site. If that is meant, write the Path ^/;
//   - a rule for an exact path and a query that always leads to the request's own URL, for lack of DropQuery;
//   - loops between fixed addresses, once for each, at its first rule, and plain cases of a path or
//     host that grows for ever, such as ^/docs/(.*) with /docs/en/$1, or {host...} with www.${host}.
//     A redirect to another host is followed only if the list evidently serves that too, or if a rule
//     for all hosts moves a folder below itself. It is never followed to a port.
//
// It takes time about linear in the size of the rules. To that end, the searches for loops and for hidden
// rules each stop at a limit on their work for the whole list. Real lists stay far below it, but one whose
// expressions are very costly to match can reach it. Lint then misses the rest of those findings, and says
// so once if that may have hidden a loop. For an untrusted list, these limits stop growing at 64 KiB.
//
// Test the length of the result, because an error that holds an empty RuleErrors is not nil.
func (l *List) Lint() rewrite.RuleErrors {
	if l == nil {
		return nil
	}
	exprs := new(regex.Cache)
	found := slices.Concat(
		inrewrite.LintPatterns(inspect.Patterns{List: l.patterns(exprs), Cache: exprs, Untrusted: l.limits.Pricer.Untrusted}),
		l.findMistakenConditions(exprs), l.findMissingPaths(exprs), l.findKeptQueries(exprs), l.findLoops(exprs), l.findMissedSpellings(),
	)
	found = append(found, l.findLeftovers(found)...)
	slices.SortStableFunc(found, func(a, b *rewrite.RuleError) int { return a.Index - b.Index })
	return found
}

// findMissedSpellings says that the list was too large for the escapes of its punctuation.
func (l *List) findMissedSpellings() rewrite.RuleErrors {
	if l.tooLarge == nil {
		return nil
	}
	err := fmt.Errorf(`punctuation such as "(" matches no escape such as %%28 in this list, which would otherwise be too large: %w`, l.tooLarge.Err)
	return rewrite.RuleErrors{{Index: l.tooLarge.Index, Param: l.tooLarge.Param, Offset: -1, Err: err}}
}

// findMissingPaths reports the rules that seem to have lost their Path or its end, and so send many pages to one.
func (l *List) findMissingPaths(exprs *regex.Cache) (found rewrite.RuleErrors) {
	for i := range l.rules {
		r := &l.rules[i]
		if r.target == nil {
			continue
		}
		parts := slices.Concat(r.target.path, r.target.query, r.target.fragment)
		insertsMatch := slices.Contains(parts, placeholder.Part{Group: placeholder.WholeMatch})
		switch {
		case insertsMatch && r.Path == "":
			err := fmt.Errorf("%s inserts nothing for $0, because there is no Path: write the Path ^/.* to keep the whole path", quote(r.To))
			found = append(found, &rewrite.RuleError{Index: i, Param: "to", Offset: -1, Err: err})
		case insertsMatch && r.To != "$0" && isFixedBeginning(exprs.Valid(r.Path)): // $0 alone can only be meant to cut the path
			err := fmt.Errorf("%s sends all pages below %s to one address, because $0 is only what that has matched: "+
				"end the Path with .* to keep the whole path, or with $ for one page", quote(r.To), quote(r.Path))
			found = append(found, &rewrite.RuleError{Index: i, Param: "to", Offset: -1, Err: err})
		case r.Path == "" && r.Scheme == "" && r.Host == "" && len(r.Unless) == 0 && r.conditions == nil:
			err := fmt.Errorf("the rule has no condition, so it redirects every request to %s: write its path, or path: '^/' if that is meant", quote(r.To))
			found = append(found, &rewrite.RuleError{Index: i, Param: "path", Offset: -1, Err: err})
		}
	}
	return found
}

// isFixedBeginning reports whether an expression is only the text with which paths begin. That is
// false for the name of a file, as in ^/robots\.txt or ^/\.well-known/webfinger, which has no pages below it.
func isFixedBeginning(expr *regex.Expr) bool {
	beginning := strings.ToLower(expr.FoldedPrefix())
	folder, name := path.Split(beginning)
	isFile := strings.Contains(name, ".") || folder == "/.well-known/" && name != ""
	return expr.IsFixed() && !isFile && (beginning == "" || beginning[0] == '/')
}

// patterns returns all expressions of l that are matched against the path.
func (l *List) patterns(exprs *regex.Cache) (patterns []inspect.Pattern) {
	numbers := chainNumbers{}
	for i := range l.rules {
		r := &l.rules[i]
		conditions := r.conditions.text()
		patterns = append(patterns, inspect.Pattern{
			Rule: i, Field: "path", Expr: exprs.Valid(r.Path), Compiled: &r.path.Priced,
			TemplateField: "to", Template: r.To, Names: r.names(exprs),
			BehindChains: numbers.triedBefore(r, conditions, &l.hosts),
		})
		patterns[len(patterns)-1].Chain = numbers.add(r, conditions)
		for j, text := range r.Unless {
			patterns = append(patterns, inspect.Pattern{
				Rule: i, Field: unlessField(j), Expr: exprs.Valid(text), Compiled: &r.unless.list[j].Priced, Exempts: true,
			})
		}
	}
	return patterns
}

// names returns the names that the To of r can insert, apart from those of its Path.
func (r *rule) names(exprs *regex.Cache) []string {
	names := slices.Collect(maps.Keys(r.host.labels))
	if r.hasQuery() {
		for _, e := range r.conditions.query {
			names = append(names, exprs.Valid(e.source).Names()...)
		}
	}
	return names
}
