package inspect

// This file has what package redirect exchanges with package rewrite.

import (
	"github.com/readdress/readdress/internal/automata"
	"github.com/readdress/readdress/internal/hostname"
	"github.com/readdress/readdress/internal/regex"
)

// Limits are rewrite.Options in the form that a request is checked against.
type Limits struct {
	Regexp       regex.Limits
	Budget       automata.Budget // with which a request begins
	MaxLength    int
	AllowedHosts *hostname.AllowList // nil if the option is not set
}

// Patterns has all expressions of a list that are matched against the path.
type Patterns struct {
	List  []Pattern
	Cache *regex.Cache // that has parsed them
}

// A Pattern is a valid expression of a rule that has further conditions, for the linter.
type Pattern struct {
	Rule                 int              // the Index of its findings
	Field, TemplateField string           // their Param
	Expr                 *regex.Expr      // the same one for equal texts, so that the linter prepares it once
	Compiled             *automata.Priced // what the list runs for Expr
	Template             string
	Names                []string // that Template can insert besides the groups of Expr
	Exempts              bool     // a match keeps the rule from applying; it follows the rule's own pattern

	// A chain has the patterns that are tried in order for the same requests, until one matches.
	Chain        int   // the one that it is in, or 0 if a match may not end the search
	BehindChains []int // those whose earlier patterns have all failed wherever this one is tried
}
