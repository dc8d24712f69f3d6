// Regular expressions that are prefix rewrites in disguise: they are
// recognised, and what they become does what package regexp does.

package rewrite_test

import (
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/internal/test/texts"
	"github.com/readdress/readdress/rewrite"
)

// idioms are the forms that are recognised, with P for the prefix, and the
// instruction that each becomes. What follows (.*) can be nothing, so a final $
// makes no difference.
var idioms = []struct{ regex, template, instruction string }{
	{"^/P(/|$)(.*)", "/$2", "trim"},
	{"^/P(/|$)(.*)$", "/$2", "trim"},
	{"^/P(/.*)?$", "$1", "trim"},
	{"^/P/?(.*)", "/$1", "text"},
	{"^/P/?(.*)$", "/$1", "text"},
	{"^/P(.*)", "/$1", "text"},
	{"^/P(.*)$", "/$1", "text"},
	{"^/P/(.*)", "/$1", "trim"},
	{"^/P/(.*)$", "/$1", "trim"},
	{"^/P/(.*)$", "/b/$1", "trim"},
	{"^/P(/|$)(.*)", "/b/$2", "trim"},
	{"^/P(/|$)(.*)", "/b$1$2", "trim"},
	{"^/P(/.*)?$", "/b$1", "trim"},
	{"^/P(/.*)", "/b$1", "trim"},
	{"^/P/(.*?)$", "/b/$1", "trim"},
	{"^/P(/.*?)??$", "/b$1", "trim"},
}

// idiomPrefixes are one and two segments, with sub-delimiters and dots.
var idiomPrefixes = []string{"a", "Ab", "a/b", `a;`, `\.a`, `a\./;b`, "a%2F"}

// idiomSymbols are what the paths are made of.
var idiomSymbols = []string{"/", "a", "b", "A", "%61", "%62", "%2F", ".", ";"}

func TestIdioms(t *testing.T) {
	longest := longestIdiomPath(t)
	long, short := texts.UpTo("/", idiomSymbols, longest), texts.UpTo("/", idiomSymbols, longest-1)
	for _, form := range idioms {
		for _, p := range idiomPrefixes {
			for _, flags := range []string{"", "(?i)"} {
				regex := flags + strings.ReplaceAll(form.regex, "P", p)
				t.Run(regex, func(t *testing.T) {
					t.Parallel()
					rewritePath := rewritePathStep(regex, form.template)
					replaceRegex := replaceRegexStep(regex, form.template)
					wantRecognised(t, program(rewritePath.action), form.instruction, flags != "")
					wantRecognised(t, program(replaceRegex.action), form.instruction, flags != "")
					wantAllPaths(t, long, true, rewritePath)
					for _, step := range []pathStep{rewritePath, replaceRegex} {
						for _, chain := range idiomChains(step) {
							wantAllPaths(t, short, true, chain...)
						}
					}
				})
			}
		}
	}
}

// longestIdiomPath is how many symbols may follow the first slash.
func longestIdiomPath(t *testing.T) int { return testsize.Of(t, 3, 5) }

// idiomChains returns chains in which what goes before s decides about the
// beginning of the path that s sees, or what follows sees the one that s made.
func idiomChains(s pathStep) [][]pathStep {
	return [][]pathStep{
		{s},
		{addStep("/a"), s},
		{addStep("/a."), s},
		{trimStep("/b"), s},
		{stripStep(1), s},
		{s, addStep("/b")},
		{s, trimStep("/a")},
		{s, stripStep(1)},
		{s, s},
		{stripStep(1), addStep("/A"), s, trimStep("/b"), addStep("/a")},
	}
}

