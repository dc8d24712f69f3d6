// Hidden dot-segments, such as "..;" for Tomcat and "..%2F" for nginx, which those servers resolve like "..".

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

func TestRulesCreateNoHiddenDotSegment(t *testing.T) {
	user := rewrite.RewritePath(`^/@(.*)$`, "/users/$1")
	for _, c := range []struct {
		rules   []rewrite.Action
		results map[string]string
	}{
		{actions(user), map[string]string{
			"/@..;/admin": "400", "/@.;/admin": "400", "/@%2e%2E;x/admin": "400", "/@.%2e;": "400", "/@..;/..;": "400",
			"/@ann/..;/x": "/users/ann/..;/x", "/@...;": "/users/...;", "/@..%3B": "400", "/@;..": "/users/;..", "/..;": "/..;",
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
		{actions(user), map[string]string{
			"/@..%2Fadmin": "400", "/@%2e.%5cadmin": "400", "/@.%2Fa": "400", "/@a%2Fb": "/users/a%2Fb", "/@..%252F": "/users/..%252F",
		}},
		{actions(rewrite.TrimPathText("/img")), map[string]string{"/img..%2Fa": "400", "/img%2Fa": "/%2Fa", "/img.%2E%5C": "400"}},
		{actions(rewrite.ReplacePathText("/a", "/b%2F")), map[string]string{"/a../x": "400", "/a..": "400", "/a..x": "/b%2F..x"}},
		{actions(rewrite.ReplacePathText("/a", "/b%2F.")), map[string]string{"/a./x": "400", "/ax": "/b%2F.x"}},
		{actions(rewrite.RewritePath(`^(.*)\.html$`, "$1")), map[string]string{"/a%2F...html": "400", "/a%2Fb.html": "/a%2Fb"}},
		{actions(rewrite.RewritePath(`^/(.*)-(.*)$`, "/$1%2F$2")), map[string]string{"/..-a": "400", "/a-..": "400", "/a-b": "/a%2Fb"}},
		{actions(rewrite.RewritePath(`^/(.*)x(.*)$`, "/$1.$2")), map[string]string{"/a%2F.x": "400", "/a%2Fx.b": "/a%2F..b"}},
		{actions(rewrite.RewritePath(`^/(a%2F\.\.)x$`, "/$1")), map[string]string{"/a%2F..x": "400"}},
		{actions(rewrite.RewritePath(`^/(.*)0(.*)$`, "/${1}F$2")), map[string]string{"/..%20a": "400"}},
		{actions(rewrite.RewritePathTemplate("/{a}.txt", "/{a}")), map[string]string{"/a%2F...txt": "400"}},

		// What a rule spells out passes, but excuses no further segment.
		{actions(rewrite.SetPath("/a/..;/b")), map[string]string{"/x": "/a/..;/b"}},
		{actions(rewrite.SetPath("/a/..%2Fb")), map[string]string{"/x": "/a/..%2Fb"}},
		{actions(rewrite.RewritePath(`^/@(.*)$`, "/a%2F../$1")), map[string]string{"/@b": "/a%2F../b", "/@..%2F": "400"}},
		{actions(rewrite.RewritePath(`^/([^-]*)-(.*)$`, "/a%2F..${1}/${2}")), map[string]string{
			"/-b": "/a%2F../b", "/;v-b": "/a%2F..;v/b", "/x-b": "/a%2F..x/b", "/x-..%2Fb": "400",
		}},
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

// Each way through Apply skips the final check in its own cases. The reference has no such shortcut.
func TestNoWayThroughApplyCreatesAHiddenSegment(t *testing.T) {
	paths := texts.UpTo("/", []string{"/", ".", "a", "%2F", "%3b"}, sized(4, 6))
	var steps []pathStep
	for _, template := range []string{"/$2", "/$1$2", "/$1%2F$2", "/$1.$2", "/$2/$2", "/b%5C$2", "/$1"} {
		for _, expr := range []string{`^/(a)(.*)`, `^/(.*)a(.*)`, `^/(a%2F\.\.?)(a)$`, `(\.)(a)`} {
			steps = append(steps, rewritePathStep(expr, template), replaceRegexStep(expr, template))
		}
	}
	for _, with := range []string{"/", "/b/", "/b%2F", "/b%5c"} {
		run := func(path string) string {
			rest, found := strings.CutPrefix(path, "/a")
			if !found {
				return path
			}
			if strings.HasPrefix(rest, "/") {
				return strings.TrimSuffix(with, "/") + rest
			}
			return with + rest
		}
		steps = append(steps, pathStep{action: rewrite.ReplacePathText("/a", with), run: run})
	}
	var s rewrite.Scratch
	refused := 0
	for _, step := range steps {
		programs := everyWay(step.action)
		for _, path := range paths {
			want, err := finished(path, step.run(path))
			if err != nil {
				want, refused = "400", refused+1
			}
			for way, p := range programs {
				if got := judgedPath(t, p, path, &s); got != want {
					t.Fatalf("%v, %s: %s becomes %s, want %s", step.action, way, path, got, want)
				}
			}
		}
	}
	if refused < 500 {
		t.Errorf("only %d paths were refused", refused)
	}
}

func TestAllocsOfSpelledDotSegments(t *testing.T) {
	for _, action := range actions(rewrite.ReplacePathText("/@", "/..;/"), rewrite.RewritePath(`^/@(.+)$`, "/..;/$1")) {
		wantAllocs(t, action.String(), reuseCost(t, 1), runReuse(actions(action), withPath("/@.ann/.;")))
	}
}
