package rewriting

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"github.com/readdress/readdress/bench/internal/measure"
	"github.com/readdress/readdress/rewrite"
)

// A listShape is a way to write a list of old addresses, with a Go map that does the least
// that gives the same results.
type listShape struct {
	name   string
	action func(old, to string) rewrite.Action

	// What a request has before and after the old address, and its result before and after the new one.
	before, after, keptAfter string
}

var listShapes = []listShape{
	{name: "paths", action: rewrite.RewritePathTemplate},
	{name: "prefixes", action: rewrite.ReplacePathPrefix, after: "/page/2", keptAfter: "/page/2"},
	{name: "expressions", after: "/", action: func(old, to string) rewrite.Action { return rewrite.RewritePath("^"+old+"/?$", to) }},
	{name: "languages", before: "/en", action: func(old, to string) rewrite.Action { return rewrite.RewriteURL("/{lang}"+old, "/{lang}"+to) }},
}

// oldAddress returns an address in the style of a blog.
func oldAddress(i int) string {
	return fmt.Sprintf("/blog/%d/%02d/%s-post", 2005+i%20, 1+i%12, strconv.FormatInt(int64(i)*7919, 36))
}

func (s listShape) byProgram(tb testing.TB, targets map[string]string, order []string) func(path string) string {
	rules := make([]rewrite.Rule, len(order))
	for i, old := range order {
		rules[i].Action = rewrite.Last(s.action(old, targets[old]))
	}
	p, err := rewrite.Compile(rules, nil)
	if err != nil {
		tb.Fatal(err)
	}
	scratch := new(rewrite.Scratch)
	return func(path string) string {
		scratch.Reuse()
		u := rewrite.URL{Path: path}
		p.Apply(rewrite.AfterLocation, &u, scratch)
		return u.Path
	}
}

// byMap tries the path and then ever shorter prefixes. It knows nothing of escapes or order.
func (s listShape) byMap(_ testing.TB, targets map[string]string, _ []string) func(path string) string {
	return func(path string) string {
		start := 0
		if s.before != "" {
			start = 1 + strings.IndexByte(path[1:], '/')
		}
		for end := len(path); end > start; end = strings.LastIndexByte(path[:end], '/') {
			to, ok := targets[path[start:end]]
			switch {
			case ok && s.keptAfter == "":
				return path[:start] + to
			case ok:
				return to + path[end:]
			}
		}
		return path
	}
}

// loop asks for the given number of different addresses among n, and checks the results first.
func (s listShape) loop(tb testing.TB, by string, n, different int) measure.Loop {
	targets, order := make(map[string]string, n), make([]string, n)
	for i := range order {
		order[i] = oldAddress(i)
		targets[order[i]] = "/posts/" + strconv.Itoa(i)
	}
	build := s.byProgram
	if by == "map" {
		build = s.byMap
	}
	do, random, asked := build(tb, targets, order), rand.New(rand.NewPCG(1, 2)), make([]string, different)
	for i := range asked {
		old := order[random.IntN(n)]
		asked[i] = strings.Clone(s.before + old + s.after)
		if do(asked[i]) != s.before+targets[old]+s.keptAfter {
			tb.Fatalf("%s makes %s of %s", by, do(asked[i]), asked[i])
		}
	}
	return func(n int) {
		for i := range n {
			measure.Sink += len(do(asked[i&(different-1)]))
		}
	}
}

func TestLists(t *testing.T) {
	for _, s := range listShapes {
		s.loop(t, "readdress", 500, 64)
		s.loop(t, "map", 500, 64)
	}
}

func BenchmarkLists(b *testing.B) {
	for _, s := range listShapes {
		for _, different := range []int{16, 4096} {
			for _, n := range []int{10, 100_000} {
				for _, by := range []string{"readdress", "map"} {
					measure.Run(b, measure.Name("shape", s.name, "asked", strconv.Itoa(different), "rules", strconv.Itoa(n), "by", by),
						func(tb testing.TB) measure.Loop { return s.loop(tb, by, n, different) })
				}
			}
		}
	}
}
