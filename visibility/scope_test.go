// To whom entries are exported: every combination.

package visibility_test

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/visibility"
)

// For each set of values of exportTo, visibility, owner and client the scope is
// what the two rules say, and is never wider than what the owner declared or
// than what the visibility shows.
func TestScopeNeverWidens(t *testing.T) {
	values := []string{"*", ".", "~", "a", "b", "c"}
	levels := []visibility.Level{visibility.None, visibility.Namespace, visibility.Public}
	free := mustCompile(t, &visibility.Config{})
	capped := mustCompile(t, &visibility.Config{ApplyToSidecars: true})
	for set := 1; set < 1<<len(values); set++ {
		var exportTo []string
		for i, value := range values {
			if set>>i&1 == 1 {
				exportTo = append(exportTo, value)
			}
		}
		reversed := slices.Clone(exportTo)
		slices.Reverse(reversed)
		for _, owner := range []string{"a", "b"} {
			for _, client := range []string{"a", "b", "c", "d", ""} {
				declared := slices.Contains(exportTo, "*") || client != "" &&
					(slices.Contains(exportTo, client) || client == owner && slices.Contains(exportTo, "."))
				for _, l := range levels {
					label := strings.Join(exportTo, ",") + " " + l.String() + " of " + owner + " for " + client
					assert.Equal(t, declared, free.Scope(l, owner, exportTo).Allows(client), label)
					got := capped.Scope(l, owner, exportTo)
					assert.Equal(t, declared && l.VisibleTo(owner, client), got.Allows(client), label)
					assert.True(t, got.Equal(capped.Scope(l, owner, reversed)), label)
				}
				for _, l := range []visibility.Level{visibility.Unspecified, 9} {
					assert.False(t, capped.Scope(l, owner, exportTo).Allows(client))
				}
			}
		}
	}
}

func TestScopeOfDefaults(t *testing.T) {
	nobody := []string{}
	for _, tt := range []struct {
		defaults, exportTo []string
		want               string
	}{
		{nil, nil, "*"},
		{nil, []string{}, "*"},
		{nobody, nil, "~"},
		{nobody, []string{"x"}, "x"},
		{[]string{"."}, nil, "owner"},
		{[]string{".", "x", "owner"}, nil, "owner,x"},
		{[]string{"~"}, nil, "~"},
		{[]string{"x"}, []string{"*"}, "*"},
	} {
		for name, r := range map[string]*visibility.Resolver{
			"configured": mustCompile(t, &visibility.Config{DefaultExportTo: tt.defaults}),
			"off":        visibility.Off(tt.defaults...),
		} {
			got := r.Scope(visibility.Public, "owner", tt.exportTo)
			assert.Equal(t, tt.want, got.String(), "%s: %v, default %v", name, tt.exportTo, tt.defaults)
			assert.Equal(t, tt.want == "*", got.Everyone())
		}
	}
	assert.False(t, visibility.Scope{}.Allows("a"))
	assert.Equal(t, "~", visibility.Scope{}.String())
}

func TestScopeOfManyNames(t *testing.T) {
	var names []string
	for i := range 26 {
		names = append(names, string(rune('z'-i)))
	}
	s := visibility.Off().Scope(visibility.Public, "owner", append(names, "a", ""))
	assert.Len(t, s.Namespaces(), 26)
	assert.True(t, slices.IsSorted(s.Namespaces()))
	for _, name := range names {
		assert.True(t, s.Allows(name))
	}
	assert.False(t, s.Allows("owner"))
	assert.False(t, s.Allows(""))
	assert.False(t, s.Allows("aa"))
}

func TestValidateExportTo(t *testing.T) {
	err := visibility.ValidateExportTo("own", []string{".", "own", "a_b", "x", "x", "*", "~"})
	var faults visibility.Errors
	require.ErrorAs(t, err, &faults)
	assert.Equal(t, strings.Join([]string{
		`visibility: exportTo[1]: the entry's own namespace is listed twice: write "." once`,
		`visibility: exportTo[2]: "a_b" is not a valid namespace name: write one, or "*" for everyone, "." for the entry's own namespace or "~" for nobody`,
		`visibility: exportTo[4]: "x" is written twice: remove one`,
		`visibility: exportTo: "*" cannot be combined with other items: write it alone for everyone, or list only the others`,
		`visibility: exportTo: "~" cannot be combined with other items: write it alone`,
	}, "\n"), err.Error())
}

func TestIndexReportsExportTo(t *testing.T) {
	entries := []visibility.Entry{{Namespace: "a", Name: "db", Hosts: []string{"db.example"}, ExportTo: []string{" b", "c,e", "d"}}}
	x, err := visibility.NewIndex(visibility.Off(), nil, entries, &visibility.IndexOptions{DataPlane: visibility.Envoy})
	assert.ErrorContains(t, err, "entries[0].exportTo[0]")
	assert.ErrorContains(t, err, "entries[0].exportTo[1]")
	for client, want := range map[string]bool{"b": true, "c": false, "d": true} {
		assert.Equal(t, want, x.Explain("db.example", client).Found, client)
	}
	_, err = visibility.NewIndex(visibility.Off(), nil, entries, &visibility.IndexOptions{DataPlane: visibility.Ambient})
	assert.NoError(t, err, "ambient ignores exportTo")
}

