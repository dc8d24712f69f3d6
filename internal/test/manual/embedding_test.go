package manual_test

// The function that joins the five packages.

import (
	"net/http"
	"net/url"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/annotation"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route/routehttp"
	"github.com/readdress/readdress/split"
	"github.com/readdress/readdress/visibility"
)

func newShop(backends []split.Backend, services *visibility.Index) (http.Handler, error) {
	plan, err := annotation.Parse(map[string]string{annotation.DefaultPrefix + "path-prefix-add": `[{"params": "/v2"}]`}, nil)
	if err != nil {
		return nil, err
	}
	program, err := plan.Compile()
	if err != nil {
		return nil, err
	}
	backends, proxies := slices.Clone(backends), make([]http.Handler, len(backends))
	for i, b := range backends {
		_, isVisible := services.LookupHost(b.Name, "edge") // the proxy's namespace
		backends[i].Invalid = b.Invalid || !isVisible
		proxies[i] = rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: b.Name})
	}
	picker, err := split.New(backends, nil)
	if err != nil {
		return nil, err
	}
	forward := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		i, err := picker.Pick()
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		proxies[i].ServeHTTP(w, r)
	})
	return routehttp.NewHandler(nil, routehttp.On("shop.example/api/", rewritehttp.Handler(program, nil, forward)))
}

func TestTheFivePackagesTogether(t *testing.T) {
	resolver, err := visibility.Compile(visibility.NamespaceOnly())
	require.NoError(t, err)
	services, err := visibility.NewIndex(resolver, nil, []visibility.Entry{
		{Ref: visibility.Ref{Namespace: "edge", Name: "web"}, Hosts: []string{"localhost"}},
		{Ref: visibility.Ref{Namespace: "other", Name: "db"}, Hosts: []string{"hidden.invalid"}},
	}, nil)
	require.NoError(t, err)
	visible := split.Backend{Name: "localhost:" + serving(t, redirector).Port(), Weight: 3}
	const shop = "http://shop.example"

	h, err := newShop([]split.Backend{visible}, services)
	require.NoError(t, err)
	assert.Equal(t, "/v2/api/cart", get(h, shop+"/api/cart").Body.String())
	assert.Equal(t, "/api/login", mappedLocation(h, shop+"/api/cart", "/v2/api/login"))
	assert.Equal(t, http.StatusNotFound, get(h, shop+"/cart").Code)
	for _, path := range []string{"/api/..%2F..%2Fadmin", "/api/..;/..;/admin", "/api/../../admin"} {
		assert.Equal(t, http.StatusBadRequest, get(h, shop+path).Code, path)
	}

	backends := []split.Backend{visible, {Name: "hidden.invalid:80", Weight: 1}}
	h, err = newShop(backends, services)
	require.NoError(t, err)
	statuses := make(map[int]int)
	for range 8 {
		statuses[get(h, shop+"/api/cart").Code]++
	}
	assert.Equal(t, map[int]int{http.StatusOK: 6, http.StatusInternalServerError: 2}, statuses)
	assert.False(t, backends[1].Invalid, "the caller's slice is not changed")
}
