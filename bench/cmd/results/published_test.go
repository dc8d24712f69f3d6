package main

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

// RESULTS.md and the figures in the README and the guide come from the one run in raw.txt.
func TestPublishedFigures(t *testing.T) {
	file := func(name string) string {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	r, err := read([]byte(file("../../plots/raw.txt")))
	if err != nil {
		t.Fatal(err)
	}
	var report bytes.Buffer
	r.report(&report)
	if report.String() != file("../../RESULTS.md") {
		t.Error("RESULTS.md is out of date: go -C bench run ./cmd/results -from plots/raw.txt")
	}

	row := func(name, title string) *scenario {
		for _, f := range r.funcs {
			for _, c := range f.cases {
				if f.name == name && c.title() == title {
					return c
				}
			}
		}
		t.Fatalf("raw.txt has no row %s in %s", title, name)
		return nil
	}
	factor := func(name, title, peer, ours string) float64 {
		c := row(name, title)
		x, ok := ratio(c.series(peer), c.series(ours))
		if !ok {
			t.Fatalf("raw.txt does not compare %s with %s in %s, %s", peer, ours, name, title)
		}
		return x
	}
	var lookups []float64
	for _, shape := range []string{"many-hosts", "one-host", "exact"} {
		lookups = append(lookups, factor("Lookup", shape+", 1000", "ServeMux", "readdress"))
	}
	duration := func(c *scenario, impl string) string { return c.cell(impl, impl) }
	longList, compiling := row("ExpressionLists", "mixed-hit, 10000"), row("CompileExpressions", "10000")
	readme := file("../../../README.md")
	for _, claim := range []string{
		fmt.Sprintf(" %s, where a loop over package regexp takes %s", duration(longList, "readdress"), duration(longList, "regexp")),
		fmt.Sprintf(" %.0f times as fast as that loop", factor("ExpressionLists", "mixed-hit, 100", "regexp", "readdress")),
		fmt.Sprintf(" takes %s instead of %s", duration(compiling, "readdress"), duration(compiling, "regexp")),
		fmt.Sprintf(" %.0f times as fast as in Caddy", factor("Rewriting", "S1-trim-prefix", "caddy", "readdress-request")),
		fmt.Sprintf(" %.0f to %.0f times as fast as in `http.ServeMux`", slices.Min(lookups), slices.Max(lookups)),
		fmt.Sprintf(" %.0f times as fast as in grpc-go", factor("Pick", "16", "grpc-wrr", "readdress")),
		fmt.Sprintf(" %.1f times as long as `http.StripPrefix`", factor("Rewriting", "S1-trim-prefix", "readdress-http", "StripPrefix")),
	} {
		if !strings.Contains(readme, claim) {
			t.Errorf("the README should say %q", claim)
		}
	}
	small, large := row("Build", "many-hosts, 1000"), row("Build", "many-hosts, 100000")
	claim := fmt.Sprintf(" %s for 1,000 routes and %s for 100,000", duration(small, "readdress"), duration(large, "readdress"))
	if !strings.Contains(file("../../../docs/embedding.md"), claim) {
		t.Errorf("the guide should say %q", claim)
	}
}
