package rewrite_test

import (
	"testing"

	"github.com/readdress/readdress/rewrite"
)

// A path of two bytes may begin with two slashes, whoever has put the first.
func TestShortestDoubleSlash(t *testing.T) {
	for _, c := range []struct {
		action   rewrite.Action
		in, want string
	}{
		{rewrite.TrimPathText("/a"), "/a//", "/"},
		{rewrite.TrimPathText("/a"), "/a/", "/"},
		{rewrite.TrimPathText("/a"), "/ab", "/b"},
		{rewrite.ReplacePathText("/a", "/"), "/a/", "/"},
		{rewrite.ReplacePathText("/a", "/"), "/ab", "/b"},
		{rewrite.StripPathSegments(1), "/a//", "/"},
		{rewrite.StripPathSegments(1), "/a/b", "/b"},
	} {
		out, _, err := judge(t, program(c.action), rewrite.AfterLocation, rewrite.URL{Path: c.in})
		if err != nil || out.Path != c.want {
			t.Errorf("%v of %s: %s, %v, want %s", c.action, c.in, out.Path, err, c.want)
		}
	}
}
