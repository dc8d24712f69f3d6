package main

// These tests change or remove each leaf of the samples in testdata/leaves, and ask diff about the
// result. A leaf is a field that has no parts. They require three things:
//
//   - A change that is proved is on one of the two lists below.
//   - Any other change is not proved beside an unrelated object either.
//   - Nor is it proved if a sibling has the old or the new value, or if the two swap their values.
//
// The samples have the word "first" in whatever tells an object or an item of a list from its siblings,
// so that a copy with "second" in its place is such a sibling.

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/ingress/survey"
	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// An excuse says why some changes are proved. Its pattern is for their names, such as
// "Ingress first: spec.rules.host is removed".
type excuse struct{ pattern, reason string }

// harmlessChanges affect no request.
var harmlessChanges = []excuse{
	{`: apiVersion is removed`, "an object without one is read as the usual kind of that name"},
	{`^(Ingress|HTTPRoute|HTTPProxy|ReferenceGrant) \S+: metadata.name is changed`, "nothing refers to the object by its name"},
	{`^Gateway edge: spec.listeners.name is changed`, "no route or policy names the listener"},
	{`^Ingress first: spec.tls.hosts is removed`, "the certificate is then for the hosts of the rules"},
	{`^ReferenceGrant first: spec.to.group is removed`, "it had the default value"},
	{`^ReferenceGrant first: spec.to.name is removed`, "no route in the files names another Service of that namespace"},
}

// knownGaps are the only other changes that may be proved. docs/gateway/diff.md lists them.
var knownGaps = []excuse{
	{`: apiVersion is changed`, "only the cluster knows which versions it serves"},
}

// bystanders have nothing to do with the samples, although some of them name the same Secret.
var bystanders = []string{
	hostedIngress("news", "nginx", "news.test", "/", ""),
	edited(hostedIngress("news", "haproxy", "news.test", "/", ""), "rules:", "tls: [{hosts: ['*.example', '*.shop.example'], secretName: first-cert}], rules:"),
	manifest("gateway.networking.k8s.io/v1", "HTTPRoute", "news", newsRoute),
	manifest("gateway.networking.k8s.io/v1", "HTTPRoute", "news", newsRoute) + manifest("gateway.networking.k8s.io/v1", "Gateway", "press",
		"spec: {gatewayClassName: press, listeners: [{name: a, protocol: HTTPS, port: 443, tls: {certificateRefs: [{name: first-cert}]}}]}"),
	manifest("projectcontour.io/v1", "HTTPProxy", "news", "spec: {virtualhost: {fqdn: news.test}, routes: [{services: [{name: news, port: 80}]}]}"),
	manifest("traefik.io/v1alpha1", "IngressRoute", "news", "spec: {routes: [{match: Host(`news.test`), services: [{name: news, port: 80}]}]}"),
}

const newsRoute = "spec: {parentRefs: [{name: press}], hostnames: [news.test], rules: [{backendRefs: [{name: news, port: 80}]}]}"

func TestHeavyLeavesOfIngresses(t *testing.T)   { checkLeaves(t, "", "nginx", "wildcard") }
func TestHeavyLeavesOfTraefik(t *testing.T)     { checkLeaves(t, "", "traefik", "weighted") }
func TestHeavyLeavesOfGateways(t *testing.T)    { checkLeaves(t, "", "gateway", "unhandled") }
func TestHeavyLeavesOfHTTPRoutes(t *testing.T)  { checkLeaves(t, "-handled ExtensionRef", "httproute") }
func TestHeavyLeavesOfHTTPProxies(t *testing.T) { checkLeaves(t, "", "contour", "includes") }

func TestSamplesHaveEveryKind(t *testing.T) {
	files, err := filepath.Glob("testdata/leaves/*.yaml")
	require.NoError(t, err)
	var kinds []any
	for _, file := range files {
		for _, object := range readSample(t, file) {
			kinds = append(kinds, valueAt(object, "kind"))
		}
	}
	assert.Subset(t, kinds, survey.Kinds(), "add the kind to a sample in testdata/leaves")
}

func readSample(t *testing.T, file string) []any {
	data, err := os.ReadFile(file)
	require.NoError(t, err)
	objects, err := manifests.Parse(file, data)
	require.NoError(t, err)
	trees := make([]any, len(objects))
	for i, o := range objects {
		require.NoError(t, o.Decode(&trees[i]))
	}
	return trees
}

func checkLeaves(t *testing.T, flags string, samples ...string) {
	optin.Heavy.Require(t)
	for _, name := range samples {
		t.Run(name, func(t *testing.T) {
			sample := readSample(t, "testdata/leaves/"+name+".yaml")
			c := leafCheck{t: t, rng: testseed.Rand(t, 1, 0), dir: t.TempDir(), flags: flags}
			require.True(t, c.proves(trial{before: sample, after: sample}), "the sample has to be proved equal to itself")
			for _, change := range changesOf(sample) {
				c.check(sample, change)
			}
		})
	}
}

type leafCheck struct {
	t          *testing.T
	rng        *rand.Rand
	dir, flags string
}

// A trial is two lists of objects, and the text of a bystander that both sides have.
type trial struct {
	what          string
	before, after []any
	bystander     string
}

func (c leafCheck) check(sample []any, change leafChange) {
	if c.proves(trial{before: sample, after: change.result}) {
		excuses := slices.Concat(harmlessChanges, knownGaps)
		i := slices.IndexFunc(excuses, func(e excuse) bool { return regexp.MustCompile(e.pattern).MatchString(change.name) })
		if assert.NotEqual(c.t, -1, i, "%s: that is proved, but it is not listed as harmless", change.name) {
			c.t.Logf("%s, which is proved because %s", change.name, excuses[i].reason)
		}
		return
	}
	var beside []trial
	for _, text := range bystanders {
		beside = append(beside, trial{"beside\n" + text, sample, change.result, text})
	}
	for _, next := range slices.Concat(c.some(beside), c.some(trialsWithSiblings(sample, change))) {
		assert.False(c.t, c.proves(next), "%s: that is proved %s", change.name, next.what)
	}
}

// some returns a few of the trials, or all of them in an exhaustive run.
func (c leafCheck) some(trials []trial) []trial {
	c.rng.Shuffle(len(trials), func(i, j int) { trials[i], trials[j] = trials[j], trials[i] })
	return trials[:min(len(trials), testsize.Of(c.t, 3, len(trials)))]
}

func (c leafCheck) proves(next trial) bool {
	write := func(name string, objects []any) string {
		list, err := json.Marshal(map[string]any{"apiVersion": "v1", "kind": "List", "items": objects})
		require.NoError(c.t, err)
		return writeLines(c.t, c.dir, name, "---", string(list), next.bystander)
	}
	const command = "diff -mode compat -enforce -require-proof -n 1 %s %s %s"
	exit, _ := runInProcess(fmt.Sprintf(command, c.flags, write("before.yaml", next.before), write("after.yaml", next.after)))
	return exit == exitOK
}
