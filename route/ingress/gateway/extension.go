package gateway

// This file translates the ExtensionRef filters of an HTTPRoute's rule into entries (routes). The only kind that
// is supported is a Middleware of Traefik. Package traefik can already read one for an Ingress, so
// filters.middleware gives it a made-up Ingress with one path and that Middleware, and merges the result.
//
// The last entry of the result is the path's own, with the Middleware's rewrites, headers and policies. A
// redirectScheme puts another before it, the "upgrade": an entry for the same path that applies to one
// scheme, usually http, and redirects to the other.

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/policy"
)

// An ExtensionRef names an object of the implementation, in the route's namespace.
type ExtensionRef struct {
	Group string `json:"group"`
	Kind  string `json:"kind"`
	Name  string `json:"name"`
}

const (
	filterExtension = "ExtensionRef"
	traefikGroup    = "traefik.io"
)

// HasTwin reports whether a rule has an ExtensionRef filter, and is followed by one with the same matches and
// nothing else, its twin. Traefik drops a rule while its Middleware is missing. The twin then answers with an
// error, so that the requests do not reach a broader rule. Here such a rule is closed and not dropped, so a
// twin gets no entry.
func (r *HTTPRoute) HasTwin(rule int) bool {
	if rule < 0 || rule+1 >= len(r.Rules) || !hasFilter(r.Rules[rule].Filters, filterExtension) {
		return false
	}
	next := &r.Rules[rule+1]
	return len(next.Filters)+len(next.BackendRefs)+len(next.Unread) == 0 && reflect.DeepEqual(next.Matches, r.Rules[rule].Matches)
}

// handles reports whether the caller implements f.
func (t *translator) handles(f *Filter) bool { return f.mayGuard() && f.isAmong(t.Handled) }

func (f *Filter) isAmong(list []string) bool {
	return slices.Contains(list, f.Type) || slices.Contains(list, f.kind())
}

func (f *Filter) kind() string {
	if f.Type == filterExtension && f.ExtensionRef != nil {
		return cmp.Or(f.ExtensionRef.Kind, f.Type)
	}
	return f.Type
}

// readsMiddleware reports whether f, a filter of a rule, is left to Traefik's rewriter.
func (t *translator) readsMiddleware(f *Filter) bool {
	return t.middlewares && !t.handles(f) && f.isMiddleware()
}

// isMiddleware reports whether f is a valid reference to a Middleware of Traefik.
func (f *Filter) isMiddleware() bool {
	isMiddleware := f.Type == filterExtension && f.kind() == "Middleware" && f.ExtensionRef.Group == traefikGroup
	return isMiddleware && len(f.Unread) == 0 && isSectionName(f.ExtensionRef.Name)
}

// mayBeTraefiks reports whether no parent of r is known to have another controller.
func (t *translator) mayBeTraefiks(r *HTTPRoute) bool {
	return !slices.ContainsFunc(r.Parents, func(p ParentRef) bool {
		c := t.classes[r.parent(p)]
		return !c.is(traefik) && (c.controller != "" || c.ranking() != nil) // only a known implementation has a ranking
	})
}

// middleware adds a Middleware to f, which has the effect of the rule's earlier filters. Problems are reported
// to at, the filter's place in the HTTPRoute. badFilter closes the rule, which then answers with an error.
func (f *filters) middleware(at field, name string) {
	// f.t.reading limits the bytes of Middlewares that a namespace may have read. translateMiddleware adds them.
	withinBudget := f.t.reading.Add(at.Source.Namespace, 0)
	if !withinBudget {
		at.Record(at.origin(), "Middleware", name, false)
		at.badFilter(dialect.TooMuchReading, name, dialect.RaiseBudget())
		return
	}
	ref := ingress.ObjectRef{Group: traefikGroup, Kind: "Middleware", Namespace: at.Source.Namespace, Name: name}
	if dialect.Digest(f.t.c, ref) == "" {
		at.Record(at.origin(), "Middleware", name, false)
		at.badFilter("Middleware %s was not found in the route's namespace: provide it, or %v", name, dialect.Handle("Middleware")).Missing = ref
		return
	}
	if !controllers.TraefikFinds(at.Source.Namespace, name) {
		at.Warn(CodeFilter, at.origin(), "Traefik does not find a Middleware with a dot or two hyphens in a row in its name or namespace, and drops the rule: use other names")
	}
	entries := f.translateMiddleware(at, name)
	if len(entries) == 0 {
		at.badFilter("Middleware %s cannot be applied to this path: use a filter of the Gateway API", name)
		return
	}
	e, upgrades := &entries[len(entries)-1], len(entries) > 1 // the path's own entry, and whether an upgrade precedes it
	// Take over the policies, such as authentication.
	for _, p := range e.Policies {
		p.Origin = at.key
		at.Policies = append(slices.Clip(at.Policies), p)
		access, ok := p.Spec.(*policy.Access)
		asksAuthService := ok && access.External != nil && p.Enforcer != nil
		if asksAuthService && (f.rules != nil || slices.ContainsFunc(f.request, concernsAuth)) {
			at.badFilter("the authentication service would not see what earlier filters change in the request: list this one before them")
		}
	}
	// Take over the redirects, if an entry can keep their order among the earlier filters.
	redirects := f.redirect != nil || f.byURL != nil // byURL redirects only the URLs that match an expression
	addsRedirect := upgrades || e.Redirect != nil
	followsURLChange := f.rules != nil || redirects
	switch {
	case e.IsClosed():
		at.Close(cmp.Or(e.Closed, CodeFilter))
	case addsRedirect && followsURLChange, upgrades && f.upgrade != nil:
		at.badFilter("a redirecting Middleware cannot follow a rewrite or another redirect: put it first")
	case upgrades:
		f.upgrade = &ingress.Entry{
			When:            entries[0].When,
			Redirect:        entries[0].Redirect,
			ResponseHeaders: f.response,
			CORS:            f.corsFor(entries[0].Redirect),
		}
	}
	for _, rule := range e.Rules { // the rest simply accumulates
		f.rule(at, rule.Action)
	}
	f.request = append(f.request, e.RequestHeaders...)
	f.response = slices.Concat(e.ResponseHeaders, f.response) // a response passes the Middlewares in reverse
	f.byURL = cmp.Or(f.byURL, e.Redirect)
	f.cors = cmp.Or(f.cors, e.CORS)
	f.retry = cmp.Or(f.retry, e.Retry)
	f.maxBody = min(cmp.Or(f.maxBody, e.MaxBodySize), cmp.Or(e.MaxBodySize, f.maxBody)) // the lower limit; 0 is none
	f.buffers = f.buffers || e.BufferRequest
	f.sendPrefix = f.sendPrefix || e.SendPrefix
	f.corsFirst = f.corsFirst || e.CORS != nil && !redirects
}

