package dialects_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/analysis"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
)

// A trial is an Ingress, and the values to try on it. testdata/exact.yaml describes the fields.
type trial struct {
	With        map[string]string
	Path        string
	Plain, Main bool
	Rows        map[string][]yaml.Node
}

// A sample is a value of an annotation. Those with equal meanings must give equal routes.
type sample struct {
	text     string // empty for the absent annotation
	meaning  int
	lost     bool
	optional bool // it comes from a list that lacks an item, and so may be exact or not
}

func TestExactRows(t *testing.T) {
	text, err := os.ReadFile("testdata/exact.yaml")
	require.NoError(t, err)
	var trials map[string][]trial
	require.NoError(t, yaml.Unmarshal(text, &trials))
	for _, r := range dialects.All(nil) {
		for name, table := range r.Rewriter.(dialect.Annotated).Facts() {
			t.Run(name, func(t *testing.T) {
				var tried []string
				for _, trial := range trials[name] {
					for row, items := range trial.Rows {
						if trial.compare(t, name, table, keyOf(name, row), samplesOf(t, items)) {
							tried = append(tried, keyOf(name, row))
						}
					}
				}
				for _, key := range table.ExactKeys() {
					start, isOpen := strings.CutSuffix(key, "*")
					isOfRow := func(k string) bool { return k == key || isOpen && strings.HasPrefix(k, start) }
					assert.True(t, slices.ContainsFunc(tried, isOfRow), "%s is exact: add its values to testdata/exact.yaml", key)
				}
			})
		}
	}
}

func keyOf(dialect, row string) string {
	if strings.Contains(row, "/") {
		return row
	}
	return controllers.Of(dialect).Prefixes[0] + row
}

// samplesOf returns the values of a row, which always include the absent one.
func samplesOf(t *testing.T, items []yaml.Node) (list []sample) {
	add := func(s sample) {
		list = append(slices.DeleteFunc(list, func(old sample) bool { return old.text == s.text }), s)
	}
	meanings := 0
	next := func() int { meanings++; return meanings }
	add(sample{})
	for _, item := range items {
		if item.Kind == yaml.ScalarNode {
			add(sample{text: item.Value, meaning: next()})
			continue
		}
		require.Len(t, item.Content, 2, "line %d needs one reason and its values", item.Line)
		reason, values, meaning := item.Content[0].Value, item.Content[1], next()
		if reason == "each" {
			add(sample{text: values.Value, meaning: meaning})
			for _, shorter := range withoutEach(values.Value) {
				add(sample{text: shorter, meaning: next(), optional: true})
			}
		}
		for _, v := range values.Content {
			if v.Tag == "!!null" {
				v.Value = ""
			}
			add(sample{text: v.Value, meaning: meaning, lost: reason == "lost"})
		}
	}
	return list
}

// withoutEach returns the lists that lack one item of the given one.
func withoutEach(list string) (shorter []string) {
	separator := " "
	if strings.Contains(list, ",") {
		separator = ","
	}
	items := strings.Split(list, separator)
	for i := range items {
		shorter = append(shorter, strings.Join(slices.Delete(slices.Clone(items), i, i+1), separator))
	}
	return shorter
}

// compare compares the routes of each two exact samples, and reports whether there were two.
func (tr trial) compare(t *testing.T, name string, table dialect.Facts, key string, samples []sample) bool {
	var exact []sample
	var sites []*site.Site
	for _, s := range samples {
		annotations := make(map[string]string)
		for row, text := range tr.With {
			annotations[keyOf(name, row)] = text
		}
		annotations[key] = s.text
		maps.DeleteFunc(annotations, func(_, text string) bool { return text == "" })
		if s.text != "" {
			isExact, _ := table.IsExact(key, dialect.Surroundings{Annotations: annotations, Skipped: func(string) bool { return false }})
			assert.True(t, s.optional || isExact != s.lost, "%s: %q: exact is %v", key, s.text, isExact)
			if !isExact {
				continue
			}
		}
		exact, sites = append(exact, s), append(sites, tr.load(t, name, annotations))
	}
	for i, a := range exact {
		for j, b := range exact[:i] {
			want := analysis.Refuted
			if a.meaning == b.meaning {
				want = analysis.Proved
			}
			if got := analysis.Compare(sites[i], sites[j], nil).Verdict; got != want {
				t.Errorf("%s: that %q equals %q is %v: correct Exact in its row, or the reasons", key, a.text, b.text, got)
			}
		}
	}
	return len(exact) > 1
}

const triedIngress = `{kind: Ingress, metadata: {name: %s, annotations: %s}, spec: {ingressClassName: %s, tls: [%s], rules: [
  {host: shop.example, http: {paths: [
    {path: %q, pathType: ImplementationSpecific, backend: {service: {name: %s, port: {number: 80}}}},
    {path: /b, pathType: Prefix, backend: {service: {name: b, port: {number: 80}}}}]}}]}}`

const namedObjects = `{kind: Service, metadata: {name: a}, spec: {ports: [{port: 80}]}}
---
{kind: Service, metadata: {name: b}, spec: {ports: [{port: 80}]}}
---
{kind: ConfigMap, metadata: {name: one}, data: {X-A: one}}
---
{kind: ConfigMap, metadata: {name: two}, data: {X-A: two}}
---
{apiVersion: traefik.io/v1alpha1, kind: Middleware, metadata: {name: one}, spec: {addPrefix: {prefix: /one}}}
---
{apiVersion: traefik.io/v1alpha1, kind: Middleware, metadata: {name: two}, spec: {addPrefix: {prefix: /two}}}`

// load returns what the controller serves, with all policies enforced.
func (tr trial) load(t *testing.T, class string, annotations map[string]string) *site.Site {
	written, err := json.Marshal(annotations)
	require.NoError(t, err)
	tls, path := "{hosts: [shop.example], secretName: tls}", cmp.Or(tr.Path, "/a")
	if tr.Plain {
		tls = ""
	}
	objects := []string{namedObjects, fmt.Sprintf(triedIngress, "web", written, class, tls, path, "a")}
	if tr.Main {
		objects = append(objects, fmt.Sprintf(triedIngress, "main", "{}", class, tls, path, "b"))
	}
	enforce := func(policy.Spec, *ingress.Cluster) (any, error) { return true, nil }
	s, _ := dialects.Load(read(t, objects...), nil, &dialects.Options{Mode: ingress.Compat, RefuseLikeController: true, Enforce: enforce})
	return s
}
