package rewriting

import (
	"regexp"
	"testing"

	"github.com/readdress/readdress/bench/internal/measure"
	"github.com/readdress/readdress/rewrite"
)

func findLoop(expr, path string) measure.Loop {
	re := regexp.MustCompile(expr)
	return func(n int) {
		for range n {
			re.FindStringSubmatchIndex(path)
		}
	}
}

func TestPatterns(t *testing.T) {
	for _, c := range patternCases() {
		u := path(c.path)(usual)
		_, err := program(t, &Scenario{Actions: c.actions}).Apply(rewrite.AfterLocation, &u, new(rewrite.Scratch))
		if err != nil || u.Path != c.want {
			t.Errorf("%s: Apply makes %s, error %v, want %s", c.name, u.Path, err, c.want)
		}
		if !regexp.MustCompile(c.expr).MatchString(c.path) {
			t.Errorf("%s: %s does not match %s", c.name, c.expr, c.path)
		}
	}
}
