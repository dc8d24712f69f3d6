package nginx

// This file turns the rewrite directives of a snippet into rules. nginx can stop
// at the first directive that matches, whereas all rules run, each on the result
// of the one before. The directives are reordered so that this makes no difference.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/judge"
)

func newMatcher(expr *regex.Expr) matcher {
	m := matcher{expr: expr, matches: lazyMatch(expr.String())}
	if expr.Anchored() && regex.IsPlainPath(expr.Prefix()) {
		m.literal = expr.Prefix()
		s, ok := expr.Shape()
		m.exact = ok && !s.Fold && s.Tail == regex.NoTail && s.End && expr.Groups() == 0
	}
	if m.exact {
		m.matches = func(path string) bool { return path == m.literal }
	}
	return m
}

// overlaps reports whether both lines may match one path.
func (l *rewriteLine) overlaps(m *rewriteLine) bool {
	switch {
	case l.exact:
		return m.matches(l.literal)
	case m.exact:
		return l.matches(m.literal)
	}
	return nested(l.literal, m.literal)
}

// feeds reports whether m may match the result of l.
func (l *rewriteLine) feeds(m *rewriteLine) bool {
	text, group, _ := cutCapture(l.to.path)
	switch result := "/" + strings.TrimLeft(text, "/"); {
	case text == "" || !regex.IsPlainPath(result):
		return true
	case group == 0:
		return m.matches(result)
	case m.exact:
		return strings.HasPrefix(m.literal, result)
	default:
		return nested(m.literal, result)
	}
}

// reorder moves each line in front of the first ending line that feeds it,
// provided that it is independent of the lines that it passes.
func reorder(lines []*rewriteLine) (ordered []*rewriteLine) {
	for _, l := range lines {
		feeds := func(k *rewriteLine) bool { return k.ends && k.feeds(l) }
		blocks := func(k *rewriteLine) bool {
			return k.hook != l.hook || k.overlaps(l) || l.feeds(k) || !k.ends && k.feeds(l)
		}
		if at := slices.IndexFunc(ordered, feeds); at >= 0 && !slices.ContainsFunc(ordered[at:], blocks) {
			ordered = slices.Insert(ordered, at, l)
			continue
		}
		for _, k := range ordered {
			k.leaks = k.leaks || feeds(k)
		}
		ordered = append(ordered, l)
	}
	return ordered
}

// assignHooks lets lines run before the route is chosen, up to the last one
// after which nginx looks for a location again. It does so after a line without
// a flag too, unless a break follows, such as that of rewrite-target.
func (r *snippetReader) assignHooks() {
	stays, moves := r.o.target != nil && r.inside != "location", false
	for _, line := range slices.Backward(r.lines) {
		last, breaks := line.flag == "last", line.flag == "break"
		moves = moves || r.server || last || line.flag == "" && !stays
		stays, r.moves = stays || breaks, r.moves || moves
		line.hook, line.ends = rewrite.AfterLocation, breaks || last && r.server
		if moves {
			line.hook = rewrite.BeforeLocation
		}
		if !r.server {
			r.leaves, r.breaks = r.leaves || last, r.breaks || breaks
			line.leaks = breaks && moves // into another location
		}
	}
}

func (r *snippetReader) makeRules() {
	r.assignHooks()
	for _, line := range reorder(r.lines) {
		if line.leaks {
			r.o.Warn(CodeSnippetChain, line.at, "nginx skips the later directives if rewrite %.64s matches, but here they see its result: make the expressions exclude each other", line.expr)
		}
		action := rewrite.RewritePath(line.expr.String(), line.to.template())
		if err := judge.Action(action, r.o.cluster); err != nil {
			r.at = line.at
			r.fail(class.Rewrite, CodeSnippet, "rewrite %.64s is invalid: %v", line.expr, err.Err)
		}
		r.rules = append(r.rules, rewrite.Rule{Hook: line.hook, Action: action, Origin: r.origin})
	}
}
