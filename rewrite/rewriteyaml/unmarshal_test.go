package rewriteyaml_test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/test/yamlfiles"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
	"github.com/readdress/readdress/rewrite/rewriteyaml"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/split"
	"github.com/readdress/readdress/visibility"
)

// settings has each of the module's types, beside what a caller's struct may have.
type settings struct {
	Rules     []rewrite.Rule
	Mappings  []rewrite.Mapping
	Options   rewrite.Options
	Input     *rewrite.Input
	Redirects []redirect.Rule
	Routes    []route.Route[[]split.Backend]
	Modes     []route.Route[uint32]
	Sites     []site
	Patterns  map[string]route.Pattern
	Backends  []split.Backend
	Entries   []ingress.Entry
	Services  []visibility.Entry
	Mesh      visibility.Config

	Title    string
	Mode     os.FileMode
	Retries  int
	Ratio    float64
	Timeout  time.Duration `yaml:"read_timeout"`
	Labels   map[string]string
	Ports    map[int]string
	Limits   []*int
	Pair     [2]int
	Extra    any
	Internal string `yaml:"-"`
}

type site struct {
	route.Pattern `yaml:",inline"`
	When          route.Conditions
	Rest          map[string]any `yaml:",inline"`
	Owner         string
}

func defaults() *settings {
	return &settings{Title: "shop", Timeout: time.Minute, Labels: map[string]string{"env": "prod"}, Options: rewrite.Options{MaxLength: 99}}
}

var soundFiles = []string{
	"\ufeff---\r\nrules:\r\n- action: {setQuery: [v, 1.10]}\r\n---\r\n",
	"{mode: 0644, retries: 1e3, ratio: 0.5, read_timeout: 90s, labels: {Team: core, team: }, pair: [1, 2]}",
	"title:\nrules:\nlabels: ~\nlimits: [1, ~]\nmodes: [{value: 0644}, {value: }]\nroutes: [value: ]",
	"backends:\n- &b {name: a, weight: 5}\n- {<<: *b, name: b}\n- {<<: [{weight: 007}, *b]}\n- {weight: 0x10, name: !!str 1}",
	"routes: [{pattern: {host: '', path: '', type: Exact}, when: null}]\ninput: null\nservices: [exportto: ['~']]",
	"routes: [pattern: {<<: {host: , path: /a}, host: shop.example}]",
	"labels:\n  !!str 1: a\ntitle: &t\n  '! a'",
	"extra: {Weight: 0.5, list: [a, ~, !beta b], <<: {80: a}, ~: b}",
	"sites: [{host: a, owner: b, Owner: c, note: }]",
	"redirects: [{path: '! beta', to: '', status: 410, headers: {X-Team: null}}]",
	"mesh:\n  rootNamespace:\n  extensionProviders: [~, !x y]\n  serviceEntryVisibility: {defaultVisibility: NAMESPACE}",
	"mesh: {pilot: , meshConfig: {accessLogFile: , defaultServiceExportTo: ['~']}}",
	"entries:\n- &e {path: /a, upstream: 'a:80', server_verify: null}\n- {<<: *e, path: /b, rules: [action: {lowerPath: true}]}",
}

func TestASoundFileGivesTheResultOfYAML(t *testing.T) {
	for _, text := range soundFiles {
		got, want := defaults(), defaults()
		require.NoError(t, yaml.Unmarshal([]byte(text), want), text)
		assert.NoError(t, rewriteyaml.Unmarshal([]byte(text), got), text)
		assert.Equal(t, want, got, text)
	}
}

