// Package automata runs regular expressions on short texts, such as paths. It gives the same results as
// package regexp, several times as fast and without allocating.
//
// A [Regexp] is a backtracking matcher that can count its work and stop at a limit; see search.go. A [Filter]
// selects the few of many expressions that are worth running, and a [Budget] bounds what they cost together.
//
// There are three ways to run an expression:
//
//   - [Budget.AppendMatches] returns the offsets of matches, and charges a request for the search.
//   - [Match] only reports whether there is a match, and returns the cost for the caller to charge.
//   - [Regexp.AppendStringMatches] has no limit, and is for a search that is known to be cheap or is paid for.
//
// Package regexp takes over, and may allocate, if a search has no limit and its text or expression is too large.
// With the default regex.Limits, that never happens to a search whose worst case fits regex.Limits.Budget.
package automata

import (
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/match/regex"
)

const (
	// A search makes a fast "first attempt" by recursion, which could take exponential time. Beyond these limits
	// it gives up. A second attempt then records the states that it visits, which keeps its time linear.
	firstAttemptChoices  = 64  // a "choice" is one of several ways to go on, such as a branch of ab|cd
	firstAttemptCaptures = 128 // how many offsets of groups such as (a)? it may have to undo at once

	// Beyond these limits a search is "too large" for a Regexp; see the package comment.
	maxStates       = 1 << 18 // Regexp.choicePoints × positions in the text, in a search without a limit
	maxInstructions = 1 << 15 // the largest Regexp.size
	maxGroups       = 1 << 14 // so that inst.slot fits; a group under {0} takes no instruction
)

// A Regexp is a compiled regular expression. It is immutable and safe for concurrent use.
type Regexp struct {
	start        *inst  // the first instruction; nil if the expression is too large
	anchored     bool   // every match begins at the beginning of the text
	hasOptional  bool   // a match may skip a group, or pass it more than once
	prefix       string // the literal with which every match begins, if appendPrefixed can do the search
	minLen       int    // no match has fewer bytes; set with prefix
	groups       int
	size         int // the instructions that package regexp compiles it to
	choicePoints int // the number of instructions that can backtrack
	joins        int // the number of opJoin instructions; see joins.go

	// Few expressions ever need standard or filter, so these are made from expr on first use.
	expr       string
	standard   lazy[*regexp.Regexp]
	filter     lazy[*Filter] // nil if the expression has no ^
	mostStates int           // FilterBuilder.MostStates for that filter
}

// A lazy is a value that is built from an expression on first use.
type lazy[T any] struct {
	once  sync.Once
	value T
}

func (l *lazy[T]) get(build func(expr string) T, expr string) T {
	l.once.Do(func() { l.value = build(expr) })
	return l.value
}

// Compile compiles an expression. It accepts what regexp.Compile accepts, and returns the same errors.
func Compile(expr string) (*Regexp, error) { return CompileCached(expr, nil) }

// CompileCached is like Compile, but takes the parsed expression from cache, which may be nil.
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
	if len(prog.Inst) <= maxInstructions && re.groups <= maxGroups {
		re.translate(tree, prog)
	}
	return re, nil
}

func (re *Regexp) fallback() *regexp.Regexp { return re.standard.get(newFallback, re.expr) }

func newFallback(expr string) *regexp.Regexp { return regexp.MustCompile(regex.Prefolded(expr)) }

// RulesOut reports whether re is anchored with ^, and a [Filter] shows that it cannot match path.
// steps bounds the work and is reduced by it, as [Pass.Steps] is. If the steps run out, the result is false.
func (re *Regexp) RulesOut(path string, steps *int) bool {
	f := re.filter.get(re.newAnchoredFilter, re.expr)
	return f != nil && f.rulesOut(path, false, steps)
}

func (re *Regexp) newAnchoredFilter(expr string) *Filter {
	tree, err := regex.ParseTree(expr)
	if err != nil || !hasAnchor(tree) {
		return nil
	}
	b := FilterBuilder{MostStates: re.mostStates}
	b.addTree(expr, tree, nil)
	return b.Filter()
}

func hasAnchor(re *syntax.Regexp) bool {
	return re.Op == syntax.OpBeginText || slices.ContainsFunc(re.Sub, hasAnchor)
}

// Offsets returns how many offsets describe one match: a beginning and an end for
// the whole match and for each group.
func (re *Regexp) Offsets() int { return 2 * (re.groups + 1) }

// AppendStringMatches appends the offsets of the first n matches in text to dst, or of all matches if n is
// negative. They are those that regexp's FindAllStringSubmatchIndex returns, one match after the other. It does
// not allocate if dst has room for [Regexp.Offsets] elements for each search, including one that fails.
func (re *Regexp) AppendStringMatches(dst []int, text string, n int) []int {
	// The first shortcut is for an expression such as ^/a/([^/]+)$, as most are. It can match only at position 0,
	// and the calls that lead from appendMatches to search.match would take a good part of its time.
	end := len(dst) + re.Offsets()
	needsOneAttempt := re.anchored && !re.hasOptional && re.start != nil
	if needsOneAttempt && n != 0 && end <= cap(dst) {
		var s search[string] // a composite literal would be copied
		s.text, s.offsets, s.choicesLeft = text, dst[len(dst):end], firstAttemptChoices
		switch s.match(re.start, 0) {
		case matched:
			s.offsets[0] = 0
			return dst[:end]
		case failed:
			return dst
		}
	} else if re.prefix != "" { // the second shortcut, for an expression such as /a/([^/]+)
		if out, ok := re.appendPrefixed(dst, text, n); ok {
			return out
		}
	}
	// No shortcut applies, or it has given up. Start afresh, and turn to package regexp as the last resort.
	if out, ok := appendMatches(re, dst, text, n, nil); ok {
		return out
	}
	return append(dst, slices.Concat(re.fallback().FindAllStringSubmatchIndex(text, n)...)...)
}

// appendPrefixed is a faster appendMatches that skips to each place at which text has re.prefix. It makes only
// a first attempt, with one choice for each such place. It reports false if it runs out of choices or of room.
func (re *Regexp) appendPrefixed(dst []int, text string, n int) ([]int, bool) {
	var s search[string]
	s.text, s.choicesLeft = text, firstAttemptChoices
	for pos := 0; n != 0 && len(text)-pos >= re.minLen; s.choicesLeft-- {
		skipped := strings.Index(text[pos:], re.prefix)
		if skipped < 0 {
			break
		}
		end := len(dst) + re.Offsets()
		if end > cap(dst) || s.choicesLeft <= 0 {
			return nil, false
		}
		pos += skipped
		s.offsets = dst[len(dst):end]
		switch s.match(re.start.next, pos+len(re.prefix)) { // re.start would only compare the prefix again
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

// appendMatches appends the first n matches of any expression, and counts the work in m, which may be nil.
// It reports false if m reaches its limit, or if the search is too large for a Regexp.
func appendMatches[T input](re *Regexp, dst []int, text T, n int, m *meter) ([]int, bool) {
	s := search[T]{text: text}
	for from, lastEnd := 0, -1; n != 0 && from <= len(text); {
		// Search once, beginning at from. The offsets are written to the spare room behind dst.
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
			// Step over one character, or the same empty match would be found again.
			_, width := decode(text, from)
			from += max(width, 1)
		}
	}
	return dst, true
}
