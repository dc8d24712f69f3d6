package rewritetest_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

func benchmarkRules(b *testing.B) {
	rules := []rewrite.Rule{{Action: rewrite.TrimPathPrefix("/shop")}, {Action: rewrite.DeleteQuery("token")}}
	program, r := rewrite.MustCompile(rules, nil), rand.New(rand.NewPCG(1, 2))
	var urls [1024]rewrite.URL
	for i := range urls {
		urls[i] = rewritetest.CleanURLFor(r, rules)
	}
	var scratch rewrite.Scratch
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		u := urls[i%len(urls)]
		program.Apply(rewrite.AfterLocation, &u, &scratch) // rejections are measured too
		scratch.Reuse()
	}
}

// A benchmark for your own rules. Copy benchmarkRules as BenchmarkRules, and run
// "go test -bench Rules".
func Example_benchmark() {
	fmt.Println(testing.Benchmark(benchmarkRules))
}
