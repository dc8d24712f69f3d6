package main

// This file passes on the query parameters with which a campaign counts its visitors. Other parameters are
// dropped, because one may be a token that another host must not see, or may select another row.

import (
	"net/url"
	"slices"
	"strings"

	"github.com/readdress/readdress/route"
)

// clickIDs are the parameters that advertising networks add to a link.
var clickIDs = []string{"gclid", "gbraid", "wbraid", "dclid", "fbclid", "msclkid"}

// testedNames returns the names of the query parameters in all old addresses. Passing one of them on could lead
// a client to another row, or into a loop.
func testedNames(table *route.Table[redirect]) map[string]bool {
	names := make(map[string]bool)
	for _, r := range table.All() {
		query, _ := queryOf(r.from) // newRoute has accepted it
		for name := range query {
			names[name] = true
		}
	}
	return names
}

// withCampaign returns location with those parameters of query that belong to a campaign and are not tested.
// A location that has a query stays as it is, because that may be signed.
func withCampaign(location, query string, tested map[string]bool) string {
	address, _, _ := strings.Cut(location, "#")
	if strings.Contains(address, "?") {
		return location
	}
	var kept []string
	for pair := range strings.SplitSeq(query, "&") {
		key, _, _ := strings.Cut(pair, "=")
		name, _ := url.QueryUnescape(key)
		if (strings.HasPrefix(name, "utm_") || slices.Contains(clickIDs, name)) && !tested[name] {
			pair = strings.ReplaceAll(pair, ";", "%3B") // some servers would take what follows for another parameter
			kept = append(kept, unescaped.ReplaceAllStringFunc(pair, url.PathEscape))
		}
	}
	if len(kept) == 0 {
		return location
	}
	return address + "?" + strings.Join(kept, "&") + location[len(address):]
}
