package automata

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// checkFilter checks that every expression that matches is a candidate.
func checkFilter(t *testing.T, exprs []string, texts ...string) {
	t.Helper()
	f := NewFilter(exprs)
	var buf Buffer
	for i, expr := range exprs {
		re, err := regexp.Compile(expr)
		for _, text := range texts {
			got := f.StringCandidates(&buf, text)
			if fromBytes := f.Candidates(new(Buffer), []byte(text)); !slices.IsSorted(got) || !slices.Equal(got, fromBytes) {
				t.Fatalf("%q on %q: candidates %v and %v", exprs, text, got, fromBytes)
			}
			if (err != nil || slices.Index(re.FindStringIndex(text), 0) == 0) && !slices.Contains(got, uint32(i)) {
				t.Fatalf("%q on %q: %q is not among the candidates %v", exprs, text, expr, got)
			}
		}
	}
}

func TestFilterMissesNothing(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	for round := range 300 {
		exprs := make([]string, r.IntN(12))
		if round%100 == 0 {
			exprs = make([]string, 200) // more than a Buffer holds
		}
		for i := range exprs {
			exprs[i] = randomExpr(r, 1+r.IntN(2)) + pick(r, "", "$", "b")
		}
		checkFilter(t, exprs, randomTexts(r)...)
	}
}

func FuzzFilter(f *testing.F) {
	f.Add(`/a(/|$)(.*) /a.*b$ /(?i)A[b-d]{2,} (`, "/abb")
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
			exprs[i] = fmt.Sprintf(format, i)
		}
		if got := NewFilter(exprs).StringCandidates(new(Buffer), text); !slices.Equal(got, []uint32{77}) {
			t.Errorf("%s on %s: candidates %v, want only 77", format, text, got)
		}
	}
}
