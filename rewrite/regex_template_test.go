package rewrite_test

import (
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
)

func TestTemplatesOfPackageRegexp(t *testing.T) {
	replace, whole := rewrite.ReplacePathRegex, rewrite.RewritePath
	for _, c := range []struct {
		action   rewrite.Action
		in, want string
	}{
		{replace(`^/users/(?P<id>\d+)$`, "/people/$id"), "/users/7", "/people/7"},
		{whole(`/(?P<user_id>\d+)`, "/people/$user_id.json?id=$user_id"), "/a/7/b", "/people/7.json?id=7"},
		{replace(`\d+`, "n$0-${0}x"), "/1/22", "/n1-1x/n22-22x"},
		{whole(`/(a)(b)`, "$0/$2/$1?all=$0"), "/x/ab/y", "/ab/b/a?all=%2Fab"},
		{whole(`^/a|/b$`, "/x$0"), "/c/b", "/x/b"},
		{whole(`^/\Qa$`, "/x$0"), "/a$", "/x/a$"},
		{whole(`(?m)^/a$`, "/x$0"), "/a", "/x/a"},

		// These compiled before Go's forms did, and Go reads them as names.
		{replace(`(a)`, "$1x"), "/a", "/ax"},
		{replace(`(a)`, "$10"), "/a", "/a0"},
		{whole(`\.(json)$`, "?format=$1"), "/a.json", "/?format=json"},

		// The query part goes before the request's query, and the rest of the path stays in the path.
		{replace(`/articles/([a-z]*)`, "/article?id=$1"), "/blog/articles/x?p=1", "/blog/article?id=x&p=1"},
		{replace(`/articles/([a-z]*)`, "/article?id=$1"), "/articles/x/comments", "/article/comments?id=x"},
		{replace(`/articles/([a-z]*)`, "/article?id=$1"), "/other?p=1", "/other?p=1"},
		{replace(`\.(json|xml)$`, "?format=$1"), "/a.json?p=1", "/a?format=json&p=1"},
		{replace(`^/a\.(json|xml)$`, "?format=$1"), "/a.xml", "/?format=xml"},
		{replace(`/tag-([^/]*)`, "?tag=$1"), "/tag-a/posts/tag-b&c=%3F?p=1", "/posts?tag=a&tag=b%26c%3D%3F&p=1"},
		{replace(`/tag-([^/]*)`, "?tag=$1?"), "/tag-a/tag-b?p=1", "/?tag=a&tag=b"},
		{replace(`/tag-([^/]*)`, "?$1"), "/tag-/tag-a/tag-/tag-b", "/?a&b"},
		{replace(`/old`, "/new?"), "/a/old/old?p=1", "/a/new/new"},
	} {
		if got := rewritten(t, c.in, c.action); got != c.want {
			t.Errorf("%v makes %s of %s, want %s", c.action, got, c.in, c.want)
		}
	}
}

func TestHeavyReplacePathRegexAgainstReplaceAllString(t *testing.T) {
	r, changed := testseed.Rand(t, 68, 1), 0
	join := func(most int, pieces ...string) (text string) {
		for range r.IntN(most + 1) {
			text += pieces[r.IntN(len(pieces))]
		}
		return text
	}
	for range optin.Sample(t, 1500) {
		expr := join(1, "^", "^/", "(?i)") + join(2, "a", "/", "b*", "[ab]") + "(?P<id>" + join(2, "a", "b+", ".", "a|/", ".*") + ")" +
			join(2, "(b)?", "/", "(.*)") + join(1, "$", "|b$")
		re := regexp.MustCompile(expr)
		references := []string{"/", "x", "-", "$$", "$0-", "${0}", "$1/", "${1}", "$id-", "${id}"}
		template, value := join(4, references...), join(2, references...)
		plain, withQuery := program(rewrite.ReplacePathRegex(expr, template)), program(rewrite.ReplacePathRegex(expr, template+"?v="+value))
		for range 10 {
			in := withPath("/a" + join(6, "a", "b", "/a", "B", "c"))
			in.RawQuery = ""
			want := "/" + strings.TrimLeft(re.ReplaceAllString(in.Path, template), "/")
			var values []string
			for _, match := range re.FindAllStringSubmatchIndex(in.Path, -1) {
				values = append(values, string(re.ExpandString(nil, value, in.Path, match)))
			}
			got, _, err := judge(t, plain, rewrite.AfterLocation, in)
			if got.Path != want || err != nil {
				t.Fatalf("%s and %s make %s, %v of %s, want %s", expr, template, got.Path, err, in.Path, want)
			}
			got, _, err = judge(t, withQuery, rewrite.AfterLocation, in)
			query, _ := url.ParseQuery(got.RawQuery)
			if got.Path != want || err != nil || len(query["v"]) != len(values) || strings.Join(query["v"], " ") != strings.Join(values, " ") {
				t.Fatalf("%s and %s?v=%s make %v, %v of %s, want %s and %q", expr, template, value, got, err, in.Path, want, values)
			}
			if want != in.Path {
				changed++
			}
		}
	}
	if changed < optin.Sample(t, 5000) {
		t.Errorf("only %d paths changed", changed)
	}
}

