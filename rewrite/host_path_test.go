// What actions do to a host and to a path: single cases, a reference that runs path actions in the
// most obvious way, and every path of a small world through every path action.

package rewrite_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/test/texts"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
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

// A final dot of a host does not hide it from the list of those that are
// allowed, nor let another in.
func TestAllowedHostWithFinalDot(t *testing.T) {
	p, err := rewrite.Compile([]rewrite.Rule{{Action: rewrite.HostFromPathPrefix()}}, &rewrite.Options{AllowedHosts: []string{"a.example", "*.b.example"}})
	if err != nil {
		t.Fatal(err)
	}
	for host, want := range map[string]error{
		"a.example": nil, "a.example.": nil, "A.example.": nil, "x.b.example.": nil, "b.example.": rewrite.ErrHost, "xa.example.": rewrite.ErrHost,
	} {
		if _, _, err := judge(t, p, rewrite.AfterLocation, rewrite.URL{Host: "h", Path: "/" + host + "/x"}); err != want {
			t.Errorf("%s: %v, want %v", host, err, want)
		}
	}
}

// A suffix is found in front of a final dot, which goes with it.
func TestHostSuffixBeforeFinalDot(t *testing.T) {
	p := program(rewrite.ReplaceHostSuffix(".com", ".net"))
	for in, want := range map[string]string{"a.com.": "a.net", "a.com.:80": "a.net:80", "a.com": "a.net", "acom.": "acom."} {
		out, _, err := judge(t, p, rewrite.AfterLocation, rewrite.URL{Host: in, Path: "/"})
		if err != nil || out.Host != want {
			t.Errorf("%s: %s, %v, want %s", in, out.Host, err, want)
		}
	}
}

// LowerPath works in pieces, so an escape has to be tried at every offset.
func TestLowerPathOfALongPath(t *testing.T) {
	p := program(rewrite.LowerPath())
	for n := range 200 {
		got := applied(t, p, withPath("/"+strings.Repeat("A", n)+"%5A%C3%A9%4aB")).Path
		if want := "/" + strings.Repeat("a", n) + "%7A%C3%A9%6ab"; got != want {
			t.Fatalf("got %s, want %s", got, want)
		}
	}
	wantAllocs(t, "nil Scratch", 1, runNil(actions(rewrite.LowerPath()), withPath("/"+strings.Repeat("aB", 40_000))))
}

// finished is what becomes of the path that the rules of a hook made of in.
func finished(in, path string) (string, error) {
	path = withoutNewSlashes(in, path)
	if hasBrokenEscape(path) {
		return in, rewrite.ErrPath
	}
	for _, dots := range []string{".", ".."} {
		if countSegments(path, dots) > countSegments(in, dots) {
			return in, rewrite.ErrDotSegment
		}
		if countHiddenSegments(path, dots) > countHiddenSegments(in, dots) {
			return in, rewrite.ErrDotSegment
		}
	}
	return path, nil
}

func withoutNewSlashes(in, path string) string {
	if !strings.HasPrefix(in, "//") && strings.HasPrefix(path, "//") {
		return "/" + strings.TrimLeft(path, "/")
	}
	return path
}

func hasBrokenEscape(path string) bool {
	_, escapes, found := strings.Cut(path, "%")
	for found {
		if len(escapes) < 2 || strings.Trim(escapes[:2], "0123456789ABCDEFabcdef") != "" {
			return true
		}
		_, escapes, found = strings.Cut(escapes, "%")
	}
	return false
}

var (
	revealSeparators = strings.NewReplacer("%2F", "/", "%2f", "/", "%5C", "/", "%5c", "/", "%3B", ";", "%3b", ";")
	pathParameter    = regexp.MustCompile(`;[^/]*`)
)

// countHiddenSegments counts those that appear once a server has decoded the path and dropped its parameters.
func countHiddenSegments(path, segment string) int {
	if !strings.Contains(path, ".") || !strings.ContainsAny(path, "%;") {
		return 0
	}
	return countSegments(pathParameter.ReplaceAllString(revealSeparators.Replace(path), ""), segment) - countSegments(path, segment)
}

func countSegments(path, segment string) (n int) {
	if !strings.Contains(path, "/.") {
		return 0
	}
	for s := range strings.SplitSeq(path, "/") {
		if s == segment {
			n++
		}
	}
	return n
}

// A pathStep is an action and, in the most obvious way, what it does to a path.
type pathStep struct {
	action rewrite.Action
	run    func(path string) string
}

