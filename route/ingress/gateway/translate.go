package gateway

import (
	"cmp"
	"slices"
	"sync"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// Options configure how HTTPRoutes are read. Nil is the zero value.
type Options struct {
	// Handled lists the annotations that the caller enforces itself, such as
	// "konghq.com/plugins" or, as in package kong, "plugins". It can also list the
	// filter types ExtensionRef and ExternalAuth, or the kind of an extension. They close
	// no path and are not reported. Such a filter on a backendRef is among the Policies of
	// the whole rule, with the name of its backend at the end of its value.
	Handled []string
	// InferListeners is for tools that see only a part of a cluster. If [Attach] gets
	// no Gateways, or a parent is of another kind, it assumes one HTTP and one HTTPS
	// listener, and guesses which of them a sectionName or port means.
	InferListeners bool
	// Kong, from kong.New, applies the konghq.com/ annotations of routes and their
	// Services, such as strip-path. If it is nil, those of routes get a warning.
	Kong ingress.Rewriter
	// BackendTLSPolicies apply to the backends of the routes. Their CAs come from
	// Cluster.Object.
	BackendTLSPolicies []*BackendTLSPolicy
	// Mode, if it is Compat, derives no reverse mapping from a URLRewrite, since the API
	// has none.
	Mode ingress.Mode
	// Traefik, from traefik.New, reads the Middlewares that ExtensionRef filters name.
	// If it is nil, their rules answer 500.
	Traefik ingress.Rewriter
}

// Translate returns an entry for each match and each hostname of the routes of
// one listener. It orders the routes as the API does, by creation time and then
// by "namespace/name", and does not retain them. A nil route is skipped, and c
// may be nil. The entries of one rule share their slices: do not modify them.
//
// The problems report what cannot be served. An invalid match, or a rule beyond the
// API's limits, is left out unless the rule is guarded, in which case it answers 500.
// So does a rule with an invalid filter, an unhandled guard or no valid backend,
// through a backend that is Invalid.
//
// Build the table with route.Options{AnyDepthWildcard: true, TryNextHost: true},
// which is how the API ranks hostnames.
func Translate(routes []*HTTPRoute, c *ingress.Cluster) ingress.Translation {
	return new(Options).Translate(routes, c)
}

// Translate is like the function [Translate], with options.
func (o *Options) Translate(routes []*HTTPRoute, c *ingress.Cluster) (out ingress.Translation) {
	o = cmp.Or(o, new(Options))
	t := o.translate(ordered(routes, &out), nil, nil, c)
	t.Entries = o.yieldToExact(t.Entries)
	dialect.Protect(&t, nil, c)
	return ingress.Translation{Entries: t.Entries, Problems: append(t.Problems, out.Problems...)}
}

// ordered returns the routes by precedence. It reports and drops duplicates.
func ordered(routes []*HTTPRoute, out *ingress.Translation) []*HTTPRoute {
	routes = slices.DeleteFunc(slices.Clone(routes), func(r *HTTPRoute) bool { return r == nil })
	slices.SortStableFunc(routes, func(a, b *HTTPRoute) int {
		return cmp.Or(a.Created.Compare(b.Created), compareNamespaces(a.namespace(), b.namespace()), cmp.Compare(a.Name, b.Name))
	})
	seen := make(map[ingress.Source]bool, len(routes))
	return slices.DeleteFunc(routes, func(r *HTTPRoute) bool {
		report := dialect.Report{Out: out, Source: r.source()}
		if seen[report.Source] {
			report.Error(CodeDuplicate, rewrite.Origin{}, "another HTTPRoute has this namespace and name: this one is not served")
			return true
		}
		seen[report.Source] = true
		return false
	})
}

func (o *Options) translate(
	routes []*HTTPRoute, classes map[ingress.Source]gatewayClass, x *expansion, c *ingress.Cluster,
) (out ingress.Translation) {
	tls, reading := indexTLS(o.BackendTLSPolicies, c), dialect.NewReading(c)
	c = dialect.WithoutLedger(c) // the entries from Kong's and Traefik's rewriters count only once, for the route
	digests := make(map[ingress.ObjectRef]string)
	for _, r := range routes {
		x.begin(r)
		t := translator{Options: o, c: c, classes: classes, tls: tls, reading: reading, digests: digests, expansion: x}
		t.route(field{&dialect.Report{Out: &out, Source: r.source()}, "spec"}, r)
	}
	out.Entries = keepPrecedence(out.Entries, routes)
	if o.Mode == ingress.Compat {
		dialect.LeaveResponses(out.Entries)
	}
	if len(classes) == 0 && o.Traefik != nil {
		inferRanking(out.Entries, routes)
	}
	out.Validate(c)
	return out
}

func (r *HTTPRoute) namespace() string { return cmp.Or(r.Namespace, "default") }

func (r *HTTPRoute) source() ingress.Source {
	return ingress.Source{Kind: routeKind, Namespace: r.namespace(), Name: r.Name}.Object()
}

// A translator makes the entries of one HTTPRoute.
type translator struct {
	*Options
	c           *ingress.Cluster
	classes     map[ingress.Source]gatewayClass // by Gateway
	tls         tlsPolicies
	reading     dialect.Reading              // of Middlewares
	digests     map[ingress.ObjectRef]string // of the objects that filters name
	expansion   *expansion
	kong        *kongRoute
	traefik     bool // a parent belongs to Traefik
	middlewares bool // those of Traefik are read
	object      *HTTPRoute
	hosts       []string
	guards      dialect.Report // of the route's annotations
}

func (t *translator) route(spec field, r *HTTPRoute) {
	t.guards = *spec.Report
	t.readGuards(&t.guards, dialect.Ingress, r.Annotations)
	t.kong = t.readKong(spec, r)
	t.traefik = slices.ContainsFunc(r.Parents, func(p ParentRef) bool { return t.classes[r.parent(p)].is(traefik) })
	t.object, t.middlewares = r, t.Traefik != nil && t.mayBeTraefiks(r)
	field{&t.guards, spec.key}.unread(r.Unread, "useDefaultGateways")
	t.hosts = readHosts(spec.in(".hostnames"), r.Hostnames)
	if len(t.hosts) == 0 {
		return
	}
	rules, total := spec.in(".rules"), 0
	if len(r.Rules) == 0 {
		t.rule(rules, Rule{})
	}
	for i, rule := range rules.bounded(r.Rules, maxItems) {
		at, n := rules.item(i).part(), total+max(len(rule.Matches), 1)
		at.Source.Rule = i
		if n > maxTotal {
			at.Error(CodeLimit, at.in(".matches").origin(), "the rules up to here have %d matches: at most %d are allowed, and this rule is not served; write a second HTTPRoute", n, maxTotal)
			t.closeIfGuarded(at, rule)
			continue
		}
		total = n
		if rule.Name != "" && (!isSectionName(rule.Name) || slices.ContainsFunc(r.Rules[:i], func(o Rule) bool { return o.Name == rule.Name })) {
			at.in(".name").badValue("the name %.64q is invalid or repeated: write a unique one of lower-case letters, digits and hyphens", rule.Name)
		}
		if !r.HasTwin(i - 1) {
			t.rule(at, rule)
		}
	}
	for i := maxItems; i < len(r.Rules); i++ {
		at := rules.item(i).part()
		at.Source.Rule = i
		t.closeIfGuarded(at, r.Rules[i])
	}
}

// readHosts returns the distinct valid hostnames, or [""] if there are no names.
func readHosts(at field, names []string) (hosts []string) {
	if len(names) == 0 {
		return []string{""}
	}
	for i, name := range at.bounded(names, maxItems) {
		if host, err := parseHostname(name); err != nil {
			at.Error(CodeHostname, at.item(i).origin(), "%v", err)
		} else if !slices.Contains(hosts, host) {
			hosts = append(hosts, host)
		}
	}
	return hosts
}

func (t *translator) rule(at field, r Rule) {
	if len(r.Matches) == 0 {
		r.Matches = []Match{{}}
	}
	at.unread(r.Unread, "sessionPersistence.idleTimeout", "sessionPersistence.header")
	guards := t.ruleGuards(at, &r)
	matches := t.matches(at.in(".matches"), &r, &guards)
	if len(matches) == 0 {
		return
	}
	e, upgrade := t.action(at, &r)
	guards.Include(at.Report)
	if guards.Closed() {
		e.Backends = nil // it protects all of them
	}
	guards.Finish(&e)
	at.Out.Entries = slices.Grow(at.Out.Entries, len(matches))
	for _, m := range matches {
		e.Source, e.Pattern, e.When = at.Source, m.Pattern, m.When
		e.Source.Path = m.Value
		entries := t.kong.apply(at, e, r.Matches[m.Value].Path)
		if upgrade != nil {
			entries = t.withUpgrade(e, *upgrade, &r)
		}
		if e.Policies.Guarded() && t.isLeftOut(entries) {
			entries = t.closeForKong(at, e, r.Matches[m.Value].Path)
		}
		if !t.expansion.allows(t.object, t.copiesOf(entries)) {
			e.Pattern.Host = ""
			at.Out.Entries = append(at.Out.Entries, e)
			continue
		}
		for _, e := range entries {
			t.add(at.Out, e)
		}
	}
}

// hostsOf returns the hosts under which e is added. A match is translated only for the route's first
// hostname, so an entry with that host stands for all hostnames. Kong's host-aliases add entries
// with other hosts. Each of them stands for itself, or for nothing if the route has that hostname.
func (t *translator) hostsOf(e *ingress.Entry) []string {
	switch slices.Index(t.hosts, e.Pattern.Host) {
	case 0:
		return t.hosts
	case -1:
		return []string{e.Pattern.Host}
	}
	return nil
}

func (t *translator) copiesOf(entries []ingress.Entry) (n int) {
	for i := range entries {
		n += len(t.hostsOf(&entries[i]))
	}
	return n
}

// add adds an entry for each of its hosts.
func (t *translator) add(out *ingress.Translation, e ingress.Entry) {
	part := e.Source.Part
	for _, host := range t.hostsOf(&e) {
		e.Pattern.Host, e.Source.Part = host, host
		if part != "" {
			e.Source = dialect.Part(e.Source, part)
		}
		out.Entries = append(out.Entries, e)
	}
}

// matches returns the routes of a rule's matches, with their indexes as values.
func (t *translator) matches(at field, rule *Rule, guards *dialect.Report) (routes []route.Route[int]) {
	list, isGuarded := rule.Matches, sync.OnceValue(func() bool { return t.isGuarded(at, *rule) })
	for i := range at.bounded(list, maxMatches) {
		at, r := at.item(i).part(), route.Route[int]{Value: i}
		r.Pattern, r.When = readMatch(at, &list[i], t.hosts[0], t.c)
		ok := !at.Omitted()
		if ok && t.traefik {
			noteSearch(at, list[i].Path)
		}
		if !ok && list[i].Path.isInvalidLiteral() && isGuarded() {
			r.Pattern = list[i].Path.covering(t.hosts[0])
		}
		if !ok && (list[i].mayHaveLostGuard() || guards.Protected() || t.mayBeGuarded(rule) || isGuarded()) {
			guards.Close(CodeGuard)
			r.Pattern, ok = standIn(at, r.Pattern, t.c)
			r.When = route.Conditions{}
		}
		if ok {
			routes = append(routes, r)
		}
	}
	return routes
}

// action returns what the entries of a rule have in common, and the redirect of one
// scheme if a Middleware has one.
func (t *translator) action(at field, r *Rule) (ingress.Entry, *ingress.Entry) {
	f := filters{t: t, hook: rewrite.AfterLocation, matches: r.Matches}
	f.read(at.in(".filters"), r.Filters, t.c)
	e := ingress.Entry{Redirect: cmp.Or(f.redirect, f.byURL), Rules: f.rules, RequestHeaders: f.request, ResponseHeaders: f.response}
	e.CORS = f.corsFor(e.Redirect)
	e.Timeouts = r.Timeouts.read(at.in(".timeouts"))
	e.Retry, e.SendPrefix = cmp.Or(r.Retry.read(at.in(".retry")), f.retry), f.sendPrefix
	e.MaxBodySize, e.BufferRequest = f.maxBody, f.buffers
	e.Affinity = r.SessionPersistence.read(at.in(".sessionPersistence"))
	if !at.Closed() {
		e.Mirrors = t.mirrors(at.in(".filters"), r.Filters)
	}
	switch at := at.in(".backendRefs"); {
	case f.redirect != nil && len(r.BackendRefs) > 0:
		at.badFilter("a RequestRedirect excludes backendRefs: keep the filter to redirect requests, or backendRefs to forward them")
	case f.redirect != nil, at.Closed(), f.byURL != nil && len(r.BackendRefs) == 0:
	case len(r.BackendRefs) == 0:
		if f.upgrade == nil {
			at.Warn(CodeNoBackend, at.origin(), "the rule neither forwards nor redirects: requests are answered with 500; write backendRefs").Status = 500
		}
		e.Backends = []ingress.Backend{{Weight: 1, Invalid: true}}
	default:
		for i := range at.bounded(r.BackendRefs, maxItems) {
			e.Backends = append(e.Backends, t.backend(at.item(i).part(), &r.BackendRefs[i], r))
		}
	}
	return e, f.upgrade
}

func (t *translator) backend(at field, ref *BackendRef, r *Rule) ingress.Backend {
	b := readBackend(at, ref, t.c)
	t.tls.apply(at, &b, t.c)
	at.Where = "for this backend's share: "
	f := filters{t: t, hook: rewrite.Forward, matches: r.Matches}
	f.read(at.in(".filters"), ref.Filters, t.c)
	if hasFilter(ref.Filters, filterRewrite) && hasFilter(r.Filters, filterRewrite) {
		at.in(".filters").badFilter("the rule has a URLRewrite already: remove one")
	}
	if at.Closed() {
		b.Invalid = true
	} else {
		b.Rules, b.RequestHeaders, b.ResponseHeaders = f.rules, f.request, f.response
	}
	return b
}
