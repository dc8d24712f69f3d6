package rewriteyaml_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite/redirect"
	"github.com/readdress/readdress/rewrite/rewriteyaml"
)

// longMapping returns a mapping in braces with about n keys, some of them odd, and perhaps a merge among them.
func longMapping(r *rand.Rand, n, depth int) string {
	var members []string
	for i := range n {
		value := []string{"v", fmt.Sprint(r.IntN(1000)), "null", "''"}[r.IntN(4)]
		members = append(members, fmt.Sprintf("k%d: %s", i+depth*n/2, value))
	}
	for _, odd := range []string{"'<<': quoted", "7: number", "1.5: fraction", "K1: capital"} {
		if r.IntN(3) == 0 && (depth == 0 || odd[0] == 'K') {
			members = append(members, odd)
		}
	}
	if r.IntN(2) == 0 && depth < 2 && !strings.Contains(strings.Join(members, ""), "'<<'") {
		members = append(members, "<<: ["+longMapping(r, n, depth+1)+", {k0: merged, z: merged}]")
	}
	r.Shuffle(len(members), func(i, j int) { members[i], members[j] = members[j], members[i] })
	return "{" + strings.Join(members, ", ") + "}"
}

// A lowerKey makes one key of k1 and K1.
type lowerKey string

func (k *lowerKey) UnmarshalText(text []byte) error {
	*k = lowerKey(strings.ToLower(string(text)))
	return nil
}

// A keyCount has the number of keys that the node of a mapping shows.
type keyCount int

func (c *keyCount) UnmarshalYAML(n *yaml.Node) error {
	*c = keyCount(len(n.Content) / 2)
	return nil
}

// A mapByFunction reads a map through the function of package yaml.
type mapByFunction map[string]string

func (m *mapByFunction) UnmarshalYAML(unmarshal func(any) error) error {
	return unmarshal((*map[string]string)(m))
}

// A mapAndCount reads a mapping twice.
type mapAndCount struct {
	Map   map[string]string
	Count keyCount
}

func (m *mapAndCount) UnmarshalYAML(unmarshal func(any) error) error {
	_ = unmarshal(&m.Map) // the comparison shows any failure
	return unmarshal(&m.Count)
}

type withInlineMap struct {
	K0     string
	Others map[string]any `yaml:",inline"`
}

// requireResultOfYAML decodes text into two results of target, with package yaml and with Unmarshal.
func requireResultOfYAML[T any](t *testing.T, text string, target func() T) {
	want, got := target(), target()
	require.NoError(t, yaml.Unmarshal([]byte(text), &want))
	require.NoError(t, rewriteyaml.Unmarshal([]byte(text), &got))
	require.Equal(t, want, got, text)
}

func zeroOf[T any]() (zero T) { return zero }

func TestLongMappingsGiveTheResultOfPackageYAML(t *testing.T) {
	r := testseed.Rand(t, 7, 8)
	for range 60 {
		text := longMapping(r, []int{127, 128, 129, 255, 256, 300}[r.IntN(6)], 0)
		requireResultOfYAML(t, text, zeroOf[any])
		requireResultOfYAML(t, text, zeroOf[map[any]*string])
		requireResultOfYAML(t, text, zeroOf[map[string]string])
		requireResultOfYAML(t, text, func() map[string]string { return map[string]string{"k1": "default", "k2": "default", "y": "default"} })
		requireResultOfYAML(t, text, zeroOf[mapByFunction])
		requireResultOfYAML(t, text, zeroOf[withInlineMap])
		requireResultOfYAML(t, text, zeroOf[keyCount])
		requireResultOfYAML(t, "[&a "+text+", *a]", zeroOf[[]map[string]any])
		if !strings.Contains(text, "<<:") { // the checker has always resolved merges for these two
			requireResultOfYAML(t, text, zeroOf[map[lowerKey]string])
			requireResultOfYAML(t, text, zeroOf[mapAndCount])
		}
	}
}

func numberedLines(n int, format string) string {
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, format, i)
	}
	return b.String()
}

func TestWorkOfLongMappings(t *testing.T) {
	c := cost.NewCounter(t)
	linear := func(name string, file func(n int) string, target func() any) {
		c.Linear(name, 300, func(n int) func() {
			data := []byte(file(n))
			return func() { assert.NoError(t, rewriteyaml.Unmarshal(data, target())) }
		})
	}
	linear("nested merges", func(n int) string { return numberedLines(n, "{k%d: v, <<: ") + "{}" + strings.Repeat("}", n) },
		func() any { return new(map[string]string) })
	linear("headers", func(n int) string { return "headers:\n" + numberedLines(n, "  X-%d: v\n") }, func() any { return new(redirect.Rule) })
}

// The work of package yaml is not counted, so this looks at what that package is given.
func TestPackageYAMLGetsALongMappingInParts(t *testing.T) {
	for text, want := range map[string]int{numberedLines(128, "k%d: v\n"): 128, numberedLines(129, "k%d: v\n"): 1} {
		assert.Equal(t, want, rewriteyaml.KeysForPackageYAML(text))
	}
}

func TestAnErrorListsAHundredFaults(t *testing.T) {
	err := rewriteyaml.Unmarshal([]byte(numberedLines(1000, "k%d: many\n")), new(map[string]int))
	lines := strings.Split(err.Error(), "\n")
	require.Len(t, lines, 101)
	assert.Contains(t, lines[99], "line 100: ")
	assert.Equal(t, "and 900 more", lines[100])
}

func BenchmarkLongMapping(b *testing.B) {
	file := []byte(numberedLines(30_000, "/old/page-%[1]d: /new/%[1]d\n"))
	b.SetBytes(int64(len(file)))
	for b.Loop() {
		require.NoError(b, rewriteyaml.Unmarshal(file, new(map[string]string)))
	}
}
