package redirect_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
)

// siteOf returns n rules without a host, with a tenth as many hosts among them. Each has a condition.
func siteOf(n int) (list rules) {
	for i := range n {
		list = append(list, redirect.Rule{Path: fmt.Sprintf(`^/docs/%d/(.*)$`, i), Unless: []string{`\.pdf$`}, To: fmt.Sprintf("/docs/%d/$1", i+1)})
		if i%10 == 0 {
			list = append(list, redirect.Rule{Scheme: "https", Host: fmt.Sprintf("{x}.brand%d.example", i), Path: `^/$`, To: "/docs/0/"})
		}
	}
	return list
}

// postsOf returns the rules for /?p=1 to /?p=n.
func postsOf(n int) (list rules) {
	for i := 1; i <= n; i++ {
		list = append(list, redirect.Rule{Path: `^/$`, Query: []string{fmt.Sprintf(`(?:^|&)p=%d(?:&|$)`, i)}, To: fmt.Sprint("/post/", i), DropQuery: true})
	}
	return list
}

func TestWorkOfRulesWithAQuery(t *testing.T) {
	c := cost.NewCounter(t)
	for name, vary := range map[string]func(r *redirect.Rule, i int){
		"one path":           func(*redirect.Rule, int) {},
		"a common parameter": func(r *redirect.Rule, _ int) { r.Query = []string{"view=post", r.Query[0]} },
		"one query":          func(r *redirect.Rule, i int) { r.Path, r.Query = fmt.Sprintf("^/(?:%d)?$", i), []string{"view=post"} },
		"a header":           func(r *redirect.Rule, i int) { r.Headers = map[string]string{"Accept": fmt.Sprintf("^$|%d", i)} },
	} {
		listOf := func(n int) rules {
			list := postsOf(n)
			for i := range list {
				vary(&list[i], i+1)
			}
			return list
		}
		c.Linear("Compile and Lint with "+name, 100, func(n int) func() {
			list := listOf(n)
			return func() { compile(t, list, nil).Lint() }
		})
		c.Growth("Find with "+name, 10, 1000, 2, func(n int) func() {
			list := listOf(n)
			path := strings.Trim(strings.NewReplacer("(?:", "", ")?", "").Replace(list[n-1].Path), "^$")
			compiled, u := compile(t, list, nil), request(t, fmt.Sprint(path, "?view=post&p=", n))
			return func() {
				for range 2000 {
					compiled.Find(u)
				}
			}
		})
	}
}

func TestAllConditionsShareOneBudget(t *testing.T) {
	long := strings.Repeat("a", 50_000)
	for name, rule := range map[string]redirect.Rule{
		"Query":              {Query: []string{`^a*\B$`}}, // the filter ignores \B, so it cannot rule this out
		"Headers":            {Headers: map[string]string{"Cookie": "^a*b"}},
		"UnlessHeaders":      {UnlessHeaders: map[string]string{"Cookie": "^a*$"}},
		"captures in a path": {Query: []string{"^(?P<q>a{1000})"}, To: "/" + strings.Repeat("$q", 1000), Headers: map[string]string{"Accept": "."}},
	} {
		find := func(n int) (redirect.Answer, error) {
			list := compile(t, append(slices.Repeat(rules{rule}, n), redirect.Rule{Status: 410}), nil)
			return list.FindRequest(request(t, "/?"+long), headers{"Cookie": long})
		}
		got, err := find(5)
		require.NoError(t, err, name)
		assert.Equal(t, 410, got.Status, name)
		_, err = find(1000)
		assert.ErrorIs(t, err, rewrite.ErrBudget, name)
	}
}

func TestWorkGrowsWithTheRulesOnlyAtCompileTime(t *testing.T) {
	c := cost.NewCounter(t)
	c.Linear("Compile", 1000, func(n int) func() {
		list := siteOf(n)
		return func() { compile(t, list, nil) }
	})
	c.Linear("Lint", 200, func(n int) func() {
		list := compile(t, siteOf(n), nil)
		return func() { list.Lint() }
	})
	c.Linear("Lint of rules that are all passed over", 100, func(n int) func() {
		list := compile(t, slices.Repeat(rules{{Path: `^/(.*)`, Unless: []string{`^/a`}, To: "/a/$1"}}, n), nil)
		return func() { list.Lint() }
	})
	c.Growth("Find", 20, 2000, 2, func(n int) func() {
		list, u := compile(t, siteOf(n), nil), request(t, fmt.Sprintf("https://a.brand10.example/docs/%d/a", n-1))
		return func() {
			for range 20_000 {
				list.Find(u)
			}
		}
	})
}

