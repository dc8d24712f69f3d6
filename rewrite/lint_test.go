// What Lint finds in single cases: mistakes in arguments and in the order of rules, nginx's
// variables, matches inside an escape, and what is left over from the syntax of a file.

package rewrite_test

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/match/slip"
	"github.com/readdress/readdress/rewrite"
)

func TestLintArguments(t *testing.T) {
	expr := func(text string) rewrite.Action { return rewrite.RewritePath(text, "/x") }
	for _, c := range []struct {
		action rewrite.Action
		offset int
		advice string
	}{
		{expr(`^/tag/(\pL+)$`), 7, "matches no character that a path has as an escape"},
		{expr(`^/\p{Han}+$`), 2, "over 128"},
		{expr(`^/([^ /]+) (.*)`), 3, "does not keep ' ' out"},
		{expr(`^/[^é]+$`), 2, "does not keep 'é' out"},
		{expr(`^/old\?id=`), 5, "without the query"},
		{expr(`^/page#top`), 6, "fragment"},
		{expr(`^/a\\.html`), 3, "write %5C"},
		{expr(`^/users/{id}`), -1, "(?P<name>"},
		{expr(`^api/`), -1, `write "^/"`},
		{expr(`^https?://a\.example/`), -1, "only the path"},
		{expr(`^$`), -1, `write "^/$"`},
		{expr(`^/%7Ebob`), 2, "write ~"},
		{expr(`^/odata/$metadata`), -1, `write \$`},
		{expr(`^/100%/`), -1, "%25"},
		{rewrite.RewritePath(`^/users/(?P<id>\d+)`, "/u/{id}"), 3, "write ${id}"},
		{rewrite.RewritePath(`^/(?P<b>.)(?P<a>.)`, "/${a}/{c}?q={a}"), 12, "write ${a}"},
		{rewrite.ReplacePathRegex(`(?P<id>\d+)`, "{id}"), 0, "write ${id}"},
		{rewrite.RewritePath(`^/v1/(.*)$`, `/v2/\1`), 4, "write $1 for the capture"},
		{rewrite.RewritePath(`^/(?P<slug>.+)`, "/blog?p=:slug"), 8, "write ${slug}"},
		{rewrite.RewritePath(`^/old`, "/blog/:slug"), 6, "in parentheses"},
		{rewrite.RewritePath(`^/(.)`, "/$$10/$10"), 6, "write ${1}0 to say so"},
		{rewrite.RewritePath(strings.Repeat("(.)", 10), "/$10"), 1, "write ${10} for capture 10"},
		{rewrite.ReplacePathRegex(`^/api/(.*)`, "https://new.example/$1"), 0, "whole URL"},
		{rewrite.RewritePathTemplate("/posts/{slug}", "/blog/:slug"), 6, "write {name}"},
		{rewrite.SetPath("/x/$1"), 3, "nothing is captured"},
		{rewrite.Last(rewrite.SetPath("/x/{id}")), 3, "nothing is captured"},
		{rewrite.ReplacePathPrefix("/a", "/b/:splat"), 3, "appended anyway"},
		{rewrite.AddPathPrefix(`/b/\1`), 3, "appended anyway"},
		{rewrite.SetQuery("id", "${id}"), 0, `after a "?"`},
		{rewrite.TrimPathPrefix("/a", "/api/*"), 5, "prefix[1]"},
		{rewrite.TrimPathPrefix("^/api"), 0, "regular expression"},
		{rewrite.ReplacePathPrefix("/users/{id}", "/u/{id}"), 7, "for parameters"},
		{rewrite.TrimPathPrefix("/users/:id"), 7, "use RewritePathTemplate"},
		{rewrite.TrimPathPrefix("/users/*/files"), 7, "use RewritePathTemplate"},
		{rewrite.RewritePathTemplate("/users/:id", "/u/:id"), 7, "write {name}"},
		{rewrite.RewritePathTemplate("/users/:id/", "/u/"), 7, "write {name}"},
		{rewrite.RewritePathTemplate("/{id}/*rest", "/f"), 6, "{name...}"},
		{rewrite.RewritePathTemplate("/files/(.*)", "/f"), 7, "regular expression"},
		{rewrite.RewriteURL("x.com/users/:id?a=1", "/u"), 12, "write {name}"},
		{rewrite.RewriteURL("/users?id={id}", "/u/:id"), 3, "write {name}"},
		{rewrite.RewriteURL("users/{id}", "/u/{id}"), 0, "write a slash before it"},
		{rewrite.DeleteQueryPrefix("utm_*"), 4, "remove the wildcard"},
		{rewrite.DeleteQuery("ref", "utm_*"), 4, "use DeleteQueryPrefix"},
		{rewrite.DeleteQuery("^utm_.+"), 0, "use DeleteQueryPrefix"},
		{rewrite.DeleteQuery("*"), 0, "use DropQuery"},
		{rewrite.KeepQuery("a*"), 1, "list each name"},
		{rewrite.RenameQuery("old_*", "new_*"), 4, "a rule for each name"},
		{rewrite.TrimPathPrefix("/users/[0-9]+"), 7, "regular expression"},
		{rewrite.ReplacePathPrefix(`/users/\d+`, "/u"), 7, "regular expression"},
		{rewrite.TrimPathText(`/old\.html$`), 4, "regular expression"},
		{expr("^/a/:id$"), 4, "write [^/]+"},
		{rewrite.TrimPathPrefix("\u00a0/api"), 0, "no-break space"},
		{rewrite.ReplacePathPrefix("/api", "/v2\u00a0"), 3, "no-break space"},
		{rewrite.DeleteQuery("ref\u00a0"), 3, "no-break space"},
	} {
		found := program(rewrite.DropQuery(), c.action).Lint()
		if len(found) != 1 || found[0].Index != 1 || found[0].Offset != c.offset || !strings.Contains(found.Error(), c.advice) {
			t.Errorf("%v: got %v, want one finding at offset %d with %q", c.action, found, c.offset, c.advice)
		}
	}
	for _, p := range []*rewrite.Program{nil, {}, program(
		expr(`(?i)^/café/`), expr(`^/a\|b [^%/]\S`), rewrite.ReplacePathRegex(`\s+`, "-"),
		expr(`^/caf%C3%A9/`), expr(`^/(café|tea)`), expr(`^/a(\?.*)?$`), expr(`\.php$`), expr(``), expr(`^/a%2fb`),
		rewrite.RewritePath(`^/(?P<id>.)(.)`, "id}/${id}/%7Bid}/{}/{id"),
		rewrite.TrimPathPrefix("/café", "/%7Bid%7D"), rewrite.ReplacePathPrefix("/a", "/*"),
		rewrite.RewritePathTemplate("/:x:/{id}/books:list", "/x/{id}:list"), rewrite.ReplacePathRegex("http:/", "http://"),
		rewrite.SetQuery("price", "from $1"), rewrite.RewritePath("^/(.)", "/${1}0/%5C1"), rewrite.SetPath("/$metadata"),
		rewrite.TrimPathPrefix("/c++", "/a[1]", "/wiki/Special:Export", "/a\u00a0b", "/a%C2%A0"), expr(`^/css/\:hover$`),
		rewrite.DeleteQuery("ids[]", "a[1]", "$filter", "a*b"), rewrite.AddQuery("text", "\u00a0"), rewrite.SetQuery("fields", "*"),
	)} {
		if found := p.Lint(); found != nil {
			t.Errorf("rules that can match are reported: %v", found)
		}
	}
}

