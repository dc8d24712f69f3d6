package ingress

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
	"github.com/readdress/readdress/route/ingress/policy"
)

// This file keeps a path that is protected (guarded or closed) under one host from being open under another.
// Here www.shop.example is an alias, which serves the Service of shop.example under a second name:
//
//	shop.example               /admin/logo, /admin (guarded), /
//	www.shop.example, before   /
//	www.shop.example, after    /admin/logo (a copy of /), /admin (closed), /
//
// The / of the alias "exposes" /admin: it forwards to the same Service without the guard. It is a "detour",
// because it also gets the requests for /admin. The closed copy of /admin is a "stand-in". The open /admin/logo
// is an "exception" to the guard, and stays open. Start at closeDetours, where h is the host that is checked
// (the alias), g a protected route (/admin), g.home the host of g, and r a route of h.
//
// The rest is for rarer detours, which can wait for a second reading: around a guard that is for one scheme
// only, that is in another routing table (each kind of object has its own), or that is "unserved" (in no
// table, as when its object was rejected). A dialect is the translator for one Ingress controller.

// findAliases looks for Ingress paths that a dialect has repeated under further hosts. The first
// host of a path is the one that it was written for.
//
// A copy under a narrower host, as from *.example to a.example, is inherited: the dialect has made it
// because its controller falls back on the wider host. findAliases returns those copies, each with
// that host. Any other host with a copy is an alias, and the first host is added to its aliasOf.
func findAliases(entries []Entry, hosts map[string]*hostRoutes) (inherited map[*Entry]string) {
	first, inherited := make(map[Source]string, len(entries)), make(map[*Entry]string)
	for i := range entries {
		e := &entries[i]
		if e.Source.Kind != "Ingress" || len(e.Backends) == 0 || e.Closed == CodeBypass {
			continue
		}
		path, h := e.Source, hosts[e.host()]
		path.Part = ""
		switch main, ok := first[path]; {
		case !ok:
			first[path] = h.name
		case hostname.IsWider(main, h.name):
			inherited[e] = main
		case main != h.name && !slices.Contains(h.aliasOf, main):
			h.aliasOf = append(h.aliasOf, main)
		}
	}
	return inherited
}

// isInherited reports whether a dialect has copied c from a wider host.
func (p *protector) isInherited(c *candidate) bool {
	_, isCopy := p.inherited[c.Entry]
	return isCopy || c.isInheritedFromRoot()
}

// isInheritedFromRoot reports whether e was copied to its host from the root HTTPProxy of a wildcard. Finding
// the same route under both hosts would not prove that, because two roots can include one route. Only
// Source.Part shows it: the Part begins with the host of the root, and in a copy it ends with the new host.
func (e *Entry) isInheritedFromRoot() bool {
	if e.Source.Kind != "HTTPProxy" {
		return false
	}
	part, host := e.Source.Part, e.Pattern.Host
	return !strings.HasPrefix(part, host) && strings.HasSuffix(part, " "+controllers.PartUnder+host)
}

// wildcardsOf iterates over the wildcards that can cover a host, from the closest one.
func wildcardsOf(host string) iter.Seq[string] {
	return func(yield func(string) bool) {
		_, rest, ok := strings.Cut(host, ".")
		for ok && yield("*."+rest) {
			_, rest, ok = strings.Cut(rest, ".")
		}
	}
}

