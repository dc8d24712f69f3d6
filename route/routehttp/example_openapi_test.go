package routehttp_test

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

// loadAPI returns a handler that passes the operations of an OpenAPI document in JSON to next.
func loadAPI(document []byte, next http.Handler) (http.Handler, error) {
	var api struct {
		Paths map[string]any
	}
	err := json.Unmarshal(document, &api)
	if err != nil {
		return nil, err
	}
	var routes []route.Route[http.Handler]
	for _, path := range slices.Sorted(maps.Keys(api.Paths)) {
		if strings.HasPrefix(path, "x-") {
			continue // an extension
		}
		operations, _ := api.Paths[path].(map[string]any)
		if operations["$ref"] != nil {
			return nil, fmt.Errorf("%s is a reference: bundle the document with its references resolved", path)
		}
		if end := strings.IndexAny(path, "#?"); end >= 0 {
			path = path[:end]
		}
		if strings.HasSuffix(path, "/") {
			path += "{$}" // or else it would match all paths below
		}
		for _, method := range []string{"DELETE", "GET", "HEAD", "OPTIONS", "PATCH", "POST", "PUT", "QUERY", "TRACE"} {
			if operations[strings.ToLower(method)] != nil {
				routes = append(routes, routehttp.On(method+" "+path, next))
			}
		}
		others, _ := operations["additionalOperations"].(map[string]any) // such as COPY, since OpenAPI 3.2
		for _, method := range slices.Sorted(maps.Keys(others)) {
			r := routehttp.On(path, next)
			r.When.Methods = []string{method} // in a pattern, an empty one would stand for all
			routes = append(routes, r)
		}
	}
	return routehttp.NewHandler(nil, routes...)
}

// The paths of an OpenAPI document are templates. loadAPI cuts off the #… or ?… that many documents
// have in a path. If the best path has no operation for a request's method, the next path that matches
// gets the request.
//
// Two operations are duplicates if they differ only in what was cut off, or in the names of their
// parameters, and NewHandler reports them. Give each a condition on the query or header that tells
// them apart, or keep one route and let its handler decide.
func ExampleNewHandler_openAPI() {
	handler, err := loadAPI([]byte(`{"paths": {
		"/jobs/":                {"get": {}},
		"/jobs/#create":         {"post": {}},
		"/jobs/{job-id}?view":   {"get": {}, "parameters": []},
		"/jobs/{job-id}.json":   {"get": {}},
		"/jobs/{job-id}:cancel": {"post": {}},
		"x-owner":               "jobs"
	}}`), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintln(w, r.Pattern, r.PathValue("job-id"))
	}))
	if err != nil {
		log.Fatal(err)
	}
	for _, request := range []string{"GET /jobs/v1.2.json", "POST /jobs/7:cancel", "PUT /jobs/", "GET /jobs/7/logs"} {
		method, path, _ := strings.Cut(request, " ")
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, httptest.NewRequest(method, path, nil))
		fmt.Print(request, ": ", w.Code, " ", w.Header()["Allow"], " ", w.Body)
	}
	// Output:
	// GET /jobs/v1.2.json: 200 [] GET /jobs/{job-id}.json v1.2
	// POST /jobs/7:cancel: 200 [] POST /jobs/{job-id}:cancel 7
	// PUT /jobs/: 405 [GET, HEAD, POST] Method Not Allowed
	// GET /jobs/7/logs: 404 [] 404 page not found
}
