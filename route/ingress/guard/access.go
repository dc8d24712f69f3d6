package guard

import (
	"bytes"
	"cmp"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/readdress/readdress/internal/token"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// This file applies an access policy to a request.

// An access is an access policy with its Secret and its service.
type access struct {
	*policy.Access
	basic    *basic
	external *external
	withheld []string // the client's headers that the upstream does not get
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

// A verdict is the answer of one or more guards.
type verdict struct {
	status   int           // 0 admits the request
	err      error         // why a guard could not decide
	response http.Header   // for the client, whatever the status is
	body     []byte        // replaces the text of the status, unless it is nil
	identity http.Header   // for the upstream
	lifetime time.Duration // in the cache
}

// admit answers a request and returns false, or prepares it for the upstream.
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

// A cookieWriter adds cookies to a response unless that is an error.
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

// sameHeader reports whether a backend might take two names for the same, as those
// in the tradition of CGI do.
func sameHeader(a, b string) bool {
	return len(a) == len(b) && bytes.Equal(token.Fold(nil, a), token.Fold(nil, b))
}

const challengeHeader = "Www-Authenticate"

// decide asks the parts of the policy in order until one settles the matter.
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
		// A password would still get the client in.
		last.status = v.status
		last.response[challengeHeader] = append(v.response[challengeHeader], last.response[challengeHeader]...)
	}
	return last
}

// byAddress returns the strictest verdict for the addresses that may be the client's.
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
