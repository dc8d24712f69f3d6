// Lint's findings about the order of rules, against trying every URL of a small world, and the
// bounds on all of Lint's work.

package rewrite_test

import (
	"fmt"
	"math/rand/v2"
	"regexp/syntax"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
)

// lintWorld returns the URLs of the small world. Beside the literals of lintSource, each place has
// a value of every kind that some parameter refuses.
func lintWorld() (urls []rewrite.URL) {
	paths := []string{"/", "//", "/a//", "/a/b/", "/a/b/z", "/a/a/z", "/ab/a/z", "/z/a/z", "/z/b/z", "/z/z/z", "/z_/z_/z", "/a/z/z", "/ab/z/z"}
	for _, first := range []string{"/a", "/ab", "/abz", "/A", "/z", "/z_"} {
		for _, second := range []string{"", "/", "/a", "/b", "/bz", "/z", "/z_"} {
			paths = append(paths, first+second)
		}
	}
	var queries []string
	for _, p := range []string{"", "p=", "p=a", "p=5%25", "p=5%", "p=z", "p=z_", "p=z/"} {
		queries = append(queries, p, p+"&q=a")
	}
	for _, host := range []string{"a.example", "z.example", "z_.example", "other.test"} {
		for _, path := range paths {
			for _, query := range queries {
				urls = append(urls, rewrite.URL{Host: host, Path: path, RawQuery: query})
			}
		}
	}
	return urls
}

// lintSource returns a random prefix or template.
func lintSource(r *rand.Rand) rewrite.Action {
	pick := func(list ...string) string { return list[r.IntN(len(list))] }
	switch prefix := pick("/a", "/ab", "/a/", "/a/b"); r.IntN(10) {
	case 0:
		return rewrite.TrimPathPrefix(prefix)
	case 1:
		return rewrite.TrimPathText(prefix)
	case 2:
		return rewrite.RewritePath(pick("(?i)^/a/(.*)", "^/a/(.*)", "^/(a)/?$", "^/(ab?)$", "^/(a|ab)/b$"), "/$1")
	case 3:
		return rewrite.RewritePath(pick("(?i)^/a/(.*)", "^/a/(.*)$", "^/(a|ab)/", "^/a(/|$)", "^/a(b.*?)$"), "/new?v=$1")
	}
	from := pick("/a", "/a", "/ab", "/{x}") + pick("", "", "/", "/{$}", "/b", "/{y}", "/{y...}")
	if r.IntN(5) == 0 {
		return rewrite.RewritePathTemplate(from, "/new/")
	}
	from = pick("", "a.example", "{h}.example") + from + pick("", "", "?p=a", "?p=", "?p=5%25", "?p={v}", "?p={v}", "?q=a&p=a", "?p={v}&q=a")
	to := "/new"
	if name := pick("{x}", "{y}", "{h}", "{v}", "{v}"); strings.Contains(from, name) {
		to = pick("/new/"+name, name+".internal/new")
	}
	return rewrite.RewriteURL(from, to)
}

func TestLintOrderAgainstBruteForce(t *testing.T) {
	r, world := testseed.Rand(t, 51, 1), lintWorld()
	var sources []rewrite.Action
	var matched [][]bool // by source and URL
	for range 250 {
		source := rewrite.Last(lintSource(r))
		p := rewrite.MustCompile(rulesOf(source, rewrite.SetScheme("https")), anyHost)
		matches := make([]bool, len(world))
		for i, u := range world {
			_, err := p.Apply(rewrite.AfterLocation, &u, nil)
			matches[i] = err != nil || u.Scheme == "" // the second rule runs only after a miss
		}
		sources, matched = append(sources, source), append(matched, matches)
	}
	covers := func(earlier, later int) bool {
		for i := range world {
			if matched[later][i] && !matched[earlier][i] {
				return false
			}
		}
		return true
	}

	dead := 0
	for range 3000 {
		list := r.Perm(len(sources))[:2+r.IntN(10)]
		var rules []rewrite.Action
		var want, got []int
		for i, source := range list {
			rules = append(rules, sources[source])
			if slices.ContainsFunc(list[:i], func(earlier int) bool { return covers(earlier, source) }) {
				want = append(want, i)
			}
		}
		for _, finding := range rewrite.MustCompile(rulesOf(rules...), anyHost).Lint() {
			got = append(got, finding.Index)
		}
		if !slices.Equal(got, want) {
			t.Fatalf("Lint reports the rules %v, want %v, of %v", got, want, rules)
		}
		dead += len(want)
	}
	if dead < 1000 {
		t.Errorf("only %d rules were dead", dead)
	}
}

