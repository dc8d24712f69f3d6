package testseed_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
)

// A recorder keeps what a test would print.
type recorder struct {
	testing.TB
	lines []string
}

func (r *recorder) Log(args ...any) { r.lines = append(r.lines, fmt.Sprintln(args...)) }

func (r *recorder) Fatalf(format string, args ...any) { r.Log(fmt.Sprintf(format, args...)) }

func TestSeedsAreTheUsualOnesWithoutTheVariable(t *testing.T) {
	t.Setenv("READDRESS_SEED", "")
	assert.Equal(t, rand.New(rand.NewPCG(1, 2)).Uint64(), testseed.Rand(t, 1, 2).Uint64())
}

func TestRunsShareNoSeeds(t *testing.T) {
	seen := map[uint64]bool{}
	for n := range 20 {
		t.Setenv("READDRESS_SEED", fmt.Sprint(n))
		for usual := range uint64(1000) {
			seen[testseed.Of(t, usual)] = true
		}
	}
	assert.Len(t, seen, 20*1000)
}

func TestCommandIsLoggedOnce(t *testing.T) {
	t.Setenv("READDRESS_SEED", "7")
	t.Run("part", func(t *testing.T) {
		r := &recorder{TB: t}
		assert.Equal(t, testseed.Of(r, 1), testseed.Of(r, 1))
		require.Len(t, r.lines, 1)
		assert.Regexp(t, `READDRESS_SEED=7 (\S+ )*go -C internal/test/testseed test -run '\^TestCommandIsLoggedOnce\$'`, r.lines[0])
	})
}

func TestVariableMustBeANumber(t *testing.T) {
	t.Setenv("READDRESS_SEED", "new")
	r := &recorder{TB: t}
	testseed.Of(r, 1)
	assert.Contains(t, r.lines[0], `READDRESS_SEED is "new": set it to a whole number`)
}

func TestEither(t *testing.T) {
	for seed, want := range map[string]string{"": "usual", "0": "usual", "7": "other"} {
		t.Setenv("READDRESS_SEED", seed)
		assert.Equal(t, want, testseed.Either(t, "usual", "other"), seed)
	}
}
