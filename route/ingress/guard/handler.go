package guard

// This file applies the guards of an Ingress to a request.

import (
	"bytes"
	"maps"
	"net/http"
	"slices"

	"github.com/readdress/readdress/internal/token"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// A policy is the guards of one Ingress. Each of them is optional.
type policy struct {
	closed bool // they cannot be enforced

	allow, deny ranges
	byAddress   bool // the ranges keep somebody out
	basic       *basic
	external    *external

	satisfyAny bool                    // one guard's consent is enough
	public     map[ingress.Source]bool // the paths that need no authentication
	withheld   []string                // the client's headers that the backend does not get
}

func (p *policy) restricts() bool { return p.byAddress || p.basic != nil || p.external != nil }

// A verdict is a guard's answer. The zero verdict admits the request.
type verdict struct {
	status    int
	challenge []string // for WWW-Authenticate
	err       error    // why the guard could not decide
}

// A handler applies a policy to the requests of one entry.
type handler struct {
	*policy
	entry *ingress.Entry
	next  http.Handler
}

func (h *handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	req := request{r, sitehttp.ClientOf(r)}
	v, answer := h.decide(req)
	for _, cookie := range answer["Set-Cookie"] {
		w.Header().Add("Set-Cookie", cookie)
	}
	if v.status != 0 {
		h.reject(w, req, v)
		return
	}
	maps.DeleteFunc(r.Header, func(name string, _ []string) bool {
		return slices.ContainsFunc(h.withheld, func(withheld string) bool { return sameHeader(name, withheld) })
	})
	if answer != nil {
		for _, name := range h.external.headers {
			if values := answer[name]; values != nil {
				r.Header[name] = values
			}
		}
	}
	h.next.ServeHTTP(w, r)
}

// sameHeader reports whether a backend might take two names for the same, as those
// in the tradition of CGI do.
func sameHeader(a, b string) bool {
	return len(a) == len(b) && bytes.Equal(token.Fold(nil, a), token.Fold(nil, b))
}

// decide asks the guards in nginx's order until one settles the matter. It also
// returns the headers of the external service, if that answered.
func (h *handler) decide(r request) (v verdict, answer http.Header) {
	settled := func() bool { return h.satisfyAny == (v.status == 0) }
	public := h.public[pathOf(h.entry.Source)]
	if h.closed && !public {
		return verdict{status: http.StatusInternalServerError}, nil
	}
	if addr := r.client.Addr; h.byAddress && (!addr.IsValid() || h.deny.contains(addr) || h.allow != nil && !h.allow.contains(addr)) {
		v.status = http.StatusForbidden
	}
	// A deny list can object, but it cannot consent.
	if public || (v.status != 0 || h.allow != nil) && settled() {
		return v, nil
	}
	if h.basic != nil {
		if v = h.basic.check(r.Request); settled() {
			return v, nil
		}
	}
	if h.external == nil {
		return v, nil
	}
	last, answer := h.external.check(r, h.entry.Pattern.Host)
	if v.status == http.StatusUnauthorized && last.status/100 == 4 {
		// A password would still get the client in.
		last = verdict{status: v.status, challenge: append(v.challenge, last.challenge...)}
	}
	return last, answer
}

func (h *handler) reject(w http.ResponseWriter, r request, v verdict) {
	if v.err != nil {
		sitehttp.Error(w, r.Request, v.status, v.err)
		return
	}
	if v.status == http.StatusUnauthorized && h.external != nil && h.external.signIn != nil {
		w.Header().Set("Location", h.external.signIn.expand(r))
		w.WriteHeader(http.StatusFound)
		return
	}
	for _, challenge := range v.challenge {
		w.Header().Add("WWW-Authenticate", challenge)
	}
	http.Error(w, http.StatusText(v.status), v.status)
}
