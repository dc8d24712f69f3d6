package rewrite_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testurl"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

func ExampleRewritePathTemplate() {
	program := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.RewritePathTemplate("/users/{id}/files/{rest...}", "/files/{rest}?user={id}")},
	}, nil)
	u := rewrite.URL{Path: "/users/tom&jerry/files/2026/plan.pdf", RawQuery: "page=2"}
	_, err := program.Apply(rewrite.AfterLocation, &u, nil)
	fmt.Println(u, err)
	// Output: /files/2026/plan.pdf?user=tom%26jerry&page=2 <nil>
}

func ExampleRewritePathTemplate_redirect() {
	program := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.RewritePathTemplate("/users/{id}", "/profiles/{id}.json")},
	}, nil)
	client := rewrite.URL{Path: "/users/me"}
	upstream := client
	result, err := program.Apply(rewrite.AfterLocation, &upstream, nil)
	fmt.Println(upstream, err)
	fmt.Println(rewrite.NewInverse(client, upstream, result).Location("/profiles/7.json"))
	// Output:
	// /profiles/me.json <nil>
	// /users/7 true
}

// outcome returns what p makes of a request target, or the name of the error.
func outcome(t *testing.T, p *rewrite.Program, target string) string {
	t.Helper()
	in, _ := rewrite.ParseTarget("", "", target)
	out, _, err := judge(t, p, rewrite.AfterLocation, in)
	if err != nil {
		return errorNames[err]
	}
	return out.String()
}

func TestPathTemplates(t *testing.T) {
	for _, c := range []struct{ from, to, in, want string }{
		{"/u/{id}", "/p/{id}", "/%75/%37%2f?q", "/p/%37%2f?q"},
		{"/u/{id}", "/p/{id}", "/u/", "/u/"},
		{"/u/{id}", "/p/{id}", "/u/7/", "/u/7/"},
		{"/u/{id}", "/p/{id}", "/u%2F7", "/u%2F7"},
		{"/u/{id}/x", "/p/{id}", "/u//x", "/u//x"},
		{"/café/{id}", "/thé/{id}-{id}", "/caf%c3%a9/7", "/th%C3%A9/7-7"},
		{"/u/{id}", "/p?id={id}", "/u/a+b&c=%23%2525?id=1", "/p?id=a%2Bb%26c%3D%23%2525&id=1"},
		{"/u/{id}", "/$metadata?$top={id}?", "/u/7?q", "/$metadata?$top=7"},
		{"/a/{r...}", "/b/{r...}", "/a", "/a"},
		{"/a/{r...}", "/b/{r...}", "/a/", "/b/"},
		{"/{x}/{r...}", "/{r}", "/a//other.example", "/other.example"},
		{"/a/{r...}", "/b/..{r}", "/a/", "ErrDotSegment"},
		{"/a/{r...}", "/b/%2e{r}", "/a//x", "ErrDotSegment"},
		{"/{x}/{y}", "/{x}{y}", "/./.", "ErrDotSegment"},
		{"/{x}/", "/b/{x}/", "/a/c/d", "/b/a/c/d"},
		{"/a/", "/b", "/a/c", "/b"},
		{"/a/", "/b/{$}", "/a/c", "/b/"},
		{"/a/{$}", "/b/", "/a/c", "/a/c"},
		{"/{$}", "/home", "/", "/home"},
	} {
		if got := outcome(t, program(rewrite.RewritePathTemplate(c.from, c.to)), c.in); got != c.want {
			t.Errorf("%s to %s on %s: got %s, want %s", c.from, c.to, c.in, got, c.want)
		}
	}
	doubling := numbered(64, func(string) rewrite.Action { return rewrite.RewritePathTemplate("/{x}", "/{x}{x}") })
	if got := outcome(t, program(doubling...), "/a"); got != "ErrTooLong" {
		t.Errorf("doubling the path 64 times gives %.20s", got)
	}
	if err := rewrite.Validate(rulesOf(append(doubling, doubling[0])...), nil); err == nil {
		t.Error("65 templates compile")
	}
}