func addStep(prefix string) pathStep {
	return pathStep{rewrite.AddPathPrefix(prefix), func(path string) string { return prefix + path }}
}

func trimStep(prefix string) pathStep {
	return pathStep{rewrite.TrimPathPrefix(prefix), func(path string) string {
		normal, at := normalForm(path)
		if normal == prefix || strings.HasPrefix(normal, prefix+"/") {
			return supplied(path[at[len(prefix)]:])
		}
		return path
	}}
}

func stripStep(n int) pathStep {
	return pathStep{rewrite.StripPathSegments(n), func(path string) string {
		segments := strings.Split(path, "/")[1:]
		if len(segments) < n || len(segments) == n && segments[n-1] == "" {
			return path
		}
		return "/" + strings.Join(segments[n:], "/")
	}}
}

// withoutDoublingSlash removes the slash from a template such as /$1 if the capture can bring its own.
func withoutDoublingSlash(expression, template string) string {
	m := regexp.MustCompile(`^/\$\{?(\d)`).FindStringSubmatch(template)
	expr, _ := regex.Parse(expression)
	if m != nil && expr.Group(int(m[1][0]-'0')).DoubleSlash() {
		return template[1:]
	}
	return template
}

func rewritePathStep(regex, template string) pathStep {
	re, action := regexp.MustCompile(regex), rewrite.RewritePath(regex, template)
	template = withoutDoublingSlash(regex, template)
	return pathStep{action, func(path string) string {
		normal, at := normalForm(path)
		m := re.FindStringSubmatchIndex(normal)
		if m == nil {
			return path
		}
		return supplied(expanded(template, path, at, m))
	}}
}

func replaceRegexStep(regex, template string) pathStep {
	re, action := regexp.MustCompile(regex), rewrite.ReplacePathRegex(regex, template)
	switch {
	case template == "/" && regexp.MustCompile(`^\^(/\w+)*$`).MatchString(regex):
		template = ""
	case strings.Contains(regex, "^") || strings.Contains(regex, `\A`):
		template = withoutDoublingSlash(regex, template)
	}
	return pathStep{action, func(path string) string {
		normal, at := normalForm(path)
		var b strings.Builder
		last := 0
		matches := re.FindAllStringSubmatchIndex(normal, -1)
		if matches == nil {
			return path
		}
		for _, m := range matches {
			b.WriteString(path[at[last]:at[m[0]]])
			b.WriteString(expanded(template, path, at, m))
			last = m[1]
		}
		return supplied(b.String() + path[at[last]:])
	}}
}

// expanded returns template with the captures of the match m, which are taken
// from path: at has the offset there of each offset in the normal form.
func expanded(template, path string, at, m []int) string {
	text, groups, _ := strings.Cut(template, "$")
	for group := range strings.SplitSeq(groups, "$") { // digit, or digit in braces, and text
		if group == "" {
			break
		}
		group = strings.TrimPrefix(group, "{")
		i := 2 * int(group[0]-'0')
		if m[i] >= 0 {
			text += path[at[m[i]]:at[m[i+1]]]
		}
		text += strings.TrimPrefix(group[1:], "}")
	}
	return text
}

// supplied returns path with the leading slash that it may lack.
func supplied(path string) string {
	if !strings.HasPrefix(path, "/") {
		return "/" + path
	}
	return path
}

// normalForm returns path with its escaped letters as letters, and the offset
// in path of every offset in that.
func normalForm(path string) (normal string, at []int) {
	var b strings.Builder
	b.Grow(len(path))
	at = make([]int, 0, len(path)+1)
	for i := 0; i < len(path); i++ {
		at = append(at, i)
		switch {
		case strings.HasPrefix(path[i:], "%61"):
			b.WriteByte('a')
			i += 2
		case strings.HasPrefix(path[i:], "%62"):
			b.WriteByte('b')
			i += 2
		default:
			b.WriteByte(path[i])
		}
	}
	return b.String(), append(at, len(path))
}

// smallWorld are the symbols that the faults of path rewriting are made of:
// boundaries and what looks like one, dots in both spellings, a letter, and
// the start of a path parameter.
var smallWorld = []string{"/", ".", "a", "%2e", "%2F", "%5c", ";"}