func TestLintOrder(t *testing.T) {
	last, trim := rewrite.Last, rewrite.TrimPathPrefix
	template := func(from string) rewrite.Action { return last(rewrite.RewritePathTemplate(from, "/x")) }
	url := func(from string) rewrite.Action { return last(rewrite.RewriteURL(from, "/x")) }
	expr := func(text string) rewrite.Action { return last(rewrite.RewritePath(text, "/x")) }
	for _, c := range []struct {
		list     []rewrite.Action
		reported bool // the final rule
	}{
		{actions(trim("/api", "/api/v1")), true},
		{actions(trim("/api/v1", "/api", "/apis")), false},
		{actions(rewrite.TrimPathText("/api", "/apis")), true},
		{actions(trim("/api"), trim("/api/v1")), false},
		{actions(last(trim("/api")), rewrite.DropQuery(), trim("/api/v1")), true},
		{actions(last(trim("/api")), trim("/x"), trim("/api/v1")), false},
		{actions(last(trim("/api")), expr(`^/api/v\d`)), true},
		{actions(last(trim("/api")), expr(`^/api.`), expr(`/api/v\d`), expr(`(?i)^/api/v`)), false},
		{actions(expr(`\.php$`), expr(`\.php$`)), true},
		{actions(expr(`^/blog/(.*)$`), expr(`^/blog/hello/?$`)), true},
		{actions(last(rewrite.RewritePath(`^/blog/(.*)$`, "/post?id=$1")), expr(`(?i)^/blog/hello/?$`), expr(`^/blog/hello/?$`)), true},
		{actions(expr(`(?i)^/blog(/.*?)?$`), expr(`(?i)^/Blog/\d+`)), true},
		{actions(last(rewrite.RewritePath(`(?i)^/blog/(.*)$`, "/b/$1")), expr(`(?i)^/Blog/hello/?$`)), true},
		{actions(expr(`^/(blog|news)/`), template("/news/{id}")), true},
		{actions(expr(`^/blog/([a-z]+)/?$`), expr(`^/blog/hello/?$`)), true},
		{actions(expr(`(?i)^/a/([a-z]+)/?$`), expr(`(?i)^/a/hello/?$`)), true},
		{actions(expr(`(?i)^/a/(?-i:[a-z]+|[A-Z]+)$`), expr(`(?i)^/a/hello$`)), false},
		{actions(expr(`\.php$`), template("/index.php")), true},
		{actions(expr(`^/blog/([a-z]+)$`), expr(`^/blog/hello/?$`), template("/blog/{id}"), expr(`^/blog/x`), trim("/blog/a")), false},
		{actions(expr(`^/(about|ABOUT)$`), expr(`(?i)^/about$`), expr(`^/(news|NEWS)/`), expr(`(?i)^/news/\d`)), false},
		{actions(expr(`^/a%2[F]`), template("/a%2F")), false},
		{actions(rewrite.RewritePath(`^/blog/(.*)$`, "/blog/hello"), expr(`^/blog/hello/?$`)), false},
		{actions(template("/users/{id}"), template("/users/me")), true},
		{actions(template("/users/me"), template("/users/{id}"), template("/users/{$}"), template("/users/"), trim("/users")), false},
		{actions(template("/{a}/"), template("/b/{c}/{d...}")), true},
		{actions(template("/"), rewrite.DropQuery()), true},
		{actions(expr(`^/(.*)`), rewrite.DropQuery()), true},
		{actions(last(rewrite.SetHost("x.com")), trim("/a")), true},
		{actions(last(rewrite.LowerPath()), trim("/a")), true},
		{actions(rewrite.LowerPath(), template("/About")), true},
		{actions(rewrite.LowerPath(), template("/caf%C3%A9"), expr(`(?i)^/API/(.*)`), rewrite.AddPathPrefix("/A"), trim("/A")), false},
		{actions(url("/a?p=1"), url("/a?p=2"), url("x.com/a"), template("/a")), false},
		{actions(url("/a?p=1"), url("/a?p=2"), url("/a?p=1")), true},
		{actions(url("/a?p=(.*)")), true},
		{actions(url("/a?p=:id&q=1")), true},
		{actions(rewrite.DeleteQueryPrefix("^utm_")), true},
		{actions(url("/a?p=1"), rewrite.RenameQuery("q", "p"), url("/a?p=1")), false},
		{actions(template("/a"), url("x.com/a?p={id}")), true},
		{append(numbered(1000, func(i string) rewrite.Action { return template("/old/" + i) }), template("/old/999")), true},
		{append(numbered(1000, func(i string) rewrite.Action { return last(trim("/old/" + i)) }), template("/old/999/a")), true},
	} {
		found := program(c.list...).Lint()
		if (len(found) > 0) != c.reported || c.reported && (len(found) != 1 || found[0].Index != len(c.list)-1) {
			t.Errorf("%v: got %v", c.list, found)
		}
	}
}

