package gateway

import (
	"bytes"
	"cmp"
	"fmt"
	pathpkg "path"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/jsonread"
	"github.com/readdress/readdress/internal/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/judge"
)

// kongPlugins is a guard that Kong reads on HTTPRoutes and on their Services.
const kongPlugins = "konghq.com/plugins"

var anyGateway = &dialect.Controller{Name: "a Gateway"}

// readGuards records and reports the guards among the annotations of a route or a Service.
func (t *translator) readGuards(r *dialect.Report, on dialect.Scope, annotations map[string]string) {
	handled := t.Handled
	r.Leftovers(anyGateway, on, annotations, append(slices.Clip(handled), kongPlugins))
	plugins := strings.TrimSpace(annotations[kongPlugins])
	if n, _ := dialect.List.Parse(plugins); n == 0 {
		return
	}
	at, isHandled := rewrite.Origin{Key: kongPlugins}, slices.Contains(handled, kongPlugins) || slices.Contains(handled, "plugins")
	r.Record(at, "plugins", dialect.WithReferents(t.c, r.Source.Namespace, "plugins", plugins), isHandled)
	if !isHandled {
		r.Fail(class.Guard, CodeGuard, at, "a Kong plugin can reject requests and is unsupported: %v", dialect.Handle(kongPlugins))
	}
}

// ruleGuards returns the guards of the route, of a rule's Services, and of its own and its backends' filters.
// One guard covers the whole rule, so that access does not depend on which backend is picked.
func (t *translator) ruleGuards(at field, rule *Rule) dialect.Report {
	r := t.guards.For(at.Source)
	r.Out = at.Out
	for _, ref := range rule.BackendRefs[:min(len(rule.BackendRefs), maxItems)] {
		if s := ref.service(at.Source.Namespace); ref.isService() && mayRefer(at.Source.Namespace, s, t.c) {
			r.Where = "on Service " + s.Name + ": "
			t.readGuards(&r, dialect.Service, dialect.ServiceAnnotations(t.c, s))
		}
	}
	for i, f := range rule.Filters[:min(len(rule.Filters), maxItems)] {
		if f.mayGuard() && !t.readsMiddleware(&f) { // unless it is handled, reading the filter closes the rule
			r.Record(at.in(".filters").item(i).origin(), f.Type, t.guardValue(at, &f), t.handles(&f))
		}
	}
	t.recordBackendGuards(&r, at, rule.BackendRefs[:min(len(rule.BackendRefs), maxItems)])
	return r
}

// recordBackendGuards records the handled guards among the filters of a rule's backends, each with
// the name of its backend. One that is not handled closes the share of its backend instead.
func (t *translator) recordBackendGuards(r *dialect.Report, at field, refs []BackendRef) {
	type guard struct {
		backend string
		at      field
		filter  *Filter
	}
	var guards []guard
	for i, ref := range refs {
		for j := range min(len(ref.Filters), maxItems) {
			if f := &ref.Filters[j]; t.handles(f) {
				s := ref.service(at.Source.Namespace)
				backend := fmt.Sprintf("%s/%s:%d", s.Namespace, s.Name, s.Port)
				guards = append(guards, guard{backend, at.in(".backendRefs").item(i).in(".filters").item(j), f})
			}
		}
	}
	// The order of policies counts in a comparison, whereas that of backends means nothing.
	slices.SortStableFunc(guards, func(a, b guard) int { return cmp.Compare(a.backend, b.backend) })
	for _, g := range guards {
		r.Record(g.at.origin(), g.filter.Type, t.guardValue(at, g.filter)+" for backend "+g.backend, true)
	}
}

// guardValue returns the configuration of a filter, with a digest of the object that it names.
func (t *translator) guardValue(at field, f *Filter) string {
	var ref ingress.ObjectRef
	_ = jsonread.Unmarshal([]byte(f.config), &ref) // only an ExtensionRef names an object
	ref.Namespace = at.Source.Namespace
	if _, isKnown := t.digests[ref]; !isKnown { // thousands of filters may name one large object
		t.digests[ref] = dialect.Digest(t.c, ref)
	}
	return f.config + t.digests[ref]
}

// mayBeGuarded reports whether a rule has a Middleware, before that has been read.
func (t *translator) mayBeGuarded(r *Rule) bool {
	return slices.ContainsFunc(r.Filters, func(f Filter) bool { return t.readsMiddleware(&f) })
}

// isGuarded reports whether a rule has a guard. Unlike mayBeGuarded it reads the Middlewares, since
// most guard nothing. It reports no problem.
func (t *translator) isGuarded(at field, r Rule) bool {
	for _, ref := range r.BackendRefs {
		if slices.ContainsFunc(ref.Filters, func(f Filter) bool { return f.mayGuard() }) {
			return true
		}
	}
	quiet := t.object.unreported()
	quiet.Source = at.Source
	f := filters{t: t, hook: rewrite.AfterLocation, matches: []Match{{}}}
	f.read(quiet, r.Filters, t.c)
	return quiet.Policies.Guarded() || t.ruleGuards(quiet, &r).Policies.Guarded()
}

