package regex

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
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
	} {
		assert.Equal(t, strings.Fields(want), alternativesOf(expr), expr)
	}
	many := alternativesOf(strings.Repeat("(ab|cd)", 50) + "(x|yz)")
	assert.Len(t, many, mostCombined)
	assert.Contains(t, strings.Join(many, " "), "yz")
}
