package site_test

// The notes about redirects that cannot work, or work for other requests than was meant.

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

const anyOrigin = `^https?://[^/]+`

// assertNote checks that entries have one problem that matches want, or none if that is empty.
func assertNote(t *testing.T, entries, want string) {
	t.Helper()
	problems := notesOn(t, entries)
	if want == "" {
		assert.Empty(t, problems, entries)
	} else if assert.Len(t, problems, 1, entries) {
		assert.Regexp(t, want, problems[0].Error(), entries)
	}
}

func TestTemplatesThatAlwaysGive400(t *testing.T) {
	for template, want := range map[string]string{
		"www.new.example/$1":             "redirect-no-scheme: .*gets 400.*begin it with https://",
		"new/$1":                         "redirect-no-scheme",
		"//new.example/$1":               "redirect-no-scheme",
		"ftp://new.example/$1":           "redirect-no-scheme",
		"https://bücher.example/$1":      "rule-never-matches: .*write xn--bcher-kva.example",
		"https://me@new.example/$1":      "invalid host",
		"https://new.example:0$1":        "invalid host",
		"https://new.example#$1":         "a slash before the #",
		"/a b/$1":                        "%20",
		"https://new.example/bücher/$1":  "",
		"HTTPS://[::1]:81/$1":            "",
		"/web/https://bücher.example/$1": "",
		"$1":                             `redirect-no-scheme: .*/old/ gets 400`, // but /old//a works
	} {
		assertNote(t, served+", "+matching(anyOrigin+`/old/(.*)`, template), want)
	}
	assertNote(t, served+", "+matching(`^https?://(\w+)\.example/(.*)`, "$1.new.example/$2"), "redirect-no-scheme: .*every request")
	assertNote(t, served+", "+matching(`/wiki(.*)`, "https://wiki.example$1"), `\): GET \S+/wiki gets 400.*replaces only the match`)
	assertNote(t, served+", path: /wiki, "+matching(`/wiki(.*)`, "https://wiki.example$1"), "every request .*replaces only the match")
	assertNote(t, served+", "+matching(`^.*/v1/|v2`, "v3"), "")
	assertNote(t, served+", "+matching(`old\.html`, "bücher.html"), "")
	assertNote(t, served+", host: old.example, "+matching(`old\.example/`, "www.new.example/"), "")
}

func TestPatternsThatAreWrittenForAPath(t *testing.T) {
	for _, pattern := range []string{`^/a`, `\A\/a`, `(?im)^/a`, `^(/a|/b)`, `^/a|^/b`, `(^[/]a)`, `^(?:/en)?/a`, `^/?a`, `^(/.*)?$`, `^www\.`} {
		assertNote(t, served+", "+matching(pattern, "/c"), "rule-never-matches: .*sees scheme://host/path")
	}
	for _, pattern := range []string{`/a$`, `^/b|/a$`, `^.*/a$`, `(?i)^HTTP://[^/]+/a$`, `^(https://[^/]+)?/a$`} {
		assertNote(t, served+", "+matching(pattern, "/c"), "")
	}
}

func TestCapturesThatLengthenTheHost(t *testing.T) {
	const lengthens = "rule-scope: .*clients can lengthen the target's host"
	for _, c := range []struct{ route, pattern, template, want string }{
		{"/", `/wiki(.*)`, "https://wiki.$1", lengthens},
		{"/", `/go/(.*)`, "https://shop.$1/", lengthens + ".*leads to shop."},
		{"/", `/wiki(.*)`, "https://wiki.example$1", ""},
		{"/", `/wiki(?P<rest>[a-z]+)$`, "https://wiki.example${rest}/", ""},
		{"/", `/wiki`, "https://wiki.example", ""},
		{"/wiki", `/wiki/(.*)`, "https://wiki.example$1", ""},
		{"/wiki", `/wiki(.*)`, "https://wiki.example$1", ""},
		{"/", `/w/(.*)`, "https://$1.wiki.example/", ""},
		{"/", `(.*)`, "https://wiki.example$1", ""},
		{"/", `/wiki([/?].*)?$`, "https://wiki.example$1", ""},
		{"/", `/wiki(.*)`, "https://wiki.example/$1", ""},
		{"/", `/([a-z]+)$`, "https://$1.wiki.example/", ""},
	} {
		assertNote(t, served+", path: "+c.route+", "+matching(anyOrigin+c.pattern, c.template), c.want)
	}
}

func TestQueryValuesThatRewriteURLDeclines(t *testing.T) {
	for _, c := range []struct{ test, to, want string }{
		{"test: Present", "/wiki/{v}", `redirect-loop: .*/a\?t=x/x is redirected to itself, because rewriteURL`},
		{"test: BeginsWith, value: b", "/wiki/{v}", `t=b/b is redirected to itself`},
		{`test: Matches, value: '\d+(/\d+)?'`, "/wiki/{v}", `t=0/0 is redirected to itself`},
		{"test: Present", "/find?q={v}", `t= is redirected to itself`},
		{"test: Matches, value: '.+'", "/find?q={v}", ""},
		{`test: Matches, value: '[\w-]+'`, "/wiki/{v}", ""},
	} {
		assertNote(t, exactA+"when: {query: [{name: t, "+c.test+"}]}, "+by(`rewriteURL: ["/a?t={v}", "`+c.to+`"]`), c.want)
	}
}

func TestHostsThatLoseTheRedirectsOfAllHosts(t *testing.T) {
	shared := exactA + fixed("/x") + " | " + exactB + fixed("/y") + " | "
	assertNote(t, shared+"host: h.example, "+exactA+fixed("/z"), `rule-scope: entry 2 .*https://h.example/b gets 404 although entry 1 `)
	assertNote(t, shared+"host: '*.example', path: /c, "+served, `https://any.example/a gets 404`)
	assertNote(t, shared+"host: h.example, when: {scheme: https}, "+served, `http://h.example/a gets 404`)
	assertNote(t, shared+"host: h.example, "+served, "")
	assertNote(t, shared+"host: h.example, path: /a, "+served+" | host: h.example, path: /b, "+served, "")
	assertNote(t, shared+"source: {kind: Ingress, name: a}, host: h.example, path: /c, "+served, "")

	_, problems := site.New([]ingress.Entry{
		{Pattern: route.Pattern{Path: "/a"}, Redirect: &ingress.Redirect{Location: "/x"}},
		{Pattern: route.Pattern{Host: "h.example", Path: "/b"}, Redirect: &ingress.Redirect{Location: "/y"}},
	}, &site.Options{Cluster: &ingress.Cluster{Table: &route.Options{TryNextHost: true}}})
	assert.Empty(t, problems)
}

func TestWorkForHostsBesideSharedRedirects(t *testing.T) {
	cost.NewCounter(t).Linear("hosts that cover them all", 200, func(n int) func() {
		var entries []ingress.Entry
		for i := range n {
			to := &ingress.Redirect{Location: "/new"}
			entries = append(entries,
				ingress.Entry{Pattern: route.Pattern{Path: fmt.Sprint("/old/", i)}, Redirect: to},
				ingress.Entry{Pattern: route.Pattern{Host: fmt.Sprint("h", i, ".example"), Path: "/old"}, Redirect: to})
		}
		return func() { site.New(entries, nil) }
	})
}

func TestOrdinaryWordsInALocationAreNoVariables(t *testing.T) {
	assertNote(t, exactA+fixed("https://new.example/$request?$pid=1"), "")
}
