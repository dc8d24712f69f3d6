package analysis

import (
	"cmp"
	"net/netip"
	"slices"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
)

// This file decides whether one route is easier to pass than another.

// A check is one thing that a guard demands of a client.
type check struct {
	text  string          // equal for equal checks
	allow policy.Networks // if it is an allow list
	// excludes is set if it names who is kept out, so that a stranger passes it.
	excludes bool
}

// A guardbook remembers what is known about guards. The paths of an object share theirs, and a
// list of networks can be long.
type guardbook struct {
	checks map[policy.Spec][]*check
	byText map[string]*check
	admits map[[2]*check]bool
}

func newGuardbook() guardbook {
	return guardbook{make(map[policy.Spec][]*check), make(map[string]*check), make(map[[2]*check]bool)}
}

// checksOf returns the same pointer for equal checks.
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

// admitsAll reports whether each client that has passed one check passes c.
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

// isWeaker reports whether open lacks a check of guarded, and has none in return. One that a
// stranger passes makes up only for another of that kind.
func (g guardbook) isWeaker(open, guarded *ingress.Entry) bool {
	ours, theirs := g.checksOf(open), g.checksOf(guarded)
	lacking, extra := g.beyond(theirs, ours), g.beyond(ours, theirs)
	admitsFew := func(c *check) bool { return !c.excludes }
	if guarded.Response.Refuses() || slices.ContainsFunc(lacking, admitsFew) {
		return !slices.ContainsFunc(extra, admitsFew)
	}
	return len(lacking) > 0 && len(extra) == 0
}
