package tenants_test

// What the Example for tenants and docs/reliability.md say about checkTenant.

import (
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
	"github.com/readdress/readdress/rewrite/redirect/redirecthttp"
	"github.com/readdress/readdress/rewrite/rewriteyaml"
	"github.com/readdress/readdress/route"
)

func checkFile[T any](t *testing.T, text string) error {
	var decoded []T
	require.NoError(t, rewriteyaml.Unmarshal([]byte(text), &decoded), text)
	return checkTenant([]any{decoded})
}

func TestTheCheckOfTenantsSeesEveryField(t *testing.T) {
	rule, mapping := checkFile[rewrite.Rule], checkFile[rewrite.Mapping]
	redirection, routeWithRules := checkFile[redirect.Rule], checkFile[route.Route[[]rewrite.Rule]]
	for item, check := range map[string]func(*testing.T, string) error{
		"action: {rewritePath: [%+q, /]}":                            rule,
		"action: {last: {replacePathRegex: [%+q, /]}}":               rule,
		"action: {last: {rewriteURL: [%+q, /]}}":                     rule,
		"action: {rewritePathTemplate: ['/{id}', %+q]}":              rule,
		"{kind: Location, from: %+q, to: /}":                         mapping,
		"path: %+q":                                                  redirection,
		"host: %+q":                                                  redirection,
		"to: %+q":                                                    redirection,
		"unless: [a, %+q]":                                           redirection,
		"query: [%+q]":                                               redirection,
		"headers: {A: %+q}":                                          redirection,
		"unlessHeaders: {A: %+q}":                                    redirection,
		"pattern: {type: Regex, path: %+q}":                          routeWithRules,
		"pattern: {type: Template, path: %+q}":                       routeWithRules,
		"when: {headers: [{name: a, test: Matches, value: %+q}]}":    routeWithRules,
		"when: {cookies: [{name: a, test: NotMatches, value: %+q}]}": routeWithRules,
		"when: {query: [{name: a, test: Matches, value: %+q}]}":      routeWithRules,
		"value: [action: {last: {rewritePath: [%+q, /]}}]":           routeWithRules,
	} {
		// The file itself is ASCII, because %+q escapes the other characters.
		for _, costly := range []string{`\pL`, `\P{Greek}`, `(?i)[B-\x{1e942}]`, "(?i)[B-\U0001e942]", "[B-\u2028]", "[B-\u2029]", "/é"} {
			assert.ErrorContains(t, check(t, "- "+fmt.Sprintf(item, costly)), "write only ASCII", "%s in %s", costly, item)
		}
		for _, counted := range []string{`x{188}`, `^.{0,96}`, `(ab){2,}`, `x{0,}`, "/${1}"} {
			assert.ErrorContains(t, check(t, "- "+fmt.Sprintf(item, counted)), "counted repeat", "%s in %s", counted, item)
		}
		for _, long := range []string{strings.Repeat(".", 1000), strings.Repeat(`."`, 400)} {
			assert.ErrorContains(t, check(t, "- "+fmt.Sprintf(item, long)), "1,000 bytes", "%s in %s", long, item)
		}
		for _, ordinary := range []string{`(?i)^/(?P<id>\d+)/[^/]+\.php$`, `(?:^|&)p=\x41`, "/users/{id}", "/caf%C3%A9", "/$1/${id}", `/{0}(/app)?/api`} {
			assert.NoError(t, check(t, "- "+fmt.Sprintf(item, ordinary)), "%s in %s", ordinary, item)
		}
	}
}

