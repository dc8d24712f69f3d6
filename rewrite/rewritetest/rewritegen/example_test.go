package rewritegen_test

import (
	"fmt"
	"net/url"

	"github.com/leanovate/gopter"
	"github.com/leanovate/gopter/prop"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
	"github.com/readdress/readdress/rewrite/rewritetest/rewritegen"
)

// A property of your own rules: no parameter named token is left. In a test, add
// the property to a gopter.Properties and call TestingRun.
func ExampleCleanURLFor() {
	rules := []rewrite.Rule{{Action: rewrite.TrimPathPrefix("/shop")}, {Action: rewrite.DeleteQuery("token")}}
	program := rewrite.MustCompile(rules, nil)
	// URLs are generated from rules, and have to contain a token even if yours are wrong.
	inputs := append([]rewrite.Rule{{Action: rewrite.DeleteQuery("token")}}, rules...)
	property := prop.ForAll(func(in rewrite.URL) (bool, error) {
		out := in
		result, err := program.Apply(rewrite.AfterLocation, &out, nil)
		query, _ := url.ParseQuery(out.RawQuery) // as a Go backend reads it
		return err != nil || !query.Has("token"), rewritetest.Check(program, rewrite.AfterLocation, in, out, result, err)
	}, rewritegen.CleanURLFor(inputs))

	outcome := property.Check(gopter.DefaultTestParametersWithSeed(1))
	fmt.Println(outcome.Status, outcome.Succeeded)
	// Output: PASSED 100
}
