package rewrite

// Program: what Compile makes and Apply runs.

import (
	"github.com/readdress/readdress/internal/match/automata"
	"github.com/readdress/readdress/internal/text/hostname"
)

// A Program is a compiled list of rules. It is immutable and safe for
// concurrent use: swap whole programs through an atomic.Pointer.
//
// A nil *Program and the zero Program have no rules: Apply does nothing.
type Program struct {
	hooks     [numHooks]hookProgram
	maxLength int // Options.MaxLength in effect

	mayMislead bool // see mayMisleadLocations
}

// MaxLength returns the maximum length in bytes of a rewritten path or query.
func (p *Program) MaxLength() int {
	if p == nil || p.maxLength <= 0 {
		return defaultMaxLength
	}
	return p.maxLength
}

// Touches returns the components that the rules of a hook may change. It is
// empty for an unknown hook.
func (p *Program) Touches(h Hook) Changes {
	if p == nil || !h.Valid() {
		return 0
	}
	return p.hooks[h.index()].touches
}

// A hookProgram is the compiled form of the rules of one hook.
type hookProgram struct {
	program          *Program // the program that it belongs to
	alone            trail    // for Result.Then
	touches          Changes
	name             Hook
	needsMachine     bool            // the walk in Apply cannot run it
	leadingList      bool            // see hasLeadingList
	listsExpressions bool            // otherwise its budget covers one search of each on an ordinary path
	hasPatterns      bool            // it has an expression or a template, which need a Scratch
	patternsUseQuery bool            // one of them reads or writes the query
	spellsDots       bool            // a rule has a hidden dot-segment in its own text
	isUntrusted      bool            // Options.Untrusted
	maxLength        int             // the limit for a changed path or query
	start            *inst           // the entry point into code
	asterisk         *inst           // the entry point for the path "*", which skips path rules
	authority        authority       // the constant scheme and host, where no machine runs
	shortcut         *shortcut       // tried before the machine, if it is not nil
	budget           automata.Budget // with which a request begins
	code             []inst
	lists            map[int]*ruleList   // by their first step
	tables           []*prefixTable      // in their order
	query            []queryStage        // at most one plain pass, unless needsMachine is set
	allowedHosts     *hostname.AllowList // what a request may choose; nil allows any name
	steps            []step              // before simplification, for Explain, Lint and Invertible

	endedAtStart, endedAtAsterisk lastRule // the Last rule that matches before an entry point, whatever the URL is
}