func TestLintOfARelativeTarget(t *testing.T) {
	for to, want := range map[string]int{"posts/{id}": 1, "index.php/{id}": 1, "posts:80/{id}": 0, "posts.internal/{id}": 0} {
		if found := rewrite.MustCompile(rulesOf(rewrite.RewriteURL("/b/{id}", to)), nil).Lint(); len(found) != want {
			t.Errorf("%s: got %v, want %d findings", to, found, want)
		}
	}
}

func TestLintNamesAParameterWithAHyphen(t *testing.T) {
	assert.ErrorContains(t, program(rewrite.RewritePath("^/a/(.*)", "/b/{user-id}")).Lint(), "inserts {user-id} as literal text")
}

func TestLintFindsVariablesOfNginx(t *testing.T) {
	for variable, action := range map[string]rewrite.Action{
		"$request_uri":   rewrite.SetPath("/backend$request_uri"),
		"$host":          rewrite.Last(rewrite.AddPathPrefix("/$metadata/$host")),
		"$uri":           rewrite.ReplacePathPrefix("/a", "/b$uri"),
		"$arg_id":        rewrite.RewriteURL("/a/{b}", "/{b}?id=$arg_id"),
		"$http_x_user":   rewrite.SetQuery("user", "$http_x_user"),
		"${remote_addr}": rewrite.AddQuery("from", "ip-${remote_addr}"),
	} {
		findings := program(action).Lint()
		require.Len(t, findings, 1, action)
		assert.ErrorContains(t, findings, "nginx's variable "+variable+" as literal text")
	}
	for _, action := range []rewrite.Action{
		rewrite.SetPath("/odata/$metadata"), rewrite.SetQuery("$filter", "$it eq $root"), rewrite.RewriteURL("/a", "/$count?$filter=a"),
		rewrite.SetPath("/%24uri/$hosts"), rewrite.RewritePath("(?P<uri>.*)", "/a$uri/$$host"),
	} {
		assert.Empty(t, program(action).Lint(), action)
	}
}

