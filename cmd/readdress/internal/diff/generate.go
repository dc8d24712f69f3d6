package diff

// Generate: requests at the boundaries of what the patterns and actions of two
// configurations say.

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"net/url"
	"regexp/syntax"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
)

// A Generator makes requests. Of the same configurations and seed it makes the
// same ones.
type Generator struct {
	rng      *rand.Rand
	routes   []seed
	distinct []*seed // the routes, without those that repeat another's match
	corners  []engine.Request
	keys     []string // of queries
	hosts    []string
	methods  []string
	parsed   map[string]*syntax.Regexp
	turn     int // how many there were
	at       int // how many of them were systematic
}

// A seed is a route: for which requests it is there.
type seed struct {
	config       *engine.Config
	site         *engine.Site
	scheme, host string // with which it is reached

	pattern route.Pattern
	when    route.Conditions
	paths   []string // of its actions, in their order
	url     string   // expression that its redirect matches with whole URLs
	queries []string // of its redirect
	cors    *ingress.CORS
}

// withPort adds the port of the route's listener to a host, if a URL has to name it.
func (s *seed) withPort(host string) string {
	if s.site == nil || s.site.Port == 0 || strings.Contains(host, ":") {
		return host
	}
	return host + ":" + strconv.Itoa(s.site.Port)
}

// NewGenerator returns a generator for what a and b say.
func NewGenerator(a, b *engine.Config, seedNumber uint64) *Generator {
	g := &Generator{rng: rand.New(rand.NewPCG(seedNumber, 0)), parsed: make(map[string]*syntax.Regexp)}
	keys, hosts, methods := map[string]bool{"a": true}, map[string]bool{}, map[string]bool{"GET": true, "POST": true, "PROPFIND": true} // no HTTPRoute can name the last
	for _, c := range []*engine.Config{a, b} {
		for _, s := range c.Sites {
			e := s.Entry
			from := seed{config: c, site: s, pattern: e.Pattern, when: e.When, cors: e.CORS}
			from.host = from.withPort(host(e.Pattern.Host, 0))
			hosts[e.Pattern.Host] = true
			for _, m := range e.When.Methods {
				methods[m] = true
			}
			for _, q := range e.When.Query {
				keys[q.Name] = true
			}
			for _, r := range rules(e) {
				from.paths = append(from.paths, paths(r.Action, c.AllowedHosts())...)
				for _, k := range queryKeys(r.Action) {
					keys[k] = true
				}
			}
			if e.Redirect != nil {
				from.queries, from.url = queries(e.Redirect), e.Redirect.Pattern
			}
			g.routes = append(g.routes, from)
		}
	}
	g.keys = slices.Sorted(maps.Keys(keys))
	g.hosts = slices.Sorted(maps.Keys(hosts))
	g.methods = slices.Sorted(maps.Keys(methods))
	if len(g.routes) == 0 {
		g.routes, g.hosts = []seed{{config: a, host: host("", 0)}}, []string{""}
	}
	ofRoutes, ofRules := distinct(g.routes), distinct(ruleSeeds(g.routes))
	g.distinct = slices.Concat(ofRoutes, ofRules, distinct(g.crossings(ofRules)))
	g.corners = corners(ofRoutes, seedNumber)
	return g
}

// distinct returns the first route with each match. Most are on both sides.
func distinct(routes []seed) (list []*seed) {
	type match struct {
		pattern    route.Pattern
		host, when string
	}
	seen := make(map[match]bool)
	for i, s := range routes {
		if m := (match{s.pattern, s.host, s.when.Key()}); !seen[m] {
			list, seen[m] = append(list, &routes[i]), true
		}
	}
	return list
}

