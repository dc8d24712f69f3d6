package controller

// The status that the leader writes.

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/gateway"
)

// updateStatus lets change edit the status of o, and writes it if it differs. It
// skips an object that has changed meanwhile, because that causes another pass.
func updateStatus[T any](ctx context.Context, c *controller, o *object, change func(*T)) error {
	current := c.store.get(o.key)
	if !same(o, current) {
		return nil
	}
	var old, status T
	if err := cmp.Or(json.Unmarshal(current.status, &old), json.Unmarshal(current.status, &status)); err != nil {
		return err
	}
	change(&status)
	if equality.Semantic.DeepEqual(old, status) {
		return nil
	}
	// Other programs, such as controllers of policies, may add conditions to a Gateway without contesting ours.
	isContested := o.kind != gateways && len(current.statusWriters) > 0 && !c.wroteStatus(current)
	if isContested && !c.takeovers.allow(current) {
		return errContested
	}
	patch, err := json.Marshal([]map[string]any{
		{"op": "replace", "path": "/metadata/resourceVersion", "value": current.resourceVersion}, // a precondition
		{"op": "add", "path": "/status", "value": status},
	})
	if err != nil {
		return err
	}
	_, err = c.writer.Resource(o.kind.resource()).Namespace(o.namespace).
		Patch(ctx, o.name, types.JSONPatchType, patch, metav1.PatchOptions{FieldManager: c.fieldManager()}, "status")
	if apierrors.IsConflict(err) || apierrors.IsNotFound(err) {
		return nil
	}
	return err
}

// fieldManager names this installation as the author of a write.
func (c *controller) fieldManager() string { return c.Namespace + "/" + c.Service }

// ownService returns the Service in front of the controller, or nil.
func (c *controller) ownService() *corev1.Service {
	return valueOf[corev1.Service](c.store.get(key{ownServices, c.Namespace, c.Service}))
}

type address = networkingv1.IngressLoadBalancerIngress

// addresses returns where clients reach a Service, which may be nil.
func addresses(s *corev1.Service) (list []address) {
	if s == nil {
		return nil
	}
	for _, a := range s.Status.LoadBalancer.Ingress {
		list = append(list, address{IP: a.IP, Hostname: a.Hostname})
	}
	for _, ip := range s.Spec.ExternalIPs {
		list = append(list, address{IP: ip})
	}
	if ip := s.Spec.ClusterIP; len(list) == 0 && s.Spec.Type != corev1.ServiceTypeLoadBalancer && ip != "" && ip != corev1.ClusterIPNone {
		list = append(list, address{IP: ip})
	}
	return list
}

// published returns the addresses of Ingresses.
func (c *controller) published() (list []address) {
	if c.Addresses == nil {
		return addresses(c.ownService())
	}
	for _, a := range c.Addresses {
		if net.ParseIP(a) != nil {
			list = append(list, address{IP: a})
		} else {
			list = append(list, address{Hostname: a})
		}
	}
	return list
}

// takeovers keeps two controllers of one class from answering each other's writes for ever.
type takeovers struct {
	mu       sync.Mutex
	since    time.Time
	versions map[key][]string // whose status has been replaced
}

var errContested = errors.New("another controller keeps replacing it: stop that one, give each its own class, or add -no-status")

// allow reports whether to replace a status that another has written: twice a minute.
func (t *takeovers) allow(o *object) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if time.Since(t.since) > time.Minute {
		t.since, t.versions = time.Now(), make(map[key][]string)
	}
	if seen := t.versions[o.key]; len(seen) < 2 && !slices.Contains(seen, o.resourceVersion) {
		t.versions[o.key] = append(seen, o.resourceVersion)
	}
	return slices.Contains(t.versions[o.key], o.resourceVersion)
}

type httpProxyStatus struct {
	networkingv1.IngressStatus
	CurrentStatus string `json:"currentStatus,omitempty"`
	Description   string `json:"description,omitempty"`
}