// corsFor returns the CORS policy for an entry with the redirect r, which may be nil. If the Middleware for
// CORS comes before the one that redirects, preflights are answered and not redirected.
func (f *filters) corsFor(r *ingress.Redirect) *ingress.CORS {
	if r == nil || !f.corsFirst {
		return f.cors
	}
	c := *f.cors
	c.BeforeRedirect = true
	return &c
}

// concernsAuth reports whether an operation changes what an authentication service gets.
// Package guard never passes it a client's X-Original headers.
func concernsAuth(op ingress.HeaderOp) bool {
	return op.Op != ingress.RemoveHeader || !strings.HasPrefix(op.Name, "X-Original-")
}

// translateMiddleware returns the entries of the made-up Ingress with the named Middleware. Its path is the
// rule's own if the rule has one literal match and no earlier filter rewrites it, and otherwise "/".
func (f *filters) translateMiddleware(at field, name string) []ingress.Entry {
	const key = "traefik.ingress.kubernetes.io/router.middlewares"
	path := ingress.Path{Path: "/", Type: "Prefix", Backend: &ingress.BackendRef{Service: "none", Port: 80}}
	if m := f.matches[0].Path; len(f.matches) == 1 && m.Type != matchRegex && f.rules == nil {
		path.Path = cmp.Or(strings.TrimRight(m.Value, "/"), "/")
	}
	c := *cmp.Or(f.t.c, new(ingress.Cluster))
	c.Service, c.Object = nil, func(ref ingress.ObjectRef) ([]byte, bool) {
		text, ok := f.t.c.Object(ref)
		f.t.reading.Add(at.Source.Namespace, len(text))
		return text, ok
	}
	out := f.t.Traefik.Rewrite([]*ingress.Ingress{{
		Namespace: at.Source.Namespace, Name: at.Source.Name,
		Annotations: map[string]string{key: at.Source.Namespace + "_" + name + "@kubernetescrd"},
		Rules:       []ingress.Rule{{Host: f.t.hosts[0], Paths: []ingress.Path{path}}},
	}}, &c)
	for _, p := range out.Problems {
		if p.Origin.Key == key {
			p.Source, p.Origin, p.Related = at.Source, at.origin(), nil
			at.Out.Problems = append(at.Out.Problems, p)
		}
	}
	return out.Entries
}

// withUpgrade returns the entry e of a match, preceded by a copy of its rule's upgrade for the same requests.
// e is left out if the rule has no backends and the route gets only the scheme that is redirected.
func (t *translator) withUpgrade(e, upgrade ingress.Entry, r *Rule) []ingress.Entry {
	scheme := upgrade.When.Scheme
	upgrade.Source, upgrade.Role = dialect.Part(e.Source, controllers.PartUpgrade), ingress.RoleUpgrade
	upgrade.Pattern, upgrade.When = e.Pattern, e.When
	upgrade.When.Scheme = scheme
	if len(r.BackendRefs) == 0 && t.object.servesOnly(scheme) {
		if t.object.HasTwin(e.Source.Rule) { // the twin gets no entry, so the upgrade takes the other scheme too
			upgrade.When.Scheme = ""
		}
		return []ingress.Entry{upgrade}
	}
	return []ingress.Entry{upgrade, e}
}

// keepPrecedence restores the API's order among the rules for a path that has an upgrade. Say that one rule for
// /a tests a header, and another redirects http. The API prefers the first, but a routing table prefers the
// condition on the scheme. So each rule that can get http requests gets a copy with that condition too.
func keepPrecedence(entries []ingress.Entry, routes []*HTTPRoute) (out []ingress.Entry) {
	redirected, upgradeSources := make(map[route.Pattern]string), make(map[ingress.Source]bool)
	for i := range entries {
		if e := &entries[i]; e.Role == ingress.RoleUpgrade && e.When.Scheme != "" {
			redirected[e.Pattern.Canonical()], upgradeSources[e.Source] = e.When.Scheme, true
		}
	}
	if len(redirected) == 0 {
		return entries
	}
	secure := make(map[ingress.Source]bool)
	for _, r := range routes {
		secure[r.source()] = r.servesOnly("https")
	}
	for _, e := range entries {
		out = append(out, e)
		scheme := redirected[e.Pattern.Canonical()]
		servesScheme := scheme == "https" || scheme == "http" && !secure[e.Source.Object()]
		if !servesScheme || e.When.Scheme != "" {
			continue
		}
		redirectsItself := upgradeSources[dialect.Part(e.Source, controllers.PartUpgrade)]
		if !redirectsItself {
			e.Source, e.When.Scheme = dialect.Part(e.Source, scheme), scheme
			out = append(out, e)
		}
	}
	return out
}
