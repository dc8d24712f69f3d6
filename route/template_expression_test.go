package route_test

import (
	"strings"
	"testing"

	"github.com/readdress/readdress/route"
)

func TestErrorOfATemplateShowsTheExpression(t *testing.T) {
	for _, c := range []struct{ template, expr, matches, misses string }{
		{"/{file-path...}.json", `/(?P<file_path>.*)\.json$`, "/a/b.json", "/a.json/x"},
		{"/files/{path...}/edit", `/files/(?P<path>.*)/edit$`, "/files/a/b/edit", "/files/a/editor"},
		{"/v{major:[0-9]}.{minor}/", `/v(?P<major>[0-9])\.(?P<minor>[^/]+)/`, "/v1.2/docs", "/v1.2"},
		{"/@{user:[a-z]+}/{$}", `/@(?P<user>[a-z]+)/$`, "/@ann/", "/@ann/x"},
		{"/café/%61/{year:[0-9]{4}}", `/caf%C3%A9/a/(?P<year>[0-9]{4})$`, "/caf%c3%a9/a/2026", "/caf%C3%A9/a/26"},
		{"/{id:^[0-9]+$}/x", `/(?P<id>[0-9]+)/x$`, "/7/x", "/a/x"},
		// An expression would not help, or the template has a further mistake.
		{template: "/{a}/{a}"}, {template: "/{1a}"}, {template: "/{a}.json?x=1"}, {template: "/{a}.json/{b"}, {template: "{a}.json"},
		{template: "/a//{b}"}, {template: "/{a:(}"}, {template: "/{a:\n}"}, {template: "/{$}/a"}, {template: "/{a...}" + strings.Repeat("x", 5000)}, {template: "/{a}{b}"},
	} {
		err := route.Validate(route.Pattern{Path: c.template, Type: route.Template}, route.Conditions{}, nil)
		if err == nil {
			t.Fatalf("%s is valid", c.template)
		}
		_, expr, _ := strings.Cut(err.Error(), "with the type RegexFirst, this path is ")
		if expr != c.expr {
			t.Errorf("%v\nwant the expression %q", err, c.expr)
		}
		if expr == "" {
			continue
		}
		table, err := route.NewTable([]route.Route[bool]{{Pattern: route.Pattern{Path: expr, Type: route.Regex}}}, nil)
		_, matches := table.Lookup("", c.matches)
		_, misses := table.Lookup("", c.misses)
		if err != nil || !matches || misses {
			t.Errorf("%s: error %v; matches %s: %v; matches %s: %v", expr, err, c.matches, matches, c.misses, misses)
		}
	}
}

func TestAdvisedExpressionSparesAGuardWithAHigherPriority(t *testing.T) {
	err := route.Validate(route.Pattern{Path: "/{user:[a-z]+}/{repo}", Type: route.Template}, route.Conditions{}, nil)
	advice, expr, _ := strings.Cut(err.Error(), "with the type RegexFirst, this path is ")
	if !strings.Contains(advice, "give those a higher Priority") {
		t.Errorf("%v\nwant advice on the Priority", err)
	}
	for priority, want := range []string{"repository", "guard"} {
		table, _ := route.NewTable([]route.Route[string]{
			{Pattern: route.Pattern{Path: "/admin/", Type: route.Template, Priority: priority}, Value: "guard"},
			{Pattern: route.Pattern{Path: expr, Type: route.RegexFirst}, Value: "repository"},
		}, nil)
		if got, _ := table.Lookup("", "/admin/users"); got != want {
			t.Errorf("with the priority %d, /admin/users goes to %q, want %q", priority, got, want)
		}
	}
}
