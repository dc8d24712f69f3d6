package manual_test

// The check of a tenant's rules in docs/reliability.md, and what costly manifests take to load.

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
	"github.com/readdress/readdress/rewrite/rewriteyaml"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// encoding/json writes U+2028 and U+2029 as escapes.
var beyondASCII = regexp.MustCompile(`\\([pP]|x\{|u202[89])|[^[:ascii:]]`)

// {0} repeats nothing, and the expression of a route may have to begin with /{0}.
var countedRepeat = regexp.MustCompile(`\{([1-9]|0[^}])`)

var jsonString = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)

func checkTenant(rules any) error {
	text, err := json.Marshal(rules)
	switch {
	case len(text) > 64<<10:
		return fmt.Errorf("the rules take %d bytes as JSON: shorten them to 64 KiB", len(text))
	case beyondASCII.Match(text):
		return fmt.Errorf(`the rules contain %#q: write only ASCII, without \p, \P or \x{`, beyondASCII.Find(text))
	case countedRepeat.Match(text):
		return fmt.Errorf("the rules contain %#q: write + in place of a counted repeat, and $1 in place of ${1}", countedRepeat.Find(text))
	}
	for _, value := range jsonString.FindAll(text, -1) {
		if len(value) > 1000 {
			return fmt.Errorf("the rules contain %.40s...: shorten it to 1,000 bytes as JSON, or split its rule", value)
		}
	}
	return err
}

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

func TestUnicodeWrittenInASCII(t *testing.T) {
	const (
		inUnicode = "- {host: bücher.example, to: 'https://bücher.example/café'}"
		inASCII   = "- {host: xn--bcher-kva.example, to: 'https://xn--bcher-kva.example/caf%C3%A9'}"
	)
	assert.Error(t, checkFile[redirect.Rule](t, inUnicode))
	assert.NoError(t, checkFile[redirect.Rule](t, inASCII))
	for _, file := range []string{inUnicode, inASCII} {
		assert.Equal(t, "301 https://xn--bcher-kva.example/caf%C3%A9", redirectAnswer(t, file, "https://xn--bcher-kva.example/", ""))
	}

	const conditions = `- {query: ['q=caf%C3%A9'], headers: {Place: 'caf\xe9'}, status: 410}`
	assert.NoError(t, checkFile[redirect.Rule](t, conditions))
	assert.Equal(t, "410", redirectAnswer(t, conditions, "/?q=caf%C3%A9", "Place: café"))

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
		assert.Equal(t, "301 /2024x/050/h", redirectAnswer(t, file, "/2024/05/abcdefgh", ""))
	}
}

// BenchmarkCostlyManifests has the objects that docs/gateway/gateway.md warns of.
func BenchmarkCostlyManifests(b *testing.B) {
	const object = `{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web, annotations: {%s}}, spec: {rules: [http: {paths: [
		{path: '%s', pathType: ImplementationSpecific, backend: {service: {name: web, port: {number: 80}}}}]}]}}`
	const middleware = `{apiVersion: traefik.io/v1alpha1, kind: Middleware, metadata: {name: cors},
		spec: {headers: {accessControlAllowOriginListRegex: [%s]}}}`
	var origins strings.Builder
	for i := range 105 {
		fmt.Fprintf(&origins, "'%s%d',", strings.Repeat("a{0,999}", 62), i)
	}
	for name, text := range map[string]string{
		"path":    fmt.Sprintf(object, "nginx.ingress.kubernetes.io/rewrite-target: /", "/(?i)["+strings.Repeat(`B-\x{1e942}`, 1000)+"]"),
		"origins": fmt.Sprintf(object+"\n---\n"+middleware, "traefik.ingress.kubernetes.io/router.middlewares: default-cors@kubernetescrd", "/", &origins),
	} {
		b.Run(name, func(b *testing.B) {
			var set manifests.Set
			require.NoError(b, set.Read(name, strings.NewReader(text)))
			for b.Loop() {
				dialects.Load(&set, nil, nil)
			}
			b.ReportMetric(float64(len(text)), "input-bytes")
		})
	}
}
