package haproxy

// This file closes the requests that a snippet could reject, so that they get 500. A snippet is HAProxy
// configuration in an annotation, and its rules that reject requests are not translated. It belongs to a
// backend, so it sees the requests of every Ingress path that leads there.
//
// Take "http-request deny if { path_beg /admin }" and the Ingress path "/". The requests that the rule could
// match, by host, method and path, are a scope: here all that begin with /admin. This file adds a closed entry
// for /admin, which is called a part of "/". If a condition gives no scope, the whole Ingress path is closed.
// findRejection records the scopes of each Ingress path, and closeRejected adds the parts at the end.

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/judge"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
	"github.com/readdress/readdress/route/ingress/internal/sizes"
	"github.com/readdress/readdress/route/ingress/internal/snippet"
)

// rejectsAnything reports whether the requests that a snippet of r can reject cannot be narrowed down to scopes.
func (r *reader) rejectsAnything() bool {
	_, bounded := r.rejections.Scopes()
	return !bounded
}

// A rejection describes which requests of one path a snippet can reject.
type rejection struct {
	scopes     []snippet.Scope
	report     dialect.Report // of the path
	by         *reader        // the Ingress with the snippet, or nil if that is the path's own
	budget     *dialect.Budget
	isReported bool // reportOnce has been called
}

// findRejection looks for snippets of the backend of p that reject requests. If their conditions narrow the
// requests down to scopes (bounded), it records the scopes for closeRejected. Otherwise it closes all of p.
// r reads the annotations of p's Service, and b has the snippets of all Ingresses that share the backend.
func (r *reader) findRejection(report *dialect.Report, p *ingress.PathRule) {
	rejections, by := r.rejections, (*reader)(nil)
	if b := r.backendOf(p); b != nil {
		rejections = b.rejections.With(rejections)
		if b.guard != nil && b.guard.in != r.in { // b.guard reads the oldest Ingress whose snippet can reject requests
			by = b.guard
		}
	}
	if report.Closed() || !rejections.Some() {
		return
	}
	if !r.community { // haproxytech, not haproxy-ingress: its ConfigMap has a snippet that can affect the conditions
		rejections = rejections.With(r.shared.techEffects)
	}
	scopes, bounded := rejections.Scopes()
	j := &rejection{scopes: scopes, report: *report, by: by, budget: r.Budget}
	if bounded {
		r.shared.rejections[pathOf(p.Source)] = j
	} else {
		j.closeWhole(report, p.Backend.Service.Name)
	}
}

// pathOf identifies the Ingress path that an entry was made of.
func pathOf(s ingress.Source) ingress.Source {
	s.Part = ""
	return s
}

func (j *rejection) closeWhole(path *dialect.Report, service string) {
	path.Decline(class.Guard, CodeSnippet, pathField, "a snippet can reject requests, and the controller applies it to "+
		"all paths of Service %s: use another Service, or %v", service, dialect.Handle(""))
	if j.by != nil {
		path.Relate(j.by.in.Source())
	}
}

// closeRejected closes the requests that findRejection has recorded. It runs last, so that it sees
// every route with its final priority, including the copies under aliases and other hosts.
// Here and below, a negative Source.Path marks an entry without a path of its own, such as a default backend.
func (all *shared) closeRejected() {
	if len(all.rejections) == 0 {
		return
	}
	entries := all.out.Entries
	// Index the routes, for goesElsewhere.
	c := closer{cluster: all.cluster, routes: make(map[match]*ingress.Entry), seen: make(map[match]bool)}
	for i := range entries {
		if e := &entries[i]; len(e.Backends) > 0 && e.Source.Path >= 0 {
			m := match{pattern: e.Pattern.Canonical(), when: e.When.Key()}
			m.pattern.Priority = 0
			c.routes[m] = cmp.Or(c.routes[m], e)
		}
	}
	// Copy the entries to out, each with its parts, and note the parts that are expressions.
	out, pathOfPart := make([]ingress.Entry, 0, len(entries)), make(map[int]route.Pattern)
	for i := range entries {
		e := &entries[i]
		if c.isDuplicate(e) {
			out = append(out, *e)
			continue
		}
		for _, part := range c.close(e, all.rejections[pathOf(e.Source)]) {
			if part.Pattern.Type == route.RegexFirst && part.Pattern != e.Pattern {
				pathOfPart[len(out)] = e.Pattern.Canonical()
			}
			out = append(out, part) // before e, because expressions are tried in their order
		}
		out = append(out, *e)
	}
	keepBehindNarrower(out, pathOfPart)
	all.out.Entries = out
}

