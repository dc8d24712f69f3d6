package rewriteyaml_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/rewrite/rewriteyaml"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/split"
)

// otherForms has the usual form of each file.
var otherForms = map[string]string{
	`backends: [{name: "1", weight: "90", invalid: 'True'}, weight: '0']`:    `backends: [{name: "1", weight: 90, invalid: true}, weight: 0]`,
	`routes: [{pattern: {priority: "-1", type: "1"}, value: [weight: "5"]}]`: "routes: [{pattern: {priority: -1, type: 1}, value: [weight: 5]}]",
	`{input: {strict: "false"}, options: {regexp: {budget: "9"}}}`:           "{input: {strict: false}, options: {regexp: {budget: 9}}}",
	"backends: [weight: &w '5']\nextra: *w":                                  "backends: [weight: 5]\nextra: '5'",

	"routes: [when: {scheme: HTTPS}, when: {scheme: Http}, when: {scheme: FTP}]": "routes: [when: {scheme: https}, when: {scheme: http}, when: {scheme: FTP}]",
	"routes: [when: {methods: GET, headers: null}]":                              "routes: [when: {methods: [GET]}]",
	"routes:\n- when: {methods: QUERY}\n- when:\n    methods: GET, QUERY":        "routes: [when: {methods: [QUERY]}, when: {methods: [GET, QUERY]}]",
	"sites:\n- when:\n    methods: GET, HEAD,PUT":                                "sites: [when: {methods: [GET, HEAD, PUT]}]",
	"options:\n  allowedHosts: a.example:8080, *.example, localhost":             "options: {allowedhosts: ['a.example:8080', '*.example', localhost]}",
	"services: [hosts: bücher.example, hosts: 'a.b., *.c.d']":                    "services: [hosts: [bücher.example], hosts: [a.b., '*.c.d']]",
	"services: [exportTo: '*', exportTo: '~', exportTo: billing]":                "services: [exportto: ['*'], exportto: ['~'], exportto: [billing]]",
	"services:\n- exportTo: ., default, team-a":                                  "services: [exportto: [., default, team-a]]",
	"services:\n- addresses: 192.0.2.7, 2001:db8::1, 10.0.0.0/8":                 "services: [addresses: [192.0.2.7/32, '2001:db8::1/128', 10.0.0.0/8]]",
	"services: [addresses: [&a 192.0.2.7]]\ntitle: *a":                           "services: [addresses: [192.0.2.7/32]]\ntitle: 192.0.2.7",
	"redirects: [{unless: ^/a, scheme: HTTP}]":                                   "redirects: [{unless: [^/a], scheme: http}]",
}

// The package knows these fields only by name, so this also fails if one of them is renamed.
func TestOtherForms(t *testing.T) {
	for typed, usual := range otherForms {
		got, want := defaults(), defaults()
		require.NoError(t, yaml.Unmarshal([]byte(usual), want), usual)
		assert.NoError(t, rewriteyaml.Unmarshal([]byte(typed), got), typed)
		assert.Equal(t, want, got, typed)
	}
}

var doubtfulForms = []slip{
	{"backends: [weight: '010']", "without a leading zero", "backends: [weight: '10']"},
	{"backends: [weight: '1.000']", "in digits alone", "backends: [weight: '1000']"},
	{"backends: [weight: '']", `"weight" has the text ""`, ""},
	{"backends: [weight: '-1']", "from 0 to 4294967295", ""},
	{"backends: [weight: '99999999999999999999']", "from 0 to 4294967295", ""},
	{"backends: [invalid: '1']", "write true or false", ""},
	{"mode: '644'", `"mode" has the text "644"`, ""},
	{"modes: [value: '644']", `"value" has the text "644"`, ""},

	{"routes: [when: {methods: ANY}]", `"ANY", which is not a standard method`, "routes: [when: {methods: []}]"},
	{"routes: [when: {methods: get}]", `"get", which is not a standard method in capitals`, "routes: [when: {methods: [GET]}]"},
	{"routes: [when: {methods: GET HEAD}]", `"GET HEAD", which`, ""},
	{"routes: [when: {methods: 'GET,'}]", `has "", which`, ""},
	{"routes: [when: {methods: ''}]", `has "", which`, ""},
	{"routes: [when: {methods: {GET: true}}]", "has an object: write a list", ""},
	{"options: {allowedHosts: any}", "not a single host name", ""},
	{"options: {allowedHosts: '*'}", "not a single host name", ""},
	{"options: {allowedHosts: a.example; b.example}", "not a single host name", ""},
	{"options: {allowedHosts: -a.example}", "not a single host name", "options: {allowedHosts: [a.example]}"},
	{"options: {allowedHosts: 1.5}", "write a list", ""},
	{"services: [hosts: a.example b.example]", "not a single host name", ""},
	{"services: [exportTo: all]", "['*'] for everyone", "services: [exportTo: ['*']]"},
	{"services: [exportTo: default]", "may not be meant as the name of a namespace", "services: [exportTo: [default]]"},
	{"services: [exportTo: no]", "may not be meant", ""},
	{"services: [exportTo: PUBLIC]", "may not be meant", ""},
	{"services: [addresses: [db.example]]", `"db.example", which is not a single IP address`, ""},
	{"services: [addresses: ['fe80::1%eth0']]", "without a zone", "services: [addresses: ['fe80::1']]"},
	{"services: [addresses: db.example]", "not a single IP address", ""},
	{"mesh: {defaultServiceExportTo: team-a}", "defaultServiceExportTo", ""},
	{"entries: [when: {methods: GET}]", "write a list", ""},
}

func TestACommaInsideBracesLosesNoItem(t *testing.T) {
	type when struct {
		route.Conditions `yaml:",inline"`
		Put              any
		Rest             map[string]any `yaml:",inline"`
	}
	for _, text := range []string{"{methods: POST, PUT}", "{methods: 'POST', put}", "{<<: {methods: POST, PUT}, PUT: 1}"} {
		assert.ErrorContains(t, rewriteyaml.Unmarshal([]byte(text), new(when)), "a comma ends a value", text)
	}
	var got when
	require.NoError(t, rewriteyaml.Unmarshal([]byte("methods: POST\nnote:"), &got))
	assert.Equal(t, []string{"POST"}, got.Methods)
}

type backendWithMethod struct{ split.Backend }

func (b *backendWithMethod) UnmarshalYAML(unmarshal func(any) error) error {
	return unmarshal(&b.Backend)
}

func TestWhatAMethodReadsIsNotConverted(t *testing.T) {
	assert.ErrorContains(t, rewriteyaml.Unmarshal([]byte("weight: '5'"), new(backendWithMethod)), "without quotes")
	assert.ErrorContains(t, rewriteyaml.Unmarshal([]byte("options: {allowedHosts: a.example}"), new(section)), "write a list")

	var entry ingress.Entry
	require.NoError(t, rewriteyaml.Unmarshal([]byte("{pattern: {path: /}, when: {scheme: HTTPS}}"), &entry))
	assert.Equal(t, "HTTPS", entry.When.Scheme)
	assert.ErrorContains(t, rewriteyaml.Unmarshal([]byte("upstream: a:1\nwhen:\n  methods: GET, HEAD"), &entry), "write a list")
}

func TestADurationInQuotesStaysText(t *testing.T) {
	timeouts := ingress.Timeouts{Connect: 1}
	require.NoError(t, rewriteyaml.Unmarshal([]byte("connect: '0'"), &timeouts))
	assert.Zero(t, timeouts)
	assert.ErrorContains(t, rewriteyaml.Unmarshal([]byte("connect: '5'"), &timeouts), "with its unit")
}
