package manual_test

// The page on rules and actions is right, and complete.

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/annotation"
	"github.com/readdress/readdress/internal/test/everyop"
	"github.com/readdress/readdress/internal/test/repo"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
)

// rulesInGo reads calls of constructors, which are also the text form of actions.
func rulesInGo(t *testing.T, calls ...string) []rewrite.Rule {
	rules := make([]rewrite.Rule, len(calls))
	for i, call := range calls {
		require.NoError(t, rules[i].Action.UnmarshalText([]byte(call)))
		require.Equal(t, call, rules[i].Action.String())
	}
	return rules
}

func rulesInYAML(t *testing.T, text string) (rules []rewrite.Rule) {
	require.NoError(t, yaml.Unmarshal([]byte(text), &rules), text)
	return rules
}

// assertBecomes runs rules on a URL of the page, which may lack its scheme or its host.
func assertBecomes(t *testing.T, rules []rewrite.Rule, before, after string) {
	t.Helper()
	complete := func(text string) string {
		if strings.HasPrefix(text, "/") {
			text = "a.example" + text
		}
		if !strings.Contains(text, "://") {
			text = "http://" + text
		}
		return text
	}
	program, err := rewrite.Compile(rules, &rewrite.Options{AllowedHosts: []string{"b.example"}})
	require.NoError(t, err)
	u, err := rewrite.Parse(complete(before))
	require.NoError(t, err)
	_, err = program.Apply(rewrite.AfterLocation, &u, nil)
	require.NoError(t, err)
	assert.Equal(t, complete(after), u.String(), "%s through %v", before, rules)
}

func TestEveryActionHasARowThatHolds(t *testing.T) {
	var shown []rewrite.Op
	for heading, following := range map[string][]rewrite.Rule{
		"Host": nil, "Path": nil, "Query": nil,
		"Stop at the first match": {{Action: rewrite.AddPathPrefix("/web")}},
	} {
		for _, row := range manualRows(t, actionsPage, heading) {
			forms, before, after := row[0], row[2], row[3]
			require.Len(t, forms, 2)
			require.NotEmpty(t, before, forms)
			inYAML, inGo := rulesInYAML(t, "- action: "+forms[0]), rulesInGo(t, forms[1])
			assert.Equal(t, forms[1], inYAML[0].Action.String())
			for i := range before {
				assertBecomes(t, append(inYAML, following...), before[i], after[i])
				assertBecomes(t, append(inGo, following...), before[i], after[i])
			}
			shown = append(shown, inGo[0].Action.Op())
		}
	}
	for _, op := range everyop.All() {
		assert.Contains(t, shown, op, "give %v a row in %s", op, actionsPage)
	}
}

func TestThreeWaysToReplaceAPrefix(t *testing.T) {
	rows := manualRows(t, actionsPage, "Replace a prefix")
	require.Len(t, rows, 3)
	for _, row := range rows {
		for i, path := range []string{"/api", "/api/x", "/about"} {
			assertBecomes(t, rulesInGo(t, row[0]...), path, row[1+i][0])
		}
	}
}

func TestKeepQueryAndDropQueryDeleteWhatEarlierRulesWrote(t *testing.T) {
	const channel, keep, drop = `RewriteURL("/c/{c}", "/m?channel={c}")`, `KeepQuery("limit")`, `DropQuery()`
	const request = "/c/news?limit=5&x=1"
	assertBecomes(t, rulesInGo(t, channel, keep), request, "/m?limit=5")
	assertBecomes(t, rulesInGo(t, channel, drop), request, "/m")
	assertBecomes(t, rulesInGo(t, keep, channel), request, "/m?channel=news&limit=5")
	assertBecomes(t, rulesInGo(t, drop, channel), request, "/m?channel=news")

	assertBecomes(t, rulesInGo(t, keep, channel), "/m?channel=admin", "/m")
	assertBecomes(t, rulesInGo(t, channel, `KeepQuery("limit", "channel")`), "/m?channel=admin", "/m?channel=admin")
}

func TestOnlyTheTextOfATemplateKeepsAComma(t *testing.T) {
	for _, action := range []string{"AddQuery", "SetQuery", "DefaultQuery"} {
		assertBecomes(t, rulesInGo(t, action+`("fields", "id,name")`), "/users", "/users?fields=id%2Cname")
	}
	assertBecomes(t, rulesInGo(t, `RewriteURL("/users", "/users?fields=id,name")`), "/users", "/users?fields=id,name")
	assertBecomes(t, rulesInGo(t, `RewriteURL("/users/{f}", "/users?fields={f}")`), "/users/id,name", "/users?fields=id%2Cname")
}

func TestKeysOfARule(t *testing.T) {
	example := codeBlock.FindStringSubmatch(repo.Read(t, actionsPage))[2]
	assert.Equal(t, []rewrite.Rule{
		{Action: rewrite.TrimPathPrefix("/api")},
		{Action: rewrite.SetQuery("version", "2"), Order: 1, Origin: rewrite.Origin{Key: "rules.yaml", Index: 1}},
	}, rulesInYAML(t, example+"  origin: {key: rules.yaml, index: 1}"))

	assert.ErrorContains(t, yaml.Unmarshal([]byte(example+"  note: x"), new([]rewrite.Rule)), "note")
	assert.ErrorContains(t, json.Unmarshal([]byte(`{"action": {"dropQuery": true}, "origin": {}}`), new(rewrite.Rule)), "origin")
	assert.Equal(t, rewrite.DeleteQuery("a, b"), rulesInYAML(t, "- action:\n    deleteQuery: a, b")[0].Action)
}