// A closer is the state of closeRejected.
type closer struct {
	cluster *ingress.Cluster
	routes  map[match]*ingress.Entry // the first entry for each match, ignoring priorities
	seen    map[match]bool
}

// A match identifies the requests that an entry matches.
type match struct {
	pattern   route.Pattern
	when      string
	isDefault bool
}

// isDuplicate reports whether an earlier entry matches the same requests as e. Then e must not get
// closed parts, which would take requests from that earlier entry. A guarded entry never counts as a
// duplicate, because ingress.Translation.Protect may prefer it to the earlier one.
func (c closer) isDuplicate(e *ingress.Entry) bool {
	m := match{e.Pattern.Canonical(), e.When.Key(), e.Source.Path < 0}
	seen := c.seen[m]
	c.seen[m] = true
	return seen && !e.Policies.Guarded()
}

// close returns closed entries for the requests of e that can be rejected. If that is all of them,
// or if the budget does not cover those entries, it closes e itself. j may be nil.
func (c closer) close(e *ingress.Entry, j *rejection) []ingress.Entry {
	if j == nil || len(e.Backends) == 0 || e.Closed != "" || e.Redirect != nil {
		return nil
	}
	parts, whole := c.partsOf(e, j.scopes)
	if !whole && len(parts) == 0 {
		return nil
	}
	j.reportOnce(e, whole)
	path := j.report.For(j.report.Source)
	if !whole && !j.budget.Pay("rejections", len(parts)) {
		j.budget.Refuse(&path)
		whole = true
	}
	path.Close(CodeSnippet) // path is a copy of the report, and Finish now closes each entry that it is given
	if whole {
		path.Finish(e)
		return nil
	}
	for i := range parts {
		path.Finish(&parts[i])
	}
	return parts
}

// reportOnce reports the rejection as an error of the path, at most once. A snippet of the path's own
// Ingress already has an error, so there it reports only that a rewritten path is closed as a whole.
func (j *rejection) reportOnce(e *ingress.Entry, whole bool) {
	path, service := j.report.For(j.report.Source), e.Backends[0].Service.Name
	switch {
	case j.isReported:
	case whole && (j.by != nil || len(e.Rules) > 0):
		j.closeWhole(&path, service)
	case j.by != nil:
		path.Error(CodeSnippet, pathField, "another Ingress has a snippet for Service %s, and the requests that it can reject answer 500: use another Service, or %v",
			service, dialect.Handle("")).Status = 500
		path.Relate(j.by.in.Source())
	}
	j.isReported = true
}

// partsOf returns an entry for the requests of e within each scope. It returns whole instead if a
// scope covers all requests of e, or cannot be expressed as a route.
func (c closer) partsOf(e *ingress.Entry, scopes []snippet.Scope) (parts []ingress.Entry, whole bool) {
	scopes, bounded := seenAfter(e.Rules, scopes)
	if !bounded {
		return nil, true
	}
	seen := make(map[ingress.Source]bool)
	for _, s := range scopes {
		pattern, some := overlapOf(e.Pattern, s.Paths)
		if !some || s.Host != "" && !mayServe(dialect.HostKey(pattern.Host), s.Host) {
			continue
		}
		if pattern == e.Pattern && s.Method == "" || judge.Pattern(pattern, c.cluster) != nil {
			return nil, true
		}
		if e.Source.Path < 0 && pattern != e.Pattern { // e is a default backend
			pattern = behindPaths(pattern)
		}
		part := ingress.Entry{
			Source: dialect.Part(e.Source, "rejected by a snippet:"), Role: ingress.RoleRejected,
			Pattern: pattern, When: e.When, Backends: e.Backends,
		}
		if s.Method != "" {
			part.Source, part.When.Methods = dialect.Part(part.Source, s.Method), []string{s.Method}
		}
		part.Source = dialect.Part(part.Source, pattern.Path+" "+pattern.Type.String())
		if !seen[part.Source] && !c.goesElsewhere(e, pattern) {
			parts, seen[part.Source] = append(parts, part), true
		}
	}
	return parts, false
}

// seenAfter widens scopes for a path whose rules rewrite requests before the snippet sees them. The
// snippet's tests of the host then say nothing about what the client sent, and neither do its tests
// of the path, unless the rules only set the host. bounded is false if a scope has no test left.
func seenAfter(rules []rewrite.Rule, scopes []snippet.Scope) (_ []snippet.Scope, bounded bool) {
	if len(rules) == 0 {
		return scopes, true
	}
	scopes, _ = snippet.AnyHost(scopes)
	if slices.ContainsFunc(rules, func(r rewrite.Rule) bool { return r.Action.Op() != rewrite.OpSetHost }) {
		for i := range scopes {
			scopes[i].Paths = snippet.Paths{}
		}
	}
	return scopes, !slices.Contains(scopes, snippet.Scope{})
}

