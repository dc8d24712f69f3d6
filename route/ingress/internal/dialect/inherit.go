package dialect

// Some controllers go on to a wider host if no path of a request's host matches: from a.example.com
// to *.example.com, and then to the rules without a host. A route.Table stays with one host, and its
// option to go on would apply to the hosts of all dialects. This file therefore copies the routes of
// the wider host to the narrower one, which is said to inherit them.

import (
	"iter"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/budget"
	"github.com/readdress/readdress/route/ingress/internal/sizes"
)

// creditPerEntry is how many routes the hosts of an Ingress may inherit for each of its entries,
// without drawing on the budget. The copies of its entries under aliases earn no credit, because each
// copy that the budget allows would then allow many more routes.
const creditPerEntry = 16 * budget.Route

// Hosts are the hosts of a translation, by their HostKey.
type Hosts struct {
	// MayComeFirst, if set, reports whether the controller can try a route of a wider host before a
	// host's own paths. Inherit then copies it even if those paths cover it.
	MayComeFirst func(*ingress.Entry) bool
	// Excess is the severity of the problem that is reported if the copies exceed the budget.
	Excess ingress.Severity

	out     *ingress.Translation
	names   []string
	indexes map[string][]int

	budgets     map[ingress.Source]*Budget     // by Ingress
	credits     map[ingress.Source]budget.Cost // likewise; see creditPerEntry
	allowances  map[heir]*budget.Allowance
	byNamespace map[string][][]int // caches the results of groupsOf, by host
	reported    map[ingress.Source]bool
}

// An heir is an Ingress whose hosts inherit routes, and the namespace that those routes come from.
type heir struct {
	ingress.Source
	namespace string
}

// HostsOf groups the entries of t at the given indexes by host. budgets has the Budget of each
// Ingress.
func HostsOf(t *ingress.Translation, indexes iter.Seq[int], budgets map[ingress.Source]*Budget) *Hosts {
	h := &Hosts{
		out: t, indexes: make(map[string][]int), budgets: budgets, credits: make(map[ingress.Source]budget.Cost),
		allowances: make(map[heir]*budget.Allowance), byNamespace: make(map[string][][]int), reported: make(map[ingress.Source]bool),
	}
	mainHosts := make(map[ingress.Source]string) // the first host of each path, whose others are aliases
	for i := range indexes {
		host, path := HostKey(t.Entries[i].Pattern.Host), t.Entries[i].Source
		h.indexes[host] = append(h.indexes[host], i)
		if len(h.indexes[host]) == 1 && host != "" {
			h.names = append(h.names, host)
		}
		path.Part = ""
		if main, known := mainHosts[path]; !known || main == host {
			mainHosts[path] = host
			h.credits[path.Object()] += creditPerEntry
		}
	}
	return h
}

// Names returns the hosts other than the empty one.
func (h *Hosts) Names() []string { return h.names }

// Has reports whether host has entries.
func (h *Hosts) Has(host string) bool { return len(h.indexes[host]) > 0 }

// Indexes returns the indexes of the entries of host, including those that it has inherited.
func (h *Hosts) Indexes(host string) []int { return h.indexes[host] }

// Inherit copies the entries of the host from to host, where they rank behind its own. It leaves out
// an entry if takes returns false for it, or if the paths of host already get all its requests.
func (h *Hosts) Inherit(host, from string, takes func(*ingress.Entry) bool) {
	inherited := h.payFor(host, from)
	if len(inherited) == 0 {
		return
	}
	own := h.pathsOf(host)
	lowest, highest := 0, 0
	for _, i := range h.indexes[host] {
		lowest = min(lowest, h.out.Entries[i].Pattern.Priority)
	}
	for _, i := range inherited {
		highest = max(highest, h.out.Entries[i].Pattern.Priority)
	}
	for _, i := range inherited {
		e := h.out.Entries[i]
		e.Pattern.Host = host
		if !takes(&e) {
			continue
		}
		mayComeFirst := h.MayComeFirst != nil && h.MayComeFirst(&e)
		if !mayComeFirst && !own.leave(&e) {
			continue
		}
		e.Source = Part(e.Source, controllers.PartUnder+host)
		e.Pattern.Priority += lowest - highest - 1
		if IsDefault(&e) && e.Pattern.Type != route.Regex {
			e.Pattern.Priority = 0 // ingress.DefaultsLast places it
		}
		h.indexes[host], h.out.Entries = append(h.indexes[host], len(h.out.Entries)), append(h.out.Entries, e)
	}
	delete(h.byNamespace, host)
}

