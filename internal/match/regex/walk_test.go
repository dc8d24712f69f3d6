package regex

import (
	"regexp"
	"slices"
	"testing"

	"github.com/readdress/readdress/internal/test/testseed"
)

func TestWalkerSpells(t *testing.T) {
	for expr, want := range map[string]bool{
		`/(api|v2)/health`: true, `/(v1|v2)/`: true, `/(?i:V2)/`: true, `/(en/)?v2(/|$)`: true, `/v2`: true, `/(x\||[|]|v2)/`: true,
		`/v[12]/`: false, `/v./`: false, `/v`: false, `/v22/`: false, `/v2$`: false, `/V2/`: false, `/(?P<v2>[^/]+)/v2/`: false, `/(v2`: false,
	} {
		if got := NewWalker(expr).Spells("/v2/", false); got != want {
			t.Errorf("%s: got %t, want %t", expr, got, want)
		}
	}
}

// A Walker that denied a beginning of a matching path would leave a guard open.
func TestWalkerAdmitsEveryBeginningOfAMatch(t *testing.T) {
	random := testseed.Rand(t, 98, 1)
	join := func(pieces ...string) string {
		text := "/"
		for range 4 {
			text += pieces[random.IntN(len(pieces))]
		}
		return text
	}
	matches, denials := 0, 0
	for range 500 {
		expr := join("a", "b", "/", "", "[^/]+", ".*", "(a|b/)", "(?i:A)", "(/|$)", `\b`, "(a|)+", "|/a", "$", `\|?`, `\Q|\E*`)
		reference, walker := regexp.MustCompile("^(?:"+expr+")"), NewWalker(expr)
		for range 20 {
			path := join("a", "b", "/", "A", "")
			mayBegin := walker.MayBegin(path[:1+random.IntN(len(path))], false)
			switch isMatch := reference.MatchString(path); {
			case isMatch && !mayBegin:
				t.Fatalf("%s matches %s", expr, path)
			case isMatch:
				matches++
			case !mayBegin:
				denials++
			}
		}
	}
	if min(matches, denials) < 1000 {
		t.Errorf("%d matches and %d denials are too few for the test to mean much", matches, denials)
	}
}

func TestRespellFindsAMatchingCaseWheneverThereIsOne(t *testing.T) {
	random := testseed.Rand(t, 99, 1)
	join := func(pieces ...string) string {
		text := "/"
		for range 4 {
			text += pieces[random.IntN(len(pieces))]
		}
		return text
	}
	changes := 0
	for range 1000 {
		expr := join("a", "B", "/", "", "[^/]+", "[a-z]*", "[^A]", ".*", "(a|B/)", "(?i:A)", "(/|$)", `\b`, "(a|)+", "|/A", "$")
		reference, walker := regexp.MustCompile("^(?:"+expr+")"), NewWalker(expr)
		for range 20 {
			path := join("a", "b", "/", "A", "B", "")
			isFree, cases := make([]bool, len(path)), []string{path}
			for i := range path {
				isFree[i] = path[i] != '/' && random.IntN(4) > 0
				if isFree[i] {
					for _, c := range cases {
						cases = append(cases, c[:i]+string(c[i]^('a'-'A'))+c[i+1:])
					}
				}
			}
			want, steps := slices.DeleteFunc(cases, func(c string) bool { return !reference.MatchString(c) }), 1000
			got := walker.Respell(path, isFree, &steps)
			if !slices.Contains(want, got) && (got != "" || len(want) > 0) {
				t.Fatalf("%s on %s with %v: got %q, want one of %q", expr, path, isFree, got, want)
			}
			if got != "" && got != path {
				changes++
			}
		}
	}
	if changes < 500 {
		t.Errorf("only %d paths have changed", changes)
	}
}
