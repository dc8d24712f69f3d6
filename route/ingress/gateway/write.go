package gateway

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/export"
)

// WriteOptions say where the HTTPRoutes are attached. Nil is the zero value.
type WriteOptions struct {
	// Parents are the Gateways that the routes attach to. Without one they
	// attach to nothing.
	Parents []ParentRef
	// Sections are the names of the listeners for "http" and for "https". The
	// routes of a host attach to them if one of its entries has a condition on the
	// scheme. Unless both are set, such entries are left out.
	Sections map[string]string
	// Extras, if set, has an element for each entry.
	Extras []Extra
	// Wrote, if set, is told the index of the entry behind each rule of each route.
	Wrote func(entry int, r *HTTPRoute, rule int)
}

// An Extra adapts the rules of one entry to an implementation.
type Extra struct {
	// Filters come before the entry's own. They may be guards, so if the entry cannot
	// be expressed, its rule answers 500 instead of being left out.
	Filters []Filter
	// Ranked says that the caller checks the precedence of a regular expression, as with
	// [Match.Rank]. It then gets no warning, and no PathPrefix rule beside it.
	Ranked bool
	// AsExpression writes the path as a regular expression, unless a rewrite needs a
	// prefix, so that it can come after other expressions.
	AsExpression bool
	// Twin follows each rule that has Filters with its twin; see [HTTPRoute.HasTwin].
	Twin bool
}

// Write converts entries to HTTPRoutes: one for each namespace and host, or more
// if the rules do not fit into one. The entries must be in order of precedence,
// as in a Result, and are not modified. Encode the routes with encoding/json.
// [Translate] reads them back as equivalent entries, except as the problems say.
//
// An entry whose rule would match other requests or forward another URL is left
// out with an error ([CodeUnsayable]). A smaller difference, such as a priority
// that the API cannot express, is a warning ([CodeApproximate]), and so is a
// setting that belongs in another object ([CodeElsewhere]).
//
// An entry whose backends are all invalid, or that has a guard which is not
// handled, becomes a rule that answers 500, with a wider match if need be. The
// routes use only fields of the API's standard channel. A setting that is only the
// controller's default is not reported.
func Write(entries []ingress.Entry, opts *WriteOptions) ([]*HTTPRoute, []ingress.Problem) {
	w := writer{
		Out: new(ingress.Translation), opts: cmp.Or(opts, new(WriteOptions)),
		byKey: make(map[groupKey]*group), byHost: make(map[string][]*group), catchAll: make(map[string]bool), names: make(map[string]int),
	}
	_, rank := export.Order(entries, nil)
	owners := prefixOwners(entries, rank)
	for i := range entries {
		var extra Extra
		if i < len(w.opts.Extras) {
			extra = w.opts.Extras[i]
		}
		w.add(&draft{Entry: w.closeGuarded(&entries[i]), Extra: extra, index: i, rank: rank[i], taken: func(prefix string) bool {
			owner, ok := owners[hostPrefix(entries[i].Pattern.Host, prefix)]
			return ok && owner < rank[i]
		}})
	}
	for _, same := range w.byHost {
		w.addPrefixes(same)
	}
	for _, g := range w.groups {
		if len(g.drafts) > 0 {
			w.checkHost(g)
			w.writeGroup(g)
		}
		if same := w.byHost[g.host]; g == same[len(same)-1] {
			w.checkOrder(same)
		}
	}
	return w.routes, w.Out.Problems
}

type writer struct {
	dialect.Report
	opts     *WriteOptions
	groups   []*group
	byKey    map[groupKey]*group
	byHost   map[string][]*group
	catchAll map[string]bool // hosts with a rule that matches every request
	names    map[string]int  // how often each namespace/name was wanted
	routes   []*HTTPRoute
}

type groupKey struct{ namespace, host string }

// A group is the entries of one namespace and host.
type group struct {
	groupKey
	first  ingress.Source // names its routes
	drafts []*draft
}

var schemes = []string{"http", "https"}

// add converts an entry and puts it into its group.
func (w *writer) add(d *draft) {
	key := groupKey{namespace: d.namespace()}
	if d.Pattern.Host != "" {
		name, _ := hostname.Split(d.Pattern.Host)
		host, err := parseHostname(name)
		d.check(err)
		key.host = host
	}
	if !hostname.IsLabel(key.namespace) {
		d.fail("%.64q is not a valid namespace", key.namespace)
	}
	g, placed := w.byKey[key], d.failure == nil
	if g == nil && placed {
		g = &group{groupKey: key, first: d.Source}
		w.byKey[key], w.byHost[key.host] = g, append(w.byHost[key.host], g)
		w.groups = append(w.groups, g)
	}
	d.writeRules(w.opts.Sections)
	if d.failure != nil && placed && len(d.Filters) > 0 {
		w.Out.Problems, d.Entry = append(w.Out.Problems, *d.failure), new(*d.Entry)
		d.Close(CodeUnsayable)
	}
	if d.failure != nil && placed && d.isClosed() {
		d.Filters = nil
		d = w.keepClosed(d)
	}
	if d.failure != nil {
		w.Out.Problems = append(w.Out.Problems, *d.failure)
		return
	}
	w.Out.Problems = append(w.Out.Problems, d.warnings...)
	g.drafts = append(g.drafts, d)
	if len(d.rules[0].Matches) == 0 && d.When.Scheme == "" {
		w.catchAll[key.host] = true
	}
}

