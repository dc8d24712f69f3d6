package main

// This file decides which parameters of a request's query follow it to the new address.

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/readdress/readdress/route"
)

// clickIDs are the parameters that advertising networks add to a link.
var clickIDs = []string{"gclid", "gbraid", "wbraid", "dclid", "fbclid", "msclkid"}

// A test is the name of a query parameter in an old address. Passing that on to this path could lead
// a client to another row, or into a loop.
type test struct{ path, name string }

func testsOf(table *route.Table[redirect]) map[test]bool {
	tests := make(map[test]bool)
	for _, r := range table.All() {
		query, _ := queryOf(r.from) // newRoute has accepted it
		for name := range query {
			tests[test{plainPath(r.from), name}] = true
		}
	}
	return tests
}

// plainPath returns the same for all spellings of a path, with or without repeated slashes and dot-segments.
func plainPath(u *url.URL) string { return (&url.URL{Path: "/"}).JoinPath(u.EscapedPath()).Path }

// locationFor returns the new address with the parameters of the request that may follow. An address that has a query stays
// as it is, because that may be signed. Another host gets only those of a campaign, since any other may be a token.
func (r redirect) locationFor(request *http.Request, tests map[test]bool) string {
	address, _, _ := strings.Cut(r.location, "#")
	if strings.Contains(address, "?") || request.URL.RawQuery == "" {
		return r.location
	}
	isOwnHost := r.to.Host == "" || r.to.Scheme == "https" && originOf(r.to) == originOf(&url.URL{Scheme: "https", Host: request.Host})
	selecting, _ := queryOf(r.from)
	newPath := plainPath(r.to)
	var kept []string
	for pair := range strings.SplitSeq(request.URL.RawQuery, "&") {
		key, _, _ := strings.Cut(pair, "=")
		name, err := url.QueryUnescape(key)
		switch {
		case err != nil, selecting.Has(name), tests[test{newPath, name}]:
		case isOwnHost:
			kept = append(kept, pair)
		case strings.HasPrefix(name, "utm_") || slices.Contains(clickIDs, name):
			kept = append(kept, strings.ReplaceAll(pair, ";", "%3B")) // some servers would take what follows for another parameter
		}
	}
	query := unescaped.ReplaceAllStringFunc(strings.Join(kept, "&"), url.PathEscape)
	if query == "" {
		return r.location
	}
	return address + "?" + query + r.location[len(address):]
}