// writeIngressStatus publishes the controller's address in the Ingresses and
// HTTPProxies that it serves, and withdraws it from those that have left its
// classes. Like the other passes, it goes on after an error and returns the first.
func (c *controller) writeIngressStatus(ctx context.Context) (err error) {
	b := c.ingressBuild.Load()
	var want networkingv1.IngressStatus
	want.LoadBalancer.Ingress = c.published()
	hasAddress := len(want.LoadBalancer.Ingress) > 0
	encoded, _ := json.Marshal(want) // to skip most Ingresses without decoding their status
	for _, o := range c.store.list(ingresses) {
		switch {
		case !hasAddress || !b.serves(o):
			// The address of a previous controller stays until we have one, because
			// DNS records may follow it.
			if c.wroteStatus(o) {
				err = cmp.Or(err, updateStatus(ctx, c, o, func(s *networkingv1.IngressStatus) { s.LoadBalancer.Ingress = nil }))
			}
		case same(o, b.read[o.key]) && !bytes.Equal(o.status, encoded):
			err = cmp.Or(err, updateStatus(ctx, c, o, func(s *networkingv1.IngressStatus) { *s = want }))
		}
	}

	invalid := make(map[key]httpProxyStatus)
	for _, p := range slices.Backward(b.problems) {
		if p.Severity == ingress.Error && p.Source.Kind == httpProxies.name {
			invalid[keyOf(p.Source)] = httpProxyStatus{want, "invalid", p.Reword(optionFlags)}
		}
	}
	for _, o := range c.store.list(httpProxies) {
		status, ok := invalid[o.key]
		switch {
		case !b.serves(o) && c.wroteStatus(o):
			status = httpProxyStatus{}
		case !same(o, b.read[o.key]):
			continue
		case !ok:
			status = httpProxyStatus{want, "valid", "Valid HTTPProxy"}
		}
		err = cmp.Or(err, updateStatus(ctx, c, o, func(s *httpProxyStatus) {
			if !hasAddress && !c.wroteStatus(o) {
				status.IngressStatus = s.IngressStatus
			}
			*s = status
		}))
	}
	return err
}

// wroteStatus reports whether all of the status of o comes from this installation.
func (c *controller) wroteStatus(o *object) bool {
	return slices.Equal(o.statusWriters, []string{c.fieldManager()})
}

func (c *controller) writeGatewayStatus(ctx context.Context) (err error) {
	b := c.gatewayBuild.Load()
	if b.blind {
		return nil
	}
	for _, o := range b.classes {
		err = cmp.Or(err, updateStatus(ctx, c, o, func(s *gatewayv1.GatewayClassStatus) {
			setConditions(&s.Conditions, o, met("Accepted"))
			s.SupportedFeatures = nil
			for _, name := range Features {
				s.SupportedFeatures = append(s.SupportedFeatures, gatewayv1.SupportedFeature{Name: gatewayv1.FeatureName(name)})
			}
		}))
	}
	for _, g := range b.gateways {
		err = cmp.Or(err, updateStatus(ctx, c, g.object, g.setStatus))
	}
	for _, o := range c.store.list(gateways) {
		if b.read[o.key] == nil && c.wroteStatus(o) { // it has left our classes, or its class is gone
			err = cmp.Or(err, updateStatus(ctx, c, o, func(s *gatewayv1.GatewayStatus) { setUnclaimed(s, o) }))
		}
	}
	for _, o := range c.store.list(httpRoutes) {
		// A route that has left our Gateways has no parents, which removes our status.
		if same(o, b.read[o.key]) || b.read[o.key] == nil && bytes.Contains(o.status, []byte(c.ControllerName)) {
			err = cmp.Or(err, updateStatus(ctx, c, o, func(s *gatewayv1.RouteStatus) { c.setParents(s, o, b.parents[o.key]) }))
		}
	}
	return err
}

// setUnclaimed gives a Gateway the status that it had before any controller took it.
func setUnclaimed(s *gatewayv1.GatewayStatus, o *object) {
	s.Addresses, s.Listeners = nil, nil
	for _, old := range slices.Clone(s.Conditions) {
		if old.Type == "Accepted" || old.Type == "Programmed" {
			setConditions(&s.Conditions, o, gateway.Condition{Type: old.Type, Status: "Unknown", Reason: "Pending", Message: "Waiting for controller"})
		} else {
			meta.RemoveStatusCondition(&s.Conditions, old.Type)
		}
	}
}

