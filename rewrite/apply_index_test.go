package rewrite_test

// The function judge also compares ApplyIndex with Explain, for every program of the other tests.

import (
	"fmt"
	"testing"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/rewrite"
)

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
