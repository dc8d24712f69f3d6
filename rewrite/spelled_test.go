// Dot-segments with a path parameter, such as "..;", which Tomcat resolves like "..".

package rewrite_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/texts"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

// everyWay returns programs that all do what the actions do to a path, but take different ways
// through Apply. The rules that it adds never match, although some spell out a segment of their own.
func everyWay(list ...rewrite.Action) map[string]*rewrite.Program {
	final := len(list) - 1
	before, last := list[:final:final], rewrite.Last(list[final])
	unrelated := func(to string) (rules []rewrite.Action) {
		for i := range 4 {
			from := fmt.Sprint("/other", i)
			rules = append(rules, rewrite.Last(rewrite.ReplacePathPrefix(from, to)), rewrite.Last(rewrite.RewritePath("^"+from+"-([a-z]+)$", to+"/$1")))
		}
		return rules
	}
	ways := map[string][][]rewrite.Action{
		"alone":                    {list},
		"with a query action":      {list, actions(rewrite.DeleteQuery("k"))},
		"in the machine":           {actions(rewrite.ReplaceHostSuffix("no.such", "x")), list},
		"after a rule that spells": {unrelated("/..;/.;")[:2], list},
		"first of a list":          {before, actions(last), unrelated("/new")},
		"last of a list":           {before, unrelated("/..;/.;"), actions(last)},
		"after a list":             {unrelated("/..;/.;"), actions(rewrite.DeleteQuery("k")), list},
		"in the machine's list":    {actions(rewrite.ReplaceHostSuffix("no.such", "x")), before, actions(last), unrelated("/new")},
	}
	programs := map[string]*rewrite.Program{}
	for name, parts := range ways {
		var all []rewrite.Action
		for _, part := range parts {
			all = append(all, part...)
		}
		programs[name] = rewrite.MustCompile(rulesOf(all...), nil)
	}
	return programs
}

// judgedPath returns what p makes of path, or "400". It also holds Apply against Check, Explain and ApplyIndex.
func judgedPath(t *testing.T, p *rewrite.Program, path string, s *rewrite.Scratch) string {
	t.Helper()
	s.Reuse()
	in := rewrite.URL{Path: path}
	out := in
	result, err := p.Apply(rewrite.AfterLocation, &out, s)
	type check = func(*rewrite.Program, rewrite.Hook, rewrite.URL, rewrite.URL, rewrite.Result, error) error
	for _, judge := range []check{rewritetest.Check, explained, indexed} {
		fault := judge(p, rewrite.AfterLocation, in, out, result, err)
		if fault != nil {
			t.Fatal(fault)
		}
	}
	if err != nil {
		return "400"
	}
	return out.Path
}

