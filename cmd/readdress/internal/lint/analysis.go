package lint

// This file reports what only a look at all requests can find.

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/analysis"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
)

const (
	// CodeUnreachable: no request reaches a route, because other routes together take all
	// that it matches, or its conditions contradict each other. Fix: remove the route, or
	// narrow those that take its requests.
	CodeUnreachable ingress.Code = "unreachable"
	// CodeOpenPath: a path of a backend is guarded on one route, and open through another
	// route, host, class or rewrite, or through another Service with the same pods. Fix: give
	// both routes the guard or, if the open one is intended, ignore the finding.
	CodeOpenPath ingress.Code = "open-path"
	// CodeUndecided: it could not be decided whether a guarded path is open through another
	// route. Fix: check the named routes by hand, or simplify their expressions.
	CodeUndecided ingress.Code = "undecided"
)

// Analyze returns the unreachable routes and the open paths of c. It takes about as long
// as loading c, so it is not part of [Run].
func Analyze(c *engine.Config) (list []Diagnostic) {
	opts := &analysis.Options{Port: -1, SamePods: samePods(c.Set)}
	for _, p := range slices.Concat(unreachable(c, opts), openPaths(c.Reopened(), opts)) {
		list = append(list, FromProblem(c, p))
	}
	return list
}

// pathOf returns the path of a manifest, of which a dialect may have made several routes.
func pathOf(s ingress.Source) ingress.Source {
	s.Part = ""
	return s
}

func unreachable(c *engine.Config, opts *analysis.Options) (problems []ingress.Problem) {
	found, live := analysis.Unreachable(c.Served(), opts).Found, make(map[ingress.Source]int)
	for r := range c.Served().Routes() {
		live[pathOf(r.Entry.Source)]++
	}
	for _, p := range c.Problems {
		if p.Code == ingress.CodeShadowed || p.Severity == ingress.Error {
			delete(live, pathOf(p.Source)) // it has a finding already
		}
	}
	for _, dead := range found {
		e := dead.Route.Entry
		elsewhere := func(by *site.Route) bool {
			return by.Entry.Source.Kind != e.Source.Kind || c.Apart(e.Source, by.Entry.Source)
		}
		// A default backend is meant to be covered.
		if pathOf(e.Source) == e.Source.Object() || slices.ContainsFunc(dead.By, elsewhere) {
			continue
		}
		if live[pathOf(e.Source)]--; live[pathOf(e.Source)] != 0 {
			continue
		}
		p := ingress.Problem{Severity: ingress.Warning, Code: CodeUnreachable, Source: pathOf(e.Source), Detail: "no request matches the route: check its path, conditions and listeners"}
		for _, by := range dead.By {
			if other := pathOf(by.Entry.Source); !slices.Contains(p.Related, other) {
				p.Related = append(p.Related, other)
			}
			p.Detail = fmt.Sprintf("other routes get all of its requests, such as %v: narrow them, or remove it and check with readdress diff that its host can do without its settings", dead.Request)
		}
		problems = append(problems, p)
	}
	return problems
}

