//go:build !purego

package rewrite_test

// With the tag purego, Reuse discards its memory, so this promise is not made there.

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

// anyReplacement returns a ReplacePathRegex of up to three pieces. Many of them can match nothing at
// all, which the expressions of rewritetest rarely do.
func anyReplacement(r *rand.Rand) rewrite.Action {
	pieces := []string{`^`, `$`, `/`, `/?`, `/*`, `(.*)`, `(.*?)`, `a`, `(a|)`, `[a-z]*`, `([^/]+)`, `\b`, `(\.html)?`, `%2F`}
	var expr string
	for range 1 + r.IntN(3) {
		expr += pieces[r.IntN(len(pieces))]
	}
	replacements := []string{"", "/", "$0", ".html", "x?from=$0"}
	return rewrite.ReplacePathRegex(expr, replacements[r.IntN(len(replacements))])
}

// The generated URLs are too short for the exceptions that Scratch lists.
func TestNoProgramAllocatesWithAReusedScratch(t *testing.T) {
	r := testseed.Rand(t, 64, 1)
	for range 1_000 {
		rules := rewritetest.Rules(r, r.IntN(5))
		for range r.IntN(3) {
			rules = slices.Insert(rules, r.IntN(len(rules)+1), rewrite.Rule{Action: anyReplacement(r)})
		}
		p := rewrite.MustCompile(rules, anyHost)
		urls := make([]rewrite.URL, 1+r.IntN(4))
		for i := range urls {
			urls[i] = rewritetest.CleanURLFor(r, rules)
		}

		u, s := new(rewrite.URL), new(rewrite.Scratch)
		serve := func(times int) {
			for k := range times * len(urls) {
				s.Reuse()
				*u = urls[k%len(urls)]
				for _, hook := range [...]rewrite.Hook{rewrite.BeforeLocation, rewrite.AfterLocation, rewrite.Forward} {
					p.Apply(hook, u, s) // a refusal must not allocate either
				}
			}
		}
		wantAllocs(t, fmt.Sprint(rules, " on ", urls), 0, func() func(int) { return serve })
	}
}
