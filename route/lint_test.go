package route_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/readdress/readdress/route"
)

func ExampleTable_Lint() {
	table, _ := route.NewTable([]route.Route[string]{
		{Pattern: route.Pattern{Path: "/assets/*"}, Value: "assets"},
		{Pattern: route.Pattern{Path: `/menu\?page=[0-9]+`, Type: route.Regex}, Value: "menu"},
	}, nil)
	for _, warning := range table.Lint() {
		fmt.Println(warning)
	}
	// Output:
	// route 0: Pattern.Path: "/assets/*" can never match as a pattern, because this type of path is literal text: remove the wildcard, because a prefix already matches what is below it
	// route 1: Pattern.Path: "/menu\\?page=[0-9]+" can never match what it seems to be for, because it sees the path without the query: use a query action, or a query condition of the route
}

func TestLint(t *testing.T) {
	for _, c := range []struct {
		path   string
		kind   route.PathType
		advice string // empty if there is no finding
	}{
		{"/users/{id}", route.Prefix, "Template"},
		{"/users/:id", route.Exact, "Template"},
		{"/users/*/files", route.TextPrefix, "Template"},
		{"/assets/*", route.Exact, "make the path a prefix"},
		{"/assets*", route.TextPrefix, "remove the wildcard"},
		{"/api/(.*)", route.Prefix, "regular expressions"},
		{"/api/.*", route.Prefix, "regular expressions"},
		{"/users/:id", route.Template, "write {name}"},
		{"/admin*", route.Template, "/{name...} in place of the star"},
		{"/{org}/admin*", route.Template, "/{name...} in place of the star"},
		{"/grade/a%2A", route.Template, ""},
		{"/{id}/(.*)", route.Template, "regular expressions"},
		{`/search\?q=.*`, route.RegexFirst, "without the query"},
		{"/users/{id}", route.Regex, "(?P<name>"},
		{"/users/:id", route.Regex, "write [^/]+"},
		{"/users/:id$", route.Regex, "write [^/]+"},
		{"/blog/:path*", route.Regex, ".* for the rest"},
		{"/blog/:path*", route.Template, "{name...}"},
		{"/users/[0-9]+", route.Prefix, "regular expressions"},
		{`/users/\d+`, route.Prefix, "regular expressions"},
		{`/old\.html$`, route.Exact, "regular expressions"},
		{"/img/*.png", route.Prefix, "write .* in place of *"},
		{"/a\tb", route.Regex, "%09"},
		{`/[\pL-]+$`, route.Regex, "over 128"},
		{"/a$/b", route.Regex, `\$`},

		{"/users/%7Bid%7D", route.Prefix, ""},
		{"/a[1]", route.Prefix, ""},
		{"/:google+", route.Template, ""},
		{"/wiki/Special:Export", route.Prefix, ""},
		{"/v1/books:list", route.Exact, ""},
		{"/c++/café(2)", route.Prefix, ""},
		{"/users/{id}/{rest...}", route.Template, ""},
		{"/caf%c3%a9/(é|e)", route.Regex, ""},
		{"/(?:a|b)/*", route.Regex, ""},
		{"", route.Regex, ""},
	} {
		pattern := route.Pattern{Path: c.path, Type: c.kind}
		table, _ := route.NewTable([]route.Route[int]{
			{Pattern: route.Pattern{Path: "invalid/*"}}, {Pattern: pattern}, {Pattern: pattern, When: route.Conditions{Scheme: "https"}},
		}, nil)
		switch found := table.Lint(); {
		case c.advice == "" && found != nil:
			t.Errorf("%v: %v", pattern, found)
		case c.advice == "":
		case len(found) != 2 || found[0].Index != 1 || found[1].Index != 2 || !strings.Contains(found[0].Error(), c.advice):
			t.Errorf("%v: got %v, want findings for routes 1 and 2 with %q", pattern, found, c.advice)
		}
	}
	if found := (*route.Table[int])(nil).Lint(); found != nil {
		t.Error(found)
	}
}

func TestLintReportsAStandardMethodThatIsOnlyInTheWrongCase(t *testing.T) {
	for methods, want := range map[string]string{
		"get": "When.Methods[0]", "GET Post post": "When.Methods[1]", "trace put": "When.Methods[0] When.Methods[1]",
		"get GET": "", "purge": "", "": "",
	} {
		table, err := route.NewTable([]route.Route[int]{{When: route.Conditions{Methods: strings.Fields(methods)}}}, nil)
		var fields []string
		for _, finding := range table.Lint() {
			fields = append(fields, finding.Field)
		}
		slices.Sort(fields)
		if err != nil || strings.Join(fields, " ") != want {
			t.Errorf("%q has findings for %q and the error %v, want findings for %q", methods, fields, err, want)
		}
	}
}