// Next returns the next request. Every second one is a variant of a path with its
// route's own host and conditions, until there was every variant of every path;
// the others are random mixtures of all.
func (g *Generator) Next() engine.Request {
	g.turn++
	if v := g.at / len(g.distinct); g.turn%2 == 1 && v < len(variants) {
		s := g.distinct[g.at%len(g.distinct)]
		g.at++
		return g.request(s, s.scheme, s.host, variants[v](g.path(&s.pattern)), "", false)
	}
	s := &g.routes[g.rng.IntN(len(g.routes))]
	if s.url != "" && g.rng.IntN(3) == 0 {
		return g.url(s)
	}
	path := g.path(&s.pattern)
	if len(s.paths) > 0 && g.rng.IntN(2) == 0 {
		path = g.chain(s, path)
	}
	for range 1 + g.rng.IntN(2) {
		path = variants[g.rng.IntN(len(variants))](path)
	}
	name := host(s.pattern.Host, g.rng.IntN(6))
	if g.rng.IntN(8) == 0 {
		name = host(g.pick(g.hosts), g.rng.IntN(6))
	}
	query := g.query()
	if len(s.queries) > 0 && g.rng.IntN(2) == 0 {
		query = strings.TrimPrefix(query+"&"+g.pick(s.queries), "&")
	}
	return g.request(s, "", s.withPort(name), path, query, true)
}

func (g *Generator) pick(list []string) string { return list[g.rng.IntN(len(list))] }

// request makes a request that meets the conditions of a route, or, where it is
// to be random, perhaps. An empty scheme is that of the route, or any.
func (g *Generator) request(s *seed, scheme, host, path, query string, random bool) engine.Request {
	maybe := func() bool { return !random || g.rng.IntN(4) > 0 }
	r := engine.Request{}
	if scheme == "" && maybe() {
		scheme = s.when.Scheme
	}
	if scheme == "" {
		scheme = []string{"http", "https"}[g.rng.IntN(2)]
	}
	if len(s.when.Methods) > 0 && maybe() {
		r.Method = g.pick(s.when.Methods)
	} else if random {
		r.Method = g.pick(g.methods)
	}
	headers, cookies, params := s.when.Headers, s.when.Cookies, s.when.Query
	if random && g.rng.IntN(4) == 0 { // another route may come before this one by what it asks for
		other := &g.routes[g.rng.IntN(len(g.routes))].when
		headers = slices.Concat(headers, other.Headers)
		cookies = slices.Concat(cookies, other.Cookies)
		params = slices.Concat(params, other.Query)
	}
	for _, c := range g.onePerName(headers) {
		if value, ok := g.value(c, maybe()); ok {
			r.Headers = append(r.Headers, engine.Header{Name: c.Name, Value: value})
		}
	}
	for _, c := range g.onePerName(cookies) {
		sent := slices.ContainsFunc(r.Headers, func(h engine.Header) bool { return h.Name == "Cookie" && strings.Contains(h.Value, c.Name+"=") })
		if value, ok := g.value(c, maybe()); ok && !sent {
			r.Headers = append(r.Headers, engine.Header{Name: "Cookie", Value: c.Name + "=" + value})
		}
	}
	if s.cors != nil && maybe() {
		g.crossOrigin(&r, s.cors)
	}
	for _, c := range g.onePerName(params) {
		if value, ok := g.value(c, maybe()); ok {
			query = strings.TrimPrefix(query+"&"+url.QueryEscape(c.Name)+"="+url.QueryEscape(value), "&")
		}
	}
	if query != "" {
		query = "?" + strings.TrimPrefix(query, "?")
	}
	r.URL = scheme + "://" + host + path + query
	return r
}

// onePerName picks one of the conditions on each name. The value for the
// strictest of them usually meets the others.
func (g *Generator) onePerName(list []route.Condition) []route.Condition {
	list = slices.Clone(list)
	g.rng.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
	slices.SortStableFunc(list, func(a, b route.Condition) int { return strings.Compare(a.Name, b.Name) })
	return slices.CompactFunc(list, func(a, b route.Condition) bool { return a.Name == b.Name })
}

