package rewrite_test

// Ordinary expressions and requests with the default limits, and what bounds hostile ones.

import (
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/rewrite"
)

// padded returns a path of at least 8 KB, with copies of unit between before and after.
func padded(before, unit, after string) string {
	return before + strings.Repeat(unit, 8<<10/len(unit)+1) + after
}

func TestEverydayExpressionsServeLongPaths(t *testing.T) {
	slug := strings.Repeat("a-1", 85)
	cases := map[string][]string{
		`^/p/([a-z0-9-]{1,255})$`:                            {"/p/hello", "/p/" + slug, "/p/" + slug + "a", padded("/p/", "a", "")},
		`^/t/([a-z0-9-]{1,255})/(.*)$`:                       {padded("/t/a/", "%E6%96%87", ""), padded("/t/"+slug+"/", "a/", ""), padded("/t/a/", "%61", "")},
		`^/([^/]{1,255})/([^/]{1,255})/([^/]{1,255})/(.*)$`:  {"/a/b/c/d", padded(strings.Repeat("/"+slug, 3)+"/", "a/", ""), padded("/", slug+"a/", "")},
		`^/(.{1,1000})$`:                                     {"/" + slug, padded("/", "a", "")},
		`^/(.*)/(.*)\.html$`:                                 {padded("/", "a/", "x.html"), padded("/", "a/", "x.htm"), padded("/x.html/", "a/", "")},
		`^/(.*?)/(.*?)/edit$`:                                {padded("/", "ab/", "edit"), padded("/", "edit/", "")},
		`(?i)(.*)\.(jpe?g|png|gif|svg|webp|avif|css|js)$`:    {padded("/", "a.j/", "x.JPG"), padded("/", "a.j/", "")},
		`([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})`:      {padded("/", "face/", "123e4567-e89b-12d3-a456-426614174000"), padded("/", "0123-abcd", "")},
		`/([a-z0-9-]{1,255})\.html$`:                         {padded("/", "some-words/", "x.html"), padded("/", slug+"/", "")},
		`^/((?:[a-z0-9]+[-/])*)([a-z0-9]+)$`:                 {padded("/", "word-", "end"), padded("/", "a/", "")},
		`^/(en|de|fr|es|it|nl|pt|ru|ja|zh)(?:-[A-Z]{2})?/.*`: {padded("/pt-BR/", "a", "")},
	}
	for _, letter := range []string{"я", "文", "𐐷"} {
		address := "/blog/" + url.PathEscape(strings.Repeat(letter, 100))
		cases["^("+address+")/?$"] = []string{address, address + "/", address + "x", padded(address, "/a", "")}
		cases["(?i)^("+address+")"] = []string{strings.ToLower(address), padded(address, "/a", "")}
	}
	for expr, paths := range cases {
		action, re := rewrite.RewritePath(expr, "/new/$1"), regexp.MustCompile(expr)
		for _, p := range []*rewrite.Program{program(action), program(append(lastList(8, listKinds["word"]), rewrite.Last(action))...)} {
			for _, path := range paths {
				want := path
				if match := re.FindStringSubmatch(path); match != nil {
					want = "/new/" + match[1]
				}
				got, _, err := judge(t, p, rewrite.AfterLocation, withPath(path))
				if err != nil || got.Path != want {
					t.Errorf("%.60s on %.40s: got %.40s, %v", expr, path, got.Path, err)
				}
			}
		}
	}
}

func TestReplacementsShareTheBudgetOfTheirHook(t *testing.T) {
	there, back := rewrite.ReplacePathRegex("a", "b"), rewrite.ReplacePathRegex("b", "a")
	opts := &rewrite.Options{Regexp: rewrite.RegexpLimits{Budget: 4000}, MaxRegexps: 16}
	for pairs, want := range map[int]error{1: nil, 8: rewrite.ErrBudget} {
		p := rewrite.MustCompile(rulesOf(slices.Repeat(actions(there, back), pairs)...), opts)
		_, err := p.Apply(rewrite.AfterLocation, &rewrite.URL{Path: "/" + strings.Repeat("a", 500)}, nil)
		if err != want {
			t.Errorf("%d pairs: error %v, want %v", pairs, err, want)
		}
	}
}

func TestReplacingServesLongPaths(t *testing.T) {
	for _, c := range []struct{ expr, with, path string }{
		{"_", "-", padded("/", "word_", "")},
		{"_", "-", padded("/", "_", "")},
		{"_", "-", padded("/", "%C3%A9_", "%61")},
		{"%20", "-", padded("/", "a%20", "")},
		{"/+", "/", padded("/", "a//", "")},
		{"[ _+]+", "-", padded("/", "a_", "")},
		{"([a-z])([A-Z])", "$1-$2", padded("/", "camelCase", "")},
	} {
		got, _, err := judge(t, program(rewrite.ReplacePathRegex(c.expr, c.with)), rewrite.AfterLocation, withPath(c.path))
		if want := regexp.MustCompile(c.expr).ReplaceAllString(c.path, c.with); err != nil || got.Path != want {
			t.Errorf("%s on %.20s: got %.20s, %v", c.expr, c.path, got.Path, err)
		}
	}
}

