package regex

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/cost"
)

func TestAlternatives(t *testing.T) {
	alternativesOf := func(expr string) (samples []string) {
		e, fault := Parse(expr)
		require.Nil(t, fault)
		for _, a := range e.Alternatives() {
			assert.Regexp(t, "^"+a.Expr+"$", a.Sample)
			samples = append(samples, a.Sample)
		}
		return samples
	}
	for expr, want := range map[string]string{
		`/(admin|metrics).*`: "/admin /admina /metrics /metricsa",
		`/v(1|2)/(ab|cd)$`:   "/v1/ab /v1/cd /v2/ab /v2/cd",
		`/(api/)?admin`:      "/admin /api/admin",
		`/(x/)*[^/]+`:        "/a /0 /x/a /x/0",
		`/A(?i)B[cd]{1,2}`:   "/Abc /Abd /Abcc /Abdd",
		`/a|/b[^\s\S]`:       "/a",
		`/(ab|cd)\s*`:        "/ab /cd",
		`/ab|/cd\s+`:         "/ab",
	} {
		assert.Equal(t, strings.Fields(want), alternativesOf(expr), expr)
	}
	many := alternativesOf(strings.Repeat("(ab|cd)", 50) + "(x|yz)")
	assert.Len(t, many, mostCombined)
	assert.Contains(t, strings.Join(many, " "), "yz")
}

func TestAlternativesKeepWhatAClassMatchesInPaths(t *testing.T) {
	for expr, want := range map[string]string{
		`[^/]`:           `[^/]`,
		`(/[^/.]+)*`:     `(/[^\./]+)*`,
		`(?i)[^/k]+`:     `[^/Kk]+`,
		`\pL+`:           `[A-Za-z]+`,
		`[^é]+`:          `[\x00-\x7f]+`,
		`[^/\x7f]+`:      `[^/\x7f-\x{10fffe}]+`,
		`([à-ü]|ab|cd)*`: `([^\x00-\x{10FFFF}]|ab|cd)*`,
	} {
		e, fault := Parse(expr)
		require.Nil(t, fault)
		got := e.Alternatives()[0].Expr
		assert.Equal(t, want, got)
		written, printed := regexp.MustCompile("^"+expr+"$"), regexp.MustCompile("^"+got+"$")
		for _, c := range pathRunes {
			for _, text := range []string{string(c), "/" + string(c)} {
				assert.Equal(t, written.MatchString(text), printed.MatchString(text), "%s on %s", expr, text)
			}
		}
	}
}

func TestAlternativesOfALargeClassTakeLittleWork(t *testing.T) {
	// The sizes choose the class.
	cost.NewCounter(t).Growth("[^/] beside [a-z0-9]", 0, 1, 2, func(n int) func() {
		e, fault := Parse("/tool" + strings.Repeat("(/"+[]string{"[a-z0-9]", "[^/]"}[n]+"+)*", 10))
		require.Nil(t, fault)
		return func() { e.Alternatives() }
	})
}