// payFor returns the indexes of the entries of from whose copies under host fit the budget. The
// copies are charged to the oldest Ingress of host, separately for each namespace that the entries
// come from. A namespace with too many routes thus does not keep host from inheriting the others.
func (h *Hosts) payFor(host, from string) (paid []int) {
	owner := h.out.Entries[h.indexes[host][0]].Source.Object()
	for _, group := range h.groupsOf(from) {
		wider := h.out.Entries[group[0]].Source.Object()
		payer, key := h.budgets[owner].payer.With(wider.Namespace), heir{owner, wider.Namespace}
		if h.allowances[key] == nil {
			h.allowances[key] = new(payer.Allowance(h.budgets[owner].stage + " fallback"))
			h.allowances[key].Pay(0, h.credits[owner])
		}
		switch {
		case h.allowances[key].Pay(budget.Routes(len(group)), 0):
			paid = append(paid, group...)
		case payer.Partner == "":
			h.report(owner, payer, "its hosts would get copies of the paths of wildcards and of rules without a host")
		default:
			h.report(wider, payer, "the hosts of another namespace would get copies of its paths of wildcards or without a host")
		}
	}
	slices.Sort(paid)
	return paid
}

// groupsOf returns the indexes of the entries of host, grouped by their namespace.
func (h *Hosts) groupsOf(host string) [][]int {
	if groups, known := h.byNamespace[host]; known {
		return groups
	}
	var groups [][]int
	places := make(map[string]int)
	for _, i := range h.indexes[host] {
		namespace := h.out.Entries[i].Source.Namespace
		if _, known := places[namespace]; !known {
			places[namespace], groups = len(groups), append(groups, nil)
		}
		groups[places[namespace]] = append(groups[places[namespace]], i)
	}
	h.byNamespace[host] = groups
	return groups
}

func (h *Hosts) report(object ingress.Source, payer budget.Payer, what string) {
	if !h.reported[object] {
		report := Report{Out: h.out, Source: object}
		report.Add(h.Excess, ingress.CodeExpansion, rewrite.Origin{}, "%s, which exceed %s, so some hosts do not fall back on those: use fewer such paths, or %v", what, payer.Budget(), RaiseBudget())
	}
	h.reported[object] = true
}

// ownPaths are the routes that a host already has, which can make an inherited route pointless.
type ownPaths struct {
	literals    *route.Table[bool]
	expressions map[[2]string]bool // by scheme and path
	defaults    map[string]bool    // by scheme
}

func (h *Hosts) pathsOf(host string) ownPaths {
	own := ownPaths{expressions: make(map[[2]string]bool), defaults: make(map[string]bool)}
	var routes []route.Route[bool]
	for _, i := range h.indexes[host] {
		switch e := &h.out.Entries[i]; {
		case IsConditional(e):
		case IsDefault(e):
			own.defaults[e.When.Scheme] = true
		case isExpression(e.Pattern.Type):
			own.expressions[[2]string{e.When.Scheme, e.Pattern.Path}] = true
		default:
			routes = append(routes, route.Route[bool]{Pattern: route.Pattern{Path: e.Pattern.Path, Type: e.Pattern.Type}, When: e.When})
		}
	}
	own.literals, _ = route.NewTable(routes, sizes.ForRoutes(nil)) // an invalid route covers nothing
	return own
}

func isExpression(t route.PathType) bool { return t == route.Regex || t == route.RegexFirst }

// leave narrows e to the schemes for which own leaves it any requests, and reports whether there is
// such a scheme.
func (own ownPaths) leave(e *ingress.Entry) bool {
	schemes := slices.DeleteFunc([]string{"http", "https"}, func(scheme string) bool {
		return e.When.Scheme != "" && e.When.Scheme != scheme || own.cover(e, scheme)
	})
	if len(schemes) == 1 {
		e.When.Scheme = schemes[0]
	}
	return len(schemes) > 0
}

// cover reports whether own gets all requests of e with the given scheme. It tries sample paths, in
// which "~" stands for any further text.
func (own ownPaths) cover(e *ingress.Entry, scheme string) bool {
	matches := func(path string) bool {
		_, ok := own.literals.Match(&rewrite.URL{Scheme: scheme, Path: path}, nil)
		return ok
	}
	switch path := e.Pattern.Path; {
	case IsDefault(e) && (own.defaults[""] || own.defaults[scheme]):
		return true
	case isExpression(e.Pattern.Type):
		return own.expressions[[2]string{"", path}] || own.expressions[[2]string{scheme, path}] || matches(regex.Beginning(path)+"~")
	case e.Pattern.Type == route.Exact:
		return matches(path)
	case e.Pattern.Type == route.Prefix && path != "/":
		bare := strings.TrimSuffix(path, "/")
		return matches(bare) && matches(bare+"/~")
	default:
		return matches(path + "~")
	}
}
