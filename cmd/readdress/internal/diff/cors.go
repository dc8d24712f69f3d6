package diff

// This file compares CORS by what a browser permits, because controllers spell
// the same permissions in different ways.

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/route/ingress"
)

// permissions returns what an answer lets a script of the request's Origin do, or
// "" for nothing.
func permissions(a *engine.Answer) string {
	if !a.AllowsOrigin() {
		return ""
	}
	get := func(name string) string { return a.ResponseHeader("Access-Control-" + name) }
	credentials := get("Allow-Credentials") == "true" && get("Allow-Origin") != "*"
	list := func(name, requested string) []string {
		value := get(name)
		if value == "*" && !credentials {
			value = requested
		}
		names := strings.Fields(strings.ReplaceAll(strings.ToLower(value), ",", " "))
		slices.Sort(names)
		return slices.Compact(names)
	}
	if !a.CORS.IsPreflight() {
		return fmt.Sprint(credentials, list("Expose-Headers", "*"))
	}
	const defaultMaxAge = "5" // of the Fetch standard
	return fmt.Sprint(credentials, list("Allow-Methods", a.CORS.RequestMethod), list("Allow-Headers", a.CORS.RequestHeaders), cmp.Or(get("Max-Age"), defaultMaxAge))
}

// settlesPreflight reports whether a policy answers a preflight or denies it. A
// denied one counts as settled even if it is forwarded.
func settlesPreflight(a *engine.Answer) bool {
	return a.Preflight || len(a.Targets) > 0 && a.Site.Entry.CORS != nil && a.CORS.IsPreflight() && !a.AllowsOrigin()
}

// crossOrigin makes r a request or a preflight from an origin that c allows or
// nearly allows.
func (g *Generator) crossOrigin(r *engine.Request, c *ingress.CORS) {
	origin := "https://other.example"
	switch n, i := len(c.AllowOrigins), g.rng.IntN(len(c.AllowOrigins)+len(c.AllowOriginPatterns)+1); {
	case i < n && c.AllowOrigins[i] != "*":
		origin = strings.Replace(c.AllowOrigins[i], "*", g.pick([]string{"a", "a.b"}), 1)
	case i > n:
		origin = g.text(c.AllowOriginPatterns[i-n-1])
	}
	r.Headers = append(r.Headers, engine.Header{Name: "Origin", Value: origin})
	if g.rng.IntN(2) == 0 {
		r.Method = http.MethodOptions
		r.Headers = append(r.Headers,
			engine.Header{Name: "Access-Control-Request-Method", Value: http.MethodPut},
			engine.Header{Name: "Access-Control-Request-Headers", Value: "content-type"})
	}
}
