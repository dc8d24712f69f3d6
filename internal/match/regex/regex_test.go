package regex_test

import (
	"regexp"
	"regexp/syntax"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/texts"
)

func parse(t *testing.T, text string) *regex.Expr {
	t.Helper()
	e, err := regex.Parse(text)
	require.Nil(t, err)
	return e
}

func TestShape(t *testing.T) {
	for text, want := range map[string]regex.Shape{
		`^/a\.b$`:        {Anchored: true, Prefix: "/a.b", End: true},
		`/a/(.*)`:        {Prefix: "/a/", Tail: regex.AnyTail, Rest: 1},
		`/a(?:/|$)`:      {Prefix: "/a", Tail: regex.BoundaryTail},
		`/(a)(/|$)(.*)`:  {Prefix: "/a", Tail: regex.SegmentTail, Slash: 2, Rest: 3},
		`/(?i)Ab(/.*)?$`: {Prefix: "/Ab", Fold: true, Tail: regex.SubpathTail, End: true, Rest: 1},
		`(?i)/a(/)?.*`:   {Prefix: "/a", Fold: true, Tail: regex.OptionalSlashTail, Slash: 1},
		`/a(?i)b`:        {},
		`/a(.*?)`:        {},
		`/a(/|$)$`:       {},
		`/a/(/|$)(.*)`:   {},
	} {
		got, ok := parse(t, text).Shape()
		assert.Equal(t, want, got, text)
		assert.Equal(t, want != regex.Shape{}, ok, text)
	}
}

func TestRisksOfTheLastGroup(t *testing.T) {
	for text, want := range map[string]struct{ dot, slash bool }{
		`/a(.*)`:      {true, true},
		`/a/?(.*)`:    {true, false},
		`/a([^/]+)`:   {true, false},
		`/a(/.*)?`:    {false, true},
		`^(.*)`:       {false, true},
		`/a(/|$)(.*)`: {},
		`/(\d+/)(.*)`: {},
		`/v([0-9]+)`:  {},

		`/a($|/)(.*)`:      {},
		`/a(?:\z|[/])(.*)`: {},
		`/a(/+|$)(.*)`:     {},
		`/a(/$|/|$)(.*)`:   {},
		`/a((/)|($))(.*)`:  {},
		`/(a/|b/)(.*)`:     {},
		`/a/(b/)?(.*)`:     {},
		`/a/{1,2}(.*)`:     {},
		`/a($|/|-)(.*)`:    {true, true},
		`/a($|/)?(.*)`:     {true, true},
		`/a(b/)*(.*)`:      {true, true},
		`/a(b/){0,2}(.*)`:  {true, true},
		`/a/(b)?(.*)`:      {true, true},
		`/a(/|\b)(.*)`:     {true, true},
	} {
		e := parse(t, text)
		assert.Equal(t, want.dot, e.Group(e.Groups()).DotSegment(), text)
		assert.Equal(t, want.slash, e.Group(e.Groups()).DoubleSlash(), text)
	}
}

func TestExpr(t *testing.T) {
	e := parse(t, `^/(?P<app>shop)/v\d/(.*)`)
	assert.Equal(t, "/shop/v", e.Prefix())
	assert.Equal(t, []string{"", "app", ""}, e.Names())
	assert.Equal(t, "shop", e.Group(1).Literal)
	assert.Equal(t, []string{"/shop/v0/", "/shop/v0/a"}, e.Samples())
	assert.True(t, e.Anchored() && e.OpenEnded() && e.Group(2).Any)
	group, toEnd := e.Rest()
	assert.True(t, group == 2 && toEnd)
	for text, want := range map[string]bool{`/a/(.+)`: true, `/(a/.*)`: true, `/a($|/.*)`: true, `/a/(.+?)`: false, `/(a|b.*)`: false, `/(\d+)`: false} {
		_, toEnd := parse(t, text).Rest()
		assert.Equal(t, want, toEnd, text)
	}
	text, _ := parse(t, `/a\.b`).Literal()
	assert.Equal(t, "/a.b", text)
	for _, text := range []string{``, `^`, `^/`, `(.*)$`, `/(a|)`} {
		assert.True(t, parse(t, text).MatchesAll(), text)
	}
	for text, want := range map[string]rune{`/a b`: ' ', `/[éè]`: 'è', `/a\?`: '?', `/[^/]%20[a é]`: 0} {
		got, _ := parse(t, text).Unescaped()
		assert.Equal(t, want, got, text)
	}
}

