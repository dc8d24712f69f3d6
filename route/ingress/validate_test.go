package ingress_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
)

// entryOf returns the entry of the only path of an Ingress.
func entryOf(name string, p route.Pattern) ingress.Entry {
	return ingress.Entry{Source: ingress.Source{Kind: "Ingress", Name: name}, Pattern: p, Backends: []ingress.Backend{{Upstream: name + ":80", Weight: 1}}}
}

func buildEntries(entries ...ingress.Entry) (*route.Table[*ingress.Entry], []ingress.Problem) {
	return ingress.Build(entries, nil, func(e *ingress.Entry, c *ingress.Compiled) (*ingress.Entry, error) {
		if len(c.Forward) != len(e.Backends) {
			return nil, fmt.Errorf("%d programs for %d backends", len(c.Forward), len(e.Backends))
		}
		return e, nil
	})
}

func ExampleTranslation_Validate() {
	t := ingress.Translation{Entries: []ingress.Entry{
		{Pattern: route.Pattern{Path: "/admin"}, Rules: []rewrite.Rule{{Action: rewrite.SetPath("/../x")}}},
	}}
	t.Validate(nil)
	fmt.Println(t.Problems[0].Code, t.Entries[0].Pattern, t.Entries[0].Backends[0].Invalid)
	// Output: bad-entry /admin Prefix true
}

func TestBuildClosesWhatDoesNotCompile(t *testing.T) {
	entries := []ingress.Entry{entryOf("admin", route.Pattern{Path: "/admin"}), entryOf("web", route.Pattern{})}
	entries[0].Rules = rules(rewrite.SetPath("no-slash"))
	table, problems := buildEntries(entries...)
	assert.Equal(t, []string{"error bad-entry"}, codes(problems))
	e, _ := table.Lookup("h", "/admin/x")
	assert.Equal(t, ingress.Entry{Source: entries[0].Source, Pattern: entries[0].Pattern, Backends: []ingress.Backend{{Weight: 1, Invalid: true}}, Closed: ingress.CodeBadEntry}, *e)
	assert.False(t, entries[0].Backends[0].Invalid, "the caller's entry is not changed")
}

func TestLeftOutPathNamesItsSuccessor(t *testing.T) {
	bad := entryOf("api", route.Pattern{Host: "A.example", Path: "/api/(?!admin)", Type: route.Regex})
	for want, other := range map[string]route.Pattern{
		`go to the route "a.example/api Prefix"; see Ingress web`: {Host: "a.example", Path: "/api"},
		`go to the route "*.example/ Prefix"; see Ingress web`:    {Host: "*.example", Path: "/"},
		`match no route`: {Host: "a.example", Path: "/api/", Type: route.Exact},
	} {
		web := entryOf("web", other)
		_, problems := buildEntries(bad, web)
		tr := ingress.Translation{Entries: []ingress.Entry{bad, web}, Problems: []ingress.Problem{{Err: &ingress.LeftOutError{Pattern: bad.Pattern}}}}
		tr.Validate(nil)
		problems = append(problems, tr.Problems...)
		require.Len(t, problems, 3)
		for _, p := range problems {
			assert.ErrorContains(t, p, `requests such as "/api/x" now `+want)
		}
		tr.Validate(nil)
		assert.Equal(t, problems[1:], tr.Problems, "a second call adds nothing")
	}
}

func TestCoveredPathIsReportedOnce(t *testing.T) {
	api := entryOf("api", route.Pattern{Path: "/api"})
	companion, fallback := api, entryOf("default", route.Pattern{Path: "/", Type: route.Regex})
	companion.Source.Part, companion.When.Scheme, fallback.Source.Path = "https", "http", -1
	web := entryOf("web", route.Pattern{Path: "/", Priority: 1})
	_, problems := buildEntries(companion, api, web, fallback)
	require.Equal(t, []string{"warning shadowed"}, codes(problems))
	assert.Equal(t, api.Source, problems[0].Source)
	assert.Equal(t, []ingress.Source{web.Source}, problems[0].Related)

	web.When.Scheme = "http"
	_, problems = buildEntries(companion, api, web)
	assert.Empty(t, problems, "the path is still reached over https")
}

func TestDefaultsStayBehindNegativePriorities(t *testing.T) {
	here, elsewhere := entryOf("default", route.Pattern{Host: "h"}), entryOf("default", route.Pattern{})
	here.Source.Path, elsewhere.Source.Path = -1, -1
	entries := ingress.DefaultsLast([]ingress.Entry{here, elsewhere, entryOf("api", route.Pattern{Host: "H.", Path: "/a+", Type: route.Regex, Priority: -7})})
	assert.Equal(t, route.Pattern{Path: "/", Type: route.Regex}, entries[2].Pattern)
	table, _ := buildEntries(entries...)
	for path, want := range map[string]string{"/a": "api", "/b": "default"} {
		e, _ := table.Lookup("h", path)
		assert.Equal(t, want, e.Source.Name)
	}
}

func TestPriorityInJSON(t *testing.T) {
	const text = `{"host":"h","path":"/","priority":-3}`
	var e ingress.Entry
	require.NoError(t, json.Unmarshal([]byte(text), &e))
	assert.Equal(t, -3, e.Pattern.Priority)
	again, err := json.Marshal(e)
	require.NoError(t, err)
	assert.Equal(t, text, string(again))
}

// FuzzValidate checks that validating an entry finds what compiling it finds.
func FuzzValidate(f *testing.F) {
	for _, a := range []string{"", "/a", "a", "/a//b", "/(a", "/(.*)", "/a{300}", "/%61", "/a%2f+", `/\Qa`, "/(?!a)", "\xff"} {
		f.Add(a, "/b")
		f.Add(a, "/$1")
	}
	f.Fuzz(func(t *testing.T, a, b string) {
		for _, e := range []ingress.Entry{
			{Pattern: route.Pattern{Host: a}},
			{Pattern: route.Pattern{Path: a}},
			{Pattern: route.Pattern{Path: a, Type: route.Regex}},
			{When: route.Conditions{Query: []route.Condition{{Name: b, Test: route.Matches, Value: a}}}},
			{Rules: rules(rewrite.RewritePath(a, b))},
			{Rules: slices.Repeat(rules(rewrite.ReplacePathText(a, b)), 8)},
			{Redirect: &ingress.Redirect{Pattern: a, Template: b}},
			{Redirect: &ingress.Redirect{Rules: rules(rewrite.ReplacePathRegex(a, b))}},
			{Back: []rewrite.Mapping{{From: "~*" + a, To: b}}},
		} {
			_, want := buildEntries(e)
			tr := ingress.Translation{Entries: []ingress.Entry{e}}
			tr.Validate(nil)
			require.Equal(t, fmt.Sprint(want), fmt.Sprint(tr.Problems))
			_, rest := buildEntries(tr.Entries...)
			require.Empty(t, rest)
		}
	})
}
