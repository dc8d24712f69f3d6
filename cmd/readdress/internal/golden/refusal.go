package golden

// This file predicts the answer of a route's guards, where the request alone decides it.

import (
	"net/http"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/blocklist"
	"github.com/readdress/readdress/route/ingress/policy"
)

// A refusal is the answer of a guard. The zero refusal admits the request.
type refusal struct {
	status int    // 0 if no refusal is certain
	reason string // for the status, or else what a table cannot know
}

// refusalOf returns the first refusal of a request among the policies that it meets. The client
// is taken to get as far as that guard: its address is not refused, its password and its certificate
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

func refusalByAccess(a *policy.Access, sent *http.Request) refusal {
	_, _, hasPassword := sent.BasicAuth()
	serviceHasASay := a.External != nil && (a.Basic == nil || hasPassword || a.Any || a.External.SignIn != "")
	switch {
	case serviceHasASay:
		return refusal{reason: "test asks no authentication service"}
	case a.Basic == nil:
		return refusal{reason: "a case has no client address: use readdress explain -client"}
	case hasPassword:
		return refusal{reason: "test checks no password"}
	}
	return refusal{http.StatusUnauthorized, "a login asks for a password"}
}
