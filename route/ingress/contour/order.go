package contour

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// regexFirst applies Contour's order: exact paths, then expressions from the
// longest to the shortest, then prefixes. That is a table's own order once the
// expressions are sorted. Priorities would also lift them above the exact paths of
// Ingresses on an HTTPProxy's host, such as cert-manager's.
func regexFirst(t *ingress.Translation) {
	var places []int
	var expressions []ingress.Entry
	first, contested := make(map[string]route.Pattern), make(map[string]bool) // by host
	for i, e := range t.Entries {
		if dialect.IsDefault(&e) || e.Pattern.Type == route.Exact {
			continue
		}
		p := e.Pattern
		p.Host = strings.ToLower(p.Host)
		first[p.Host] = cmp.Or(first[p.Host], p)
		contested[p.Host] = contested[p.Host] || first[p.Host] != p
		if p.Type == route.Regex {
			e.Pattern.Type = route.RegexFirst
			places, expressions = append(places, i), append(expressions, e)
		}
	}
	reported := make(map[ingress.Source]bool)
	for _, e := range expressions {
		r, at := dialect.Report{Out: t, Source: e.Source}, rewrite.Origin{Key: "path"}
		r.Source.Part = ""
		if r.Source.Kind == proxyKind {
			at.Key = fmt.Sprintf("spec.routes[%d].conditions", r.Source.Rule)
		}
		if contested[strings.ToLower(e.Pattern.Host)] && !reported[r.Source] {
			reported[r.Source] = true
			r.Note(CodeRegexFirst, at, "Contour tries this expression before prefixes and shorter expressions; Strict mode tries it after prefixes, in the order written")
		}
	}
	slices.SortStableFunc(expressions, func(a, b ingress.Entry) int {
		x, y := regex.ToWholeMatch(a.Pattern.Path), regex.ToWholeMatch(b.Pattern.Path)
		return cmp.Or(len(y)-len(x), cmp.Compare(y, x))
	})
	for i, place := range places {
		t.Entries[place] = expressions[i]
	}
}

// orderHosts applies all of Contour's order to the hosts for which regexFirst is not enough: those
// with conditions, which a table ranks in another way, and those with both kinds of objects.
func orderHosts(entries []ingress.Entry, isOwn func(*ingress.Entry) bool, o *Options) {
	byHost, contested := make(map[string][]int), make(map[string]bool)
	for i := range entries {
		e := &entries[i]
		if !isOwn(e) {
			continue
		}
		host := dialect.HostKey(e.Pattern.Host)
		byHost[host] = append(byHost[host], i)
		first := &entries[byHost[host][0]]
		contested[host] = contested[host] || dialect.IsConditional(e) || e.Source.Kind != first.Source.Kind
	}
	for host, indexes := range byHost {
		if contested[host] {
			slices.SortStableFunc(indexes, func(i, j int) int { return o.compare(&entries[i], &entries[j]) })
			dialect.Impose(entries, indexes)
		}
	}
}

// compare orders the routes of one host as Contour's package sorter does.
func (o *Options) compare(a, b *ingress.Entry) int {
	return cmp.Or(comparePaths(a, b), compareConditions(a.When, b.When), o.rankAmongEqual(a)-o.rankAmongEqual(b))
}

// rankAmongEqual orders routes that have the same path and conditions, the lowest first. As in
// Contour, the route of an HTTPProxy replaces an Ingress path. Without RefuseLikeController, a route
// that is closed and has no guard comes last instead, so that the Ingress path is still served.
// Translation.Protect runs later, and may still raise the priority of a guarded entry.
func (o *Options) rankAmongEqual(e *ingress.Entry) int {
	switch {
	case e.Source.Kind != proxyKind:
		return 1
	case e.IsClosed() && !e.Policies.Guarded() && !o.refuses():
		return 2
	}
	return 0
}

