// Package testseed gives generated tests their random numbers. It is for tests.
//
// Each test has a fixed seed, so that its result depends on the code alone. READDRESS_SEED, which is
// a whole number, changes all of them at once. A test has to pass with any value.
package testseed

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
)

const variable = "READDRESS_SEED"

// Rand returns a generator for the seeds of a test. They have the meaning of those of [rand.NewPCG]
// unless READDRESS_SEED is set.
func Rand(t testing.TB, seed1, seed2 uint64) *rand.Rand {
	t.Helper()
	return rand.New(rand.NewPCG(Of(t, seed1), seed2))
}

// Of returns the seed that takes the place of the usual one. If t fails, it shows the command that repeats it.
// A benchmark keeps the usual seed, so that its results can be compared.
func Of(t testing.TB, usual uint64) uint64 {
	t.Helper()
	if _, isBenchmark := t.(*testing.B); isBenchmark {
		return usual
	}
	text := cmp.Or(os.Getenv(variable), "0")
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		t.Fatalf("%s is %q: set it to a whole number, such as 7", variable, text)
	}
	announce(t)
	// Many tests count their seeds up from 0, and would share most of them if n were simply added.
	const stride = 0x9E3779B97F4A7C15
	return usual + n*stride
}

// Either returns usual if the seeds are the usual ones, and otherwise other. It lets a test hold the
// code to what its own inputs are known to reach, and other inputs to a bound that holds for all.
func Either[T any](t testing.TB, usual, other T) T {
	t.Helper()
	if Of(t, 0) == 0 {
		return usual
	}
	return other
}

// announced has the running tests that have logged their command.
var announced sync.Map

// announce logs the command at once, because a panic would not get as far as a later check of t.Failed.
func announce(t testing.TB) {
	t.Helper()
	_, isKnown := announced.LoadOrStore(t, true)
	if isKnown {
		return
	}
	t.Cleanup(func() { announced.Delete(t) })
	t.Log("to repeat this test, at the top of the repository:", command(t.Name()))
}

// command returns a command for the top of the repository. It runs the whole test, whose subtests may share a generator.
func command(name string) string {
	isSetting := func(pair string) bool { return strings.HasPrefix(pair, "READDRESS_") && !strings.HasSuffix(pair, "=") }
	words := slices.DeleteFunc(os.Environ(), func(pair string) bool { return !isSetting(pair) })
	slices.Sort(words)
	test, _, _ := strings.Cut(name, "/")
	words = append(words, fmt.Sprintf("go -C %s test -run '^%s$'", packageFolder(), test))
	if testing.Short() {
		words = append(words, "-short")
	}
	return strings.Join(append(words, buildFlags()...), " ")
}

func buildFlags() (flags []string) {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return nil
	}
	for _, s := range info.Settings {
		if s.Key == "-race" || s.Key == "-tags" {
			flags = append(flags, s.Key+"="+s.Value)
		}
	}
	return flags
}

// startFolder is that of the package, even if a test changes the working directory.
var startFolder, _ = os.Getwd()

// packageFolder returns startFolder relative to the top of the repository, if it finds that.
func packageFolder() string {
	for top := startFolder; top != filepath.Dir(top); top = filepath.Dir(top) {
		_, err := os.Stat(filepath.Join(top, "internal", "test", "testseed"))
		if err == nil {
			folder, _ := filepath.Rel(top, startFolder)
			return filepath.ToSlash(folder)
		}
	}
	return startFolder
}
