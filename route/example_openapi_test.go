package route_test

import (
	"encoding/json"
	"fmt"
	"log"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
)

var methods = []string{"DELETE", "GET", "HEAD", "OPTIONS", "PATCH", "POST", "PUT", "TRACE"}

// loadAPI returns a table with a route for each operation of an OpenAPI document in JSON.
func loadAPI(document []byte) (*route.Table[route.Pattern], error) {
	var api struct {
		Paths map[string]any
	}
	if err := json.Unmarshal(document, &api); err != nil {
		return nil, err
	}
	var routes []route.Route[route.Pattern]
	for _, path := range slices.Sorted(maps.Keys(api.Paths)) {
		if strings.HasPrefix(path, "x-") {
			continue // an extension
		}
		operations, _ := api.Paths[path].(map[string]any)
		p := route.Pattern{Path: path, Type: route.Template}
		if strings.HasSuffix(path, "/") {
			p.Path += "{$}" // or else it would match all paths below
		}
		for _, method := range methods {
			if operations[strings.ToLower(method)] != nil {
				routes = append(routes, route.Route[route.Pattern]{Pattern: p, When: route.Conditions{Methods: []string{method}}, Value: p})
			}
		}
	}
	return route.NewTable(routes, nil)
}

// serveAPI passes the requests for the operations in table to next, with their Pattern and path values.
func serveAPI(table *route.Table[route.Pattern], next http.Handler) http.Handler {
	pattern := func(p route.Pattern) route.Pattern { return p }
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, routed, err := routehttp.RouteWithPattern(table, nil, pattern, nil, r)
		if err == nil {
			next.ServeHTTP(w, routed)
			return
		}
		var allowed []string
		for _, method := range methods {
			other := *r
			other.Method = method
			if _, _, err := routehttp.Route(table, nil, nil, &other); err == nil {
				allowed = append(allowed, method)
			}
		}
		status := routehttp.Status(err)
		if allowed != nil {
			status = http.StatusMethodNotAllowed
			w.Header().Set("Allow", strings.Join(allowed, ", "))
		}
		http.Error(w, http.StatusText(status), status)
	})
}

// The paths of an OpenAPI document are templates, and its methods are conditions.
func Example_openAPI() {
	table, err := loadAPI([]byte(`{"paths": {
		"/jobs/":                 {"get": {}, "post": {}},
		"/jobs/{job-id}":         {"get": {}, "parameters": []},
		"/jobs/{job-id}.json":    {"get": {}},
		"/jobs/{job-id}:cancel":  {"post": {}},
		"x-owner":                "jobs"
	}}`))
	if err != nil {
		log.Fatal(err)
	}
	handler := serveAPI(table, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintln(w, r.Pattern, r.PathValue("job-id"))
	}))
	for _, request := range []string{"GET /jobs/v1.2.json", "POST /jobs/7:cancel", "PUT /jobs/", "GET /jobs/7/logs"} {
		method, path, _ := strings.Cut(request, " ")
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, httptest.NewRequest(method, path, nil))
		fmt.Print(request, ": ", w.Code, " ", w.Header()["Allow"], " ", w.Body)
	}
	// Output:
	// GET /jobs/v1.2.json: 200 [] /jobs/{job-id}.json v1.2
	// POST /jobs/7:cancel: 200 [] /jobs/{job-id}:cancel 7
	// PUT /jobs/: 405 [GET, POST] Method Not Allowed
	// GET /jobs/7/logs: 404 [] Not Found
}
