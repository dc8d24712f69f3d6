package analysis

import (
	"fmt"
	"slices"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress/site"
)

// This file collects the rules that a request runs through.

// A chain is the rewrite rules that a request runs through: one list of steps for each hook that
// has rules, in the order of the hooks. A step is a rule in the normal form of package inspect.
type chain [][]inspect.Step

// These operations belong to no rule. A listComparison inserts them to ask about a part of a list.
const (
	// opFocus drops the URLs that its Paths and URL do not match, and changes nothing in the others.
	opFocus = inspect.OpUnknown - 1 - iota
	// opList stands for a list of rules that is left out. A branch stops there, so the comparison
	// shows whether both sides reach the list with the same URL.
	opList
	// opReplaced is like opList, except that a branch goes on if the latest change to its path was
	// a substitution.
	opReplaced
)

// stepsOfHook is a variable so that tests can plant faults in its result.
var stepsOfHook = inrewrite.Steps

func (c chain) then(p *rewrite.Program, hooks ...rewrite.Hook) chain {
	for _, h := range hooks {
		c = c.thenSteps(stepsOfHook(p, h))
	}
	return c
}

// thenSteps returns c with one more hook, and takes ownership of its steps.
func (c chain) thenSteps(steps []inspect.Step) chain {
	if len(steps) == 0 {
		return c
	}
	steps[len(steps)-1].Last = true // the hook ends there anyway
	return append(slices.Clip(c), steps)
}

// chainTo returns the AfterLocation rules of r, followed by the Forward rules of the backend with
// the given index. With the index -1 it returns only the former.
func chainTo(r *site.Route, backend int) chain {
	c := chain(nil).then(r.Compiled.Program, rewrite.AfterLocation)
	if backend < 0 {
		return c
	}
	return c.then(r.Compiled.Forward[backend], rewrite.Forward)
}

func (c chain) String() string { return fmt.Sprintf("%#v", [][]inspect.Step(c)) }

func (c chain) size() (steps int) {
	for _, hook := range c {
		steps += len(hook)
	}
	return steps
}

func (c chain) has(ok func(*inspect.Step) bool) bool {
	for _, steps := range c {
		for i := range steps {
			if ok(&steps[i]) {
				return true
			}
		}
	}
	return false
}

func hasOp(s *inspect.Step, ops ...rewrite.Op) bool { return slices.Contains(ops, rewrite.Op(s.Op)) }

func readsPath(s *inspect.Step) bool {
	return s.Paths != nil || hasOp(s, rewrite.OpHostFromPathPrefix, rewrite.OpLowerPath, opList, opReplaced, inspect.OpUnknown)
}

func readsHost(s *inspect.Step) bool {
	return s.URL.Host != nil || hasOp(s, rewrite.OpReplaceHostSuffix, inspect.OpUnknown)
}

func usesScheme(s *inspect.Step) bool {
	return hasOp(s, rewrite.OpSetScheme, rewrite.OpSetPort, inspect.OpUnknown)
}