func TestAFieldsKeyMayHaveAnyLetterCase(t *testing.T) {
	for text, exact := range map[string]string{
		"Options: {allowedHosts: [a]}\nREAD_TIMEOUT: 1s":               "options: {allowedhosts: [a]}\nread_timeout: 1s",
		"services: [exportTo: ['.']]":                                  "services: [exportto: ['.']]",
		"backends: [{<<: {Name: a, Weight: 1}, name: b}]":              "backends: [{name: b, weight: 1}]",
		"backends: [&a {Name: a}, weight: 100]\nlabels: *a\nextra: *a": "backends: [{name: a}, weight: 100]\nlabels: {Name: a}\nextra: {Name: a}",
		"labels: &a {Name: a}\nbackends: [*a, weight: 100]":            "labels: {Name: a}\nbackends: [{name: a}, weight: 100]",
		"redirects: [{<<: {to: /a}, To: /b, headers: {a: b, A: c}}]":   "redirects: [{to: /b, headers: {a: b, A: c}}]",
		"sites: [Host: a]": "sites: [host: a]",
		"rules: [{Hook: Forward, Action: {setHost: a}}]":                  "rules: [{hook: Forward, action: {setHost: a}}]",
		"mappings: [{Kind: Location, From: /a, To: /b}]":                  "mappings: [{kind: Location, from: /a, to: /b}]",
		"redirects: [{Path: a, dropquery: true}]":                         "redirects: [{path: a, dropQuery: true}]",
		"entries: [{Path: /a, redirect: {Rules: [Action: DropQuery()]}}]": "entries: [{path: /a, redirect: {rules: [action: DropQuery()]}}]",
	} {
		got, want := defaults(), defaults()
		require.NoError(t, yaml.Unmarshal([]byte(exact), want), exact)
		assert.NoError(t, rewriteyaml.Unmarshal([]byte(text), got), text)
		assert.Equal(t, want, got, text)
	}
}

// A slip has a mistake, a part of its error, and the line after following the remedy.
type slip struct{ text, complaint, mended string }

