package automata

import (
	"fmt"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/testseed"
)

// checkSteps checks that the second attempt runs each instruction only a few times at each position. A
// budget relies on that for the searches that it does not watch.
func checkSteps(t *testing.T, expr, text string) {
	t.Helper()
	re := mustCompile(t, expr)
	s := search[string]{text: text, offsets: make([]int, re.Offsets())}
	result := s.findRecording(re, 0)
	steps, most := s.work/workOfInstruction, int64((maxRepeated+1)*re.size*(len(text)+1))
	if result == gaveUp || steps > most {
		t.Errorf("%q on %d bytes: result %d after %d steps, want at most %d", expr, len(text), result, steps, most)
	}
}

func TestManyWaysIntoOneStretchTakeFewSteps(t *testing.T) {
	for _, expr := range []string{
		`\B{1,500}\B{1000}\b`,
		`[ab]{1,50}\B{89}a\b\B`,
		`a{1,40}?[ab]{60}\b\B`,
		`(?:a+){1,30}\B{100}\b\B`,
		`(?:a+?){1,30}(\B){100}\b\B`,
		`(?:` + strings.Repeat(`\Ba|(a)|`, 20) + `a)\B{200}\b\B`,
		`(?:\B{100}a{1,50})+\b\B`,
	} {
		checkSteps(t, expr, "/"+strings.Repeat("a", 125))
	}
}

func TestGeneratedRepeatsTakeFewStepsAndMatchLikeRegexp(t *testing.T) {
	r, joins := testseed.Rand(t, 1, 7), 0
	for range 800 {
		expr := ""
		for range 2 + r.IntN(3) {
			unit := pick(r, "a", "ab", "[ab]", `\B`, "(a)", "()", "a*", "a+?", `a|\B`, "(a)|.b", "(?i)a")
			expr += "(?:" + unit + ")" + fmt.Sprintf(pick(r, "{%d}", "{%d}", "{0,%d}", "{1,%d}?", "{%d,}"), 1+r.IntN(1<<r.IntN(7)))
		}
		expr = fmt.Sprintf(pick(r, "%s", "^%s$", "(%s)*b", "(?:%s)+?$"), expr)
		checkSteps(t, expr+`\b\B`, strings.Repeat("a", 100))
		compare(t, expr, strings.Repeat("a", r.IntN(30))+strings.Repeat("ab", r.IntN(10)))
		joins += mustCompile(t, expr).joins
	}
	if joins < 50 {
		t.Errorf("the expressions have only %d joins", joins)
	}
}
