package inspect

// Package redirect borrows the limits and the linter of package rewrite. These are the types that the two
// exchange. Path, Unless and To are fields of redirect.Rule: the expression for the paths that a rule takes, the
// expressions for those that it exempts, and the template of the new URL.

import (
	"github.com/readdress/readdress/internal/match/automata"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/hostname"
)

// Limits are rewrite.Options in the form that a request is checked against.
type Limits struct {
	Pricer       regex.Pricer        // has its whole budget for loading
	Budget       automata.Budget     // what each request may spend on expressions
	MaxLength    int                 // of a Location, in bytes
	AllowedHosts *hostname.AllowList // nil if the option is not set
}

// Patterns has all expressions of a list of redirects that are matched against the path.
type Patterns struct {
	List      []Pattern    // in the order of the rules; each Path is followed by the Unless of its rule
	Cache     *regex.Cache // has parsed the expressions already
	Untrusted bool         // rewrite.Options.Untrusted
}

// A Pattern is the Path of a redirect, or one entry of its Unless, as the linter needs it.
type Pattern struct {
	Rule                 int              // the index of the rule, for RuleError.Index
	Field, TemplateField string           // the fields with Expr and Template, for RuleError.Param
	Expr                 *regex.Expr      // equal texts share one pointer, so that the linter prepares it once
	Compiled             *automata.Priced // Expr as the list runs it
	Template             string           // the To of the rule; empty for an Unless
	Names                []string         // the names that Template can insert besides the groups of Expr
	Exempts              bool             // it is an Unless, so a match keeps the rule from applying

	// A rule "hides" a later one if it takes all of that rule's requests, so that the later one never applies.
	// The rules with the same conditions apart from Path form a chain, and the chains are numbered from 1. A rule
	// is "behind" each chain that all its requests have to pass. So a rule for a.example is behind the chains for
	// a.example and for any host, but not behind that for b.example.
	Chain        int   // its own chain, or 0 if it can hide nothing, like all patterns of a rule with an Unless
	BehindChains []int // the numbers of the chains whose earlier patterns can hide this one
}