// guardsNear iterates over the protected routes for which h may have a detour. They share a Service with h, and
// their host is h itself, a host of which h is an alias, a wildcard over either, or no host. If h has the rules
// without a host, the routes of every host count.
//
// It also enforces the limits on work. What the caller does with g is charged to the namespace of g. Once that
// is past a limit, its guards under other hosts are skipped, and h later closes all routes to their Service.
func (p *protector) guardsNear(h *hostRoutes) iter.Seq[*candidate] {
	hosts := []string{everyHost}
	if h.name != "" {
		hosts = []string{""}
		for _, name := range append([]string{h.name}, h.aliasOf...) {
			hosts = append(hosts, name)
			for wildcard := range wildcardsOf(name) {
				hosts = append(hosts, wildcard)
				if p.options == nil || !p.options.AnyDepthWildcard {
					break
				}
			}
		}
	}
	return func(yield func(*candidate) bool) {
		for to := range h.targets {
			for _, host := range hosts {
				for _, g := range p.guards[guardKey{host, to}] {
					if p.requestsReachGuard(h, g) {
						continue
					}
					if g.home != h && p.isPastLimit(h, g.Source.Namespace) {
						h.skip(to)
						h.overBudget = h.overBudget || p.spent[g.Source.Namespace] > p.limit
						break
					}
					before := h.cost()
					more := yield(g)
					p.spent[g.Source.Namespace] += int64(h.cost() - before)
					if !more {
						return
					}
				}
			}
		}
	}
}

// requestsReachGuard reports whether the requests for h reach g itself, so that there is no detour around it.
// A guard for one scheme does not count, because the requests with the other scheme pass it by.
func (p *protector) requestsReachGuard(h *hostRoutes, g *candidate) bool {
	// Rare: the table of Ingresses is asked before that of h, so requests reach g there. But it tries only one
	// host, so an Ingress for a.example can hide a g of *.example (protect_hidden.go).
	inEarlierTable := h.sharesHostAcrossTables(g) && g.Source.Kind == "Ingress" && !p.isHidden(h, g)
	isTried := (g.home == h || inEarlierTable) && !g.isUnserved()
	guardsOneScheme := g.When.Scheme != "" && g.Policies.Guarded()
	return isTried && !guardsOneScheme
}

// isPastLimit reports whether no more guards of a namespace are to be checked against h.
func (p *protector) isPastLimit(h *hostRoutes, namespace string) bool {
	return p.spent[namespace] > p.limit || h.name != "" && p.additions[[2]string{h.name, namespace}] > maxStandIns
}

func (h *hostRoutes) cost() int { return h.work + workPerCopy*h.copies }

// skip records that the guards of a target (a Service or an address) have not been checked against h.
func (h *hostRoutes) skip(to Target) {
	if h.unchecked == nil {
		h.unchecked = make(map[Target]bool)
	}
	h.unchecked[to] = true
}

// sharesHostAcrossTables reports whether g has the host of h in another table, as an HTTPRoute beside an Ingress.
func (h *hostRoutes) sharesHostAcrossTables(g *candidate) bool {
	return g.home.name == h.name && g.Source.Kind != h.list[0].Source.Kind
}

// targets iterates over the distinct targets of the host's valid backends, each with its first route.
func (h *hostRoutes) targets(yield func(Target, *candidate) bool) {
	seen := make(map[Target]bool)
	for _, r := range h.list {
		for i := range r.Backends {
			for _, to := range r.Backends[i].exposedTargets() {
				if !r.Backends[i].Invalid && !seen[to] {
					seen[to] = true
					if !yield(to, r) {
						return
					}
				}
			}
		}
	}
}

