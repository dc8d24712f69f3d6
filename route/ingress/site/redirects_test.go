package site_test

// The notes about redirects that never end, lack a scheme or miss a request.

import (
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

func withCode(problems []ingress.Problem, code ingress.Code) []ingress.Problem {
	return slices.DeleteFunc(problems, func(p ingress.Problem) bool { return p.Code != code })
}

// takeOut returns problems without those of a code, of which there have to be n.
func takeOut(t *testing.T, problems []ingress.Problem, code ingress.Code, n int) []ingress.Problem {
	t.Helper()
	assert.Len(t, withCode(slices.Clone(problems), code), n, "%v", problems)
	return slices.DeleteFunc(problems, func(p ingress.Problem) bool { return p.Code == code })
}

// notesOn returns the problems of entries, which are written in YAML without their braces and with
// " | " between them. None may be an error.
func notesOn(t *testing.T, list string) []ingress.Problem {
	t.Helper()
	var entries []ingress.Entry
	require.NoError(t, yaml.Unmarshal([]byte("[{"+strings.ReplaceAll(list, " | ", "}, {")+"}]"), &entries), list)
	_, problems := site.New(entries, nil)
	for _, p := range problems {
		require.NotEqual(t, ingress.Error, p.Severity, p.Error())
	}
	return problems
}

func fixed(location string) string {
	return fmt.Sprintf("redirect: {status: 301, location: %q}", location)
}

func by(action string) string { return "redirect: {rules: [{action: {" + action + "}}]}" }

func ifP(value string) string { return fmt.Sprintf("when: {query: [{name: p, value: %q}]}, ", value) }

func matching(pattern, template string) string {
	return fmt.Sprintf("redirect: {pattern: %q, template: %q}", pattern, template)
}

const (
	exactA  = "path: /a, path_type: Exact, "
	exactB  = "path: /b, path_type: Exact, "
	served  = `upstream: "app:80"`
	toHTTPS = "redirect: {rules: [{action: {setScheme: https}}]}"
)

func TestRedirectsThatNeverEnd(t *testing.T) {
	for _, c := range []struct{ entries, want string }{
		{"path: /manual, " + fixed("/manual/start"), "GET https://any.invalid/manual/start is redirected to itself"},
		{exactA + fixed("/b") + " | " + exactB + fixed("/a#top"), "/a leads to https://any.invalid/b, then https://any.invalid/a again"},
		{exactA + fixed("/b") + " | " + exactB + fixed("/b"), `entry 1 .*/b is redirected to itself`},
		{exactA + fixed("/a?page=1"), `/a\?page=1 is redirected to itself`},
		{exactA + fixed("?page=1"), `/a\?page=1 is redirected to itself`},
		{exactA + fixed("#top"), "/a is redirected to itself"},
		{exactA + fixed("a"), "/a is redirected to itself"},
		{exactA + fixed("/x/../%61"), "itself"},
		{"path: /é, " + fixed("/é/x"), "/%C3%A9/x is redirected to itself"},
		{"path: /docs, " + fixed("index.html"), "/docs/index.html is redirected to itself"},
		{"path: '/u/{id}', path_type: Template, " + fixed("/u/me"), "/u/me is redirected to itself"},
		{"path: '/v[0-9]+', path_type: Regex, " + fixed("/v2"), "/v2 is redirected to itself"},

		{"host: a.example, " + fixed("HTTPS://A.example:443"), "https://a.example/ is redirected to itself"},
		{"host: a.example, " + fixed("//a.example/x"), "itself"},
		{"host: köln.example, " + fixed("https://köln.example/"), "xn--kln-sna.example/ is"},
		{"host: '*.example', " + fixed("https://www.example/"), "https://www.example/ is redirected to itself"},
		{"host: a.example, " + by("setHost: b.example") + " | host: b.example, " + by("setHost: a.example"), "leads to https://b.example/, then"},
		{"host: a.example, " + toHTTPS, "GET https://a.example/ is redirected to itself"},
		{"when: {scheme: http}, " + toHTTPS + " | when: {scheme: https}, " + by("setScheme: http"), "GET http://any.invalid/ leads to https:"},
		{"path: /a, when: {scheme: http}, " + fixed("/a/b"), "GET http://any.invalid/a/b"},

		{"path: /a, " + by("replacePathPrefix: [/a, /a/b]"), "/a/b leads to https://any.invalid/a/b/b, .*, and so on"},
		{exactA + by("addQuery: [n, '1']"), `\?n=1&n=1, .*, and so on`},
		{"path: /a, " + by("rewritePath: ['(.*)', $1$1$1]"), "and so on"},
		{served + ", " + matching("^https?://[^/]+/old/(.*)", "/old/new/$1"), "/old/new/new/"},
		{served + ", " + matching(`(/[a-z]+)\.html$`, "$1$1.html"), "and so on"},
		{served + ", " + matching(`^https://www\.shop\.example/(.*)`, "https://www.shop.example/en/$1"), "www.shop.example/en/en/"},
		{served + ", " + matching(`/(one|two)/(one|two)x?$`, "/$2/${1}x") + " | path: /one/onex, " + fixed("/one/one"), "again"},

		{exactA + "when: {methods: [POST]}, redirect: {status: 307, location: /a}", "POST https://any.invalid/a is"},
		{exactA + "when: {methods: [PUT]}, " + fixed("/a"), "PUT "},
		{exactA + "when: {methods: [GET]}, " + served + " | " + exactA + "redirect: {status: 308, location: /a}", "POST "},
		{exactA + "when: {headers: [{name: x-beta, test: Matches, value: 'v[1-9]'}]}, " + fixed("/a"), "/a with x-beta: v1 is"},
		{exactA + "when: {cookies: [{name: old, test: Present}]}, " + fixed("/b") + " | " + exactB + fixed("/a"), "with Cookie: old=x leads"},
		{exactA + "when: {headers: [{name: V, value: '1'}]}, " + fixed("/b") + " | " + exactB + "when: {cookies: [{name: u, value: ann}]}, " + fixed("/a"), "with V: 1 and Cookie: u=ann"},
		{"when: {cookies: [{name: user, test: Absent}]}, " + fixed("/login"), "/login is redirected to itself"},
		{exactA + "when: {query: [{name: p, value: a b}]}, " + by("setPath: /a"), `/a\?p=a(\+|%20)b is`},
		{"path: /b/x, path_type: Exact, " + by("replacePathPrefix: [/b, /a]") + " | path: /a, " + ifP("1") + by("replacePathPrefix: [/a, /b]"), `/b/x\?p=1 leads to https://any.invalid/a/x\?p=1, then`},
		{"path: /c, " + ifP("2") + by("setPath: /d") + " | host: b.example, " + exactB + by("setHost: a.example") + " | host: a.example, " + ifP("1") + by("setHost: b.example"), `entry 1 .*b.example/b\?p=1 leads`},
		{"when: {headers: [{name: X-Forwarded-Proto, value: https}]}, " + toHTTPS, "itself"},
		{"source: {kind: HTTPRoute, name: web}, path: /a, redirect: {listener_port: true, rules: [{action: {setPath: /a/b}}]}", "path of its own"},
	} {
		notes := notesOn(t, c.entries)
		if strings.HasPrefix(c.entries, "path: /c, "+ifP("2")) { // both of its hosts lose that redirect
			notes = takeOut(t, notes, ingress.CodeRuleScope, 2)
		}
		if assert.Len(t, notes, 1, c.entries) {
			assert.Regexp(t, "^note: .*redirect: redirect-loop: .*"+c.want, notes[0].Error())
		}
	}
}

func TestRedirectsThatEnd(t *testing.T) {
	for _, entries := range []string{
		"path: /manual, path_type: Exact, " + fixed("/manual/start"),
		"path: /manual, " + fixed("/manual/start") + " | path: /manual/start, " + served,
		"path: /manual, " + fixed("/manuals"),
		exactA + fixed("/a/"),
		exactA + fixed("/A"),
		exactA + fixed("/b") + " | " + exactB + "response: {status: 410}",
		exactA + fixed("mailto:a"),
		exactA + "redirect: {status: 300, location: /a}",
		exactA + "redirect: {status: 426, location: /a}",

		fixed("https://new.example/"),
		by("setHost: new.example"),
		fixed("https://new.example/") + " | host: new.example, " + served,
		"host: a.example, " + fixed("https://a.example:8443/"),
		"host: '*.example', " + fixed("https://example/"),
		"host: '*.example', " + fixed("https://a.b.example/") + " | " + fixed("https://x.example/"),
		"host: '*.example', " + fixed("https://www.example/") + " | host: www.example, " + served,
		"when: {scheme: http}, " + toHTTPS,
		"when: {scheme: http}, host: a.example, " + fixed("https://a.example/"),
		served + ", " + matching("^http:", "https:"),
		served + ", " + matching(`^(https?)://www\.(.*)`, "$1://$2"),
		served + ", " + matching(`^(.*[^/])/$`, "$1") + ", path: /docs",
		"source: {kind: HTTPRoute, name: web}, host: a.example, " + toHTTPS,
		"source: {kind: HTTPRoute, name: web}, host: '*.example', redirect: {listener_port: true, rules: [{action: {setHostname: www.example}}]}",

		"path: /a, " + by("trimPathPrefix: /a"),
		"path: /a, " + by("replacePathPrefix: [/a, /a/b]") + " | path: /a/b/b/b, " + served,
		"path: /a, redirect: {from_query: next}",

		exactA + "when: {methods: [POST]}, " + fixed("/a"),
		exactA + "when: {methods: [PUT]}, redirect: {status: 303, location: /a}",
		exactA + "when: {query: [{name: p, value: '1'}]}, " + fixed("/a"),
		exactA + ifP("1") + by("setPath: /b") + " | " + exactB + ifP("2") + by("setPath: /a"),
		exactA + by("setPath: /b") + " | " + exactB + ifP("1") + by("setPath: /a") + " | " + exactA + ifP("1") + served,
		exactA + "when: {query: [{name: lang, test: Absent}]}, " + by("addQuery: [lang, en]"),
		exactA + "when: {headers: [{name: V, value: '1'}]}, " + fixed("/b") + " | " + exactB + "when: {headers: [{name: V, value: '2'}]}, " + fixed("/a"),
		exactA + "when: {cookies: [{name: u, test: Absent}]}, " + fixed("/b") + " | " + exactB + "when: {cookies: [{name: u, test: Present}]}, " + fixed("/a"),
		"when: {cookies: [{name: seen, test: Absent}]}, response_headers: {Set-Cookie: seen=1}, " + fixed("/"),
		"when: {headers: [{name: X-Forwarded-Proto, value: http}]}, " + toHTTPS,
		"when: {headers: [{name: x-forwarded-proto, test: NotEquals, value: https}]}, " + toHTTPS,
		"when: {headers: [{name: X-Forwarded-Ssl, test: Absent}]}, " + toHTTPS,
		"host: '*.example', when: {headers: [{name: Host, value: old.example}]}, " + fixed("https://new.example/"),
	} {
		assert.Empty(t, notesOn(t, entries), entries)
	}
}

func TestEachLoopHasOneNote(t *testing.T) {
	notes := notesOn(t, "host: hub.example, "+by("setHost: b.example")+
		" | host: b.example, path: /x, "+fixed("https://hub.example/x")+
		" | host: b.example, path: /y, "+fixed("https://hub.example/y")+
		" | host: b.example, path: /z, "+fixed("/y"))
	require.Len(t, notes, 2)
	assert.Regexp(t, "entry 0 .*hub.example/x leads", notes[0].Detail)
	assert.Regexp(t, "entry 2 .*b.example/y leads", notes[1].Detail)
}

func TestLocationsWithoutScheme(t *testing.T) {
	for location, isHost := range map[string]bool{
		"www.shop.example/start": true, "shop.example": true, "Example.COM?a=b": true, "www.shop.berlin/": true,
		"gov.uk/x": true, "köln.de/x": true, "shop.test:8443/x": true, "localhost:3000": true, "192.0.2.1/x": true,
		"named.corp/x": true,

		"index.html": false, "v1.2/docs": false, "index.php/a": false, "README.md": false, "index.html.de": false,
		"2.0.dev/docs": false, "node.js/docs": false, "www.html": false, "docs/www.shop.example": false, "other.corp/x": false,
		"./shop.example": false, "../x": false, "/shop.example": false, "//shop.example": false, "https://shop.example": false,
		"?shop.example": false, "mailto:ann@shop.example": false, "tel:110": false, "com.shop.app://open": false,
	} {
		notes := notesOn(t, "host: named.corp, "+exactA+fixed(location))
		assert.Equal(t, isHost, len(withCode(notes, ingress.CodeRedirectNoScheme)) == 1, location)
	}
	notes := notesOn(t, "path: /shop, "+fixed("www.shop.example/start"))
	require.Len(t, notes, 1, "the loop below /shop/ has the same cause")
	assert.Contains(t, notes[0].Detail, `"www.shop.example" for a host: put https:// before it`)
}

func TestPatternsThatMiss(t *testing.T) {
	const guide, all = "host: h.example, path: /guide, ", "^https?://[^/]+/guide(.*)"
	for entries, request := range map[string]string{
		guide + matching("^/guide/(.*)", "/manual#$1"):                                           "https://h.example/guide",
		guide + matching("^https://[^/]+/guide(.*)", "/manual$1"):                                "http://h.example/guide",
		guide + matching("^https?://[^/]+/guide/(.*)", "/manual/$1"):                             "https://h.example/guide",
		guide + matching(`^https?://[^/]+/guide(/\w*)?(\?.*)?$`, "/manual$1"):                    "https://h.example/guide/x/Page-1.html",
		guide + "path_type: Exact, " + matching("^https?://[^/]+/([a-z]+)$", "/m/$1"):            "https://h.example/guide?utm_source=x",
		guide + "backends: [{upstream: 'a:80', weight: 0}], " + matching("^/guide", "/m"):        "https://h.example/guide",
		"path: '/g/[0-9]+$', path_type: Regex, " + matching(`^https?://[^/]+/g/(\d+)$`, "/m/$1"): "https://any.invalid/g/0?utm_source=x",

		guide + matching(all, "/manual$1"):                                                 "",
		guide + matching("/guide", "/manual"):                                              "",
		guide + served + ", " + matching("^/guide", "/m"):                                  "",
		guide + "response: {status: 404}, " + matching("^/guide", "/m"):                    "",
		guide + "backends: [{invalid: true, service: {name: web}}], " + matching("^/", ""): "",
		guide + "when: {scheme: http}, " + matching("^http:", "https:"):                    "",

		guide + matching("^https://[^/]+/guide(.*)", "/m$1") + " | host: h.example, priority: 1, when: {scheme: http}, " + toHTTPS: "",
		guide + matching("^https?://[^/]+/guide/(.*)", "/m/$1") + " | " + guide + "path_type: Exact, " + served:                    "",
	} {
		notes := notesOn(t, entries)
		if strings.Contains(entries, `pattern: "^/`) { // it misses every URL
			notes = takeOut(t, notes, ingress.CodeRuleNeverMatches, 1)
		}
		if request == "" {
			assert.Empty(t, notes, entries)
		} else if assert.Len(t, notes, 1, entries) {
			assert.Equal(t, ingress.CodeRedirectMisses, notes[0].Code)
			assert.Equal(t, 500, notes[0].Status)
			assert.Contains(t, notes[0].Detail, "GET "+request+" gets 500")
		}
	}
}

// neverEnds is the slow reference. It follows redirects with package url, on the given hosts.
func neverEnds(s *site.Site, at *url.URL, hosts []string) bool {
	for range 100 {
		var d site.Decision
		s.Decide(&d, site.Request{URL: rewrite.URL{Scheme: at.Scheme, Host: at.Host, Path: at.Path, RawQuery: at.RawQuery}}, nil)
		next, err := at.Parse(d.Location)
		if d.Location == "" || err != nil || next.Host != at.Host && !slices.Contains(hosts, next.Host) {
			return false
		}
		at = next
	}
	return true
}

func TestHeavyLoopsAgainstBruteForce(t *testing.T) {
	random := testseed.Rand(t, 5, 4)
	pick := func(choices ...string) string { return choices[random.IntN(len(choices))] }
	paths, looping := []string{"/a", "/b", "/c", "/a/b", "/b/c"}, 0
	rounds := optin.Sample(t, 2000)
	for range rounds {
		var entries []ingress.Entry
		var hosts []string
		for range 1 + random.IntN(5) {
			e := ingress.Entry{
				Pattern: route.Pattern{Host: pick("", "", "a.example", "b.example"), Path: pick(paths...), Type: route.PathType(random.IntN(2))},
				When:    route.Conditions{Scheme: pick("", "", "http", "https")},
			}
			if random.IntN(4) == 0 {
				e.When.Query = []route.Condition{{Name: "q", Test: route.Present + route.Test(random.IntN(2))}}
			}
			if random.IntN(5) > 0 {
				origin := pick("", "", "", "http://a.example", "https://a.example", "//b.example", "https://c.example")
				e.Redirect = &ingress.Redirect{Location: origin + pick(paths...) + pick("", "", "?q=1", "#top")}
			}
			entries, hosts = append(entries, e), append(hosts, e.Pattern.Host)
		}
		s, problems := site.New(entries, nil)
		want := false
		for _, host := range append(hosts, "") {
			for _, path := range paths {
				for _, u := range []url.URL{{Scheme: "http"}, {Scheme: "https"}, {Scheme: "http", RawQuery: "q=1"}, {Scheme: "https", RawQuery: "q=1"}} {
					u.Host, u.Path = host, path
					if host == "" {
						u.Host = "other.example"
					}
					want = want || neverEnds(s, &u, hosts)
				}
			}
		}
		require.Equal(t, want, len(withCode(problems, ingress.CodeRedirectLoop)) > 0, "%s", must(yaml.Marshal(entries)))
		if want {
			looping++
		}
	}
	assert.InDelta(t, rounds/2, looping, 0.4*float64(rounds))
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// longLists have a function that makes entry i of n.
var longLists = map[string]func(i, n int) ingress.Entry{
	"elsewhere": func(i, _ int) ingress.Entry { return listed(i, "https://new.example/") },
	"chain":     func(i, _ int) ingress.Entry { return listed(i, page(i+1)) },
	"backwards": func(i, _ int) ingress.Entry { return listed(i, page(i-1)) },
	"ring":      func(i, n int) ingress.Entry { return listed(i, page((i+1)%n)) },
	"own loops": func(i, _ int) ingress.Entry { return listed(i, page(i)+"/start") },
	"growing":   func(i, _ int) ingress.Entry { return moved(i, page(i)+"/x") },
	"one path": func(i, _ int) ingress.Entry {
		e := listed(0, page(0)+"?new="+strconv.Itoa(i))
		e.When.Query = []route.Condition{{Name: "old" + strconv.Itoa(i), Test: route.Present}}
		return e
	},
	"new URLs": func(i, _ int) ingress.Entry { return moved(i, page(i+1)+"/x") },
	"own queries": func(i, _ int) ingress.Entry {
		e := moved(i, page(i+1))
		e.When.Query = []route.Condition{{Name: "q" + strconv.Itoa(i), Test: route.Present}}
		return e
	},
}

func page(i int) string { return "/p" + strconv.Itoa(i) }

func listed(i int, location string) ingress.Entry {
	return ingress.Entry{
		Source:  ingress.Source{Kind: "File", Name: strconv.Itoa(i)},
		Pattern: route.Pattern{Path: page(i)}, Redirect: &ingress.Redirect{Status: 301, Location: location},
	}
}

func moved(i int, prefix string) ingress.Entry {
	e := listed(i, "")
	e.Redirect.Rules = []rewrite.Rule{{Action: rewrite.ReplacePathPrefix(page(i), prefix)}}
	return e
}

func longList(kind string, n int) []ingress.Entry {
	entries := make([]ingress.Entry, n)
	for i := range entries {
		entries[i] = longLists[kind](i, n)
	}
	return entries
}

func TestLoopsOfLongLists(t *testing.T) {
	n := testsize.Of(t, 5000, 100_000)
	for kind, want := range map[string]int{"elsewhere": 0, "chain": 0, "backwards": 0, "ring": 1, "own loops": n, "growing": n} {
		_, problems := site.New(longList(kind, n), nil)
		assert.Equal(t, want, len(problems), kind)
	}

	_, problems := site.New(longList("ring", n), nil)
	require.Len(t, problems, 1)
	assert.Equal(t, "0", problems[0].Source.Name)
	assert.Len(t, problems[0].Related, 8)
	assert.Less(t, len(problems[0].Detail), 400)

	// These lists use up a budget, and a short loop is found all the same.
	for _, kind := range []string{"new URLs", "one path"} {
		_, problems = site.New(append(longList(kind, 1000), listed(-1, page(-2)), listed(-2, page(-1))), nil)
		assert.Len(t, problems, 1, kind)
	}
}

func TestWorkOfFollowingRedirects(t *testing.T) {
	counter := cost.NewCounter(t)
	for kind := range longLists {
		counter.Linear(kind, 200, func(n int) func() {
			entries := longList(kind, n)
			return func() { site.New(entries, nil) }
		})
	}
}

func BenchmarkNewWithRedirects(b *testing.B) {
	for _, kind := range []string{"elsewhere", "chain", "ring"} {
		b.Run(kind, func(b *testing.B) {
			entries := longList(kind, 100_000)
			b.ReportAllocs()
			for b.Loop() {
				site.New(entries, nil)
			}
		})
	}
}
