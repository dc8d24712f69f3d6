// The bounds on what Compile takes and what a Program does, at their edges.

package rewrite_test

import (
	"fmt"
	"math"
	"regexp/syntax"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/rewrite"
)

func TestMaxLength(t *testing.T) {
	for given, want := range map[int]int{0: 2 << 20, -1: 2 << 20, math.MinInt: 2 << 20, 1: 1, math.MaxInt: math.MaxInt} {
		p := rewrite.MustCompile(nil, &rewrite.Options{MaxLength: given})
		if got := p.MaxLength(); got != want {
			t.Errorf("%d: %d, want %d", given, got, want)
		}
	}
}

// instructionCount is what the limits of regular expressions are about.
func instructionCount(t *testing.T, expr string) int {
	t.Helper()
	tree, err := syntax.Parse(expr, syntax.Perl)
	if err != nil {
		t.Fatal(err)
	}
	prog, err := syntax.Compile(tree.Simplify())
	if err != nil {
		t.Fatal(err)
	}
	return len(prog.Inst)
}

func TestRegexpLimits(t *testing.T) {
	class := func(n int) string { return "[" + strings.Repeat("a", n-2) + "]" } // n bytes, few instructions
	word := func(n int) string { return strings.Repeat("a", n-2) }              // n instructions
	if n := instructionCount(t, word(200)); n != 200 {
		t.Fatalf("%d instructions", n)
	}
	const repeats = "(?:abcd){1000}" // 4,000 instructions
	deep := strings.Repeat("(", 1001) + strings.Repeat(")", 1001)
	for _, tt := range []struct {
		expr   string
		limits rewrite.RegexpLimits
		says   string // empty: compiles
	}{
		{class(4096), rewrite.RegexpLimits{}, ""},
		{class(4097), rewrite.RegexpLimits{}, "at most 4096"},
		{class(4097), rewrite.RegexpLimits{PatternBytes: 4097}, ""},
		{class(9), rewrite.RegexpLimits{PatternBytes: 8}, "Options.Regexp.PatternBytes"},
		{class(4096), rewrite.RegexpLimits{PatternBytes: -1, Instructions: -1, Budget: -1}, ""},
		{repeats + word(96), rewrite.RegexpLimits{}, ""},
		{repeats + word(97), rewrite.RegexpLimits{}, "at most 4096"},
		{repeats + word(97), rewrite.RegexpLimits{Instructions: 4097}, ""},
		{word(201), rewrite.RegexpLimits{Instructions: 200}, "at most 200"},
		{word(9), rewrite.RegexpLimits{Instructions: 8}, "Options.Regexp.Instructions"},
		{"(/[^/]{1,255}){1,4}", rewrite.RegexpLimits{}, "multiply to at most 1,000"},
		{"(.*){1,1000}", rewrite.RegexpLimits{Instructions: 1000}, "smaller repeats"},
		{deep, rewrite.RegexpLimits{PatternBytes: 1 << 20, Instructions: 1 << 20}, "nests too deeply"},
		{"(?P<name>a)", rewrite.RegexpLimits{}, ""},
	} {
		rules := []rewrite.Rule{{Action: rewrite.RewritePath(tt.expr, "/")}, {Action: rewrite.ReplacePathRegex(tt.expr, "/")}}
		_, err := rewrite.Compile(rules, &rewrite.Options{Regexp: tt.limits})
		faults, _ := err.(rewrite.RuleErrors)
		want := []string{"0 RewritePath regex", "1 ReplacePathRegex regex"}
		if tt.says == "" {
			want = nil
		}
		if !slices.Equal(places(faults), want) || err != nil && !strings.Contains(err.Error(), tt.says) {
			t.Errorf("%.40s with %+v: %v, want %q", tt.expr, tt.limits, err, tt.says)
		}
	}
}

// A budget of instructions × (bytes of path + 1) × matches is always enough, and a tiny one never.
func TestRegexpBudget(t *testing.T) {
	const path = "/a-a-a"
	for _, tt := range []struct {
		action rewrite.Action
		cost   int // times instructions
		want   string
	}{
		{rewrite.RewritePath("(a)-(a)", "/b"), len(path) + 1, "/b"},
		{rewrite.RewritePath("(b)-(b)", "/b"), len(path) + 1, path},
		{rewrite.ReplacePathRegex("(a)", "b"), 3 * (len(path) + 1), "/b-b-b"},
		{rewrite.ReplacePathRegex("(b)", "b"), len(path) + 1, path},
	} {
		cost := tt.cost * instructionCount(t, tt.action.Args()[0])
		for budget, want := range map[int]error{cost: nil, 1: rewrite.ErrBudget} {
			p := rewrite.MustCompile([]rewrite.Rule{{Action: tt.action}}, &rewrite.Options{Regexp: rewrite.RegexpLimits{Budget: budget}})
			u, _, err := judge(t, p, rewrite.AfterLocation, rewrite.URL{Path: path})
			if err != want || err == nil && u.Path != tt.want || err != nil && u.Path != path {
				t.Errorf("%v with a budget of %d: %s, %v; want %s, %v", tt.action, budget, u.Path, err, tt.want, want)
			}
		}
	}
	// With the default, that holds for the slowest expression too, which is refused on a longer path.
	longest := 262144/instructionCount(t, slowest) - 1
	p := program(rewrite.RewritePath(slowest, "/b"))
	for length, want := range map[int]error{longest: nil, 8 * longest: rewrite.ErrBudget} {
		if _, _, err := judge(t, p, rewrite.AfterLocation, withPath("/"+strings.Repeat("a", length-1))); err != want {
			t.Errorf("a path of %d bytes: %v, want %v", length, err, want)
		}
	}
}