var slips = []slip{
	{"mesch: {}", `the key "mesch" is unknown: did you mean mesh?`, "mesh: {}"},
	{"internal: x", `the key "internal" is unknown: write one of rules, mappings,`, ""},
	{"backends: [{weight: 1, Weight: 2}]", `the key "Weight" repeats the one on line 2`, "backends: [{weight: 2}]"},
	{"ports: {80: a, 0x50: b}", `the key "0x50" repeats`, ""},
	{"extra: [{a: {true: 1, True: 2}}]", `the key "True" repeats`, ""},
	{"rules: [{action: DropQuery(), action: LowerPath()}]", `the key "action" repeats`, ""},
	{"rules: [{action: DropQuery(), Action: LowerPath()}]", `the key "Action" repeats`, ""},
	{"redirects: [{to: /a, To: /b}]", `the key "To" repeats`, ""},
	{"entries: [retry: {on_status: [502], On_Status: [503]}]", `the key "On_Status" repeats`, ""},
	{"mesh: {rootNamespace: a, rootNamespace: b}", `the key "rootNamespace" repeats`, ""},
	{"backends: [<<: a]", "<< merges only objects", ""},

	{"services: [exportto: [~]]", `an item of "exportto" is ~, which YAML reads as null: write a value, or '~' in quotes`, "services: [exportto: ['~']]"},
	{"redirects: [unless: [null]]", `an item of "unless" is null`, "redirects: [unless: ['null']]"},
	{"entries: [when: {methods: [~]}]", `an item of "methods" is ~`, ""},
	{"rules: [~]", `an item of "rules" is ~`, ""},
	{"pair: [1, ~]", `an item of "pair" is ~`, ""},
	{"labels: {~: a}", `a key of "labels" is null`, "labels: {'~': a}"},
	{"redirects: [headers: {null: a}]", `a key of "headers" is null`, "redirects: [headers: {'null': a}]"},
	{"sites: [{null: a}]", `a key of an item of "sites" is null`, ""},

	{"routes: [when: {headers: [{name: a, value: !beta }]}]", `takes "!beta" for a tag`, "routes: [when: {headers: [{name: a, value: '!beta'}]}]"},
	{"routes: [when: {methods: [! GET]}]", `takes "!" for a tag`, ""},
	{"routes: [when: {methods: ! [POST]}]", `takes "!" for a tag`, ""},
	{"entries: [when: &w ! {scheme: https}]", `takes "!" for a tag`, ""},
	{"routes:\t!\n- value: []", `takes "!" for a tag`, ""},
	{"redirects: [unless: [!x a]]", `takes "!x" for a tag`, ""},
	{"rules: !include [action: DropQuery()]", `takes "!include" for a tag`, ""},
	{"title: !env TITLE", `takes "!env" for a tag`, ""},
	{"mesh: !include {}", `takes "!include" for a tag`, ""},

	{"backends: [{weight: 99.5}]", "multiply all weights of the list", "backends: [{weight: 995}]"},
	{`rules: [action: {trimPathPrefix: "\/api"}]`, `\/ is an escape of JSON: write the character itself`, `rules: [action: {trimPathPrefix: "/api"}]`},
	{`"title": "\ud83d\ude00"`, `\ud83d\ude00 is an escape of JSON: write the character itself`, `"title": "😀"`},
	{"retries: 2.5", "the fraction would be cut off: write a whole number", "retries: 2"},
	{"retries: -.inf", "write a whole number", ""},
	{"entries: [{pattern: {path: /}, backends: [{upstream: 'a:80', weight: 0.5}]}]", "the fraction would be cut off", ""},
	{"backends: [{weight: 010}]", "reads as the octal number 8", "backends: [{weight: 10}]"},
	{"routes: [pattern: {priority: -0_10}]", "reads as the octal number -8", ""},

	{"routes: [pattern: {host: }]", `"host" has no value`, "routes: [pattern: {host: a}]"},
	{"sites: [host: ]", `"host" has no value`, ""},
	{"services: [exportTo: ~]", `"exportTo" is ~`, "services: [exportTo: ['~']]"},
	{"redirects: [{path: a, to: }]", `"to" has no value`, ""},
	{"redirects: [headers: {X-Team: }]", `"X-Team" has no value`, ""},
	{"entries: [{when: , upstream: 'a:80'}]", `"when" has no value`, ""},
	{"mesh: {accessLogFile: a, defaultServiceExportTo: ~}", `"defaultServiceExportTo" is ~`, "mesh: {defaultServiceExportTo: ['~']}"},
	{"mesh: {policies: [{visibility: PUBLIC, matchingRules: }]}", "matchingRules: the value is null: write a condition", ""},
	{"mesh: {spec: {mesh_config: {service_entry_visibility: }}}", `"service_entry_visibility" has no value`, ""},
	{"mesh: {istiod: {pilot: {meshConfig: }}}", `"meshConfig" has no value`, ""},
	{"mesh: {defaultexportto: }", `"defaultexportto" has no value`, ""},
	{"mesh:", `"mesh" has no value`, ""},
	{"input: ~", `"input" is ~`, ""},
	{"sites: [when: ]", `"when" has no value`, ""},
	{"patterns: {a: }", `"a" has no value`, ""},

	{"backends: [weight: -1]", `"weight" has "-1": write a whole number from 0 to 4294967295`, ""},
	{"retries: '3'", `"retries" has the text "3": write a whole number that fits int, without quotes`, "retries: 3"},
	{"read_timeout: 30", "write a duration with its unit", "read_timeout: 30s"},
	{"routes: [when: {query: debug}]", `"query" has the text "debug": write a list`, "routes: [when: {query: [name: debug]}]"},
	{"backends: [stable]", `an item of "backends" has the text "stable": write an object`, "backends: [{name: stable, weight: 1}]"},
	{"routes: [when: {methods: [[GET]]}]", `an item of "methods" has a list`, "routes: [when: {methods: [GET]}]"},
	{"routes: [value: {name: a}]", `line 2: "value" has an object: write a list`, "routes: [value: [{name: a, weight: 1}]]"},
	{"ports: {http: a}", `a key of "ports" has the text "http": write a whole number`, "ports: {80: a}"},
	{"pair: [1]", "write exactly 2", ""},
	{"routes: [pattern: {host: {{ .Values.host }}}]", "render it first", ""},
	{"rules: [action: {setHost: {{ .Values.host }}}]", "render it first", ""},
	{"extra: {host: {{ .Values.host }}}", "render it first", ""},
	{"labels: {[a]: b}", "a key is a list", "labels: {'[a]': b}"},
	{"routes: [pattern: {type: Exakt}]", `"type": "Exakt" is not a route.PathType`, ""},

	{"entries: [{backends: [upstream: 'a:80'], sendprefix: true}]", "did you mean send_prefix?", "entries: [{backends: [upstream: 'a:80'], send_prefix: true}]"},
	{"entries: [policies: [Access: {allow: [192.0.2.7]}]]", "Access", "entries: [policies: [access: {allow: [192.0.2.7]}]]"},
	{"mesh: {DefaultVisibility: NAMESPACE}", "DefaultVisibility", ""},
	{"rules: [{hook: , action: DropQuery()}]", "rewrite: line 2: hook", ""},
	{"mesh: {defaultServiceExportTo: [~]}", `"~" in quotes for nobody`, ""},
	{"entries: [{host: , rules: [action: {nothing: 1}]}]", "entry: line 2: rules[0]", ""},
}

