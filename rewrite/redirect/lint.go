package redirect

// Rules that compile but cannot do what was meant.

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/placeholder"
	"github.com/readdress/readdress/rewrite"
)

// Lint reports rules that compile but cannot do what was meant, in their order, each with a cause
// and a remedy. Treat them as warnings. It finds:
//
//   - what [rewrite.Program.Lint] finds in expressions and their replacements, such as ^/café,
//     which matches no escaped path, or :splat and \1 in To, which are literal text;
//   - rules that never match because one earlier rule takes all their requests, or because one
//     of their Unless plainly covers their Path;
//   - $0 in a rule without a Path, and a To in a rule without any condition, which redirects the
//     whole site. If that is meant, write the Path ^/;
//   - loops between fixed addresses, once for each, at its first rule, and plain cases of a path that
//     grows for ever, such as ^/docs/(.*) with /docs/en/$1. A redirect to another host is followed
//     only if the Host of some rule matches that, and never to a port.
//
// It takes time about linear in the rules. Test the length of the result, because an error that
// holds an empty RuleErrors is not nil.
func (l *List) Lint() rewrite.RuleErrors {
	if l == nil {
		return nil
	}
	found := slices.Concat(inrewrite.LintPatterns(l.patterns(), l.limits), l.findMissingPaths(), l.findLoops())
	slices.SortStableFunc(found, func(a, b *rewrite.RuleError) int { return a.Index - b.Index })
	return found
}

// findMissingPaths reports the rules that seem to have lost their Path, and send all pages of a site to one.
func (l *List) findMissingPaths() (found rewrite.RuleErrors) {
	for i := range l.rules {
		r := &l.rules[i]
		if r.Path != "" || r.target == nil {
			continue
		}
		parts := slices.Concat(r.target.path, r.target.query, r.target.fragment)
		switch {
		case slices.Contains(parts, placeholder.Part{Group: placeholder.WholeMatch}):
			err := fmt.Errorf("%s inserts nothing for $0, because there is no Path: write the Path ^/.* to keep the whole path", quote(r.To))
			found = append(found, &rewrite.RuleError{Index: i, Param: "to", Offset: -1, Err: err})
		case r.Scheme == "" && r.Host == "" && len(r.Unless) == 0:
			err := fmt.Errorf("the rule has no condition, so it redirects every request to %s: write its path, or path: '^/' if that is meant", quote(r.To))
			found = append(found, &rewrite.RuleError{Index: i, Param: "path", Offset: -1, Err: err})
		}
	}
	return found
}

// patterns returns all expressions of l.
func (l *List) patterns() (patterns []inspect.Pattern) {
	for i := range l.rules {
		r := &l.rules[i]
		p := inspect.Pattern{
			Rule: i, Field: "path", Expr: r.Path, TemplateField: "to", Template: r.To,
			Names: slices.Collect(maps.Keys(r.host.labels)), Behind: l.chainsBefore(r),
		}
		if r.unless == nil {
			p.Chain = chainOf(r.group, r.target.choosesHost())
		}
		patterns = append(patterns, p)
		for j, text := range r.Unless {
			patterns = append(patterns, inspect.Pattern{Rule: i, Field: unlessField(j), Expr: text, Exempts: true})
		}
	}
	return patterns
}

// chainOf numbers the rules of a group that hide later ones. Those that choose a host are apart,
// because they decline labels such as a_b.
func chainOf(g *group, choosesHost bool) int {
	if choosesHost {
		return 2*g.index + 2
	}
	return 2*g.index + 1
}

// chainsBefore returns the chains that are tried for every request that r could get.
func (l *List) chainsBefore(r *rule) (chains []int) {
	hasPlainLabels := true
	for position, label := range strings.Split(r.host.key, ".") {
		isChecked := r.target != nil && slices.Contains(r.target.host, placeholder.Part{Group: firstLabel + position})
		hasPlainLabels = hasPlainLabels && (isChecked || escape.IsLabel(label))
	}
	l.hosts.visit(r.Scheme, r.host.key, func(g *group) { // only a parameter matches anyLabel
		chains = append(chains, chainOf(g, false))
		if hasPlainLabels {
			chains = append(chains, chainOf(g, true))
		}
	})
	return chains
}
