package redirect_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
)

var untrusted = &rewrite.Options{Untrusted: true}

// onlyFault returns the one fault of an untrusted list that is valid otherwise.
func onlyFault(t *testing.T, list rules) string {
	compile(t, list, nil)
	_, err := redirect.Compile(list, &rewrite.Options{Untrusted: true, Regexp: rewrite.RegexpLimits{Instructions: 1 << 20}})
	faults, _ := errors.AsType[rewrite.RuleErrors](err)
	require.Len(t, faults, 1)
	return faults[0].Error()
}

func TestEveryFieldOfAnUntrustedRuleCountsAsText(t *testing.T) {
	text := "[" + strings.Repeat("a", 2048-32-2) + "]" // which has only one instruction
	headers := map[string]string{text[1:1001]: "[" + text[1001:]}
	for _, rule := range (rules{
		{Path: text}, {To: "/" + text[1:len(text)-1] + "a"}, {Unless: []string{text}}, {Query: []string{text}}, {Headers: headers}, {UnlessHeaders: headers},
	}) {
		list := slices.Repeat(rules{rule}, 514)
		compile(t, list[:512], untrusted)
		assert.Regexp(t, "^rule 512: the rules up to this one are too long", onlyFault(t, list))
	}
	assert.Regexp(t, "^rule 32768: ", onlyFault(t, slices.Repeat(rules{{Status: 404}}, 33_000)))
}

func TestAnUntrustedExpressionPaysForEachUse(t *testing.T) {
	var list rules
	for i := range 700 {
		list = append(list, redirect.Rule{Host: fmt.Sprint("h", i), Path: `^/\w{1000}`, Status: 410})
	}
	assert.Regexp(t, "^rule 647: path: .*too costly to load", onlyFault(t, list))
}

func TestAnUntrustedRedirectMayLeadToAnotherSiteButNotFar(t *testing.T) {
	list := compile(t, rules{{Path: "^/(.*)", To: "https://other.example/$1$1"}}, untrusted)
	got, err := list.Find(request(t, "/a"))
	require.NoError(t, err)
	assert.Equal(t, "https://other.example/aa", got.Location)
	_, err = list.Find(request(t, "/"+strings.Repeat("a", 8<<10)))
	assert.ErrorIs(t, err, rewrite.ErrTooLong)
}

func TestHeavyLintFindsALoopAtTheEndOfALongOrdinaryList(t *testing.T) {
	optin.Heavy.Require(t)
	var list rules
	for i := range 15_000 {
		list = append(list, redirect.Rule{Path: fmt.Sprintf("^/docs/page-%d/(.*)$", i), To: "/manual/$1"})
	}
	list = append(list, redirect.Rule{Path: "^/a$", To: "/b"}, redirect.Rule{Path: "^/b$", To: "/a"})
	findings := compile(t, list, untrusted).Lint()
	require.Len(t, findings, 1)
	assert.ErrorContains(t, findings, "the redirects never end")
}
