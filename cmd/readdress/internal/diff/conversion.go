package diff

// This file says what a conversion is allowed to change.

import (
	"slices"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/unread"
)

// A Conversion says that B is a conversion of A, which is allowed what every conversion does:
// it has Gateways of its own, it leaves Services and Secrets where they are, and it has no place
// for the unread input of A.
type Conversion struct {
	// Writes reports whether a field is one that the conversion writes by itself.
	Writes func(unread.Field) bool
	// Excuses reports whether two routes may differ. Either can be nil.
	Excuses func(was, now *engine.Site) bool
	// Lost has the unread fields of A that B lacks, once [Diff.CompareInput] has run.
	Lost []unread.Field
}

// excuse returns the fields that only one side has, without those that a conversion explains.
func (c *Conversion) excuse(a, b *unread.Index, lost, gained []unread.Field, shared bool) (_, _ []unread.Field) {
	inBoth := func(f unread.Field) bool { return shared && a.Has(f.Of) && b.Has(f.Of) }
	stays := func(f unread.Field) bool { return f.Of.Kind == "Service" || f.Of.Kind == "Secret" }
	lost = slices.DeleteFunc(lost, func(f unread.Field) bool {
		if !inBoth(f) && (!shared || f.Of.Kind == "ConfigMap" || f.Of.Kind == "Ingress") {
			c.Lost = append(c.Lost, f)
		}
		return !inBoth(f) || !stays(f)
	})
	return lost, slices.DeleteFunc(gained, func(f unread.Field) bool {
		isGateway := f.Of.Kind == "Gateway" || f.Of.Kind == "GatewayClass"
		return c.Writes(f) || stays(f) && !inBoth(f) || isGateway
	})
}