// Other spellings of the same expressions are recognised too.
func TestIdiomsInOtherSpellings(t *testing.T) {
	paths := texts.UpTo("/", idiomSymbols, longestIdiomPath(t)-1)
	for _, c := range []struct {
		regex, template, instruction string
		fold                         bool
	}{
		{`\A/a(.*)\z`, "/$1", "text", false},
		{`^/a(.*)$`, "/${1}", "text", false},
		{`^/a(?P<rest>.*)$`, "/$1", "text", false},
		{`^/[a](/|$)(.*)`, "/$2", "trim", false},
		{`^\/\x61/(.*)$`, "/$1", "trim", false},
		{`^/(?i:a)/?(.*)`, "/$1", "text", true},
		{`^/[aA](/.*)?$`, "$1", "trim", true},
		{`^/a(?:/|$)(.*)`, "/$1", "trim", false},
		{`^(/a)(/|$)(.*)`, "/$3", "trim", false},
		{`^/a:@(.*)$`, "/$1", "text", false},
		{`^/a(.*?)$`, "/$1", "text", false},
		{`^/a/?(.*?)$`, "/$1", "text", false},
		{`(?U)^/a/(.*)$`, "/$1", "trim", false},
		{`^/a(/|$)(.*?)$`, "/$2", "trim", false},
		{`^/a(/.*?)$`, "/b$1", "trim", false},
		{`^/a(/.*?)?$`, "/b$1", "trim", false},
		{`(?i)^/a(/.*)??$`, "$1", "trim", true},
	} {
		t.Run(c.regex, func(t *testing.T) {
			s := rewritePathStep(c.regex, c.template)
			wantRecognised(t, program(s.action), c.instruction, c.fold)
			wantAllPaths(t, paths, true, s)
		})
	}
}

// What only resembles an idiom is left to package regexp.
func TestIdiomsNearMisses(t *testing.T) {
	paths := texts.UpTo("/", idiomSymbols, longestIdiomPath(t)-1)
	for name, c := range map[string]struct{ regex, template string }{
		"no ^":                      {`/a(/|$)(.*)`, "/$2"},
		"^ of a line":               {`(?m)^/a(.*)`, "/$1"},
		"$ of a line":               {`(?m:^/a(.*)$)`, "/$1"},
		"boundary for ^":            {`\B/a(.*)`, "/$1"},
		"^ twice":                   {`^^/a(.*)$`, "/$1"},
		"dot takes newlines":        {`(?s)^/a(.*)$`, "/$1"},
		"ungreedy flag":             {`(?U)^/a(.*)`, "/$1"},
		"lazy rest":                 {`^/a(.*?)`, "/$1"},
		"lazy slash before the end": {`^/a/??(.*?)$`, "/$1"},
		"lazy slash":                {`^/a/??(.*)`, "/$1"},
		"lazy group":                {`^/a(/.*)??`, "$1"},
		"not empty":                 {`^/a/(.+)$`, "/$1"},
		"rest of a class":           {`^/a/([^.]*)$`, "/$1"},
		"end before the rest":       {`^/a($|/)(.*)`, "/$2"},
		"rest without $":            {`^/a(/.*)?`, "$1"},
		"slash outside the group":   {`^/a/?(/.*)?$`, "$1"},
		"prefix / by segment":       {`^/(/|$)(.*)`, "/$2"},
		"relative prefix":           {`^a(.*)$`, "/$1"},
		"final slash":               {`^/a/(/|$)(.*)`, "/$2"},
		"two slashes":               {`^//a(.*)$`, "/$1"},
		"dot-segment":               {`^/\./a(.*)$`, "/$1"},
		"any letter":                {`^/\w(.*)$`, "/$1"},
		"alternation":               {`^/(?:a|b;)/(.*)$`, "/$1"},
		"alternation of everything": {`^/a/(.*)$|^/b(.*)$`, "/$1"},
		"repeat":                    {`^/a{2}(.*)$`, "/$1"},
		"class":                     {`^/[ab](/|$)(.*)`, "/$2"},
		"some letters fold":         {`^/a(?i:b)(.*)$`, "/$1"},
		"some letters fold, class":  {`^/a[bB](.*)$`, "/$1"},
		"word boundary":             {`^/a\b(.*)$`, "/$1"},
	} {
		t.Run(name, func(t *testing.T) {
			wantUnrecognised(t, paths, c.regex, c.template)
		})
	}
}

