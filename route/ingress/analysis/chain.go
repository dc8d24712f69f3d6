package analysis

import (
	"fmt"
	"slices"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress/site"
)

// This file collects the rules that a request runs through.

// A chain has the steps of each hook that has any, in order.
type chain [][]inspect.Step

// These steps come from no rule. See listComparison.
const (
	opFocus    = 1<<8 - 1 - iota // lets only the URLs pass that its Paths and URL match
	opList                       // stands for a list of rules that is left out, and all that follows
	opReplaced                   // is like opList, but lets the URLs pass whose path a substitution has just made
)

func (c chain) then(p *rewrite.Program, hooks ...rewrite.Hook) chain {
	for _, h := range hooks {
		c = c.thenSteps(inspect.Hook(p, int8(h)))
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

// chainTo returns the rules of r and, unless it is -1, those of a backend.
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
	return s.Paths != nil || hasOp(s, rewrite.OpHostFromPathPrefix, rewrite.OpLowerPath, opList, opReplaced)
}

func readsHost(s *inspect.Step) bool {
	return s.URL.Host != nil || hasOp(s, rewrite.OpReplaceHostSuffix)
}

func usesScheme(s *inspect.Step) bool { return hasOp(s, rewrite.OpSetScheme, rewrite.OpSetPort) }
