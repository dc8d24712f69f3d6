package analysis_test

// This file generates random configurations. They use only a few hosts and paths, so that their
// routes overlap.

import (
	"encoding/json"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
)

// A genome is a list of random numbers, the genes, from which a configuration is built. Each call
// of oneOf uses the next gene to pick an option: with the gene 4, g.oneOf("a", "b", "c") is "b".
// Two genomes that differ in one gene therefore give configurations that differ in one choice.
type genome struct {
	genes []int
	at    int
}

// newGenomes returns a random genome, and a copy with one or two small changes.
func newGenomes(seed uint64, size int) (a, b *genome) {
	r := rand.New(rand.NewPCG(seed, 1))
	genes := make([]int, size)
	for i := range genes {
		genes[i] = r.IntN(1 << 20)
	}
	mutated := slices.Clone(genes)
	for range 1 + r.IntN(2) {
		mutated[r.IntN(size)]++ // picks the next option, and the lists put similar ones side by side
	}
	return &genome{genes: genes}, &genome{genes: mutated}
}

func (g *genome) oneOf[T any](options ...T) T {
	g.at++
	return options[g.genes[g.at-1]%len(options)]
}

// sometimes is like oneOf, but returns the zero value rarity times as often as all options
// together.
func (g *genome) sometimes[T any](rarity int, options ...T) T {
	return g.oneOf(append(make([]T, rarity*len(options)), options...)...)
}

var actions = []rewrite.Action{
	rewrite.TrimPathPrefix("/a"), rewrite.ReplacePathPrefix("/a", "/"), rewrite.RewritePath("^/a(/|$)(.*)", "/$2"), rewrite.RewritePath("^/(a)(/|$)(.*)", "/$3"),
	rewrite.RewritePath("^/a/?(.*)", "/$1"), rewrite.TrimPathText("/a"), rewrite.RewritePath("^/a(.*)", "/$1"), rewrite.RewritePath("(?i)^/a/(.*)", "/$1"),
	rewrite.StripPathSegments(1), rewrite.TrimPathPrefix("/a", "/a/b"), rewrite.TrimPathPrefix("/a", "/b"), rewrite.TrimPathPrefix("/b", "/a/b", "/a"), rewrite.StripPathSegments(2),
	rewrite.ReplacePathPrefix("/a", "/b"), rewrite.ReplacePathText("/a", "/b"), rewrite.ReplacePathText("/a", "/b/"), rewrite.ReplacePathText("/a/", "/b/"),
	rewrite.RewritePathTemplate("/a/{x...}", "/b/{x}"), rewrite.RewritePathTemplate("/a/{x}", "/b/{x}"), rewrite.RewritePath("^/a/([^/]+)$", "/b/$1"),
	rewrite.RewritePathTemplate("/a/{x}b", "/b/{x}"), rewrite.RewritePathTemplate("/a/{x}a", "/b/{x}"), rewrite.RewritePath("^/a/([^/]+)b$", "/b/$1"),
	rewrite.RewritePathTemplate("/a{x}", "/{x}"), rewrite.RewritePathTemplate("/{x}.{y}", "/{x}/{y}"), rewrite.RewritePath(`^/([^/]+?)\.([^/]+)$`, "/$1/$2"),
	rewrite.RewritePathTemplate("/{x}/{y}", "/{y}/{x}"), rewrite.RewritePath("^/([^/]+)/([^/]+)$", "/$2/$1"), rewrite.RewritePath("^/(.+?)/(.+)$", "/$2/$1"),
	rewrite.RewritePath("^/(.*)/(.*)", "/$1?q=$2"), rewrite.RewritePath("^/(.*)/([^/]*)$", "/$1?q=$2"), rewrite.RewritePath("^/(.*)/(.?)", "/$1?q=$2"), rewrite.RewritePath("^/(.*)/(.?)", "/$1?q=$2?"),
	rewrite.RewritePath("^/(a)(.*)", "/$1$2"), rewrite.RewritePath("^/(a)(.*)", "/a$2"), rewrite.RewritePath("^/(a|b)*", "/$1"), rewrite.RewritePath("^/(..)", "/${1}1"),
	rewrite.ReplacePathRegex("a", "b"), rewrite.ReplacePathRegex("a+?", "b"), rewrite.ReplacePathRegex("a+", "b"), rewrite.ReplacePathRegex("a*", "."), rewrite.ReplacePathRegex("(.*)", "/b$1"),
	rewrite.AddPathPrefix("/b"), rewrite.ReplacePathPrefix("/", "/b"), rewrite.AddPathPrefix("/%61"), rewrite.AddPathPrefix("/a"), rewrite.SetPath("/a"), rewrite.RewritePath(".", "/a"), rewrite.RewritePath(".", "/a?"),
	rewrite.DropQuery(), rewrite.KeepQuery("q"), rewrite.DeleteQuery("r"), rewrite.DeleteQuery("q", "r"), rewrite.SetQuery("q", "1"), rewrite.AddQuery("q", "1"), rewrite.RenameQuery("q", "r"),
	rewrite.SetHost("h.test"), rewrite.SetHostname("h.test"), rewrite.SetPort(""), rewrite.SetPort("80"), rewrite.SetScheme("https"), rewrite.ReplaceHostSuffix("w.test", "test"), rewrite.HostFromPathPrefix(),
	rewrite.RewriteURL("/a/{x}", "/b/{x}"), rewrite.RewriteURL("/a/{x}", "/b?q={x}"), rewrite.RewriteURL("/?q={x}", "/{x}"), rewrite.RewriteURL("{x}.test/", "/{x}/"), rewrite.RewriteURL("/a/", "h.test/"),
	rewrite.LowerPath(), rewrite.DefaultQuery("q", "1"), rewrite.DeleteQueryPrefix("q"), rewrite.DeleteQueryPrefix("qq", "r"),
}

