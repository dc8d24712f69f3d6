package route_test

import (
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route"
)

// loadRoute returns a table with one route, whose keys are given in YAML, or else its errors or findings.
func loadRoute(t *testing.T, keys string) (*route.Table[bool], error) {
	var r struct {
		route.Pattern    `yaml:",inline"`
		route.Conditions `yaml:",inline"`
	}
	require.NoError(t, yaml.Unmarshal([]byte("{"+keys+"}"), &r))
	table, err := route.NewTable([]route.Route[bool]{{Pattern: r.Pattern, When: r.Conditions}}, nil)
	if findings := table.Lint(); len(findings) > 0 {
		return nil, findings
	}
	return table, err
}

func TestFollowingARemedyMatchesOnlyWhatWasMeant(t *testing.T) {
	for _, c := range []struct{ wrong, advice, mended, hit, miss string }{
		{"host: h/pub", "give the path separately", "host: h, path: /pub", "GET http://h/pub", "GET http://h/admin"},
		{"host: https://h", "give the scheme separately", "host: h, scheme: https", "GET https://h/", "GET http://h/"},
		{"path: ^/old$", "begin it with a slash and no ^, and write the type RegexFirst", "path: /old$, type: RegexFirst", "GET /old", "GET /old/a"},
		{"path: ^/old$", "with the type Exact for one page", "path: /old, type: Exact", "GET /old", "GET /old/a"},
		{"path: ^/old$, type: Regex", `write "/old$"`, "path: /old$, type: Regex", "GET /old", "GET /old/a"},
		{"path: GET /admin", "a method as a condition", "path: /admin, methods: [GET]", "GET /admin", "POST /admin"},
		{"path: GET /admin$, type: Regex", "a method as a condition", "path: /admin$, type: Regex, methods: [GET]", "GET /admin", "POST /admin"},
		{"path: h.example/a", "a host as the route's host", "host: h.example, path: /a", "GET http://h.example/a", "GET http://b/a"},
		{"path: = /a", "the way to match as the path's type", "path: /a, type: Exact", "GET /a", "GET /a/b"},
		{"path: v1.0/a.css", `write "/v1.0/a.css"`, "path: /v1.0/a.css", "GET /v1.0/a.css", "GET /a.css"},
		{"query: [{name: k, test: Present, value: x}]", "the test Equals", "query: [{name: k, test: Equals, value: x}]", "GET /?k=x", "GET /?k=y"},
		{"query: [{name: k, test: Absent, value: x}]", "the test NotEquals", "query: [{name: k, test: NotEquals, value: x}]", "GET /?k=y", "GET /?k=x"},
		{"path: /a*", "the type TextPrefix", "path: /a, type: TextPrefix", "GET /ab", "GET /b"},
		{"path: index.php/a", `write "/index.php/a"`, "path: /index.php/a", "GET /index.php/a", "GET /a"},
		{"path: “/a”", "remove the quotes", "path: /a", "GET /a", "GET /b"},
		{`path: '"/a$"', type: Regex`, "remove the quotes", "path: /a$, type: Regex", "GET /a", "GET /b"},
		{"path: '/{{ .Values.x }}'", "write the value itself", "path: /a", "GET /a", "GET /b"},
		{"path: '/${BASE_PATH}'", "write the value itself", "path: /a", "GET /a", "GET /b"},
		{"host: h/", "remove the final slash", "host: h", "GET http://h/a", "GET http://b/a"},
		{"methods: [get]", "write GET", "methods: [GET]", "GET /", "POST /"},
	} {
		_, err := loadRoute(t, c.wrong)
		assert.ErrorContains(t, err, c.advice)
		table, err := loadRoute(t, c.mended)
		require.NoError(t, err)
		for line, want := range map[string]bool{c.hit: true, c.miss: false} {
			method, target, _ := strings.Cut(line, " ")
			u, _ := rewrite.ParseTarget("http", "h", target)
			_, matches := table.Match(&u, rewritehttp.Of(httptest.NewRequest(method, target, nil)))
			assert.Equal(t, want, matches, "%s with %s", line, c.mended)
		}
	}
}

func TestTheTemplatesThatAreAdvisedForAPrefixMatchAllOfIt(t *testing.T) {
	for _, c := range []struct {
		kind               route.PathType
		end, advice, mends string
	}{
		{route.Prefix, "report/", "write the route twice, with and without a final slash$", "report report/"},
		{route.TextPrefix, "report", "add the same two with a {name} at the end", "report report/ report{more} report{more}/"},
		{route.TextPrefix, "report/", "for a parameter$", "report/"},
		{route.Exact, "report", "for a parameter$", "report"},
	} {
		build := func(kind route.PathType, middle, ends string) *route.Table[bool] {
			var routes []route.Route[bool]
			for end := range strings.FieldsSeq(ends) {
				routes = append(routes, route.Route[bool]{Pattern: route.Pattern{Path: "/model/" + middle + "/" + end, Type: kind}, Value: true})
			}
			table, err := route.NewTable(routes, nil)
			require.NoError(t, err)
			return table
		}
		assert.Regexp(t, c.advice, build(c.kind, "*", c.end).Lint().Error())
		meant, mended := build(c.kind, "a", c.end), build(route.Template, "{name}", c.mends)
		for _, rest := range []string{"", "report", "report/", "report/a/b", "reports", "reports/a"} {
			want, _ := meant.Lookup("", "/model/a/"+rest)
			got, _ := mended.Lookup("", "/model/a/"+rest)
			assert.Equal(t, want, got, "%v %s on %s", c.kind, c.end, rest)
		}
	}
}

func TestAFinalParameterIsNotAdvisedAnother(t *testing.T) {
	_, err := loadRoute(t, "path: '/files/{rest...}'")
	assert.Regexp(t, "for a parameter$", err)
	_, err = loadRoute(t, "path: '/users/{id}', type: TextPrefix")
	assert.Regexp(t, "without a final slash$", err)
}
