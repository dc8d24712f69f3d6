package dialects_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress/analysis"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/guard"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/site"
)

// One tenant's value must not end the process that serves all tenants. A fuzzer that changes bytes seldom
// gets past the parsers' first checks, so this test changes valid values by whole tokens.

var (
	valueToken = regexp.MustCompile(`\$\{?\w+\}?|\\.|%\w\w|\w+|(?s:.)`)

	strayTokens = append(strings.Fields(`$ $$ $0 $1 $9 ${ ${1} ${name} $host $request_uri $uri $is_args $args $http_ ( ) (.*) (?i) (?P<name> [ ] [^
		{ } {0} {name} {{ \ \1 \\ \Q % %2F %zz ? # & = / // .. : :// , ; | * ^ " ' - 0 99999999999999999999 é ‑ İ 𝔞`), " ", "\n", "\x00")
)

// garbled returns variants of a value. For each token, one repeats its first character, as $$host does,
// one lacks the token, and one has a random token before it or in its place.
func garbled(random *rand.Rand, value string) (variants []string) {
	stray := func() string { return strayTokens[random.IntN(len(strayTokens))] }
	for _, span := range valueToken.FindAllStringIndex(value, -1) {
		before, token, after := value[:span[0]], value[span[0]:span[1]], value[span[1]:]
		if strings.TrimSpace(token) == "" {
			continue
		}
		variants = append(variants, before+string([]rune(token)[0])+token+after, before+after)
		variants = append(variants, before+stray()+strings.Repeat(token, random.IntN(2))+after)
	}
	return append(variants, value+stray())
}

// A garbledKey is an annotation or a key of a ConfigMap, with valid values.
type garbledKey struct {
	name        string
	on          dialect.Scope
	values      []string
	otherValues map[string]string // of the annotations without which it is not read
}

// garbledKeys returns all keys of a dialect's table. Each dialect has its own type of table, hence the reflection.
func garbledKeys(t *testing.T, name string, facts dialect.Facts, corpus *garbleCorpus) (keys []garbledKey) {
	table := reflect.ValueOf(facts).Elem()
	for _, row := range table.FieldByName("Rows").Seq2() {
		text := func(field string) string { return row.FieldByName(field).String() }
		key := garbledKey{name: strings.Replace(text("Name"), "*", "x", 1), values: corpus.valuesOf(t, name, text("Name"), text("Default"))}
		key.on = dialect.Scope(row.FieldByName("On").Uint())
		if main := text("With"); main != "" {
			key.otherValues = map[string]string{main: corpus.valuesOf(t, name, main, "")[0]}
		}
		keys = append(keys, key)
	}
	isOfConfigMap := false
	for line := range strings.Lines(table.FieldByName("Names").String()) {
		if line[0] == '[' {
			isOfConfigMap = strings.HasPrefix(line, "[configmap")
		} else if isOfConfigMap && line[0] != '#' {
			for key := range strings.FieldsSeq(line) {
				keys = append(keys, garbledKey{name: key, on: dialect.ConfigMap, values: corpus.valuesOf(t, name, key, "")})
			}
		}
	}
	return keys
}

// A garbleCorpus has the valid values. testdata/garble.yaml describes its fields.
type garbleCorpus struct {
	Values  map[string][]string
	Objects []map[string]any
	exact   map[string][]trial
}

func readGarbleCorpus(t *testing.T) *garbleCorpus {
	c := new(garbleCorpus)
	for file, into := range map[string]any{"testdata/garble.yaml": c, "testdata/exact.yaml": &c.exact} {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		require.NoError(t, yaml.Unmarshal(text, into))
	}
	return c
}

// valuesOf returns at least one value for a key of a dialect.
func (c *garbleCorpus) valuesOf(t *testing.T, dialect, key, byDefault string) (values []string) {
	for _, names := range slices.Sorted(maps.Keys(c.Values)) {
		if regexp.MustCompile(names).MatchString(dialect + " " + key) {
			values = append(values, c.Values[names]...)
		}
	}
	for _, trial := range c.exact[dialect] {
		samples := samplesOf(t, trial.Rows[key])
		if i := slices.IndexFunc(samples, func(s sample) bool { return s.text != "" }); i >= 0 {
			values = append(values, samples[i].text)
		}
	}
	values = slices.DeleteFunc(append(values, byDefault), func(v string) bool { return v == "" })
	if len(values) == 0 {
		return []string{"1"}
	}
	return slices.Compact(values)
}

func asJSON(v any) string {
	text, _ := json.Marshal(v) // the tests have only strings, numbers and collections
	return string(text)
}

const garbledIngress = `{"apiVersion": "networking.k8s.io/v1", "kind": "Ingress", "metadata": {"name": "web", "annotations": %s},
  "spec": {"ingressClassName": %q, "tls": [{"hosts": ["shop.example"], "secretName": "tls"}], "rules": [{"host": "shop.example", "http": {"paths": [
  {"path": "/a(/|$)(.*)", "pathType": "ImplementationSpecific", "backend": {"service": {"name": "web", "port": {"number": 80}}}},
  {"path": "/", "pathType": "Prefix", "backend": {"service": {"name": "web", "port": {"number": 80}}}}]}}]}}`

