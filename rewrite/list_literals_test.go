package rewrite_test

// Lists of the usual spellings of old addresses, against running the same rules one by one.

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
)

// fewPaths returns a random expression that usually matches a few paths.
func fewPaths(r *rand.Rand) string {
	pick := func(list ...string) string { return list[r.IntN(len(list))] }
	expr := "^/"
	for range 1 + r.IntN(3) {
		expr += pick("a", "b", "(a|ab)", "(b?)", "(a??)", "(/)?", "[ab]", "(?:a|(b)){1,2}", "((a)|b/)", "%2F", "%2[f1]", "%(2F|3a)", "[Aa]", "(?i:b)", "($|/a)", "a+")
	}
	return pick("", "", "", "^/?b$|", "/b$|") + expr + pick("$", "/?$", "(/|$)", "(/$|$)")
}

func shortPath(r *rand.Rand) string {
	path := "/"
	for range r.IntN(5) {
		path += []string{"a", "a", "b", "b", "/", "/", "A", "B", "%61", "%2F", "%2f", "%3a"}[r.IntN(12)]
	}
	return path
}

// An alternative that matches no path keeps an expression from being taken apart, and so leaves
// it to the automaton.
func TestHeavyLiteralsAgainstTheAutomaton(t *testing.T) {
	r, listed, matched := testseed.Rand(t, 52, 1), 0, 0
	for range optin.Sample(t, 1500) {
		expr := fewPaths(r)
		target := "/new"
		for group := range regexp.MustCompile(expr).NumSubexp() {
			target += fmt.Sprintf("-${%d}", group+1)
		}
		action := rewrite.RewritePath
		if r.IntN(2) == 0 {
			action = rewrite.ReplacePathRegex
		} else {
			target += []string{"", "?a=1", "?"}[r.IntN(3)]
		}
		reference := program(action(expr+"|#+", target))
		alone, list := program(action(expr, target)), program(lastList(8, func(string) rewrite.Action { return action(expr, target) })...)
		if strings.Contains(list.String(), "list of") {
			listed++
		}
		for range 100 {
			in := rewrite.URL{Path: shortPath(r), RawQuery: "q=1"}
			want, wantErr := applyHooks(reference, in)
			for _, p := range []*rewrite.Program{alone, list} {
				if got, err := applyHooks(p, in); got.upstream != want.upstream || err != wantErr {
					t.Fatalf("%v makes %v, %v of %v, want %v, %v\n%v", action(expr, target), got.upstream, err, in, want.upstream, wantErr, p)
				}
			}
			if want.upstream != in {
				matched++
			}
		}
	}
	if listed < optin.Sample(t, 400) || matched < optin.Sample(t, 3000) {
		t.Errorf("only %d expressions were indexed, and %d paths matched", listed, matched)
	}
}

// Any number of rules for the same fixed addresses compile, even outside a list.
func TestWhichExpressionsAreFixedAddresses(t *testing.T) {
	for expr, want := range map[string]bool{
		`^/old/?$`: true, `^/?old/?$`: true, `^/(en|de|fr)/old(\.html|/)?$`: true, `^/a$|^/b$`: true, `^/[Oo]ld$`: true, `^/v[1-9]$`: true,
		`^/caf%c3%a9-%C3%A9%C3%A9/?$`: true, `(?i)^/about/?$`: true, `^/café/?$`: true,
		`^/old/?`: false, `/old/?$`: false, `^/old.html$`: false, `^/old/*$`: false, `^/[a-z]$`: false,
		`^/a%2[f]/?$`: false, `(?m)^/old/?$`: false,
	} {
		err := rewrite.Validate(rulesOf(numbered(100, func(string) rewrite.Action { return rewrite.RewritePath(expr, "/new") })...), nil)
		if (err == nil) != want {
			t.Errorf("100 times %s: %v", expr, err)
		}
	}
}

// The expression is not anchored at its end, so ReplacePathRegex keeps what follows the match.
func TestReplacePathRegexKeepsItsMeaningInAList(t *testing.T) {
	list := lastList(10, func(i string) rewrite.Action { return rewrite.ReplacePathRegex("^/old"+i+"/?$", "new"+i) })
	list = append(list, rewrite.Last(rewrite.ReplacePathRegex("^/(a|b)", "/c")))
	for in, want := range map[string]string{"/old3/?q": "/new3?q", "/old3/x": "/old3/x", "/b/x": "/c/x"} {
		if got := rewritten(t, in, list...); got != want {
			t.Errorf("%s became %s, want %s", in, got, want)
		}
	}
}