func TestCountedSearchesDoNotAllocate(t *testing.T) {
	testsize.SkipRace(t) // the record of a search is pooled
	want := 0.0
	if tagged(t, "purego") {
		want = 1 // for the result
	}
	slug := strings.Repeat("a-1", 85)
	for path, action := range map[string]rewrite.Action{
		padded("/t/"+slug+"/", "a/", ""): rewrite.RewritePath(`^/t/([a-z0-9-]{1,255})/(.*)$`, "/$1/$2"),
		padded("/", "word_", ""):         rewrite.ReplacePathRegex("_", "-"),
	} {
		if n := testing.AllocsPerRun(10, applyingOnce(program(action), path)); n != want {
			t.Errorf("%v: %v allocations", action, n)
		}
	}
}

func TestTheBudgetThatARefusalNamesLiftsIt(t *testing.T) {
	rules, in := rulesOf(rewrite.RewritePath(`([a-z]{1,255})\.html$`, "/$1")), withPath(padded("/", "a", ".html"))
	_, _, err := judge(t, rewrite.MustCompile(rules, nil), rewrite.AfterLocation, in)
	if err != rewrite.ErrBudget || !strings.Contains(err.Error(), "Options.Regexp.Budget") {
		t.Errorf("got %v", err)
	}
	p := rewrite.MustCompile(rules, &rewrite.Options{Regexp: rewrite.RegexpLimits{Budget: 1 << 25}})
	if got := applied(t, p, in); len(got.Path) != 256 {
		t.Errorf("got %d bytes", len(got.Path))
	}
}

func TestExpressionsShareABudgetForLoading(t *testing.T) {
	large := rulesOf(lastList(200, formatted(`^/N(?:ab){1000}(?:cd){1000}`, "/"))...)
	faults, _ := errors.AsType[rewrite.RuleErrors](rewrite.Validate(large, nil))
	// Each has about 4,007 instructions, and its 29 bytes earn 464.
	if len(faults) != 1 || faults[0].Index != 182 || !strings.Contains(faults[0].Error(), "or set Options.Regexp.Instructions") {
		t.Errorf("got %.300v", faults)
	}
	if err := rewrite.Validate(large, &rewrite.Options{Regexp: rewrite.RegexpLimits{Instructions: 4096}}); err != nil {
		t.Errorf("with the option: %.300v", err)
	}
	if err := rewrite.Validate(rulesOf(lastList(4000, formatted(`^/pN/([a-z0-9-]{1,255})$`, "/"))...), nil); err != nil {
		t.Errorf("one repeat in each: %.300v", err)
	}
	if err := rewrite.Validate(rulesOf(lastList(300, formatted("^/pN"+strings.Repeat(`/([^/]{1,255})`, 3), "/"))...), nil); err != nil {
		t.Errorf("three repeats in each: %.300v", err)
	}
	spelledOut := lastList(1000, formatted("^/N/"+strings.Repeat("%D1%8F", 150)+`/(\d+)$`, "/"))
	if err := rewrite.Validate(rulesOf(spelledOut...), nil); err != nil {
		t.Errorf("long texts: %.300v", err)
	}
}

// hostile has expressions that take much of some kind of work, each with the unit of a path that causes it.
var hostile = map[string]struct {
	action rewrite.Action
	unit   string
}{
	"recording":  {rewrite.RewritePath(slowest, "/"), "a"},
	"assertions": {rewrite.RewritePath(`[ab]{1,50}\B{140}\B$`, "/"), "a"},
	"large":      {rewrite.RewritePath(`a{1,255}\B{1000}\B{1000}\B$`, "/"), "a"},
	"lazy":       {rewrite.RewritePath(`a*?a*?\B$`, "/"), "a"},
	"literal":    {rewrite.RewritePath("(?i)"+strings.Repeat("a", 1900)+`\B$`, "/"), "a"},
	"clearing":   {rewrite.ReplacePathRegex(`b{1,1000}c{1,1000}|a\b`, "b"), strings.Repeat("a", 70) + "/"},
	"groups":     {rewrite.ReplacePathRegex("a|"+strings.Repeat("(b)", 600), "b"), "a"},
	"restoring":  {rewrite.RewritePath(strings.Repeat("(", 600)+".*"+strings.Repeat(")", 600), "/"), "%61"},
	"pieces":     {rewrite.ReplacePathRegex("a()", strings.Repeat("$1", 16_000)), "a"},
}

func TestWorkOfOneExpressionEndsAtTheBudget(t *testing.T) {
	c := cost.NewCounter(t)
	opts := &rewrite.Options{Regexp: rewrite.RegexpLimits{Budget: 1 << 15}} // the shorter path uses it up
	for name, h := range hostile {
		c.Growth(name, 40_000, 160_000, 1.5, func(n int) func() {
			return applyingOnce(rewrite.MustCompile(rulesOf(h.action), opts), "/"+strings.Repeat(h.unit, n/len(h.unit)))
		})
	}
	c.Linear("replacing a literal", 200, func(n int) func() {
		return applyingOnce(program(rewrite.ReplacePathRegex("_", "-")), "/"+strings.Repeat("word_", n))
	})
}

// The base is the slowest expression that a search has found, on the longest path that is not counted.
func BenchmarkWorstExpression(b *testing.B) {
	base := cost.Repeat(applyingOnce(program(rewrite.RewritePath(`\B{1,92}?(?:\B\B\B)+\b\B`, "/")), "/"+strings.Repeat("a", 1341)))
	for name, h := range hostile {
		for _, n := range []int{250, 2_000, 30_000, 400_000} {
			path := "/" + strings.Repeat(h.unit, n/len(h.unit))
			cost.Ratio(b, fmt.Sprint(name, "/", n), base, cost.Repeat(applyingOnce(program(h.action), path)))
		}
	}
}
