package rewrite_test

import (
	"regexp"
	"testing"

	"github.com/readdress/readdress/rewrite"
)

// Paths in which the literal prefix occurs once take a shortcut. This tries every
// short path, so that it also occurs never, twice and overlapping itself.
func TestReplacePathRegexFindsEveryMatch(t *testing.T) {
	paths := []string{"/"}
	for i := 0; len(paths[i]) < 7; i++ {
		paths = append(paths, paths[i]+"a", paths[i]+"b", paths[i]+"A")
	}
	for _, expr := range []string{`(aa)`, `aa(b)`, `ab(a?)`, `a(b*)$`, `^/a(b+)$`, `(?i)a(b)`, `(a|bb)`, `(ab|aA)`} {
		re := regexp.MustCompile(expr)
		p := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.ReplacePathRegex(expr, "x$1")}}, nil)
		for _, path := range paths {
			want := re.ReplaceAllString(path, "x$1")
			if want[0] != '/' {
				want = "/" + want
			}
			u := rewrite.URL{Path: path}
			if _, err := p.Apply(rewrite.AfterLocation, &u, nil); err != nil || u.Path != want {
				t.Fatalf("%s on %s: got %s, %v, want %s", expr, path, u.Path, err, want)
			}
		}
	}
}
