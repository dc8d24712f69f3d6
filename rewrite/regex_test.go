package rewrite_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/readdress/readdress/rewrite"
)

// This tries every short path, so that an expression matches never, once, twice
// and overlapping itself.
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

func TestNamedCaptures(t *testing.T) {
	for _, c := range []struct {
		action     rewrite.Action
		path, want string
	}{
		{rewrite.RewritePath(`^/(?P<kind>\w+)/(?<id>[^/]+)$`, "/${id}x/$1?id=${id}"), "/users/a&b", "/a&bx/users?id=a%26b"},
		{rewrite.RewritePath(`^/a(?P<rest>/b)?`, "/x${rest}/$${rest}"), "/a", "/x/$%7Brest%7D"},
		{rewrite.RewritePath(`^/(?P<2>a)(b)`, "/${2}"), "/ab", "/b"}, // a number is never a name
		{rewrite.ReplacePathRegex(`v(?P<n>\d)`, "${n}"), "/v1/%762", "/1/2"},
	} {
		if got, _, err := judge(t, program(c.action), rewrite.AfterLocation, rewrite.URL{Path: c.path}); err != nil || got.String() != c.want {
			t.Errorf("%v on %s: got %s, %v, want %s", c.action, c.path, got, err, c.want)
		}
	}
	for template, want := range map[string]string{"/${}": "names no group", "/${ID}": "names no group", "/${n}": "several groups", "/$ids": "write ${id}s"} {
		err := rewrite.Validate(rulesOf(rewrite.RewritePath(`(?P<id>a)(?P<n>b)|(?P<n>c)(d)`, template)), nil)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error with %q", template, err, want)
		}
	}
	m, err := rewrite.CompileMappings([]rewrite.Mapping{{From: `~^/u/(?P<id>\d+)`, To: "/users/${id}"}}, nil)
	if got, _ := (rewrite.Inverse{}).With(m).Location("/u/7"); got != "/users/7" {
		t.Errorf("mapped to %s, %v", got, err)
	}
}

// What a regular expression makes is as long as it may be, and no longer.
func TestRegexpAtMaxLength(t *testing.T) {
	for _, a := range []rewrite.Action{rewrite.RewritePath("^/a(b*)$", "/cc$1"), rewrite.ReplacePathRegex("a(b*)$", "cc$1")} {
		for most, want := range map[int]error{5: nil, 4: rewrite.ErrTooLong} {
			p := rewrite.MustCompile([]rewrite.Rule{{Action: a}}, &rewrite.Options{MaxLength: most})
			in := rewrite.URL{Path: "/abb"}
			out, _, err := judge(t, p, rewrite.AfterLocation, in)
			if err != want || err == nil && out.Path != "/ccbb" || err != nil && out != in {
				t.Errorf("%v with %d bytes: %v, %v", a, most, out, err)
			}
		}
	}
}