func TestLintIsSilentUnlessAMatchCanBeginInsideASpace(t *testing.T) {
	for _, expr := range []string{
		"old", "dev", "a", "_", "[a-z]+", "(?i)index", `\.html$`, "v2024", "21", "2x", "1999", "[1-9]{4}", "%20", `(?:%20)+`, "-[0-9]+",
		"^/2024|^/old", "^/[0-9]+", "/2024", "/[0-9]+", "(^|/)2024", `([/_-])2024`, `\b024`, "$", "/?$", "/+",
		"[^/]+", "[^/]+$", `(.*)\.html`, ".+", `[^.]*2024`,
	} {
		if findings := program(rewrite.ReplacePathRegex(expr, "x")).Lint(); len(findings) > 0 {
			t.Errorf("%s: %v", expr, findings)
		}
	}
	if findings := program(rewrite.RewritePath("2024", "/2025")).Lint(); len(findings) > 0 {
		t.Errorf("RewritePath keeps nothing of the escape: %v", findings)
	}
}

// The example in the finding has to show the fault, and the advised rule must be free of it.
func TestLintOfAMatchInsideASpace(t *testing.T) {
	quoted := regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)
	for expr, text := range map[string]string{
		"2024": "2024", "0": "0", "2": "2", "007": "007", "[0-9]+": "7", `\d{4}`: "1234", `(19|20)\d\d`: "1999", `[1-9]\d*`: "5", `\w+`: "word",
		`\b2024\b`: "2024", "old|2024": "old", `(?i)([0-9]+)\.html$`: "1.HTML", "0+": "00", `(?:v)?2`: "v2", "[^-a-z%/]": "7",
	} {
		findings := program(rewrite.Last(rewrite.ReplacePathRegex(expr, "new"))).Lint()
		if len(findings) != 1 {
			t.Errorf("%s: %d findings", expr, len(findings))
			continue
		}
		var parts []string // the expression, the example, and the advised arguments
		for _, part := range quoted.FindAllString(findings[0].Err.Error(), -1) {
			part, _ = strconv.Unquote(part)
			parts = append(parts, part)
		}
		u := withPath(parts[1])
		_, err := program(rewrite.ReplacePathRegex(expr, "new")).Apply(rewrite.AfterLocation, &u, nil)
		if err != rewrite.ErrPath {
			t.Errorf("%s: the example %s becomes %s, %v", expr, parts[1], u.Path, err)
		}
		advised := program(rewrite.ReplacePathRegex(parts[2], parts[3]))
		got := applied(t, advised, withPath("/-%2024/"+text))
		if got.Path != "/-%2024/new" || len(advised.Lint()) > 0 {
			t.Errorf("%s: the advised %s gives %s, and the findings %v", expr, parts[2], got.Path, advised.Lint())
		}
	}
}

func TestLintDoesNotAdviseASecondSlash(t *testing.T) {
	for expr, template := range map[string]string{"[0-9]+": "v$0", "^/a|2024": "/x", "/?2024": "x", "2024": "/x"} {
		findings := program(rewrite.ReplacePathRegex(expr, template)).Lint()
		if len(findings) != 1 || !strings.HasSuffix(findings[0].Error(), "must not match a % or a digit") {
			t.Errorf("%s: got %v", expr, findings)
		}
	}
}

