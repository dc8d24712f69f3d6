package conformance

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/gateway-api/conformance/tests"
	"sigs.k8s.io/gateway-api/conformance/utils/suite"
	"sigs.k8s.io/gateway-api/pkg/consts"
)

var update = flag.Bool("update", false, "rewrite the list of tests in README.md")

// TestREADME checks that README.md lists the tests that TestConformance has to pass.
func TestREADME(t *testing.T) {
	const fence = "```text\n"
	page, err := os.ReadFile("README.md")
	require.NoError(t, err)
	introduction, _, _ := strings.Cut(string(page), fence)
	want := introduction + fence + listTests() + "```\n"
	if *update {
		require.NoError(t, os.WriteFile("README.md", []byte(want), 0o644))
		return
	}
	require.Equal(t, want, string(page), "run go test -update")
}

func listTests() string {
	groups := map[string][]string{}
	others := 0
	for _, test := range tests.ConformanceTests {
		if profile.CoreFeatures.Union(profile.ExtendedFeatures).HasAll(test.Features...) {
			groups[heading(test)] = append(groups[heading(test)], test.ShortName)
		} else {
			others++
		}
	}

	text := fmt.Sprintf("Gateway API %s, profile %s\n", consts.BundleVersion, profile.Name)
	for _, heading := range slices.Sorted(maps.Keys(groups)) {
		names := slices.Sorted(slices.Values(groups[heading]))
		text += fmt.Sprintf("\n%s (%d):\n", heading, len(names))
		for pair := range slices.Chunk(names, 2) {
			text += "  " + strings.Join(pair, ", ") + "\n"
		}
	}
	return text + fmt.Sprintf("\nNot run, outside of the profile (%d): meshes, and gRPC, TCP, TLS and UDP routes\n", others)
}

func heading(test suite.ConformanceTest) string {
	switch {
	case profile.CoreFeatures.HasAll(test.Features...):
		return "Core, passed"
	case supported.HasAll(test.Features...):
		return "Extended, passed"
	}
	missing := sets.List(sets.New(test.Features...).Difference(supported))
	return fmt.Sprintf("Not run, %s is unsupported", missing[0])
}
