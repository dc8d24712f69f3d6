package regular

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testseed"
)

func plenty() *Budget { return new(Budget(1 << 30)) }

func mustCompile(t testing.TB, expr string) *Regexp {
	re, err := Compile(expr)
	require.NoError(t, err)
	return re
}

// run returns what m writes for text, once for each way in which it accepts it.
func run(m Machine, text string) (outputs []string) {
	if len(m) > 0 {
		m.feed(edge{}, text, plenty(), func(e edge) {
			if m[e.to].final {
				outputs = append(outputs, e.out+m[e.to].tail)
			}
		})
	}
	return outputs
}

func shortTexts() []string {
	texts := []string{""}
	for i := 0; len(texts[i]) < 5; i++ {
		texts = append(texts, texts[i]+"a", texts[i]+"b", texts[i]+"/")
	}
	return texts
}

func randomExpr(r *rand.Rand, depth int) string {
	forms := []string{"a", "b", "/", ".", "[^/]", "^", "$", `\b`, "", "(?i:A)"}
	if depth > 0 {
		forms = []string{"XX", "XX", "(X)X", "X(X)", "(X|X)", "(?:X)*", "(?:X)*?", "(?:X)+", "(X)?", "(?:X)??", "(?:X){1,2}", "X"}
	}
	parts := strings.Split(forms[r.IntN(len(forms))], "X")
	for i := range parts[1:] {
		parts[i] += randomExpr(r, depth-1)
	}
	return strings.Join(parts, "")
}

// A substitution is a random rewrite, as Machines and by package regexp.
type substitution struct {
	name   string
	pieces []Machine
	apply  func(string) (string, bool)
}

func randomSubstitution(t testing.TB, r *rand.Rand, depth int) substitution {
	re, all := regexp.MustCompile(randomExpr(r, depth)), r.IntN(2) == 0
	var parts []Part
	var template string
	for range r.IntN(4) {
		if group := r.IntN(re.NumSubexp() + 1); group > 0 {
			parts, template = append(parts, Part{Group: group}), template+fmt.Sprintf("${%d}", group)
		} else {
			text := []string{"/", "a", "ab"}[r.IntN(3)]
			parts, template = append(parts, Part{Text: text}), template+text
		}
	}
	return substitution{fmt.Sprint(re, " to ", template, " ", all), mustCompile(t, re.String()).Replace(parts, all, plenty()), func(text string) (string, bool) {
		match := re.FindStringSubmatchIndex(text)
		if all || match == nil {
			return re.ReplaceAllString(text, template), match != nil
		}
		return string(re.ExpandString(nil, template, text, match)), true
	}}
}

func TestDivideAgreesWithRegexp(t *testing.T) {
	texts := shortTexts()
	for seed := range uint64(300) {
		r := testseed.Rand(t, seed, 0)
		var exprs []*Regexp
		var references []*regexp.Regexp
		for range 3 {
			expr := randomExpr(r, 3)
			exprs, references = append(exprs, mustCompile(t, expr)), append(references, regexp.MustCompile(expr))
		}
		matches := func(text string) (list []int) {
			for i, re := range references {
				if re.MatchString(text) {
					list = append(list, i)
				}
			}
			return list
		}
		placed := 0
		for _, cell := range Divide(All(), exprs, plenty()) {
			require.Equal(t, matches(cell.Example), cell.Matches, "%v on %q", references, cell.Example)
			set := cell.Texts()
			for _, text := range texts {
				if run(set, text) != nil {
					placed++
					require.True(t, slices.Equal(matches(text), cell.Matches), "%v on %q", references, text)
				}
			}
		}
		require.Equal(t, len(texts), placed, references)
	}
}

func FuzzReplace(f *testing.F) {
	f.Add(uint64(0))
	f.Fuzz(checkReplace)
}

func TestHeavyReplaceAgreesWithRegexp(t *testing.T) {
	for seed := range optin.Sample(t, uint64(1500)) {
		checkReplace(t, seed)
	}
}

func checkReplace(t *testing.T, seed uint64) {
	s := randomSubstitution(t, testseed.Rand(t, seed, 0), 3)
	for _, text := range shortTexts() {
		var got []string
		for _, m := range s.pieces {
			got = append(got, run(m, text)...)
		}
		want, ok := s.apply(text)
		if s.pieces != nil && (ok != (got != nil) || ok && (len(got) != len(s.pieces) || strings.Join(got, "") != want)) {
			t.Fatalf("%s on %q: got %q, want %q, %t", s.name, text, got, want, ok)
		}
	}
}

