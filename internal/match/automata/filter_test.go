package automata

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/text/escape"
)

const manySteps = 1 << 20

func candidatesOf(f *Filter, path string, p *Pass) (all []int) {
	f.Candidates(path, p, func(i int) bool {
		all = append(all, i)
		return true
	})
	return all
}

// checkFilter checks that every expression that matches is a candidate, in every kind of pass.
func checkFilter(t *testing.T, exprs []string, texts ...string) {
	t.Helper()
	small := FilterBuilder{MostStates: 1 + len(exprs)%4}
	for _, expr := range exprs {
		small.Add(expr)
	}
	checkCandidates(t, NewFilter(exprs), exprs, texts)
	checkCandidates(t, small.Filter(), exprs, texts)
}

func checkCandidates(t *testing.T, f *Filter, exprs, texts []string) {
	t.Helper()
	n := len(exprs)
	compiled := make([]*regexp.Regexp, n)
	for i, expr := range exprs {
		compiled[i], _ = regexp.Compile(expr)
	}
	for _, text := range texts {
		matching := func(text []byte) (indexes []int) {
			for i, re := range compiled {
				if re == nil || re.Match(text) {
					indexes = append(indexes, i)
				}
			}
			return indexes
		}
		want := matching(escape.AppendNormal(nil, text, false))
		check := func(got []int, before int) {
			isMissing := func(i int) bool { return i < before && !slices.Contains(got, i) }
			isOrderly := slices.IsSorted(append(got, before-1)) && len(slices.Compact(slices.Clone(got))) == len(got)
			if !isOrderly || slices.ContainsFunc(want, isMissing) {
				t.Fatalf("%q on %q: the candidates below %d are %v, but %v match", exprs, text, before, got, want)
			}
		}
		for _, p := range []Pass{{Before: n, Steps: manySteps}, {Before: n / 2, Steps: manySteps}, {Before: n, Steps: manySteps, Thorough: true}, {Before: n, Steps: 9}} {
			check(candidatesOf(f, text, &p), p.Before)
		}
		if a, b, ok := f.Quick(text); ok {
			check(slices.Compact([]int{min(a, b), max(a, b)}), n)
		}
		want = matching([]byte(text))
		check(candidatesOf(f, text, &Pass{Before: n, Steps: manySteps, Thorough: true, Verbatim: true}), n)
	}
}

func TestFilterMissesNothing(t *testing.T) {
	r := testseed.Rand(t, 3, 4)
	for round := range 300 {
		exprs := make([]string, r.IntN(12))
		if round%25 == 0 {
			exprs = make([]string, 200) // so many need pooled memory
		}
		for i := range exprs {
			exprs[i] = pick(r, "^", []string{"", "^a", "^b"}[round%3]) + randomExpr(r, 1+r.IntN(2)) + pick(r, "", "$", "b")
		}
		texts := randomTexts(r)
		checkFilter(t, exprs, append(texts, strings.ReplaceAll(pick(r, texts...), "a", "%61"))...)
	}
}

func FuzzFilter(f *testing.F) {
	f.Add(`/a(/|$)(.*) /a.*b$ /(?i)A[b-d]{2,} (`, "/abb")
	f.Add(`^/%6 ^/ab ^/b`, "/%61b")
	f.Add(`(?i)\x{212A} [k\x{212A}] (?i:\x{17F})*k`, "k")
	f.Fuzz(func(t *testing.T, exprs, text string) {
		if len(exprs) <= 200 && len(text) <= 200 {
			checkFilter(t, strings.Fields(exprs), text)
		}
	})
}

func TestFilterSelects(t *testing.T) {
	for format, text := range map[string]string{
		`/api/v[0-9]+/app%d/(.*)`:       "/api/v12/app77/x",
		`/(?i)app%d(/|$)(.*)`:           "/APP77",
		`/(en|de|fr)(/v\d)?/app%d$`:     "/de/app77",
		`/.*/app%d/.*\.png$`:            "/a/app7x/app77/b.png",
		`(/[a-z]+)*/(x%[1]d|y%[1]d)/.+`: "/a/b/y77/c",
		`/\d{4}/[^/]{1,8}/%d/`:          "/2024/may/77/",
	} {
		exprs := make([]string, 200)
		for i := range exprs {
			exprs[i] = fmt.Sprintf("^"+format, i)
		}
		got := candidatesOf(NewFilter(exprs), text, &Pass{Before: len(exprs), Steps: manySteps})
		if !slices.Equal(got, []int{77}) {
			t.Errorf("%s on %s: candidates %v, want only 77", format, text, got)
		}
	}
}