func TestPathTemplateErrors(t *testing.T) {
	for _, c := range []struct{ from, to, want string }{
		{"/v{n}{m}", "/{n}", "from@5"},
		{"/v{n...}", "/{n}", "from@2"},
		{"u/{id}", "/{id", "from@0 to@1"},
		{"/{id}", "/p/{ID}", "to@3"},
		{"/{id}", "/p?q={x}", "to@5"},
		{"/{id}", "/${id}", "to@1"},
		{"/{id}", "/$1", "to@1"},
		{"/{id}", "/id}", "to@3"},
		{"/{id}", "{id}", "to@0"},
		{"/{id}", "", "to@0"},
		{"/{id}", "/%2{id}", "to@1"},
		{"/{id}", "/{id}/../x", "to@6"},
		{"/{id}", "//{id}", "to@1"},
		{"/{id}", "/..{$}", "to@3"},
		{"/a/", "/{}", "to@1"},
	} {
		errs, _ := errors.AsType[rewrite.RuleErrors](rewrite.Validate(rulesOf(rewrite.RewritePathTemplate(c.from, c.to)), nil))
		var got []string
		for _, e := range errs {
			got = append(got, fmt.Sprint(e.Param, "@", e.Offset))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s to %s: got %v, want errors at %s", c.from, c.to, errs, c.want)
		}
	}
}

func randomTemplate(r *rand.Rand) rewrite.Action {
	for {
		if a := rewritetest.Action(r); a.Op() == rewrite.OpRewritePathTemplate {
			return a
		}
	}
}

var parameter, mixedSegment = regexp.MustCompile(`\{\w+\}`), regexp.MustCompile(`[^/]\{|\}[^/]`)

// viaServeMux is the slow reference for RewritePathTemplate. It returns the
// decoded path and the template's query.
func viaServeMux(from, to, target string) (path, query string, matched bool) {
	toPath, toQuery, _ := strings.Cut(to, "?")
	if strings.HasSuffix(from, "/") && strings.HasSuffix(toPath, "/") {
		from, toPath = from+"{unnamed...}", toPath+"{unnamed}"
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+from, func(_ http.ResponseWriter, r *http.Request) {
		value := func(p string) string {
			return strings.ReplaceAll(url.QueryEscape(r.PathValue(strings.Trim(p, "{}"))), "+", "%20")
		}
		path, _ = url.PathUnescape(parameter.ReplaceAllStringFunc(toPath, value))
		query, matched = parameter.ReplaceAllStringFunc(strings.TrimSuffix(toQuery, "?"), value), true
	})
	mux.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", target, nil))
	return path, query, matched
}

func TestPathTemplatesAgainstServeMux(t *testing.T) {
	r := testseed.Rand(t, 5, 5)
	matches := 0
	for range 3000 {
		a := randomTemplate(r)
		for mixedSegment.MatchString(a.Args()[0]) { // ServeMux has none
			a = randomTemplate(r)
		}
		in := rewrite.URL{Path: testurl.For(r, rulesOf(a)).Path}
		out, _, err := judge(t, program(a), rewrite.AfterLocation, in)
		// ServeMux redirects a double slash, and takes the segment %2F for a final slash.
		if decoded, _ := url.PathUnescape(in.Path); strings.Contains(decoded, "//") {
			continue
		}
		path, query, matched := viaServeMux(a.Args()[0], a.Args()[1], in.Path)
		got, _ := url.PathUnescape(out.Path)
		makesDots := countSegments(path, ".") > 0 || escape.CountDots(path).Hidden.Exceeds(escape.CountDots(in.Path).Hidden)
		switch {
		case !matched && err == nil && out == in:
		case matched && err == rewrite.ErrDotSegment && makesDots:
		case matched && err == nil && got == "/"+strings.TrimLeft(path, "/") && out.RawQuery == query:
			matches++
		default:
			t.Fatalf("%v on %s: got %s, %v; ServeMux gives %q, %q", a, in, out, err, path, query)
		}
	}
	if matches < 1000 {
		t.Errorf("only %d paths matched", matches)
	}
}
