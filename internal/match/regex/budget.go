package regex

// The budget for loading the expressions of one program, list or table.
//
// Its unit is the instruction, of which each takes about a microsecond and 300 bytes to load. An expression pays
// for its instructions, and for the work of parsing it. Package syntax cannot be stopped, so that work is
// estimated from the text, and charged before it begins.

import (
	"fmt"
	"strings"

	"github.com/readdress/readdress/internal/faults/cause"
)

// The documentation of rewrite.RegexpLimits repeats these numbers.
const (
	loadBudget = 650_000
	// earnedPerByte is added to the budget for each byte of an expression. Ordinary expressions earn more than
	// they cost, so a list of them can have any length.
	earnedPerByte = 16
)

// earn adds the bytes of an expression to the budget. Untrusted ones earn nothing.
func (p *Pricer) earn(text string) {
	if !p.Untrusted {
		p.spent -= earnedPerByte * int64(len(text))
	}
}

// charge takes cost from the budget, or returns an error that quotes the written expression.
func (p *Pricer) charge(written string, cost int) error {
	isLifted := p.Instructions > 0 && !p.Untrusted
	p.spent += int64(cost)
	if isLifted || p.spent <= loadBudget {
		return nil
	}
	// A table goes on without the refused route. From here on, it takes the expressions that pay for themselves.
	p.spent = loadBudget
	p.hasRefused = true
	const tooCostly = "%s is too costly to load, together with the expressions before it: the limit is %d,000 instructions%s; " +
		`write fewer expressions, or simpler ones: counted repeats such as {1,255}, classes such as \pL, letters beyond ASCII ` +
		"under (?i), and groups inside each other cost the most"
	if p.Untrusted {
		return cause.Unsupportedf(tooCostly, quote(written), loadBudget/1000, "")
	}
	earnings := fmt.Sprintf(", and %d more for each of their bytes", earnedPerByte)
	err := cause.Unsupportedf(tooCostly, quote(written), loadBudget/1000, earnings)
	return &cause.InGo{Err: err, Remedy: "set Options.Regexp.Instructions, which lifts this limit"}
}

// HasRefused reports whether an expression or a rule has exceeded a limit that all of them share. A caller that
// needs all of them stops then.
func (p *Pricer) HasRefused() bool { return p.hasRefused }

// bytesPerUnit prices the length of an expression that has grown by its escapes, which can make it a hundred times as long.
const bytesPerUnit = 4

// derive charges for a text that has been made from that of e, and then parses it.
func (p *Pricer) derive(e *Expr, text string) (*Expr, error) {
	matched := text
	if strings.Contains(text, "%") {
		matched, _ = eitherCase(text) // which Expr.ForPaths will parse
	}
	if written := e.writtenText(); matched != written {
		err := p.charge(written, len(matched)/bytesPerUnit+parseCost(matched, false))
		if err != nil {
			return e, err
		}
	}
	return e.derived(text)
}
