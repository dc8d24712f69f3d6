package redirect_test

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
)

func TestEverydayExpressionsWithTheDefaultLimits(t *testing.T) {
	address, rest := "/blog/"+url.PathEscape(strings.Repeat("я", 100)), strings.Repeat("/word", 1700)
	list := compile(t, rules{
		{Path: "^" + address + "/?$", To: "/bikes"},
		{Path: `^/t/([a-z0-9-]{1,255})/([a-z0-9-]{1,255})(/.*)$`, Unless: []string{`(?i)/[^/]{1,255}\.pdf$`}, To: "/$2/$1$3"},
	}, nil)
	assert.Empty(t, list.Lint())
	for path, want := range map[string]string{
		address: "/bikes", strings.ToLower(address) + "/": "/bikes", address + rest: "",
		"/t/a/b" + rest: "/b/a" + rest, "/t/%61/b" + rest: "/b/%61" + rest, "/t/a/b" + rest + ".PDF": "",
	} {
		got, err := list.Find(request(t, path))
		require.NoError(t, err, "%.40s", path)
		assert.Equal(t, want, got.Location, "%.40s", path)
	}
}

// The rules of a host are tried before those for any host, even if they come later.
func TestLaterRulesDoNotUseUpTheBudgetOfAnEarlierOne(t *testing.T) {
	later := redirect.Rule{Host: "h.example", Path: `([a-z0-9-]{1,60})\.html$`, Unless: []string{"^/old/"}, To: "/y"}
	list := compile(t, append(rules{{Path: "^/old/", To: "/new"}}, slices.Repeat(rules{later}, 400)...), nil)
	got, err := list.Find(rewrite.URL{Host: "h.example", Path: "/old/" + strings.Repeat("abcdefghij-klmnopqrs/", 150) + "a.html"})
	require.NoError(t, err)
	assert.Equal(t, "/new", got.Location)
}

func TestManyRulesOnALongPathCostOnlyTheirWork(t *testing.T) {
	exempt := redirect.Rule{Path: `^/t/([a-z0-9-]{1,60})/`, Unless: []string{"^/t/a/"}, To: "/y"}
	list := compile(t, append(slices.Repeat(rules{exempt}, 1000), redirect.Rule{Status: 410}), nil)
	got, err := list.Find(request(t, "/t/a/"+strings.Repeat("b", 1500)))
	require.NoError(t, err)
	assert.Equal(t, 1000, got.Rule)
}

func TestNestedRepeatsRuleOutALongPath(t *testing.T) {
	list := compile(t, rules{{Path: `(?:[0-9a-f]{2}){96}`, Status: 410}}, nil)
	got, err := list.Find(request(t, "/"+strings.Repeat(strings.Repeat("a", 180)+"/", 40)))
	require.NoError(t, err)
	assert.Equal(t, -1, got.Rule)
}

func TestTheExpressionsOfAListShareABudgetForLoading(t *testing.T) {
	const large = "^/(?:ab){1000}(?:cd){1000}"
	list := slices.Repeat(rules{{Path: large, Status: 410}}, 200)
	for i := range list {
		list[i].Host = fmt.Sprint("h", i)
	}
	assert.Empty(t, compile(t, list, nil).Lint(), "equal expressions count once")
	for i := range list {
		list[i].Path += fmt.Sprint(i)
	}
	_, err := redirect.Compile(list, nil)
	faults, _ := errors.AsType[rewrite.RuleErrors](err)
	require.Len(t, faults, 1, "it stops at the first refusal")
	assert.Equal(t, 182, faults[0].Index)
	assert.ErrorContains(t, err, "or set Options.Regexp.Instructions")
}

func TestListOfCrawlersCompilesWithTheDefaults(t *testing.T) {
	var names []string
	for i := range 350 {
		names = append(names, fmt.Sprintf("%c%c-crawler", 'a'+i%26, 'a'+i/26))
	}
	agents := map[string]string{"User-Agent": "(?i)(" + strings.Join(names, "|") + ")"}
	list := compile(t, rules{{Path: "^/", Headers: agents, Status: 403}}, nil)
	browser := strings.Repeat("Mozilla/5.0 (X11; Linux x86_64) ", 80)
	for agent, want := range map[string]int{browser: 0, browser + "CD-Crawler/1.0": 403} {
		got, err := list.FindRequest(request(t, "/"), headers{"User-Agent": agent})
		require.NoError(t, err)
		assert.Equal(t, want, got.Status)
	}
}

func TestHeavyEscapesOfAQueryCountTowardsTheBudgetButNotTheSizeOfAList(t *testing.T) {
	optin.Heavy.Require(t)
	rules := make([]redirect.Rule, 400)
	for i := range rules {
		rules[i] = redirect.Rule{Path: "^/a$", Query: []string{fmt.Sprintf(`(?i)q%d=[\w äöüßéèêàç€–]{1,255}$`, i)}, To: "/b"}
	}
	_, err := redirect.Compile(rules, nil)
	assert.ErrorContains(t, err, `rule 57: query[0]: "(?i)q57=`)
	_, err = redirect.Compile(rules, &rewrite.Options{Regexp: rewrite.RegexpLimits{Instructions: 4096}})
	assert.NoError(t, err)
}

func TestHeavyLongListsInAnyScriptLoad(t *testing.T) {
	optin.Heavy.Require(t)
	inPath := func(expr string) redirect.Rule { return redirect.Rule{Path: expr, To: "/new"} }
	inQuery := func(expr string) redirect.Rule {
		return redirect.Rule{Path: `^/index\.php$`, Query: []string{expr}, To: "/new"}
	}
	for format, rule := range map[string]func(string) redirect.Rule{
		`^/tag%d/([\p{L}\p{N}-]+)$`: inPath,
		`(?i)(?:^|&)title=Заглавная страница раздела %d(?:&|$)`: inQuery,
	} {
		t.Run(format, func(t *testing.T) {
			list := make(rules, 8000)
			for i := range list {
				list[i] = rule(fmt.Sprintf(format, i))
			}
			_, err := redirect.Compile(list, nil)
			assert.NoError(t, err)
		})
	}
}

func TestManyHostsPayOnceForParsingTheSameExpression(t *testing.T) {
	costly := "^/[" + strings.Repeat(`\pZ`, 1300) + "]$" // ten different ones would use up the budget
	var list rules
	for i := range 50 {
		list = append(list, redirect.Rule{Host: fmt.Sprint("h", i), Path: costly, Status: 410})
	}
	compile(t, list, nil)
}

func TestAClassWhoseRangeEndsInABracket(t *testing.T) {
	list := compile(t, rules{{Path: `^/[A-[:a:][])]x$`, Status: 410}}, nil)
	for path, want := range map[string]int{"/B)x": 410, "/a)x": 410, "/b)x": 0, "/Bx": 0} {
		got, err := list.Find(request(t, path))
		require.NoError(t, err)
		assert.Equal(t, want, got.Status, path)
	}
}
