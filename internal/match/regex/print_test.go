package regex

import (
	"regexp/syntax"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testseed"
)

func TestHeavyTextOfIsThatOfPackageSyntax(t *testing.T) {
	pieces := strings.Fields(`. [^/] [^k] [^kK] [^a-z] [^sSſ] [^é] [^éÉ] [^-] [^!-\-] [^]^] [^\x7f] [^\x00] \W \S \PL
		[\s\S] [^\s\S] [-a] [\[-] \[-- \[\\-\\- a k (?i:a) (?i:[^s]) (?i) | a* (.+)`)
	check := func(text string) {
		e, fault := Parse(text)
		require.Nil(t, fault, text)
		for _, re := range []*syntax.Regexp{e.tree, withoutQuery(e.tree)} {
			require.Equal(t, re.String(), textOf(re), text)
		}
	}
	samples, r := optin.Sample(t, 60), testseed.Rand(t, 3, 4)
	for _, piece := range pieces {
		check("(?i:a)" + piece + "(?i:b)") // one flag spans a class only if that has all cases of its letters
	}
	for range samples {
		text := ""
		for range 4 {
			text += pieces[r.IntN(len(pieces))]
		}
		check(text)
	}
}

func TestWorkOfInURL(t *testing.T) {
	e, fault := Parse(`(?i)^/old/([^/]+)/(\W*)(.*)$`)
	require.Nil(t, fault)
	cost.NewCounter(t).AtMost("wide classes", cost.Work{Statements: 50_000, Bytes: 100_000}, func() { e.InURL(0) })
}

func BenchmarkTextOf(b *testing.B) {
	e, fault := Parse(`^/old/(.*)$`)
	require.Nil(b, fault)
	re := withoutQuery(e.tree)
	cost.Ratio(b, "to Regexp.String", cost.Repeat(func() { _ = re.String() }), cost.Repeat(func() { textOf(re) }))
}
