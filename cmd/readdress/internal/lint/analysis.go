package lint

// This file reports what only a look at all requests can find.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/analysis"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
)

const (
	// CodeUnreachable: no request reaches a route, because other routes together take all
	// that it matches, or its conditions contradict each other. Fix: narrow the routes that
	// take its requests, or correct its conditions. Remove the route only if it is not meant
	// to restrict access.
	CodeUnreachable ingress.Code = "unreachable"
	// CodeOpenPath: a path of a backend is guarded on one route, and open through another
	// route, host, class or rewrite, or through another Service with the same pods. Ports
	// count as one backend unless their Services show different target ports. Fix: give
	// both routes the guard or, if the open one is intended, ignore the finding.
	CodeOpenPath ingress.Code = "open-path"
	// CodeUndecided: it could not be decided whether a guarded path is open through another
	// route. Fix: check the named routes by hand, or simplify their expressions.
	CodeUndecided ingress.Code = "undecided"
)

// Analyze returns the unreachable routes and the open paths of c. It takes about as long
// as loading c, so it is not part of [Run].
func Analyze(c *engine.Config) (list []Diagnostic) {
	if c.Served().Err() != nil { // no request reaches any route
		return nil
	}
	opts := &analysis.Options{Port: -1, SamePods: samePods(c), Apart: targetPortsOf(c.Set).apart}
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

// isFallback reports whether a route stands for no path of its object, and so is meant to be covered.
// That holds for a default backend, and for what a dialect adds to a host, such as nginx's default location.
func isFallback(s ingress.Source) bool {
	return s.Path < 0 && (s.Rule < 0 || s.Kind == "Ingress")
}

func unreachable(c *engine.Config, opts *analysis.Options) (problems []ingress.Problem) {
	found, live := analysis.Unreachable(c.Written(), opts).Found, make(map[ingress.Source]int)
	for r := range c.Written().Routes() {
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
		if isFallback(e.Source) || e.Closed == ingress.CodeDropped || slices.ContainsFunc(dead.By, elsewhere) {
			continue
		}
		live[pathOf(e.Source)]--
		if live[pathOf(e.Source)] != 0 {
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
	report, seen := bypasses(c, opts), make(map[ingress.Source]bool)
	add := func(p ingress.Problem, open *site.Route) {
		p.Source = pathOf(open.Entry.Source)
		if !seen[p.Source] {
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
		samePath := pathOf(b.Open.Entry.Source) == pathOf(b.Guarded.Entry.Source)
		if samePath && b.OpenRequest.URL.Path == b.GuardedRequest.URL.Path && b.Guarded.Entry.Response.Refuses() {
			continue // the path refuses by a condition, such as a User-Agent, and is meant to serve the rest
		}
		if samePath && strings.HasPrefix(b.Open.Entry.Pattern.Path, controllers.ACMEPath+"/") {
			continue // the guard of the host covers https, and challenges arrive over http
		}
		toCover := slices.DeleteFunc(slices.Clone(b.Guarded.Entry.Policies), isPassthrough)
		if !b.Guarded.Entry.Response.Refuses() && b.Open.Entry.Policies.Covers(toCover) {
			continue
		}
		p := ingress.Problem{
			Severity: ingress.Warning,
			Code:     CodeOpenPath,
			Related:  []ingress.Source{pathOf(b.Guarded.Entry.Source)},
			Detail:   describeBypass(&b),
		}
		if !b.Outranked && !b.SamePods {
			p.Err = cause.ErrSameService
		}
		add(p, b.Open)
	}
	for _, g := range report.Gaps {
		if n := len(g.Routes); n > 0 {
			add(ingress.Problem{Severity: ingress.Note, Code: CodeUndecided, Detail: "a way around a guard could not be ruled out: " + g.Reason}, g.Routes[n-1])
		}
	}
	return problems
}

// bypasses looks at each class on its own, since in one Site it could hide the routes of another.
// Which of two routes is tried first is up to their controller, so Compat mode has to confirm that.
func bypasses(c *engine.Config, opts *analysis.Options) analysis.Report[analysis.Bypass] {
	var sites []*site.Site
	for _, layer := range engine.Layers(c) {
		sites = append(sites, layer[0].Unprotected().Served())
	}
	opts.Beside = sites[1:]
	report := analysis.Bypasses(sites[0], opts)
	if !slices.ContainsFunc(report.Found, func(b analysis.Bypass) bool { return b.Outranked }) {
		return report
	}
	if compat := c.InCompat(); compat != c {
		confirmed := make(map[ingress.Source]bool)
		for _, b := range bypasses(compat, opts).Found {
			confirmed[pathOf(b.Open.Entry.Source)] = true
		}
		unconfirmed := func(b analysis.Bypass) bool { return b.Outranked && !confirmed[pathOf(b.Open.Entry.Source)] }
		report.Found = slices.DeleteFunc(report.Found, unconfirmed)
	}
	return report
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
