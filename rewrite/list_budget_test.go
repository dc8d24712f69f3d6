package rewrite_test

// What a request may spend on the expressions of a hook, also in lists that defeat the filter.

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

// The filter does not look at \B, so it cannot rule out the first of these for a path of letters.
// Both have the same number of instructions.
const missesLate, matchesLate = `^/([a-z]+)\B$`, `^/([a-z]+)\b$`

func TestExpressionsOfAHookShareOneBudget(t *testing.T) {
	const path = "/abcdefghijklmnopqrstuvwxyz"
	// On this path, these take more work than the budget of one, which is all that they are charged.
	const missesLate, matchesLate = `^/([a-z]*?)([a-z]*?)\B$`, `^/([a-z]*?)([a-z]*?)\b$`
	misses := func(n int) []rewrite.Action { return lastList(n, formatted(missesLate, "/wrong")) }
	ruledOut, end := lastList(100, formatted(`([a-z]+)N$`, "/wrong")), actions(rewrite.DropQuery())
	for name, c := range map[string]struct {
		before []rewrite.Action
		want   error
	}{
		"nine misses":                      {misses(9), nil},
		"ten misses":                       {misses(10), rewrite.ErrBudget},
		"ten in two lists":                 {slices.Concat(misses(8), end, misses(2)), rewrite.ErrBudget},
		"ten with those outside a list":    {slices.Concat(misses(2), end, misses(8)), rewrite.ErrBudget},
		"certain misses outside a list":    {slices.Concat(numbered(10, formatted(`^/[a-z]+N`, "/wrong")), misses(9)), nil},
		"one search of ReplacePathRegex":   {slices.Concat(actions(rewrite.ReplacePathRegex("a", "a"), rewrite.ReplacePathRegex("b", "b")), misses(8)), nil},
		"all searches of ReplacePathRegex": {slices.Concat(numbered(2, func(string) rewrite.Action { return rewrite.ReplacePathRegex("([a-g])", "$1") }), misses(8)), rewrite.ErrBudget},
	} {
		list := slices.Concat(c.before, ruledOut, lastList(1, formatted(matchesLate, "/right")), misses(100))
		limits := rewrite.RegexpLimits{Budget: instructionCount(t, missesLate) * (len(path) + 1)}
		p := rewrite.MustCompile(rulesOf(list...), &rewrite.Options{MaxRegexps: 10, Regexp: limits})
		got, _, err := judge(t, p, rewrite.AfterLocation, withPath(path))
		if err != c.want || err == nil && got.Path != "/right" {
			t.Errorf("%s: %s and error %v, want %v", name, got.Path, err, c.want)
		}
		checkMatched(t, p, withPath(path))
		steps, _, _ := p.Explain(rewrite.AfterLocation, withPath(path))
		if last := steps[len(steps)-1]; err != nil && last.Rule != len(c.before)+len(ruledOut) {
			t.Errorf("%s: Explain blames rule %d", name, last.Rule)
		}
	}
}

func TestRulesBehindTheMatchCostNothing(t *testing.T) {
	list := append(actions(rewrite.Last(rewrite.TrimPathText("/x"))), lastList(100, formatted(missesLate, "/wrong"))...)
	padding := strings.Repeat("a", 50_000)
	if got := applied(t, program(list...), withPath("/x"+padding)); got.Path != "/"+padding {
		t.Errorf("got %.20s", got.Path)
	}
}

func TestHugeBudgetsDoNotOverflow(t *testing.T) {
	opts := &rewrite.Options{MaxRegexps: math.MaxInt, Regexp: rewrite.RegexpLimits{Budget: math.MaxInt}}
	p := rewrite.MustCompile(rulesOf(lastList(8, formatted(matchesLate, "/right"))...), opts)
	if got := applied(t, p, withPath("/a")); got.Path != "/right" {
		t.Errorf("got %s", got.Path)
	}
}

