// Package testsize chooses how much a slow test tries. It is for tests.
package testsize

import (
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
)

// Slow tests make much garbage in a small heap, so they and the programs that they start
// collect it less often. Benchmarks keep the default.
func init() {
	isBench := func(arg string) bool { return strings.HasPrefix(arg, "-test.bench") }
	if os.Getenv("GOGC") == "" && !slices.ContainsFunc(os.Args, isBench) {
		debug.SetGCPercent(400)
		os.Setenv("GOGC", "400")
	}
}

// Exhaustive reports whether READDRESS_EXHAUSTIVE=1 asks for the full sizes.
func Exhaustive() bool { return os.Getenv("READDRESS_EXHAUSTIVE") == "1" }

// Of returns the size for a test that is not about concurrency. The usual size must still
// find the faults that the test exists for. It calls SkipRace.
func Of[T any](t testing.TB, usual, exhaustive T) T {
	t.Helper()
	SkipRace(t)
	if Exhaustive() {
		return exhaustive
	}
	return usual
}

// SkipRace skips a slow test that is not about concurrency under the race detector, which
// would find nothing in ten times as long.
func SkipRace(t testing.TB) {
	t.Helper()
	if Race() {
		t.Skip("-race: this test is slow and shares nothing between goroutines")
	}
}

// Race reports whether the race detector is on.
func Race() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
}