func TestEachSlipGetsOneErrorWithItsLine(t *testing.T) {
	for _, slip := range slices.Concat(slips, doubtfulForms) {
		got := defaults()
		err := rewriteyaml.Unmarshal([]byte("ratio: 1\n"+slip.text), got)
		if assert.ErrorContains(t, err, slip.complaint, slip.text) {
			assert.Contains(t, err.Error(), "line 2: ", slip.text)
			assert.NotContains(t, err.Error(), "\n", slip.text)
		}
		assert.Equal(t, defaults(), got, slip.text)
		assert.NoError(t, rewriteyaml.Unmarshal([]byte("ratio: 1\n"+slip.mended), got), slip.mended)
	}
}

func TestAWeightIsRefusedOnlyIfItCountsOtherwise(t *testing.T) {
	read := func(weight string) error {
		return rewriteyaml.Unmarshal([]byte("- {name: &half 0.5, weight: "+weight+"}"), new([]split.Backend))
	}
	for weight, want := range map[string]string{
		"0.5": "fraction", "99.9": "fraction", "*half": "fraction", "010": "octal number 8", "0_10": "octal number 8", "+0_10": "octal number 8",
	} {
		assert.ErrorContains(t, read(weight), want, weight)
	}
	for _, weight := range []string{"0", "10", "07", "090", "10.0", "1e2", "1_000", "0x10"} {
		assert.NoError(t, read(weight), weight)
	}
}

func TestAnEmptyBlockIsABlankValue(t *testing.T) {
	err := rewriteyaml.Unmarshal([]byte("title: |\nentries:\n- host: >-\n  upstream: a:80"), defaults())
	assert.EqualError(t, err, `line 3: "host" has no value: write one, or indent the lines that belong to it`)
}

func TestAForgottenDashGoesBeforeTheFirstKeyOfItsItem(t *testing.T) {
	const file = "- path: ^/a$\n  to: /b\n  host: old.example\n  path: ^/c$\n  to: /d\n"
	var got []redirect.Rule
	assert.ErrorContains(t, rewriteyaml.Unmarshal([]byte(file), &got), "a dash before the first key of the second item")
	require.NoError(t, rewriteyaml.Unmarshal([]byte(strings.Replace(file, "  host:", "- host:", 1)), &got))
	assert.Equal(t, []redirect.Rule{{Path: "^/a$", To: "/b"}, {Host: "old.example", Path: "^/c$", To: "/d"}}, got)
}

func TestTwoSpellingsOfOneKeyAreRepeated(t *testing.T) {
	assert.ErrorContains(t, rewriteyaml.Unmarshal([]byte("{yes: 1, true: 2}"), new(map[bool]int)), "repeats")
	assert.ErrorContains(t, rewriteyaml.Unmarshal([]byte("{60s: 1, 1m: 2}"), new(map[time.Duration]int)), "repeats")
}

func TestAllSlipsAreReportedTogetherAndOnce(t *testing.T) {
	err := rewriteyaml.Unmarshal([]byte(`backends:
- &b {weight: 0.5}
- *b
-
rules:
- action: {nothing: 1}
- action: {setPath: 1, setHost: 2}
titel: a
---
title: b
`), defaults())
	require.Error(t, err)
	lines := strings.Split(err.Error(), "\n")
	require.Len(t, lines, 6, err)
	for i, want := range []string{"line 2: ", "line 4: ", "line 6: ", "line 7: ", "line 8: ", "line 9: "} {
		assert.Contains(t, lines[i], want)
	}
}

func TestTheErrorOfAMethodKeepsItsType(t *testing.T) {
	err := rewriteyaml.Unmarshal([]byte("mesh: {defaultVisibility: SECRET}"), defaults())
	_, ok := errors.AsType[visibility.Errors](err)
	assert.True(t, ok, err)
}