func TestApplyIndexCountsTheRuleInFront(t *testing.T) {
	program := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.TrimPathPrefix("/api")},
		{Action: rewrite.Last(rewrite.ReplacePathRegex("^/users", "/people"))},
	}, nil)
	for path, want := range map[string]int{"/api/users": 1, "/api/other": -1} {
		_, index, err := program.ApplyIndex(rewrite.AfterLocation, &rewrite.URL{Path: path}, nil)
		require.NoError(t, err)
		assert.Equal(t, want, index, path)
	}
}

func TestRuleAppendedToThoseOfAnnotations(t *testing.T) {
	plan, err := annotation.Parse(map[string]string{annotation.DefaultPrefix + "path-prefix-add": `[{"params": "/v2", "order": 1}]`}, nil)
	require.NoError(t, err)
	appended := func(order int) []rewrite.Rule {
		return append(plan.Rules, rewrite.Rule{Order: order, Action: rewrite.AddPathPrefix("/eu")})
	}
	assertBecomes(t, appended(0), "/x", "/v2/eu/x")
	assertBecomes(t, appended(2), "/x", "/eu/v2/x")
	plan.Rules[0].Order = 0
	assertBecomes(t, appended(0), "/x", "/eu/v2/x")

	plan.Rules[0].Hook = rewrite.Forward
	handler := rewritehttp.Handler(rewrite.MustCompile(appended(0), nil), nil, rewritehttp.NewProxy(echoingTarget(t)))
	assert.Equal(t, "/v2/eu/x", get(handler, "/x").Body.String())
}

func TestANewSchemeKeepsThePort(t *testing.T) {
	rules := []rewrite.Rule{{Action: rewrite.SetScheme("https")}, {Action: rewrite.SetPort("")}}
	for count, want := range map[int]string{1: "https://a.example:80/x", 2: "https://a.example/x"} {
		u := rewrite.URL{Scheme: "http", Host: "a.example:80", Path: "/x"}
		_, err := rewrite.MustCompile(rules[:count], nil).Apply(rewrite.AfterLocation, &u, nil)
		require.NoError(t, err)
		assert.Equal(t, want, u.String())
	}
}

func TestOnlyAReplacementMayBeEmpty(t *testing.T) {
	for _, action := range []rewrite.Action{
		rewrite.ReplacePathPrefix("/a", ""), rewrite.ReplacePathText("/a", ""), rewrite.ReplacePathRegex("^/a", ""),
	} {
		assertBecomes(t, []rewrite.Rule{{Action: action}}, "/a/x", "/x")
	}
	for _, action := range []rewrite.Action{
		rewrite.ReplacePathPrefix("", "/a"), rewrite.ReplacePathText("", "/a"), rewrite.TrimPathPrefix(""), rewrite.TrimPathText(""),
		rewrite.AddPathPrefix(""), rewrite.SetPath(""), rewrite.RewritePathTemplate("/a", ""), rewrite.RewriteURL("/a", ""),
	} {
		assert.Error(t, rewrite.Validate([]rewrite.Rule{{Action: action}}, nil), action)
	}
}

func TestAdaptersDoNotPassOnANewScheme(t *testing.T) {
	report := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, "%s %q", r.URL, r.Header.Get("X-Forwarded-Proto"))
	})
	backend := httptest.NewServer(report)
	defer backend.Close()
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: backend.Listener.Addr().String()})
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.SetScheme("https")}}, nil)
	table, err := route.NewTable([]route.Route[*rewrite.Program]{{Value: program}}, nil)
	require.NoError(t, err)

	for want, next := range map[string]http.Handler{`/x ""`: report, `/x "http"`: proxy} {
		routed := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			_, rewritten, err := routehttp.Route(table, func(p *rewrite.Program) *rewrite.Program { return p }, nil, r)
			require.NoError(t, err)
			next.ServeHTTP(w, rewritten)
		})
		for _, h := range []http.Handler{routed, rewritehttp.Handler(program, nil, next), rewritehttp.Middleware(program, rewrite.AfterLocation, nil, next)} {
			w := httptest.NewRecorder()
			h.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/x", nil))
			assert.Equal(t, want, w.Body.String())
		}
	}
}

func TestOnlyALeadingDoubleSlashIsRepaired(t *testing.T) {
	for replacement, want := range map[string]string{"/$1": "/x", "/v2/$1": "/v2//x"} {
		u := rewrite.URL{Path: "/api/x"}
		_, err := programAt(rewrite.AfterLocation, rewrite.ReplacePathRegex("^/api(.*)", replacement)).Apply(rewrite.AfterLocation, &u, nil)
		require.NoError(t, err)
		assert.Equal(t, want, u.Path)
	}
}
