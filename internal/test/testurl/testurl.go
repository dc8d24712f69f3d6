// Package testurl generates URLs for the library's own properties, which have to hold for unusual requests too.
package testurl

import (
	"math/rand/v2"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

// For is like rewritetest.CleanURLFor, but some URLs have no scheme, no host, or the path "*".
func For(r *rand.Rand, rules []rewrite.Rule) rewrite.URL {
	u, unusual := rewritetest.CleanURLFor(r, rules), rewritetest.CleanURL(r)
	if unusual.Path == "*" {
		return unusual
	}
	if unusual.Host == "" {
		u.Host = ""
	}
	u.Scheme = unusual.Scheme
	return u
}
