package route_test

// Following the advice for an expression that does not begin with a slash.

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/texts"
	"github.com/readdress/readdress/route"
)

var advisedPattern = regexp.MustCompile(`("(?:[^"\\]|\\.)*")( to match anywhere)?`)

// advisedFor returns the patterns that the error for expr names. anywhere is "" if it names only one.
func advisedFor(t *testing.T, expr string) (atBeginning, anywhere string) {
	err := route.Validate(route.Pattern{Path: expr, Type: route.Regex}, route.Conditions{}, nil)
	require.ErrorContains(t, err, "does not begin with a slash: ")
	_, advice, _ := strings.Cut(err.Error(), "does not begin with a slash: ")
	for _, match := range advisedPattern.FindAllStringSubmatch(advice, -1) {
		pattern, err := strconv.Unquote(match[1])
		require.NoError(t, err)
		if match[2] == "" {
			atBeginning = pattern
		} else {
			anywhere = pattern
		}
	}
	return atBeginning, anywhere
}

func TestTheAdviceForAMissingSlashIsAsPlainAsItCanBe(t *testing.T) {
	long := strings.Repeat("a", 500)
	for _, c := range []struct{ expr, atBeginning, anywhere string }{
		{`^/old`, `/old`, ""},
		{`^old`, `/old`, ""},
		{`\A\/old`, `/old`, ""},
		{`^/?old`, `/?old`, ""},
		{`^$`, `/$`, ""},
		{`^(?i)/api`, `/(?i)api`, ""},
		{`(?i)^/api`, `/(?i)api`, ""},
		{`(?i)^api`, `/(?i)api`, ""},
		{`(?i)^/?api`, `/{0}(?i)/?api`, ""},
		{`^a|^b`, `/(?:a|b)`, ""},
		{`(?P<n>^a|^b)`, `/(?P<n>a|b)`, ""},
		{`^(/app)?/api`, `/{0}(/app)?/api`, ""},
		{`^(.*)\.html$`, `/(.*)\.html$`, ""},
		{`^(?P<page>.*)\.html$`, `/{0}(?P<page>.*)\.html$`, ""},
		{`^.*$`, `/.*$`, ""},
		{`.*/metrics$`, `/{0}.*/metrics$`, ""},
		{`(/app)?/api`, `/{0}(/app)?/api`, `/{0}.*(/app)?/api`},
		{`\.bak$|^/tmp/`, `/{0}\.bak$|^/tmp/`, `/{0}.*(?:\.bak$|^/tmp/)`},
		{`[^/]\.cgi(/|$)`, `/[^/]\.cgi(/|$)`, `/.*[^/]\.cgi(/|$)`},
		{`(?P<id>\d+)$`, `/(?P<id>\d+)$`, `/.*?(?P<id>\d+)$`},
		{"^/" + long + "$", "/" + long + "$", ""},
	} {
		atBeginning, anywhere := advisedFor(t, c.expr)
		assert.Equal(t, c.atBeginning, atBeginning, c.expr)
		assert.Equal(t, c.anywhere, anywhere, c.expr)
	}
}

func TestFollowingTheAdviceForAMissingSlashAgreesWithPackageRegexp(t *testing.T) {
	r := testseed.Rand(t, 3, 0)
	alternative := func() string {
		text := pick(r, []string{"", "", "^", "^", `\A`, "(?i)", "^(?i)", "(?i)^", "(?m)^", "^?", "(?:^)", "(^|/)"})
		for range r.IntN(4) {
			text += pick(r, []string{"/", "/", `\/`, "a", "b", ".", ".", "(.*)", "[^/]", "[/a]", "(/a)", "(a|/)", "(?:a|b)", "(/|$)", `\Qa\E`})
			text += pick(r, []string{"", "", "", "?", "*", "+", "*?", "{2}"})
		}
		return text + pick(r, []string{"", "$"})
	}
	paths := texts.UpTo("/", []string{"/", "a", "b", "A"}, 3)
	assertMatches := func(expr, pattern string, isMeant func(path string) bool) {
		table, err := route.NewTable([]route.Route[int]{{Pattern: route.Pattern{Path: pattern, Type: route.Regex}}}, nil)
		require.NoError(t, err, expr)
		isWrong := func(path string) bool {
			_, found := table.Lookup("h", path)
			return found != isMeant(path)
		}
		if i := slices.IndexFunc(paths, isWrong); i >= 0 {
			t.Fatalf("%s in place of %s is wrong for %s", pattern, expr, paths[i])
		}
	}
	for range 1500 {
		expr := alternative()
		if r.IntN(4) == 0 {
			expr += "|" + alternative()
		}
		if expr == "" || expr[0] == '/' {
			continue
		}
		parsed, invalid := regex.Parse(expr)
		require.Nil(t, invalid, expr)
		search, anchored := regexp.MustCompile(expr), regexp.MustCompile("^(?:"+expr+")")
		atBeginning, anywhere := advisedFor(t, expr)
		if anywhere != "" {
			assertMatches(expr, anywhere, search.MatchString)
		} else {
			anchored = search // with only one reading, the two have to agree
		}
		if parsed.First().Slash {
			assertMatches(expr, atBeginning, anchored.MatchString)
		} else {
			assertMatches(expr, atBeginning, func(path string) bool { return anchored.MatchString(path[1:]) })
		}
	}
}