func TestATenantsRulesStayInItsFolder(t *testing.T) {
	forward := "- {hook: Forward, action: {replacePathPrefix: [/t/acme, /t/globex]}}"
	assert.ErrorContains(t, checkFile[rewrite.Rule](t, forward), "use the hook AfterLocation")
	assert.NoError(t, checkFile[rewrite.Rule](t, strings.Replace(forward, "Forward", "AfterLocation", 1)))
	assert.NoError(t, checkFile[rewrite.Rule](t, `[action: {rewritePath: ['^/a\..*', /Forward/.well-known]}, action: {rewriteURL: ['/a/{p...}', '/{p...}']}]`))

	random, pieces := testseed.Rand(t, 1, 2), []string{".", ".", "..", "%2e", "%2E", "/", "%2F", "%5c", `\`, ";", "%3B", "$1", "${n}", "{n}", "a"}
	decode := strings.NewReplacer("%2E", ".", "%2F", "/", "%5C", "/", `\`, "/", "%3B", ";")
	parameters := regexp.MustCompile(`;[^/]*`)
	for range 5000 {
		text := "/"
		for range 1 + random.IntN(5) {
			text += pieces[random.IntN(len(pieces))]
		}
		for _, action := range []rewrite.Action{rewrite.AddPathPrefix(text), rewrite.RewritePath("^/(?P<n>[^x]*)", text), rewrite.RewritePathTemplate("/{n}x", text)} {
			rules := []rewrite.Rule{{Action: action}}
			program, err := rewrite.Compile(rules, nil)
			if err != nil || checkTenant(rules) != nil {
				continue
			}
			for _, path := range []string{"/x", "/.x", "/..x", "/;x"} {
				u := rewrite.URL{Path: path}
				_, _ = program.Apply(rewrite.AfterLocation, &u, nil) // a refusal leaves the path as it was
				require.NotContains(t, parameters.ReplaceAllString(decode.Replace(strings.ToUpper(u.Path)), "")+"/", "/../", "%v on %s", action, path)
			}
		}
	}
}

func TestTheCheckOfTenantsCountsWhatAliasesRepeat(t *testing.T) {
	file := "- &long {path: " + strings.Repeat("a", 990) + "}\n" + strings.Repeat("- *long\n", 64)
	assert.NoError(t, checkFile[redirect.Rule](t, file))
	assert.ErrorContains(t, checkFile[redirect.Rule](t, file+"- *long\n"), "shorten them to 64 KiB")
}

func TestTheCheckOfTenantsRefusesWhatItCannotEncode(t *testing.T) {
	assert.Error(t, checkTenant([]rewrite.Rule{{}, {Action: rewrite.RewritePath(`\pL`, "/")}}))
}

func TestTheCheckOfTenantsMissesFieldsThatAreNotEncoded(t *testing.T) {
	costly := []redirect.Rule{{Path: `\pL`}}
	assert.NoError(t, checkTenant(struct {
		unexported []redirect.Rule
		Tagged     []redirect.Rule `json:"-"`
	}{costly, costly}))
}

// redirectAnswer returns the status and Location with which a file of redirects answers a request.
func redirectAnswer(t *testing.T, file, target string, header http.Header) string {
	var rules []redirect.Rule
	require.NoError(t, rewriteyaml.Unmarshal([]byte(file), &rules))
	list, err := redirect.Compile(rules, nil)
	require.NoError(t, err)
	w, r := httptest.NewRecorder(), httptest.NewRequest("GET", target, nil)
	maps.Copy(r.Header, header)
	redirecthttp.Handler(list, nil, http.NotFoundHandler()).ServeHTTP(w, r)
	return strings.TrimSpace(fmt.Sprint(w.Code, " ", w.Header().Get("Location")))
}

func TestUnicodeWrittenInASCII(t *testing.T) {
	const (
		inUnicode = "- {host: bücher.example, to: 'https://bücher.example/café'}"
		inASCII   = "- {host: xn--bcher-kva.example, to: 'https://xn--bcher-kva.example/caf%C3%A9'}"
	)
	assert.Error(t, checkFile[redirect.Rule](t, inUnicode))
	assert.NoError(t, checkFile[redirect.Rule](t, inASCII))
	for _, file := range []string{inUnicode, inASCII} {
		assert.Equal(t, "301 https://xn--bcher-kva.example/caf%C3%A9", redirectAnswer(t, file, "https://xn--bcher-kva.example/", nil))
	}

	const conditions = `- {query: ['q=caf%C3%A9'], headers: {Place: 'caf\xe9'}, status: 410}`
	assert.NoError(t, checkFile[redirect.Rule](t, conditions))
	assert.Equal(t, "410", redirectAnswer(t, conditions, "/?q=caf%C3%A9", http.Header{"Place": {"café"}}))

	u := rewrite.URL{Path: "/", RawQuery: "p=1"}
	program := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.RewriteURL("/", "/caf%C3%A9?p=caf%C3%A9")}, {Action: rewrite.SetQuery("q", "caf%C3%A9")},
	}, nil)
	_, err := program.Apply(rewrite.AfterLocation, &u, nil)
	require.NoError(t, err)
	assert.Equal(t, "/caf%C3%A9?p=caf%C3%A9&q=caf%25C3%25A9", u.String())

	for condition, want := range map[route.Condition]bool{
		{Name: "q", Test: route.Matches, Value: `caf\xe9`}: true,
		{Name: "q", Value: "caf%C3%A9"}:                    false,
	} {
		routes := []route.Route[int]{{When: route.Conditions{Query: []route.Condition{condition}}}}
		require.NoError(t, checkTenant(routes))
		table, err := route.NewTable(routes, nil)
		require.NoError(t, err)
		_, found := table.Match(&rewrite.URL{Path: "/", RawQuery: "q=caf%C3%A9"}, nil)
		assert.Equal(t, want, found, condition)
	}
}

func TestCountedRepeatsWrittenWithoutBraces(t *testing.T) {
	const (
		withBraces = `- {path: '^/(\d{1,4})/(\d{2})/(.)(.)(.)(.)(.)(.)(.)(.)$', to: '/${1}x/${2}0/${10}'}`
		without    = `- {path: '^/(\d+)/(?P<month>\d\d)/(.)(.)(.)(.)(.)(.)(.)(?P<last>.)$', to: '/$1x/${month}0/${last}'}`
	)
	assert.Error(t, checkFile[redirect.Rule](t, withBraces))
	assert.NoError(t, checkFile[redirect.Rule](t, without))
	for _, file := range []string{withBraces, without} {
		assert.Equal(t, "301 /2024x/050/h", redirectAnswer(t, file, "/2024/05/abcdefgh", nil))
	}
}
