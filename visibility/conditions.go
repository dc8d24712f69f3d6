package visibility

// This file computes an entry's status conditions and checks its waypoints.

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Condition types. The first two are Istio's. The others report hidden and
// shadowed entries, which Istio does not.
const (
	ConditionVisibilityApplied = "istio.io/VisibilityApplied"
	ConditionWaypointBound     = "istio.io/WaypointBound"
	ConditionHidden            = "readdress.github.io/Hidden"
	ConditionShadowed          = "readdress.github.io/Shadowed"
)

// A Condition is a Kubernetes status condition, without timestamps.
type Condition struct {
	Type    string
	Status  string // True or False
	Reason  string
	Message string
}

// A Waypoint identifies a waypoint proxy that an entry refers to. If the reference
// has no namespace, as with the label istio.io/use-waypoint alone, set Namespace to
// the entry's own. An empty one counts as another namespace.
type Waypoint struct{ Namespace, Name string }

// String returns namespace/name.
func (w Waypoint) String() string { return w.Namespace + "/" + w.Name }

// Errors returned by [Index.BindWaypoint].
var (
	ErrCrossNamespaceWaypoint = errors.New("visibility: a NAMESPACE entry cannot use a waypoint in another namespace")
	ErrHiddenEntry            = errors.New("visibility: a NONE entry cannot use a waypoint")
	ErrUnknownEntry           = errors.New("visibility: the entry is not known")
)

// BindWaypoint returns nil if an entry may use a waypoint in the given
// namespace. Services and Public entries may use any waypoint, Namespace
// entries only one in their own namespace, and None entries none. Call it for
// canary waypoints too. It does not check that the waypoint exists or is ready,
// or that the entry is exported to the waypoint's namespace.
//
// For a reference without a namespace, pass ref.Namespace; see [Waypoint].
func (x *Index) BindWaypoint(ref Ref, namespace string) error {
	r := x.record(ref)
	switch {
	case r == nil:
		return ErrUnknownEntry
	case r.level == Public:
		return nil
	case r.level != Namespace:
		return ErrHiddenEntry
	case namespace != r.Namespace:
		return ErrCrossNamespaceWaypoint
	}
	return nil
}

// Conditions returns the status conditions for an entry that refers to the
// given waypoints, in this order:
//
//   - ConditionVisibilityApplied is True with reason Public or Namespace. It is
//     omitted on [Envoy] and [Gateway] without ApplyToSidecars.
//   - ConditionWaypointBound is False if [Index.BindWaypoint] rejects a
//     waypoint. Setting it to True is up to the caller, who knows about
//     readiness.
//   - ConditionHidden is True with reason None, and replaces the first.
//   - ConditionShadowed is True if clients that see the entry resolve one of
//     its hosts to another entry, unless they merely prefer their own
//     namespace's.
//
// It returns none for Services and unknown entries, or if visibility is not
// configured. Remove any condition of these types that is not returned. The
// cost is linear in the entry's hosts times the namespaces that own them or
// appear in exportTo.
func (x *Index) Conditions(ref Ref, waypoints ...Waypoint) []Condition {
	r := x.record(ref)
	if r == nil || r.Kind == Service || !x.resolver.Configured() {
		return nil
	}
	var list []Condition
	add := func(typ, status, reason, message string) {
		list = append(list, Condition{typ, status, reason, message})
	}
	applied := x.plane == Ambient || x.resolver.applyToSidecars
	switch {
	case !applied:
	case r.level == Public:
		add(ConditionVisibilityApplied, "True", r.level.Reason(), "the visibility of the entry is the entire mesh")
	case r.level == Namespace:
		add(ConditionVisibilityApplied, "True", r.level.Reason(), "the visibility of the entry is its own namespace")
	}
	if refused := x.forbiddenWaypoints(ref, waypoints); len(refused) > 0 {
		message := "the visibility of the entry forbids the use of " + strings.Join(refused, ", ")
		add(ConditionWaypointBound, "False", "CrossNamespaceWaypointForbidden", message)
	}
	if applied && r.level == None {
		add(ConditionHidden, "True", r.level.Reason(), "the entry is visible to nobody"+decidedBy(r.policy))
		return list
	}
	if shadows := x.shadowMessages(r); len(shadows) > 0 {
		add(ConditionShadowed, "True", "HostTaken", strings.Join(shadows, "; "))
	}
	return list
}

func decidedBy(policy int) string {
	if policy < 0 {
		return " by defaultVisibility"
	}
	return fmt.Sprintf(" by policies[%d]", policy)
}

// forbiddenWaypoints returns the waypoints that the entry may not use.
func (x *Index) forbiddenWaypoints(ref Ref, waypoints []Waypoint) []string {
	var list []string
	for _, w := range waypoints {
		if x.BindWaypoint(ref, w.Namespace) != nil {
			list = append(list, w.String())
		}
	}
	return list
}

// shadowMessages describes, for each host of r, the clients that can see r but
// resolve the host to another entry.
func (x *Index) shadowMessages(r *record) []string {
	var list []string
	for _, key := range r.hosts {
		v := &x.host(key).view
		clients := append([]string{r.Namespace}, r.scope.names...)
		if r.scope.everyone {
			for o := range v.overrides.all {
				if !o.own {
					clients = append(clients, o.client)
				}
			}
		}
		slices.Sort(clients)
		clientsByWinner := make(map[Ref][]string)
		for _, client := range slices.Compact(clients) {
			winner, own := v.pick(client, x.hashName(client), false)
			getsAnother := winner != nil && winner != r
			choseItsOwn := own && client != r.Namespace
			if r.scope.Allows(client) && getsAnother && !choseItsOwn {
				clientsByWinner[winner.Ref] = append(clientsByWinner[winner.Ref], client)
			}
		}
		for _, ref := range slices.SortedFunc(maps.Keys(clientsByWinner), Ref.Compare) {
			list = append(list, fmt.Sprintf("%s: clients in %s get %v", hostOf(key), abbreviateList(clientsByWinner[ref]), ref))
		}
		if winner := v.canonical; r.scope.everyone && winner != nil && winner != r {
			list = append(list, fmt.Sprintf("%s: clients in other namespaces get %v", hostOf(key), winner.Ref))
		}
	}
	return list
}

// abbreviateList joins the first few namespaces and counts the rest, to keep a
// condition's message short.
func abbreviateList(namespaces []string) string {
	const limit = 10
	if n := len(namespaces); n > limit {
		return fmt.Sprintf("%s and %d more", strings.Join(namespaces[:limit], ", "), n-limit)
	}
	return strings.Join(namespaces, ", ")
}
