// What Compile, Clean and Apply cost, and how that grows. The scenarios run with a reused Scratch,
// a default Scratch and none, and every iteration includes the reset of the URL. bench/rewriting
// compares them with hand-written code.

package rewrite_test

import (
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/rewrite"
)

// A scenario is one rewrite of one URL.
type scenario struct {
	name    string
	in      rewrite.URL
	actions []rewrite.Action
}

// twentyPairs has user as its last pair but one, so that a reader from the
// left reads nearly all of it.
const twentyPairs = "id=881203&locale=en-GB&page=3&per_page=50&sort=created&order=desc&filter=active" +
	"&region=eu-west-1&tenant=acme&theme=dark&utm_source=newsletter&utm_medium=email" +
	"&utm_campaign=spring-sale&ref=homepage-banner&variant=checkout-b&since=2026-01-31T00:00:00Z" +
	"&format=json&fields=id,name,total,currency,status,created,updated&user=bob" +
	"&trace=0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331"

var scenarios = []scenario{
	{"S1-trim-prefix", usual, actions(rewrite.TrimPathPrefix("/api"))},
	{"S2-add-prefix", usual, actions(rewrite.AddPathPrefix("/v2"))},
	{"S3-set-path", usual, actions(rewrite.SetPath("/status/health"))},
	{"S4-set-host", usual, actions(rewrite.SetHost("backend.internal"))},
	{"S5-host-from-path", withPath("/backend.example.com/v1/users"), actions(rewrite.HostFromPathPrefix())},
	{"S6-add-pair", usual, actions(rewrite.AddQuery("debug", "1"))},
	{"S7-delete-key", usual, actions(rewrite.DeleteQuery("user"))},
	{"S8-rename-key", usual, actions(rewrite.RenameQuery("user", "uid"))},
	{"S9-keep-key", usual, actions(rewrite.KeepQuery("user"))},
	{"S10-regex-idiom", usual, actions(rewrite.RewritePath(`^/api/(.*)$`, "/$1"))},
	{"S11-chain-of-five", usual, fiveActions},
	{"S12-twenty-pairs", withQuery(twentyPairs), actions(rewrite.DeleteQuery("user"))},
	{"S13-absent-key", usual, actions(rewrite.DeleteQuery("token"))},
	{"S14-trim-escaped", withPath("/api/v1/users/12345%2Forders"), actions(rewrite.TrimPathPrefix("/api"))},
	{"H1-keep-one", hostileKeep(1024), actions(rewrite.KeepQuery("user"))},
	{"H2-delete-repeated", hostileDelete(2048), actions(rewrite.DeleteQuery("a"))},
}

// hostileKeep has n distinct pairs of eight bytes, the last of them named user.
func hostileKeep(n int) rewrite.URL {
	var b strings.Builder
	for i := range n - 1 {
		fmt.Fprintf(&b, "k%04d=1&", i)
	}
	return withQuery(b.String() + "user=1")
}

// hostileDelete has n pairs named a and one that is not.
func hostileDelete(n int) rewrite.URL {
	return withQuery(strings.Repeat("a=1&", n) + "b=2")
}

// runClean cleans and then applies list.
func runClean(list []rewrite.Action, in rewrite.URL) cost.Setup {
	return func() func(int) {
		var input rewrite.Input
		p, u, s := program(list...), new(rewrite.URL), new(rewrite.Scratch)
		if len(list) == 0 {
			p = nil
		}
		return func(n int) {
			for range n {
				*u = in
				s.Reuse()
				input.Clean(u, s)
				if p != nil {
					p.Apply(rewrite.AfterLocation, u, s)
				}
			}
		}
	}
}

func bench(b *testing.B, name string, f cost.Setup) {
	b.Run(name, func(b *testing.B) {
		loop := f()
		b.ReportAllocs()
		b.ResetTimer()
		loop(b.N)
	})
}

func BenchmarkApply(b *testing.B) {
	for _, c := range scenarios {
		bench(b, c.name+"/reuse", runReuse(c.actions, c.in))
		bench(b, c.name+"/default", runDefault(c.actions, c.in))
		bench(b, c.name+"/nil", runNil(c.actions, c.in))
	}
}

func BenchmarkClean(b *testing.B) {
	bench(b, "clean-url", runClean(nil, usual))
	bench(b, "clean-url+S11", runClean(fiveActions, usual))
}

func runFind(pattern, path string) cost.Setup {
	return func() func(int) {
		re := regexp.MustCompile(pattern)
		return func(n int) {
			for range n {
				re.FindStringSubmatchIndex(path)
			}
		}
	}
}

