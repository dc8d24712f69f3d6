package stored_test

import (
	"encoding/json"
	"net/http"
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/test/stored"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func TestRedirectsInJSON(t *testing.T) { checkJSON[[]redirect.Rule](t, "redirects", nil) }

// redirects.yaml has a blank path, which the library reads as no condition and rewriteyaml refuses as a slip.
func TestRedirectsInYAML(t *testing.T) {
	lists := stored.Open(t, "testdata/redirects/*.yaml", fromYAMLLibrary[[]redirect.Rule])
	stored.AssertComplete(t, lists, nil)
	stored.Open(t, "testdata/redirects/*.written*.yaml", fromYAML[[]redirect.Rule])
	assertReopens(t, lists, yaml.Marshal, fromYAML[[]redirect.Rule])
}

// The files have every key of a redirect.Rule in 5415fd1, and the answers are those of that release.
func TestStoredRedirects(t *testing.T) {
	answers := map[string]redirect.Answer{
		"http://shop.example/cart?a=1":      {Rule: 0, Status: 308, Location: "https://shop.example/cart?a=1"},
		"http://shop.example/.well-known/x": {Rule: 5, Status: 301, Location: "/"},
		"https://de.old.example/docs/a":     {Rule: 1, Status: 301, Location: "https://de.new.example/manual/a"},
		"https://shop.example/sale?a=1":     {Rule: 2, Status: 302, Location: "/offers#summer"},
		"https://shop.example/gone/kept":    {Rule: 3},
		"https://shop.example/gone/x":       {Rule: 4, Status: 410},
	}
	for file, list := range storedLists(t, "redirects") {
		for target, want := range answers {
			u, err := rewrite.Parse(target)
			require.NoError(t, err)
			got, err := list.Find(u)
			require.NoError(t, err)
			assert.Equal(t, want, got, "%s: %s", file, target)
		}
	}
}

// The files have the keys that 6970817 has added, and the answers are those of that release.
func TestStoredConditionsOfRedirects(t *testing.T) {
	notFound := redirect.Answer{Rule: 2, Status: 404}
	for file, list := range storedLists(t, "redirect-conditions") {
		for _, c := range []struct {
			path, query string
			header      http.Header
			want        redirect.Answer
		}{
			{"/index.php", "a=1&id=7", nil, redirect.Answer{Rule: 0, Status: 301, Location: "/posts/7"}},
			{"/index.php", "id=x", nil, notFound},
			{"/", "", http.Header{"Accept-Language": {"de-CH"}}, redirect.Answer{Rule: 1, Status: 302, Location: "/de/"}},
			{"/", "", http.Header{"Accept-Language": {"de-CH"}, "Cookie": {"lang=en"}}, notFound},
			{"/", "", nil, notFound},
		} {
			got, err := list.FindRequest(rewrite.URL{Path: c.path, RawQuery: c.query}, rewritehttp.Of(&http.Request{Header: c.header}))
			require.NoError(t, err)
			assert.Equal(t, c.want, got, "%s: %v", file, c)
		}
	}
}

// storedLists compiles the JSON and the YAML file of a name.
func storedLists(t *testing.T, name string) map[string]*redirect.List {
	lists := map[string]*redirect.List{}
	for file, unmarshal := range map[string]func([]byte, any) error{name + ".json": json.Unmarshal, name + ".yaml": yaml.Unmarshal} {
		data, err := os.ReadFile("testdata/redirects/" + file)
		require.NoError(t, err)
		var rules []redirect.Rule
		require.NoError(t, unmarshal(data, &rules), file)
		lists[file], err = redirect.Compile(rules, nil)
		require.NoError(t, err, file)
	}
	return lists
}
