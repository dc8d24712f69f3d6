package rewritetest_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

func fuzzRules(f *testing.F) {
	rules := []rewrite.Rule{{Action: rewrite.TrimPathPrefix("/shop")}, {Action: rewrite.AddPathPrefix("/public")}}
	program, r := rewrite.MustCompile(rules, nil), rand.New(rand.NewPCG(1, 2))
	for range 20 {
		u := rewritetest.CleanURLFor(r, rules)
		f.Add(string(u.AppendTarget(nil)))
	}
	f.Fuzz(func(t *testing.T, target string) {
		in, err := rewrite.ParseTarget("https", "shop.example", target)
		if err != nil || new(rewrite.Input).Clean(&in, nil) != nil {
			return // a proxy responds with 400
		}
		out := in
		result, err := program.Apply(rewrite.AfterLocation, &out, nil)
		if err := rewritetest.Check(program, rewrite.AfterLocation, in, out, result, err); err != nil {
			t.Fatal(err)
		}
		if err == nil && !strings.HasPrefix(out.Path, "/public/") { // your own requirement
			t.Fatalf("%v became %v", in, out)
		}
	})
}

// A fuzz target for your own rules. Copy fuzzRules as FuzzRules, and run
// "go test -fuzz FuzzRules".
func Example_fuzz() {
	_ = fuzzRules // only go test can call it
}