// smallWorldActions has each path action with parameters that meet the paths
// in every way: not at all, up to a boundary, within a segment, completely.
var smallWorldActions = []rewrite.Action{
	rewrite.SetPath("/"),
	rewrite.SetPath("/a;/b"),
	rewrite.AddPathPrefix("/"),
	rewrite.AddPathPrefix("/b"),
	rewrite.AddPathPrefix("/a/"),
	rewrite.TrimPathPrefix("/"),
	rewrite.TrimPathPrefix("/a"),
	rewrite.TrimPathPrefix("/a/a", "/;", "/a"),
	rewrite.TrimPathPrefix("/a%2Fa/"),
	rewrite.TrimPathPrefix("/a%2e"),
	rewrite.StripPathSegments(1),
	rewrite.StripPathSegments(2),
	rewrite.StripPathSegments(3),
	rewrite.ReplacePathPrefix("/", "/b"),
	rewrite.ReplacePathPrefix("/a", ""),
	rewrite.ReplacePathPrefix("/a", "/"),
	rewrite.ReplacePathPrefix("/a", "/a/b/"),
	rewrite.TrimPathText("/"),
	rewrite.TrimPathText("/a"),
	rewrite.TrimPathText("/a/", "/%5C"),
	rewrite.TrimPathText("/a%2f"),
	rewrite.TrimPathText("/.."),
	rewrite.ReplacePathText("/%2e", "/b/"),
	rewrite.ReplacePathText("/", "/b"),
	rewrite.ReplacePathText("/a", ""),
	rewrite.ReplacePathText("/a", "/"),
	rewrite.ReplacePathText("/a", "/b/"),
	rewrite.RewritePath("^/a(/|$)(.*)", "/$2"),
	rewrite.RewritePath("^/a(/.*)?$", "$1"),
	rewrite.RewritePath("^/a/?(.*)", "/$1"),
	rewrite.RewritePath("^/a(.*)$", "/$1"),
	rewrite.RewritePath("^/a/(.*)$", "/$1"),
	rewrite.RewritePath("(?i)^/A(/|$)(.*)", "/$2"),
	rewrite.RewritePath("^/(.*)$", "$1"),
	rewrite.RewritePath("^/([^/]*)/(.*)$", "/$2/$1"),
	rewrite.RewritePath("^/a(.*)$", "/b?q=$1"),
	rewrite.RewritePath("[.]", ""),
	rewrite.ReplacePathRegex("a", ""),
	rewrite.ReplacePathRegex("/+", "/"),
	rewrite.ReplacePathRegex("%2F|%5c", "/"),
	rewrite.ReplacePathRegex(";", "a"),
	rewrite.ReplacePathRegex("(.)/", "$1"),
	rewrite.HostFromPathPrefix(),
}

// smallWorldChains are actions whose joints meet.
var smallWorldChains = [][]rewrite.Action{
	{rewrite.TrimPathPrefix("/a"), rewrite.AddPathPrefix("/a")},
	{rewrite.AddPathPrefix("/a"), rewrite.TrimPathText("/a/a"), rewrite.StripPathSegments(1)},
	{rewrite.StripPathSegments(1), rewrite.ReplacePathPrefix("/a", "/"), rewrite.TrimPathPrefix("/;")},
	{rewrite.ReplacePathText("/a", "/a/b"), rewrite.StripPathSegments(2), rewrite.AddPathPrefix("/a")},
	{rewrite.TrimPathText("/a"), rewrite.RewritePath("^/;(.*)$", "/a$1"), rewrite.TrimPathPrefix("/a")},
}

// Whatever the path, clean or not, the guarantees hold, and the fused program
// does what its rules do one by one.
func TestSmallWorld(t *testing.T) {
	longest := sized(4, 6)
	paths := texts.UpTo("", smallWorld, longest)
	chains := smallWorldChains
	for _, a := range smallWorldActions {
		chains = append(chains, []rewrite.Action{a})
	}
	for _, actions := range chains {
		var rules []rewrite.Rule
		name := ""
		for _, a := range actions {
			rules = append(rules, rewrite.Rule{Action: a})
			name += a.String()
		}
		p := rewrite.MustCompile(rules, &rewrite.Options{AllowAnyHost: true})
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var s rewrite.Scratch
			for _, path := range paths {
				in := rewrite.URL{Path: path}
				out := in
				s.Reuse()
				result, err := p.Apply(rewrite.AfterLocation, &out, &s)
				if err := rewritetest.Check(p, rewrite.AfterLocation, in, out, result, err); err != nil {
					t.Fatal(err)
				}
				if err := explained(p, rewrite.AfterLocation, in, out, result, err); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
}
