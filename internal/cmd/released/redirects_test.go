package main

import (
	"encoding/json"
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
)

// The files have every key of a redirect.Rule in 5415fd1, and the answers are those of that release.
func TestStoredRedirects(t *testing.T) {
	answers := map[string]redirect.Answer{
		"http://shop.example/cart?a=1":      {Rule: 0, Status: 308, Location: "https://shop.example/cart?a=1"},
		"http://shop.example/.well-known/x": {Rule: 5, Status: 301, Location: "/"},
		"https://de.old.example/docs/a":     {Rule: 1, Status: 301, Location: "https://de.new.example/manual/a"},
		"https://shop.example/sale?a=1":     {Rule: 2, Status: 302, Location: "/offers#summer"},
		"https://shop.example/gone/kept":    {Rule: 3},
		"https://shop.example/gone/x":       {Rule: 4, Status: 410},
	}
	for file, unmarshal := range map[string]func([]byte, any) error{"redirects.json": json.Unmarshal, "redirects.yaml": yaml.Unmarshal} {
		data, err := os.ReadFile("testdata/" + file)
		require.NoError(t, err)
		var rules []redirect.Rule
		require.NoError(t, unmarshal(data, &rules), file)
		list, err := redirect.Compile(rules, nil)
		require.NoError(t, err, file)
		for target, want := range answers {
			u, err := rewrite.Parse(target)
			require.NoError(t, err)
			got, err := list.Find(u)
			require.NoError(t, err)
			assert.Equal(t, want, got, "%s: %s", file, target)
		}
	}
}