// Whatever is recognised among all combinations of usual expressions and templates does what
// package regexp does.
func TestIdiomsWithOtherTemplates(t *testing.T) {
	paths := texts.UpTo("/", idiomSymbols, longestIdiomPath(t)-1)
	paths = append(paths, "/a//b", "/a/a/", "///a", "/a/./")
	for _, start := range []string{"", "^", "/", "^/", "^/a", "/a", "^/a/"} {
		for _, tail := range []string{"", "$", "(.*)", "(/|$)", "(/|$)(.*)", "(/.*)?$", "(/.*)?", "(/.*)", "/?(.*)", "(/?)(.*)", ".*"} {
			regex := start + tail
			for _, text := range []string{"", "/", "b", "b/", "/b", "/b/", "/b/."} {
				for _, captures := range []string{"", "$1", "$2", "$1$2", "$2$1", "$1$1", "$1/"} {
					for _, s := range []pathStep{rewritePathStep(regex, text+captures), replaceRegexStep(regex, text+captures)} {
						if p, err := rewrite.Compile(rulesOf(s.action), nil); err == nil && !strings.Contains(p.String(), "regex") {
							isPrefix := !strings.Contains(p.String(), "template")
							wantAllPaths(t, paths, isPrefix, s)
							wantAllPaths(t, paths, isPrefix, s, trimStep("/b"), addStep("/c"))
						}
					}
				}
			}
		}
	}
}

func TestPrefixExpressionsAreReversed(t *testing.T) {
	for _, c := range []struct {
		action               rewrite.Action
		path, location, want string
	}{
		{rewrite.RewritePath(`^/old/(.*)$`, "/new/$1"), "/old/cart", "/new/login", "/old/login"},
		{rewrite.RewritePath(`^/old/(?P<rest>.*)`, "new/${rest}"), "/old/", "/new/login", "/old/login"},
		{rewrite.RewritePath(`^/old(/|$)(.*)`, "/new/$2"), "/old", "/new/login", "/old/login"},
		{rewrite.RewritePath(`^/old(/.*)?$`, "/new$1"), "/old", "/new/login", "/old/login"},
		{rewrite.RewritePath(`^/old(/.*)$`, "/new$1"), "/old/cart", "/newer", "/newer"},
		{rewrite.RewritePath(`(?i)^/caf%c3%a9/(.*)`, "/new/$1"), "/Caf%C3%a9/x", "/new/login", "/Caf%C3%a9/login"},
		{rewrite.RewritePath(`^/(.*)$`, "/app/$1"), "/cart", "/app/login", "/login"},
		{rewrite.RewritePath(`/(.*)`, "/app/$1"), "/", "/app/login", "/login"},
		{rewrite.RewritePath(`(.*)`, "/app$1"), "/cart", "/app/login", "/login"},
		{rewrite.RewritePath(`^/old/(.+)$`, "/new/$1"), "/old/cart", "/new/login", "/old/login"},
		{rewrite.RewritePath(`^/old/(.+)`, "/$1"), "/old/cart", "/login", "/old/login"},
		{rewrite.RewritePath(`^/old/(.*?)$`, "/new/$1"), "/old/cart", "/other", "/other"},
		{rewrite.RewritePath(`^/(old/.*)`, "/v3/$1"), "/%6Fld/cart", "/v3/old/login", "/old/login"},
		{rewrite.ReplacePathRegex(`^(/old/.*)`, "/v3$1"), "/old/", "/v3/login", "/v3/login"},
		{rewrite.ReplacePathRegex(`^/old/`, "/new/"), "/old/cart", "/new/login", "/old/login"},
		{rewrite.ReplacePathRegex(`^/old(/|$)`, "/new$1"), "/old", "/new/login", "/old/login"},
		{rewrite.ReplacePathRegex(`^`, "/app"), "/cart", "/app/login", "/login"},
	} {
		p, client := program(c.action), rewrite.URL{Scheme: "http", Host: "shop.example", Path: c.path}
		u := client
		r, err := p.Apply(rewrite.AfterLocation, &u, new(rewrite.Scratch))
		if got, _ := rewrite.NewInverse(client, u, r).Location(c.location); got != c.want || err != nil || p.Invertible() != nil {
			t.Errorf("%v: %s is mapped to %s, want %s; %v, %v", c.action, c.location, got, c.want, err, p.Invertible())
		}
	}
}

