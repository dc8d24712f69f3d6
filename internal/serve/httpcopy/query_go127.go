//go:build !go1.28

package httpcopy

import (
	"net/http"
	"net/url"
)

func hasParsedQuery(*http.Request) bool { return false }

// RefreshQuery has nothing to do before Go 1.28.
func RefreshQuery(*http.Request) {}

// ParseQuery parses a query as if it were that of the request.
func ParseQuery(_ *http.Request, query string) (url.Values, error) { return url.ParseQuery(query) }