func TestTheWholeFileIsReadOrRefused(t *testing.T) {
	for _, file := range yamlfiles.OfMapping("title: a", "retries: 2") {
		got := defaults()
		err := rewriteyaml.Unmarshal([]byte(file.Text), got)
		if file.Complaint == "" {
			assert.NoError(t, err, file.Name)
			assert.Equal(t, []any{"a", 2}, []any{got.Title, got.Retries}, file.Name)
			continue
		}
		assert.ErrorContains(t, err, file.Complaint, file.Name)
		assert.NoError(t, yaml.Unmarshal([]byte(file.Text), got), file.Name)
		assert.Zero(t, got.Retries, "yaml.Unmarshal loses it in %s", file.Name)
	}
	for _, file := range yamlfiles.OfList("{weight: 0.5}", "{weight: 1}") {
		err := rewriteyaml.Unmarshal([]byte(file.Text), new([]split.Backend))
		assert.ErrorContains(t, err, file.Complaint, file.Name)
		if !strings.HasPrefix(file.Text, "[]") {
			assert.ErrorContains(t, err, "fraction", "the first document is checked too in %s", file.Name)
		}
	}
}

func TestAnEmptyFileIsAnErrorInWords(t *testing.T) {
	for _, text := range append(yamlfiles.Empty(), "---", "---\n# a comment\n---\n", "null", "\ufeff") {
		got := defaults()
		err := rewriteyaml.Unmarshal([]byte(text), got)
		assert.ErrorIs(t, err, io.EOF, text)
		assert.ErrorContains(t, err, "the file is empty", text)
		assert.Equal(t, defaults(), got, text)
	}
}

func TestAnErrorOfSyntaxNamesItsLineAndARemedy(t *testing.T) {
	for text, want := range map[string]string{
		"title: a\nlabels:\n\tenv: b":     "line 3: this is not YAML: there is a tab",
		"title: a\nlabels: {env: *.shop}": "line 2: this is not YAML: did not find expected alphabetic or numeric character: put a string that begins with *",
		"title: a\nextra: caf\xe9":        "line 2: byte 0xe9 is not UTF-8",
		"title: a\nextra: \x00":           "line 2: there is a control character",
		"---\n---\n[":                     "line 3: this is not YAML",
	} {
		err := rewriteyaml.Unmarshal([]byte(text), defaults())
		assert.ErrorContains(t, err, want)
		assert.NotErrorIs(t, err, io.EOF)
	}
}

func TestAFileInUTF16IsRead(t *testing.T) {
	var data []byte
	for _, unit := range utf16.Encode([]rune("\ufefftitle: café\r\n")) {
		data = append(data, byte(unit), byte(unit>>8))
	}
	got := defaults()
	require.NoError(t, rewriteyaml.Unmarshal(data, got))
	assert.Equal(t, "café", got.Title)
}

// In a map of texts, package yaml lets a merged key replace the own one if that looks like a number.
func TestAnOwnKeyOverridesAMergedOne(t *testing.T) {
	var got map[string]string
	require.NoError(t, rewriteyaml.Unmarshal([]byte("{80: own, <<: {80: merged}}"), &got))
	assert.Equal(t, map[string]string{"80": "own"}, got)
}

func TestTwoSpellingsOfOneOfOurValuesAreOneKey(t *testing.T) {
	checkSpellings(t, rewrite.Forward, "Forward", "forward")
	checkSpellings(t, rewrite.MapLocation, rewrite.MapLocation.String(), strings.ToUpper(rewrite.MapLocation.String()))
	checkSpellings(t, route.Exact, "Exact", "exact")
	checkSpellings(t, route.Exact, "Exact", strconv.Itoa(int(route.Exact)))
	checkSpellings(t, split.SmoothWRR, "SmoothWRR", "smoothwrr")

	var got map[rewrite.Hook]string
	require.NoError(t, rewriteyaml.Unmarshal([]byte("{forward: a, BeforeLocation: b}"), &got))
	assert.Len(t, got, 2)
	err := rewriteyaml.Unmarshal([]byte("{froward: a, bakcward: b}"), &got)
	assert.Regexp(t, `^line 1: .*froward.*\nline 1: .*bakcward.*$`, err)
}