// A sortedPath is a path as Contour's sorter sees it.
type sortedPath struct {
	tier     int // exact paths, expressions, prefixes, and then default backends
	text     string
	isString int // 0 for a prefix of whole segments, which comes first
}

func sortedPathOf(e *ingress.Entry) sortedPath {
	switch p := e.Pattern; {
	case dialect.IsDefault(e):
		return sortedPath{tier: 3}
	case p.Type == route.Exact:
		return sortedPath{tier: 0, text: p.Path}
	case p.Type == route.Regex, p.Type == route.RegexFirst:
		return sortedPath{tier: 1, text: regex.ToWholeMatch(p.Path)}
	case p.Type == route.Prefix && p.Path != "/":
		return sortedPath{tier: 2, text: strings.TrimRight(p.Path, "/")}
	default:
		return sortedPath{tier: 2, text: p.Path, isString: 1}
	}
}

func comparePaths(a, b *ingress.Entry) int {
	x, y := sortedPathOf(a), sortedPathOf(b)
	return cmp.Or(x.tier-y.tier, len(y.text)-len(x.text), cmp.Compare(y.text, x.text), x.isString-y.isString)
}

// compareConditions puts a method first, then more headers, and then more parameters. Between
// as many of each, their names and kinds decide.
func compareConditions(a, b route.Conditions) int {
	x, y := writtenHeaders(a), writtenHeaders(b)
	return cmp.Or(
		len(b.Methods)-len(a.Methods),
		len(y)-len(x),
		len(b.Query)-len(a.Query),
		slices.CompareFunc(x, y, compareCondition),
		slices.CompareFunc(sortedConditions(a.Query), sortedConditions(b.Query), compareCondition),
	)
}

// writtenHeaders returns the header conditions as the HTTPProxy has them, sorted. It leaves out the
// test for presence that the translation puts before a negated condition such as notexact.
func writtenHeaders(when route.Conditions) []route.Condition {
	var list []route.Condition
	for i, c := range when.Headers {
		if i > 0 && isNegated(c) && when.Headers[i-1] == (route.Condition{Name: c.Name, Test: route.Present}) {
			list = list[:len(list)-1]
		}
		list = append(list, c)
	}
	return sortedConditions(list)
}

func sortedConditions(list []route.Condition) []route.Condition {
	return slices.SortedFunc(slices.Values(list), compareCondition)
}

// testOrder has exact values before expressions and those before presence, each before its negation.
var testOrder = []route.Test{route.Equals, route.NotEquals, route.Matches, route.NotMatches, route.Present, route.Absent}

func compareCondition(a, b route.Condition) int {
	return cmp.Or(cmp.Compare(a.Name, b.Name), slices.Index(testOrder, a.Test)-slices.Index(testOrder, b.Test), cmp.Compare(a.Value, b.Value))
}

// closeOvertaken is for Strict mode, which tries prefixes before regular expressions. Contour does
// the opposite, so it gives /admin/x.php to a guarded expression /.*\.php and not to the prefix
// /admin. If such a prefix leads to the same Service without the guard, these requests are closed.
func closeOvertaken(ingresses *ingress.Result, proxies *ingress.Translation) {
	var guards []ingress.Entry
	for _, e := range proxies.Entries {
		if e.Pattern.Type == route.Regex && e.Policies.Guarded() {
			guards = append(guards, e)
		}
	}
	own := ownIngresses(ingresses)
	first := func(g, r *ingress.Entry) bool {
		isOwn := r.Source.Kind == proxyKind || own[r.Source.Object()] != ""
		return isOwn && dialect.HostKey(r.Pattern.Host) == g.Pattern.Host && comparePaths(g, r) < 0
	}
	if len(own) > 0 {
		t := ingress.Translation{Entries: ingresses.Entries, Problems: ingresses.Problems}
		dialect.CloseOvertaken(&t, guards, first)
		ingresses.Entries, ingresses.Problems = t.Entries, t.Problems
	}
	dialect.CloseOvertaken(proxies, guards, first)
}
