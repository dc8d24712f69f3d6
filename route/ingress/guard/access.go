package guard

import (
	"bytes"
	"cmp"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// This file applies an access policy to a request.

// An access is a policy.Access with the logins that it asks for, ready to check requests.
type access struct {
	*policy.Access
	basic    *basic    // nil without basic authentication
	external *external // nil without external authentication
	withheld []string  // the client's headers that the upstream does not get
}

func (g *Guard) access(spec *policy.Access, c *ingress.Cluster) (_ middleware, err error) {
	a := &access{Access: spec, withheld: spec.HeaderNames()}
	if spec.Basic != nil {
		if a.basic, err = g.newBasic(spec.Basic, c); err != nil {
			return nil, err
		}
	}
	if spec.External != nil {
		if a.external, err = g.newExternal(spec.External); err != nil {
			return nil, err
		}
	}
	return func(route *site.Route, next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			v := a.decide(r, route.Entry)
			if cookies := v.response["Set-Cookie"]; cookies != nil && a.External.CookiesOnSuccess {
				w = &cookieWriter{w, cookies}
				delete(v.response, "Set-Cookie")
			}
			if a.admit(w, r, v) {
				next.ServeHTTP(w, r)
			}
		})
	}, a.basic.warning()
}

// A verdict is what an access policy, or one of its parts, has decided about a request.
type verdict struct {
	status   int           // 0 admits the request
	err      error         // why a guard could not decide
	response http.Header   // headers for the client, whatever the status is
	body     []byte        // the body of a refusal, or nil for the proxy's error page
	identity http.Header   // headers for the upstream, such as the name of the user
	lifetime time.Duration // how long the verdict may be cached
}

// admit carries out a verdict. If v admits r, it prepares the headers of r for the upstream and
// returns true. Otherwise it answers the request and returns false.
func (a *access) admit(w http.ResponseWriter, r *http.Request, v verdict) bool {
	for name, values := range v.response {
		w.Header()[name] = append(w.Header()[name], values...)
	}
	switch {
	case v.status == 0:
		withhold(r, a.withheld)
		maps.Copy(r.Header, v.identity)
	case v.err != nil:
		sitehttp.Error(w, r, v.status, v.err)
	case v.status == http.StatusUnauthorized && a.External != nil && a.External.SignIn != "":
		w.Header().Del(challengeHeader)
		w.Header().Set("Location", a.external.signIn.Expand(variables(r)))
		w.WriteHeader(http.StatusFound)
	case v.body != nil:
		w.WriteHeader(v.status)
		_, _ = w.Write(v.body) // the client may have left
	default:
		refuse(w, r, v.status)
	}
	return v.status == 0
}

// withhold removes fields from the headers and the announced trailers of r.
func withhold(r *http.Request, names []string) {
	for _, h := range []http.Header{r.Header, r.Trailer} {
		maps.DeleteFunc(h, func(name string, _ []string) bool {
			return slices.ContainsFunc(names, func(withheld string) bool { return sameHeader(name, withheld) })
		})
	}
}

// A cookieWriter adds cookies to a response if its status is 2xx or 3xx.
type cookieWriter struct {
	http.ResponseWriter
	cookies []string
}

func (w *cookieWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w *cookieWriter) WriteHeader(status int) {
	if status >= 200 && status < 400 {
		w.Header()["Set-Cookie"] = slices.Concat(w.cookies, w.Header()["Set-Cookie"])
	}
	w.ResponseWriter.WriteHeader(status)
}

// sameHeader reports whether a backend might read two names as the same header. One that turns
// headers into variables, as CGI does, cannot tell X_User from X-User.
func sameHeader(a, b string) bool {
	return len(a) == len(b) && bytes.Equal(token.Fold(nil, a), token.Fold(nil, b))
}

const challengeHeader = "Www-Authenticate"

// decide checks the client's address, then its password, and then asks the authentication
// service. It stops as soon as one of them settles whether the request is admitted.
func (a *access) decide(r *http.Request, e *ingress.Entry) (v verdict) {
	switch a.byAddress(r) {
	case policy.Admitted:
		return verdict{}
	case policy.Refused:
		return verdict{status: cmp.Or(a.Status, http.StatusForbidden)}
	}
	if a.basic != nil {
		v = a.basic.check(r)
		// With Any, one part that admits the request is enough. Without it, one that refuses is.
		settled := a.Any == (v.status == 0)
		if a.external == nil || settled {
			return v
		}
	}
	last := a.external.check(r, e)
	if last.status == 0 {
		maps.Copy(last.identity, v.identity)
	} else if v.status == http.StatusUnauthorized && last.status/100 == 4 {
		// With Any, a password would still get the client in, so ask for one.
		last.status = v.status
		last.response[challengeHeader] = append(v.response[challengeHeader], last.response[challengeHeader]...)
	}
	return last
}

// byAddress returns the strictest verdict among those for the client's address and for the
// addresses that an untrusted peer lists in AddressHeader.
func (a *access) byAddress(r *http.Request) policy.Verdict {
	verdict := a.Decide(sitehttp.ClientOf(r).Addr)
	if a.AddressHeader == "" || verdict == policy.Refused {
		return verdict
	}
	for addr := range sitehttp.ClaimedAddrs(r, a.AddressHeader) {
		switch other := a.Decide(addr); other {
		case policy.Refused:
			return other
		case policy.NeedsLogin:
			verdict = other
		}
	}
	return verdict
}