func (g *servedGateway) setStatus(s *gatewayv1.GatewayStatus) {
	s.Addresses = nil
	for _, a := range addresses(g.service) {
		typ := gatewayv1.IPAddressType
		if a.IP == "" {
			typ = gatewayv1.HostnameAddressType
		}
		s.Addresses = append(s.Addresses, gatewayv1.GatewayStatusAddress{Type: &typ, Value: cmp.Or(a.IP, a.Hostname)})
	}
	old, rejected := s.Listeners, 0
	s.Listeners = nil
	for i := range g.Listeners {
		s.Listeners = append(s.Listeners, g.listenerStatus(i, old))
		if !holds(*condition(&g.Listeners[i], "Accepted")) {
			rejected++
		}
	}

	accepted, programmed := g.accepted, met("Programmed")
	if holds(accepted) && rejected > 0 {
		accepted.Reason, accepted.Message = "ListenersNotValid", "see the conditions of the listeners"
		if rejected == len(g.Listeners) {
			accepted.Status = "False"
		}
	}
	switch {
	case len(g.ports) == 0:
		programmed = unmet("Programmed", "Invalid", "no listener can be served")
	case len(s.Addresses) == 0:
		programmed = unmet("Programmed", "AddressNotAssigned", "the Gateway's Service has no address yet")
	case len(g.open) < len(g.ports):
		programmed = unmet("Programmed", "Pending", "a port is not open yet")
	}
	setConditions(&s.Conditions, g.object, accepted, programmed)
	g.setTLSConditions(&s.Conditions)
}

// setTLSConditions sets the conditions that only a Gateway with spec.tls has.
func (g *servedGateway) setTLSConditions(list *[]metav1.Condition) {
	resolved := g.resolved
	isUnresolved := func(l gateway.AttachedListener) bool { return !holds(*condition(&l, resolved.Type)) }
	switch {
	case holds(resolved) && g.identity == nil:
		meta.RemoveStatusCondition(list, resolved.Type)
	case holds(resolved) && slices.ContainsFunc(g.Listeners, isUnresolved):
		setConditions(list, g.object, unmet(resolved.Type, "ListenersNotResolved", "see the conditions of the listeners"))
	default:
		setConditions(list, g.object, resolved)
	}
	const insecure = "InsecureFrontendValidationMode"
	if g.hasInsecureFallback() {
		setConditions(list, g.object, gateway.Condition{Type: insecure, Status: "True", Reason: "ConfigurationChanged"})
	} else {
		meta.RemoveStatusCondition(list, insecure)
	}
}

func (g *servedGateway) listenerStatus(i int, old []gatewayv1.ListenerStatus) gatewayv1.ListenerStatus {
	l := &g.Listeners[i]
	s := gatewayv1.ListenerStatus{
		Name:           gatewayv1.SectionName(l.Name),
		AttachedRoutes: int32(l.AttachedRoutes),
		SupportedKinds: []gatewayv1.RouteGroupKind{},
	}
	allowed := len(l.AllowedRoutes.Kinds) == 0 || slices.ContainsFunc(l.AllowedRoutes.Kinds, func(k gateway.RouteKind) bool {
		return k.Kind == "HTTPRoute" && (k.Group == nil || *k.Group == gatewayv1.GroupName)
	})
	if allowed && (l.Protocol == "HTTP" || l.Protocol == "HTTPS") {
		s.SupportedKinds = append(s.SupportedKinds, gatewayv1.RouteGroupKind{Group: new(gatewayv1.Group(gatewayv1.GroupName)), Kind: "HTTPRoute"})
	}
	programmed := met("Programmed")
	if !g.valid(i) {
		programmed = unmet("Programmed", "Invalid", "see the other conditions")
	} else if !g.open[l.Port] {
		programmed = unmet("Programmed", "Pending", "the port is not open yet")
	}
	if j := slices.IndexFunc(old, func(o gatewayv1.ListenerStatus) bool { return o.Name == s.Name }); j >= 0 {
		s.Conditions = old[j].Conditions
	}
	setConditions(&s.Conditions, g.object, l.Conditions...)
	setConditions(&s.Conditions, g.object, programmed)
	return s
}