var ruleOptions = &rewrite.Options{AllowedHosts: []string{"a"}}

// rules returns up to n rules in the given hooks, and uses 3n genes. The higher rarity is, the more
// of them are left out.
func (g *genome) rules(n, rarity int, hooks ...rewrite.Hook) (rules []rewrite.Rule) {
	for range n {
		action, last, hook := g.sometimes(rarity, actions...), g.sometimes(4, true), g.oneOf(hooks...)
		if last && !strings.Contains(action.Op().String(), "Query") {
			action = rewrite.Last(action)
		}
		if action.Op() != 0 {
			rules = append(rules, rewrite.Rule{Hook: hook, Action: action})
		}
	}
	return rules
}

func (g *genome) pattern() route.Pattern {
	p := g.oneOf([]route.Pattern{
		{Path: "/"}, {Path: "/", Type: route.Template}, {Path: "/.*", Type: route.Regex}, {Path: "/"}, {Path: "/a"}, {Path: "/a(/|$)", Type: route.RegexFirst}, {Path: `/a\b`, Type: route.Regex},
		{Path: "/a", Type: route.TextPrefix}, {Path: "/a", Type: route.Exact}, {Path: "/a/{$}", Type: route.Template}, {Path: "/a/{x}", Type: route.Template}, {Path: "/a/[^/]+$", Type: route.Regex},
		{Path: "/a/{x}b", Type: route.Template}, {Path: "/a/{x}a", Type: route.Template}, {Path: "/a/[^/]+b$", Type: route.Regex}, {Path: "/a{x}/", Type: route.Template},
		{Path: "/a/b"}, {Path: "/.*/b", Type: route.RegexFirst}, {Path: "/.*b$", Type: route.RegexFirst}, {Path: "/b"}, {Path: "/%2F"}, {Path: "/%2f(/|$)", Type: route.Regex}, {Path: "/...$", Type: route.Regex},
	}...)
	p.Host, p.Priority = g.oneOf("h.test", "h.test", "h.test", "*.test", "", "*.w.test"), g.sometimes(3, 1)
	return p
}

