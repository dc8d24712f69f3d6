package main

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

// RESULTS.md and the figures in the README and the manual come from raw.txt.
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
	reportFailover(&report)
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
	factor := func(name, title, dividend, divisor string) float64 {
		c := row(name, title)
		x, ok := ratio(c.series(dividend), c.series(divisor))
		if !ok {
			t.Fatalf("raw.txt does not compare %s with %s in %s, %s", dividend, divisor, name, title)
		}
		return x
	}
	// span returns the range of the library's time divided by a peer's, over some rows.
	span := func(name, ours, peer string, titles ...string) string {
		var factors []float64
		for _, title := range titles {
			factors = append(factors, factor(name, title, ours, peer))
		}
		low, high := fmt.Sprintf("%.1f", slices.Min(factors)), fmt.Sprintf("%.1f", slices.Max(factors))
		return strings.Join(slices.Compact([]string{low, high}), " to ")
	}
	ofServeMux := []string{"parameters, flat", "parameters, groups"}
	ofAll := append([]string{"parameters, ranges", "parameters, extensions", "parameters, verbs"}, ofServeMux...)
	duration := func(c *scenario, impl string) string { return c.cell(impl, impl) }
	longList, compiling := row("ExpressionLists", "hit, 10000"), row("CompileExpressions", "10000")
	small, large := row("Build", "many-hosts, 1000"), row("Build", "many-hosts, 100000")
	const readme, routes = "README.md", "docs/routes.md"
	for _, claim := range []struct {
		page, about string // about is a word that tells the paragraph
		figures     []string
	}{
		{readme, "regexp", []string{
			duration(longList, "readdress"), duration(longList, "regexp"), duration(compiling, "readdress"), duration(compiling, "regexp"),
		}},
		{readme, "`http.StripPrefix` is", []string{span("Mount", "readdress", "StripPrefix", "curl", "browser") + " times [as fast as `Mount`]"}},
		{readme, "`NewSingleHostReverseProxy`", []string{span("Load", "readdress", "standard", "64") + " times the CPU time"}},
		{readme, "transport and buffers", []string{"ratio is " + span("Load", "readdress", "standard-tuned", "64") + "."}},
		{readme, "`http.ServeMux` is", []string{span("Serve", "readdress-http", "ServeMux", ofServeMux...) + " times as fast as `routehttp`"}},
		{readme, "echo framework", []string{span("Serve", "readdress-http", "echo", ofAll...) + " times as fast."}},
		{readme, "`Clean`", []string{
			duration(row("Rewriting", "S1-trim-prefix"), "readdress-clean"), duration(row("Rewriting", "S15-trim-japanese"), "readdress-clean"),
		}},
		{routes, "RESULTS.md", []string{duration(small, "readdress"), duration(large, "readdress")}},
	} {
		hasFigures := func(paragraph string) bool {
			isMissing := func(figure string) bool { return !strings.Contains(paragraph, " "+figure) }
			return strings.Contains(paragraph, claim.about) && !slices.ContainsFunc(claim.figures, isMissing)
		}
		if !slices.ContainsFunc(strings.Split(file("../../../"+claim.page), "\n"), hasFigures) {
			t.Errorf("the paragraph of %s about %s should have the figures %q", claim.page, claim.about, claim.figures)
		}
	}
}