func BenchmarkRegexp(b *testing.B) {
	list := actions(rewrite.RewritePath(unrecognised, unrecognisedTemplate))
	bench(b, "find", runFind(unrecognised, usual.Path))
	bench(b, "reuse", runReuse(list, usual))
	bench(b, "default", runDefault(list, usual))
	bench(b, "nil", runNil(list, usual))
}

// A chain is a family of programs of different length with the same outcome.
type chain struct {
	name  string
	build func(n int) []rewrite.Action
	sizes []int // each is compared with the first
}

var chains = []chain{
	{"set-add-strip", func(n int) []rewrite.Action {
		if n == 1 {
			return actions(rewrite.SetPath("/v2/orders"))
		}
		return addStrip(n, rewrite.SetPath("/orders"), rewrite.AddPathPrefix("/v2"))
	}, []int{1, 4, 16, 64}},
	{"add-strip", func(n int) []rewrite.Action {
		if n == 1 {
			return actions(rewrite.AddPathPrefix("/v2/shop"))
		}
		return addStrip(n, rewrite.AddPathPrefix("/shop"), rewrite.AddPathPrefix("/v2"))
	}, []int{1, 4, 16, 64}},
	{"query", queryChain, []int{4, 16, 64}},
}

// addStrip returns first and then pairs of actions that cancel each other, n
// actions in all.
func addStrip(n int, first ...rewrite.Action) []rewrite.Action {
	list := first
	for len(list) < n {
		list = append(list, rewrite.AddPathPrefix("/stage"+strconv.Itoa(len(list))), rewrite.StripPathSegments(1))
	}
	return list
}

// queryChain returns four actions that each change the usual query, and then
// renames and deletions of names that it does not have.
func queryChain(n int) []rewrite.Action {
	list := actions(
		rewrite.RenameQuery("user", "uid"),
		rewrite.DeleteQuery("lang"),
		rewrite.AddQuery("via", "edge"),
		rewrite.SetQuery("debug", "1"),
	)
	for i := 0; len(list) < n; i++ {
		name := absentName(i)
		if i%2 == 0 {
			list = append(list, rewrite.RenameQuery(name, name+"x"))
		} else {
			list = append(list, rewrite.DeleteQuery(name))
		}
	}
	return list
}

// absentName returns one of many names that the usual query does not have;
// every letter begins some of them.
func absentName(i int) string {
	return string(rune('a'+i%26)) + "_absent" + strconv.Itoa(i)
}

// absentNames deletes n such names.
func absentNames(n int) rewrite.Action {
	names := make([]string, n)
	for i := range names {
		names[i] = absentName(i)
	}
	return rewrite.DeleteQuery(names...)
}

func BenchmarkChain(b *testing.B) {
	for _, c := range chains {
		for _, n := range c.sizes {
			bench(b, fmt.Sprintf("%s/%d", c.name, n), runReuse(c.build(n), usual))
		}
	}
	for _, n := range []int{1, 1000} {
		bench(b, fmt.Sprintf("absent-names/%d", n), runReuse(actions(absentNames(n)), usual))
	}
}

// The lengths of a chain can be compared only if they do the same job.
func TestChainsHaveOneOutcomeAtEveryLength(t *testing.T) {
	for _, c := range chains {
		t.Run(c.name, func(t *testing.T) {
			want := applied(t, program(c.build(c.sizes[0])...), usual)
			for _, n := range c.sizes[1:] {
				if list := c.build(n); len(list) != n {
					t.Errorf("%d actions, want %d", len(list), n)
				} else if got := applied(t, program(list...), usual); got != want {
					t.Errorf("%d actions: got %v, want %v", n, got, want)
				}
			}
		})
	}
}

// BenchmarkRatio compares a rewrite by a regular expression with the search of package regexp, and
// long chains of actions with short ones that have the same effect.
func BenchmarkRatio(b *testing.B) {
	regex := actions(rewrite.RewritePath(unrecognised, unrecognisedTemplate))
	if got, want := applied(b, program(regex...), usual).Path, "/u/12345/orders"; got != want {
		b.Fatalf("path %s, want %s", got, want)
	}
	cost.Ratio(b, "unrecognised regex", runFind(unrecognised, usual.Path), runReuse(regex, usual))

	for _, c := range chains {
		first := c.sizes[0]
		for _, n := range c.sizes[1:] {
			cost.Ratio(b, fmt.Sprintf("%s/%d to %d", c.name, n, first), runReuse(c.build(first), usual), runReuse(c.build(n), usual))
		}
	}
}