// closeIfGuarded is for a rule beyond the API's limits. If it is guarded, it keeps its requests and
// answers them with 500, so that no broader route gets them.
func (t *translator) closeIfGuarded(at field, r Rule) {
	if !t.isGuarded(at, r) {
		return
	}
	at.Error(CodeGuard, at.origin(), "the rule is beyond a limit and is guarded, so its requests answer 500: move it to a second HTTPRoute").Status = 500
	at.Close(CodeLimit)
	t.rule(at, r)
}

// isLeftOut reports whether Kong's rewriter has made no entries of a match, or entries that a table would reject.
func (t *translator) isLeftOut(entries []ingress.Entry) bool {
	return t.kong != nil && (len(entries) == 0 || judge.Route(entries[0].Pattern, entries[0].When, t.c) != nil)
}

// closeForKong returns closed copies of e, a guarded entry that is left out for one of Kong's annotations,
// for its host and its aliases. Kong's conditions would have replaced those of the match, so they have none.
func (t *translator) closeForKong(at field, e ingress.Entry, match PathMatch) []ingress.Entry {
	at.Error(CodeGuard, at.origin(), "an annotation of Kong is invalid and the rule is guarded, so all requests for %.64q answer 500: correct the annotation", e.Pattern.Path).Status = 500
	e.When, e.Backends = route.Conditions{}, nil
	e.Close(CodeGuard)
	const aliases = kongPrefix + "host-aliases"
	onlyAliases := *t.kong
	onlyAliases.annotations = map[string]string{aliases: t.kong.annotations[aliases]}
	if entries := onlyAliases.apply(at, e, match); !t.isLeftOut(entries) {
		return entries
	}
	return []ingress.Entry{e}
}

func (f *Filter) mayGuard() bool { return f.Type == filterExtension || f.Type == "ExternalAuth" }

// specOf returns the spec of a manifest that is valid JSON.
func specOf(data []byte) jsonread.Value {
	return jsonread.Value{Raw: string(bytes.TrimSpace(data))}.Get("spec")
}

// keepGuardFilters stores the configuration of the filters that may be guards, which
// has no field. data is the manifest of r.
func (r *HTTPRoute) keepGuardFilters(data []byte) {
	rules := sync.OnceValue(func() []jsonread.Value { return specOf(data).Get("rules").Items() })
	isGuard := func(f Filter) bool { return f.mayGuard() }
	for i, rule := range r.Rules {
		if slices.ContainsFunc(rule.Filters, isGuard) {
			keepConfigs(rule.Filters, itemAt(rules(), i))
		}
		for j, ref := range rule.BackendRefs[:min(len(rule.BackendRefs), maxItems)] {
			if slices.ContainsFunc(ref.Filters, isGuard) {
				keepConfigs(ref.Filters, itemAt(itemAt(rules(), i).Get("backendRefs").Items(), j))
			}
		}
	}
}

// keepConfigs stores the configuration of the guards among the filters of a rule or a backendRef,
// whose JSON is owner.
func keepConfigs(filters []Filter, owner jsonread.Value) {
	raw := owner.Get("filters").Items()
	for i := range min(len(filters), len(raw), maxItems) {
		if f := &filters[i]; f.mayGuard() {
			f.config = dialect.CanonicalJSON(cmp.Or(raw[i].Get("extensionRef"), raw[i].Get("externalAuth")))
		}
	}
}

// itemAt returns an absent value if the list is too short.
func itemAt(list []jsonread.Value, i int) jsonread.Value {
	if i >= len(list) {
		return jsonread.Value{}
	}
	return list[i]
}

// isInvalidLiteral reports whether m has an unknown type, or is no expression and has an invalid value.
func (m PathMatch) isInvalidLiteral() bool {
	kind, isKnown := pathTypes[m.Type]
	return !isKnown || kind != route.Regex && checkPath(cmp.Or(m.Value, "/")) != nil
}

// covering returns a pattern for the paths that such a match may have meant, as /admin is for "admin"
// or "/admin/.*".
func (m PathMatch) covering(host string) route.Pattern {
	text, _, _ := strings.Cut(strings.TrimSpace(m.Value), "#")
	return dialect.DroppedPatterns(host, pathpkg.Clean("/"+text), false)[0]
}

// standIn returns a pattern that covers an invalid match of a guarded rule, so
// that no broader route gets its requests.
func standIn(at field, p route.Pattern, c *ingress.Cluster) (wider route.Pattern, ok bool) {
	if p.Type == route.Regex {
		p.Path, p.Type = cmp.Or(regex.Beginning(p.Path), "/"), route.TextPrefix
	}
	if ok = judge.Pattern(p, c) == nil; ok {
		at.Error(CodeGuard, at.origin(), "the match is invalid and its rule is guarded, so all requests for %.64q (%v) answer 500: correct the match", p.Path, p.Type).Status = 500
	}
	return p, ok
}
