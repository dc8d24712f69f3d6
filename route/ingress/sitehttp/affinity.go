package sitehttp

import (
	"cmp"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/readdress/readdress/split"
)

// The affinity cookie holds a hash of the endpoint, so replicas agree on it
// without sharing anything, and new endpoints do not move existing clients.
const defaultCookie = "readdress-affinity"

var sameSite = map[string]http.SameSite{
	"Strict": http.SameSiteStrictMode,
	"Lax":    http.SameSiteLaxMode,
	"None":   http.SameSiteNoneMode,
}

// pins returns the hashes in the request's affinity cookies. A browser has several if routes with
// different paths use the same name, and sends that of the longest path first.
func (x *exchange) pins() (hashes []uint64) {
	if x.route.Affinity == nil {
		return nil
	}
	for _, cookie := range x.r.CookiesNamed(cmp.Or(x.route.Affinity.Cookie, defaultCookie)) {
		if hash, err := strconv.ParseUint(cookie.Value, 16, 64); err == nil {
			hashes = append(hashes, hash)
		}
	}
	return hashes
}

// pinned returns the first endpoint in service that a cookie names. It sets x.pin.
func (x *exchange) pinned() (found choice, ok bool) {
	pins := x.pins()
	if len(pins) == 0 {
		return choice{}, false
	}
	x.pin = pins[0]
	for i := range x.route.backends {
		to, endpoints := x.endpoints(i)
		for _, endpoint := range endpoints {
			at := slices.Index(pins, split.Hash(endpoint))
			if at < 0 || x.rank(to, endpoint) != up {
				continue
			}
			found, ok, x.pin = choice{i, to, endpoint}, true, pins[at]
			if at == 0 {
				return found, true
			}
			pins = pins[:at] // only an earlier cookie can still win
		}
	}
	return found, ok
}

// setAffinity pins the client to the endpoint that answered, unless it already is.
func (x *exchange) setAffinity(h http.Header) {
	a := x.route.Affinity
	if a == nil || x.backend == x.route.lastResort || x.pin == split.Hash(x.rec.Endpoint) {
		return
	}
	cookie := http.Cookie{
		Name:     cmp.Or(a.Cookie, defaultCookie),
		Value:    strconv.FormatUint(split.Hash(x.rec.Endpoint), 16),
		Path:     a.Path,
		Domain:   a.Domain,
		MaxAge:   int(math.Ceil(a.MaxAge.Seconds())),
		Secure:   a.Secure || a.SecureOverTLS && x.decision.Client.Scheme == "https",
		HttpOnly: a.HTTPOnly,
		SameSite: sameSite[a.SameSite],
	}
	if cookie.Path == "" { // a browser would keep it only for the folder of this request
		cookie.Path = x.routePrefix()
	}
	if a.Expires > 0 {
		cookie.Expires = time.Now().Add(a.Expires)
	}
	h.Add("Set-Cookie", cookie.String())
}

// routePrefix returns the longest cookie path that covers the route, in the client's spelling.
func (x *exchange) routePrefix() string {
	rest := afterSegments(x.decision.Located().Path, x.route.cookieDepth)
	// A BeforeLocation rule may have put the route's prefix in place of the client's.
	prefix, ok := strings.CutSuffix(x.decision.Client.Path, rest)
	if end := strings.IndexByte(prefix, ';'); end >= 0 { // it would end the attribute
		prefix = prefix[:strings.LastIndexByte(prefix[:end], '/')]
	}
	if !ok || prefix == "" {
		return "/"
	}
	return prefix
}

// afterSegments returns what follows the first n segments of path.
func afterSegments(path string, n int) string {
	for range n {
		end := strings.IndexByte(strings.TrimPrefix(path, "/"), '/')
		if end < 0 {
			return ""
		}
		path = path[1+end:]
	}
	return path
}
