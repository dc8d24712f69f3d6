package haproxy

// A snippet belongs to a backend, so its rules see the requests of every path that leads there. This
// file closes those that a rule can reject: all of a path, or only a part if the condition tells.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/regex"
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
	c := closer{cluster: all.cluster, routes: make(map[route.Pattern]*ingress.Entry), added: make(map[closing]bool)}
	for i := range entries {
		if e := &entries[i]; len(e.Backends) > 0 && e.Source.Path >= 0 {
			pattern := e.Pattern.Canonical()
			pattern.Priority = 0
			c.routes[pattern] = cmp.Or(c.routes[pattern], e)
		}
	}
	out := make([]ingress.Entry, 0, len(entries))
	for i := range entries {
		e := &entries[i]
		if j := all.rejections[pathOf(e.Source)]; j != nil && len(e.Backends) > 0 && e.Closed == "" && e.Redirect == nil {
			out = append(out, c.close(e, j)...) // first, because expressions are tried in their order
		}
		out = append(out, *e)
	}
	all.out.Entries = out
}

// A closer is the state of closeRejected.
type closer struct {
	cluster *ingress.Cluster
	routes  map[route.Pattern]*ingress.Entry // the first with each pattern, without its priority
	added   map[closing]bool
}

// A closing is the requests of a closed entry, and the Service that it protects.
type closing struct {
	pattern   route.Pattern
	when      string
	service   ingress.Service
	isDefault bool // ingress.DefaultsLast will move it behind the paths
}

func closingOf(e *ingress.Entry) closing {
	return closing{e.Pattern.Canonical(), e.When.Key(), e.Backends[0].Service, e.Source.Path < 0}
}

// close returns closed entries for the requests of e that can be rejected. If that is all of them,
// or if the budget does not cover those entries, it closes e itself.
func (c closer) close(e *ingress.Entry, j *rejection) []ingress.Entry {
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
		c.added[closingOf(&parts[i])] = true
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
	seen := make(map[closing]bool)
	for _, s := range scopes {
		pattern, some := overlapOf(e.Pattern, s.Paths)
		if !some || s.Host != "" && !mayServe(dialect.HostKey(pattern.Host), s.Host) || c.goesElsewhere(e, pattern) {
			continue
		}
		if pattern == e.Pattern && s.Method == "" || judge.Pattern(pattern, c.cluster) != nil {
			return nil, true
		}
		part := ingress.Entry{Source: dialect.Part(e.Source, "snippet"), Pattern: pattern, When: e.When, Backends: e.Backends}
		if s.Method != "" {
			part.Source, part.When.Methods = dialect.Part(part.Source, s.Method), []string{s.Method}
		}
		part.Source = dialect.Part(part.Source, pattern.Path+" "+pattern.Type.String())
		if key := closingOf(&part); !c.added[key] && !seen[key] {
			parts, seen[key] = append(parts, part), true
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

// overlapOf returns a pattern that has the paths which own and paths share, and that a table
// does not try later than own. It returns own itself if it knows no narrower one.
func overlapOf(own route.Pattern, paths snippet.Paths) (_ route.Pattern, some bool) {
	narrow := route.Pattern{Host: own.Host, Path: paths.Path, Type: paths.Type, Priority: own.Priority}
	mine := own.Canonical()
	switch {
	case paths == snippet.Paths{}:
		return own, true
	case !overlap.IsLiteral(&own):
		return own, areNested(regex.Beginning(own.Path), paths.Beginning)
	case paths.Type == route.RegexFirst && own.Type == route.Exact:
		return own, matches(narrow, mine.Path)
	case paths.Type == route.RegexFirst:
		return narrow, areNested(mine.Path, paths.Beginning)
	case contains(narrow, mine):
		return own, true
	}
	return narrow, contains(mine, narrow)
}

func areNested(a, b string) bool {
	a, b = strings.ToLower(a), strings.ToLower(b)
	return strings.HasPrefix(a, b) || strings.HasPrefix(b, a)
}

// matches reports whether an expression matches a path. One that is invalid counts as matching.
func matches(p route.Pattern, path string) bool {
	table, err := route.NewTable([]route.Route[bool]{{Pattern: route.Pattern{Path: p.Path, Type: p.Type}}}, nil)
	_, found := table.Lookup("", path)
	return found || err != nil
}

// contains reports whether outer has all paths of inner. Both are literal, and canonical.
func contains(outer, inner route.Pattern) bool {
	switch outer.Type {
	case route.Exact:
		return inner.Type == route.Exact && inner.Path == outer.Path
	case route.TextPrefix:
		return strings.HasPrefix(inner.Path, outer.Path)
	}
	below := strings.TrimSuffix(outer.Path, "/") + "/"
	return strings.HasPrefix(inner.Path, below) || inner.Path == outer.Path && inner.Type != route.TextPrefix
}

// goesElsewhere reports whether a more specific path of the host gets all requests of a part of own.
func (c closer) goesElsewhere(own *ingress.Entry, part route.Pattern) bool {
	if part == own.Pattern || part.Type == route.RegexFirst {
		return false
	}
	isDefault, shortest := own.Source.Path < 0, len(own.Pattern.Canonical().Path)+1
	if isDefault {
		shortest = 1
	}
	host := part.Canonical().Host
	for n := shortest; n <= len(part.Path); n++ {
		for _, kind := range []route.PathType{route.Exact, route.Prefix, route.TextPrefix} {
			pattern := route.Pattern{Host: host, Path: part.Path[:n], Type: kind}
			other := c.routes[pattern]
			if other == nil || !contains(pattern, part) || !isDefault && other.Pattern.Priority < own.Pattern.Priority {
				continue
			}
			if when := other.When.Key(); when == own.When.Key() || when == new(route.Conditions).Key() {
				return true
			}
		}
	}
	return false
}
