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

func TestLaterRulesSeeOneSlashAtTheBeginningOfAReplacement(t *testing.T) {
	for _, first := range []rewrite.Action{
		rewrite.RewritePath("^/api(.*)", "/$1"),
		rewrite.RewritePath("/(?:api|v1)(.*)", "/$1"),
		rewrite.ReplacePathRegex("^/(api|v1)(/.*)?$", "/$2"),
		rewrite.ReplacePathRegex("^/api", "/"),
	} {
		for later, want := range map[*rewrite.Action]string{
			new(rewrite.ReplacePathPrefix("/x", "/matched")): "/matched",
			new(rewrite.AddPathPrefix("/v2")):                "/v2/x",
		} {
			u := rewrite.URL{Path: "/api/x"}
			_, err := program(first, *later).Apply(rewrite.AfterLocation, &u, nil)
			if err != nil || u.Path != want {
				t.Errorf("%v and %v give %s, %v; want %s", first, later, u.Path, err, want)
			}
		}
	}
}