// closeDetours returns the entries to add to h: first the copies for exceptions (/admin/logo), and then the
// stand-ins (/admin). For each guard it finds a detour, closes the path, and reopens the exceptions.
func (p *protector) closeDetours(h *hostRoutes) []*candidate {
	var forExceptions, newStandIns []*candidate
	var allCompeting []competingRoutes
	isCopied, standIns := make(map[exception]bool), make(map[match]*candidate)
	for g := range p.guardsNear(h) {
		h.work++
		if h.work > maxWork {
			return nil
		}
		key := h.matchOf(g)
		detour, scheme, competing := p.detour(h, g, standIns[key])
		if competing != nil { // rare: h has an open /admin too, so close only the requests that miss it (protect_gaps.go)
			allCompeting = append(allCompeting, *competing)
			for _, gap := range p.findGaps(h, *competing, &g.Path) {
				p.closeGap(h, g, gap)
			}
		}
		if detour == nil {
			continue
		}
		// Close the path. The guards that have the same path and conditions share one stand-in.
		if standIns[key] == nil {
			standIns[key] = h.countedCopyOf(g, Entry{When: route.Conditions{Scheme: scheme}, Policies: g.Policies, Closed: CodeBypass})
			newStandIns = append(newStandIns, standIns[key])
			p.additions[[2]string{h.name, g.Source.Namespace}]++
			p.report(h, g, detour)
		}
		standIns[key].standIn(g, detour)
		if standIns[key].When.Scheme != scheme {
			standIns[key].When.Scheme = "" // two guards of the path need it for different schemes
		}
		// Keep each exception to g open. Near yields the routes whose paths may overlap that of g.
		for inner := range g.home.index().Near(g.Beginning()) {
			h.work++
			if g.home == h {
				continue // the exceptions to g are routes of h already
			}
			if !inner.isOpenExceptionTo(g, detour) {
				continue
			}
			x := exception{h.matchOf(inner), inner.schemeBeside(g)}
			if isCopied[x] {
				continue
			}
			copied := h.copyException(inner, detour, x.scheme)
			if copied != nil {
				forExceptions, isCopied[x] = append(forExceptions, copied), true
			}
		}
	}
	// Rare: an open /admin of h settles only one alternative of a guarded /(admin|metrics). Check the others.
	h.gapWork = 0 // this search gets a fresh budget
	for _, competing := range allCompeting {
		p.closeAlternatives(h, competing)
	}
	return append(forExceptions, newStandIns...)
}

// standIn records that c stands in for g. The Services of g become its invalid backends, so that ordering
// sees that detour exposes c, and puts c first.
func (c *candidate) standIn(g, detour *candidate) {
	c.standsFor = append(c.standsFor, g)
	for _, b := range g.Backends {
		b.Service.Namespace = b.Target(g.Source).Namespace
		invalid := Backend{Service: b.Service, Upstream: b.Upstream, Addresses: b.Addresses, Weight: 1, Invalid: true}
		c.Backends = append(c.Backends, invalid)
	}
	// Ordering puts c only before the routes that lack one of its guards. Suppose that c has the login of an
	// earlier entry, g has an allowlist, and detour has that login too. Then detour would stay in front. So c
	// drops its guards, because a closed entry without guards counts as stricter than any route that forwards.
	if !detour.WeakerThan(c.Entry) {
		c.Policies = nil
	}
}

// report warns of a new stand-in for g under h. It is silent if the table of g serves the requests anyway, or
// if the detour is inherited from a wider host, which gets the warning.
func (p *protector) report(h *hostRoutes, g, detour *candidate) {
	isHidden := h.sharesHostAcrossTables(g) && g.Source.Kind == "Ingress" && p.isHidden(h, g)
	servedByOtherTable := h.sharesHostAcrossTables(g) && !g.isUnserved() && !isHidden
	reportedForWiderHost := g.home.name != h.name && p.isInherited(detour)
	if servedByOtherTable || reportedForWiderHost {
		return
	}
	code, remedy := CodeBypass, "serve the path there too, or narrow that route"
	if isHidden {
		remedy = "a narrower host with Ingresses of its own does not try this one, so " + remedy
	}
	if g.isUnserved() {
		code, remedy = CodeDropped, remedyForUnserved
	}
	p.problems = append(p.problems, Problem{
		Severity: Warning, Code: code, Nature: code.Nature(), Status: 500, Source: g.Source, Related: []Source{detour.Source},
		Detail: closedDetail(g, detour, cmp.Or(detour.Pattern.Host, "unknown hosts"), remedy),
	})
}

const remedyForUnserved = "correct what keeps the path from being served"

func closedDetail(g, detour *candidate, host, remedy string) string {
	return fmt.Sprintf("%s would forward its requests without its protection, so %.64q answers 500 under %s: %s",
		detour.describe(), g.Pattern.Path, host, remedy)
}

func (r *candidate) describe() string {
	if r.isDefaultBackend() {
		return "a default backend"
	}
	return fmt.Sprintf("the route %.128q", r.Pattern)
}

