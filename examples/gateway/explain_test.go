package main

import (
	"cmp"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/optin"
)

// TestLinkedToolPredictsTheGateway checks that readdress explain predicts the gateway byte for byte.
func TestLinkedToolPredictsTheGateway(t *testing.T) {
	t.Parallel()
	optin.Linked.Require(t)
	tool := filepath.Join(t.TempDir(), "readdress.exe")
	out, err := exec.Command("go", "build", "-ldflags=-w", "-o", tool, "../../cmd/readdress").CombinedOutput()
	require.NoError(t, err, "%s", out)
	manifest, err := os.ReadFile("testdata/kinds.yaml")
	require.NoError(t, err)
	g := start(t, string(manifest), "svc")

	for prefix, status := range map[string]int{"/api": 200, "/%61pi": 200, "/r%6fute": 200, "/pr%6Fxy": 200, "/moved": 302, "/none": 404} {
		for _, rest := range []string{"/x", "", "/", "//x", "/%7ex", "/a%2fb", "/%252e", "/../x", "/%2e", "/a|b", "/é", "/x;y", "/x?", "/x?%61=%zz;b"} {
			target := prefix + rest
			var want struct {
				Status              int
				Location, Forwarded string
				Headers             []struct{ Name, Value string } `json:"response_headers"`
			}
			out, _ := exec.Command(tool, "explain", "-json", "-f", g.file, "shop.example"+target).Output() // the JSON has any refusal
			require.NoError(t, json.Unmarshal(out, &want), target)

			u, err := url.Parse(g.base)
			require.NoError(t, err)
			u.Opaque = target
			res, err := g.client.RoundTrip(&http.Request{URL: u, Host: "shop.example", Header: http.Header{}})
			require.NoError(t, err)
			body, err := io.ReadAll(res.Body)
			res.Body.Close()
			require.NoError(t, err)

			if rest == "/x" {
				assert.Equal(t, status, res.StatusCode, target)
			}
			require.Equal(t, cmp.Or(want.Status, 200), res.StatusCode, target)
			switch res.StatusCode {
			case 200:
				assert.Equal(t, "svc\tshop.example\t"+want.Forwarded[len("http://shop.example"):]+"\n", string(body))
			case 302:
				assert.Equal(t, want.Location, res.Header.Get("Location"))
				require.Len(t, want.Headers, 1)
				assert.Equal(t, want.Headers[0].Value, res.Header.Get(want.Headers[0].Name))
			}
		}
	}
}