func TestDotSegmentsWithAParameter(t *testing.T) {
	user := rewrite.RewritePath(`^/@(.*)$`, "/users/$1")
	for _, c := range []struct {
		rules   []rewrite.Action
		results map[string]string
	}{
		{actions(user), map[string]string{
			"/@..;/admin": "400", "/@.;/admin": "400", "/@%2e%2E;x/admin": "400", "/@.%2e;": "400", "/@..;/..;": "400",
			"/@ann/..;/x": "/users/ann/..;/x", "/@...;": "/users/...;", "/@..%3B": "/users/..%3B", "/@;..": "/users/;..", "/..;": "/..;",
		}},
		{actions(rewrite.TrimPathText("/a")), map[string]string{"/a..;/x": "400", "/a%2e%2e;long": "400", "/a/..;": "/..;", "/a..x;": "/..x;"}},
		{actions(rewrite.ReplacePathText("/@", "/users/")), map[string]string{"/@..;/admin": "400", "/@a;v=1": "/users/a;v=1"}},
		{actions(rewrite.ReplacePathRegex("x", "")), map[string]string{"/x..;": "400", "/.x.;": "400", "/..x;": "400", "/x/..;": "/..;"}},
		{actions(rewrite.ReplacePathRegex("-", ";")), map[string]string{"/..-/admin": "400", "/a-b": "/a;b"}},
		{actions(rewrite.ReplacePathRegex("-", "/")), map[string]string{"/a-..;": "400"}},
		{actions(rewrite.ReplacePathRegex(`\.;`, "..;")), map[string]string{"/.;": "/..;", "/a.;": "/a..;"}},
		{actions(rewrite.RewritePath(`^/(.*)$`, "/.$1")), map[string]string{"/.;": "400", "/;": "400"}},
		{actions(rewrite.RewritePathTemplate("/{a}", "/{a}/{a}")), map[string]string{"/..;": "400"}},
		{actions(rewrite.RewritePathTemplate("/{a}/old", "/..{a}")), map[string]string{"/;/old": "400", "/a;/old": "/..a;"}},
		{actions(rewrite.RewriteURL("/{a}/{b}", "/{b}/{a}")), map[string]string{"/..;/x": "/x/..;"}},
		{actions(rewrite.StripPathSegments(1)), map[string]string{"/a/..;/x": "/..;/x"}},
		{actions(rewrite.TrimPathText("/a"), rewrite.RewritePath(`^/(.+)\.html$`, "/b/$1")), map[string]string{"/a..;.html": "400"}},
		{actions(user, rewrite.ReplacePathRegex(`\.+;`, "x")), map[string]string{"/@..;/admin": "/users/x/admin"}},

		// What a rule spells out passes, but excuses no further segment.
		{actions(rewrite.SetPath("/a/..;/b")), map[string]string{"/x": "/a/..;/b"}},
		{actions(rewrite.AddPathPrefix("/..;v=1")), map[string]string{"/x": "/..;v=1/x", "/.;": "/..;v=1/.;"}},
		{actions(rewrite.ReplacePathPrefix("/a", "/%2e;")), map[string]string{"/a": "/%2e;", "/a/x%20y": "/%2e;/x%20y"}},
		{actions(rewrite.ReplacePathText("/a", "/..;")), map[string]string{"/ax": "/..;x", "/a..;": "/..;..;"}},
		{actions(rewrite.ReplacePathText("/a", "/..;/")), map[string]string{"/ax": "/..;/x", "/a..;": "400"}},
		{actions(rewrite.RewritePath(`^/@(.*)$`, "/..;/$1")), map[string]string{"/@.x": "/..;/.x", "/@..;": "400", "/@.;": "400"}},
		{actions(rewrite.RewritePath(`^/old/?$`, "/..;/new")), map[string]string{"/old": "/..;/new", "/%6Fld/": "/..;/new"}},
		{actions(rewrite.RewriteURL("/{a}/old", "/..;{a}/{a}")), map[string]string{"/x/old": "/..;x/x", "/..;/old": "/..;..;/..;"}},
		{actions(rewrite.ReplacePathRegex("x", "..;")), map[string]string{"/x/x": "/..;/..;", "/.x": "/...;"}},
		{actions(rewrite.ReplacePathRegex("x(.*)", "..;/$1")), map[string]string{"/x.a": "/..;/.a", "/ax..;": "400"}},
		{actions(user, rewrite.AddPathPrefix("/..;")), map[string]string{"/@.ann": "/..;/users/.ann", "/@..;": "400"}},
		{actions(rewrite.AddPathPrefix("/..;"), rewrite.ReplacePathRegex("@", "")), map[string]string{"/@a": "/..;/a", "/@..;": "400"}},
		{actions(rewrite.RewritePath(`^/@(.+)$`, "/..;/$1"), rewrite.LowerPath()), map[string]string{"/@A": "/..;/a", "/@..;": "400"}},
	} {
		var s rewrite.Scratch
		for way, p := range everyWay(c.rules...) {
			for path, want := range c.results {
				if got := judgedPath(t, p, path, &s); got != want {
					t.Errorf("%v, %s: %s becomes %s, want %s", c.rules, way, path, got, want)
				}
			}
		}
	}
}

// The reference writes "!" for each semicolon that follows dots in the template, so those that are
// left after dots come from the request. The paths have no "!" of their own.
func TestOnlySpelledDotSegmentsPass(t *testing.T) {
	paths := texts.UpTo("/", []string{"/", ".", "a", ";"}, sized(4, 6))
	marked := strings.NewReplacer("/.;", "/.!", "/..;", "/..!", "$1..;", "$1..!")
	var s rewrite.Scratch
	for _, template := range []string{"/$2", "/$1;$2", "/.$2", "/$2/$2", "/..;/$2", "/.;$1/$2", "$1..;/$2"} {
		for _, expr := range []string{`^/(.)(.*)`, `^/(.*)a(.*)`, `(/?)a(.?.?)`} {
			for _, step := range []func(expr, template string) pathStep{rewritePathStep, replaceRegexStep} {
				reference := step(expr, marked.Replace(template))
				programs := everyWay(step(expr, template).action)
				for _, path := range paths {
					want, err := finished(path, reference.run(path))
					want = strings.ReplaceAll(want, "!", ";")
					if err != nil {
						want = "400"
					}
					for way, p := range programs {
						if got := judgedPath(t, p, path, &s); got != want {
							t.Fatalf("%v, %s: %s becomes %s, want %s", step(expr, template).action, way, path, got, want)
						}
					}
				}
			}
		}
	}
}

func TestAllocsOfSpelledDotSegments(t *testing.T) {
	for _, action := range actions(rewrite.ReplacePathText("/@", "/..;/"), rewrite.RewritePath(`^/@(.+)$`, "/..;/$1")) {
		wantAllocs(t, action.String(), reuseCost(t, 1), runReuse(actions(action), withPath("/@.ann/.;")))
	}
}