// setsSameGuards reports whether e sets each annotation or field that one of guards comes from, with whatever
// value. Only the ends of the names are compared, so an Origin of e may have a prefix that the guard's lacks.
func (e *Entry) setsSameGuards(guards policy.List) bool {
	return !slices.ContainsFunc(guards, func(g policy.Policy) bool {
		return !slices.ContainsFunc(e.Policies, func(p policy.Policy) bool { return strings.HasSuffix(p.Origin, g.Origin) })
	})
}

// A match identifies the requests that a route matches, apart from their scheme.
type match struct {
	pattern route.Pattern
	when    string
}

// matchOf returns what c would match under the host h.
func (h *hostRoutes) matchOf(c *candidate) match {
	when := c.When
	when.Scheme = ""
	return match{route.Pattern{Host: h.name, Path: c.Pattern.Path, Type: c.Pattern.Type}, when.Key()}
}

func (h *hostRoutes) countedCopyOf(c *candidate, e Entry) *candidate {
	h.copies++
	return h.copyOf(c, e)
}

// copyOf returns a new route for h, which has the path and conditions of c and does what e does. Of the
// conditions of e, it keeps only the scheme: the copy of a detour for GET is not limited to GET.
func (h *hostRoutes) copyOf(c *candidate, e Entry) *candidate {
	m, scheme := h.matchOf(c), e.When.Scheme
	e.Source, e.Pattern, e.When = c.Source, m.pattern, c.When
	e.When.Scheme = scheme
	e.Source.Part = strings.TrimSpace(e.Source.Part + " under " + cmp.Or(h.name, "*") + m.pattern.Path)
	e.Role = NoRole
	if c.Role == RoleRejected || c.Role == RoleOverBudget { // these say which requests c is for, not what it does
		e.Role = c.Role
	}
	copied := newCandidate(&e, nil)
	copied.original = c
	return copied
}

var otherScheme = map[string]string{"http": "https", "https": "http"}

// detour looks for a route of h that would take the requests for g, the guarded /admin, to its Service:
//
//	h has                       results
//	/                           /, scheme, nil
//	/ and an open /admin        nil, "", competingRoutes that list both
//	/shop, or a guarded /admin  nil, scheme, nil
//
// scheme is usually empty. It is "http" if h has inherited g for https alone, so that only http needs a stand-in,
// and vice versa. standIn is the stand-in that an earlier guard of the same path has got, or nil.
func (p *protector) detour(h *hostRoutes, g, standIn *candidate) (_ *candidate, scheme string, _ *competingRoutes) {
	// The first loop finds the schemes for which h protects /admin already. The scheme "" stands for both.
	needsNoStandIn := make(map[string]bool)
	var redirect *candidate // a route that redirects all requests for the path
	for r := range h.index().Near(g.Beginning()) {
		h.work++
		if r.Pattern.Path == g.Pattern.Path && r.redirectsAll() && h.matchOf(r) == h.matchOf(g) {
			redirect = r
		}
		if r.isPlainTwinOf(g) {
			needsNoStandIn["http"] = true // rare: http is open on purpose
		}
		if r.Pattern.Path == g.Pattern.Path && r.actsAsStandInFor(g) && h.matchOf(r) == h.matchOf(g) {
			needsNoStandIn[r.When.Scheme] = true // h has a protected /admin of its own
			if needsNoStandIn[""] || len(needsNoStandIn) > 1 {
				return nil, "", nil
			}
			if p.isInherited(r) {
				scheme = otherScheme[r.When.Scheme]
			}
		}
	}
	if standIn != nil && standIn.When.Scheme != "" {
		standIn = nil // it covers only one scheme, and g may need the other
	}
	// The second loop classifies the routes that expose g. Those in an empty case are harmless.
	var broader, samePath []*candidate
	var accident *candidate // a route that is not broader than g, but opens /admin although nobody meant that
	for r := range h.index().Near(g.Beginning()) {
		if needsNoStandIn[r.When.Scheme] || !r.Exposes(g.Entry) {
			continue
		}
		isClosedAlready := standIn != nil && r.Exposes(standIn.Entry)
		isBehindRedirect := redirect != nil && redirect.surelyPrecedes(r)
		if isClosedAlready || isBehindRedirect {
			continue
		}
		switch relation := g.Compare(&r.Path); {
		case r.hasOwnPartsLike(g): // rare: the path of r has closed entries of its own for what g closes
		case relation == overlap.Narrower, relation == overlap.Crossing, r.mayTakeRefusedPath(g):
			// The usual case: r is / (g is Narrower) or /.*\.php (Crossing). The third test is rare. It
			// holds if the paths that g should protect are not known exactly, so that no r is an exception.
			broader = append(broader, r)
		case p.isFalseException(r, g): // rare: r is a copy of a route that loses to g under g.home
			accident = cmp.Or(accident, r)
		case relation == overlap.Apart, relation == overlap.Wider, r.isExceptionTo(g): // r is /shop or /admin/logo
		case p.isAccident(h, r, g): // as an open /admin that an alias has copied
			accident = cmp.Or(accident, r)
		default: // r is an /admin that is meant to be open
			samePath = append(samePath, r)
		}
	}
	switch {
	case accident != nil, broader == nil: // an accident is the detour; without one or a broader route, this returns nil
		return accident, scheme, nil
	case samePath == nil: // the usual detour: if possible a route such as /, to which exceptions can be copied
		i := slices.IndexFunc(broader, func(r *candidate) bool { return r.matchesAllOf(g) })
		return broader[max(i, 0)], scheme, nil
	}
	return nil, "", &competingRoutes{g, scheme, samePath, broader}
}