// value returns a value for which a condition probably holds, or probably does
// not. ok is false if the request should have no value.
func (g *Generator) value(c route.Condition, holds bool) (value string, ok bool) {
	switch {
	case c.Test == route.Absent:
		return "x", !holds
	case c.Test == route.NotEquals, c.Test == route.NotBeginsWith, c.Test == route.NotMatches:
		c.Test = c.Test.Not()
		return g.value(c, !holds)
	case !holds:
		near, _ := g.value(c, true)
		return g.pick([]string{"x", "", near + "x", "x" + near, strings.ToUpper(near)}), g.rng.IntN(2) == 0
	case c.Test == route.Present:
		return "x", true
	case c.Test == route.BeginsWith:
		return c.Value + g.pick([]string{"", "x"}), true
	case c.Test == route.Matches:
		return g.text(c.Value), true
	}
	return c.Value, true
}

// unlisted is the variant of a wildcard host that no other route is likely to name.
const unlisted = 5

// host returns a name that a pattern's host stands for, or nearly so.
func host(pattern string, variant int) string {
	name := pattern
	if suffix, ok := strings.CutPrefix(pattern, "*."); ok {
		name = "a." + suffix
	}
	if name == "" {
		name = "other.example"
	}
	switch variant {
	case 1:
		return strings.ToUpper(name)
	case 2:
		return name + ":8443"
	case 3:
		return "a." + name
	case 4:
		return name + "."
	case unlisted:
		return strings.Replace(cmp.Or(pattern, "*.invalid"), "*", "unlisted", 1)
	}
	return name
}

// path returns one that a pattern matches.
func (g *Generator) path(p *route.Pattern) string {
	if p.Type == route.Regex || p.Type == route.RegexFirst {
		return g.sample(p.Path)
	}
	if p.Type == route.Template {
		return g.fill(p.Path)
	}
	if p.Path == "" {
		return "/"
	}
	return pathBytes.Replace(p.Path)
}

// variants are paths beside a path: on it, below it, next to it, and the same in
// other bytes.
var variants = []func(path string) string{
	func(p string) string { return p },
	func(p string) string { return slash(p) },
	func(p string) string { return strings.TrimSuffix(p, "/") },
	func(p string) string { return slash(p) + "x" },
	func(p string) string { return slash(p) + "x/" },
	func(p string) string { return slash(p) + "x/y.html" },
	func(p string) string { return p + "x" },
	func(p string) string { return slash(p) + "/x" },
	func(p string) string { return slash(p) + "a%2Fb" },
	func(p string) string { return slash(p) + "a%20b" },
	func(p string) string { return slash(p) + "%7Eu" },
	func(p string) string { return slash(p) + "%c3%a9" },
	func(p string) string { return slash(p) + "a;v=1" },
	func(p string) string { return slash(p) + "../x" },
	func(p string) string { return slash(p) + "%2e%2e/x" },
	func(p string) string { return "/" + p },
	func(p string) string { return p[:max(0, len(p)-1)] },
	func(p string) string { return strings.ToUpper(p) },
	encodeFirst,
	func(p string) string { return "/x" + p },
	func(p string) string {
		if i := strings.LastIndexByte(p, '/'); i > 0 {
			return p[:i]
		}
		return "/"
	},
}

func slash(p string) string { return strings.TrimSuffix(p, "/") + "/" }

// encodeFirst escapes the first letter of a path, which means the same.
func encodeFirst(p string) string {
	const hex = "0123456789ABCDEF"
	for i := range len(p) {
		if c := p[i]; 'a' <= c && c <= 'z' {
			return p[:i] + "%" + string(hex[c>>4]) + string(hex[c&15]) + p[i+1:]
		}
		if p[i] == '%' {
			break
		}
	}
	return p
}

// query returns a query with keys that rules and conditions name.
func (g *Generator) query() string {
	var pairs []string
	for range g.rng.IntN(4) {
		k := g.pick(g.keys)
		encodedKey := strings.TrimPrefix(encodeFirst("/"+k), "/")
		forms := []string{k + "=1", k, k + "=", k + "=a+b", k + "=a%26b", "b=2", "", encodedKey + "=3", k + "=%zz"}
		pairs = append(pairs, forms[g.rng.IntN(len(forms))])
	}
	separator := "&"
	if g.rng.IntN(12) == 0 {
		separator = ";"
	}
	return strings.Join(pairs, separator)
}
