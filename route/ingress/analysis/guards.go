package analysis

import (
	"net/netip"
	"slices"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
)

// This file decides whether one route is easier to pass than another.

// A check is one thing that a guard demands of a client.
type check struct {
	allow policy.Networks // if it is an allow list
	text  string          // otherwise
	// excludes is set if it names who is kept out, so that a stranger passes it.
	excludes bool
}

func checksOf(e *ingress.Entry) (list []check) {
	for _, p := range e.Policies {
		a, isAccess := p.Spec.(*policy.Access)
		if !p.Required() {
			continue
		}
		if _, blocks := p.Spec.(*policy.HeaderBlock); !isAccess || a.Any {
			list = append(list, check{text: p.String(), excludes: blocks || isAccess && hasEveryone(a.Allow)})
			continue
		}
		if len(a.Allow) > 0 {
			list = append(list, check{allow: a.Allow, excludes: hasEveryone(a.Allow)})
		}
		if len(a.Deny) > 0 {
			list = append(list, check{text: "deny " + a.Deny.String(), excludes: true})
		}
		if a.Basic != nil {
			list = append(list, check{text: "password " + a.Basic.Secret.String()})
		}
		if a.External != nil {
			list = append(list, check{text: "login " + a.External.URL})
		}
	}
	return list
}

// hasEveryone reports whether an allow list has all addresses of IPv4 or of IPv6.
func hasEveryone(allow policy.Networks) bool {
	return slices.ContainsFunc([]netip.Addr{netip.IPv4Unspecified(), netip.IPv6Unspecified()}, func(a netip.Addr) bool {
		return append(slices.Clip(allow), netip.PrefixFrom(a, 0)).String() == allow.String()
	})
}

// beyond returns the checks of a that a client can fail although it passes those of b.
func beyond(a, b []check) []check {
	return slices.DeleteFunc(slices.Clone(a), func(c check) bool {
		return slices.ContainsFunc(b, func(passed check) bool {
			return passed.text == c.text && slices.Concat(c.allow, passed.allow).String() == c.allow.String()
		})
	})
}

// isWeaker reports whether open lacks a check of guarded, and has none in return. One that a
// stranger passes makes up only for another of that kind.
func isWeaker(open, guarded *ingress.Entry) bool {
	ours, theirs := checksOf(open), checksOf(guarded)
	lacking, extra := beyond(theirs, ours), beyond(ours, theirs)
	admitsFew := func(c check) bool { return !c.excludes }
	if guarded.Response.Refuses() || slices.ContainsFunc(lacking, admitsFew) {
		return !slices.ContainsFunc(extra, admitsFew)
	}
	return len(lacking) > 0 && len(extra) == 0
}
