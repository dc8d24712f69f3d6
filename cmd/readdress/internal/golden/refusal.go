package golden

// This file predicts the answer of a route's guards, where the request alone decides it.

import (
	"net/http"
	"net/netip"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/ingress/blocklist"
	"github.com/readdress/readdress/internal/ingress/networks"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
)

// A refusal is the answer of a guard. The zero refusal admits the request.
type refusal struct {
	status int    // 0 if no refusal is certain
	reason string // for the status, or else what a table cannot know
}

// refusalOf returns the first refusal of a request among the policies that it meets. The client
// is taken to get as far as that guard: its address settles nothing, its password and its certificate
// are valid, and it is within the limits. Nothing is predicted behind a guard that others decide.
func refusalOf(policies policy.List, r *engine.Request) (last refusal) {
	sent := &http.Request{Header: make(http.Header)}
	for _, h := range r.Headers {
		sent.Header.Add(h.Name, strings.Trim(h.Value, " \t"))
	}
	for _, p := range policies {
		if p.Enforcer == nil { // the proxy's own middleware runs after the enforced policies
			continue
		}
		switch spec := p.Spec.(type) {
		case *policy.HeaderBlock:
			if blocklist.New(spec.Values, spec.Patterns).Blocks(sent.Header.Values(spec.Header)) {
				return refusal{http.StatusForbidden, "a policy blocks the header " + spec.Header}
			}
		case *policy.Access:
			if spec.Required() {
				last = refusalByAccess(spec, sent)
			}
			if last.status != 0 || spec.External != nil {
				return last
			}
			for _, name := range spec.HeaderNames() {
				sent.Header.Del(name)
			}
		}
	}
	return last
}

// seenThrough returns r, unless one of the error pages answers with a status of its own instead.
func (r refusal) seenThrough(pages []ingress.ErrorPage) refusal {
	i := slices.IndexFunc(pages, func(p ingress.ErrorPage) bool { return slices.Contains(p.Status, r.status) })
	if i >= 0 && !pages[i].KeepStatus {
		return refusal{reason: "a refusal gets the status of an error page, which test does not fetch"}
	}
	return r
}

var allOfIPv4 = netip.PrefixFrom(netip.IPv4Unspecified(), 0)

func refusalByAccess(a *policy.Access, sent *http.Request) refusal {
	_, _, hasPassword := sent.BasicAuth()
	serviceHasASay := a.External != nil && (a.Basic == nil || hasPassword || a.Any || a.External.SignIn != "")
	switch {
	case serviceHasASay:
		return refusal{reason: "test asks no authentication service"}
	case a.Basic == nil:
		return refusal{reason: "a case has no client address: use readdress explain -client"}
	case a.Any && networks.Merge(a.Allow).Covers(allOfIPv4):
		return refusal{reason: "with any: true, allow admits every client without a password"}
	case hasPassword:
		return refusal{reason: "test checks no password"}
	}
	return refusal{http.StatusUnauthorized, "a login asks for a password"}
}
