//go:build go1.28

package httpcopy

// In a release candidate of Go 1.28, a request keeps its parsed query, and its server has a limit for
// parsing that. This file has to build whether or not a release has that API, so it uses reflection.
// That can cost an allocation, which query_go127.go spares the older versions.

import (
	"net/http"
	"net/url"
	"reflect"
)

type queryParser interface{ ParseQuery() error }

// queryField is the index of Request.Query. It is nil unless that field and its method both exist.
var queryField = findQueryField()

func findQueryField() []int {
	field, hasField := reflect.TypeFor[http.Request]().FieldByName("Query")
	hasMethod := reflect.TypeFor[*http.Request]().Implements(reflect.TypeFor[queryParser]())
	if !hasField || !hasMethod || field.Type != reflect.TypeFor[url.Values]() {
		return nil
	}
	return field.Index
}

// queryOf returns &r.Query. queryField must not be nil.
func queryOf(r *http.Request) *url.Values {
	field := reflect.ValueOf(r).Elem().FieldByIndex(queryField)
	return field.Addr().Interface().(*url.Values)
}

func hasParsedQuery(r *http.Request) bool { return queryField != nil && *queryOf(r) != nil }

// RefreshQuery makes a parsed query follow r.URL. Discarding it would hide that a guard may have read it.
func RefreshQuery(r *http.Request) {
	if hasParsedQuery(r) {
		*queryOf(r), _ = ParseQuery(r, r.URL.RawQuery) // like QueryValue, it keeps the valid pairs
	}
}

// ParseQuery parses a query as if it were that of r.
func ParseQuery(r *http.Request, query string) (url.Values, error) {
	if queryField == nil {
		return url.ParseQuery(query)
	}
	other := *r
	other.URL, *queryOf(&other) = &url.URL{RawQuery: query}, nil
	err := any(&other).(queryParser).ParseQuery()
	return *queryOf(&other), err
}
