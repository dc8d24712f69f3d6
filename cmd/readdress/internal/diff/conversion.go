package diff

// This file says what a conversion is allowed to change.

import (
	"slices"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/unread"
)

// A Conversion says that configuration B was converted from A, for example from Ingresses to HTTPRoutes.
// Usually an unread field, one whose effect the routes do not show, prevents a proof if only one side has it.
// But every conversion brings its own Gateways, need not copy Services and Secrets, and has no place for
// the unread fields of A, so those differences are excused.
type Conversion struct {
	// Writes reports whether a field is one that the conversion writes by itself.
	Writes func(unread.Field) bool
	// Excuses reports whether two routes may differ. Either can be nil.
	Excuses func(was, now *engine.Site) bool
	// Lost has the excused fields of A that a user may miss in B. [Diff.CompareInput] fills it in.
	Lost []unread.Field
}

// excuse removes the excused fields from lost, which only A has, and from gained, which only B has. A field that
// is kept prevents a proof. shared is set if the fields come from [unread.Index.Shared], and not from one route.
//
//	field of                                              only in A  only in B
//	a Service or Secret that both have, if shared is set  kept       kept, unless c.Writes
//	any other Service or Secret                           excused    excused
//	a Gateway or GatewayClass                             excused    excused
//	any other object                                      excused    kept, unless c.Writes
func (c *Conversion) excuse(a, b *unread.Index, lost, gained []unread.Field, shared bool) (_, _ []unread.Field) {
	isSharedByBoth := func(f unread.Field) bool { return shared && a.Has(f.Of) && b.Has(f.Of) }
	isServiceOrSecret := func(f unread.Field) bool { return f.Of.Kind == "Service" || f.Of.Kind == "Secret" }
	lost = slices.DeleteFunc(lost, func(f unread.Field) bool {
		// c.Lost gets every lost field of one route (!shared), and those of a ConfigMap or Ingress that B lacks.
		if !isSharedByBoth(f) && (!shared || f.Of.Kind == "ConfigMap" || f.Of.Kind == "Ingress") {
			c.Lost = append(c.Lost, f)
		}
		return !isSharedByBoth(f) || !isServiceOrSecret(f) // keep only the first row of the table
	})
	return lost, slices.DeleteFunc(gained, func(f unread.Field) bool {
		isGateway := f.Of.Kind == "Gateway" || f.Of.Kind == "GatewayClass"
		return c.Writes(f) || isServiceOrSecret(f) && !isSharedByBoth(f) || isGateway
	})
}
