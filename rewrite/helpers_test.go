package rewrite_test

// The URLs, programs and loops that many tests and benchmarks share.

import (
	"strconv"
	"testing"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/rewrite"
)

// usual is an ordinary URL. withPath and withQuery return it with another path or query.
var usual = rewrite.URL{
	Scheme:   "http",
	Host:     "www.example.com",
	Path:     "/api/v1/users/12345/orders",
	RawQuery: "lang=en&user=bob&trace=0af7651916cd43dd",
}

func withPath(path string) rewrite.URL {
	u := usual
	u.Path = path
	return u
}

func withQuery(query string) rewrite.URL {
	u := usual
	u.RawQuery = query
	return u
}

var fiveActions = []rewrite.Action{
	rewrite.SetHost("backend.internal"),
	rewrite.TrimPathPrefix("/api"),
	rewrite.AddPathPrefix("/v2"),
	rewrite.RenameQuery("user", "uid"),
	rewrite.KeepQuery("uid"),
}

// The regular expression that is no prefix in disguise.
const unrecognised, unrecognisedTemplate = `^/api/v([0-9]+)/users/([0-9]+)/(.*)$`, "/u/$2/$3"

func actions(a ...rewrite.Action) []rewrite.Action { return a }

// numbered returns n actions.
func numbered(n int, action func(i string) rewrite.Action) []rewrite.Action {
	list := make([]rewrite.Action, n)
	for i := range list {
		list[i] = action(strconv.Itoa(i))
	}
	return list
}

func lastList(n int, action func(i string) rewrite.Action) []rewrite.Action {
	return numbered(n, func(i string) rewrite.Action { return rewrite.Last(action(i)) })
}

// rulesOf returns one rule for each action, at AfterLocation.
func rulesOf(actions ...rewrite.Action) []rewrite.Rule {
	list := make([]rewrite.Rule, len(actions))
	for i, a := range actions {
		list[i].Action = a
	}
	return list
}

// program compiles actions for AfterLocation. HostFromPathPrefix may set only backend.example.com.
func program(actions ...rewrite.Action) *rewrite.Program {
	return rewrite.MustCompile(rulesOf(actions...), &rewrite.Options{AllowedHosts: []string{"backend.example.com"}})
}

func applied(t testing.TB, p *rewrite.Program, u rewrite.URL) rewrite.URL {
	t.Helper()
	if _, err := p.Apply(rewrite.AfterLocation, &u, nil); err != nil {
		t.Fatal(err)
	}
	return u
}

// runReuse calls Apply in a loop, with a Scratch that it reuses.
func runReuse(list []rewrite.Action, in rewrite.URL) cost.Setup {
	return func() func(int) {
		p, u, s := program(list...), new(rewrite.URL), new(rewrite.Scratch)
		return func(n int) {
			for range n {
				*u = in
				s.Reuse()
				p.Apply(rewrite.AfterLocation, u, s)
			}
		}
	}
}

// runDefault never calls Reuse.
func runDefault(list []rewrite.Action, in rewrite.URL) cost.Setup {
	return func() func(int) { return applyWith(new(rewrite.Scratch), list, in) }
}

func runNil(list []rewrite.Action, in rewrite.URL) cost.Setup {
	return func() func(int) { return applyWith(nil, list, in) }
}

func applyWith(s *rewrite.Scratch, list []rewrite.Action, in rewrite.URL) func(n int) {
	p, u := program(list...), new(rewrite.URL)
	return func(n int) {
		for range n {
			*u = in
			p.Apply(rewrite.AfterLocation, u, s)
		}
	}
}

// applying returns a function that applies the actions to u many times.
func applying(u rewrite.URL, list ...rewrite.Action) func() {
	loop := runReuse(list, u)()
	return func() { loop(1_000) }
}
