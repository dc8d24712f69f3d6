package gateway

// How routes attach to the listeners of Gateways.

import (
	"cmp"
	"slices"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/budget"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// An Attachment is the result of [Attach].
type Attachment struct {
	Gateways []AttachedGateway // in the order given, then an inferred one
	Routes   []RouteStatus     // in order of precedence
	Problems []ingress.Problem
	// Outside are the guarded paths of the routes that expand to too many entries, and so are on
	// no listener. Pass them to [ingress.Translation.Protect] for tables of other kinds of objects.
	Outside []ingress.Entry `json:",omitzero"`
}

// Attach translates routes as [Translate] does, and gives each listener the
// entries of the routes that attach to it. A route attaches where its parentRef's
// sectionName and port match, allowedRoutes admits it, and the hostnames intersect.
// Build a table for each listener, and choose one with [AttachedGateway.Match].
// In a shared table, a condition on the scheme would outrank method and header matches,
// could not tell ports apart, and would let a wildcard listener answer for a more specific
// one.
//
// A controller passes the Gateways of its own classes. Namespace selectors read
// the labels of Namespace objects from c.Object. Nil Gateways and routes are
// skipped, and c and opts may be nil. The result shares memory with gateways.
func Attach(gateways []*Gateway, routes []*HTTPRoute, c *ingress.Cluster, opts *Options) Attachment {
	a := attacher{
		c:            c,
		opts:         cmp.Or(opts, new(Options)),
		index:        make(map[ingress.Source]int),
		classes:      make(map[ingress.Source]gatewayClass),
		unserved:     make(map[int][]ingress.Entry),
		withheld:     make(map[withheld]ingress.Source),
		labels:       make(map[string]map[string]string),
		listenerSets: make(map[ingress.ObjectRef][]filteredListener),
		expansion:    expansion{ledger: dialect.Ledger(c), unserved: make(map[*HTTPRoute]bool)},
	}
	a.expansion.attaches = a.attaches
	for _, g := range gateways {
		if g != nil {
			a.addGateway(g)
		}
	}
	routes = ordered(routes, &a.log)
	all := a.opts.translate(routes, a.classes, &a.expansion, c)
	a.log.Problems = append(a.log.Problems, all.Problems...)
	problems := make(map[ingress.Source][]ingress.Problem)
	for _, p := range all.Problems {
		problems[p.Source.Object()] = append(problems[p.Source.Object()], p)
	}
	bySource := make(map[ingress.Source]*HTTPRoute, len(routes))
	for _, r := range routes {
		bySource[r.source()] = r
		n := 0
		for n < len(all.Entries) && all.Entries[n].Source.Object() == r.source() {
			n++
		}
		a.addRoute(r, ingress.Translation{Entries: all.Entries[:n], Problems: problems[r.source()]})
		all.Entries = all.Entries[n:]
	}
	for _, g := range a.gateways {
		for i := range g.Listeners {
			g.Listeners[i].narrow()
			a.classes[g.Source].ranking().apply(g.Listeners[i].Entries, bySource)
		}
	}
	if a.inferred != nil {
		a.gateways = append(a.gateways, AttachedGateway{Listeners: a.inferred})
	}
	for i, g := range a.gateways {
		for j := range g.Listeners {
			g.Listeners[j].Entries = a.opts.yieldToExact(g.Listeners[j].Entries)
		}
		a.closeWithheld(i, g.Listeners)
		a.protect(g.Listeners, a.unserved[i])
	}
	return Attachment{a.gateways, a.routes, a.log.Problems, a.log.Outside}
}

type attacher struct {
	c            *ingress.Cluster
	opts         *Options
	gateways     []AttachedGateway
	index        map[ingress.Source]int          // into gateways
	classes      map[ingress.Source]gatewayClass // by Gateway
	inferred     []AttachedListener
	routes       []RouteStatus
	unserved     map[int][]ingress.Entry      // by index of a Gateway, the guarded paths of routes that it rejects
	withheld     map[withheld]ingress.Source  // the rejected route because of which each Service is withheld
	labels       map[string]map[string]string // by namespace
	listenerSets map[ingress.ObjectRef][]filteredListener
	expansion    expansion
	log          ingress.Translation // collects Problems and Outside, but no entries
}

// A gatewayClass is the name and the controllerName of a GatewayClass. controller is empty if the
// cluster does not have the object.
type gatewayClass struct{ name, controller string }

func (a *attacher) spec(of ingress.Source) field {
	return field{&dialect.Report{Out: &a.log, Source: of}, "spec"}
}

func (a *attacher) addGateway(g *Gateway) {
	spec := a.spec(ingress.Source{Kind: gatewayKind, Namespace: cmp.Or(g.Namespace, "default"), Name: g.Name}.Object())
	if _, ok := a.index[spec.Source]; ok {
		spec.Error(CodeDuplicate, rewrite.Origin{}, "another Gateway has this namespace and name: this one is not served")
		return
	}
	type object struct {
		Spec struct{ ControllerName string }
	}
	class := lookup[object](a.c, ingress.ObjectRef{Group: apiGroup, Kind: "GatewayClass", Name: g.ClassName})
	a.classes[spec.Source] = gatewayClass{g.ClassName, class.Spec.ControllerName}
	a.index[spec.Source] = len(a.gateways)
	a.gateways = append(a.gateways, readGateway(spec, g, a.opts.Handled, a.c))
}

// protect keeps broader routes from serving guarded paths. Ports 80 and 443 count as one
// address, so a path that is guarded on one of them is not open on the other.
func (a *attacher) protect(listeners []AttachedListener, unserved []ingress.Entry) {
	isUsual := func(l *AttachedListener) bool { return l.Port == 80 || l.Port == 443 }
	c := &ingress.Cluster{Table: &route.Options{AnyDepthWildcard: true, TryNextHost: true}}
	budget.Carry(c, a.expansion.ledger)
	guarded := slices.Clip(unserved)
	for i := range listeners {
		for _, e := range listeners[i].Entries {
			if isUsual(&listeners[i]) && e.Policies.Guarded() {
				guarded = append(guarded, e)
			}
		}
	}
	for i := range listeners {
		l := &listeners[i]
		l.Outside = unserved
		if isUsual(l) {
			l.Outside = guarded
		}
		if dialect.Defers(a.c) {
			continue
		}
		t := ingress.Translation{Entries: l.Entries, Problems: a.log.Problems}
		t.Protect(l.Outside, c)
		l.Entries, a.log.Problems = t.Entries, t.Problems
	}
}

// parent returns the object that p names. If p has another API group than that of Gateways, the
// group is appended to the kind, as in "Mesh.example.com".
func (r *HTTPRoute) parent(p ParentRef) ingress.Source {
	s := ingress.Source{Kind: cmp.Or(p.Kind, gatewayKind), Namespace: cmp.Or(p.Namespace, r.namespace()), Name: p.Name}
	if cmp.Or(p.Group, apiGroup) != apiGroup {
		s.Kind += "." + p.Group
	}
	return s.Object()
}

// addRoute attaches r, whose translation is t.
func (a *attacher) addRoute(r *HTTPRoute, t ingress.Translation) {
	at := a.spec(r.source()).in(".parentRefs")
	hosts := readHosts(r.unreported(), r.Hostnames)
	conditions := routeConditions(r, t, a.c)
	status := RouteStatus{Source: r.source()}
	listeners := make(map[*AttachedListener]bool)
	named, rejecting := make(map[int]bool), make(map[int]bool) // by index of the Gateway
	var filtered dialect.Report                                // by the parents whose listeners are inferred
	parents := at.bounded(r.Parents, maxParents)
	inferAll := a.opts.InferListeners && len(a.gateways) == 0
	if len(parents) == 0 && inferAll {
		parents = []ParentRef{{}}
	} else if len(parents) == 0 {
		at.Warn(CodeParent, at.origin(), "the route has no parent and is not served: name a Gateway")
	}
	for i, p := range parents {
		at, parent := at.item(i), r.parent(p)
		if slices.ContainsFunc(parents[:i], p.overlaps) {
			at.Warn(CodeParent, at.origin(), "the API server rejects a second reference to a parent unless each has its own sectionName: name a different listener in each, or keep only one; a reference that names none attaches to them all")
		}
		switch g, known := a.index[parent]; {
		case known:
			named[g] = true
			s := ParentStatus{p, slices.Clone(conditions)}
			if c := a.bind(listeners, &a.gateways[g], p, r.namespace(), hosts); !c.holds() {
				at.Error(CodeParent, at.origin(), "%v does not accept the route (%s): %s", parent, c.Reason, c.Message).Err = &ParentError{c}
				at.Relate(parent)
				rejecting[g] = true
				s.Conditions = []Condition{c, conditions[1]}
			}
			status.Parents = append(status.Parents, s)
		case inferAll, a.opts.InferListeners && parent.Kind != gatewayKind:
			named[len(a.gateways)] = true
			a.infer(listeners, at, r, p)
			a.filtersOfParent(&filtered, p, r.namespace())
		default:
			missing := ingress.ObjectRef{
				Group:     cmp.Or(p.Group, apiGroup),
				Kind:      cmp.Or(p.Kind, gatewayKind),
				Namespace: parent.Namespace,
				Name:      parent.Name,
			}
			at.Warn(CodeParent, at.origin(), "%.256v is not among the Gateways, so the route is not served there: correct the name and namespace, or provide the Gateway", parent).Missing = missing
		}
	}
	if !a.fits(r, t.Entries, listeners) {
		p := at.Error(CodeLimit, at.origin(), "the matches, repeated for each hostname and listener, exceed %s, so the route is not served: name listeners with sectionName, or %v",
			r.payer(a.expansion.ledger).Budget(), dialect.RaiseBudget())
		for i := range status.Parents {
			status.Parents[i].Conditions = []Condition{unmet(accepted, "UnsupportedValue", "%s", p.Reword(nil)), conditions[1]}
		}
		listeners = nil
		rejecting = named
		a.log.Outside = append(a.log.Outside, a.dropped(t.Entries)...)
	}
	if len(rejecting) > 0 {
		a.protectRejected(r, rejecting, a.dropped(t.Entries))
	}
	for l := range listeners {
		l.add(t.Entries, hosts, cmp.Or(l.guards, &filtered))
		if conditions[0].holds() {
			l.AttachedRoutes++
		}
	}
	a.routes = append(a.routes, status)
}

// overlaps reports whether p and q can name the same listener.
func (p ParentRef) overlaps(q ParentRef) bool {
	sameKind := cmp.Or(p.Kind, gatewayKind) == cmp.Or(q.Kind, gatewayKind)
	sameParent := sameKind && p.Name == q.Name && p.Namespace == q.Namespace
	sectionsOverlap := p.SectionName == q.SectionName || p.SectionName == "" || q.SectionName == ""
	portsOverlap := p.Port == q.Port || p.Port == 0 || q.Port == 0
	return sameParent && sectionsOverlap && portsOverlap
}

// bind adds to set the listeners of g that p names and that accept a route with this namespace and
// these hostnames. It returns the route's condition Accepted for that parent.
func (a *attacher) bind(set map[*AttachedListener]bool, g *AttachedGateway, p ParentRef, namespace string, hosts []string) Condition {
	var named, allowed, bound bool
	for i := range g.Listeners {
		l := &g.Listeners[i]
		if cmp.Or(p.SectionName, l.Name) != l.Name || cmp.Or(p.Port, l.Port) != l.Port {
			continue
		}
		named = true
		if !a.allows(g, &l.Listener, namespace) {
			continue
		}
		allowed = true
		if slices.ContainsFunc(hosts, l.intersects) {
			set[l], bound = true, true
		}
	}
	switch {
	case !named:
		return unmet(accepted, "NoMatchingParent", "no listener matches the sectionName and port: correct them to match a listener of the Gateway; without them, the route attaches to all listeners, including any for plain http")
	case !allowed:
		return unmet(accepted, notAllowed, "no listener allows HTTPRoutes of namespace %.64s: change allowedRoutes, or provide the Namespace with the labels that it selects", namespace)
	case !bound:
		return unmet(accepted, "NoMatchingListenerHostname", "no listener matches a hostname of the route: change the hostnames, or add a listener")
	}
	return met(accepted)
}
