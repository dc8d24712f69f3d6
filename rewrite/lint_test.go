package rewrite_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
)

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
