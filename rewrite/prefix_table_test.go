package rewrite_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

// overlappingPrefixAction draws from so few texts that rules often match the results of earlier ones.
func overlappingPrefixAction(r *rand.Rand) rewrite.Action {
	text := func() string {
		texts := []string{"/", "/a", "/a/", "/ab", "/a/b", "/A", "/b", "/%61", "/a%2F", "/a.", "/.a", "/a/..;", "/%c3%a9", "/a//"}
		return texts[r.IntN(len(texts))]
	}
	return []rewrite.Action{
		rewrite.ReplacePathPrefix(text(), text()), rewrite.ReplacePathPrefix(text(), text()), rewrite.TrimPathPrefix(text(), text()),
		rewrite.TrimPathText(text()), rewrite.ReplacePathText(text(), text()),
		rewrite.RewritePath("(?i)^/a/(.*)", "/b/$1"), rewrite.RewritePath("(?i)^/AB(.*)", "$1"),
	}[r.IntN(7)]
}

func TestTablesDoWhatFusionDoes(t *testing.T) {
	r, pieces := testseed.Rand(t, 5, 6), []string{"/", "/a", "/a", "/b", "b", "/A", "/%61", "%2F", ".", "..", ";", "/%C3%A9", "%5C"}
	for range 2500 {
		var rules []rewrite.Rule
		oneIn := []int{2, 4, 12}[r.IntN(3)] // of the rules has Last
		for want := 1 + r.IntN(9); len(rules) < want; {
			rule := rewrite.Rule{Action: overlappingPrefixAction(r)}
			if r.IntN(4) == 0 {
				rule.Action = rewritetest.Action(r)
			}
			if r.IntN(oneIn) == 0 {
				rule.Action = rewrite.Last(rule.Action)
			}
			if rewrite.Validate([]rewrite.Rule{rule}, nil) == nil {
				rules = append(rules, rule)
			}
		}
		for range 8 * r.IntN(2) { // a list
			rules = append(rules, rewrite.Rule{Action: rewrite.Last(rewrite.ReplacePathPrefix(fmt.Sprintf("/%c", 'a'+r.IntN(4)), "/listed"))})
		}
		fused, err := rewrite.CompileWithTables(rules, math.MaxInt)
		require.NoError(t, err)
		tabled, err := rewrite.CompileWithTables(rules, 1+r.IntN(2))
		require.NoError(t, err)
		for i := range 20 {
			u := rewritetest.CleanURL(r)
			if i > 2 {
				u.Path = "/" + strings.TrimPrefix(pieces[r.IntN(7)], "/")
				for range r.IntN(5) {
					u.Path += pieces[r.IntN(len(pieces))]
				}
			}
			if (&rewrite.Input{DotSegments: rewrite.KeepDotSegments}).Clean(&u, nil) == nil {
				require.Equal(t, allOutcomes(fused, u), allOutcomes(tabled, u), "%v on %v", rules, u)
			}
		}
	}
}

// allOutcomes has what a caller can learn of a rewrite.
func allOutcomes(p *rewrite.Program, client rewrite.URL) []any {
	u := client
	result, index, err := p.ApplyIndex(rewrite.AfterLocation, &u, nil)
	cut, put, isSplice := result.Splice()
	steps, _, _ := p.Explain(rewrite.AfterLocation, client)
	location, _ := rewrite.NewInverse(client, u, result).Location("/b/x")
	return []any{u, result.Changed(), cut, put, isSplice, index, err, steps[len(steps)-1].After, location}
}

func movedFolders(n int) (rules []rewrite.Rule) {
	for i := range n {
		rules = append(rules, rewrite.Rule{Action: rewrite.ReplacePathPrefix(fmt.Sprint("/shop/category-", i), fmt.Sprint("/catalog/department-", i))})
	}
	return rules
}

func bytesAllocatedBy(f func()) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc
}

