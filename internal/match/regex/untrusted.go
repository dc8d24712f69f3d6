package regex

// What a Pricer counts only for untrusted rules. A file in YAML can repeat text through aliases, so its size
// says little about that of its rules.

import "github.com/readdress/readdress/internal/faults/cause"

// The limit on the text of the rules. The documentation of rewrite.Options repeats these numbers.
const (
	maxUntrustedText = 1 << 20
	textOfARule      = 32 // so that rules without text are limited too
)

// Lint may work longer on longer rules. Of untrusted ones, only UntrustedLintBytes count for that, so that its time
// has a fixed limit. Ordinary rules need far less than they earn, and this is enough for 15,000 redirects.
const UntrustedLintBytes = 64 << 10

var errTooMuchText = cause.Unsupportedf("the rules up to this one are too long: the limit is %d MiB, in which each rule counts %d bytes "+
	"more than its text; write fewer or shorter rules", maxUntrustedText>>20, textOfARule)

// CountRule adds up the texts of untrusted rules, and returns an error for the rule that passes their limit.
func (p *Pricer) CountRule(texts ...string) error {
	if !p.Untrusted {
		return nil
	}
	p.text += textOfARule
	for _, text := range texts {
		p.text += int64(len(text))
	}
	if p.text <= maxUntrustedText {
		return nil
	}
	p.hasRefused = true
	return errTooMuchText
}

// Reuse takes the place of Parse and Price for a further use of an expression, which is compiled only once. An
// untrusted one pays again, because it can be parsed for the filter of each of thousands of hosts.
func (p *Pricer) Reuse(e *Expr, price Price) error {
	p.earn(e.text)
	if !p.Untrusted {
		return nil
	}
	return p.charge(e.text, parseCost(e.text, false)+price.Instructions)
}