// The limit on growth counts an expression once, so its copies must not grow with its repeats.
func TestWorkOfOneLargeExpressionInManyRules(t *testing.T) {
	c := cost.NewCounter(t)
	for name, ruleOf := range map[string]func(expr string, i int) redirect.Rule{
		"hosts":  func(expr string, i int) redirect.Rule { return redirect.Rule{Host: fmt.Sprint("t", i), Path: expr} },
		"Unless": func(expr string, _ int) redirect.Rule { return redirect.Rule{Unless: []string{expr}} },
		"Query": func(expr string, i int) redirect.Rule {
			return redirect.Rule{Path: fmt.Sprint("^/", i/3), Query: []string{expr}}
		},
	} {
		c.Growth(name, 200, 1000, 2, func(repeats int) func() {
			var list rules
			for i := range 150 {
				list = append(list, ruleOf(fmt.Sprintf(`^/(?:\d\w\d\w){%d}`, repeats), i))
			}
			return func() { compile(t, list, nil) }
		})
	}
}

func TestEveryCopyOfALargeExpressionIsRuledOut(t *testing.T) {
	const expr = `^/.*[a-z]{400}$`
	list := compile(t, rules{{Host: "a", Path: expr, Status: 410}, {Host: "b", Path: expr, Status: 410}}, nil)
	for _, host := range []string{"a", "b"} {
		for path, want := range map[string]int{strings.Repeat("/"+strings.Repeat("a", 290), 20): 0, "/" + strings.Repeat("a", 400): 410} {
			got, err := list.Find(rewrite.URL{Host: host, Path: path})
			require.NoError(t, err, host)
			assert.Equal(t, want, got.Status, host)
		}
	}
}

func TestRulesThatArePassedOverAreBounded(t *testing.T) {
	exempting := func(n int, path string) *redirect.List {
		return compile(t, append(slices.Repeat(rules{{Path: path, Unless: []string{path}}}, n), redirect.Rule{Status: 410}), nil)
	}
	list := exempting(1000, `^/(.*)$`)
	got, err := list.Find(request(t, "/a"))
	require.NoError(t, err)
	assert.Equal(t, redirect.Answer{Rule: 1000, Status: 410}, got)

	_, err = list.Find(request(t, "/"+strings.Repeat("a", 40_000)))
	assert.Equal(t, rewrite.ErrBudget, err, "beyond the budget")
	_, err = exempting(16_385, `^/$`).Find(request(t, "/"))
	assert.ErrorIs(t, err, rewrite.ErrBudget)
	assert.ErrorIs(t, err, rewrite.ErrRefused)
	assert.ErrorContains(t, err, "more than 16,384 rules")
	_, err = exempting(16_384, `^/$`).Find(request(t, "/"))
	assert.NoError(t, err)
}

func BenchmarkCompile(b *testing.B) {
	list := siteOf(10_000)
	b.ReportAllocs()
	for b.Loop() {
		compile(b, list, nil)
	}
}

// BenchmarkQuery asks for the last of the rules for /?p=N, and compares that with a loop over package regexp.
func BenchmarkQuery(b *testing.B) {
	for _, n := range []int{10, 1000} {
		list, u := postsOf(n), request(b, fmt.Sprint("/?utm_source=feed&p=", n))
		b.Run(fmt.Sprintf("rules=%d/by=readdress", n), func(b *testing.B) {
			compiled := compile(b, list, nil)
			b.ReportAllocs()
			for b.Loop() {
				compiled.Find(u)
			}
		})
		b.Run(fmt.Sprintf("rules=%d/by=regexp", n), func(b *testing.B) {
			var queries []*regexp.Regexp
			for _, rule := range list {
				queries = append(queries, regexp.MustCompile(rule.Query[0]))
			}
			for b.Loop() {
				_ = slices.IndexFunc(queries, func(re *regexp.Regexp) bool { return re.MatchString(u.RawQuery) })
			}
		})
	}
}
