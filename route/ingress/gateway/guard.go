package gateway

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/policy"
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
		written := policy.Opaque{Name: g.filter.Type, Value: t.guardValue(at, g.filter) + " for backend " + g.backend}
		// A filter that keeps no client out is recorded like a limit, which shows in a comparison but guards nothing.
		written.Limit = t.admitsAll(at, g.filter)
		r.Offer(nil, "", dialect.Demand{Written: written, At: g.at.origin(), Handled: true})
	}
}

// admitsAll reports whether f is a Middleware that can be read and keeps no client out. It reports no problem.
func (t *translator) admitsAll(at field, f *Filter) bool {
	if !t.middlewares || !f.isMiddleware() {
		return false
	}
	quiet, reader := t.trial(at)
	reader.middleware(quiet, f.ExtensionRef.Name)
	return !quiet.Policies.Guarded() && !quiet.Closed()
}

// trial returns what it takes to read filters of the rule at a place without reporting their problems.
func (t *translator) trial(at field) (quiet field, reader *filters) {
	quiet = t.object.unreported()
	quiet.Source = at.Source
	return quiet, &filters{t: t, hook: rewrite.AfterLocation, matches: []Match{{}}}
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

func (f *Filter) mayGuard() bool { return f.Type == filterExtension || f.Type == "ExternalAuth" }

// specOf returns the spec of a manifest that is valid JSON.
func specOf(data []byte) jsonread.Value {
	return jsonread.Value{Raw: string(bytes.TrimSpace(data))}.Get("spec")
}

// keepGuardFilters stores the configuration of the filters that may be guards, which
// has no field, and judges those that stand below a match. data is the manifest of r.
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
		if slices.ContainsFunc(rule.Matches, func(m Match) bool { return slices.Contains(m.Unread, "filters") }) {
			markHarmlessFilters(rule.Matches, itemAt(rules(), i))
		}
	}
}

// markHarmlessFilters judges the filters that have been indented below the matches. rule is their rule's JSON.
func markHarmlessFilters(matches []Match, rule jsonread.Value) {
	mayGuard := func(filter jsonread.Value) bool {
		isKnown := slices.ContainsFunc(filterTypes, func(t filterType) bool { return t.name == filter.Get("type").Text() })
		return !isKnown || filter.Get("extensionRef").Exists()
	}
	raw := rule.Get("matches").Items()
	for i := range min(len(matches), len(raw)) {
		filters := raw[i].Get("filters").Items()
		matches[i].strayFiltersAreHarmless = len(filters) > 0 && !slices.ContainsFunc(filters, mayGuard)
	}
}

// mayHaveLostGuard reports whether a field of m that was not decoded may be a misplaced guard.
func (m *Match) mayHaveLostGuard() bool {
	return slices.ContainsFunc(m.Unread, func(name string) bool {
		isHarmless := name == "filters" && m.strayFiltersAreHarmless
		return mayBeFilter(name) && !isHarmless
	})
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
