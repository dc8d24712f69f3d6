// Package optin keeps slow kinds of test out of a plain go test. Each group of them runs if its
// environment variable is 1, and has a step in .ci/run.
package optin

import (
	"os"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/testsize"
)

// A Group is a kind of test that runs only on request.
type Group struct {
	word       string // is part of each test's name, so that -run can select the group
	variable   string
	step       string // of .ci/run
	exhaustive bool   // whether READDRESS_EXHAUSTIVE=1 requests the group too
}

var (
	// Heavy is the tests that compute or wait for over a second. See also [Sample].
	Heavy = Group{word: "Heavy", variable: "READDRESS_HEAVY", step: "heavy", exhaustive: true}

	// Work is the tests that count statements, for which they build their package again.
	Work = Group{word: "Work", variable: "READDRESS_COUNT", step: "counts", exhaustive: true}

	// Live is the tests that start somebody else's program, such as nginx or zsh.
	Live = Group{word: "Live", variable: "READDRESS_LIVE", step: "live"}

	// Linked is the tests that build a program other than that of their own package.
	Linked = Group{word: "Linked", variable: "READDRESS_LINK", step: "linked"}

	// Apps is the tests that put a real application, such as Fossil, behind a proxy.
	Apps = Group{word: "Apps", variable: "READDRESS_APPS", step: "apps"}
)

// Require skips the test unless its group is requested.
func (g Group) Require(t testing.TB) {
	t.Helper()
	if !g.requestedFor(t) {
		t.Skipf("set %s=1, or run .ci/run %s", g.variable, g.step)
	}
}

// Sample is for a test of [Heavy] that is worth running in part. Of n inputs, it returns how many
// to try: all if the group is requested, and otherwise a fifth, rounded up.
func Sample[N int | uint64](t testing.TB, n N) N {
	t.Helper()
	if Heavy.requestedFor(t) {
		return n
	}
	return (n + 4) / 5
}

// requestedFor fails a test that no step would run. A step selects tests by the word of its group,
// and requests that group alone, so a test cannot be in two.
func (g Group) requestedFor(t testing.TB) bool {
	t.Helper()
	name, _, _ := strings.Cut(t.Name(), "/")
	if !strings.HasPrefix(name, "Test") || !strings.Contains(name, g.word) {
		t.Fatalf("the step %s of .ci/run would miss %s: it runs the tests with %q in their name", g.step, name, g.word)
	}
	for _, other := range []Group{Heavy, Work, Live, Linked, Apps} {
		if other != g && strings.Contains(name, other.word) {
			t.Fatalf("%s is named for the steps %s and %s of .ci/run: put it into one group", name, g.step, other.step)
		}
	}
	return os.Getenv(g.variable) == "1" || g.exhaustive && testsize.Exhaustive()
}
