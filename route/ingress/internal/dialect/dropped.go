package dialect

import (
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/judge"
	"github.com/readdress/readdress/route/ingress/internal/sizes"
	"github.com/readdress/readdress/route/ingress/policy"
)

// This file describes the guarded paths that are not served, for ingress.Translation.Protect.

// Dropped returns closed copies of the guarded ones among entries.
func Dropped(entries ...ingress.Entry) (list []ingress.Entry) {
	for _, e := range entries {
		if e.Policies.Guarded() {
			e.Close(ingress.CodeDropped)
			list = append(list, e)
		}
	}
	return list
}

// Protect adds a result of [Dropped] to t, with a note for each path, and protects t unless
// the caller will.
func Protect(t *ingress.Translation, dropped []ingress.Entry, c *ingress.Cluster) {
	t.Outside = append(t.Outside, dropped...)
	if !Defers(c) {
		t.Protect(nil, c)
	}
	for _, e := range dropped {
		report := Report{Out: t, Source: e.Source}
		report.Note(ingress.CodeDropped, rewrite.Origin{}, "the path is guarded, so no broader route may serve it")
	}
}

// Defers reports whether the caller protects the tables. c may be nil.
func Defers(c *ingress.Cluster) bool { return c != nil && c.DeferProtection }

// GuardsAmong returns the annotations of an Ingress that restrict access in any
// controller, for an object that no dialect reads.
func GuardsAmong(annotations map[string]string) policy.List {
	var r Report
	for _, key := range slices.Sorted(maps.Keys(annotations)) {
		if slices.ContainsFunc(guards[key], func(g guard) bool { return g.inForce(Ingress, key, annotations) }) {
			r.Record(rewrite.Origin{Key: key}, key, annotations[key], false)
		}
	}
	return r.Policies
}

// GuardsService reports whether an annotation of a Service restricts access in any controller.
func GuardsService(key, value string) bool {
	return slices.ContainsFunc(guards[key], func(g guard) bool { return g.inForce(Service, key, map[string]string{key: value}) })
}

// DroppedPatterns returns a valid pattern that covers a path of such an object, whether or not its
// controller would take it for a regular expression. If the path is an expression that matches only
// some of those paths, such as /jobs/[^/]+/cancel, it follows as a Regex. Otherwise an open
// /jobs/[0-9]+ would pass for an exception to the guard, because it is more specific than /jobs/.
func DroppedPatterns(host, path string, exact bool) []route.Pattern {
	path = "/" + strings.TrimLeft(strings.TrimPrefix(path, "/~"), "^/")
	covering := coveringPattern(route.Pattern{Host: host, Path: path}, exact)
	if covering.Type != route.TextPrefix {
		return []route.Pattern{covering}
	}
	table, err := route.NewTable([]route.Route[bool]{{Pattern: route.Pattern{Path: path, Type: route.Regex}}}, sizes.ForRoutes(nil))
	_, matchesAllBelow := table.Lookup("", strings.TrimSuffix(covering.Path, "/")+"/~")
	if err != nil || matchesAllBelow {
		return []route.Pattern{covering}
	}
	return []route.Pattern{covering, {Host: host, Path: path, Type: route.Regex}}
}

func coveringPattern(p route.Pattern, exact bool) route.Pattern {
	if exact {
		p.Type = route.Exact
	}
	if strings.ContainsAny(p.Path, `()[]{}*+?|\$`) {
		p.Path, p.Type = regex.Beginning(p.Path), route.TextPrefix
	}
	if judge.Pattern(route.Pattern{Path: p.Path, Type: p.Type}, nil) != nil {
		p.Path, p.Type = "/", route.Prefix
	}
	return p
}