func (g *genome) conditions() route.Conditions {
	is := func(name string, test route.Test, value string) []route.Condition {
		return []route.Condition{{Name: name, Test: test, Value: value}}
	}
	return g.sometimes(1, []route.Conditions{
		{Scheme: "https"}, {Methods: []string{"GET", "HEAD", "POST"}}, {Methods: []string{"GET"}},
		{Headers: is("x", route.Equals, "1")}, {Headers: is("X", route.Matches, "1")}, {Headers: is("X", route.BeginsWith, "1")}, {Headers: is("X", route.Present, "")}, {Headers: is("X", route.NotEquals, "1")},
		{Cookies: is("c", route.Present, "")}, {Cookies: is("c", route.Equals, "1")}, {Headers: is("Cookie", route.Matches, "(.*; )?c=1(;.*)?")}, {Headers: is("Cookie", route.Equals, "c=1")},
		{Query: is("q", route.Equals, "1")}, {Query: is("q", route.Matches, "1?")}, {Query: is("q", route.Absent, "")}, {Headers: is("Host", route.Equals, "h.test")},
	}...)
}

func backend(name string, weight uint32) ingress.Backend {
	return ingress.Backend{Service: ingress.Service{Name: name, Port: 80}, Upstream: name + ":80", Weight: weight}
}

func guard(value string) policy.List {
	return policy.List{{Spec: &policy.Opaque{Name: "login", Value: value}, Handled: true}}
}

func (g *genome) entry() ingress.Entry {
	e := ingress.Entry{Pattern: g.pattern(), When: g.conditions(), Rules: g.rules(1, 0, rewrite.AfterLocation)}
	e.Backends = g.oneOf([][]ingress.Backend{
		{backend("s", 1)}, {backend("s", 1), backend("s", 2)}, {backend("s", 1), backend("t", 0)}, {backend("s", 1), backend("t", 2)}, {backend("t", 4), backend("s", 2)}, {backend("t", 1), backend("s", 1)},
	}...)
	e.Backends[0].Rules = g.rules(1, 5, rewrite.Forward)
	if g.oneOf(false, true) {
		e.Rules = nil
	}
	e.Redirect = g.sometimes(2, []*ingress.Redirect{
		{Rules: e.Rules, ListenerPort: true}, {Rules: e.Rules}, {Rules: e.Rules, StatusOther: 307}, {Rules: e.Rules, StatusOther: 307, OnlyGET: true}, {Location: "http://h.test/a"}, {FromQuery: "q"},
		{Pattern: "^http://[^/]*/a(.*)", Template: "https://n.test/$1"}, {Pattern: "^http://.*?/a(.*)$", Template: "https://n.test/${1}"}, {Pattern: "^http://.*/a(.*)", Template: "https://n.test/$1"},
	}...)
	g.oneOf(func() {}, func() {}, func() {}, func() {},
		func() { e.Policies = guard("a") }, func() { e.Policies = guard("b") }, func() { e.Close("test") }, func() { e.Respond(403, "") }, func() {},
		func() { e.Timeouts.Read = time.Second }, func() {}, func() { e.ResponseHeaders = []ingress.HeaderOp{{Name: "X", Value: "1"}} },
		func() { e.SendPrefix, e.Verbatim = true, ingress.Verbatim{Location: true, CookiePath: true} },
		func() { e.RequestTemplates = []ingress.HeaderTemplate{{Name: "X-Path", Value: "$uri"}} },
	)()
	return e
}

// worldGenes is the number of genes that world uses: 15 for each of four entries, and one for the
// listener.
const worldGenes = 4*15 + 1

// world returns a Site with four routes in two tables: one that all requests reach, and behind it
// one that only the requests of a listener reach. text describes the Site as JSON.
func (g *genome) world() (s *site.Site, text string) {
	var entries [2][]ingress.Entry
	for range 4 {
		part := g.oneOf(0, 0, 0, 1, 1)
		entries[part] = append(entries[part], g.entry())
	}
	listener := g.oneOf([]site.Listener{{Scheme: "http", Port: 80}, {Scheme: "http", Port: 80, Host: "l.test"}, {Scheme: "http", Port: 8080}, {Scheme: "https", Port: 443}}...)
	return newWorld(entries, listener)
}