func TestUnanchoredExpressionsInAListLetALongPathPass(t *testing.T) {
	small := &rewrite.Options{Regexp: rewrite.RegexpLimits{Budget: 5000}}
	p, padding := rewrite.MustCompile(rulesOf(lastList(500, formatted(`([^/]+)/page-N$`, "/$1"))...), small), "/"+strings.Repeat("k", 100_000)
	for end, want := range map[string]error{"": nil, "/page-7/": nil, "/page-7": rewrite.ErrBudget, "/p%61ge-7": rewrite.ErrBudget} {
		_, _, err := judge(t, p, rewrite.AfterLocation, withPath(padding+end))
		if err != want {
			t.Errorf("%q: error %v, want %v", end, err, want)
		}
	}
}

// ownClass returns a class with a and b that no other number has, so that the filter cannot share it.
func ownClass(number string) string {
	n, _ := strconv.Atoi(number)
	class := "[ab"
	for bit := range 20 {
		if n>>bit&1 == 1 {
			class += string(rune('c' + bit))
		}
	}
	return class + "]"
}

// On the longer paths, the filter runs out of steps. A request may then be refused, but it never gets
// another rule than the loop gives it.
func TestListsThatOverflowTheFilterAgainstRegexp(t *testing.T) {
	r := testseed.Rand(t, 79, 1)
	var loop []*regexp.Regexp
	list := lastList(300, func(i string) rewrite.Action {
		expr := []string{"^/", "^/a", "(?i)^/B", ""}[r.IntN(4)] + ownClass(i) + "+a[ab]*-" + i + "$"
		loop = append(loop, regexp.MustCompile(expr))
		return rewrite.RewritePath(expr, "/"+i)
	})
	p, outcomes := rewrite.MustCompile(rulesOf(list...), &rewrite.Options{MaxRegexps: 1}), map[string]int{}
	for range 150 {
		path := "/"
		for range r.IntN(200) {
			path += []string{"a", "b", "%61"}[r.IntN(3)]
		}
		path += fmt.Sprint("-", r.IntN(300))
		decoded, u := strings.ReplaceAll(path, "%61", "a"), withPath(path)
		_, got, err := p.ApplyIndex(rewrite.AfterLocation, &u, nil)
		if err == rewrite.ErrBudget {
			outcomes["refused"]++
			continue
		}
		want := slices.IndexFunc(loop, func(re *regexp.Regexp) bool { return re.MatchString(decoded) })
		if got != want || err != nil {
			t.Fatalf("%s gets rule %d and error %v, want rule %d", path, got, err, want)
		}
		if len(decoded) > 100 {
			outcomes["long, but served"]++
		}
	}
	if len(outcomes) < 2 {
		t.Errorf("an outcome is not tested: %v", outcomes)
	}
}

// A few expressions that exhaust the filter must not make a request pay for all the others.
func TestOtherBeginningsStayFreeIfTheFilterGivesUp(t *testing.T) {
	costly := formatted(strings.Repeat("a?", 50)+"bN", "/wrong")
	list := slices.Concat(lastList(3000, listKinds["word"]), lastList(1, costly), lastList(1, formatted(matchesLate, "/right")))
	p := rewrite.MustCompile(rulesOf(list...), &rewrite.Options{MaxRegexps: 2})
	if got := applied(t, p, withPath("/"+strings.Repeat("a", 2400))); got.Path != "/right" {
		t.Errorf("got %.20s", got.Path)
	}
}

// slowest has nearly 200 instructions, which are all active at each byte of a path of a's. Each
// step has to copy all of its captures.
var slowest = strings.Repeat("(a*)", 48) + `\B$`

// worstLists are lists that the filter cannot help with, by their length.
var worstLists = map[string]func(n int) []rewrite.Action{
	"all are candidates":  func(n int) []rewrite.Action { return lastList(n, formatted(slowest, "/")) },
	"the filter gives up": func(n int) []rewrite.Action { return lastList(n, exhausting) },
	"gives up behind long literals": func(n int) []rewrite.Action {
		return append(lastList(n, formatted("^/"+strings.Repeat("a", 180)+`N\d+`, "/")), lastList(100, exhausting)...)
	},
	"gives up behind long prefixes": func(n int) []rewrite.Action {
		return append(lastList(15*n, formatted("(?i)^/"+strings.Repeat("a", 180)+`N/(.*)`, "/$1")), lastList(100, exhausting)...)
	},
	"many lists": func(n int) []rewrite.Action {
		return slices.Repeat(append(lastList(max(n/128, 8), exhausting), rewrite.Last(rewrite.ReplaceHostSuffix("no.such", "x"))), 128)
	},
	"two run for free": func(n int) []rewrite.Action {
		others := lastList(n, formatted(`^/b/N/(\d+)$`, "/"))
		free := actions(rewrite.Last(rewrite.RewritePath("^/a"+slowest, "/")), rewrite.Last(rewrite.RewritePath("^/"+slowest, "/")))
		return slices.Concat(free, others, actions(rewrite.DropQuery()), numbered(64, formatted(slowest, "/")))
	},
	"behind 64 single ones": func(n int) []rewrite.Action {
		return append(numbered(64, formatted(slowest, "/")), lastList(n, exhausting)...)
	},
}

