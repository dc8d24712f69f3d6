package rewrite_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/match/slip"
	"github.com/readdress/readdress/rewrite"
)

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
