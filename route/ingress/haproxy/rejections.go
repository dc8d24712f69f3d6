package haproxy

// A snippet belongs to a backend, so its rules see the requests of every path that leads there. This
// file closes those that a rule can reject: all of a path, or only a part if the condition tells.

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
	"github.com/readdress/readdress/route/ingress/internal/snippet"
)

// rejectsAnything reports whether a snippet of r can reject requests of any path.
func (r *reader) rejectsAnything() bool {
	_, bounded := r.rejections.Scopes()
	return !bounded
}

// A rejection is the requests of a path that a snippet can reject.
type rejection struct {
	scopes []snippet.Scope
	report dialect.Report // of the path
	by     *reader        // the other Ingress with the snippet, or nil
	budget *dialect.Budget
	told   bool // the path has its error
}

// findRejection closes p if a snippet of its backend can reject any request. Otherwise it records
// those that one can. r is the reader of p's Service.
func (r *reader) findRejection(report *dialect.Report, p *ingress.PathRule) {
	rejections, by := r.rejections, (*reader)(nil)
	if b := r.backendOf(p); b != nil {
		rejections = b.rejections.With(rejections)
		if b.guard != nil && b.guard.in != r.in {
			by = b.guard
		}
	}
	if report.Closed() || !rejections.Some() {
		return
	}
	if !r.community {
		rejections = rejections.With(r.shared.techEffects)
	}
	scopes, bounded := rejections.Scopes()
	j := &rejection{scopes: scopes, report: *report, by: by, budget: r.Budget}
	if bounded {
		r.shared.rejections[pathOf(p.Source)] = j
	} else {
		j.explain(report, p.Backend.Service.Name)
	}
}

// pathOf returns the same for all entries that are made of one path.
func pathOf(s ingress.Source) ingress.Source {
	s.Part = ""
	return s
}

// explain closes a whole path, and says why.
func (j *rejection) explain(path *dialect.Report, service string) {
	path.Decline(class.Guard, CodeSnippet, pathField, "a snippet can reject requests, and the controller applies it to "+
		"all paths of Service %s: use another Service, or %v", service, dialect.Handle(""))
	if j.by != nil {
		path.Relate(j.by.in.Source())
	}
}

// closeRejected closes what snippets can reject. It comes last, so that it sees each route that
// forwards, also under aliases and the hosts that inherit it, with its final priority.
func (all *shared) closeRejected() {
	if len(all.rejections) == 0 {
		return
	}
	entries := all.out.Entries
	c := closer{cluster: all.cluster, routes: make(map[route.Pattern]*ingress.Entry), seen: make(map[match]bool)}
	for i := range entries {
		if e := &entries[i]; len(e.Backends) > 0 && e.Source.Path >= 0 {
			pattern := e.Pattern.Canonical()
			pattern.Priority = 0
			c.routes[pattern] = cmp.Or(c.routes[pattern], e)
		}
	}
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
	routes  map[route.Pattern]*ingress.Entry // the first with each pattern, without its priority
	seen    map[match]bool
}

// A match is the requests of an entry.
type match struct {
	pattern   route.Pattern
	when      string
	isDefault bool
}

// isDuplicate reports whether an earlier entry gets all requests of e, so that a part of e would take
// them from that one. A guarded entry is none, because ingress.Translation.Protect may prefer it.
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
	j.tell(e, whole)
	path := j.report.For(j.report.Source)
	if !whole && !j.budget.Pay("rejections", len(parts)) {
		j.budget.Refuse(&path)
		whole = true
	}
	path.Close(CodeSnippet)
	if whole {
		path.Finish(e)
		return nil
	}
	for i := range parts {
		path.Finish(&parts[i])
	}
	return parts
}

// tell gives a path one error, unless that of its own snippet says it all.
func (j *rejection) tell(e *ingress.Entry, whole bool) {
	path, service := j.report.For(j.report.Source), e.Backends[0].Service.Name
	switch {
	case j.told:
	case whole && (j.by != nil || len(e.Rules) > 0):
		j.explain(&path, service)
	case j.by != nil:
		path.Error(CodeSnippet, pathField, "another Ingress has a snippet for Service %s, and the requests that it can reject answer 500: use another Service, or %v",
			service, dialect.Handle("")).Status = 500
		path.Relate(j.by.in.Source())
	}
	j.told = true
}

// partsOf returns an entry for each part of the requests of e that is in a scope, unless all are.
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
		if e.Source.Path < 0 && pattern != e.Pattern {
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

// seenAfter returns the scopes as far as they hold for requests that rules change before a snippet sees them.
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

// goesElsewhere reports whether a more specific path of the host gets all requests of a part of own.
func (c closer) goesElsewhere(own *ingress.Entry, part route.Pattern) bool {
	if part == own.Pattern || !overlap.IsLiteral(&part) {
		return false
	}
	mine := own.Pattern.Canonical()
	for n := len(mine.Path); n <= len(part.Path); n++ {
		for _, kind := range []route.PathType{route.Exact, route.Prefix, route.TextPrefix} {
			pattern := route.Pattern{Host: mine.Host, Path: part.Path[:n], Type: kind}
			other := c.routes[pattern]
			precedes := n > len(mine.Path) || kind != mine.Type && kind != route.TextPrefix
			if other == nil || !precedes || other.Pattern.Priority < mine.Priority || !contains(pattern, part) {
				continue
			}
			if when := other.When.Key(); when == own.When.Key() || when == new(route.Conditions).Key() {
				return true
			}
		}
	}
	return false
}

// keepBehindNarrower gives the parts that are expressions the place of their paths. A table would try
// them before all prefixes, so each such path and all that follow it get a lower priority.
func keepBehindNarrower(entries []ingress.Entry, pathOfPart map[int]route.Pattern) {
	steps := make(map[route.Pattern]int) // by how much the priority of each pattern falls
	hasPart, byHost := make(map[route.Pattern]bool), make(map[string][]route.Route[route.Pattern])
	for _, path := range pathOfPart {
		hasPart[path], byHost[path.Host] = true, nil
	}
	for i := range entries {
		pattern := entries[i].Pattern.Canonical()
		_, isPart := pathOfPart[i]
		_, listed := steps[pattern]
		if routes, concerned := byHost[pattern.Host]; concerned && !isPart && !listed && entries[i].Source.Path >= 0 {
			byHost[pattern.Host], steps[pattern] = append(routes, route.Route[route.Pattern]{Pattern: pattern, Value: pattern}), 0
		}
	}
	for _, routes := range byHost {
		table, _ := route.NewTable(routes, nil) // an invalid pattern is reported later
		step, first := 0, true
		for _, pattern := range table.All() {
			if hasPart[pattern] && !first {
				step++
			}
			steps[pattern], first = step, false
		}
	}
	for i := range entries {
		if e := &entries[i]; e.Source.Path >= 0 {
			e.Pattern.Priority -= steps[cmp.Or(pathOfPart[i], e.Pattern.Canonical())]
		}
	}
}