func exhausting(i string) rewrite.Action { return rewrite.RewritePath(ownClass(i)+slowest, "/") }

// applyingOnce is for requests that may be refused.
func applyingOnce(p *rewrite.Program, path string) func() {
	s := new(rewrite.Scratch)
	return func() {
		s.Reuse()
		p.Apply(rewrite.AfterLocation, &rewrite.URL{Path: path}, s)
	}
}

// The base is the worst that a hook without lists can do: 64 of the slowest expression, on the longest
// path that they accept.
func BenchmarkWorstList(b *testing.B) {
	paths := map[string]string{
		"short":   "/" + strings.Repeat("a", 40),
		"long":    "/" + strings.Repeat("a", 1300),
		"escaped": "/" + strings.Repeat("%41", 180) + strings.Repeat("a", 760),
	}
	base := cost.Repeat(applyingOnce(program(numbered(64, formatted(slowest, "/"))...), paths["long"]))
	for name, list := range worstLists {
		b.Run(name, func(b *testing.B) {
			p := program(list(10_000)...)
			for name, path := range paths {
				cost.Ratio(b, name, base, cost.Repeat(applyingOnce(p, path)))
			}
		})
	}
}

func TestWorkOfListsThatDefeatTheFilter(t *testing.T) {
	c := cost.NewCounter(t)
	vague := func(i string) rewrite.Action { return rewrite.RewritePath("^/"+ownClass(i)+`+a+\B$`, "/") }
	c.Growth("a request", 300, 3000, 1.5, func(n int) func() {
		p := rewrite.MustCompile(rulesOf(lastList(n, vague)...), &rewrite.Options{MaxRegexps: 2})
		u := withPath("/" + strings.Repeat("a", 1000))
		return func() { p.Apply(rewrite.AfterLocation, &u, nil) }
	})
	c.Linear("Lint", 300, func(n int) func() {
		p := program(lastList(n, formatted(`^/(a|N/\d+)`, "/"))...)
		return func() { p.Lint() }
	})
}

// If the beginning of a path leaves one expression, a pass over the rest would only repeat its work.
func TestWorkOfALongHitInAList(t *testing.T) {
	u := withPath("/7/" + strings.Repeat("a/", 3000) + "b/c")
	cost.NewCounter(t).Growth("from one rule to a list", 1, 50, 1.5, func(n int) func() {
		list := lastList(57, formatted(`^/N/(.*)/a/.*/b/.*c$`, "/new"))[7 : 7+n]
		return applyingOnce(program(list...), u.Path)
	})
}

func TestWorkOfCheckingALongList(t *testing.T) {
	c, kind := cost.NewCounter(t), formatted(`^/([^/]+)/N/a.html$`, "/new?v=$1")
	c.Linear("Explain", 100, func(n int) func() {
		p := program(lastList(n, kind)...)
		return func() { p.Explain(rewrite.AfterLocation, oldAddress(n-1)) }
	})
	c.Linear("rewritetest.Check for each rule", 100, func(n int) func() {
		p := program(lastList(n, kind)...)
		return func() {
			for i := range n {
				in := oldAddress(i)
				out := in
				result, err := p.Apply(rewrite.AfterLocation, &out, nil)
				err = rewritetest.Check(p, rewrite.AfterLocation, in, out, result, err)
				if err != nil {
					t.Error(err)
				}
			}
		}
	})
}
