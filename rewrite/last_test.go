// Last ends a hook, and ApplyIndex tells which rule has ended it. The function judge also compares
// ApplyIndex with Explain, for every program of the other tests.

package rewrite_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/internal/test/testurl"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

func TestLastEndsOnlyItsHook(t *testing.T) {
	last := rewrite.Last(rewrite.ReplacePathPrefix("/api", "/api"))
	list := actions(rewrite.AddQuery("a", "1"), last, rewrite.AddQuery("b", "2"), rewrite.SetHost("x.com"), rewrite.SetPath("/x"))
	p := rewrite.MustCompile(append(rulesOf(list...), rewrite.Rule{Hook: rewrite.Forward, Action: rewrite.AddPathPrefix("/f")}), nil)
	for path, want := range map[string]string{"/api/7": "/f/api/7?a=1", "/apis": "//x.com/f/x?a=1&b=2", "*": "//x.com"} {
		if k, err := applyHooks(p, rewrite.URL{Path: path}); err != nil || k.upstream.String() != want {
			t.Errorf("%s became %s, %v, want %s", path, k.upstream, err, want)
		}
	}
	steps, _, _ := p.Explain(rewrite.AfterLocation, usual)
	if len(steps) != 5 || !steps[1].Action.Equal(last) || steps[1].Code != rewrite.StepUnchanged || steps[4].Code != rewrite.StepNotReached {
		t.Errorf("steps: %+v", steps)
	}
	wantAllocs(t, "reused Scratch", reuseCost(t, 1), runReuse(list, usual))
}

// A hook that ends does what its rules up to that point do without Last, and no
// rule that Lint reports as a whole ever matches.
func TestLastOnRandomRules(t *testing.T) {
	r := testseed.Rand(t, 9, 9)
	ended := 0
	for range 3000 {
		rules := rulesOf(numbered(2+r.IntN(5), func(string) rewrite.Action {
			a := rewritetest.Action(r)
			if r.IntN(3) == 0 && rewrite.Validate(rulesOf(rewrite.Last(a)), anyHost) == nil {
				return rewrite.Last(a)
			}
			return a
		})...)
		p, in := rewrite.MustCompile(rules, anyHost), testurl.For(r, rules)
		got, _, err := judge(t, p, rewrite.AfterLocation, in)
		if err != nil || in.Path == "*" {
			continue
		}
		steps, _, _ := p.Explain(rewrite.AfterLocation, in)
		matched := func(i int) bool {
			return steps[i].Code == rewrite.StepChanged || steps[i].Code == rewrite.StepUnchanged
		}
		var plain []rewrite.Action
		for i, rule := range rules {
			plain = append(plain, rule.Action.Inner())
			if rule.Action.Op() == rewrite.OpLast && matched(i) {
				ended++
				break
			}
		}
		if want := applied(t, rewrite.MustCompile(rulesOf(plain...), anyHost), in); got != want {
			t.Fatalf("%v on %s: got %s, want %s", rules, in, got, want)
		}
		for _, e := range p.Lint() {
			if matched(e.Index) && strings.Contains(e.Error(), "can never match") && !strings.HasPrefix(e.Param, "prefix[") {
				t.Fatalf("%v: %v, but it matches %s", rules, e, in)
			}
		}
	}
	if ended < 1000 {
		t.Errorf("only %d hooks ended early", ended)
	}
}

func TestLastErrors(t *testing.T) {
	text := func(s string) error { return new(rewrite.Action).UnmarshalText([]byte(s)) }
	json := func(s string) error { return new(rewrite.Rule).UnmarshalJSON([]byte(s)) }
	words := func(args ...string) error { _, err := rewrite.NewAction("last", args...); return err }
	compile := func(a rewrite.Action) error { return rewrite.Validate(rulesOf(rewrite.Last(a)), nil) }
	alternating := slices.Repeat(actions(rewrite.Last(rewrite.ReplaceHostSuffix("a", "b")), rewrite.AddQuery("a", "1")), 65)
	for i, c := range []struct {
		err  error
		want string
	}{
		{text(strings.Repeat("Last(", 1e5)), "offset 5: write one other action"},
		{text(`Last(SetPath("/a")`), "offset 18: write the closing parenthesis"},
		{text(`Last("SetPath", "/a")`), "offset 5: unknown action"},
		{json(`{"action": {"last": true}}`), "offset 20: write one other action"},
		{json(`{"action": {"last": ["SetPath"]}}`), "write one other action"},
		{json(`{"action": {"last": {"last": {"setPath": "/a"}}}}`), "write one other action"},
		{json(`{"action": {"last": {"setPath": []}}}`), "SetPath takes 1"},
		{json(`{"action": {"setPath": "/a"}, "last": true}`), `write "action": {"last"`},
		{rewrite.Validate(rulesOf(alternating...), nil), "rule 129: AddQuery: query actions and Last rules alternate"},
		{words(), "write one other action"},
		{words("last", "set_path", "/a"), "write one other action"},
		{words("set_path"), "SetPath takes 1"},
		{compile(rewrite.Action{}), "no action"},
		{compile(rewrite.DeleteQuery("a")), "cannot end the hook"},
		{compile(rewrite.Last(rewrite.SetPath("a"))), "SetPath: path: "},
		{compile(rewrite.HostFromPathPrefix()), "AllowedHosts"},
	} {
		if c.err == nil || !strings.Contains(c.err.Error(), c.want) {
			t.Errorf("case %d: got %v, want %s", i, c.err, c.want)
		}
	}
}

