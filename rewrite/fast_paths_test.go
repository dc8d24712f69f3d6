// The fast paths for expressions and templates. Expressions that are prefix rewrites in disguise
// are recognised and do what package regexp does, and a shortcut does what the machine does.

package rewrite_test

import (
	"fmt"
	"slices"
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

// The reference has a host rule before the others, which leaves it without a shortcut.
// The patterns cut the paths at every position, and the templates put the pieces
// next to slashes, dots and each other.
func TestShortcutAgreesWithMachine(t *testing.T) {
	paths := []string{"/"}
	for i := range 1 + 5 + 25 + 125 {
		for _, unit := range []string{"/", ".", "a", "%2F", "/../"} {
			paths = append(paths, paths[i]+unit)
		}
	}
	paths = append(paths, "", "*", "a", "/%", "/a%2", "/a/%2e", "/%61/a", `/a\b`, strings.Repeat("/a", 8), strings.Repeat("/a", 9), strings.Repeat("/a", 10))
	paths = append(paths, "/a/"+strings.Repeat("&", 170), "/a/"+strings.Repeat("b", 600))
	var list []rewrite.Action
	for _, to := range []string{"/$1/$2", "/$2$1", "$2", "/$1.$2", "/x/%2e$2", "/${1}e/$2/$2", "/$2?q=$1$2", "/x?$2", "/x?$1?"} {
		for _, expr := range []string{`^/(.)(.*)`, `^/(..)(.*)`, `^(.*)(.)$`, `^(.(.*))`, `(a)|(%.)`, `/(a)(\.*)`} {
			list = append(list, rewrite.RewritePath(expr, to))
			if !strings.Contains(to, "?") {
				list = append(list, rewrite.ReplacePathRegex(expr, to))
			}
		}
		to = strings.NewReplacer("$1", "{x}", "${1}", "{x}", "$2", "{y}").Replace(to)
		list = append(list, rewrite.RewritePathTemplate("/{x}/{y...}", supplied(to)))
	}
	var hooks [][]rewrite.Action
	for i, action := range list {
		withQuery := [][]rewrite.Action{
			{action, rewrite.DeleteQuery("k")},
			{action, rewrite.AddQuery("q", "long")},
			{rewrite.RenameQuery("k", "q"), rewrite.Last(action)},
			{rewrite.Last(action), rewrite.DropQuery()},
			{rewrite.SetQuery("k", "1"), action, rewrite.KeepQuery("k")},
		}
		other := list[(7*i+3)%len(list)]
		chains := [][]rewrite.Action{
			{action, rewrite.AddPathPrefix("/p")},
			{rewrite.Last(action), rewrite.Last(other)},
			{rewrite.Last(action), other, rewrite.AddPathPrefix("/p"), rewrite.AddPathPrefix("/longer-than-padding")},
			{rewrite.Last(action), rewrite.SetHost("example.com"), other},
			{rewrite.Last(action), rewrite.TrimPathPrefix("/a"), other},
			{rewrite.Last(action), rewrite.AddPathPrefix("/a"), other},
			{action, other},
		}
		hooks = append(hooks, actions(action), withQuery[i%len(withQuery)], chains[i%len(chains)])
	}
	var s rewrite.Scratch
	sample := testsize.Race() // which is fifty times as slow, because it poisons the Scratch
	for _, opts := range []*rewrite.Options{nil, {MaxLength: 8}, {Regexp: rewrite.RegexpLimits{Budget: 80}}} {
		for h, hook := range hooks {
			p := rewrite.MustCompile(rulesOf(hook...), opts)
			machine := rewrite.MustCompile(rulesOf(append(actions(rewrite.ReplaceHostSuffix("no.such", "x")), hook...)...), opts)
			for i, path := range paths {
				if sample && (i+h)%8 != 0 {
					continue
				}
				got := rewrite.URL{Path: path, RawQuery: "k=1"[:i%4]}
				want := got
				s.Reuse()
				result, err := p.Apply(rewrite.AfterLocation, &got, []*rewrite.Scratch{&s, nil}[(i/4+h)%2])
				wantResult, wantErr := machine.Apply(rewrite.AfterLocation, &want, &s)
				if got != want || describe(result) != describe(wantResult) || err != wantErr {
					t.Fatalf("%v on %s: got %s, %v, %v, want %s, %v, %v", hook, path, got, result, err, want, wantResult, wantErr)
				}
			}
		}
	}
}

// A resultFacts is what a Result says, apart from the program that it came from.
type resultFacts struct {
	changed  rewrite.Changes
	cut, put int
	spliced  bool
}

func describe(r rewrite.Result) resultFacts {
	cut, put, ok := r.Splice()
	return resultFacts{r.Changed(), cut, put, ok}
}

// expectAsMachine compares a hook with the same hook behind a rule that leaves it without shortcuts.
func expectAsMachine(t *testing.T, hook []rewrite.Action, urls []rewrite.URL) {
	t.Helper()
	var s rewrite.Scratch
	outcome := func(at rewrite.Hook, opts *rewrite.Options) (list []string) {
		first := rewrite.Rule{Hook: at, Action: rewrite.ReplaceHostSuffix("no.such", "x")}
		p := rewrite.MustCompile(append([]rewrite.Rule{first}, rulesOf(hook...)...), opts)
		for _, in := range urls {
			u := in
			result, index, err := p.ApplyIndex(rewrite.AfterLocation, &u, &s)
			back, _ := rewrite.NewInverse(in, u, result).Location(u.Path)
			list = append(list, fmt.Sprint(u, describe(result), index, err, back))
		}
		return list
	}
	for _, opts := range []*rewrite.Options{nil, {MaxLength: 8}} {
		got, want := outcome(rewrite.Forward, opts), outcome(rewrite.AfterLocation, opts)
		for i, in := range urls {
			if got[i] != want[i] {
				t.Fatalf("%v on %v: got %s, want %s", hook, in, got[i], want[i])
			}
		}
	}
}

func TestShortcutWithAHostAgreesWithMachine(t *testing.T) {
	var urls []rewrite.URL
	tooLong := strings.Repeat("a", 600) + ".test"
	for _, host := range []string{"a.test", "A_b.TEST.:81", "a.b.test", ".test", "", "[::1]", "%2e.test", ";.test", tooLong} {
		for _, path := range []string{"/", "/a", "//a", "/.", "/a/..", "/;", "/%2F", "/%2e", "/%", "*", "/" + strings.Repeat("a", 440)} {
			urls = append(urls, rewrite.URL{Scheme: "http", Host: host, Path: path, RawQuery: "k=1"})
		}
	}
	other := rewrite.RewriteURL("a.b.test/{r...}", "/other/{r}")
	for _, to := range []string{"/{t}/{r}", "/{r}/{t}", "/{t}{t}", "/.{t}", "/..{r}{t}", "/{r}", "/{r}?t={t}", "b.test/{t}"} {
		action := rewrite.RewriteURL("{t}.test/{r...}", to)
		for _, hook := range [][]rewrite.Action{
			{action}, {action, rewrite.AddPathPrefix("/p")}, {action, rewrite.DeleteQuery("k")}, {rewrite.Last(action), other},
			{rewrite.SetHost("new.test"), action}, {action, rewrite.SetHost("new.test")}, {rewrite.SetScheme("https"), action},
		} {
			expectAsMachine(t, hook, urls)
		}
	}
}

func TestListOfFixedAddressesAgreesWithMachine(t *testing.T) {
	var list []rewrite.Action
	urls := []rewrite.URL{{Path: "/none"}, {Path: "*"}}
	for i, to := range []string{"/new", "/a1", "/rather/long", "/.well-known", "/..;/x", "/caf%C3%A9", "/new?q=1", "/$1", "/.$1", "/x$1"} {
		old := fmt.Sprint("/a", i)
		list = append(list, rewrite.Last(rewrite.RewritePath("^"+old+`(/|\.|%2[Ff])?$`, to)))
		list = append(list, rewrite.Last(rewrite.RewritePathTemplate(old+"/b", fmt.Sprint("/b", i))))
		for _, path := range []string{old, old + "/", old + ".", old + "%2F", old + "%2f", old + "/b", old + "/%62", "/p" + old + "/b"} {
			urls = append(urls, rewrite.URL{Scheme: "http", Host: "a.test", Path: path, RawQuery: "k=1"})
		}
	}
	others := [][]rewrite.Action{
		nil, {rewrite.TrimPathPrefix("/p")}, {rewrite.ReplacePathPrefix("/a1", "/a2")}, {rewrite.DropQuery()}, {rewrite.SetHost("b.test")},
		{rewrite.Last(rewrite.TrimPathPrefix("/a0"))}, {rewrite.Last(rewrite.RewritePath("^/a.+/b", "/any"))},
		{rewrite.Last(rewrite.RewriteURL("a.test/a0", "/host"))}, {rewrite.Last(rewrite.RewriteURL("/{x}/b", "/first"))},
	}
	for _, other := range others {
		expectAsMachine(t, slices.Concat(other, list), urls)
		expectAsMachine(t, slices.Concat(list, other), urls)
	}
}
