package haproxy

// How haproxy-ingress finds a path: under the host, then under its wildcard, whose paths
// are all expressions, and then among the rules without a host.

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/export"
)

func isWildcard(host string) bool { return strings.HasPrefix(host, "*.") }

// dropBehindFallback handles the locations that the oldest default backend hides in the controller,
// which treats it as a path "/" of type begin without a host. It hides the default backends of named
// hosts, and some paths without a host. As a rule they are dropped only if [locations.yields] says
// so. The result has the named hosts that had a default backend before that.
func (all *locations) dropBehindFallback() (hadDefault map[string]bool) {
	fallback := all.fallback(true)
	if fallback == nil {
		return nil
	}
	hadDefault = make(map[string]bool)
	source := all.main(fallback).Source
	for l := range all.of(true) {
		isOwn := all.main(l).Source.Object() == source.Object()
		switch {
		case l.role == asDefault && l.host != "":
			hadDefault[l.host] = true
			if isOwn && all.refuses || !isOwn && all.yields(l, fallback) {
				l.drop()
			}
		case l.role != asPath || l.host != "":
		case l.kind == route.Regex, l.kind == route.TextPrefix && l.path == "/" && (isOwn || l.first > fallback.first):
			report := all.report(l)
			report.Warn(ingress.CodeShadowed, pathField, "the controller tries a default backend before this path, which gets no requests there: give the rule a host")
			report.Relate(source)
			if all.yields(l, fallback) {
				l.drop()
			}
		}
	}
	return hadDefault
}

// spreadAppRoots puts app-root before all paths of its host, and copies the app-root of a wildcard
// to the hosts below it that have none. An http request is redirected to https before app-root
// applies if the host's path "/" has that redirect. On a host without that path, byDefault decides.
func (all *locations) spreadAppRoots(byDefault bool) {
	roots, redirects := make(map[string]location), make(map[string]bool)
	for l := range all.of(true) {
		if _, seen := redirects[l.host]; !seen && l.role == asPath && l.path == "/" && all.main(l).Redirect == nil {
			redirects[l.host] = l.redirects
		}
	}
	for l := range all.of(true) {
		if l.role != asAppRoot {
			continue
		}
		if first, ok := redirects[l.host]; ok && !first || !ok && !byDefault {
			l.first = l.end - 1
		}
		for i := range all.entries(l) {
			all.entries(l)[i].Pattern.Priority = 1
		}
		if _, seen := roots[l.host]; !seen {
			roots[l.host] = *l
		}
	}
	for l := range all.of(true) {
		_, hasOwn := roots[l.host]
		_, parent, _ := strings.Cut(l.host, ".")
		if root, ok := roots["*."+parent]; ok && !hasOwn {
			roots[l.host] = root
			all.repeat(root, asAppRoot, route.Pattern{Host: l.host, Path: "/", Type: route.Exact, Priority: 1}, "under "+l.host)
		}
	}
}

// widenGuards adds a route for the requests that the controller matches with a protected path but
// its pattern does not, if an open route might get them otherwise. Under a wildcard host, the Prefix
// /admin also matches /adminx. Under other hosts, /admin of type begin also matches /ADMIN.
func (all *locations) widenGuards() {
	open, capitals := make(beginnings), make(beginnings)
	for l := range all.of(true) {
		if !l.protected && all.main(l).Redirect == nil {
			open.add(l)
			if l.path != strings.ToLower(l.path) {
				capitals.add(l)
			}
		}
	}
	for l := range all.of(true) {
		p := all.main(l).Pattern
		switch {
		case !l.protected || l.role != asPath || open.around(l, true) == nil:
		case isWildcard(l.host) && p.Type == route.Prefix && !strings.HasSuffix(l.path, "/"):
			p.Type = route.TextPrefix
			all.repeat(*l, asVariant, p, "text")
		case !isWildcard(l.host) && p.Type == route.TextPrefix && strings.ToLower(l.path) != strings.ToUpper(l.path):
			p.Path, p.Type = regex.Fold(regexp.QuoteMeta(dialect.Beginning(l.path))), route.Regex
			// An open path with capitals, such as /Admin, would not count as broader than this
			// expression, so the expression has to be tried before the prefixes.
			if capitals.around(l, false) != nil {
				p.Type = route.RegexFirst
			}
			all.repeat(*l, asVariant, p, "any-case")
		}
	}
}

// beginnings holds locations by their host and [location.beginning].
type beginnings map[[2]string]*location

func (all beginnings) add(l *location) { all[[2]string{l.host, l.beginning()}] = l }

