package rewritetest_test

import (
	"fmt"
	"log"
	"math/rand/v2"
	"net/url"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

// A property needs no gopter. This one says that no token reaches the backend, and Check tests the
// library's guarantees beside it. In a test, write t.Fatal in place of log.Fatal.
func Example_property() {
	rules := []rewrite.Rule{{Action: rewrite.TrimPathPrefix("/shop")}, {Action: rewrite.DeleteQuery("token")}}
	program := rewrite.MustCompile(rules, nil)

	// URLs are generated from rules, and have to contain a token even if yours are wrong.
	inputs := append([]rewrite.Rule{{Action: rewrite.DeleteQuery("token")}}, rules...)
	random := rand.New(rand.NewPCG(1, 2))
	for range 10_000 {
		in := rewritetest.CleanURLFor(random, inputs)
		out := in
		result, refusal := program.Apply(rewrite.AfterLocation, &out, nil)
		err := rewritetest.Check(program, rewrite.AfterLocation, in, out, result, refusal)
		if err != nil {
			log.Fatal(err)
		}
		query, _ := url.ParseQuery(out.RawQuery)
		if refusal == nil && query.Has("token") {
			log.Fatalf("%v became %v", in, out)
		}
	}
	fmt.Println("no token is left")
	// Output: no token is left
}