// checkHost warns where the API matches hosts differently from a table with the
// default options.
func (w *writer) checkHost(g *group) {
	w.Source = g.first
	for _, wider := range export.WiderHosts(g.host, true) {
		if w.byHost[wider] != nil && !w.catchAll[g.host] {
			w.Warn(CodeApproximate, rewrite.Origin{}, "requests that match no route of %s fall through to those of %s: write a route for / of %[1]s", g.host, cmp.Or(wider, "every host"))
			break
		}
	}
	if strings.HasPrefix(g.host, "*.") {
		w.Warn(CodeApproximate, rewrite.Origin{}, "hostname %s matches names of any depth in an HTTPRoute, but one label in a table without AnyDepthWildcard", g.host)
	}
}

// checkOrder warns about each entry of one host that a Gateway tries before another entry, although
// a table tries it after that one.
func (w *writer) checkOrder(groups []*group) {
	overtaken := make(map[*draft]*draft)
	for _, scheme := range schemes {
		var drafts []*draft
		for _, g := range groups {
			drafts = append(drafts, forScheme(g.drafts, scheme)...)
		}
		findOvertaken(drafts, overtaken)
	}
	for _, d := range slices.SortedFunc(maps.Keys(overtaken), func(a, b *draft) int { return a.rank - b.rank }) {
		other := overtaken[d]
		w.Source = d.Source
		w.Warn(CodeApproximate, rewrite.Origin{}, "path %.64q is now tried before %.64q instead of after it: %s", d.Pattern.Path, other.Pattern.Path, d.whyBefore(other))
		w.Relate(other.Source)
	}
}

// writeGroup writes routes for all listeners, or for each scheme if an entry has
// a condition on it.
func (w *writer) writeGroup(g *group) {
	// The API has no priorities. The closest to them is that the first of two equal matches wins.
	slices.SortStableFunc(g.drafts, func(a, b *draft) int { return cmp.Compare(b.Pattern.Priority, a.Pattern.Priority) })
	sortExpressions(g.drafts)
	if !slices.ContainsFunc(g.drafts, func(d *draft) bool { return d.When.Scheme != "" }) {
		w.writeRoutes(g, g.name(), w.opts.Parents, g.drafts)
		return
	}
	for _, scheme := range schemes {
		parents := slices.Clone(w.opts.Parents)
		for i := range parents {
			parents[i].SectionName = w.opts.Sections[scheme]
		}
		w.writeRoutes(g, g.name()+"-"+scheme, parents, forScheme(g.drafts, scheme))
	}
}

func (w *writer) writeRoutes(g *group, name string, parents []ParentRef, drafts []*draft) {
	var parts [][]Rule
	var origins []int
	for _, d := range drafts {
		for _, rule := range d.rules {
			together := []Rule{rule}
			if d.Twin && len(d.Filters) > 0 {
				together = append(together, Rule{Matches: rule.Matches})
			}
			if len(parts) == 0 || len(parts[len(parts)-1])+len(together) > maxItems {
				parts = append(parts, nil)
			}
			parts[len(parts)-1] = append(parts[len(parts)-1], together...)
			origins = append(origins, slices.Repeat([]int{d.index}, len(together))...)
		}
	}
	name = w.unique(g.namespace, name)
	digits := max(4, len(strconv.Itoa(len(parts))))
	for i, part := range parts {
		r := &HTTPRoute{Namespace: g.namespace, Name: name, Parents: parents, Rules: part}
		if i > 0 { // names decide between routes of the same age, so they must sort
			r.Name = w.unique(g.namespace, fmt.Sprintf("%s-part-%0*d", name, digits, i+1))
		}
		if g.host != "" {
			r.Hostnames = []string{g.host}
		}
		w.routes = append(w.routes, r)
		for j := 0; j < len(part) && w.opts.Wrote != nil; j++ {
			w.opts.Wrote(origins[j], r, j)
		}
		origins = origins[len(part):]
	}
}

// name returns a valid object name for the routes of g.
func (g *group) name() string {
	const maxName = 200 // of 253 bytes, which leaves room for suffixes
	host := strings.ReplaceAll(cmp.Or(g.host, "all-hosts"), "*", "any")
	name := []byte(strings.ToLower(g.first.Name + "-" + host))
	for i, c := range name {
		if (c < 'a' || c > 'z') && (c < '0' || c > '9') {
			name[i] = '-'
		}
	}
	return strings.Trim(string(name[:min(len(name), maxName)]), "-")
}

// unique returns name, with a number appended if it is taken.
func (w *writer) unique(namespace, name string) string {
	key := namespace + "/" + name
	w.names[key]++
	if w.names[key] == 1 {
		return name
	}
	return w.unique(namespace, name+"-"+strconv.Itoa(w.names[key]))
}