func TestLintOrderAcrossOtherRules(t *testing.T) {
	earlier := rewrite.Last(rewrite.RewriteURL("old.example/index.php?page=news", "/news"))
	later := rewrite.Last(rewrite.RewriteURL("old.example/index.php?id=5&page=news", "/news/5"))
	for _, c := range []struct {
		between rewrite.Action
		dead    bool
	}{
		{rewrite.DeleteQuery("page"), true},
		{rewrite.KeepQuery("page", "id"), true},
		{rewrite.SetQuery("id", "5"), true},
		{rewrite.RenameQuery("page", "was"), true},
		{rewrite.SetPort("8080"), true},
		{rewrite.SetScheme("https"), true},
		{rewrite.Last(rewrite.ReplaceHostSuffix("test", "example")), true},
		{rewrite.SetQuery("page", "news"), false},
		{rewrite.DefaultQuery("page", "news"), false},
		{rewrite.RenameQuery("was", "page"), false},
		{rewrite.ReplaceHostSuffix("test", "example"), false},
		{rewrite.TrimPathPrefix("/en"), false},
	} {
		if found := program(earlier, c.between, later).Lint(); (found != nil) != c.dead {
			t.Errorf("with %v between the rules: %v", c.between, found)
		}
	}
}

func TestLintNamesTheEndOfAPath(t *testing.T) {
	for _, c := range []struct {
		earlier rewrite.Action
		named   bool
	}{
		{rewrite.RewriteURL("go.example/", "www.example/"), true},
		{rewrite.RewriteURL("/docs/?p={id}", "/posts/{id}"), true},
		{rewrite.RewritePathTemplate("/docs/", "/manual"), true},
		{rewrite.RewritePathTemplate("/", "/home"), true},
		{rewrite.ReplacePathPrefix("/docs/", "/manual"), true},
		{rewrite.RewriteURL("go.example/{rest...}", "www.example/{rest}"), false},
		{rewrite.TrimPathPrefix("/docs"), false},
		{rewrite.SetPath("/"), false},
	} {
		found := program(rewrite.Last(c.earlier), rewrite.RewriteURL("go.example/docs/start?p=1", "/welcome")).Lint()
		if len(found) != 1 || strings.Contains(found.Error(), "{$}") != c.named {
			t.Errorf("after %v: %v", c.earlier, found)
		}
	}
}

// longLists have rules that differ in only one place.
var longLists = map[string]func(i string) rewrite.Action{
	"paths":            func(i string) rewrite.Action { return rewrite.RewritePathTemplate("/old/"+i, "/new") },
	"deep paths":       func(i string) rewrite.Action { return rewrite.TrimPathPrefix(strings.Repeat("/a", 40) + "/" + i) },
	"expressions":      formatted(`^/item-N/(\d+)$`, "/new/$1"),
	"in any case":      formatted(`(?i)^/page-N/?$`, "/new"),
	"text prefixes":    func(i string) rewrite.Action { return rewrite.TrimPathText("/old-" + i + "-") },
	"hosts":            func(i string) rewrite.Action { return rewrite.RewriteURL("shop"+i+".example/", "/new") },
	"values":           func(i string) rewrite.Action { return rewrite.RewriteURL("/index.php?page=news&id="+i, "/new") },
	"hosts and values": func(i string) rewrite.Action { return rewrite.RewriteURL("old.example/{page}?id="+i, "/new") },
}

func TestLintFindsADeadRuleInALongList(t *testing.T) {
	const n = 2000
	for name, action := range longLists {
		list := lastList(n, action)
		found := program(append(list, list[n-1])...).Lint()
		if len(found) != 1 || found[0].Index != n || !strings.Contains(found.Error(), fmt.Sprintf("of rule %d matches first", n-1)) {
			t.Errorf("%s: %.300v", name, found)
		}
	}
}

func TestLintWork(t *testing.T) {
	c := cost.NewCounter(t)
	for name, action := range longLists {
		c.Linear(name, 300, func(n int) func() {
			p := program(lastList(n, action)...)
			return func() { p.Lint() }
		})
	}
}

