package rewriteyaml_test

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/rewrite/rewriteyaml"
)

// allocated returns how many bytes f allocates.
func allocated(f func()) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc
}

func TestAliasesThatRepeatTooMuchAreRefusedInLittleMemory(t *testing.T) {
	nested := "extra:\n- &a0 [x, x]\n"
	for i := range 100 {
		nested += fmt.Sprintf("- &a%d [*a%d, *a%[2]d]\n", i+1, i)
	}
	for name, text := range map[string]string{
		"a long text":  "rules:\n- action: {setPath: &p /" + strings.Repeat("a", 100_000) + "}\n" + strings.Repeat("- action: {setPath: *p}\n", 1000),
		"a long list":  "entries:\n- rules: &r\n" + strings.Repeat("  - action: {setPath: /a}\n", 1000) + strings.Repeat("- rules: *r\n", 1000),
		"a merge":      "entries:\n- &e {path: /" + strings.Repeat("a", 100_000) + "}\n" + strings.Repeat("- <<: *e\n", 1000),
		"many objects": "entries:\n- &e {backends: [" + strings.Repeat("{}, ", 300) + "]}\n" + strings.Repeat("- *e\n", 300),
		"nesting":      nested,
	} {
		var err error
		bytes := allocated(func() { err = rewriteyaml.Unmarshal([]byte(text), defaults()) })
		assert.ErrorContains(t, err, "repeat far more than the file has", name)
		assert.Less(t, bytes, uint64(5<<20), name)
	}
}

func TestAnAliasInsideItsAnchorIsRefused(t *testing.T) {
	for _, text := range []string{"extra: &a [*a]", "&a {<<: *a}"} {
		assert.ErrorContains(t, rewriteyaml.Unmarshal([]byte(text), defaults()), "line 1: the alias *a is inside its own anchor")
	}
}

func TestManyServicesMayShareOneList(t *testing.T) {
	text := "services:\n- hosts: &hosts\n"
	for i := range 500 {
		text += fmt.Sprintf("  - payment-gateway-%03d.checkout-production.svc.cluster.local\n", i)
	}
	text += strings.Repeat("- hosts: *hosts\n", 299)
	got := defaults()
	require.NoError(t, rewriteyaml.Unmarshal([]byte(text), got))
	require.Len(t, got.Services, 300)
	assert.Len(t, got.Services[299].Hosts, 500)
	assert.ErrorContains(t, yaml.Unmarshal([]byte(text), defaults()), "excessive aliasing")
}

func TestManyRoutesMayShareTheirRules(t *testing.T) {
	text := "- rules: &r\n" + strings.Repeat("  - action: {deleteQuery: token}\n", 20) + strings.Repeat("- rules: *r\n", 999)
	var got []struct {
		Rules []struct{ Action map[string]string }
	}
	require.NoError(t, rewriteyaml.Unmarshal([]byte(text), &got))
	assert.Len(t, got[999].Rules, 20)
}

// Package yaml would report each pair of them.
func TestRepeatedKeysTakeLinearMemory(t *testing.T) {
	for _, form := range []string{"labels: {%s}", "extra: {%s}", "redirects: [headers: {%s}]", "mesh: {other: {%s}}"} {
		cost := func(keys int) uint64 {
			text := fmt.Sprintf(form, strings.Repeat("a: b, [c]: d, ", keys))
			return allocated(func() { assert.ErrorContains(t, rewriteyaml.Unmarshal([]byte(text), defaults()), "repeats") })
		}
		assert.Less(t, cost(2000), 6*cost(500), form)
	}
}

func BenchmarkUnmarshal(b *testing.B) {
	for _, file := range []struct{ name, key, item string }{
		{"rules", "rules", "{hook: Forward, action: {setQuery: [v, '2']}}"},
		{"routes", "routes", "{pattern: {host: shop.example, path: /api}, when: {methods: [GET]}, value: [{name: a, weight: 9}]}"},
	} {
		data := []byte(file.key + ":\n" + strings.Repeat("- "+file.item+"\n", 1000))
		for _, reader := range []struct {
			name      string
			unmarshal func([]byte, any) error
		}{{"rewriteyaml", rewriteyaml.Unmarshal}, {"yaml.v3", yaml.Unmarshal}} {
			b.Run(file.name+"/"+reader.name, func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					require.NoError(b, reader.unmarshal(data, new(settings)))
				}
			})
		}
	}
}

// A file of 2 KB that stays just within the limit.
func BenchmarkAliasesWithinTheLimit(b *testing.B) {
	data := []byte("entries:\n- &e {backends: [" + strings.Repeat("{}, ", 250) + "]}\n" + strings.Repeat("- *e\n", 250))
	b.ReportAllocs()
	for b.Loop() {
		require.NoError(b, rewriteyaml.Unmarshal(data, new(settings)))
	}
}
