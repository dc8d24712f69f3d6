package site

// This file finds the routes that a backend may take a request to be for, as it may read //admin
// as /admin. Guards and limits both depend on them.

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/spelling"
)

// spellings says which of the rarer ways to spell a URL matter to a set of routes.
type spellings struct {
	reserved   string                              // the characters in their paths that a client could escape
	params     []string                            // the query parameters that they test
	counts     bool                                // one of them is an expression that counts characters; see spelling.Counts
	namesGET   bool                                // one of them is only for some methods, and GET is among those
	mixed      spelling.MixedSegments              // of their templates
	beginnings spelling.Beginnings[ingress.Target] // of their paths
	worded     map[ingress.Target]*wordedPaths     // by owner, as the beginnings are
	owners     *sync.Map                           // caches those of each *Route, if there are worded paths
}

func (p *spellings) addRoute(r *Route) {
	p.counts = p.counts || r.counts
	p.namesGET = p.namesGET || slices.Contains(r.Entry.When.Methods, "GET")
	p.addReserved(r.Entry.Pattern.Path)
	owners := r.targets()
	if owners == nil || r.Entry.Response.Refuses() { // a fixed refusal stands for any backend of its namespace
		owners = []ingress.Target{{Namespace: r.Entry.Source.Namespace}}
	}
	for _, owner := range owners {
		p.beginnings.Add(r.path.Literal(), owner)
		p.addWorded(owner, r)
	}
	if r.Entry.Pattern.Type == route.Template {
		p.mixed = p.mixed.Add(r.Entry.Pattern.Path)
	}
	for _, c := range r.Entry.When.Query {
		p.addParam(c.Name)
	}
}

func (p *spellings) addAll(other *spellings) {
	p.counts, p.namesGET = p.counts || other.counts, p.namesGET || other.namesGET
	p.addReserved(other.reserved)
	p.beginnings.AddAll(&other.beginnings)
	for owner, paths := range other.worded {
		for _, r := range paths.routes {
			p.addWorded(owner, r)
		}
	}
	if p.mixed == nil && other.mixed != nil {
		p.mixed = spelling.MixedSegments{}
	}
	maps.Copy(p.mixed, other.mixed)
	for _, name := range other.params {
		p.addParam(name)
	}
}

func (p *spellings) addReserved(text string) {
	for _, c := range spelling.Reserved {
		if strings.ContainsRune(text, c) && !strings.ContainsRune(p.reserved, c) {
			p.reserved += string(c)
		}
	}
}

func (p *spellings) addParam(name string) {
	if i, found := slices.BinarySearch(p.params, name); !found {
		p.params = slices.Insert(p.params, i, name)
	}
}

// A reading is a URL and a method that a backend may take those of a request for.
type reading struct {
	url     rewrite.URL
	method  string // in capitals, or "" for the request's own
	counted bool   // its path comes from spelling.Counted, and means something only to a route that counts
	rare    bool   // it counts only for what the Service of the request protects
	unknown bool   // it stands for readings that were too much work to find
}

// readings returns the other ways to read r, for which d is the decision, before and after its
// BeforeLocation rules. For an ordinary request it returns nil without allocating.
func (p *spellings) readings(d *Decision, r *Request) []reading {
	list := p.appendReadings(nil, &d.located, d.Route)
	if d.located.Path != d.Client.Path {
		list = p.appendReadings(list, &d.Client, d.Route)
	}
	// Some backends, such as Flask, take the method "delete" for DELETE. Most answer HEAD with their handler
	// for GET, so it is read as GET unless its own route names methods.
	method := r.method()
	capitals := strings.ToUpper(method)
	if capitals != method {
		list = appendWithMethod(list, d, capitals, false)
	}
	if capitals == "HEAD" && p.namesGET && len(d.Route.Entry.When.Methods) == 0 {
		list = appendWithMethod(list, d, "GET", true)
	}
	return list
}

// allReadings adds to the readings of an unusual request those of the path that its backends get, such as /user/login
// for /app/user%2Flogin without /app. A route that this path plainly matches is left out: it is published on purpose.
func (s *Site) allReadings(p *spellings, d *Decision, r *Request) []reading {
	list := p.readings(d, r)
	if list == nil || !d.Route.rewritesPath() {
		return list
	}
	sent := d.located
	for _, sent.Path = range d.Route.sentPaths(d.located) {
		published, _ := s.matchBehindRedirect(reading{url: sent}, r)
		list = append(list, slices.DeleteFunc(p.appendReadings(nil, &sent, d.Route), func(read reading) bool {
			g, err := s.matchBehindRedirect(read, r)
			isOfBackend := g != nil && !g.rewritesPath() && (g.sharesPortWith(d.Route) || d.Route.Entry.Exposes(g.Entry))
			return err == nil && (!isOfBackend || g == published)
		})...)
	}
	return list
}

