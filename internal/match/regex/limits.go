package regex

// How long a configured expression may be, and what it may cost.
//
// Expressions may come from tenants, and paths come from clients, so both loading and matching are bounded.
// A Pricer refuses an expression that is too large, and gives any other a Price. The Price tells package
// automata up to which length of a path a search is "covered": even if every instruction runs at every byte,
// the search fits Limits.Budget, and so it needs no limit while it runs.
//
// An expression is "small" up to small.Instructions. A larger one, such as a{1000}, is accepted up to
// Limits.Instructions, but its price is raised, so that fewer paths are covered. All expressions of a Pricer also
// share a budget for loading; see budget.go. A user who sets Limits.Instructions, even to its default, wants large
// expressions, and gets neither precaution.

import (
	"errors"
	"fmt"
	"math"
	"regexp/syntax"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/internal/faults/quoted"
)

// Limits has the same fields as rewrite.RegexpLimits, so that either type converts to the other.
type Limits struct {
	PatternBytes int // length of an expression
	Instructions int // size of the compiled expression
	Budget       int // units for matching it against one text; a unit is about the time of one instruction
}

// The documentation of rewrite.RegexpLimits repeats these numbers, and has to be kept in step.
var defaults = Limits{PatternBytes: 4096, Instructions: 4096, Budget: 1 << 18}

// small has the sizes of a small expression. OrSmall makes them the limits, for expressions of many tenants.
var small = Limits{PatternBytes: 512, Instructions: 200}

// OrSmall returns l with the small default for PatternBytes and Instructions, where they are 0 or less.
func (l Limits) OrSmall() Limits {
	if l.PatternBytes <= 0 {
		l.PatternBytes = small.PatternBytes
	}
	if l.Instructions <= 0 {
		l.Instructions = small.Instructions
	}
	return l
}

// OrDefaults returns l with the default of each field that is 0 or less.
func (l Limits) OrDefaults() Limits {
	if l.PatternBytes <= 0 {
		l.PatternBytes = defaults.PatternBytes
	}
	if l.Instructions <= 0 {
		l.Instructions = defaults.Instructions
	}
	if l.Budget <= 0 {
		l.Budget = defaults.Budget
	}
	return l
}

// A Pricer applies Limits to the expressions of one program, list or table.
type Pricer struct {
	Limits
	Untrusted bool   // the budget for loading is fixed, and Limits.Instructions does not lift it
	Cache     *Cache // may be nil

	spent      int64 // of that budget, less what the expressions have earned
	text       int64 // what CountRule has counted
	hasRefused bool
}

// Parse parses an expression that is not too long or too costly, as if it began with (?i) if
// fold is set. A syntax error wraps a *syntax.Error.
func (p *Pricer) Parse(text string, fold bool) (*Expr, error) {
	if most := p.OrDefaults().PatternBytes; len(text) > most {
		return nil, p.raisable("PatternBytes", "%s is %d bytes long: at most %d; write a shorter expression", quote(text), len(text), most)
	}
	p.earn(text)
	err := p.charge(text, parseCost(text, fold))
	if err != nil {
		return nil, err
	}
	flags := syntax.Perl
	if fold {
		flags |= syntax.FoldCase
	}
	e, err := p.Cache.parse(text, flags)
	if err == nil {
		return e, nil
	}
	remedy := "write a regular expression of Go's package regexp"
	if fault, ok := errors.AsType[*syntax.Error](err); ok {
		shorten(fault)
		if fault.Code == syntax.ErrInvalidRepeatSize {
			remedy += ", in which counts ascend, and nested ones multiply to at most 1,000"
		}
	}
	return nil, fmt.Errorf("%s: %w: %s", quote(text), err, remedy)
}

// A Price says what matching an expression may cost.
type Price struct {
	Instructions int
	Budget       int // Limits.Budget
	// PerByte is the units that a byte of the text is assumed to cost at worst, normally one for each
	// instruction. It is an estimate, as a search may run an instruction several times. If IsLarge is true, it
	// grows with the square of the size, so that searches get a limit sooner.
	PerByte int
	// CoveredBytes is about Budget divided by PerByte. One search in a shorter text is covered, and so are n
	// searches if n × (bytes of the text + 1) does not exceed it.
	CoveredBytes int
}

// IsLarge reports whether the expression is priced above its size, so that even a short text may not be
// covered. That holds for an expression that is not small, but never if Limits.Instructions is set.
func (p *Price) IsLarge() bool { return p.PerByte > p.Instructions }

// LongPathBytes returns the length from which it pays to try to rule a path out before the expression runs.
// That is normally CoveredBytes. For a large expression, CoveredBytes can be so low that ordinary paths would
// count as long, so the result is that of the largest small expression instead.
func (p *Price) LongPathBytes() int {
	if p.IsLarge() {
		return p.Budget / small.Instructions
	}
	return p.CoveredBytes
}

