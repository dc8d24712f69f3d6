package manual_test

// The examples of docs/architecture.md and docs/gateway/architecture.md.

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/repo"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/guard"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

func Example_fusion() {
	program := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.RewritePath(`^/api/(.*)`, "/v2/$1")},
		{Action: rewrite.AddPathPrefix("/eu")},
	}, nil)
	fmt.Print(program)
	// Output:
	// AfterLocation: path
	// >  0  trim "/api" no:1 empty:1 slash:2
	//    1  end "/eu" + rest
	//    2  end "/eu/v2" + rest
}

func TestArchitectureRewritesAsItSays(t *testing.T) {
	program := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.RewritePath(`^/api/(.*)\.json$`, "/v2/$1")},
		{Action: rewrite.AddPathPrefix("/eu")},
	}, nil)
	u := rewrite.URL{Path: "/api/users.json"}
	_, err := program.Apply(rewrite.AfterLocation, &u, nil)
	require.NoError(t, err)
	assert.Equal(t, "/eu/v2/users", u.Path)

	u = rewrite.URL{Path: "/api/...json"}
	_, err = program.Apply(rewrite.AfterLocation, &u, nil)
	assert.ErrorIs(t, err, rewrite.ErrDotSegment)
	assert.Equal(t, "/api/...json", u.Path)
}

func TestArchitectureMapsEachFolderOfInternal(t *testing.T) {
	var mapped, folders []string
	row := regexp.MustCompile(`(?m)^\| \[(\w+)\]\(`)
	for _, match := range row.FindAllStringSubmatch(repo.Read(t, "internal/README.md"), -1) {
		mapped = append(mapped, match[1])
	}
	entries, err := os.ReadDir("internal")
	require.NoError(t, err)
	for _, entry := range entries {
		if entry.IsDir() {
			folders = append(folders, entry.Name())
		}
	}
	assert.ElementsMatch(t, folders, mapped)
}

// alwaysOK is a backend that answers every request with 200.
type alwaysOK struct{}

func (alwaysOK) RoundTrip(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusOK, Header: make(http.Header), Body: io.NopCloser(strings.NewReader(""))}, nil
}

func TestArchitectureAnswersAsItsTableSays(t *testing.T) {
	const object = `{kind: Ingress, metadata: {name: %s, annotations: {nginx.ingress.kubernetes.io/%s}}, spec: {rules: [
  {host: shop.example, http: {paths: [{path: %s, pathType: Prefix, backend: {service: {name: shop, port: {number: 80}}}}]}}]}}`
	web := fmt.Sprintf(object, "web", "server-alias: www.shop.example", "/")
	admin := fmt.Sprintf(object, "admin", "allowlist-source-range: 10.0.0.0/8", "/admin")
	var set manifests.Set
	require.NoError(t, set.Read("shop.yaml", strings.NewReader("---\n"+web+"\n---\n"+admin)))
	s, _ := dialects.Load(&set, nil, &dialects.Options{Enforce: guard.New(nil).Enforce})
	proxy := sitehttp.New(s, &sitehttp.Options{Transport: alwaysOK{}})

	row := regexp.MustCompile("(?m)^\\| `(\\S+)` \\| (\\d{3}) \\|")
	rows := row.FindAllStringSubmatch(repo.Read(t, "docs/gateway/architecture.md"), -1)
	require.Len(t, rows, 4)
	for _, row := range rows {
		w := httptest.NewRecorder()
		proxy.ServeHTTP(w, httptest.NewRequest("GET", "http://"+row[1], nil))
		assert.Equal(t, row[2], strconv.Itoa(w.Code), row[1])
	}
}

func TestArchitectureMapsALocationAsItSays(t *testing.T) {
	backend := httptest.NewServer(http.StripPrefix("/v2", application()))
	defer backend.Close()
	var inProxy string
	proxy := &httputil.ReverseProxy{
		Rewrite: func(pr *httputil.ProxyRequest) {
			rewritehttp.SetUpstream(pr, &url.URL{Scheme: "http", Host: backend.Listener.Addr().String(), Path: "/v2"})
		},
		ModifyResponse: func(res *http.Response) error {
			err := rewritehttp.ModifyResponse(nil)(res)
			inProxy = res.Header.Get("Location")
			return err
		},
	}
	h := rewritehttp.Mount("/shop", rewritehttp.Mount("/en", proxy))
	assert.Equal(t, "https://shop.example/shop/en/login", follow(h, "https://shop.example/shop/en/to?url="+backend.URL+"/v2/login"))
	assert.Equal(t, "https://shop.example/en/login", inProxy)
}