func TestMemoryOfATable(t *testing.T) {
	for n, most := range map[int]uint64{7: 200_000, 400: 2_000_000, 10_000: 25_000_000} {
		rules := movedFolders(n)
		var p *rewrite.Program
		assert.Less(t, bytesAllocatedBy(func() { p = rewrite.MustCompile(rules, nil) }), most, n)
		if tagged(t, "purego") { // where Reuse discards its memory
			continue
		}
		s := new(rewrite.Scratch)
		assert.Zero(t, testing.AllocsPerRun(10, func() {
			u := rewrite.URL{Path: "/shop/categor%79-7/cart"}
			_, _ = p.Apply(rewrite.AfterLocation, &u, s)
			s.Reuse()
		}), n)
	}
}

func TestMemoryOfPrefixRulesBetweenQueryActions(t *testing.T) {
	var rules []rewrite.Rule
	for i, rule := range movedFolders(400) {
		rules = append(rules, rule, rewrite.Rule{Action: rewrite.DeleteQuery(fmt.Sprint("q", i))})
	}
	assert.Less(t, bytesAllocatedBy(func() { rewrite.MustCompile(rules, nil) }), uint64(4_000_000))
}

func TestRulesThatAllMatchAreRefusedBeforeTheyTakeMuchMemory(t *testing.T) {
	var rules []rewrite.Rule
	for range 10_000 {
		rules = append(rules, rewrite.Rule{Action: rewrite.ReplacePathPrefix("/a", "/b")}, rewrite.Rule{Action: rewrite.ReplacePathPrefix("/b", "/a")})
	}
	for _, last := range []rewrite.Action{rewrite.RewritePathTemplate("/a/{id}", "/p/{id}.html"), rewrite.SetPath("/fixed")} {
		p := rewrite.MustCompile(append(rules, rewrite.Rule{Action: last}), nil)
		for length, want := range map[int]error{200: nil, 60_000: rewrite.ErrTooLong} { // which would take 1.2 GB
			used := bytesAllocatedBy(func() {
				client := rewrite.URL{Path: "/a/" + strings.Repeat("x", length)}
				u := client
				result, err := p.Apply(rewrite.AfterLocation, &u, nil)
				assert.Equal(t, want, err)
				rewrite.NewInverse(client, u, result).Location("/p/7.html")
				_, _, err = p.Explain(rewrite.AfterLocation, client)
				assert.Equal(t, want, err)
			})
			assert.Less(t, used, uint64(250<<20), "%v with %d bytes", last, length)
		}
	}
}

func TestExplainAndMappingBackAreBoundedOutsideTablesToo(t *testing.T) {
	var rules []rewrite.Rule
	for i := range 1000 {
		rules = append(rules, rulesOf(rewrite.ReplacePathPrefix("/a", "/b"), rewrite.ReplacePathPrefix("/b", "/a"), rewrite.DeleteQuery(fmt.Sprint("q", i)))...)
	}
	p := rewrite.MustCompile(append(rules, rewrite.Rule{Action: rewrite.RewritePathTemplate("/a/{id}", "/p/{id}.html")}), nil)
	client := rewrite.URL{Path: "/a/" + strings.Repeat("x", 500_000)} // which would take 1 GB each time
	assert.Less(t, bytesAllocatedBy(func() {
		u := client
		result, err := p.Apply(rewrite.AfterLocation, &u, nil)
		require.NoError(t, err)
		rewrite.NewInverse(client, u, result).Location("/p/7.html")
		steps, _, err := p.Explain(rewrite.AfterLocation, client)
		require.NoError(t, err)
		assert.ErrorContains(t, steps[len(steps)-1].Err, "the trace ends here")
	}), uint64(250<<20))
}

func TestRulesWithOneTargetShareTheirInstructions(t *testing.T) {
	var rules []rewrite.Rule
	for i := range 2000 {
		rules = append(rules, rulesOf(rewrite.ReplacePathPrefix(fmt.Sprint("/old/", i), "/new"), rewrite.DeleteQuery("q"))...)
	}
	assert.False(t, strings.Contains(rewrite.MustCompile(rules, nil).String(), "table"))
}

