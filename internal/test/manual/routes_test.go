package manual_test

// What the page on routes says about the route that wins.

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
)

func TestWhichRouteWins(t *testing.T) {
	at := func(p route.Pattern) route.Route[int] { return route.Route[int]{Pattern: p} }
	when := func(c route.Conditions) route.Route[int] { return route.Route[int]{When: c} }
	otherPath, allHosts := at(route.Pattern{Host: "shop.example", Path: "/api"}), at(route.Pattern{})
	expression := at(route.Pattern{Path: "/[a-z]+/.*", Type: route.RegexFirst})
	admin := at(route.Pattern{Path: "/admin", Priority: 1})
	byQuery := when(route.Conditions{Query: []route.Condition{{Name: "a", Value: "1"}, {Name: "b", Value: "2"}}})
	byMethod := when(route.Conditions{Methods: []string{"GET"}})
	type routes = []route.Route[int]
	for name, c := range map[string]struct {
		routes  routes
		options *route.Options
		want    int // counting from 1, or 0 for none
	}{
		"other hosts are not tried":     {routes{otherPath, allHosts}, nil, 0},
		"unless that is set":            {routes{otherPath, allHosts}, &route.Options{TryNextHost: true}, 2},
		"a template up to its value":    {routes{at(route.Pattern{Path: "/{area}/keys/7", Type: route.Template}), at(route.Pattern{Path: "/admin"})}, nil, 2},
		"a method before other tests":   {routes{byQuery, byMethod}, nil, 2},
		"a scheme before a method":      {routes{byMethod, when(route.Conditions{Scheme: "https"})}, nil, 2},
		"a priority takes routes below": {routes{expression, admin, at(route.Pattern{Path: "/admin/keys"})}, nil, 2},
		"unless they have it too":       {routes{expression, admin, at(route.Pattern{Path: "/admin/keys", Priority: 1})}, nil, 3},
	} {
		for i := range c.routes {
			c.routes[i].Value = i + 1
		}
		table, err := route.NewTable(c.routes, c.options)
		require.NoError(t, err, name)
		u := rewrite.URL{Scheme: "https", Host: "shop.example", Path: "/admin/keys/7", RawQuery: "a=1&b=2"}
		got, _ := table.Match(&u, rewritehttp.Of(httptest.NewRequest("GET", u.String(), nil)))
		assert.Equal(t, c.want, got, name)
	}
}

func TestTheMoreSpecificPatternWinsBeforeConditionsCount(t *testing.T) {
	pattern := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.Pattern) })
	h, err := routehttp.NewHandler(nil, routehttp.On("DELETE /users/", pattern), routehttp.On("/users/{id}", pattern))
	require.NoError(t, err)
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest("DELETE", "/users/7", nil))
	assert.Equal(t, "/users/{id}", w.Body.String())
}