func TestApplyIndex(t *testing.T) {
	last := rewrite.Last
	p := rewrite.MustCompile([]rewrite.Rule{
		{Hook: rewrite.Forward, Action: last(rewrite.SetHost("backend.internal"))},
		{Order: 2, Action: last(rewrite.TrimPathPrefix("/a"))},
		{Order: 2, Action: last(rewrite.TrimPathPrefix("/b"))},
		{Order: 1, Action: last(rewrite.RewritePath(`^/a/same\d$`, "$0"))},
		{Order: 1, Action: last(rewrite.RewritePath(`^/refused(.*)`, "/a/$1"))},
		{Action: rewrite.DropQuery()},
	}, nil)
	for path, want := range map[string]int{"/a/x": 1, "/b/x": 2, "/a/same1": 3, "/refused..": -1, "/c": -1, "*": -1} {
		u := withPath(path)
		if _, index, _ := p.ApplyIndex(rewrite.AfterLocation, &u, nil); index != want {
			t.Errorf("%s: rule %d, want %d", path, index, want)
		}
	}
	u := withPath("*")
	if _, index, _ := p.ApplyIndex(rewrite.Forward, &u, nil); index != 0 {
		t.Errorf("rule %d of Forward", index)
	}
	if _, index, err := (*rewrite.Program)(nil).ApplyIndex(rewrite.Forward, &u, nil); index != -1 || err != nil {
		t.Errorf("rule %d, %v without a program", index, err)
	}
}

func TestAllocsOfApplyIndex(t *testing.T) {
	check := func(name string, p *rewrite.Program, in rewrite.URL) {
		for _, s := range []*rewrite.Scratch{nil, new(rewrite.Scratch)} {
			u := new(rewrite.URL)
			allocs := func(run func()) float64 {
				once := func() {
					*u = in
					s.Reuse()
					run()
				}
				if testsize.Race() {
					return fewestAllocs(once)
				}
				return testing.AllocsPerRun(100, once)
			}
			want := allocs(func() { p.Apply(rewrite.AfterLocation, u, s) })
			if got := allocs(func() { p.ApplyIndex(rewrite.AfterLocation, u, s) }); got != want {
				t.Errorf("%s: %v allocations, but Apply has %v", name, got, want)
			}
		}
	}
	for _, c := range allocCases {
		check(c.action.String(), program(c.action), c.in)
	}
	for name, action := range listKinds {
		check(name, program(lastList(100, action)...), oldAddress(99))
	}
}

func TestApplyIndexWork(t *testing.T) {
	c := cost.NewCounter(t)
	for _, name := range []string{"prefix", "any case"} {
		c.Growth(name, 10, testsize.Of(t, 2_000, 100_000), 3, func(n int) func() {
			p, in := program(lastList(n, listKinds[name])...), oldAddress(n-1)
			return func() {
				s := new(rewrite.Scratch)
				for range 1_000 { // enough to outweigh the variation of Compile
					s.Reuse()
					u := in
					if _, index, _ := p.ApplyIndex(rewrite.AfterLocation, &u, s); index != n-1 {
						t.Fatalf("%s: rule %d of %d", name, index, n)
					}
				}
			}
		})
	}
}

func BenchmarkApplyIndexOfPrefixes(b *testing.B) {
	p := program(lastList(4, func(i string) rewrite.Action { return rewrite.ReplacePathPrefix("/old/"+i, "/new") })...)
	s := new(rewrite.Scratch)
	b.ReportAllocs()
	for b.Loop() {
		s.Reuse()
		p.ApplyIndex(rewrite.AfterLocation, &rewrite.URL{Path: "/old/3/page"}, s)
	}
}

func ExampleLast() {
	program := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.Last(rewrite.RewritePathTemplate("/users/me", "/account"))},
		{Action: rewrite.Last(rewrite.RewritePathTemplate("/users/{id}", "/profiles/{id}"))},
		{Action: rewrite.AddPathPrefix("/legacy")},
	}, nil)
	for _, path := range []string{"/users/me", "/users/7", "/about"} {
		u := rewrite.URL{Path: path}
		_, err := program.Apply(rewrite.AfterLocation, &u, nil)
		fmt.Println(u, err)
	}
	// Output:
	// /account <nil>
	// /profiles/7 <nil>
	// /legacy/about <nil>
}

func ExampleProgram_ApplyIndex() {
	backends := []string{"users:8080", "files:8080"}
	program := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.Last(rewrite.ReplacePathRegex(`^/users/(?P<id>[0-9]+)$`, "/profile?id=$id"))},
		{Action: rewrite.Last(rewrite.ReplacePathRegex(`\.pdf$`, "$0"))},
	}, nil)
	for _, path := range []string{"/users/7", "/report.pdf", "/other"} {
		u, _ := rewrite.ParseTarget("", "", path)
		_, index, err := program.ApplyIndex(rewrite.AfterLocation, &u, nil)
		switch {
		case err != nil:
			fmt.Println("400")
		case index < 0:
			fmt.Println("404")
		default:
			fmt.Println(backends[index], u)
		}
	}
	// Output:
	// users:8080 /profile?id=7
	// files:8080 /report.pdf
	// 404
}