func TestTablesReadOnlyTheBeginningOfAPath(t *testing.T) {
	var rules []rewrite.Rule
	for i, rule := range movedFolders(400) {
		rules = append(rules, rule)
		if i%20 == 0 {
			rules = append(rules, rewrite.Rule{Action: rewrite.DeleteQuery(fmt.Sprint("q", i))})
		}
	}
	p, tail := rewrite.MustCompile(rules, nil), "/%61"+strings.Repeat("x", 800_000)
	u := rewrite.URL{Path: "/%73%68%6F%70/%63%61%74%65%67%6F%72%79%2D%33%39%39" + tail}
	assert.Less(t, bytesAllocatedBy(func() { _, _ = p.Apply(rewrite.AfterLocation, &u, nil) }), uint64(900_000))
	assert.True(t, u.Path == "/catalog/department-399"+tail)
}

func TestWorkOfATable(t *testing.T) {
	c := cost.NewCounter(t)
	c.Linear("compiling", 500, func(n int) func() { return func() { rewrite.MustCompile(movedFolders(n), nil) } })
	c.Growth("a hit that is mapped back", 100, 10_000, 2, func(n int) func() {
		p := rewrite.MustCompile(append(movedFolders(n), rewrite.Rule{Action: rewrite.RewritePathTemplate("/catalog/{d}/{id}", "/{d}/{id}.html")}), nil)
		return func() {
			client := rewrite.URL{Path: "/shop/category-77/cart"}
			u := client
			result, _ := p.Apply(rewrite.AfterLocation, &u, nil)
			rewrite.NewInverse(client, u, result).Location("/department-77/paid.html")
		}
	})
}

// BenchmarkTable shows from which size a table is faster than fusion. Half of the requests match a rule.
func BenchmarkTable(b *testing.B) {
	for _, n := range []int{4, 8, 12, 16, 24, 32, 400} {
		for by, shortest := range map[string]int{"fusion": math.MaxInt, "table": 1} {
			b.Run(fmt.Sprintf("rules=%d/by=%s", n, by), func(b *testing.B) {
				p, err := rewrite.CompileWithTables(movedFolders(n), shortest)
				require.NoError(b, err)
				var paths []string
				for i := range n {
					paths = append(paths, fmt.Sprint("/shop/category-", i, "/cart"), fmt.Sprint("/blog/2027/article-", i))
				}
				s := new(rewrite.Scratch)
				for i := 0; b.Loop(); i++ {
					u := rewrite.URL{Path: paths[i%len(paths)]}
					_, _ = p.Apply(rewrite.AfterLocation, &u, s)
					s.Reuse()
				}
			})
		}
	}
}

func TestManyMovedFoldersOfWhichSomeAreLast(t *testing.T) {
	const folders = 18_000
	folder := func(i int) string { return fmt.Sprint("/shop/department-", i) }
	var rules []rewrite.Rule
	for i := range folders {
		action := rewrite.ReplacePathPrefix(folder(i), folder(i+1))
		if i%3 == 2 {
			action = rewrite.Last(action)
		}
		rules = append(rules, rewrite.Rule{Action: action})
	}
	p, err := rewrite.Compile(append(rules, rulesOf(rewrite.SetQuery("unmoved", "1"))...), nil)
	require.NoError(t, err)
	for i := 0; i < folders; i += 97 {
		u, last := rewrite.URL{Path: folder(i) + "/a.html"}, i-i%3+2
		_, index, err := p.ApplyIndex(rewrite.AfterLocation, &u, nil)
		require.NoError(t, err)
		assert.Equal(t, folder(last+1)+"/a.html", u.String())
		assert.Equal(t, last, index)
	}
	u := rewrite.URL{Path: "/shop"}
	_, index, err := p.ApplyIndex(rewrite.AfterLocation, &u, nil)
	require.NoError(t, err)
	assert.Equal(t, "/shop?unmoved=1", u.String())
	assert.Equal(t, -1, index)
}