func BenchmarkLint(b *testing.B) {
	for name, action := range longLists {
		for _, n := range []int{10_000, 100_000} {
			b.Run(fmt.Sprint(name, "/", n), func(b *testing.B) {
				p := program(lastList(n, action)...)
				for b.Loop() {
					p.Lint()
				}
			})
		}
	}
}

// Each early expression takes long to match all but the last of the 16 paths of a later one.
func TestWorkOfComparingRulesHasATotal(t *testing.T) {
	var list []rewrite.Action
	for i := range 100 {
		list = append(list, rewrite.Last(rewrite.RewritePath(fmt.Sprint(strings.Repeat(".*", 40), `\b\B|/[a-o]$|\b\B`, i), "/")))
	}
	for i := range 300 {
		list = append(list, rewrite.Last(rewrite.RewritePath(fmt.Sprint("^/a{60}", i, "/[a-p]$"), "/")))
	}
	p := program(list...)
	cost.NewCounter(t).AtMost("Lint", cost.Work{Statements: 1e9, Bytes: 50e6}, func() { p.Lint() })
}

func TestAlternativesThatBeginAlikeLeaveWorkForLaterRules(t *testing.T) {
	var list []rewrite.Action
	for i := range 500 {
		list = append(list, rewrite.Last(rewrite.RewritePath(fmt.Sprintf("^/q%d/[0-9]+$|^/s/[0-9]+", i/60)+strings.Repeat("/ab", i%60), "/")))
	}
	list = append(list, rewrite.Last(rewrite.RewritePath("^/users/(.*)", "/")), rewrite.Last(rewrite.RewritePath("^/users/[0-9]+/x", "/")))
	assert.ErrorContains(t, program(list...).Lint(), "of rule 500 matches first")
}

// The group that $0 adds to an expression must not hide that it matches every path.
func TestLintKnowsTheEndOfAHookThatInsertsTheMatch(t *testing.T) {
	p := program(rewrite.Last(rewrite.RewritePath("^/", "/a$0")), rewrite.SetPath("/b"))
	assert.ErrorContains(t, p.Lint(), "rule 0 ends the hook for every path")
}

// Several checks look at this expression, and parsing it allocates more often than all else.
func TestLintParsesAnExpressionOnce(t *testing.T) {
	expr := "20" + strings.Repeat("(?:a|b.)", 100)
	p := program(rewrite.ReplacePathRegex(expr, "{a}"))
	once := testing.AllocsPerRun(1, func() { _, _ = syntax.Parse(expr, syntax.Perl) })
	assert.Less(t, testing.AllocsPerRun(1, func() { p.Lint() }), 2*once)
}

// Each search reads the sample to its end, and then matches only one character of it.
func TestWorkOfLookingInsideEscapesHasATotal(t *testing.T) {
	p := program(rewrite.ReplacePathRegex("0"+strings.Repeat("x", 400)+`\b\B|x(?:`+strings.Repeat(".*", 200)+"y)?", "a"))
	cost.NewCounter(t).AtMost("Lint", cost.Work{Statements: 1e8, Bytes: 2e6}, func() { p.Lint() })
}

// Each parameter of the first rule could take a segment of the second.
func TestWorkOfFollowingParametersHasATotal(t *testing.T) {
	var parameters strings.Builder
	for i := range 3000 {
		fmt.Fprintf(&parameters, "/{p%d}", i)
	}
	p := program(
		rewrite.Last(rewrite.RewritePathTemplate(parameters.String(), "/")),
		rewrite.Last(rewrite.RewriteURL("a.example"+strings.Repeat("/a", 15_000), "/")),
	)
	cost.NewCounter(t).AtMost("Lint", cost.Work{Statements: 1e8, Bytes: 2e6}, func() { p.Lint() })
}

func TestWorkOfManyReferencesToAGroup(t *testing.T) {
	rules := []rewrite.Rule{{Action: rewrite.RewritePath("/(?P<a>.)"+strings.Repeat("(.)", 1000), "/"+strings.Repeat("$a", 5000))}}
	cost.NewCounter(t).AtMost("Validate", cost.Work{Statements: 1e7, Bytes: 3e6}, func() { _ = rewrite.Validate(rules, nil) })
}