// countedExcess is how many instructions beyond the limit are still counted exactly, so that the error
// shows how far to raise the limit.
const countedExcess = 4096

// Price returns the price of e, or an error if it is too large. anchors is how many of ^ and $ the caller
// will put around e, each of which takes an instruction.
func (p *Pricer) Price(e *Expr, anchors int) (Price, error) {
	return p.priceWithin(p.Limits, e, anchors)
}

// priceWithin is Price with other limits for the one expression.
func (p *Pricer) priceWithin(l Limits, e *Expr, anchors int) (Price, error) {
	const tooLarge = "%s compiles to %d instructions%s: at most %d; write a simpler expression or smaller repeats, such as + for {1,255}"
	wantsLarge := l.Instructions > 0
	l = l.OrDefaults()
	text, counting := e.text, ""
	if e.written != nil {
		text, counting = e.written.text, ", with three for each byte that a path has as an escape"
		if l.Instructions == small.Instructions && e.written.fits(small.Instructions-anchors) {
			l.Instructions *= roomForEscapes
		}
	}
	// Counting exactly expands the repeats, which takes memory, so a lower bound refuses huge ones first.
	if least := leastInstructions(e.tree); least-l.Instructions > countedExcess {
		return Price{}, p.raisable("Instructions", tooLarge, quote(text), least, " or more"+counting, l.Instructions)
	}
	own := e.Instructions()    // without the anchors
	err := p.charge(text, own) // even if e is too large, since counting them has been work
	if err != nil {
		return Price{}, err
	}
	n := own + anchors
	if n > l.Instructions {
		return Price{}, p.raisable("Instructions", tooLarge, quote(text), n, counting, l.Instructions)
	}
	if n <= small.Instructions || wantsLarge {
		return Price{Instructions: own, Budget: l.Budget, PerByte: own, CoveredBytes: l.Budget / n}, nil
	}
	perByte := n * n / small.Instructions // at five times the small size, each instruction counts five times
	return Price{Instructions: own, Budget: l.Budget, PerByte: perByte, CoveredBytes: l.Budget / perByte}, nil
}

// roomForEscapes is how many times the size of a small expression may grow by [Expr.Escaped]. Without that room,
// an everyday path such as /([\w\s]{1,64}), or a few words in Japanese, would be too large for a manifest.
const roomForEscapes = 4

// fits reports whether e has at most the given number of instructions.
func (e *Expr) fits(most int) bool {
	return leastInstructions(e.tree) <= most && e.Instructions() <= most
}

// PriceEscaped is Price for an expression that is matched against paths. It also returns [Expr.Escaped].
func (p *Pricer) PriceEscaped(e *Expr) (escaped *Expr, price Price, err error) {
	escaped, err = p.derive(e, e.escapedText())
	if err == nil {
		price, err = p.Price(escaped, 0)
	}
	return escaped, price, err
}

// ForPaths is [Expr.ForPaths] within the budget for loading.
func (p *Pricer) ForPaths(e *Expr) (*Expr, error) {
	escaped, err := p.derive(e, e.escapedText())
	if err != nil {
		return escaped, err
	}
	return e.inEitherCase(escaped)
}

// roomInQueries is how many times the limit an expression may reach by the escapes of a query. The limit itself
// holds for what is written, because stored rules have been checked against that.
const roomInQueries = 16

// PriceForQueries is Price for an expression that is matched against queries. It also returns the expression
// that does so; see Expr.queryText.
func (p *Pricer) PriceForQueries(e *Expr) (spelled *Expr, price Price, err error) {
	price, err = p.Price(e, 0)
	if err != nil {
		return e, price, err
	}
	spelled, err = p.derive(e, e.queryText())
	if err == nil && spelled != e {
		roomy := p.OrDefaults()
		roomy.Instructions = min(roomy.Instructions, math.MaxInt32/roomInQueries) * roomInQueries
		price, err = p.priceWithin(roomy, spelled, 0)
	}
	return spelled, price, err
}

// raisable returns the error for a limit that an option raises.
func (p *Pricer) raisable(option, format string, args ...any) error {
	err := cause.Unsupportedf(format, args...)
	if p.Untrusted { // their author cannot set options
		return err
	}
	return &cause.InGo{Err: err, Remedy: "raise Options.Regexp." + option}
}

// mostQuoted is how many bytes of an expression an error repeats.
const mostQuoted = 128

func quote(s string) string { return quoted.Text(s, mostQuoted) }

func shorten(fault *syntax.Error) {
	if len(fault.Expr) > mostQuoted {
		fault.Expr = quoted.Beginning(fault.Expr, mostQuoted) + "..."
	}
}