// around returns a location whose beginning is a prefix of that of l, and which may therefore match
// requests of l, or nil. It looks under the host of l, and if wider is set also under its wildcard
// and among the rules without a host.
func (all beginnings) around(l *location, wider bool) *location {
	if len(all) == 0 {
		return nil
	}
	hosts, text := []string{l.host}, l.beginning()
	if wider {
		hosts = append(hosts, export.WiderHosts(l.host, false)...)
	}
	for _, host := range hosts {
		for n := range len(text) + 1 {
			if found := all[[2]string{host, text[:n]}]; found != nil {
				return found
			}
		}
	}
	return nil
}

// beginning returns the text with which all paths of l begin, in lower case and without a final slash.
func (l *location) beginning() string {
	text := l.path
	if l.kind == route.Regex {
		text = regex.Beginning(text)
	}
	return strings.ToLower(strings.TrimSuffix(dialect.Beginning(text), "/"))
}

// prefixEnd is what the controller appends to a Prefix to make an expression of it. The end is not
// anchored, so /a also matches /ab.
const prefixEnd = "(/.*)?"

// expression returns what the controller makes of the path of a wildcard host.
func (l *location) expression() string {
	switch text := regexp.QuoteMeta(l.path); {
	case l.kind == route.Regex:
		return l.path
	case l.kind == route.Exact:
		return text + "$"
	case l.kind == route.Prefix && !strings.HasSuffix(text, "/"):
		return text + prefixEnd
	default:
		return text
	}
}

// orderWildcards makes a table try the paths of a wildcard host as the controller does, from the
// longest expression to the shortest. It sets priorities only where the table's order is not enough.
func (all *locations) orderWildcards() {
	byHost := make(map[string][]*location)
	for l := range all.of(true) {
		if isWildcard(l.host) && (l.role == asPath || l.role == asVariant) {
			byHost[l.host] = append(byHost[l.host], l)
		}
	}
	for list := range maps.Values(byHost) {
		slices.SortStableFunc(list, func(a, b *location) int { return longestFirst(a.expression(), b.expression()) })
		if !all.isOvertaken(list) {
			continue
		}
		priority := 0
		for n, l := range list {
			if n == 0 || l.path != list[n-1].path || l.kind != list[n-1].kind {
				priority--
			}
			for i := range all.entries(l) {
				all.entries(l)[i].Pattern.Priority = priority
			}
		}
	}
}

// isOvertaken reports whether a table might try a location before an earlier one of list to which
// it [locations.yields]. list is in the order of the controller.
func (all *locations) isOvertaken(list []*location) bool {
	var expression *location
	prefixes := make(map[string]*location)
	for _, l := range list {
		if expression != nil && l.kind != route.Regex && all.yields(l, expression) {
			return true
		}
		for n := max(len(l.path)-len(prefixEnd), 0); n <= len(l.path); n++ {
			if earlier := prefixes[l.path[:n]]; earlier != nil && all.yields(l, earlier) && (n < len(l.path) || l.kind != earlier.kind) {
				return true
			}
		}
		if l.kind == route.Regex && (expression == nil || l.protected) {
			expression = l
		} else if l.kind != route.Exact {
			prefixes[l.path] = l
		}
	}
	return false
}

// fallThrough copies to each host the routes of its wildcard and of the rules without a host, which
// the controller tries if no path of the host matches.
//
// Strict copies only protected routes, and only to a host with a default backend, which would
// otherwise get their requests. Compat also copies open routes, except to a host with a [hostGuard]
// and, without RefuseLikeController, to a host with a default backend.
func (all *locations) fallThrough(shared sharedHosts, hadDefault map[string]bool) {
	protected, redirectsAll := make(map[ingress.Source]bool), make(map[string]bool)
	for l := range all.of(true) {
		for _, e := range all.entries(l) {
			protected[e.Source] = l.protected
		}
		redirectsAll[l.host] = redirectsAll[l.host] || l.role == asRedirectFrom
	}
	hosts := all.byHost(true)
	for _, host := range hosts.Names() {
		takes := func(e *ingress.Entry) bool {
			isProtected, isOwn := protected[e.Source]
			if !isOwn {
				return false
			}
			if isProtected {
				return true
			}
			fallsThrough := all.refuses || all.compat && !hadDefault[host]
			return fallsThrough && shared.guardOf(host) == nil
		}
		for _, from := range export.WiderHosts(host, false) {
			if (all.compat || hadDefault[host]) && (from != "" || !redirectsAll[host]) {
				hosts.Inherit(host, from, takes)
			}
		}
	}
}