func TestLintNotesTheSyntaxOfAFile(t *testing.T) {
	const request = "/api/x?a=1&token=2&b%5B%5D=3"
	for _, c := range []struct {
		wrong, mended rewrite.Action
		advice, want  string
	}{
		{rewrite.KeepQuery("true"), rewrite.KeepQuery("a"), "list the names", "/api/x?a=1"},
		{rewrite.DeleteQuery("a, token"), rewrite.DeleteQuery("a", "token"), "each as an item of its own", "/api/x?b%5B%5D=3"},
		{rewrite.DeleteQuery("a", "?token"), rewrite.DeleteQuery("a", "token"), "only the name", "/api/x?b%5B%5D=3"},
		{rewrite.KeepQuery("b%5B%5D"), rewrite.KeepQuery("b[]"), "without escapes", "/api/x?b%5B%5D=3"},
		{rewrite.RenameQuery("a", "c="), rewrite.RenameQuery("a", "c"), "only the name", "/api/x?c=1&token=2&b%5B%5D=3"},
		{rewrite.SetQuery("a", "<no value>"), rewrite.SetQuery("a", "7"), "write the value itself", "/api/x?token=2&b%5B%5D=3&a=7"},
		{rewrite.TrimPathPrefix("“/api”"), rewrite.TrimPathPrefix("/api"), "remove the quotes", "/x?a=1&token=2&b%5B%5D=3"},
		{rewrite.TrimPathPrefix("/v1, /api"), rewrite.TrimPathPrefix("/v1", "/api"), "one path here", "/x?a=1&token=2&b%5B%5D=3"},
		{rewrite.Last(rewrite.SetPath("/new ")), rewrite.SetPath("/new"), "remove that character", "/new?a=1&token=2&b%5B%5D=3"},
		{rewrite.RewritePath("^/api(.*)", "$1 break;"), rewrite.RewritePath("^/api(.*)", "$1"), "remove that", "/x?a=1&token=2&b%5B%5D=3"},
		{rewrite.RewriteURL("/api/{x}", "/{x} 302"), rewrite.RewriteURL("/api/{x}", "/{x}"), "remove that", "/x?a=1&token=2&b%5B%5D=3"},
	} {
		run := func(action rewrite.Action) (target string, findings rewrite.RuleErrors) {
			program, err := rewrite.Compile([]rewrite.Rule{{Action: action}}, nil)
			require.NoError(t, err)
			u, _ := rewrite.ParseTarget("http", "h", request)
			_, err = program.Apply(rewrite.AfterLocation, &u, nil)
			require.NoError(t, err)
			return string(u.AppendTarget(nil)), program.Lint()
		}
		target, findings := run(c.wrong)
		assert.NotEqual(t, c.want, target, c.wrong)
		require.Len(t, findings, 1, c.wrong)
		assert.ErrorContains(t, findings[0], c.advice)
		assert.True(t, slip.IsNote(findings[0]), c.wrong)

		target, findings = run(c.mended)
		assert.Equal(t, c.want, target)
		assert.Empty(t, findings)
	}
}

func TestLintPassesPunctuationThatIsMeant(t *testing.T) {
	for _, action := range []rewrite.Action{
		rewrite.KeepQuery("q", "City, State"), rewrite.SetQuery("City, State", `"a, b" `), rewrite.SetQuery("debug", "true"),
		rewrite.RewritePath(`^/a/([^ /]+)$`, "/b/$1"), rewrite.AddPathPrefix("/Input / Output"), rewrite.ReplacePathRegex("_", " - "),
	} {
		assert.Empty(t, rewrite.MustCompile([]rewrite.Rule{{Action: action}}, nil).Lint(), action)
	}
}

func TestAQuoteIsNotAnsweredWithASlash(t *testing.T) {
	for _, action := range []rewrite.Action{rewrite.SetPath("“/a”"), rewrite.RewriteURL("“/a”", "/b")} {
		program, err := rewrite.Compile([]rewrite.Rule{{Action: action}}, nil)
		complaint := fmt.Sprint(err, program.Lint())
		assert.Contains(t, complaint, "quotes")
		assert.NotContains(t, complaint, "write a slash")
	}
}