// appendWithMethod appends the readings so far, and the request's own URLs, with another method.
func appendWithMethod(list []reading, d *Decision, method string, rare bool) []reading {
	for _, read := range slices.Concat(list, []reading{{url: d.located}, {url: d.Client}}) {
		read.method, read.rare = method, read.rare || rare
		list = append(list, read)
	}
	return list
}

// withMethod is a request with another method.
type withMethod struct {
	route.Request
	method string
}

func (r withMethod) Method() string { return r.method }

func (p *spellings) appendReadings(list []reading, u *rewrite.URL, chosen *Route) []reading {
	usual, rare := spelling.Readings(u.Path, p.reserved), spelling.RareReadings(u.Path)
	addCases := func(path string) {
		var isComplete bool
		rare, isComplete = p.appendCases(rare, path, chosen)
		if !isComplete {
			list = append(list, reading{unknown: true})
		}
	}
	for _, path := range p.appendWithoutDotValues(slices.Concat(usual, rare), u.Path) {
		addCases(path)
	}
	addCases(u.Path)
	list = p.appendVariants(list, u, usual, false)
	if rare != nil {
		list = p.appendVariants(list, u, rare, true)
	}
	return list
}

// appendCases adds path in the letter case of the routes that have an owner in common with the chosen one.
func (p *spellings) appendCases(list []string, path string, chosen *Route) (_ []string, isComplete bool) {
	owners := func() []ingress.Target {
		return append(chosen.exposedTargets(), ingress.Target{Namespace: chosen.Entry.Source.Namespace})
	}
	if p.worded != nil {
		cached, isCached := p.owners.Load(chosen)
		if !isCached {
			cached, _ = p.owners.LoadOrStore(chosen, owners())
		}
		for _, owner := range cached.([]ingress.Target) {
			list, isComplete = p.worded[owner].appendCases(list, path, chosen)
			if !isComplete {
				return list, false
			}
		}
	}
	return p.beginnings.AppendReadings(list, path, chosen.path.Literal(), owners), true
}

// appendVariants adds some readings of the path of u, and those that the routes' own spellings make of them.
func (p *spellings) appendVariants(list []reading, u *rewrite.URL, paths []string, rare bool) []reading {
	add := func(path, query string, counted bool) {
		other := *u
		other.Path, other.RawQuery = path, query
		list = append(list, reading{url: other, counted: counted, rare: rare})
	}
	paths = p.appendWithoutDotValues(paths, u.Path)
	for _, path := range paths {
		add(path, u.RawQuery, false)
	}
	if p.counts && strings.Contains(u.Path, "%") {
		for _, path := range append(paths, u.Path) {
			add(spelling.Counted(path), u.RawQuery, true)
		}
	}
	if p.params == nil {
		return list
	}
	if query := spelling.Query(u.RawQuery, p.params); query != u.RawQuery {
		for _, path := range append(paths, u.Path) {
			add(path, query, false)
		}
	}
	if query := spelling.LastValues(u.RawQuery, p.params); query != u.RawQuery {
		rare = true // an open page may well take several values
		for _, path := range append(paths, u.Path) {
			add(path, query, false)
		}
	}
	return list
}

// appendWithoutDotValues adds to the readings of a path what they and the path are with plain values.
func (p *spellings) appendWithoutDotValues(readings []string, path string) []string {
	add := func(path string) {
		if plain := p.mixed.WithoutDotValues(path); plain != path {
			readings = append(readings, plain)
		}
	}
	for _, reading := range readings {
		add(reading)
	}
	add(path)
	return readings
}

// match returns the route that r would get if it were as it is read, or nil. It runs no rules. A
// method in capitals means something only to a route that tests the method.
//
// The error says that the reading is too long for an expression. The request then has to be refused,
// as its plain spelling would be, or a client could pad a path to hide the route that it is for.
func (s *Site) match(read reading, r *Request) (best *Route, err error) {
	if read.unknown {
		return nil, errTooLongToRespell
	}
	var from *Site // whose table has the first route
	header := r.Header
	if read.method != "" {
		header = withMethod{header, read.method}
	}
	s.eachTable(&Request{read.url, header, r.Port}, func(part *Site) bool {
		switch {
		case from == nil:
			best, _, err = part.table.Route(&read.url, header, nil, nil)
			if err == route.ErrNoRoute {
				err = nil
			} else {
				from = part
			}
		case part.protected.tables > 0:
			var g *Route
			g, err = part.findOverruler(best, from, read.url, header)
			best = cmp.Or(g, best)
		}
		return err == nil
	})
	if err != nil || best == nil || read.counted && !best.counts {
		return nil, err
	}
	if read.method != "" && len(best.Entry.When.Methods) == 0 {
		return nil, nil
	}
	return best, nil
}