// The work for a request is linear in the URL and hardly depends on the number
// of actions or names.
func TestApplyWork(t *testing.T) {
	c := cost.NewCounter(t)
	c.Growth("a path template and its inverse", 1000, 10_000, 12, func(n int) func() {
		path, list := "/"+strings.Repeat("a-", n)+strings.Repeat("/b", n), actions(rewrite.RewritePathTemplate("/{x}/{r...}", "/{r}/{x}-a"))
		return func() {
			upstream, v := inverseAfter(path, "", list)
			v.Location(upstream)
		}
	})
	for _, chain := range chains {
		c.Growth(chain.name, chain.sizes[0], slices.Max(chain.sizes), 2, func(n int) func() {
			return applying(usual, chain.build(n)...)
		})
	}
	c.Growth("absent names", 1, 1_000, 1.5, func(n int) func() { return applying(usual, absentNames(n)) })
	c.Growth("names that do not decode", 200, 20_000, 3, func(n int) func() {
		return applying(withQuery(strings.Repeat("%zab&", 200)), rewrite.DeleteQuery(numberedTexts(n, "%z")...))
	})
	c.Growth("names that collide", testsize.Of(t, 30, 100), testsize.Of(t, 300, 1_000), 3, func(n int) func() {
		names, _ := collidingNames(n + 1)
		return applying(withQuery(strings.Repeat(names[n]+"&", 50)), rewrite.DeleteQuery(names[:n]...))
	})
	c.Linear("pairs to keep", 200, func(n int) func() { return applying(hostileKeep(n), rewrite.KeepQuery("user")) })
	c.Linear("pairs to delete", 200, func(n int) func() { return applying(hostileDelete(n), rewrite.DeleteQuery("a")) })

	for _, unit := range []string{"a", "a.", ":1", "/", "/a", "&", "=", "user&", "%%", "/.", "#", " ", "\xff"} {
		c.Linear("URL of "+url.PathEscape(unit), testsize.Of(t, 1_000, 5_000), func(n int) func() {
			programs, text := everyProgram(), strings.Repeat(unit, n)
			return func() {
				for _, in := range []rewrite.URL{withPath("/" + text), withQuery("=" + text), {Host: text, Path: "/"}} {
					new(rewrite.Input).Clean(&in, nil)
					for _, p := range programs { // even if Clean refused it
						u := in
						p.Apply(rewrite.AfterLocation, &u, nil)
					}
				}
			}
		})
	}
}

// compileBudget is enough to compile or refuse input that reaches a limit.
var compileBudget = cost.Work{Statements: 500e6, Bytes: 256 * mebibyte}

// Compile is linear in its input, or else stops at a limit.
func TestCompileWork(t *testing.T) {
	c := cost.NewCounter(t)
	compileEach := func(text string) func() {
		return func() {
			for _, a := range constructed(text) {
				compileOne(t, a)
			}
		}
	}
	for _, unit := range parameterUnits {
		c.Linear("parameter of "+url.PathEscape(unit), testsize.Of(t, 1_500, 6_500)/len(unit), func(n int) func() {
			return compileEach(strings.Repeat(unit, n))
		})
	}
	c.Linear("parameter of distinct runes", 1_000, func(n int) func() { return compileEach(distinctRunes(n)) })

	name := func(i int) string { return fmt.Sprint("a", i) }
	for title, action := range map[string]func(i int) rewrite.Action{
		"set query":        func(i int) rewrite.Action { return rewrite.SetQuery(name(i), "v") },
		"chain of renames": func(i int) rewrite.Action { return rewrite.RenameQuery(name(i), name(i+1)) },
		"cycle of renames": func(i int) rewrite.Action { return rewrite.RenameQuery(name(i%7), name((i+3)%7)) },
		"drop query":       func(int) rewrite.Action { return rewrite.DropQuery() },
		"add prefix":       func(int) rewrite.Action { return rewrite.AddPathPrefix("/") },
		"set host":         func(int) rewrite.Action { return rewrite.SetHost("x.com") },
	} {
		c.Linear(title, testsize.Of(t, 400, 2_000), func(n int) func() {
			list := actions(rewrite.AddQuery(name(0), strings.Repeat("v", 3*n)))
			for i := range n {
				list = append(list, action(i))
			}
			return func() { program(list...) }
		})
	}

	for title, list := range tooComplexLists() {
		c.AtMost(title, compileBudget, func() { rewrite.Compile(rulesOf(list...), nil) })
	}
}

func TestLimitVectorsWork(t *testing.T) {
	c := cost.NewCounter(t)
	for _, v := range readVectors(t, "security").Vectors {
		if v.Kind == "limit" {
			c.AtMost(v.Name, compileBudget, func() { v.run(t) })
		}
	}
}