// setParents replaces our items of a route's status. All items keep their order, or
// two controllers would answer each other's writes for ever.
func (c *controller) setParents(s *gatewayv1.RouteStatus, o *object, parents []gateway.ParentStatus) {
	name := gatewayv1.GatewayController(c.ControllerName)
	isFor := func(item gatewayv1.RouteParentStatus, p gateway.ParentStatus) bool {
		return item.ControllerName == name && equality.Semantic.DeepEqual(item.ParentRef, parentReference(p.Parent))
	}
	s.Parents = slices.DeleteFunc(s.Parents, func(item gatewayv1.RouteParentStatus) bool {
		return item.ControllerName == name && !slices.ContainsFunc(parents, func(p gateway.ParentStatus) bool { return isFor(item, p) })
	})
	for _, p := range parents {
		i := slices.IndexFunc(s.Parents, func(item gatewayv1.RouteParentStatus) bool { return isFor(item, p) })
		if i < 0 {
			i = len(s.Parents)
			s.Parents = append(s.Parents, gatewayv1.RouteParentStatus{ParentRef: parentReference(p.Parent), ControllerName: name})
		}
		if !slices.ContainsFunc(p.Conditions, func(c gateway.Condition) bool { return c.Type == "PartiallyInvalid" }) {
			meta.RemoveStatusCondition(&s.Parents[i].Conditions, "PartiallyInvalid")
		}
		setConditions(&s.Parents[i].Conditions, o, p.Conditions...)
	}
}

func (c *controller) writePolicyStatus(ctx context.Context) (err error) {
	b := c.gatewayBuild.Load()
	for _, o := range c.store.list(tlsPolicies) {
		if !b.blind && (same(o, b.read[o.key]) || b.read[o.key] == nil) {
			err = cmp.Or(err, updateStatus(ctx, c, o, func(s *gatewayv1.PolicyStatus) { c.setAncestors(s, o, b.policies[o.key]) }))
		}
	}
	return err
}

// setAncestors is setParents for a policy, whose items differ only in their names.
func (c *controller) setAncestors(s *gatewayv1.PolicyStatus, o *object, status gateway.PolicyStatus) {
	const maxAncestors = 16 // set by the API
	var items gatewayv1.RouteStatus
	for _, a := range s.Ancestors {
		items.Parents = append(items.Parents, gatewayv1.RouteParentStatus{
			ParentRef:      a.AncestorRef,
			ControllerName: a.ControllerName,
			Conditions:     a.Conditions,
		})
	}
	var parents []gateway.ParentStatus
	for _, g := range status.Ancestors {
		ref := gateway.ParentRef{Group: gatewayv1.GroupName, Kind: g.Kind, Namespace: g.Namespace, Name: g.Name}
		parents = append(parents, gateway.ParentStatus{Parent: ref, Conditions: status.Conditions})
	}
	c.setParents(&items, o, parents)
	s.Ancestors = s.Ancestors[:0]
	for _, p := range items.Parents[:min(len(items.Parents), maxAncestors)] {
		s.Ancestors = append(s.Ancestors, gatewayv1.PolicyAncestorStatus{
			AncestorRef:    p.ParentRef,
			ControllerName: p.ControllerName,
			Conditions:     p.Conditions,
		})
	}
}

func parentReference(p gateway.ParentRef) gatewayv1.ParentReference {
	return gatewayv1.ParentReference{
		Group:       new(gatewayv1.Group(p.Group)),
		Kind:        new(gatewayv1.Kind(p.Kind)),
		Namespace:   optional(gatewayv1.Namespace(p.Namespace)),
		Name:        gatewayv1.ObjectName(p.Name),
		SectionName: optional(gatewayv1.SectionName(p.SectionName)),
		Port:        optional(gatewayv1.PortNumber(p.Port)),
	}
}

func optional[T comparable](value T) *T {
	if value == *new(T) {
		return nil
	}
	return &value
}

// setConditions sets conditions for the generation of o, and keeps all others.
func setConditions(list *[]metav1.Condition, o *object, conditions ...gateway.Condition) {
	for _, c := range conditions {
		meta.SetStatusCondition(list, metav1.Condition{
			Type: c.Type, Status: metav1.ConditionStatus(c.Status), Reason: c.Reason, Message: c.Message, ObservedGeneration: o.generation,
		})
	}
}
