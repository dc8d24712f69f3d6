// Package automata runs regular expressions on short texts, such as paths. It
// gives the same results as package regexp, several times as fast and without
// allocating.
//
// A [Regexp] is a backtracking matcher whose instructions consume a whole literal
// or a whole run of a character class, and which looks one byte ahead before it
// makes a choice. Most searches therefore never backtrack. One that takes more
// than 64 choices, or enters or leaves an optional group more than 128 times, starts
// again. It then records the states that it visits, which keeps its time linear in
// the text, and keeps its open choices in pooled memory, which keeps its stack small.
//
// A search counts its work, and can be stopped at a limit; see [Budget]. In one that has no limit,
// package regexp takes over, and may allocate, if the choices in the expression times the
// positions in the text are more than 262,144, or if the expression compiles to
// more than 32,768 instructions. Neither happens within the default limits.
//
// A [Filter] selects the few of many expressions that are worth running, and a
// [Budget] bounds what they cost together.
package automata

import (
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/regex"
)

// The limits that the package comment explains.
const (
	quickChoices    = 64
	quickCaptures   = 128
	maxStates       = 1 << 18
	maxInstructions = 1 << 15
)

// A Regexp is a compiled regular expression. It is immutable and safe for
// concurrent use.
type Regexp struct {
	start       *inst  // nil if the expression is too large
	anchored    bool   // every match begins at the beginning of the text
	hasOptional bool   // a match may skip a group, or pass it more than once
	prefix      string // the literal of start, if appendPrefixed can do the search
	minLen      int    // no match has fewer bytes; set with prefix
	groups      int
	size        int // the instructions that package regexp compiles it to
	choices     int // the number of instructions that can backtrack
	joins       int // the number of opJoins

	// Few expressions ever need the last two, so they are made from expr on first use.
	expr     string
	standard lazy[*regexp.Regexp]
	filter   lazy[*Filter] // nil if the expression has no ^
}

type lazy[T any] struct {
	once  sync.Once
	value T
}

func (l *lazy[T]) get(build func(expr string) T, expr string) T {
	l.once.Do(func() { l.value = build(expr) })
	return l.value
}

// Compile compiles an expression. It accepts what regexp.Compile accepts, and
// returns the same errors.
func Compile(expr string) (*Regexp, error) { return CompileCached(expr, nil) }

// CompileCached is Compile for an expression that a cache, which may be nil, may have parsed.
func CompileCached(expr string, cache *regex.Cache) (*Regexp, error) {
	tree, err := cache.Tree(expr)
	if err != nil {
		return nil, err
	}
	return compile(expr, tree)
}

func compile(expr string, tree *syntax.Regexp) (*Regexp, error) {
	prog, err := syntax.Compile(tree.Simplify())
	if err != nil {
		return nil, err
	}
	re := &Regexp{
		anchored: prog.StartCond()&syntax.EmptyBeginText != 0,
		groups:   tree.MaxCap(),
		size:     len(prog.Inst),
		expr:     expr,
	}
	if len(prog.Inst) <= maxInstructions {
		re.translate(tree, prog)
	}
	return re, nil
}

func (re *Regexp) fallback() *regexp.Regexp { return re.standard.get(regexp.MustCompile, re.expr) }

// RulesOut reports whether re is anchored with ^, and a [Filter] shows that it cannot match path.
// steps is as in a [Pass].
func (re *Regexp) RulesOut(path string, steps *int) bool {
	f := re.filter.get(newAnchoredFilter, re.expr)
	return f != nil && f.rulesOut(path, false, steps)
}

func newAnchoredFilter(expr string) *Filter {
	tree, err := syntax.Parse(expr, syntax.Perl)
	if err != nil || !hasAnchor(tree) {
		return nil
	}
	var b FilterBuilder
	b.addTree(expr, tree, nil)
	return b.Filter()
}

func hasAnchor(re *syntax.Regexp) bool {
	return re.Op == syntax.OpBeginText || slices.ContainsFunc(re.Sub, hasAnchor)
}

// Offsets returns how many offsets describe one match: a beginning and an end for
// the whole match and for each group.
func (re *Regexp) Offsets() int { return 2 * (re.groups + 1) }

// AppendStringMatches appends the offsets of the first n matches in text to dst,
// or of all matches if n is negative. They are those that regexp's
// FindAllStringSubmatchIndex returns, one match after the other. It does not
// allocate if dst has room for [Regexp.Offsets] elements for each search,
// including one that fails.
func (re *Regexp) AppendStringMatches(dst []int, text string, n int) []int {
	// Most expressions are anchored, so call match directly for them. On a short path, going
	// through appendMatches, find and attempt would take a good part of the time.
	end := len(dst) + re.Offsets()
	needsOneAttempt := re.anchored && !re.hasOptional && re.start != nil
	if needsOneAttempt && n != 0 && end <= cap(dst) {
		var s search[string] // a composite literal would be copied
		s.text, s.offsets, s.fuel = text, dst[len(dst):end], quickChoices
		switch s.match(re.start, 0) {
		case matched:
			s.offsets[0] = 0
			return dst[:end]
		case failed:
			return dst
		}
	} else if re.prefix != "" {
		if out, ok := re.appendPrefixed(dst, text, n); ok {
			return out
		}
	}
	if out, ok := appendMatches(re, dst, text, n, nil); ok {
		return out
	}
	return append(dst, slices.Concat(re.fallback().FindAllStringSubmatchIndex(text, n)...)...)
}

// appendPrefixed is a faster appendMatches for an expression that begins with a
// literal. It reports false if it runs out of fuel, or of room in dst.
func (re *Regexp) appendPrefixed(dst []int, text string, n int) ([]int, bool) {
	var s search[string]
	s.text, s.fuel = text, quickChoices
	for pos := 0; n != 0 && len(text)-pos >= re.minLen; s.fuel-- {
		skipped := strings.Index(text[pos:], re.prefix)
		if skipped < 0 {
			break
		}
		end := len(dst) + re.Offsets()
		if end > cap(dst) || s.fuel <= 0 {
			return nil, false
		}
		pos += skipped
		s.offsets = dst[len(dst):end]
		switch s.match(re.start.next, pos+len(re.prefix)) {
		case matched:
			s.offsets[0] = pos
			dst, pos, n = dst[:end], s.offsets[1], n-1
		case failed:
			pos++
		case gaveUp:
			return nil, false
		}
	}
	return dst, true
}

// appendMatches reports false if package regexp has to take over, or if m, which may be nil, runs out.
func appendMatches[T input](re *Regexp, dst []int, text T, n int, m *meter) ([]int, bool) {
	s := search[T]{text: text}
	for from, lastEnd := 0, -1; n != 0 && from <= len(text); {
		limit, mayBegin := m.limitOfSearch()
		if !mayBegin {
			return dst, false
		}
		dst = slices.Grow(dst, re.Offsets()) // the caller keeps this room, even if no match is stored in it
		longer := dst[:len(dst)+re.Offsets()]
		s.offsets, s.work, s.surcharge, s.limit = longer[len(dst):], 0, 0, limit
		result := s.find(re, from)
		m.add(s.spent())
		if result != matched {
			return dst, result == failed && !s.isOver()
		}
		end := s.offsets[1]
		if end != lastEnd { // an empty match directly after another does not count
			dst = longer
			n--
			isPaid := m.addMatch()
			if !isPaid {
				return dst, false
			}
		}
		if n == 0 || re.anchored {
			break
		}
		lastEnd = end
		if end > from {
			from = end
		} else {
			_, width := decode(text, from)
			from += max(width, 1)
		}
	}
	return dst, true
}