// objectsWith returns objects of a dialect in which the key has a value, on the first kind of object that can have it.
func (k *garbledKey) objectsWith(name, value string) []string {
	annotations, ofService, data := map[string]string{}, map[string]string{}, map[string]string{}
	if name == "nginx" && strings.HasSuffix(k.name, "-snippet") {
		data["allow-snippet-annotations"], data["annotations-risk-level"] = "true", "Critical"
	}
	for key, text := range k.otherValues {
		annotations[keyOf(name, key)] = text
	}
	switch {
	case k.on == 0, k.on&dialect.Ingress != 0:
		annotations[keyOf(name, k.name)] = value
	case k.on&dialect.Service != 0:
		ofService[keyOf(name, k.name)] = value
	default:
		data[k.name] = value
	}
	objects := []string{
		fmt.Sprintf(garbledIngress, asJSON(annotations), name),
		fmt.Sprintf(`{"apiVersion": "v1", "kind": "Service", "metadata": {"name": "web", "annotations": %s}, "spec": {"ports": [{"port": 80}]}}`, asJSON(ofService)),
	}
	if patterns := controllers.Of(name).ConfigMaps; patterns != nil && len(data) > 0 {
		configMap := strings.ReplaceAll(patterns[0], "*", "")
		objects = append(objects, fmt.Sprintf(`{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": %q}, "data": %s}`, configMap, asJSON(data)))
	}
	return objects
}

// A survivor loads manifests in every mode, and fails its test if one makes the library panic.
type survivor struct {
	*testing.T
	random *rand.Rand
	guard  *guard.Guard
	loads  int
}

func (s *survivor) survive(objects ...string) {
	text := strings.Join(objects, "\n---\n")
	defer func() {
		if cause := recover(); cause != nil {
			s.Errorf("this makes the library panic with %q:\n%s", cause, text)
			panic(cause) // for its stack
		}
	}()
	set := new(manifests.Set)
	if set.Read("test.yaml", strings.NewReader(text)) != nil {
		return
	}
	for _, opts := range append(slices.Clip(profiles), dialects.Options{DropIn: true}) {
		s.loads++
		if s.random.IntN(2) == 0 {
			opts.Enforce = s.guard.Enforce
		}
		loaded, problems := dialects.Load(set, nil, &opts)
		for _, p := range problems {
			set.Locate(p.Source, p.Origin)
		}
		for _, u := range []rewrite.URL{{Scheme: "http", Path: "/"}, {Scheme: "https", Path: "/a/b%2Fc", RawQuery: "q=1"}} {
			var d site.Decision
			u.Host = "shop.example"
			loaded.Decide(&d, site.Request{URL: u, Header: methodOnly("GET")}, nil)
			if d.Status == 0 {
				d.Forward(d.Pick(0), nil)
			}
		}
		if s.random.IntN(16) == 0 { // what lint adds to the problems costs more than all the rest
			limits := &analysis.Options{MaxSteps: 20_000}
			analysis.Bypasses(loaded, limits)
			analysis.Unreachable(loaded, limits)
		}
	}
}

// eachString calls visit for each string within v, with a function that replaces it.
func eachString(v any, replace func(any), visit func(text string, replace func(any))) {
	switch v := v.(type) {
	case string:
		visit(v, replace)
	case []any:
		for i, item := range v {
			eachString(item, func(other any) { v[i] = other }, visit)
		}
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			eachString(v[key], func(other any) { v[key] = other }, visit)
		}
	}
}

func TestNoGarbledValuePanicsHeavy(t *testing.T) {
	optin.Heavy.Require(t)
	corpus := readGarbleCorpus(t)
	run := func(name string, try func(*survivor)) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := &survivor{T: t, random: testseed.Rand(t, 19, uint64(len(name))), guard: guard.New(&guard.Options{ClientCertificates: true})}
			try(s)
			require.NotZero(t, s.loads)
		})
	}
	for _, r := range dialects.All(nil) {
		for name, facts := range r.Rewriter.(dialect.Annotated).Facts() {
			run(name, func(s *survivor) {
				for _, key := range garbledKeys(s.T, name, facts, corpus) {
					for _, value := range key.values {
						for _, variant := range garbled(s.random, value) {
							s.survive(key.objectsWith(name, variant)...)
						}
					}
				}
			})
		}
	}
	for _, sample := range corpus.Objects {
		run(sample["name"].(string), func(s *survivor) {
			eachString(sample["garbled"], nil, func(value string, replace func(any)) {
				for _, variant := range garbled(s.random, value) {
					replace(variant)
					s.survive(asJSON(sample["garbled"]), asJSON(sample["beside"]))
				}
				replace(value)
			})
		})
	}
}
