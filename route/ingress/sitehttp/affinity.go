package sitehttp

import (
	"cmp"
	"math"
	"net/http"
	"strconv"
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

// pin returns the hash in the request's affinity cookie, or 0.
func (x *exchange) pin() uint64 {
	if x.route.Affinity == nil {
		return 0
	}
	cookie, err := x.r.Cookie(cmp.Or(x.route.Affinity.Cookie, defaultCookie))
	if err != nil {
		return 0
	}
	hash, _ := strconv.ParseUint(cookie.Value, 16, 64) // an invalid value matches no endpoint
	return hash
}

// pinned returns the endpoint that the cookie names, if it is still in service.
func (x *exchange) pinned() (choice, bool) {
	pin := x.pin()
	if pin == 0 {
		return choice{}, false
	}
	for i := range x.route.backends {
		to, endpoints := x.endpoints(i)
		for _, endpoint := range endpoints {
			if split.Hash(endpoint) == pin {
				return choice{i, to, endpoint}, x.rank(to, endpoint) == up
			}
		}
	}
	return choice{}, false
}

// setAffinity pins the client to the endpoint that answered, unless it already is.
func (x *exchange) setAffinity(h http.Header) {
	a := x.route.Affinity
	if a == nil || x.backend == x.route.lastResort || x.pin() == split.Hash(x.rec.Endpoint) {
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
	if a.Expires > 0 {
		cookie.Expires = time.Now().Add(a.Expires)
	}
	h.Add("Set-Cookie", cookie.String())
}