// judge compares the index with Explain, which runs the rules one by one.
func TestHeavyTemplatesThatBeginWithAParameter(t *testing.T) {
	r, matched := testseed.Rand(t, 52, 2), 0
	pick := func(list ...string) string { return list[r.IntN(len(list))] }
	for range optin.Sample(t, 150) {
		var list []rewrite.Action
		for i := range 20 + r.IntN(44) {
			start := pick("", "", "", "h.example") + pick("/{lang}", "/{lang}", "/{lang}", "/a/{lang}")
			middle, end := pick("/a", "/b", "/%2f", "/a/b", "/{x}/a", "/a/{x}/b"), pick("", "", "", "/", "/{$}", "/{y}", "/{y...}", "/{y...}")
			to := pick("/new/N/{lang}", "/{lang}/N", "/N", "/{lang}/N/{lang}", "/N/{lang}/")
			if strings.Contains(end, "y") {
				to = pick(to, to+"{y}", to+"x/{y}/end", "/{y}"+to+"{y}")
			}
			to = strings.Replace(to, "N", fmt.Sprint(i), 1)
			list = append(list, rewrite.Last(rewrite.RewriteURL(start+middle+end+pick("", "", "", "?p=1"), to)))
		}
		p := program(list...)
		for range 60 {
			in := rewrite.URL{Host: pick("h.example", "x.com"), RawQuery: pick("", "p=1")}
			for range 1 + r.IntN(5) {
				in.Path += pick("/a", "/a", "/b", "/%61", "/%2F", "/%2f", "/", "/en")
			}
			checkMatched(t, p, in)
			if out, _, _ := judge(t, p, rewrite.AfterLocation, in); out != in {
				matched++
			}
		}
	}
	if matched < optin.Sample(t, 1000) {
		t.Errorf("only %d requests matched", matched)
	}
}

// A stored result does not get past the limit on length that holds for the rule itself.
func TestStoredResultsThatAreTooLong(t *testing.T) {
	p := program(lastList(10, listKinds["in between"])...)
	const limit, added = 2 << 20, len("/new")
	for length, want := range map[int]error{limit - added: nil, limit - added + 1: rewrite.ErrTooLong, limit + 100: rewrite.ErrTooLong} {
		u := withPath("/en/3/" + strings.Repeat("a", length-len("/en/3/")))
		if _, err := p.Apply(rewrite.AfterLocation, &u, nil); err != want {
			t.Errorf("a path of %d bytes: %v, want %v", length, err, want)
		}
	}
}

func TestWorkOfTemplatesWithManyParts(t *testing.T) {
	cost.NewCounter(t).Linear("parts", 100, func(n int) func() {
		from := ""
		for i := range n {
			from += fmt.Sprintf("/{p%d}/a", i)
		}
		list := lastList(10, func(i string) rewrite.Action { return rewrite.RewritePathTemplate(from+"/"+i, "/new") })
		return applying(withPath(strings.Repeat("/x/a", n)+"/9"), list...)
	})
}

// BenchmarkListRatio compares lists of 100,000 rules with one of as many literal paths.
func BenchmarkListRatio(b *testing.B) {
	asking := func(kind string, different int) cost.Setup {
		return func() func(int) {
			const n = 100_000
			p, s, paths := program(lastList(n, listKinds[kind])...), new(rewrite.Scratch), make([]string, different)
			for i := range paths {
				paths[i] = oldAddress((i + 1) * 7919 % n).Path
			}
			return func(times int) {
				for i := range times {
					s.Reuse()
					p.Apply(rewrite.AfterLocation, &rewrite.URL{Path: paths[i&(different-1)]}, s)
				}
			}
		}
	}
	for _, kind := range []string{"optional slash", "capture", "language", "in between"} {
		for _, different := range []int{16, 4096} {
			cost.Ratio(b, fmt.Sprintf("%s/%d addresses", kind, different), asking("template", different), asking(kind, different))
		}
	}
}