// A quoted host is only a note, while an unfilled pattern stays the warning that it has always been.
func TestLevelOfAQuotedHostAndOfAnUnfilledPattern(t *testing.T) {
	for _, c := range []struct {
		action rewrite.Action
		remedy string
		isNote bool
	}{
		{rewrite.TrimPathPrefix("/{{ .Values.x }}"), slip.ForUnfilled, false},
		{rewrite.TrimPathPrefix("/${BASE_PATH}"), slip.ForUnfilled, false},
		{rewrite.RewritePathTemplate("/${BASE_PATH}", "/"), slip.ForUnfilled, false},
		{rewrite.SetHost("“a.example”"), slip.ForQuotes, true},
		{rewrite.SetHostname("“a.example”"), slip.ForQuotes, true},
		{rewrite.ReplaceHostSuffix("a.example", "“b.example”"), slip.ForQuotes, true},
	} {
		findings := rewrite.MustCompile([]rewrite.Rule{{Action: c.action}}, nil).Lint()
		require.Len(t, findings, 1, c.action)
		assert.ErrorContains(t, findings[0], c.remedy)
		assert.Equal(t, c.isNote, slip.IsNote(findings[0]), c.action)
	}
}

func TestANameInBracesIsANoteUnlessItIsAGroups(t *testing.T) {
	for _, c := range []struct {
		expr, to, remedy string
		isNote           bool
	}{
		{"^/a/.*", "/b/{id}", "put a part of the expression in parentheses", true},
		{"^/a/(.*)/(.*)", "/b/{2}", "write $2 for the capture", true},
		{"^/a/(?P<id>.*)", "/b/{id...}", "write ${id} for the capture", true},
		{"^/a/(?P<id>.*)", "/{me}/{id}", "write ${id} for the capture", false},
		{"^/a/(.*)", "/{me}/:id", "inserts :id", false},
		{"^/a$", "/graphql?query={me}", "%7B for a brace", true},
		{"^/a$", "/{{base}}", slip.ForUnfilled, true},
	} {
		for _, action := range []rewrite.Action{rewrite.RewritePath(c.expr, c.to), rewrite.ReplacePathRegex(c.expr, c.to)} {
			findings := rewrite.MustCompile([]rewrite.Rule{{Action: action}}, nil).Lint()
			require.Len(t, findings, 1, action)
			assert.ErrorContains(t, findings[0], c.remedy)
			assert.Equal(t, c.isNote, slip.IsNote(findings[0]), action)
		}
	}
}

func TestOnlyAnActionWithAValueIsToldToWriteOne(t *testing.T) {
	lint := func(a rewrite.Action) string {
		return rewrite.MustCompile([]rewrite.Rule{{Action: a}}, nil).Lint().Error()
	}
	assert.Contains(t, lint(rewrite.SetQuery("debug=1", "")), "as the value")
	for _, a := range []rewrite.Action{rewrite.DeleteQuery("debug=1"), rewrite.KeepQuery("a", "debug=1"), rewrite.RenameQuery("debug=1", "a")} {
		assert.Contains(t, lint(a), "every occurrence")
		assert.NotContains(t, lint(a), "value")
	}
}

func ExampleProgram_Lint() {
	program := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.RewritePath(`^tea/(.*)`, "/coffee/$1")},
	}, nil)
	for _, warning := range program.Lint() {
		fmt.Println(warning)
	}
	// Output:
	// rule 0: RewritePath: regex: "^tea/(.*)" can never match, because it sees only the path, which starts with a slash: write "^/" in place of the "^"
}

// To fail on a finding, test the length of the list. Returning it directly would always give an error.
func ExampleProgram_Lint_asError() {
	check := func(p *rewrite.Program) error {
		if findings := p.Lint(); len(findings) > 0 {
			return findings
		}
		return nil
	}
	for _, prefix := range []string{"/api", "/api/*"} {
		program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.TrimPathPrefix(prefix)}}, nil)
		fmt.Println(prefix, "fails:", check(program) != nil)
	}
	// Output:
	// /api fails: false
	// /api/* fails: true
}

func ExampleProgram_LintFor() {
	program := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.TrimPathPrefix("/api")},
		{Action: rewrite.SetHost("api.internal"), Hook: rewrite.Forward},
	}, nil)
	fmt.Println(program.LintFor(rewrite.AfterLocation))
	fmt.Println(len(program.LintFor(rewrite.AfterLocation, rewrite.Forward)))
	// Output:
	// rewrite: rule 1: SetHost: never runs, because the proxy does not run the hook Forward: move the rule to AfterLocation
	// 0
}

func ExampleProgram_Lint_insideAnEscape() {
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.ReplacePathRegex("2024", "2025")}}, nil)
	fmt.Println(program.Lint()[0].Err)
	// Output:
	// "2024" can match inside an escape, as it does at the %20 of "/a%2024": begin the expression and its replacement with the text before the match, which must not match a % or a digit; for the beginning of a segment, write "/2024" and "/2025"
}
