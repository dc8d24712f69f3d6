package snippet_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/route/ingress/internal/snippet"
)

func TestRemaindersAgreeWithRegexp(t *testing.T) {
	rng := testseed.Rand(t, 1, 2)
	join := func(pieces ...string) (text string) {
		for range 1 + rng.IntN(4) {
			text += pieces[rng.IntN(len(pieces))]
		}
		return text
	}
	for range 3000 {
		expr := join("a", "/b", ".*?", "(a|/)+", "(b?)*", "[^/]{1,2}", "$", "^", "(?i:A)", "|", "(/|$)")
		text, rest := join("a", "b", "/"), join("a", "b", "/", "")
		matches := func(expr string) bool { return regexp.MustCompile("^(?:" + expr + ")").MatchString(text + rest) }
		list, ok := snippet.Remainders(expr, text, false)
		require.True(t, ok, expr)
		require.Equal(t, matches(expr), slices.ContainsFunc(list, func(r string) bool { return matches(text + "(?:" + r + ")") }), "%s on %s %s: %q", expr, text, rest, list)
	}
}

func TestRemaindersGiveUp(t *testing.T) {
	for _, expr := range []string{"(", `a\b`, "(a?){900}b"} {
		_, ok := snippet.Remainders(expr, strings.Repeat("a", 50), false)
		require.False(t, ok, expr)
	}
}
