package ingress

// Closing the paths whose guard no rewriter has read.

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
	"github.com/readdress/readdress/route/ingress/policy"
)

// closeUnreadGuards closes the entries of each object that has a problem with a cause.UnreadGuard. It comes after
// the rewriters, because only their entries show whether something else guards a path, such as its Service.
func (t *Translation) closeUnreadGuards() {
	unread := make(map[Source][]*Problem)
	for i := range t.Problems {
		if _, ok := t.Problems[i].Err.(*cause.UnreadGuard); ok {
			object := t.Problems[i].Source.Object()
			unread[object] = append(unread[object], &t.Problems[i])
		}
	}
	for i := 0; i < len(t.Entries) && len(unread) > 0; i++ {
		e := &t.Entries[i]
		isOpen, isGuarded := len(e.Backends) > 0 && e.Closed == "", slices.ContainsFunc(e.Policies, keepsClientsOut)
		for _, p := range unread[e.Source.Object()] {
			if guard := p.Err.(*cause.UnreadGuard); isOpen && (guard.IsMisspelled || !isGuarded) {
				e.Policies = append(slices.Clip(e.Policies), policy.Policy{Spec: &policy.Opaque{Name: guard.Key, Value: guard.Value}, Origin: guard.Key})
				e.Close(p.Code)
				p.markClosing()
			}
		}
	}
}

// keepsClientsOut reports whether p is a guard, other than an address list with 0.0.0.0/0.
func keepsClientsOut(p policy.Policy) bool {
	access, isAccess := p.Spec.(*policy.Access)
	isList := isAccess && access.Basic == nil && access.External == nil && len(access.Deny) == 0
	return p.Required() && !(isList && slices.Contains(access.Allow, netip.MustParsePrefix("0.0.0.0/0")))
}

func (p *Problem) markClosing() {
	if p.Status == 0 {
		p.Severity, p.Status, p.Nature = Error, 500, Mistake
		p.Detail += "; the path answers 500"
	}
}

// guardsUnreadBy returns a problem for each login, certificate and address list of a known controller that a
// user's rewriter seems to have ignored: no entry that it has made of the Ingress is guarded or closed.
func guardsUnreadBy(r Rewriter, given []*Ingress, made []Entry) (problems []Problem) {
	isProtected := make(map[Source]bool)
	for i := range made {
		if made[i].Protection() >= ClosedForCause {
			isProtected[made[i].Source.Object()] = true
		}
	}
	for _, in := range given {
		for _, key := range slices.Sorted(maps.Keys(in.Annotations)) {
			if isProtected[in.Source()] || !controllers.RestrictsAccess(key, in.Annotations[key]) {
				continue
			}
			problems = append(problems, Problem{
				Severity: Warning, Code: CodeUnenforced, Source: in.Source(), Origin: rewrite.Origin{Key: key},
				Err: &cause.UnreadGuard{Key: key, Value: in.Annotations[key]},
				Detail: fmt.Sprintf("%s keeps clients out, but the rewriter %q has made no guard of it: give its entries a policy, "+
					"with Handled set if your proxy checks it, or use the controller's own rewriter", key, r.Name()),
			})
		}
	}
	return problems
}

// unclaimedGuards returns closed entries for the paths of an Ingress that no rewriter claims, if it asks a known
// controller for a login, a certificate or an address list. Protect keeps broader routes from serving those paths.
func (c *Cluster) unclaimedGuards(in *Ingress) (closed []Entry) {
	var guards policy.List
	for _, key := range slices.Sorted(maps.Keys(in.Annotations)) {
		// Kong and Traefik keep their logins in other objects, which only their rewriters can tell from harmless ones.
		mayNameLogin := key == "konghq.com/plugins" || key == "traefik.ingress.kubernetes.io/router.middlewares"
		if mayNameLogin && in.Annotations[key] != "" || controllers.RestrictsAccess(key, in.Annotations[key]) {
			guards = append(guards, policy.Policy{Spec: &policy.Opaque{Name: key, Value: in.Annotations[key]}, Origin: key})
		}
	}
	if guards == nil {
		return nil
	}
	paths, _ := c.Paths(in) // only a rewriter reports their problems
	for _, p := range paths {
		for _, pattern := range overlap.DroppedPatterns(p.Host, p.Path, p.Type == "Exact") {
			e := Entry{Source: p.Source, Pattern: pattern, Backends: []Backend{p.Backend}, Policies: guards}
			e.Close(CodeUnmatched)
			closed = append(closed, e)
		}
	}
	return closed
}
