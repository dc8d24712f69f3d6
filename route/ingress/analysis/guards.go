package analysis

import (
	"cmp"
	"net/netip"
	"slices"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
)

// This file decides whether one route is easier to pass than another.

// A check is one thing that a guard demands of a client, such as an address on an allow list or a
// password.
type check struct {
	text  string          // equal for equal checks
	allow policy.Networks // if it is an allow list
	// excludes is set if the check only names who is kept out, as a deny list does, so that an
	// arbitrary stranger passes it.
	excludes bool
}

// A guardbook caches the checks of policies and the results of comparing them. The routes made from
// one object share their policies, and comparing long lists of networks is slow.
type guardbook struct {
	checks map[policy.Spec][]*check
	byText map[string]*check
	admits map[[2]*check]bool
}

func newGuardbook() guardbook {
	return guardbook{make(map[policy.Spec][]*check), make(map[string]*check), make(map[[2]*check]bool)}
}

// checksOf returns the checks of all guards of e. Equal checks have the same pointer, even across
// entries.
func (g guardbook) checksOf(e *ingress.Entry) (list []*check) {
	for _, p := range e.Policies {
		if _, known := g.checks[p.Spec]; !known && p.Required() {
			for _, c := range split(p) {
				g.byText[c.text] = cmp.Or(g.byText[c.text], &c)
				g.checks[p.Spec] = append(g.checks[p.Spec], g.byText[c.text])
			}
		}
		list = append(list, g.checks[p.Spec]...)
	}
	return list
}

// split returns the checks of a guard. An access policy that requires all its parts has one check
// for each; any other guard is a single check.
func split(p policy.Policy) (list []check) {
	a, isAccess := p.Spec.(*policy.Access)
	if _, blocks := p.Spec.(*policy.HeaderBlock); !isAccess || a.Any {
		return []check{{text: p.String(), excludes: blocks || isAccess && hasEveryone(a.Allow)}}
	}
	if len(a.Allow) > 0 {
		list = append(list, check{text: a.Allow.String(), allow: a.Allow, excludes: hasEveryone(a.Allow)})
	}
	if len(a.Deny) > 0 {
		list = append(list, check{text: "deny " + a.Deny.String(), excludes: true})
	}
	if a.Basic != nil {
		list = append(list, check{text: "password " + cmp.Or(a.Basic.Users, a.Basic.Secret.String())})
	}
	if a.External != nil {
		list = append(list, check{text: "login " + a.External.URL})
	}
	return list
}

// hasEveryone reports whether an allow list has all addresses of IPv4 or of IPv6.
func hasEveryone(allow policy.Networks) bool {
	return slices.ContainsFunc([]netip.Addr{netip.IPv4Unspecified(), netip.IPv6Unspecified()}, func(a netip.Addr) bool {
		return append(slices.Clip(allow), netip.PrefixFrom(a, 0)).String() == allow.String()
	})
}

// admitsAll reports whether every client that passes the check passed also passes c, as with an
// allow list c that includes the other.
func (g guardbook) admitsAll(c, passed *check) bool {
	if c == passed || c.allow == nil || passed.allow == nil {
		return c == passed
	}
	admits, known := g.admits[[2]*check{c, passed}]
	if !known {
		admits = c.allow.Contains(passed.allow[0].Addr()) && slices.Concat(c.allow, passed.allow).String() == c.text
		g.admits[[2]*check{c, passed}] = admits
	}
	return admits
}

// beyond returns the checks of a that a client can fail although it passes those of b.
func (g guardbook) beyond(a, b []*check) []*check {
	return slices.DeleteFunc(slices.Clone(a), func(c *check) bool {
		return slices.ContainsFunc(b, func(passed *check) bool { return g.admitsAll(c, passed) })
	})
}

// isWeaker reports whether open lacks a check of guarded, and has no check of its own that makes up
// for it. A check that only excludes, such as a deny list, can make up for another such check, but
// not for a login, an allow list or a fixed refusal.
func (g guardbook) isWeaker(open, guarded *ingress.Entry) bool {
	ours, theirs := g.checksOf(open), g.checksOf(guarded)
	lacking, extra := g.beyond(theirs, ours), g.beyond(ours, theirs)
	admitsFew := func(c *check) bool { return !c.excludes }
	if guarded.Response.Refuses() || slices.ContainsFunc(lacking, admitsFew) {
		return !slices.ContainsFunc(extra, admitsFew)
	}
	return len(lacking) > 0 && len(extra) == 0
}
