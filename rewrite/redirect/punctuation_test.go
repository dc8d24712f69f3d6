package redirect_test

import (
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/texts"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
)

func answerOf(t *testing.T, path string, rules ...redirect.Rule) redirect.Answer {
	list, err := redirect.Compile(rules, nil)
	require.NoError(t, err)
	answer, err := list.Find(rewrite.URL{Scheme: "https", Host: "a.example", Path: path})
	require.NoError(t, err)
	return answer
}

func TestPunctuationMatchesAsItDoesInTheDecodedPath(t *testing.T) {
	paths := texts.UpTo("/", []string{"a", "(", "%28", "+", "%2b", ":", "%3A", "$", "%24"}, 3)
	for _, expr := range []string{`^/a\(`, `^/\(\+$`, `^/(?:a|:)+$`, `^/(?P<name>:a)`, `^/(?i:a):?\$$`, `^/\({2}`, `^/\Q(+\E$`, `/\+.*`, `^/(?:a/.*|a:)$`, `^/?a:`, `^/b+|^/\(`} {
		list, err := redirect.Compile([]redirect.Rule{{Path: expr, Status: 410}}, nil)
		require.NoError(t, err)
		reference := regexp.MustCompile(expr)
		for _, path := range paths {
			decoded, _ := url.PathUnescape(path)
			answer, err := list.Find(rewrite.URL{Path: path})
			require.NoError(t, err)
			require.Equal(t, reference.MatchString(decoded), answer.Status == 410, "%s on %s", expr, path)
		}
	}
}

func TestAMarkThatDividesThePathIsNotItsEscape(t *testing.T) {
	assert.Zero(t, answerOf(t, "/C%2B%2B.pdf", redirect.Rule{Path: `^/(.*)\+(.*)$`, To: "/$1%20$2"}).Status)
	assert.Zero(t, answerOf(t, "/a%2Cb", redirect.Rule{Path: `^/(.*|x),`, Status: 403}).Status)
	for _, expr := range []string{`;`, `.;`, `^/wp-admin|;`} {
		assert.Zero(t, answerOf(t, "/a%3Bb", redirect.Rule{Path: expr, Status: 403}).Status, expr)
	}
	assert.Equal(t, "/q/7/a%2Cb", answerOf(t, "/%40p/7,a%2Cb", redirect.Rule{Path: `^/@p/(.*),(.*)$`, To: "/q/$1/$2"}).Location)
}

func TestUnlessExemptsBothSpellings(t *testing.T) {
	assert.Zero(t, answerOf(t, "/%40me", redirect.Rule{Unless: []string{"^/@me$"}, To: "/login"}).Status)
}

func TestARuleThatCorrectsASpellingRedirectsOnce(t *testing.T) {
	for from, rule := range map[string]redirect.Rule{
		"/a(1)":     {Path: `^/a\(1\)$`, To: "/a%281%29"},
		"/a%281%29": {Path: `^/a%281%29$`, To: "/a(1)"},
	} {
		assert.Equal(t, rule.To, answerOf(t, from, rule).Location)
		assert.Zero(t, answerOf(t, rule.To, rule).Status)
	}
}

func assertOwnSpellingWithAFinding(t *testing.T, path string, rules []redirect.Rule) {
	list, err := redirect.Compile(rules, nil)
	require.NoError(t, err)
	answer, err := list.Find(rewrite.URL{Path: path})
	require.NoError(t, err)
	assert.Equal(t, 410, answer.Status)
	assert.ErrorContains(t, list.Lint(), "matches no escape")
}

func TestAnExpressionWithoutRoomForBothSpellingsStillLoads(t *testing.T) {
	path := "/" + strings.Repeat("a,", 900)
	assertOwnSpellingWithAFinding(t, path, []redirect.Rule{{Path: "^" + path + "$", Status: 410}})
}

func TestHeavyListWithoutRoomForBothSpellingsStillLoads(t *testing.T) {
	optin.Heavy.Require(t)
	rules, marks := make([]redirect.Rule, 5000), strings.Repeat(",", 200)
	for i := range rules {
		rules[i] = redirect.Rule{Path: fmt.Sprint("^/", i, marks, "$"), Status: 410}
	}
	assertOwnSpellingWithAFinding(t, "/7"+marks, rules)
}