// isPlainTwinOf reports whether r and g come from the same path of an object, and r serves it over
// http and g over https. The dialect has then left http open on purpose, because the guard, such as a
// check of client certificates, belongs to the TLS listener.
func (r *candidate) isPlainTwinOf(g *candidate) bool {
	path := g.Source
	path.Part = ""
	return r.Source == path && r.Pattern.Host == g.Pattern.Host && r.When.Scheme == "http" && g.When.Scheme == "https"
}

func (e *Entry) redirectsAll() bool {
	return len(e.Backends) == 0 && e.Redirect != nil && e.When.Scheme == ""
}

// isAccident reports whether r, an open route of h with the same path as g, is there although nobody meant to
// open that path. An open /admin that was written for internal.example is meant, and so is no accident.
func (p *protector) isAccident(h *hostRoutes, r, g *candidate) bool {
	from, isInherited := p.inherited[r.Entry]
	isForSameHost := g.home.name == h.name || isInherited && g.home.name == from
	switch {
	case g.Closed == CodeDropped && isForSameHost:
		// The object of g was rejected. If r sets the same guards, it counts as another version of that object.
		return !r.setsSameGuards(g.Policies)
	case h.sharesHostAcrossTables(g), g.home == h:
		// r is on the host of g, in another table or for another scheme. Does it have only some of the guards?
		return g.Policies.Guarded() && g.Policies.Covers(r.Policies) && !g.isUnserved()
	}
	// Nobody has written the path for h if r is the default backend for unknown hosts, or h is an alias.
	return r.isDefaultBackend() && h.name == "" || slices.Contains(h.aliasOf, g.home.name)
}

// actsAsStandInFor reports whether c, which has the path and conditions of g, already does what a stand-in
// would. It does if it protects all Services of g as well as g does, or if it is the redirect that the object
// of g has for one scheme.
func (c *candidate) actsAsStandInFor(g *candidate) bool {
	if g.isRefused() && c.Source.Kind == "Ingress" {
		// The host of g is not served for lack of budget. An Ingress's route can lose to an open one for the
		// same path, which is older or belongs to a narrower host. Only a stand-in is sure to be put in front.
		return false
	}
	if len(c.Backends) == 0 {
		return c.When.Scheme != "" && c.Source.Object() == g.Source.Object()
	}
	if !c.isProtected() || c.WeakerThan(g.Entry) {
		return false
	}
	for to := range g.targets {
		if !c.leadsTo(to) {
			return false
		}
	}
	return true
}