// mayServe reports whether the routes of a host, which may be empty or a wildcard, can get the requests for a name.
func mayServe(host, name string) bool {
	return host == "" || host == name || isWildcard(host) && strings.HasSuffix(name, host[1:])
}

// behindPaths returns a part of a default backend as an expression, which ingress.DefaultsLast puts
// behind all paths.
func behindPaths(part route.Pattern) route.Pattern {
	switch part.Type {
	case route.Exact:
		part.Path = regexp.QuoteMeta(part.Path) + "$"
	case route.TextPrefix:
		part.Path = regexp.QuoteMeta(part.Path)
	}
	part.Type = route.Regex
	return part
}

// goesElsewhere reports whether all requests of part, which is a part of the entry own, go to a more specific
// path of the host. They never reach the backend of own, so they need not be closed. For example, / needs no
// part /admin/keys if the host has a route for /admin. The loop looks up each beginning of the part that is at
// least as long as the path of own.
func (c closer) goesElsewhere(own *ingress.Entry, part route.Pattern) bool {
	if part == own.Pattern || !overlap.IsLiteral(&part) {
		return false
	}
	ownPattern, conditions := own.Pattern.Canonical(), []string{own.When.Key(), new(route.Conditions).Key()}
	for n := len(ownPattern.Path); n <= len(part.Path); n++ {
		for _, kind := range []route.PathType{route.Exact, route.Prefix, route.TextPrefix} {
			pattern := route.Pattern{Host: ownPattern.Host, Path: part.Path[:n], Type: kind}
			// A table tries longer paths first, and for the same text Exact, then Prefix, then TextPrefix.
			precedes := n > len(ownPattern.Path) || kind != ownPattern.Type && kind != route.TextPrefix
			takesPart := func(when string) bool {
				other := c.routes[match{pattern: pattern, when: when}]
				return other != nil && other.Pattern.Priority >= ownPattern.Priority && contains(pattern, part) && !mayOvertake(own, other)
			}
			if precedes && slices.ContainsFunc(conditions, takesPart) {
				return true
			}
		}
	}
	return false
}

// mayOvertake reports whether own may end up before other after all, as a guarded /a may before /a/.
// ingress.Translation.Protect can later move /a ahead, and takes only the more specific routes along. It counts
// /a/ as the same path, and so leaves it behind. /a then gets the requests below /a/, and needs its parts there.
func mayOvertake(own, other *ingress.Entry) bool {
	path := &overlap.Path{Of: &own.Pattern}
	return own.Policies.Guarded() && path.Compare(&overlap.Path{Of: &other.Pattern}) == overlap.Same
}

// keepBehindNarrower keeps the parts that are expressions from taking the requests of more specific paths. A
// table would try a part of "/" for the suffix .php before all prefixes, including /static. So a path with
// such a part, the part itself and all paths that are tried later get a lower priority: /static keeps 0, and
// "/" and its part get -1. pathOfPart maps the index of each such part in entries to the pattern of its path.
func keepBehindNarrower(entries []ingress.Entry, pathOfPart map[int]route.Pattern) {
	lowerBy := make(map[route.Pattern]int) // by how much the priority of each pattern falls
	hasPart, byHost := make(map[route.Pattern]bool), make(map[string][]route.Route[bool])
	for _, path := range pathOfPart {
		hasPart[path], byHost[path.Host] = true, nil
	}
	// List each path once for the hosts that have such a part, without the parts and default backends.
	for i := range entries {
		pattern := entries[i].Pattern.Canonical()
		_, isPart := pathOfPart[i]
		_, listed := lowerBy[pattern]
		if routes, concerned := byHost[pattern.Host]; concerned && !isPart && !listed && entries[i].Source.Path >= 0 {
			byHost[pattern.Host], lowerBy[pattern] = append(routes, route.Route[bool]{Pattern: pattern}), 0
		}
	}
	// Go through each host in the order of a table, and step down at each path that has such a part.
	for _, routes := range byHost {
		amount := 0
		for n, i := range route.Order(routes, sizes.ForRoutes(nil)) {
			pattern := routes[i].Pattern
			if hasPart[pattern] && n > 0 { // the first path has nothing to stay behind
				amount++
			}
			lowerBy[pattern] = amount
		}
	}
	for i := range entries { // a part falls as far as its path
		if e := &entries[i]; e.Source.Path >= 0 {
			e.Pattern.Priority -= lowerBy[cmp.Or(pathOfPart[i], e.Pattern.Canonical())]
		}
	}
}
