package analysis_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/analysis"
	"github.com/readdress/readdress/route/ingress/site"
)

// Only the wildcard of any depth serves x.y.example, whichever names the exact hosts have taken.
func TestDeepNamesOfAWildcardAreExplored(t *testing.T) {
	on := func(host string) entry {
		return entry{Pattern: route.Pattern{Host: host}, Backends: []ingress.Backend{backend("s", 1)}}
	}
	anyDepth := &site.Options{Cluster: &ingress.Cluster{Table: &route.Options{AnyDepthWildcard: true}}}
	deep, problems := site.New([]entry{on("*.example")}, anyDepth)
	require.Empty(t, problems)
	for _, taken := range [][]string{{"a.a.example"}, {"a.a.example", "a2.a.example"}, {"a.example", "a.a2.example"}} {
		entries := []entry{on("*.example")}
		for _, host := range taken {
			entries = append(entries, on(host))
		}
		shallow := siteOf(t, entries...)
		both := site.Join(shallow, deep)
		assert.Equal(t, "status", summary(analysis.Compare(shallow, both, nil)), taken)
		assert.Empty(t, analysis.Unreachable(both, nil).Found, taken)
	}
}
