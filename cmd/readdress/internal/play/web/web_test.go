package web

import (
	"encoding/json"
	"net"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/play"
)

func TestHandler(t *testing.T) {
	const home, private = "http://127.0.0.1:7323", "the user's text"
	h, err := NewHandler(play.Source{Files: []play.File{{Name: "mine.yaml", Text: private}}})
	require.NoError(t, err)
	assert.Equal(t, home+"/?key="+h.key, h.URL(&net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 7323}))
	files := "/files.json?key=" + h.key
	for _, c := range []struct {
		method, url, origin string
		status              int
	}{
		{"GET", home + "/", "", 200},
		{"GET", home + "/setup.json", "", 200},
		{"GET", home + files, "", 200},
		{"POST", home + "/answer", home, 200},
		{"POST", "http://localhost:9000/answer", "http://localhost:9000", 200},

		{"GET", home + "/files.json", "", 403},
		{"GET", home + files + "x", "", 403},
		{"GET", home + files, "https://other.example", 403},
		{"GET", "http://other.example:7323" + files, "", 403},
		{"GET", "http://localhost.other.example/", "", 403},
		{"POST", "http://other.example/answer", "http://other.example", 403},
		{"POST", home + "/answer", "http://127.0.0.1:8080", 403},
		{"POST", home + "/answer", "null", 403},

		{"GET", home + "/mine.yaml", "", 404},
		{"GET", home + "/handler.go", "", 404},
		{"GET", home + "/..%2fplay.go", "", 404},
		{"GET", home + "/types.d.ts", "", 404},
		{"GET", home + "/answer", "", 405},
	} {
		r, w := httptest.NewRequest(c.method, c.url, strings.NewReader("{}")), httptest.NewRecorder()
		r.Header.Set("Origin", c.origin)
		h.ServeHTTP(w, r)
		assert.Equal(t, c.status, w.Code, "%v", c)
		assert.Equal(t, c.url == home+files && c.status == 200, strings.Contains(w.Body.String(), private), "%v", c)
		assert.Contains(t, w.Header().Get("Content-Security-Policy"), "default-src 'none'")
	}
}

// TestExamples checks that each example shows what its title and comment promise.
func TestExamples(t *testing.T) {
	const forwarded = `"forwarded":"http://shop.example`
	want := map[string]string{
		"canary.yaml":          `"percent":30`,
		"redirect.yaml":        `"location":"https://shop.example/cart"`,
		"moved.json":           `"https://blog.example/posts/42?lang=en"`,
		"entries.yaml":         `"addresses":["http://10.0.1.1:8080","http://10.0.1.2:8080"]`,
		"rules.json":           `"url":"https://cart.internal/v2/cart?item=42"`,
		"services.yaml":        `"reason":"hidden-namespace"`,
		"nginx.yaml":           `"forwarded":"http://users.internal/profiles/42/orders"`,
		"nginxorg.yaml":        forwarded + `/v2/cart"`,
		"haproxy.yaml":         `"forwarded":"http://api.internal/v2/cart"`,
		"haproxy-ingress.yaml": forwarded + `/v2/cart"`,
		"traefik.yaml":         forwarded + `/v2/cart"`,
		"contour.yaml":         forwarded + `/v2/cart"`,
		"kong.yaml":            forwarded + `/cart"`,
		"bfe.yaml":             forwarded + `/cart?sku=42`,
		"httproute.yaml":       forwarded + `/v2/cart"`,
		"no-capture.yaml":      forwarded + `/"`,
		"double-slash.yaml":    forwarded + `/v2//cart"`,
		"host-wide.yaml":       `"picked":"default/admin:80"`,
		"trailing-slash.yaml":  `"status":404`,
		"typo.yaml":            `"code":"nginx-unknown"`,
		"guard.yaml":           `"status":500`,
	}
	for _, dialect := range engine.Dialects() {
		assert.Contains(t, want, dialect+".yaml", "every dialect needs an example")
	}
	list, err := examples()
	require.NoError(t, err)
	assert.Len(t, list, len(want))
	for _, e := range list {
		query, err := json.Marshal(e.State)
		require.NoError(t, err)
		reply := string(new(play.Session).Answer(query))
		require.Contains(t, want, e.State.Files[0].Name)
		assert.Contains(t, reply, want[e.State.Files[0].Name], e.Title)
		if e.Group != "Classic traps" {
			assert.NotRegexp(t, `"level":"(error|warning)"`, reply, e.Title)
		}
	}
}
