package manual_test

// What the manual says about routes, backends and services in a file.

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/test/repo"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/rewrite/rewriteyaml"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/split"
	"github.com/readdress/readdress/visibility"
)

// manualYAML returns the first block of YAML below a heading of a page.
func manualYAML(t *testing.T, page, heading string) string {
	_, section, found := strings.Cut(repo.Read(t, page), "# "+heading+"\n")
	require.True(t, found, heading)
	_, text, _ := strings.Cut(section, "```yaml\n")
	text, _, _ = strings.Cut(text, "```")
	return text
}

func TestManualYAMLOfAMesh(t *testing.T) {
	labels := map[string]map[string]string{"platform": {"shared": "true"}}
	entries := []visibility.Entry{
		{Namespace: "platform", Name: "mail", Hosts: []string{"mail.example"}},
		{Namespace: "team-a", Name: "db", Hosts: []string{"db.example"}},
	}
	for _, tt := range []struct {
		file        string
		isAllPublic bool
	}{
		{manualYAML(t, "docs/visibility.md", "Choose who sees what"), false},
		{"mesh: {}", true},
		{"mesh: {serviceEntryVisibility: {}}", true},
		{"rules: []", true},
	} {
		var config struct {
			Rules []rewrite.Rule
			Mesh  visibility.Config
		}
		require.NoError(t, rewriteyaml.Unmarshal([]byte(tt.file), &config))
		resolver, err := visibility.Compile(&config.Mesh)
		require.NoError(t, err)
		assert.Equal(t, tt.isAllPublic, len(resolver.Warnings()) > 0, tt.file)

		for _, plane := range []visibility.DataPlane{visibility.Ambient, visibility.Envoy, visibility.Gateway} {
			index, err := visibility.NewIndex(resolver, labels, entries, &visibility.IndexOptions{DataPlane: plane})
			require.NoError(t, err)
			_, seesMail := index.LookupHost("mail.example", "team-b")
			_, seesDB := index.LookupHost("db.example", "team-b")
			assert.True(t, seesMail, "%v: %s", plane, tt.file)
			assert.Equal(t, tt.isAllPublic, seesDB, "%v: %s", plane, tt.file)
		}
	}
}

func TestManualYAMLOfRoutesBackendsAndServices(t *testing.T) {
	var config struct {
		Routes   []route.Route[[]split.Backend]
		Services []visibility.Entry
	}
	text := manualYAML(t, "docs/configuration.md", "Routes, backends and services")
	require.NoError(t, rewriteyaml.Unmarshal([]byte(text), &config))

	table, err := route.NewTable(config.Routes, nil)
	require.NoError(t, err)
	assert.Empty(t, table.Lint())
	u := rewrite.URL{Scheme: "https", Host: "shop.example", Path: "/users/7", RawQuery: "version=2.1"}
	r := httptest.NewRequest(http.MethodGet, u.String(), nil)
	r.Header.Set("Cookie", "session=1")
	_, found := table.Match(&u, rewritehttp.Of(r))
	assert.False(t, found, "the request lacks the canary's header")
	r.Header.Set("X-Canary", "always")
	backends, _ := table.Match(&u, rewritehttp.Of(r))
	assert.Equal(t, []split.Backend{{Name: "stable", Weight: 90}, {Name: "canary", Weight: 10}}, backends)

	db := visibility.Entry{
		Namespace: "team-a", Name: "db",
		Hosts: []string{"db.example"}, Addresses: []netip.Prefix{netip.MustParsePrefix("192.0.2.7/32")},
		ExportTo: []string{"."}, Created: 1767225600,
	}
	assert.Equal(t, []visibility.Entry{db}, config.Services)

	var fromJSON visibility.Entry
	require.NoError(t, json.Unmarshal([]byte(`{"kind": "ServiceEntry", "namespace": "team-a", "name": "db"}`), &fromJSON))
	assert.Equal(t, db.Ref, fromJSON.Ref)
}

func TestFractionalAndMissingWeightsAreZero(t *testing.T) {
	var backends []split.Backend
	require.NoError(t, yaml.Unmarshal([]byte("[{name: a, weight: 0.5}, {name: b}]"), &backends))
	assert.Equal(t, []split.Backend{{Name: "a"}, {Name: "b"}}, backends)
	picker, err := split.New(backends, nil)
	require.NoError(t, err)
	_, err = picker.Pick()
	assert.ErrorIs(t, err, split.ErrNoBackend)
}

func TestReloadIntoTheOldVariableKeepsRemovedKeys(t *testing.T) {
	for _, unmarshal := range []func([]byte, any) error{json.Unmarshal, yaml.Unmarshal} {
		when := route.Conditions{Methods: []string{"GET"}}
		require.NoError(t, unmarshal([]byte(`{"scheme": "https"}`), &when))
		assert.Equal(t, route.Conditions{Scheme: "https", Methods: []string{"GET"}}, when)
	}
}

func TestClientWithoutANamespace(t *testing.T) {
	resolver, err := visibility.Compile(visibility.NamespaceOnly())
	require.NoError(t, err)
	sees := func(options *visibility.IndexOptions, client, host string) bool {
		index, err := visibility.NewIndex(resolver, nil, []visibility.Entry{
			{Kind: visibility.Service, Namespace: "team-a", Name: "web", Hosts: []string{"public.example"}},
			{Namespace: "team-a", Name: "db", Hosts: []string{"hidden.example"}},
		}, options)
		require.NoError(t, err)
		_, found := index.LookupHost(host, client)
		return found
	}
	public := &visibility.IndexOptions{Unknown: visibility.UnknownPublic}
	assert.True(t, sees(nil, "team-b", "public.example"))
	assert.False(t, sees(nil, "", "public.example"))
	assert.True(t, sees(public, "", "public.example"))
	assert.False(t, sees(public, "", "hidden.example"))
}
