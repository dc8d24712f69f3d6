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
	Budget       int // instructions × (bytes of the text + 1) × searches
}

// The defaults. Rewrite's doc comments have the numbers too.
var defaults = Limits{PatternBytes: 512, Instructions: 200, Budget: 1 << 18}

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
func (l Limits) Parse(text string, fold bool) (*Expr, error) {
	if most := l.OrDefaults().PatternBytes; len(text) > most {
		return nil, cause.Unsupportedf("%s is %d bytes long: at most %d; write a shorter expression%s",
			quote(text), len(text), most, setBy("PatternBytes", most != defaults.PatternBytes))
	}
	flags := syntax.Perl
	if fold {
		flags |= syntax.FoldCase
	}
	e, err := parse(text, flags)
	if err == nil {
		return e, nil
	}
	if fault, ok := errors.AsType[*syntax.Error](err); ok && len(fault.Expr) > mostQuoted {
		fault.Expr = quoted.Beginning(fault.Expr, mostQuoted) + "..."
	}
	return nil, fmt.Errorf("%s: %w: write a regular expression of Go's package regexp", quote(text), err)
}

// Allowance returns the searches × (bytes of the text + 1) that the budget allows
// for e with so many anchors around it, or an error if e is too complex.
func (l Limits) Allowance(e *Expr, anchors int) (int, error) {
	l = l.OrDefaults()
	n := e.Instructions() + anchors
	if n > l.Instructions {
		return 0, cause.Unsupportedf("%s compiles to %d instructions: at most %d, because each costs time for every byte; "+
			"write a simpler expression or smaller repeats%s", quote(e.text), n, l.Instructions, setBy("Instructions", l.Instructions != defaults.Instructions))
	}
	return l.Budget / n, nil
}

// Instructions returns the size of the program that package regexp compiles e to.
func (e *Expr) Instructions() int {
	n, _ := instructions(e.tree.Simplify())
	return n + 2 // every program has one instruction to fail and one to match
}

// ParseRaisable is Parse and Allowance for a Go program, whose errors always name the option that
// raises a limit.
func (l Limits) ParseRaisable(text string, fold bool) (e *Expr, allowance int, err error) {
	l = l.OrDefaults()
	e, err = l.Parse(text, fold)
	switch {
	case err != nil && len(text) > l.PatternBytes && l.PatternBytes == defaults.PatternBytes:
		return nil, 0, &cause.InGo{Err: err, Remedy: "raise Options.Regexp.PatternBytes"}
	case err != nil:
		return nil, 0, err
	}
	allowance, err = l.Allowance(e, 0)
	switch {
	case err != nil && l.Instructions == defaults.Instructions:
		return nil, 0, &cause.InGo{Err: err, Remedy: "raise Options.Regexp.Instructions"}
	case err != nil:
		return nil, 0, err
	}
	return e, allowance, nil
}

// setBy names the option behind a limit that the program has changed. Whoever meets
// a default is more likely the author of a manifest, who has no such option.
func setBy(field string, changed bool) string {
	if !changed {
		return ""
	}
	return " (Options.Regexp." + field + ")"
}

// instructions counts what syntax.Compile would make of a simplified node, and
// reports whether the node can match the empty text.
func instructions(re *syntax.Regexp) (n int, empty bool) {
	all, some := true, false // of the children can
	for _, sub := range re.Sub {
		size, empty := instructions(sub)
		n, all, some = n+size, all && empty, some || empty
	}
	switch re.Op {
	case syntax.OpNoMatch:
		return 0, false
	case syntax.OpLiteral:
		return len(re.Rune), false
	case syntax.OpCharClass, syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		return 1, false
	case syntax.OpConcat:
		return n, all
	case syntax.OpAlternate:
		return n + len(re.Sub) - 1, some
	case syntax.OpCapture:
		return n + 2, all
	case syntax.OpPlus:
		return n + 1, all
	case syntax.OpStar:
		if all { // compiled as (x+)?
			n++
		}
	}
	return n + 1, true
}

// mostQuoted is how many bytes of an expression an error repeats.
const mostQuoted = 128

func quote(s string) string { return quoted.Text(s, mostQuoted) }