// In these lists every expression has its own alternatives, so that they cannot share a join.
func TestStepsDoNotGrowWithTheList(t *testing.T) {
	for format, path := range map[string]string{
		`^/(shop|store-%d)/item-%[1]d/\d+`:       "/shop/item-77/1",
		`^/(x%d/)?item-%[1]d/\d+`:                "/item-77/1",
		`^/[^/]+/(shop|store-%d)/item-%[1]d/\d+`: "/en/shop/item-77/1",
		`/(shop|store-%d)/item-%[1]d/\d+`:        "/en/shop/item-77/1",
	} {
		exprs := make([]string, 2000)
		for i := range exprs {
			exprs[i] = fmt.Sprintf(format, i)
		}
		got := candidatesOf(NewFilter(exprs), path, &Pass{Before: len(exprs), Steps: 100})
		if !slices.Equal(got, []int{77}) {
			t.Errorf("%s: %d candidates", format, len(got))
		}
	}
}

// Without its record, a pass would take polynomial or exponential time for these.
func TestStepsAreLinearInThePath(t *testing.T) {
	path := strings.Repeat("ab", 2000)
	for _, expr := range []string{`a.*b.*a.*b.*c`, `[a-z]+[ab]+\w+/`, strings.Repeat("(ab)?", 30) + "c"} {
		got := candidatesOf(NewFilter([]string{expr}), path, &Pass{Before: 1, Thorough: true, Steps: len(expr) * len(path)})
		if got != nil {
			t.Errorf("%s is not ruled out", expr)
		}
	}
}

func TestPrefixesAreChosenEvenWithoutSteps(t *testing.T) {
	var b FilterBuilder
	b.AddPrefix("/Old", true)
	b.AddPrefix("/old", false)
	b.AddPrefix("/old%2F", false)
	f := b.Filter()
	for path, want := range map[string][]int{"/%4Fld": {0, 1}, "/OLD/é": {0, 1}, "/older": {1}, "/old%2fa": {1, 2}, "/%6Fl": nil} {
		for _, steps := range []int{0, manySteps} {
			got := candidatesOf(f, path, &Pass{Before: 3, Steps: steps})
			if !slices.Equal(got, want) {
				t.Errorf("%s with %d steps: candidates %v, want %v", path, steps, got, want)
			}
		}
	}
}

func TestSpellingsDoNotMultiplyALongExpression(t *testing.T) {
	if f := NewFilter([]string{`^/[a-p]x{150}`}); f.states > 200 {
		t.Errorf("%d states", f.states)
	}
}

func TestLaterFiltersOfALargeRepeatAreSmallAndMissNothing(t *testing.T) {
	for expr, text := range map[string]string{
		`^/(?:\d\w\d\w){1000}`:         "/" + strings.Repeat("1a", 2000),
		`^/(?:(?:ab){30}/){30}x{2}$`:   "/" + strings.Repeat(strings.Repeat("ab", 30)+"/", 30) + "xx",
		`(?i)/(?:a|bc){400,500}\.png$`: "/x/" + strings.Repeat("aBC", 210) + ".png",
	} {
		repeats := Repeats{}
		for i := range 3 {
			b := FilterBuilder{Repeats: repeats}
			b.Add(expr)
			f := b.Filter()
			if isSmall := f.states < 300; isSmall != (i > 0) {
				t.Errorf("%s: filter %d has %d states", expr, i, f.states)
			}
			for path, want := range map[string]int{text: 1, "/other": 0} {
				got := candidatesOf(f, path, &Pass{Before: 1, Steps: manySteps, Thorough: true})
				if len(got) != want {
					t.Errorf("%s: filter %d has the candidates %v for %.20s", expr, i, got, path)
				}
			}
		}
	}
}

func TestMostStatesAlsoLimitsTheLaterFilterOfAnExpression(t *testing.T) {
	b, e, steps := FilterBuilder{MostStates: FewStates}, new(Priced), manySteps
	if err := b.Compile(e, `^/\w{1000}`); err != nil {
		t.Fatal(err)
	}
	if !e.RulesOut("/-", &steps) {
		t.Error("a path that differs early is not ruled out")
	}
	if states := max(b.Filter().states, e.filter.value.states); states > 2*FewStates {
		t.Errorf("got %d states", states)
	}
}