func TestAnActionWithVeryManyPrefixes(t *testing.T) {
	prefixes := make([]string, 100_000)
	for i := range prefixes {
		prefixes[i] = fmt.Sprint("/p", i)
	}
	assert.Equal(t, "/9999/a", rewritten(t, "/p99999/a", rewrite.DropQuery(), rewrite.TrimPathText(prefixes...), rewrite.AddQuery("a", "1"))[:7])
}

// What costs time for each request, or memory for each program, is bounded for
// a hook.
func TestBoundsOfAHook(t *testing.T) {
	regexps := func(n int) (list []rewrite.Action) {
		for i := range n {
			list = append(list, rewrite.RewritePath(fmt.Sprintf("^/[a-z]%d", i), "/y"))
		}
		return list
	}
	adds := func(n int) (list []rewrite.Action) {
		for range n {
			list = append(list, rewrite.AddQuery("a", strings.Repeat("v", 60_000)))
		}
		return list
	}
	for _, c := range []struct {
		list  []rewrite.Action
		fault string
	}{
		{regexps(64), ""},
		{regexps(65), "64 regular expressions"},
		{adds(100), ""},
		{adds(200), "query parameters added"},
	} {
		_, err := rewrite.Compile(rulesOf(c.list...), nil)
		if c.fault == "" && err != nil || c.fault != "" && (err == nil || !strings.Contains(err.Error(), c.fault)) {
			t.Errorf("%d %v: %.200v", len(c.list), c.list[0].Op(), err)
		}
	}
	// Prefixes in disguise are not counted, and every hook has its own.
	rules := rulesOf(regexps(64)...)
	for i := range 64 {
		rules = append(rules, rewrite.Rule{Hook: rewrite.Forward, Action: regexps(64)[i]}, rewrite.Rule{Action: rewrite.RewritePath("^/p(.*)", "/$1")})
	}
	if _, err := rewrite.Compile(rules, nil); err != nil {
		t.Error(err)
	}
}

// However many rules a hook has, compiling them takes a bounded stack: Go ends a
// program whose stack exceeds its bound.
func TestStackOfManyRules(t *testing.T) {
	const n = 50_000
	defer debug.SetMaxStack(debug.SetMaxStack(4 << 20))
	list := make([]rewrite.Action, n)
	for title, action := range map[string]func(i int) rewrite.Action{
		"decided by the constant": func(int) rewrite.Action { return rewrite.AddPathPrefix("/") },
		"of the query":            func(int) rewrite.Action { return rewrite.DropQuery() },
		"without effect":          func(int) rewrite.Action { return rewrite.SetHost("x.com") },
		"a chain of names":        func(i int) rewrite.Action { return rewrite.RenameQuery(fmt.Sprint("n", i), fmt.Sprint("n", i+1)) },
	} {
		for i := range list {
			list[i] = action(i)
		}
		u := rewrite.URL{Host: "x.com", Path: "/a"}
		if _, err := program(append(list, rewrite.AddPathPrefix("/b"))...).Apply(rewrite.AfterLocation, &u, nil); err != nil || u.Path != "/b/a" {
			t.Errorf("%s: %v, %v", title, u, err)
		}
	}
}

// What prefixes put before the result of a regular expression is bounded before
// it is made.
func TestWorkIsBoundedBehindARegexp(t *testing.T) {
	list := actions(rewrite.RewritePath("x(.)", "/$1"))
	for range 12_000 {
		list = append(list, rewrite.AddPathPrefix("/"+strings.Repeat("a", 1000)))
	}
	cost.NewCounter(t).AtMost("compiling", compileBudget, func() {
		_, err := rewrite.Compile(rulesOf(list...), nil)
		if err == nil || !strings.Contains(err.Error(), "AddPathPrefix: the actions of this hook are too many or too long") {
			t.Errorf("%.200v", err)
		}
	})
}

func TestPrefixRulesBetweenOthersAreRefusedUntilTheyStandTogether(t *testing.T) {
	var mixed, prefixes, queries []rewrite.Action
	for i := range 9000 {
		prefix, query := rewrite.ReplacePathPrefix(fmt.Sprint("/old/", i), fmt.Sprint("/new/", i)), rewrite.DeleteQuery(fmt.Sprint("q", i))
		mixed, prefixes, queries = append(mixed, prefix, query), append(prefixes, prefix), append(queries, query)
	}
	assert.Equal(t, "/new/7/a", rewritten(t, "/old/7/a?q7=1", mixed[:2000]...))
	_, err := rewrite.Compile(rulesOf(mixed...), nil)
	assert.ErrorContains(t, err, "write the actions that trim or replace a prefix one after the other")
	assert.Equal(t, "/new/8999/a", rewritten(t, "/old/8999/a?q7=1", append(prefixes, queries...)...))
}

func TestZeroRuleErrorHasText(t *testing.T) {
	if s := (&rewrite.RuleError{}).Error(); s != "rule 0" {
		t.Errorf("%q", s)
	}
}

func TestErrorsNameTheRemedyOfAProgram(t *testing.T) {
	for want, action := range map[string]rewrite.Action{
		"or raise Options.Regexp.PatternBytes": rewrite.RewritePath(strings.Repeat("a", 4097), "/"),
		"package rewrite/redirect":             rewrite.RewritePath("^/(.*)", "/glossary#$1"),
	} {
		_, err := rewrite.Compile([]rewrite.Rule{{Action: action}}, nil)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error %v lacks %q", err, want)
		}
	}
}