func wantUnrecognised(t *testing.T, paths []string, regex, template string) {
	t.Helper()
	for _, s := range []pathStep{rewritePathStep(regex, template), replaceRegexStep(regex, template)} {
		if dump := program(s.action).String(); !strings.Contains(dump, "regex") {
			t.Errorf("%v is recognised:\n%s", s.action, dump)
		}
		wantAllPaths(t, paths, false, s)
	}
}

// A query part is not a prefix rewrite.
func TestIdiomsWithQuery(t *testing.T) {
	for _, template := range []string{"/$1?", "/$1?a=b", "/?p=$1"} {
		p := program(rewrite.RewritePath("^/a/(.*)$", template))
		if !strings.Contains(p.String(), "regex") {
			t.Errorf("%s is recognised:\n%v", template, p)
		}
	}
}

func TestIdiomsDoNotAllocate(t *testing.T) {
	for _, form := range idioms {
		if strings.HasPrefix(form.template, "/b") {
			continue // it concatenates, as ReplacePathPrefix does
		}
		regex := strings.ReplaceAll(form.regex, "P", "a")
		for _, flags := range []string{"", "(?i)"} {
			for _, action := range actions(rewrite.RewritePath(flags+regex, form.template), rewrite.ReplacePathRegex(flags+regex, form.template)) {
				t.Run(action.String(), func(t *testing.T) {
					for _, path := range []string{"/a", "/a/b", "/%61/b%2Fc", "/b"} {
						wantAllocs(t, path, 0, runNil(actions(action), withPath(path)))
						wantAllocs(t, path, 0, runReuse(actions(action), withPath(path)))
					}
				})
			}
		}
	}
}

func wantRecognised(t *testing.T, p *rewrite.Program, instruction string, fold bool) {
	t.Helper()
	dump := p.String()
	if strings.Contains(dump, "regex") || !strings.Contains(dump, instruction+` "`) || strings.Contains(dump, "fold") != fold {
		t.Errorf("want a %s instruction, fold %t; got\n%s", instruction, fold, dump)
	}
}

// wantAllPaths compares, for each path, the program of the steps with the
// steps themselves, one after the other. With spliced, the Result must tell
// how the path was spliced.
func wantAllPaths(t *testing.T, paths []string, spliced bool, steps ...pathStep) {
	t.Helper()
	var list []rewrite.Action
	for _, s := range steps {
		list = append(list, s.action)
	}
	p := program(list...)
	for _, path := range paths {
		want := path
		for _, s := range steps {
			want = s.run(want)
		}
		want, wantErr := finished(path, want)
		u := rewrite.URL{Path: path}
		r, err := p.Apply(rewrite.AfterLocation, &u, nil)
		if u.Path != want || err != wantErr {
			t.Fatalf("%v of %q: got %q, %v; want %q, %v\n%v", list, path, u.Path, err, want, wantErr, p)
		}
		if err != nil || !spliced {
			continue
		}
		if cut, put, ok := r.Splice(); !ok || u.Path[:put]+path[cut:] != u.Path {
			t.Fatalf("%v of %q: %q is not spliced of %d and %d bytes, %t", list, path, u.Path, put, cut, ok)
		}
	}
}

// An alternative that is no slash is no segment boundary, so the expression is
// none of the idioms.
func TestIdiomsNeedTheSlash(t *testing.T) {
	for _, c := range []struct{ regex, in, want string }{
		{`^/p(x|$)(.*)`, "/px1", "/1"},
		{`^/p(x|$)(.*)`, "/p/1", "/p/1"},
		{`^/p(ab|$)(.*)`, "/pab1", "/1"},
		{`^/p(ab|$)(.*)`, "/p/1", "/p/1"},
		{`^/p(//|$)(.*)`, "/p//1", "/1"},
		{`^/p(//|$)(.*)`, "/p/1", "/p/1"},
	} {
		p := program(rewrite.RewritePath(c.regex, "/$2"))
		out, _, err := judge(t, p, rewrite.AfterLocation, rewrite.URL{Path: c.in})
		if err != nil || out.Path != c.want {
			t.Errorf("%s on %s: %s, %v, want %s", c.regex, c.in, out.Path, err, c.want)
		}
	}
}
