package rewrite_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

func ExampleValidate() {
	fmt.Println(rewrite.Validate([]rewrite.Rule{{Action: rewrite.SetScheme("ftp")}}, nil))
	// Output: rewrite: rule 0: SetScheme: scheme: "ftp": write http or https, in lower case
}

func ExampleValidateMappings() {
	fmt.Println(rewrite.ValidateMappings([]rewrite.Mapping{{From: "~^/(.*)", To: "/app/$1"}}, nil))
	// Output: <nil>
}

func TestValidateAgreesWithCompile(t *testing.T) {
	testsize.SkipRace(t)
	agree := func(rules []rewrite.Rule) error {
		_, want := rewrite.Compile(rules, nil)
		if got := rewrite.Validate(rules, nil); fmt.Sprint(got) != fmt.Sprint(want) {
			t.Fatalf("%d rules: Validate returns %v, and Compile %v", len(rules), got, want)
		}
		return want
	}
	r := testseed.Rand(t, 1, 2)
	for range 500 {
		agree(rewritetest.Rules(r, r.IntN(12)))
	}
	// Each of these is valid, and too much when it is repeated.
	long := strings.Repeat(" ", 60_000)
	for _, a := range []rewrite.Action{rewrite.AddPathPrefix("/" + long), rewrite.AddQuery(long, long), rewrite.RewritePath("a+", "/b")} {
		for n := 1; agree(slices.Repeat([]rewrite.Rule{{Action: a}}, n)) == nil; n *= 2 {
			if n > 100 {
				t.Fatalf("%v never reaches a limit", a.Op())
			}
		}
	}
}