var paths = texts.UpTo("/", []string{"/", "a", "A", "b", "."}, 3)

// checkExpr holds what this package says about text against package regexp.
func checkExpr(t *testing.T, text string) {
	e, fault := regex.Parse(text)
	if fault != nil {
		require.True(t, fault.Detail != "" && fault.Offset >= 0 && fault.Offset <= len(text), "%q: %+v", text, fault)
		return
	}
	const budget = 1 << 30
	pricer := regex.Pricer{Budget: budget, Instructions: 4096} // with a size, the price is linear
	price, err := pricer.Price(e, 1)
	if err != nil {
		return
	}
	anchored := "^" + regex.Enclose(text)
	tree, err := syntax.Parse(anchored, syntax.Perl)
	require.NoError(t, err)
	prog, err := syntax.Compile(tree.Simplify())
	require.NoError(t, err)
	require.Equal(t, len(prog.Inst), budget/price.CoveredBytes, "instructions of %q", text)

	anywhere, start, whole := regexp.MustCompile(text), regexp.MustCompile(anchored), regexp.MustCompile(anchored+"$")
	asPattern := regexp.MustCompile(regex.Anchor(regex.FromWholeMatch(text)))
	expr, fitsURL := e.InURL(0)
	inURL := regexp.MustCompile("^" + expr + `\?a$`)
	for _, path := range paths {
		check := func(what string, ok bool) {
			if !ok {
				t.Fatalf("%s of %q is wrong for %q", what, text, path)
			}
		}
		m := start.FindStringSubmatch(path)
		check("FromWholeMatch", asPattern.MatchString(path) == whole.MatchString(path))
		check("InURL", !fitsURL || inURL.MatchString(path+"?a") == anywhere.MatchString(path))
		check("MatchesAll", m != nil || !e.MatchesAll())
		if m == nil {
			continue
		}
		check("Prefix", strings.HasPrefix(path, e.Prefix()))
		check("Beginning", strings.HasPrefix(path, regex.Beginning(text)))
		check("OpenEnded", !e.OpenEnded() || start.MatchString(path+"x"))
		check("First", allows(e.First(), m[0]))
		for n := 1; n < len(m); n++ {
			g := e.Group(n)
			check("Group", allows(g.First, m[n]) && (g.Literal == "" || g.Literal == m[n]))
		}
	}
}

func allows(f regex.First, match string) bool {
	switch {
	case match == "":
		return f.Empty
	case match[0] == '/':
		return f.Slash
	}
	return f.Other && (f.Dot || match[0] != '.')
}

func TestHeavyRandomExpressions(t *testing.T) {
	pieces := strings.Fields(`/ / /a a b . \. ( ) (?: (?i) | * + ? {2} {0,2} ^ $ \b [^/] [ab] (.*) .* (/|$) (/.*)? (a|) (a) \Q \E`)
	r := testseed.Rand(t, 1, 2)
	for range optin.Sample(t, 1500) {
		text := ""
		for range r.IntN(7) {
			text += pieces[r.IntN(len(pieces))]
		}
		checkExpr(t, text)
	}
}

func FuzzExpr(f *testing.F) {
	for _, seed := range []string{`/a(?!b|c)`, `[`, `\`, `\Q`, `(?!`, `a++`, `(?!|`, `^/a(/|$)(.*)`, `/(a*|[[:alpha:]]){1,3}`, `/a(?i)*`, `/a{300}`} {
		f.Add(seed)
	}
	f.Fuzz(checkExpr)
}
