package conventions_test

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/repo"
)

// fixedSeeds has the test files that may make a generator themselves, besides Examples and benchmarks.
var fixedSeeds = []string{
	"bench/rewriting/lists_test.go", "bench/routing/conditions_test.go", "bench/routing/expressions_test.go", // they are benchmarks
	"internal/test/testseed/testseed_test.go", // it compares the two ways
	"route/ingress/analysis/generate_test.go", // a fuzz target chooses the seed, and other callers ask package testseed
	"route/ingress/analysis/programs_test.go", // likewise
}

func TestGeneratedTestsTakeTheirSeedFromOnePlace(t *testing.T) {
	ownGenerator := regexp.MustCompile(`rand\.New(PCG|Source)\(|gopter\.DefaultTestParameters(\(|WithSeed\(\d)|gopter\.NewProperties\(nil`)
	repo.Enter(t)
	err := fs.WalkDir(os.DirFS("."), ".", func(name string, _ fs.DirEntry, err error) error {
		base := path.Base(name)
		isExempt := strings.HasPrefix(base, "example_") || base == "bench_test.go" || slices.Contains(fixedSeeds, name)
		if strings.HasSuffix(base, "_test.go") && !isExempt {
			beforeExamples, _, _ := strings.Cut(repo.Read(t, name), "\nfunc Example")
			assert.Empty(t, ownGenerator.FindString(beforeExamples), "%s: use internal/test/testseed", name)
		}
		return err
	})
	require.NoError(t, err)
}
