package analysis_test

import (
	"fmt"
	"math/rand/v2"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/texts"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/analysis"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

// expressionWithAccents returns one that begins with a slash. A dot and [^/] take an escape piece by piece, so
// they only stand where they reach the end of the path or of a segment.
func expressionWithAccents(r *rand.Rand) string {
	pick := func(list ...string) string { return list[r.IntN(len(list))] }
	expr := "/" + pick("", "", "(?i)")
	for range 1 + r.IntN(3) {
		expr += pick("a", "ä", "Ä", " ", "/", `\|`, `\\`, "[aä]", "[Ää]", "[à-ü]", `\s`, `\x{E4}`, `\x20`, `\040`, `\Qa ä\E`, "(ä|a )", "(?i:ä)", "(?-i:Ä)", "(?:[^/]+/)", "日")
		expr += pick("", "", "", "?", "+", "{2}")
	}
	return expr + pick("", "$", "(.*)", "(/|$)(.*)")
}

// Rules, redirects, routes and the analyses all read an expression as package regexp does on the decoded path.
func TestEveryReaderMatchesACharacterAsItsEscape(t *testing.T) {
	r := testseed.Rand(t, 204, 1)
	paths := texts.UpTo("/", []string{"a", "A", "/", "%20", "%C3%A4", "%c3%84", "%7c", "%5C", "%E6%97%A5"}, 3)
	others := entry{Pattern: route.Pattern{Host: "h", Path: "/"}}
	for range 150 {
		expr := expressionWithAccents(r)
		reference := regexp.MustCompile("^" + expr)
		program := rewrite.MustCompile(rulesOf(rewrite.RewritePath("^"+expr, "/hit")), nil)
		list, err := redirect.Compile([]redirect.Rule{{Path: "^" + expr, Status: 403}}, nil)
		require.NoError(t, err)
		pattern := route.Pattern{Host: "h", Path: expr, Type: route.RegexFirst}
		table, err := route.NewTable([]route.Route[bool]{{Pattern: pattern}}, nil)
		require.NoError(t, err)
		isReached := false
		for _, path := range paths {
			decoded, _ := url.PathUnescape(path)
			want, u := reference.MatchString(decoded), rewrite.URL{Scheme: "http", Host: "h", Path: path}
			answer, _ := list.Find(u)
			_, isRouted := table.Lookup("h", path)
			_, err := program.Apply(rewrite.AfterLocation, &u, nil)
			require.NoError(t, err)
			require.Equal(t, [3]bool{want, want, want}, [3]bool{u.Path == "/hit", answer.Status == 403, isRouted}, "%s on %s", expr, path)
			if want && !strings.Contains(path, "//") {
				isReached = true
				page := &overlap.Path{Of: &route.Pattern{Path: path, Type: route.Exact}}
				require.NotEqual(t, overlap.Apart, (&overlap.Path{Of: &pattern}).Compare(page), "%s and %s", expr, path)
			}
		}
		if isReached && len(table.Lint()) == 0 { // a Site is refused if a guard looks like a slip, such as a final space
			closing := entry{Pattern: pattern, Response: &ingress.Response{Status: 403}, Backends: []ingress.Backend{}}
			assert.Equal(t, analysis.Refuted, analysis.Compare(siteOf(t, others), siteOf(t, others, closing), nil).Verdict, expr)
			assert.Equal(t, analysis.Refuted, analysis.ComparePrograms(rewrite.MustCompile(nil, nil), program, nil).Verdict, expr)
		}
	}
}

func TestRulesThatWriteTheSamePathsDifferIfOneTakesAnEscapeApart(t *testing.T) {
	type list = []rewrite.Action
	digits := rewrite.RewritePath(`^/a.*?(\d+)$`, "/item/$1")
	for i, c := range []struct {
		a, b list
		want analysis.Verdict
	}{
		{list{rewrite.ReplacePathRegex("2", "2")}, list{rewrite.ReplacePathRegex("/", "/")}, analysis.Refuted},
		{list{digits}, list{rewrite.RewritePath(`^/a.*?(\d+)%{0}$`, "/item/$1")}, analysis.Refuted},
		{list{digits, rewrite.DeleteQuery("x", "y")}, list{digits, rewrite.DeleteQuery("y"), rewrite.DeleteQuery("x")}, analysis.Proved},
		{list{rewrite.RewritePath(`^/a/([^/]+)/?(.*)`, "/$1/b/$2")}, list{rewrite.RewritePath(`^/a/([^/][^/]*)/?(.*)`, "/$1/b/$2")}, analysis.Proved},
		{list{rewrite.RewritePath(`^/café/(\d+)`, "/$1")}, list{rewrite.RewritePath(`^/caf%c3%a9/(\d+)`, "/$1")}, analysis.Proved},
	} {
		assert.Equal(t, c.want, compareRules(rulesOf(c.a...), rulesOf(c.b...)).Verdict, fmt.Sprint(i, c.a))
	}
}