func checkSpellings[K comparable](t *testing.T, value K, one, other string) {
	t.Helper()
	var got map[K]string
	err := rewriteyaml.Unmarshal([]byte(one+": a\n"+other+": b"), &got)
	assert.ErrorContains(t, err, `line 2: the key "`+other+`" repeats the one on line 1`)
	assert.Nil(t, got)
	for _, text := range []string{"{ONE: own, <<: {OTHER: merged}}", "{<<: {ONE: merged}, OTHER: own}", "<<: [ONE: own, OTHER: merged]"} {
		text = strings.NewReplacer("ONE", one, "OTHER", other).Replace(text)
		got = nil
		require.NoError(t, rewriteyaml.Unmarshal([]byte(text), &got), text)
		assert.Equal(t, map[K]string{value: "own"}, got, text)
	}
}

func TestATargetThatCannotBeFilledIsAnError(t *testing.T) {
	type badTag struct {
		A int `yaml:"a,unknown"`
	}
	for want, target := range map[string]any{
		"cannot decode into <nil>":                      nil,
		"cannot decode into rewriteyaml_test.settings":  settings{},
		"cannot decode into *rewriteyaml_test.settings": (*settings)(nil),
		"which no file can describe":                    new(map[string]http.Handler),
		`unsupported flag "unknown"`:                    new(badTag),
	} {
		assert.ErrorContains(t, rewriteyaml.Unmarshal([]byte("a: 1"), target), want)
	}
}

func TestAFaultOfAConfigHasItsOwnLine(t *testing.T) {
	const file = "ratio: 1\nmesh:\n  policies:\n  - visibility: NONE\n  - visibility: PUBLIC\n    matchingRules:%s\n"
	for rest, want := range map[string]string{
		"":      "line 6: visibility: policies[1].matchingRules: the value is null",
		" null": "line 6: visibility: policies[1].matchingRules: the value is null",
		"\n    - namespaceSelector:\n        matchLabels: null": "line 8: visibility: policies[1].matchingRules[0].namespaceSelector.matchLabels: the value is null",
	} {
		assert.ErrorContains(t, rewriteyaml.Unmarshal(fmt.Appendf(nil, file, rest), defaults()), want)
	}
}

func TestADataPlaneOf0IsAmbient(t *testing.T) {
	var opts visibility.IndexOptions
	require.NoError(t, rewriteyaml.Unmarshal([]byte("dataPlane: 0"), &opts))
	assert.Equal(t, visibility.Ambient, opts.DataPlane)
}

type defaultedBackend struct{ split.Backend }

func (b *defaultedBackend) UnmarshalYAML(unmarshal func(any) error) error {
	b.Weight = 1
	return unmarshal(&b.Backend)
}

type defaultedBackends []split.Backend

func (list *defaultedBackends) UnmarshalYAML(unmarshal func(any) error) error {
	return unmarshal((*[]split.Backend)(list))
}

func TestAForgottenWeightIsRefused(t *testing.T) {
	type withServers struct {
		split.Backend `yaml:",inline"`
		Servers       []string
	}
	for file, isRefused := range map[string]bool{
		"- {name: canary, weight: 1}\n- {name: stable}":                  true,
		"- {name: canary, Weight: '10'}\n- {name: stable, weight: null}": true,
		"- &a {name: a, weight: 30}\n- {name: b}\n- {<<: *a, name: c}":   true,
		"- &a {name: a, weight: 50}\n- {name: b}\n- {<<: *a, name: c}":   false,
		"- {name: canary, weight: 1}\n- {name: stable, weight: 0}":       false,
		"- {name: canary, weight: 0}\n- {name: stable}":                  true,
		"\n- {name: web}": true,
	} {
		for _, list := range []any{new([]split.Backend), new([]*withServers)} {
			err := rewriteyaml.Unmarshal([]byte(file), list)
			if isRefused {
				assert.EqualError(t, err, "line 2: this backend has no weight, and so would get no requests: "+
					"write its share, as in weight: 1, or weight: 0 if it should get none", file)
			} else {
				assert.NoError(t, err, file)
			}
		}
	}
	for _, list := range []any{new([]defaultedBackend), new(defaultedBackends), new([]struct{ Name, Weight string })} {
		assert.NoError(t, rewriteyaml.Unmarshal([]byte("[{name: stable, weight: 9}, {name: canary}]"), list), "%T", list)
	}
}