// newWorld is world for the given entries of the two tables.
func newWorld(entries [2][]ingress.Entry, listener site.Listener) (s *site.Site, text string) {
	front, _ := site.New(entries[0], &site.Options{Cluster: &ingress.Cluster{Rewrite: ruleOptions}})
	behind, _ := site.New(entries[1], &site.Options{Cluster: &ingress.Cluster{Rewrite: ruleOptions, Table: &route.Options{AnyDepthWildcard: true, TryNextHost: true}}})
	choose := func(port int, host string) int {
		if port == listener.Port && strings.HasPrefix(strings.ToLower(host), listener.Host) {
			return 0
		}
		return -1
	}
	described, _ := json.Marshal([]any{entries, listener})
	return site.Join(front, site.Select(choose, behind).Declare(listener)), string(described)
}

// pageRules are those actions that change only some paths, so that a Location may fit none of them. Each is followed
// by one that does the same to many requests.
var pageRules = []rewrite.Action{
	rewrite.RewritePathTemplate("/a/{x}", "/b/{x}"), rewrite.RewriteURL("/a/{x}", "/b/{x}"),
	rewrite.RewritePathTemplate("/a/{x}", "/b/{x}"), rewrite.RewritePath("^/a/([^/]+)$", "/b/$1"),
	rewrite.RewritePathTemplate("/{x}b", "/b/{x}"), rewrite.RewriteURL("/{x}b", "/b/{x}"),
	rewrite.RewriteURL("/a/{x}", "/b?q={x}"), rewrite.RewritePath("^/a/([^/]+)$", "/b?q=$1"),
	rewrite.ReplacePathPrefix("/a", "/b"), rewrite.RewritePathTemplate("/a/{x...}", "/b/{x}"),
}

const refactoringGenes = 12

// refactoring returns some entries, and the same with one change: a copy of the first for a path below its prefix, or
// for some requests only, a further backend without weight, or an action that is written in another way.
func (g *genome) refactoring() (before, after []ingress.Entry) {
	prefix := g.oneOf("", "/a")
	first := g.oneOf(nil, []rewrite.Rule{{Action: rewrite.TrimPathPrefix("/a")}})
	last := g.sometimes(1, []rewrite.Rule{{Action: rewrite.AddPathPrefix("/b")}}, []rewrite.Rule{{Action: rewrite.SetHost("s")}})
	rulesWith := func(page int) []rewrite.Rule {
		return slices.Concat(first, []rewrite.Rule{{Action: pageRules[page]}}, last)
	}
	page := g.oneOf(0, 2, 4, 6, 8)
	main := ingress.Entry{Pattern: route.Pattern{Path: prefix + "/"}, Rules: rulesWith(page + g.oneOf(0, 0, 1))}
	main.Backends = g.oneOf([]ingress.Backend{backend("s", 1)}, []ingress.Backend{backend("s", 1), backend("t", 2)})
	other := ingress.Entry{Pattern: route.Pattern{Path: g.oneOf("/z", "/a/z", "/b", "/c")}}
	other.Backends = []ingress.Backend{backend(g.oneOf("s", "t", "u"), 1)}
	before = []ingress.Entry{main, other}

	after = slices.Clone(before)
	further := main
	below := prefix + g.oneOf("/z", "/a", "/a/z", "/b", "/b/z")
	conditions := g.oneOf([]route.Conditions{
		{Headers: []route.Condition{{Name: "X", Value: "1"}}},
		{Cookies: []route.Condition{{Name: "c", Value: "1"}}},
		{Methods: []string{"GET"}},
		{Methods: []string{"POST"}},
	}...)
	idle := g.oneOf(0, 1)
	switch g.oneOf("path", "conditions", "weight", "action") {
	case "path":
		further.Pattern.Path = below
		after = append(after, further)
	case "conditions":
		further.When = conditions
		after = append(after, further)
	case "weight":
		after[idle].Backends = append(slices.Clip(after[idle].Backends), backend("s", 0))
	case "action":
		after[0].Rules = rulesWith(page + 1)
	}
	return before, after
}
