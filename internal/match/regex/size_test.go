package regex

import (
	"math"
	"math/rand/v2"
	"regexp/syntax"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
)

// randomRepeats returns an expression with repeats that are nested up to a depth.
func randomRepeats(r *rand.Rand, depth int) string {
	oneOf := func(choices ...string) string { return choices[r.IntN(len(choices))] }
	if depth == 0 {
		return oneOf("", "a", "abc", ".", "[ab]", `[^\s\S]`, "^", `\b`)
	}
	body := randomRepeats(r, r.IntN(depth))
	if r.IntN(3) == 0 {
		body += oneOf("", "|") + randomRepeats(r, r.IntN(depth))
	}
	repeat := oneOf("", "?", "*", "+", "{0}", "{1}", "{3}", "{0,}", "{1,}", "{3,}", "{0,1}", "{0,5}", "{1,2}", "{2,5}")
	return oneOf("(", "(?:", "(?:") + body + ")" + repeat + oneOf("", "", "?")
}

func TestTheLowerBoundNeverExceedsTheInstructions(t *testing.T) {
	r := testseed.Rand(t, 5, 6)
	for range 20_000 {
		text := randomRepeats(r, 4)
		e, fault := Parse(text)
		require.Nil(t, fault, text)
		program, err := syntax.Compile(e.tree.Simplify())
		require.NoError(t, err, text)
		require.Equal(t, len(program.Inst), e.Instructions(), text)
		require.LessOrEqual(t, leastInstructions(e.tree), len(program.Inst)-2, text) // without Fail and Match
	}
}

func TestSamplesAreThoseOfTheExpandedExpression(t *testing.T) {
	r := testseed.Rand(t, 7, 8)
	for range 5000 {
		e, fault := Parse(randomRepeats(r, 4))
		require.Nil(t, fault)
		expanded := Expr{tree: e.tree.Simplify()}
		require.Equal(t, expanded.Samples(), e.Samples(), e.text)
	}
}

func TestAnOversizedExpressionIsNotExpanded(t *testing.T) {
	for _, piece := range []string{
		"a{0,999}", "a{999}", "a{999,}", "(?:){0,999}", "(?:){999}", "(?:a{0}){999}", `[^\s\S]{0,999}`, "(a{0,30}){0,30}", "(?:a{0,999}){0,}",
	} {
		e, fault := Parse(strings.Repeat(piece, 4096/len(piece)))
		require.Nil(t, fault, piece)
		var err error
		allocations := testing.AllocsPerRun(1, func() { _, err = new(Pricer).Price(e, 0) })
		assert.ErrorContains(t, err, "instructions or more: at most 4096", piece)
		assert.Less(t, allocations, 50.0, piece)
		assert.Less(t, testing.AllocsPerRun(1, func() { e.Samples() }), 50.0, piece)
	}
}

func TestTheLimitOnInstructionsIsExact(t *testing.T) {
	e, fault := Parse(strings.Repeat("a{0,999}", 10))
	require.Nil(t, fault)
	priceWithin := func(instructions int) error {
		pricer := Pricer{Instructions: instructions}
		_, err := pricer.Price(e, 1)
		return err
	}
	assert.NoError(t, priceWithin(math.MaxInt))
	assert.NoError(t, priceWithin(19983))
	assert.ErrorContains(t, priceWithin(19982), "compiles to 19983 instructions: at most 19982")
}
