// What regular expressions match, also among escapes, and what their templates write.

package rewrite_test

import (
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/texts"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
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

// markEscapes replaces the three characters of each escape by runes that tell where they came from.
func markEscapes(path string) []rune {
	marked := []rune(path)
	for i, c := range path {
		if c == '%' {
			marked[i], marked[i+1], marked[i+2] = firstMark+rune(3*i), firstMark+rune(3*i+1), firstMark+rune(3*i+2)
		}
	}
	return marked
}

const firstMark = 0x3000 // divisible by three

// separatesAnEscape is the slow reference. It expands a template with the marked path, and looks for a mark
// that lacks one of its neighbors.
func separatesAnEscape(re *regexp.Regexp, template, path string, all bool) bool {
	marked, end := markEscapes(path), 0
	var result []rune
	for _, m := range re.FindAllStringSubmatchIndex(path, map[bool]int{false: 1, true: -1}[all]) {
		if all {
			result, end = append(result, marked[end:m[0]]...), m[1]
		}
		for _, piece := range regexp.MustCompile(`\$\d|.`).FindAllString(template, -1) {
			if piece[0] != '$' {
				result = append(result, 'x')
			} else if group := int(piece[1] - '0'); m[2*group] >= 0 {
				result = append(result, marked[m[2*group]:m[2*group+1]]...)
			}
		}
	}
	if all {
		result = append(result, marked[end:]...)
	}
	for i, r := range result {
		start := i - int(r%3)
		if r >= firstMark && (start < 0 || start+3 > len(result) || !slices.Equal(result[start:start+3], []rune{r - r%3, r - r%3 + 1, r - r%3 + 2})) {
			return true
		}
	}
	return false
}

// The shortcut, the machine, a list of Last rules and a list of redirects refuse exactly the same requests.
func TestEscapesStayWhole(t *testing.T) {
	paths := texts.UpTo("/", []string{"a", "2", "%20", "%C3%A2"}, 3)
	var fillers []rewrite.Action
	for i := range 10 {
		fillers = append(fillers, rewrite.Last(rewrite.RewritePath(fmt.Sprintf(`^/z%d(\d+)`, i), "/")))
	}
	for _, expr := range []string{`^/(.*?)(\d+)$`, `^/(.*)(.)$`, `^/(..)(.*)`, `(\d)(\d?)`, `([^/]+)(/|$)`, `(a?)(0)`} {
		re := regexp.MustCompile(expr)
		for _, template := range []string{"/$2", "/$1", "/$1$2", "/$1-$2", "/$2$1", "/x$0", "/x", "/x?q=$2", "/x?q=$1$2"} {
			whole := rewrite.RewritePath(expr, template)
			programs := []*rewrite.Program{
				program(whole), program(whole, rewrite.ReplacePathRegex("^/never", "/")), program(append(fillers[:10:10], rewrite.Last(whole))...),
			}
			redirects, err := redirect.Compile([]redirect.Rule{{Path: expr, To: template}}, nil)
			require.NoError(t, err)
			inPath, _, hasQuery := strings.Cut(template[1:], "?")
			each := program(rewrite.ReplacePathRegex(expr, inPath))
			for _, path := range paths {
				var want error
				if separatesAnEscape(re, template, path, false) {
					want = rewrite.ErrPath
				}
				for _, p := range programs {
					_, _, err := judge(t, p, rewrite.AfterLocation, withPath(path))
					require.Equal(t, want, err, "%s to %s on %s:\n%v", expr, template, path, p)
				}
				_, err := redirects.Find(withPath(path))
				require.Equal(t, want, err, "the redirect %s to %s on %s", expr, template, path)
				if !hasQuery {
					_, _, err = judge(t, each, rewrite.AfterLocation, withPath(path))
					require.Equal(t, separatesAnEscape(re, inPath, path, true), err != nil, "each %s to %s on %s", expr, inPath, path)
				}
			}
		}
	}
}

func TestCapturesThatRejoinInTheQueryKeepTheirText(t *testing.T) {
	got := applied(t, program(rewrite.RewritePath(`^/(.*)(.)$`, "/find?q=$1$2")), withPath("/caf%C3%A9"))
	query, err := url.ParseQuery(got.RawQuery)
	require.NoError(t, err)
	assert.Equal(t, "café", query.Get("q"))
}

func TestAnExpressionThatNamesAPartOfAnEscapeMayTakeItApart(t *testing.T) {
	assert.Equal(t, "/code/20", applied(t, program(rewrite.RewritePath(`^/a%(2[0B])$`, "/code/$1")), withPath("/a%20")).Path)

	for _, whole := range []string{`[\w%]*?`, `(?:%2[Ff])?.*?`, `(?:%[0-9A-Fa-f]{2})?.*?`, `(?:%..)?.*?`} {
		_, _, err := judge(t, program(rewrite.RewritePath(`^/`+whole+`(\d+)$`, "/$1")), rewrite.AfterLocation, withPath("/a%2012"))
		assert.ErrorIs(t, err, rewrite.ErrPath, whole)
	}
}

func TestAnExpressionWithAnAccentBecomesAPrefix(t *testing.T) {
	p := program(rewrite.RewritePath(`^/café(/|$)(.*)`, "/coffee/$2"))
	assert.NotContains(t, p.String(), "regex")
	assert.Equal(t, "/coffee/a", applied(t, p, withPath("/caf%c3%a9/a")).Path)
}

func TestTheEscapesOfAnExpressionCountForItsSize(t *testing.T) {
	_, err := rewrite.Compile(rulesOf(rewrite.RewritePath(`^/[a-zä]{1,999}$`, "/")), nil)
	assert.ErrorContains(t, err, `"^/[a-zä]{1,999}$" compiles to`)
	assert.ErrorContains(t, err, "three for each byte that a path has as an escape")
}

func TestTheRemedyForARuleThatReplacesOddCharacters(t *testing.T) {
	assert.ErrorContains(t, program(rewrite.ReplacePathRegex(`[^\w/.-]+`, "-")).Lint(), "match whole escapes")
	for _, expr := range []string{`(?:%..|[^\w/.-])+`, " +"} {
		p := program(rewrite.ReplacePathRegex(expr, "-"))
		assert.Equal(t, "/a-b", applied(t, p, withPath("/a%20%20b")).Path)
		assert.Empty(t, p.Lint())
	}
}

func TestLintReportsWhatDoesNotMatchAsItsEscape(t *testing.T) {
	for expr, want := range map[string]string{
		`^/u/[a-zäöü%]+$`: "digit by digit", `^/[%ä]+$`: "digit by digit", `^/[\pL%]+`: "digit by digit", `^/(?:a|[^[:ascii:]])+`: "over 128",
		`\büber\b`: "no boundary of a word", "^/a\u200b/b$": "%E2%80%8B", "^/a/b\u00a0$": "%C2%A0",
	} {
		assert.ErrorContains(t, program(rewrite.RewritePath(expr, "/x")).Lint(), want, expr)
	}
	assert.Empty(t, program(rewrite.RewritePath(`^/[\wäöü%]+\b`, "/x")).Lint())
}