func TestHeavyPairsAgreeWithRegexp(t *testing.T) {
	optin.Heavy.Require(t)
	domain, _ := mustCompile(t, `^[ab/]*$`).Split(All(), plenty())
	texts, proofs := shortTexts(), 0
	for seed := range uint64(2000) { // about one pair in forty is proved equal
		r := testseed.Rand(t, seed, 0)
		a, b := randomSubstitution(t, r, 2), randomSubstitution(t, r, 2)
		if len(a.pieces) != 1 || len(b.pieces) != 1 {
			continue
		}
		m, n, name := domain.Then(a.pieces[0], plenty()), domain.Then(b.pieces[0], plenty()), a.name+", "+b.name
		differs := func(text string) bool {
			x, okX := a.apply(text)
			y, okY := b.apply(text)
			return okX && okY && x != y
		}
		isRespelled := func(text string) bool { return strings.Trim(text, "ab/") != "" }
		if _, suspects, ok := Compare(m, n, plenty()); suspects == nil || slices.ContainsFunc(suspects, isRespelled) {
			require.False(t, slices.ContainsFunc(texts, differs), name)
			if ok {
				proofs++
			}
		} else {
			require.True(t, slices.ContainsFunc(suspects, differs), name)
		}

		chain, written := m.Then(n, plenty()), make(map[string]bool)
		for _, text := range texts {
			var want []string
			if middle, ok := a.apply(text); ok {
				want, written[middle] = run(n, middle), true
			}
			require.True(t, slices.Equal(want, run(chain, text)), "%s on %q", name, text)
		}
		if met, ok := Meet(m, n, plenty()); ok {
			require.NotEmpty(t, run(m, met[0]), name)
			require.Equal(t, run(m, met[0]), run(n, met[1]), name)
		} else {
			require.False(t, slices.ContainsFunc(texts, func(text string) bool { out, ok := b.apply(text); return ok && written[out] }), name)
		}
	}
	require.Greater(t, proofs, 20)
}

func TestUnicode(t *testing.T) {
	for expr, want := range map[string]bool{`.[^a]\W`: false, `(?i)ks[a-z][^k]`: false, "é": true, "ü": true, `\pL`: true, "[^ü]": true} {
		require.Equal(t, want, mustCompile(t, expr).Unicode, expr)
	}
}

func TestBudgetStopsAnExplosion(t *testing.T) {
	b := Budget(10_000)
	cells := Divide(All(), []*Regexp{mustCompile(t, `a.{40}$`)}, &b)
	require.True(t, b.Exhausted())
	require.Less(t, len(cells[0].whole), 2000)
}

func TestLowerPath(t *testing.T) {
	b := plenty()
	require.Equal(t, []string{"/ab%2Fc"}, run(LowerPath(), "/Ab%2FC"))

	replace := func(expr, with string) Machine {
		return mustCompile(t, expr).Replace([]Part{{Text: with}, {Group: 1}}, false, b)[0]
	}
	lowerThenTrim := LowerPath().Then(replace("^/a(.*)", ""), b)
	require.Equal(t, []string{"/b"}, run(lowerThenTrim, "/A/B"))
	_, suspects, _ := Compare(lowerThenTrim, replace("^/[aA](.*)", "").Then(LowerPath(), b), b)
	require.Empty(t, suspects)
	_, suspects, _ = Compare(lowerThenTrim, replace("^/[aA](.*)", ""), b)
	require.NotEmpty(t, suspects)

	// A letter that is written in its place has lost the client's spelling.
	_, suspects, _ = Compare(LowerPath(), replace("^A()$", "a"), b)
	require.Contains(t, suspects, string(rune(Respelled+'A')))

	upper, _ := mustCompile(t, "^Q$").Split(All(), b)
	lower, _ := mustCompile(t, "^[a-z]$").Split(All(), b)
	texts, ok := Meet(upper.Then(LowerPath(), b), lower, b)
	require.True(t, ok)
	require.Equal(t, [2]string{"Q", "q"}, texts)
}
