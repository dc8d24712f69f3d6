package convert

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/cmd/readdress/internal/diff"
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/route/ingress"
)

var withGateway = Options{Gateway: Ref{"infra", "edge"}, Class: "example", Certificate: Ref{Name: "any"}}

var outputs = []struct {
	form string
	opts Options
}{
	{"httproute", Options{Gateway: Ref{Name: "edge"}}},
	{"httproute", withGateway},
	{"httproute", Options{Gateway: Ref{Name: "edge"}, Target: "traefik"}},
	{"annotations", Options{}},
	{"bfe-data", Options{}},
}

func mustLoad(t testing.TB, text string, read *engine.Options) *engine.Config {
	t.Helper()
	c, err := load("", []byte(text), read)
	require.NoError(t, err, text)
	return c
}

// TestHeavyConvertAndDiffAgree compares source and output with other requests than Run
// has used. Whatever differs must be named, and must not get past a guard.
func TestHeavyConvertAndDiffAgree(t *testing.T) {
	optin.Heavy.Require(t)
	seeds := testsize.Of[uint64](t, 10, 16)
	for _, name := range append(engine.Dialects(), "HTTPRoute", "HTTPProxy") {
		require.Contains(t, vocabularies, name)
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			neverComplete := make([]bool, len(outputs))
			for i, o := range outputs {
				neverComplete[i] = name != "nginxorg" || o.form != "annotations" // BFE has neither text prefixes nor wildcards of any depth
			}
			// Few manifests of some dialects can be converted completely, so it may take more to see one.
			for seed := uint64(0); seed < seeds || slices.Contains(neverComplete, true); seed++ {
				require.Less(t, seed, testseed.Either(t, seeds, 20*seeds), "no output is complete, and naming everything would pass too")
				text, read := randomManifests(t, name, seed), &engine.Options{Compat: seed%2 == 1}
				source := mustLoad(t, text, read)
				for i, o := range outputs {
					o.opts.requests = 300
					r, err := Run(o.form, source, read, &o.opts)
					require.NoError(t, err, text)
					require.Empty(t, surprise(t, r), "seed %d to %s:\n%s\n%s", seed, o.form, text, r.Output)
					if !r.Incomplete {
						neverComplete[i] = false
					}
				}
			}
		})
	}
}

// surprise returns a difference that r does not account for, or "".
func surprise(t *testing.T, r *Result) string {
	c, named := r.parts[0], make(map[string]bool)
	for _, p := range slices.Concat(c.problems, c.notices) {
		object := p.Source.Object().String()
		named[object] = named[object] || p.Severity != ingress.Note
	}
	d := diff.New(c.diff.A, c.diff.B)
	for request := range diff.NewGenerator(d.A, d.B, testseed.Of(t, 2)).Requests(400) {
		if err := d.Compare(&request); err != nil {
			return err.Error()
		}
	}
	for _, g := range d.Groups() {
		switch {
		case isNotFound(g.A) && g.B == nil:
		case r.Incomplete && isRefusedSpelling(d, g):
		case !r.Incomplete, g.A != nil && !named[g.A.Entry.Source.Object().String()]:
			return "not named: " + example(d, g).String()
		case g.A != nil && g.B != nil && exposes(g.B.Entry, g.A.Entry):
			return "opened: " + example(d, g).String()
		}
	}
	return ""
}

// isRefusedSpelling reports whether a path such as //api now gets 400, for the reason that the next test shows.
func isRefusedSpelling(d *diff.Diff, g *diff.Group) bool {
	e := example(d, g)
	_, rest, _ := strings.Cut(e.Request.URL, "://")
	isUnusual := strings.Contains(rest, "//") || strings.ContainsAny(rest, "%;")
	hasClosedRule := slices.ContainsFunc(d.B.Sites, func(s *engine.Site) bool { return s.Entry.IsClosed() })
	return isUnusual && e.Now == "400" && hasClosedRule
}

