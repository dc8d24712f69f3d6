package rewrite_test

import (
	"errors"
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

// A parameter that is not text is one fault, whatever it is for.
func TestNoTextIsOneFault(t *testing.T) {
	const bad = "\xff"
	for _, a := range []rewrite.Action{
		rewrite.SetHost(bad), rewrite.SetHostname(bad), rewrite.SetPort(bad), rewrite.ReplaceHostSuffix(bad, "b.example"),
		rewrite.ReplaceHostSuffix("a.example", bad), rewrite.SetPath(bad), rewrite.AddPathPrefix(bad), rewrite.TrimPathPrefix(bad),
		rewrite.TrimPathText(bad), rewrite.ReplacePathPrefix(bad, "/a"), rewrite.ReplacePathPrefix("/a", bad), rewrite.ReplacePathText(bad, "/a"),
		rewrite.RewritePath(bad, "/a"), rewrite.RewritePath("^/a", bad), rewrite.ReplacePathRegex(bad, "/a"), rewrite.AddQuery(bad, ""),
		rewrite.AddQuery("a", bad), rewrite.SetQuery(bad, ""), rewrite.DeleteQuery(bad), rewrite.KeepQuery(bad), rewrite.RenameQuery(bad, "a"),
		rewrite.SetScheme(bad),
	} {
		_, err := rewrite.Compile([]rewrite.Rule{{Action: a}}, nil)
		var faults rewrite.RuleErrors
		if !errors.As(err, &faults) || len(faults) != 1 {
			t.Errorf("%v: %v", a, err)
		}
	}
}
