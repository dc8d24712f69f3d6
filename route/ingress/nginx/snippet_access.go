package nginx

// This file translates allow and deny.

import (
	"cmp"
	"slices"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress/internal/snippet"
	"github.com/readdress/readdress/route/ingress/policy"
)

// An accessList is the allow and deny directives of one block. The first that matches decides.
type accessList struct {
	policy.Access
	at                     rewrite.Origin // of the first directive
	text                   string
	allowsRest, deniesRest bool
	err                    error
}

// add reports whether d is well-formed.
func (a *accessList) add(d snippet.Directive, at rewrite.Origin) bool {
	var network policy.Networks
	if len(d.Args) != 1 || d.Args[0] != "all" && (network.Add(d.Args[0]) != nil || len(network) != 1) {
		return false
	}
	a.at, a.text = cmp.Or(a.at, at), a.text+d.String()+"; "
	switch allows := d.Name == "allow"; {
	case a.allowsRest || a.deniesRest:
	case network == nil:
		a.allowsRest, a.deniesRest = allows, !allows
	case allows:
		a.Allow = append(a.Allow, network...)
	default:
		a.Deny = append(a.Deny, network...)
		if slices.ContainsFunc(a.Allow, network[0].Overlaps) {
			a.err = cause.Unsupportedf("a deny that overlaps an earlier allow is unsupported: write each deny first, and end with deny all")
		}
	}
	return true
}
