package ingress

import (
	"cmp"
	"slices"

	"github.com/readdress/readdress/internal/authurl"
	"github.com/readdress/readdress/route/ingress/policy"
)

// This file validates the policies of entries, and closes entries.

// IsClosed reports whether e answers 500 in place of forwarding: because Closed is
// set, or because it has backends and all of them are invalid.
func (e *Entry) IsClosed() bool {
	return e.Closed != "" || len(e.Backends) > 0 && !slices.ContainsFunc(e.Backends, func(b Backend) bool { return !b.Invalid })
}

// Close makes e answer its requests with 500 for the given reason. It keeps what e
// matches, its policies and the name of its first Service, and drops the rest.
func (e *Entry) Close(why Code) {
	invalid := Backend{Weight: 1, Invalid: true}
	if len(e.Backends) > 0 {
		invalid.Service = e.Backends[0].Service
	}
	*e = Entry{Source: e.Source, Pattern: e.Pattern, When: e.When, Backends: []Backend{invalid}, Policies: e.Policies, Closed: why}
}

// closeForStorage closes e if one of its guards depends on an enforcer, which cannot
// be stored. A reader that knows nothing of policies then sees an invalid backend.
func (e *Entry) closeForStorage() {
	if !e.IsClosed() && slices.ContainsFunc(e.Policies, func(p policy.Policy) bool { return p.Required() && !p.Handled }) {
		e.Closed, e.Backends = CodeUnenforced, slices.Clone(e.Backends)
		for i := range e.Backends {
			e.Backends[i].Invalid = true
		}
	}
}

// checkPolicies reports the policies of e with which it cannot be served.
func (c *compiler) checkPolicies(e *Entry) {
	if e.Closed != "" && slices.ContainsFunc(e.Backends, func(b Backend) bool { return !b.Invalid }) {
		c.fault("Closed is %.64q, but a backend is valid: call Close, or clear the field", e.Closed)
	}
	for i, p := range e.Policies {
		switch access, _ := p.Spec.(*policy.Access); {
		case e.IsClosed(), p.Handled:
		case p.Enforcer == nil && p.Required():
			c.fault("Policies[%d]: nothing enforces %.128q: set its Enforcer", i, p)
		case access != nil && access.External != nil:
			u, err := authurl.Parse(access.External.URL)
			if err = cmp.Or(err, u.CheckHost(e.Pattern.Host)); err != nil {
				c.fault("external authentication: %w", err)
			}
		}
	}
}
