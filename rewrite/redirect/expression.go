package redirect

// Expressions, in the form that package automata runs.

import (
	"fmt"

	"github.com/readdress/readdress/internal/match/automata"
	"github.com/readdress/readdress/internal/match/regex"
)

// An expression is a compiled regular expression, which all rules with the same text share.
type expression struct {
	automata.Priced
	source  string // for a path or a query, changed to match escapes
	written string // only for a query or a header
	uses    int32  // by the rules of the list
	mayCut  bool   // a target may separate the characters of an escape that it captures

	// writtenSize is the instructions of a Query before its escapes were added, or 0. A stored list was charged that.
	writtenSize int
}

// A subject is the part of a request that an expression is matched against.
type subject struct {
	isVerbatim   bool   // escapes such as %61 are not decoded
	ifEmpty      string // why the empty expression is a mistake, with the remedy; or "" if it is none
	ifLookaround string // the remedy for a negative lookaround
	ifNegated    string // the remedy for a leading "!", unless the subject is the path
}

const matchesEveryValue = `matches every value, even that of a missing header: write "." for any value, or ^$ for none`

var (
	ofPath   = &subject{ifLookaround: "remove it, and write the paths that it excludes in Unless"}
	ofUnless = &subject{
		ifEmpty: "matches every path, so the rule would never apply: write the paths to exempt, or remove it if there are none",
		ifLookaround: "two negations cancel, so in place of the Unless ^/(?!old), narrow Path to those of its paths that begin with /old; " +
			"^/a/(?!old) needs two rules, one narrowed to /a/old, and one with the Unless ^/a/",
	}
	ofQuery = &subject{
		isVerbatim:   true,
		ifEmpty:      "matches every query: write ^$ for a request without one, or remove it if any will do",
		ifLookaround: "remove it, and answer the queries that it excludes with an earlier rule",
		ifNegated:    `move it to an earlier rule without the "!", which answers the queries that it excludes`,
	}
	ofHeader = &subject{
		isVerbatim:   true,
		ifEmpty:      matchesEveryValue,
		ifLookaround: "remove it, and write the values that it excludes in UnlessHeaders",
		ifNegated:    `move it to UnlessHeaders without the "!"`,
	}
	ofUnlessHeader = &subject{
		isVerbatim: true,
		ifEmpty:    matchesEveryValue,
		ifLookaround: "two negations cancel, so ^(?!staff) becomes ^staff in Headers; " +
			"^a(?!b) needs two rules, one with ^ab in Headers, and one with ^a in UnlessHeaders",
		ifNegated: `move it to Headers without the "!" if the rule is only for such values, or just drop the "!" to exempt them`,
	}
)

// anyOpening rules nothing out. The openings of an expression would be compared with decoded text.
var anyOpening = &regex.Openings{List: []regex.Opening{{}}}

func newExpression(parsed *regex.Expr, pricer *regex.Pricer, of *subject, s spellings) (*expression, error) {
	if of.isVerbatim {
		e := &expression{Openings: anyOpening, written: parsed.String(), mayCut: parsed.NamesPartOfEscape()}
		var err error
		if of == ofQuery {
			written := parsed
			parsed, e.Price, err = pricer.PriceForQueries(written)
			if err == nil && parsed != written {
				e.writtenSize = written.Instructions()
			}
		} else {
			e.Price, err = pricer.Price(parsed, 0)
		}
		e.source = parsed.String()
		return e, err
	}
	spelled, err := parsed, error(nil)
	if s == bothSpellings {
		spelled, err = parsed.InBothSpellings()
	}
	if err != nil {
		return nil, err
	}
	escaped, price, err := pricer.PriceEscaped(spelled)
	if err != nil {
		return nil, err
	}
	matched, _ := escaped.ForPaths() // an escape that never matches is for Lint to report
	return &expression{
		Openings: matched.Openings(false), Price: price,
		source: matched.String(),
		mayCut: parsed.NamesPartOfEscape(),
	}, nil
}

// compile builds e, unless a filter or another rule has done so.
func (e *expression) compile(cache *regex.Cache) (err error) {
	if e.Regexp == nil {
		e.Regexp, err = automata.CompileCached(e.source, cache)
	}
	return explainCompilation(err)
}

func explainCompilation(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("does not compile: %w: write a simpler expression", err)
}

// An expressionSet has a filter that finds the few of its expressions that may match a text.
type expressionSet struct {
	list   []*expression
	filter *automata.Filter
}

// compile builds the filter and the expressions. If one fails, it returns that one's index.
func (s *expressionSet) compile(repeats automata.Repeats, pricer *regex.Pricer) (offender int, err error) {
	b := automata.FilterBuilder{Repeats: repeats, Cache: pricer.Cache}
	if pricer.Untrusted {
		b.MostStates = automata.FewStates
	}
	for i, e := range s.list {
		err := b.Compile(&e.Priced, e.source)
		if err != nil {
			return i, explainCompilation(err)
		}
	}
	s.filter = b.Filter()
	return 0, nil
}

// shortPath is the length below which running two expressions takes less time than ruling them out.
const shortPath = 128

// try calls run for each of the first n expressions that may match path, until that returns true.
func (s *expressionSet) try(path string, n int, budget *automata.Budget, run func(index int, v automata.Verdict) (isDone bool)) {
	if len(path) < shortPath {
		isDone := s.tryQuickly(path, n, budget, run)
		if isDone {
			return
		}
	}
	budget.Select(s.filter, path, &automata.Pass{Before: n, Thorough: true}, run)
}

// tryQuickly is try for a path whose beginning leaves at most two candidates. It reports false if
// there are more, or if one might exceed the budget, which a thorough pass may still rule out.
func (s *expressionSet) tryQuickly(path string, n int, budget *automata.Budget, run func(index int, v automata.Verdict) bool) bool {
	a, b, areKnown := s.filter.Quick(path)
	if !areKnown {
		return false
	}
	for _, i := range [...]int{min(a, b), max(a, b)} {
		if i < 0 || i >= n {
			continue
		}
		if !budget.Covers(&s.list[i].Priced, path) {
			return false
		}
		isDone := run(i, automata.Pay)
		if isDone {
			break
		}
	}
	return true
}
