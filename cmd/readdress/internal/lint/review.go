package lint

// This file reduces the diagnostics to those on which somebody should act.

import (
	"errors"
	"fmt"
	"slices"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/internal/ingress/traits"
	"github.com/readdress/readdress/route/ingress"
)

// CodeNoClass: an Ingress has no class, so its dialect is assumed. Fix: none is needed
// if that is its controller; otherwise set spec.ingressClassName, or provide the default
// IngressClass.
const CodeNoClass ingress.Code = "no-class"

// Review returns diagnostics of c as a person should see them. Those that follow from an
// unrendered source give way to the one that says how to render it, and those that a
// cluster would not have become notes. It modifies list.
func Review(c *engine.Config, list []Diagnostic) []Diagnostic {
	losers := make(map[ingress.Source][]ingress.Source) // by the route that shadows them here
	for i := range list {
		d := &list[i]
		switch p := c.Set.Attribute(d.problem()); {
		case string(p.Code) != d.Code:
			*d = fromSet(c, p)
		case p.Severity != d.Level:
			d.Level, d.Detail = p.Severity, p.Detail
		case traits.Has(p.Code, traits.Rivalry) && len(d.from.Related) == 1 && c.Apart(d.from.Source, d.from.Related[0]):
			earlier := losers[d.from.Related[0]]
			j := slices.IndexFunc(earlier, func(other ingress.Source) bool { return !c.Apart(d.from.Source, other) })
			same := errors.Is(p.Err, cause.ErrDuplicate)
			if same && j >= 0 {
				d.Related = []string{placeOf(c, earlier[j])}
				continue
			}
			if same {
				losers[d.from.Related[0]] = append(earlier, d.from.Source)
			}
			d.Level, d.Detail = ingress.Note, "this holds only if one proxy serves both classes or Gateways: "+d.Detail
		}
	}
	return Sorted(list)
}

// Assumptions returns a note for each dialect that has read Ingresses which have
// neither a class nor annotations that name it.
func Assumptions(c *engine.Config) (list []Diagnostic) {
	for _, g := range c.Guesses() {
		detail := "it has no class, so the dialect " + g.Dialect + " is assumed"
		if len(g.Ingresses) > 1 {
			detail += fmt.Sprintf(", as for %d more", len(g.Ingresses)-1)
		}
		list = append(list, FromProblem(c, ingress.Problem{Severity: ingress.Note, Code: CodeNoClass, Source: g.Ingresses[0], Detail: detail}))
	}
	return Sorted(list)
}
