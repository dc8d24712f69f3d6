package nginx

// This file turns the rewrite directives of a snippet into rules. nginx can stop
// at the first directive that matches, whereas all rules run, each on the result
// of the one before. The directives are reordered so that this makes no difference.

import (
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/judge"
)

// A snippetReader translates one snippet, or one of its blocks.
type snippetReader struct {
	*script
	o        *object
	server   bool           // it is a server-snippet
	at       rewrite.Origin // of the current directive
	lines    []*rewriteLine // that do not redirect
	expanded int            // bytes of header values that each path expands

	report     *dialect.Report // of the Ingress, or of the block
	outer      *snippetReader  // nil outside a block
	inside     string          // "if", "location" or ""
	captures   *regex.Expr     // the block's test of the path, or nil
	withQuery  bool            // it is a test of $request_uri
	access     accessList
	structured bool // there is a block or a fixed response
	chained    bool // a rewrite has changed the path that later directives see
	varies     bool // an if has rewrites
}

// fail reports that the current directive, of class c, cannot be applied.
func (r *snippetReader) fail(c class.Class, code ingress.Code, format string, args ...any) *ingress.Problem {
	r.closes = r.closes || c.Outcome() == class.Closed
	return r.report.Fail(c, code, r.at, format, args...)
}

// decline is like fail for a directive that nginx accepts.
func (r *snippetReader) decline(c class.Class, code ingress.Code, format string, args ...any) {
	r.fail(c, code, format, args...).Nature = ingress.Unsupported
}

// A rewriteLine is a rewrite directive.
type rewriteLine struct {
	matcher
	at   rewrite.Origin
	to   target
	flag string
	hook rewrite.Hook
	ends bool // if it matches, nginx skips the lines after it
	// leaks is set if a line that nginx would skip can match its result.
	leaks bool
}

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

// lazyMatch returns a function that matches expr. Most are never called, so it
// compiles expr on first use.
func lazyMatch(expr string) func(string) bool {
	compile := sync.OnceValues(func() (*regexp.Regexp, error) { return regexp.Compile(expr) })
	return func(path string) bool {
		re, err := compile()
		return err == nil && re.MatchString(path)
	}
}

// nested reports whether one of two texts begins with the other.
func nested(a, b string) bool { return strings.HasPrefix(a, b) || strings.HasPrefix(b, a) }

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