func TestQueryOfManyMatchesIsBounded(t *testing.T) {
	p := program(rewrite.ReplacePathRegex("a", "?"+strings.Repeat("x", 60_000)))
	u := withPath("/" + strings.Repeat("a", 100))
	if _, err := p.Apply(rewrite.AfterLocation, &u, nil); err != rewrite.ErrTooLong {
		t.Errorf("got %v", err)
	}
}

// $0 is mapped back wherever a group around the whole expression is.
func TestInverseOfTheFormsOfPackageRegexp(t *testing.T) {
	for _, action := range actions(
		rewrite.RewritePath(`^/old/(?P<rest>.*)$`, "/new/old/$rest"),
		rewrite.RewritePath(`^/old/.*$`, "/new$0"),
		rewrite.ReplacePathRegex(`^/old/.+`, "/new${0}"),
		rewrite.ReplacePathRegex(`^.*`, "/new$0"),
	) {
		_, v := inverseAfter("/old/a", "", actions(action))
		if got, _ := v.Location("/new/old/b"); got != "/old/b" || program(action).Invertible() != nil {
			t.Errorf("%v maps back to %s; Invertible returns %v", action, got, program(action).Invertible())
		}
	}
	withQuery := rewrite.ReplacePathRegex(`^/old/(.*)`, "/new/$1?from=old")
	if _, v := inverseAfter("/old/a", "", actions(withQuery)); program(withQuery).Invertible() == nil {
		t.Errorf("%v counts as reversible: %v", withQuery, v)
	}
}

func TestLintOfTheFormsOfPackageRegexp(t *testing.T) {
	for template, want := range map[string]string{
		"/$id": "", "/x$0": "", "/${0}1": "", "?id=$id": "", "/a?at=12:30": "",
		`/\0`: "write $0 for the whole match", "/{id}": "write ${id}", "/a?id=:id": "write ${id}", "/$10": "write ${1}0",
	} {
		found := program(rewrite.ReplacePathRegex(`^/(?P<id>\d+)`, template)).Lint()
		if (len(found) > 0) != (want != "") || want != "" && !strings.Contains(found.Error(), want) {
			t.Errorf("%s: got %v, want %q", template, found, want)
		}
	}
}

// A query part that is one capture, wherever the capture begins and however long
// it is.
func TestTemplateQueryOfOneCapture(t *testing.T) {
	for _, c := range []struct{ regex, in, want string }{
		{`^(/a)$`, "/a", "%2Fa"},
		{`^(/)$`, "/", "%2F"},
		{`^/(a)$`, "/a", "a"},
		{`^/(b)?a$`, "/a", ""},
	} {
		out, _, err := judge(t, program(rewrite.RewritePath(c.regex, "/x?$1")), rewrite.AfterLocation, rewrite.URL{Path: c.in})
		if err != nil || out.Path != "/x" || strings.TrimPrefix(out.RawQuery, "?") != c.want {
			t.Errorf("%s on %s: %v, %v, want %q", c.regex, c.in, out, err, c.want)
		}
	}
}

// "$$" is a dollar sign, in the path and in the query of a template.
func TestTemplateDollars(t *testing.T) {
	for _, c := range []struct{ template, path, query string }{
		{"/b$$1", "/b$1", ""},
		{"/$$", "/$", ""},
		{"/$$$1", "/$x", ""},
		{"/b?k=$$1", "/b", "k=$1"},
	} {
		out, _, err := judge(t, program(rewrite.RewritePath("^/a(.*)$", c.template)), rewrite.AfterLocation, rewrite.URL{Path: "/ax"})
		if query := strings.ReplaceAll(out.RawQuery, "%24", "$"); err != nil || out.Path != c.path || query != c.query {
			t.Errorf("%s: %v, %v, want %s?%s", c.template, out, err, c.path, c.query)
		}
	}
}