func openPaths(c *engine.Config, opts *analysis.Options) (problems []ingress.Problem) {
	if !slices.ContainsFunc(c.Sites, func(s *engine.Site) bool { return s.Entry.Protection() == ingress.Restricted }) {
		return nil
	}
	var sites []*site.Site // in one Site, a class could hide the routes of another
	for _, layer := range engine.Layers(c) {
		sites = append(sites, layer[0].Unprotected().Served())
	}
	opts.Beside = sites[1:]
	report, seen := analysis.Bypasses(sites[0], opts), make(map[ingress.Source]bool)
	add := func(p ingress.Problem, open *site.Route) {
		if p.Source = pathOf(open.Entry.Source); !seen[p.Source] {
			seen[p.Source], problems = true, append(problems, p)
		}
	}
	reported := make(map[[2]ingress.Source]bool) // by the loader, which closes the path there
	for _, p := range c.Problems {
		if p.Code == ingress.CodeBypass && len(p.Related) > 0 {
			reported[[2]ingress.Source{pathOf(p.Source), pathOf(p.Related[0])}] = true
		}
	}
	for _, b := range report.Found {
		if reported[[2]ingress.Source{pathOf(b.Guarded.Entry.Source), pathOf(b.Open.Entry.Source)}] {
			continue
		}
		if pathOf(b.Open.Entry.Source) == pathOf(b.Guarded.Entry.Source) && b.OpenRequest.URL.Path == b.GuardedRequest.URL.Path && b.Guarded.Entry.Response.Refuses() {
			continue // the path refuses by a condition, such as a User-Agent, and is meant to serve the rest
		}
		if !b.Guarded.Entry.Response.Refuses() && b.Open.Entry.Policies.Covers(slices.DeleteFunc(slices.Clone(b.Guarded.Entry.Policies), isPassthrough)) {
			continue
		}
		add(ingress.Problem{Severity: ingress.Warning, Code: CodeOpenPath, Related: []ingress.Source{pathOf(b.Guarded.Entry.Source)}, Detail: describeBypass(&b)}, b.Open)
	}
	for _, g := range report.Gaps {
		if n := len(g.Routes); n > 0 {
			add(ingress.Problem{Severity: ingress.Note, Code: CodeUndecided, Detail: "a way around a guard could not be ruled out: " + g.Reason}, g.Routes[n-1])
		}
	}
	return problems
}

func describeBypass(b *analysis.Bypass) string {
	reaches := fmt.Sprintf("%v reaches %s of %s", b.OpenRequest, b.Path, b.Backend)
	if b.SamePods {
		reaches += ", which has the same pods as the guarded Service,"
	}
	switch {
	case b.Outranked:
		return reaches + " without the guard of a path that matches it, because its controller tries this route first: guard it too, or narrow it"
	case b.Below:
		return fmt.Sprintf("%s without the guard that %v has to pass: make the guarded path a prefix", reaches, b.GuardedRequest)
	}
	return fmt.Sprintf("%s without the guard that %v has to pass: guard this route too", reaches, b.GuardedRequest)
}

// isPassthrough reports whether p only leaves TLS to the backend, which keeps nobody out.
func isPassthrough(p policy.Policy) bool { return strings.HasSuffix(p.Origin, "passthrough") }

// clusterName matches the name of a Service in the cluster's DNS.
var clusterName = regexp.MustCompile(`^([^.]+)\.([^.]+)(\.svc(\..*)?)?$`)

// samePods maps each Service to the first in its namespace that has its selector. An ExternalName
// stands for the Service or the host that it names.
func samePods(set *manifests.Set) map[ingress.Target]ingress.Target {
	same, first := make(map[ingress.Target]ingress.Target), make(map[string]ingress.Target)
	aliases := make(map[ingress.Target]ingress.Target)
	for _, o := range set.OfKind("", "Service") {
		var service struct {
			Spec struct {
				Selector     map[string]string
				ExternalName string
			}
		}
		if o.Decode(&service) != nil {
			continue
		}
		if name := strings.ToLower(strings.TrimSuffix(service.Spec.ExternalName, ".")); name != "" {
			to := ingress.Target{Name: name}
			if m := clusterName.FindStringSubmatch(name); m != nil {
				to = ingress.Target{Namespace: m[2], Name: m[1]}
			}
			aliases[ingress.Target{Namespace: o.Ref.Namespace, Name: o.Ref.Name}] = to
		}
		if len(service.Spec.Selector) == 0 {
			continue
		}
		target, key := ingress.Target{Namespace: o.Ref.Namespace, Name: o.Ref.Name}, fmt.Sprintf("%q %q", o.Ref.Namespace, service.Spec.Selector)
		first[key] = cmp.Or(first[key], target)
		same[target] = first[key]
	}
	for alias, to := range aliases {
		for range 4 { // a name may lead to another, or in a circle
			to = cmp.Or(aliases[to], to)
		}
		if _, loops := aliases[to]; !loops {
			same[alias] = cmp.Or(same[to], to)
		}
	}
	return same
}