func TestWithoutADataPlaneARestrictedEntryIsRefused(t *testing.T) {
	for _, c := range []struct {
		byDefault, own []string
		isRefused      bool
	}{
		{nil, nil, false},
		{nil, []string{"*"}, false},
		{[]string{"."}, []string{"*"}, false},
		{nil, []string{"."}, true},
		{nil, []string{"b"}, true},
		{[]string{"~"}, nil, true},
	} {
		entries := []visibility.Entry{{Namespace: "a", Name: "db", Hosts: []string{"db.example"}, ExportTo: c.own}}
		empty, err := visibility.NewIndex(visibility.Off(c.byDefault...), nil, nil, nil)
		require.NoError(t, err)
		x, err := empty.With(visibility.Changes{Set: entries})
		_, found := x.LookupHost("db.example", "stranger")
		assert.Equal(t, !c.isRefused, found, "%v", c)
		if c.isRefused {
			assert.ErrorContains(t, err, "set IndexOptions.DataPlane to Envoy")
		} else {
			assert.NoError(t, err)
		}
		_, withOptions := visibility.NewIndex(visibility.Off(c.byDefault...), nil, entries, &visibility.IndexOptions{ClusterDomain: "corp.local"})
		assert.Equal(t, err, withOptions, "%v", c)
	}
}

func TestAPlaneIsWrittenOnlyIfItWasChosen(t *testing.T) {
	for _, plane := range []visibility.DataPlane{0, visibility.Ambient, visibility.Envoy, visibility.Gateway} {
		var fromJSON, fromYAML visibility.IndexOptions
		written, err := json.Marshal(visibility.IndexOptions{DataPlane: plane})
		require.NoError(t, errors.Join(err, json.Unmarshal(written, &fromJSON)))
		written, err = yaml.Marshal(visibility.IndexOptions{DataPlane: plane})
		require.NoError(t, errors.Join(err, yaml.Unmarshal(written, &fromYAML)))
		assert.Equal(t, []visibility.DataPlane{plane, plane}, []visibility.DataPlane{fromJSON.DataPlane, fromYAML.DataPlane})
	}
}

func TestThePresetsHideOnEveryDataPlane(t *testing.T) {
	entries := []visibility.Entry{{Namespace: "a", Name: "db", Hosts: []string{"db.example"}}}
	for _, preset := range []*visibility.Config{visibility.NamespaceOnly(), visibility.RootNamespace("root")} {
		r, err := visibility.Compile(preset)
		require.NoError(t, err)
		for _, plane := range []visibility.DataPlane{visibility.Ambient, visibility.Envoy, visibility.Gateway} {
			x, err := visibility.NewIndex(r, nil, entries, &visibility.IndexOptions{DataPlane: plane})
			require.NoError(t, err)
			assert.Len(t, x.VisibleFrom("a"), 1, plane)
			assert.Empty(t, x.VisibleFrom("b"), plane)
		}
	}
}

// An owner without a name has no namespace to show an entry to.
func TestScopeOfNoOwner(t *testing.T) {
	r, err := visibility.Compile(&visibility.Config{DefaultVisibility: visibility.Namespace, ApplyToSidecars: true})
	assert.NoError(t, err)
	for _, exportTo := range [][]string{nil, {"*"}, {"."}} {
		s := r.Scope(visibility.Namespace, "", exportTo)
		assert.Equal(t, "~", s.String(), exportTo)
		assert.False(t, s.Allows(""), exportTo)
	}
}

func TestOnlyAnEmptyExportDefaultGetsAWarning(t *testing.T) {
	resolvers := func(exportTo []string) []*visibility.Resolver {
		return []*visibility.Resolver{visibility.Off(exportTo...), mustCompile(t, &visibility.Config{DefaultVisibility: visibility.Public, DefaultExportTo: exportTo})}
	}
	for _, r := range resolvers([]string{}) {
		assert.Equal(t, "~", r.Scope(visibility.Public, "shop", nil).String())
		require.Len(t, r.Warnings(), 1)
		assert.Regexp(t, `^defaultServiceExportTo: .*\["~"\].*\["\*"\].*\(empty-export-default\)$`, r.Warnings()[0].String())
	}
	for _, exportTo := range [][]string{nil, {"~"}, {"*"}} {
		for _, r := range resolvers(exportTo) {
			assert.Empty(t, r.Warnings(), "%q", exportTo)
		}
	}
	assert.Empty(t, visibility.Off("not a name").Warnings(), "the list is empty only after Off has dropped that item")
}
