package regex

// How long a configured expression may be, and what it may cost.

import (
	"errors"
	"fmt"
	"regexp/syntax"

	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/internal/quoted"
)

// Limits are those of rewrite.RegexpLimits, which can be converted.
type Limits struct {
	PatternBytes int // length of an expression
	Instructions int // of the compiled one
	Budget       int // the work of matching it against one text, in about the time of one instruction
}

// The defaults. Rewrite's doc comments have the numbers too.
var defaults = Limits{PatternBytes: 4096, Instructions: 4096, Budget: 1 << 18}

// small has the default sizes for those who compile the expressions of many tenants.
var small = Limits{PatternBytes: 512, Instructions: 200}

// maxGrowth bounds what counted repeats add to all expressions of a program, list or table. An
// expression has grown by the instructions that it has beyond both a small one and twice its bytes.
// Below that bound, the growth has to be in proportion to the text of the expressions.
//
// This is no budget for loading: it counts neither small expressions nor the work of parsing classes.
const (
	maxGrowth     = 500_000
	freeGrowth    = 16_384
	growthPerByte = 32
)

// OrSmall returns l with a small size for each that is 0 or less.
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

// Parse parses an expression that is not too long, as if it began with (?i) if
// fold is set. A syntax error wraps a *syntax.Error.
func (l Limits) Parse(text string, fold bool) (*Expr, error) { return l.parse(text, fold, nil) }

func (l Limits) parse(text string, fold bool, cache *Cache) (*Expr, error) {
	if most := l.OrDefaults().PatternBytes; len(text) > most {
		return nil, raisable("PatternBytes", "%s is %d bytes long: at most %d; write a shorter expression", quote(text), len(text), most)
	}
	flags := syntax.Perl
	if fold {
		flags |= syntax.FoldCase
	}
	e, err := cache.parse(text, flags)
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
	// PerByte is what a byte of the text is taken to cost at worst, when every instruction runs at it. A
	// search may run some of them several times, above all in a short text. So that large expressions
	// are watched sooner, it grows with the square of their size, unless the caller has set that.
	PerByte int
	// CoveredBytes is for how many searches × (bytes of the text + 1) the Budget covers that. Within
	// it, nobody has to count.
	CoveredBytes int
}

// IsLarge reports whether the expression is beyond a small one, so that even a short text may need counting.
func (p *Price) IsLarge() bool { return p.PerByte > p.Instructions }

// LongPathBytes returns the length from which on it pays to rule out a match before running the expression.
func (p *Price) LongPathBytes() int {
	if p.IsLarge() {
		return p.Budget / small.Instructions
	}
	return p.CoveredBytes
}

// A Pricer applies Limits to the expressions of one program, list or table.
type Pricer struct {
	Limits
	Cache        *Cache // may be nil
	grown, bytes int    // of the expressions so far; see maxGrowth
}

// Parse is Limits.Parse with the Cache of p.
func (p *Pricer) Parse(text string, fold bool) (*Expr, error) { return p.parse(text, fold, p.Cache) }

// countedExcess is how many instructions beyond the limit are still counted exactly, so that the error
// shows how far to raise the limit.
const countedExcess = 4096

// Price returns the price of e with so many anchors around it, or an error if it is too large.
func (p *Pricer) Price(e *Expr, anchors int) (Price, error) {
	const tooLarge = "%s compiles to %d instructions%s: at most %d; write a simpler expression or smaller repeats, such as + for {1,255}"
	l := p.OrDefaults()
	p.bytes += len(e.text)
	if least := leastInstructions(e.tree); least-l.Instructions > countedExcess {
		return Price{}, raisable("Instructions", tooLarge, quote(e.text), least, " or more", l.Instructions)
	}
	own := e.Instructions()
	n := own + anchors
	if n > l.Instructions {
		return Price{}, raisable("Instructions", tooLarge, quote(e.text), n, "", l.Instructions)
	}
	if n <= small.Instructions || p.Instructions > 0 {
		return Price{Instructions: own, Budget: l.Budget, PerByte: own, CoveredBytes: l.Budget / n}, nil
	}
	grown := p.grown + max(n-max(small.Instructions, 2*len(e.text)), 0)
	most := min(freeGrowth+growthPerByte*min(p.bytes, maxGrowth), maxGrowth)
	if grown > most {
		err := cause.Unsupportedf("%s has counted repeats, which with those before it add over %d instructions: write + in place of {1,n}",
			quote(e.text), most)
		return Price{}, &cause.InGo{Err: err, Remedy: "set Options.Regexp.Instructions, which lifts this limit"}
	}
	p.grown = grown
	perByte := n * n / small.Instructions
	return Price{Instructions: own, Budget: l.Budget, PerByte: perByte, CoveredBytes: l.Budget / perByte}, nil
}

// raisable returns the error for a limit that an option raises.
func raisable(option, format string, args ...any) error {
	return &cause.InGo{Err: cause.Unsupportedf(format, args...), Remedy: "raise Options.Regexp." + option}
}

// mostQuoted is how many bytes of an expression an error repeats.
const mostQuoted = 128

func quote(s string) string { return quoted.Text(s, mostQuoted) }

// shorten cuts the expression that fault repeats.
func shorten(fault *syntax.Error) {
	if len(fault.Expr) > mostQuoted {
		fault.Expr = quoted.Beginning(fault.Expr, mostQuoted) + "..."
	}
}