// A guard that cannot be converted becomes a rule without a Service, which may stand for any in its namespace.
// So it is right that their routes refuse an unusual spelling, until somebody has completed the output.
func TestAClosedRuleMakesItsNamespaceRefuseSpellings(t *testing.T) {
	source := mustLoad(t, `
{kind: Ingress, metadata: {name: a, annotations: {nginx.org/basic-auth-secret: users}}, spec: {ingressClassName: nginxorg, rules: [
  {host: a.example, http: {paths: [{path: /api, pathType: Exact, backend: {service: {name: admin, port: {number: 80}}}}]}}]}}
---
{kind: Ingress, metadata: {name: b}, spec: {ingressClassName: nginxorg, rules: [{host: b.example, http: {paths: [
  {path: /api, pathType: Exact, backend: {service: {name: api, port: {number: 80}}}},
  {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]}}`, nil)
	r, err := Run("httproute", source, new(engine.Options), &outputs[0].opts)
	require.NoError(t, err)
	assert.True(t, r.Incomplete)
	output, err := r.Load()
	require.NoError(t, err)

	unusual := &engine.Request{URL: "http://b.example//api"}
	assert.Contains(t, describe(source, unusual), "web:80")
	assert.Equal(t, "400", describe(output, unusual))
	for _, path := range []string{"/api", "//cart"} {
		request := &engine.Request{URL: "http://b.example" + path}
		assert.Equal(t, describe(source, request), describe(output, request))
	}
}

// manyHosts returns Ingresses with TLS in two namespaces, with the longest names.
func manyHosts(hosts, paths int) string {
	var b strings.Builder
	for i := range hosts {
		fmt.Fprintf(&b, "---\nkind: Ingress\nmetadata: {name: a%0252d, namespace: %s}\n", i, []string{"default", "shop"}[i%2])
		fmt.Fprintf(&b, "spec: {ingressClassName: nginx, tls: [{hosts: [h%d.example], secretName: s%[1]d}], rules: [{host: h%[1]d.example, http: {paths: [", i)
		for j := range paths {
			fmt.Fprintf(&b, "{path: /p%d, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}},", j)
		}
		b.WriteString("]}}]}\n")
	}
	return b.String()
}

func TestMoreHostsThanListeners(t *testing.T) {
	r, err := Run("httproute", mustLoad(t, manyHosts(70, 1), nil), new(engine.Options), &withGateway)
	require.NoError(t, err)
	assert.Empty(t, r.Differences)
	output, err := r.Load()
	require.NoError(t, err)
	assert.Empty(t, output.Problems, "all routes attach and all Secrets are granted")
	assert.Len(t, output.Set.Gateways(), 2)
	require.Len(t, r.Findings, 1, "what holds for a Gateway is said once")
	assert.Contains(t, r.Findings[0].Detail, "are on Gateway edge-2")
}

func TestNames(t *testing.T) {
	taken, long := make(names), strings.Repeat("a.", 126)+"a"
	var got []string
	for _, name := range []string{"web", "web", "web-2", "My_Web", "", long, long, long + "a"} {
		got = append(got, taken.unique("shop", name))
		assert.NoError(t, new(Name).Set(got[len(got)-1]))
	}
	assert.Equal(t, []string{"web", "web-2", "web-2-2", "my-web", "unnamed", long}, got[:6])
	assert.Len(t, distinct(got), len(got))
}

func BenchmarkRun(b *testing.B) {
	for _, n := range []int{100, 1000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			source := mustLoad(b, manyHosts(n, 1), nil)
			for b.Loop() {
				_, err := Run("httproute", source, new(engine.Options), &outputs[0].opts)
				require.NoError(b, err)
			}
		})
	}
}

func TestHostWithoutTLSIsConvertedForBothSchemes(t *testing.T) {
	for _, class := range []string{"nginxorg", "haproxy-ingress"} {
		read := &engine.Options{Compat: true}
		source := mustLoad(t, `{kind: Ingress, metadata: {name: web}, spec: {ingressClassName: `+class+`, rules: [
  {host: h, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]}}`, read)
		r, err := Run("httproute", source, read, &Options{Verify: true})
		require.NoError(t, err)
		assert.False(t, r.Incomplete, class)
		assert.Contains(t, r.Remarks, "the old controller has no https for hosts outside spec.tls, but the new routes are not limited to http")
	}
}
