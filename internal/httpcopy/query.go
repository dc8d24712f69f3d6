//go:build go1.28

package httpcopy

// Since Go 1.28, a request keeps its parsed query, and its server has a limit for parsing that.

import (
	"net/http"
	"net/url"
)

func hasParsedQuery(r *http.Request) bool { return r.Query != nil }

// RefreshQuery makes a parsed query follow r.URL. Discarding it would hide that a guard may have read it.
func RefreshQuery(r *http.Request) {
	if hasParsedQuery(r) {
		r.Query, _ = ParseQuery(r, r.URL.RawQuery) // like QueryValue, it keeps the valid pairs
	}
}

// ParseQuery parses a query as if it were that of r.
func ParseQuery(r *http.Request, query string) (url.Values, error) {
	other := *r
	other.URL, other.Query = &url.URL{RawQuery: query}, nil
	err := other.ParseQuery()
	return other.Query, err
}
