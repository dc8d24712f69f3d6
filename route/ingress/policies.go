package ingress

import (
	"cmp"
	"slices"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress/internal/authurl"
	"github.com/readdress/readdress/route/ingress/policy"
)

// This file validates the policies of entries, and closes entries.

// IsClosed reports whether e answers 500 in place of forwarding: because Closed is
// set, or because it has backends and all of them are invalid.
func (e *Entry) IsClosed() bool {
	return e.Closed != "" || len(e.Backends) > 0 && !slices.ContainsFunc(e.Backends, func(b Backend) bool { return !b.Invalid })
}

// Close makes e answer its requests with 500 for the given reason. It keeps what e
// matches, its role, its policies and the name of its first Service, and drops the rest.
// A guarded entry keeps the names of its other Services too, because no open route may
// take its requests to any of them.
func (e *Entry) Close(why Code) {
	invalid := []Backend{{Weight: 1, Invalid: true}}
	if len(e.Backends) > 0 {
		invalid[0].Service = e.Backends[0].Service
	}
	if e.Policies.Guarded() {
		for _, b := range e.Backends {
			if b.Service != invalid[0].Service {
				invalid = append(invalid, Backend{Service: b.Service, Weight: 1, Invalid: true})
			}
		}
	}
	*e = Entry{
		Source: e.Source, Role: e.Role, Pattern: e.Pattern, When: e.When,
		Backends: invalid, Policies: e.Policies, Closed: why,
	}
}

// closeForStorage closes e if one of its guards depends on an enforcer, which cannot
// be stored. A reader that knows nothing of policies then sees an invalid backend.
func (e *Entry) closeForStorage() {
	if e.IsClosed() || !slices.ContainsFunc(e.Policies, func(p policy.Policy) bool { return p.Required() && !p.Handled }) {
		return
	}
	e.Closed, e.Backends = CodeUnenforced, slices.Clone(e.Backends)
	for i := range e.Backends {
		b := &e.Backends[i]
		b.AwaitsEnforcers, b.Invalid = !b.Invalid, true
	}
}

// reopened returns a copy of e with closeForStorage undone, if nothing else has closed it and
// all of its guards now apply. Otherwise it returns e.
func (e *Entry) reopened() *Entry {
	awaits := e.Closed == CodeUnenforced && slices.ContainsFunc(e.Backends, func(b Backend) bool { return b.AwaitsEnforcers })
	if !awaits || !e.Policies.Guarded() || slices.ContainsFunc(e.Policies, isUnappliedGuard) {
		return e
	}
	if slices.ContainsFunc(e.Rules, mayChangeRoute) { // a request that leaves the route would skip its guards
		return e
	}
	open := *e
	open.Closed, open.Backends = "", slices.Clone(e.Backends)
	for i := range open.Backends {
		if b := &open.Backends[i]; b.AwaitsEnforcers {
			b.Invalid, b.AwaitsEnforcers = false, false
		}
	}
	return &open
}

// withoutExit returns e, or a copy of a closed entry without the rules that would give its requests
// to another route.
func (e *Entry) withoutExit() *Entry {
	if e.Closed == "" || !slices.ContainsFunc(e.Rules, mayChangeRoute) {
		return e
	}
	closed := *e
	closed.Rules = slices.DeleteFunc(slices.Clone(e.Rules), mayChangeRoute)
	return &closed
}

func mayChangeRoute(r rewrite.Rule) bool { return r.Hook == rewrite.BeforeLocation }

func isUnappliedGuard(p policy.Policy) bool { return p.Required() && !p.Applied() }

// checkPolicies reports the policies of e with which it cannot be served.
func (c *compiler) checkPolicies(e *Entry) {
	if e.Closed != "" && slices.ContainsFunc(e.Backends, func(b Backend) bool { return !b.Invalid }) {
		c.fault("closed", "it is %.64q, but a backend is valid: mark the backends as invalid to keep the path closed, or remove closed to open it", e.Closed)
	}
	for i, p := range e.Policies {
		switch access, _ := p.Spec.(*policy.Access); {
		case e.IsClosed(), p.Handled:
		case isUnappliedGuard(p):
			c.fault(item("policies", i), "nothing enforces %.128q: give it an enforcer", p)
		case access != nil && access.External != nil:
			u, err := authurl.Parse(access.External.URL)
			c.check(item("policies", i)+".access.external.url", cmp.Or(err, u.CheckHost(e.Pattern.Host)))
		}
	}
}
