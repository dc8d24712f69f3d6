package rewrite_test

// How the cost of Compile, Clean and Apply grows.

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/rewrite"
)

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
