package rewrite

// Compiling regular expressions, and finding their matches within the budget.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/automata"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/escape"
)

// A pathRegex is a regular expression that is matched against escaped paths.
type pathRegex struct {
	*engine                  // nil if literals takes its place
	literals []regex.Literal // the few paths that it matches, which a list can index
	source   string          // the expression, changed to match escaped paths
	all      bool            // find every match, for ReplacePathRegex
	nested   bool            // a group contains another, so captures can overlap
	mayCut   bool            // a replacement may separate the characters of an escape; see guardsEscapes

	// What Lint asks when it compares rules. The fields fit into the padding.
	matchesAll, ignoresCase bool
}

// newPathRegex returns a pathRegex that lacks only its engine, and the expression for that. The latter
// is nil if literals take the place of the engine.
func newPathRegex(expr *regex.Expr, all bool) (_ *pathRegex, forEngine *regex.Expr) {
	either, _ := expr.ForPaths() // an escape that never matches is for Lint to report
	r := &pathRegex{source: either.String(), all: all, nested: expr.HasNestedGroups()}
	isReduced := r.reduceToLiterals(either)
	if isReduced {
		return r, nil
	}
	return r, either
}

func (r *pathRegex) noteForLint(expr *regex.Expr) {
	r.matchesAll, r.ignoresCase = expr.MatchesAll(), expr.IgnoresCase()
}

// An engine is what it takes to run an expression that is not simply compared with a few paths.
// Its Regexp is nil until the hook has passed its limits, and for Validate.
type engine = automata.Priced

// prepareRegex prepares RewritePath and ReplacePathRegex.
func (p *preparer) prepareRegex(s *step) {
	all := s.op == OpReplacePathRegex
	written, expr, price := p.pathRegexArg()
	escaped := expr // a template with $0 adds a group
	var t template
	ok := p.parseArg(1, func(text string) (err error) {
		t, expr, err = parseRegexTemplate(text, expr, all)
		return err
	})
	if expr == nil || !ok {
		return
	}
	if doublesFirstSlash(t.path, expr, all) {
		t.path = t.path[1:] // a result without a first slash gets one anyway
	}
	if reduceToPrefix(s, expr, t) || reduceToLiteral(s, expr, t) {
		return
	}
	if greedy := expr.WithGreedyEnd(); greedy != expr && reduceToPrefix(s, greedy, t) {
		return
	}
	if p.checksOnly {
		return
	}
	r, forEngine := newPathRegex(expr, all)
	r.noteForLint(escaped)
	r.mayCut = forEngine == nil || written.NamesPartOfEscape()
	if forEngine != nil {
		r.engine = &engine{Openings: forEngine.Openings(false), Price: price}
	}
	s.sub = &substitution{regex: r, template: t}
	s.sub.back, s.sub.to = prefixPatterns(expr, t)
	if s.sub.to != nil {
		_, within, _ := expr.Remainder()
		s.sub.template.capturedLen = int32(len(canonical(within)))
	}
}

// doublesFirstSlash reports whether a replacement begins the path with a slash that may be followed by the
// request's own, as /$1 does for ^/api(.*). The later rules of the hook would then see //x for /api/x.
func doublesFirstSlash(replacement templateParts, expr *regex.Expr, all bool) bool {
	beginsPath := !all || expr.Anchored()
	if !beginsPath || len(replacement) == 0 || replacement[0].Text != "/" {
		return false
	}
	if len(replacement) > 1 {
		return expr.Group(replacement[1].Group).DoubleSlash()
	}
	shape, ok := expr.Shape()
	leavesRest := all && ok && shape.Tail == regex.NoTail && !shape.End
	return leavesRest && !strings.HasSuffix(shape.Prefix, "/")
}

func (sub *substitution) engine() *engine {
	if sub == nil || sub.regex == nil {
		return nil
	}
	return sub.regex.engine
}

// compileExpressions compiles the expressions of a hook. That takes most of the time and memory of
// Compile, so it comes after the limits have been checked.
func (hook *hookProgram) compileExpressions(maxRegexps int, cache *regex.Cache) (offender *step, err error) {
	for i := range hook.steps {
		s := &hook.steps[i]
		if l := hook.lists[i]; l != nil {
			offender, err = l.compileFilter(hook, maxRegexps, cache)
		} else if e := s.engine(); e != nil && !s.listed {
			offender = s
			e.Regexp, err = automata.CompileCached(s.sub.regex.source, cache)
		}
		if err != nil {
			return offender, err
		}
	}
	return nil, nil
}

// maxLiterals is the most paths that an expression may match and still be indexed.
const maxLiterals = 16

// reduceToLiterals makes r compare paths with the few that expr matches, and reports whether that is
// possible. Such a match is the whole path, so ReplacePathRegex finds no second one.
func (r *pathRegex) reduceToLiterals(expr *regex.Expr) bool {
	literals := expr.Literals(maxLiterals)
	if literals == nil || slices.ContainsFunc(literals, func(l regex.Literal) bool { return !isLiteralPrefix(l.Path) }) {
		return false
	}
	r.literals, r.all = literals, false
	return true
}

// appendLiteralMatch is appendMatches for an expression that has literals. It needs no budget.
func (r *pathRegex) appendLiteralMatch(dst []int, path string) []int {
	for i := range r.literals {
		l := &r.literals[i]
		if n, ok := escape.CutPrefix(path, l.Path, false); !ok || n < len(path) {
			continue
		}
		dst = append(dst, 0, len(path))
		for _, offset := range l.Captures {
			if offset > 0 && len(path) > len(l.Path) { // the client has escaped more
				offset = escape.Source(path, 0, 0, offset)
			}
			dst = append(dst, offset)
		}
		break
	}
	return dst
}

// regexArg parses argument 0 as a regular expression and returns it with its
// price. It returns nil after recording an error.
func (p *preparer) regexArg(fold bool) (expr *regex.Expr, price regex.Price) {
	text, ok := p.arg(0)
	if !ok {
		return nil, price
	}
	expr, err := p.pricer.Parse(text, fold)
	if err == nil {
		price, err = p.pricer.Price(expr, 0)
	}
	if err != nil {
		p.fail("regex", err)
		return nil, price
	}
	return expr, price
}

// pathRegexArg is regexArg for an expression that is matched against paths. It returns that as it was written,
// and with the escapes that it matches.
func (p *preparer) pathRegexArg() (written, escaped *regex.Expr, price regex.Price) {
	text, ok := p.arg(0)
	if !ok {
		return nil, nil, price
	}
	written, err := p.pricer.Parse(text, false)
	if err == nil {
		escaped, price, err = p.pricer.PriceEscaped(written)
	}
	if err != nil {
		p.fail("regex", err)
		return nil, nil, price
	}
	return written, escaped, price
}

// appendMatches appends the offsets in path of the first match and its groups, or of all matches
// one after the other, which will be replaced by t. b pays for them, and may be nil.
func (r *pathRegex) appendMatches(dst []int, path string, t *template, b *automata.Budget, s *Scratch) ([]int, error) {
	if r.literals != nil {
		return r.appendLiteralMatch(dst, path), nil
	}
	q := automata.Query{Path: path, All: r.all}
	if r.all {
		q.Pieces = len(t.path) + len(t.query)
	}
	if i := strings.IndexByte(path, '%'); i >= 0 && !escape.IsNormal(path[i:]) {
		q.Room = s.temp(len(path))
	}
	dst, isPaid := b.AppendMatches(dst, r.engine, &q)
	if !isPaid {
		return dst, ErrBudget
	}
	return dst, nil
}
