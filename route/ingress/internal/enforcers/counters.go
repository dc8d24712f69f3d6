package enforcers

import (
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/policy"
)

// LimitOf returns nil if spec is not a limit with counters.
func LimitOf(spec policy.Spec) *policy.Limit {
	switch spec := spec.(type) {
	case *policy.RateLimit:
		return &spec.Limit
	case *policy.ConnectionLimit:
		return &spec.Limit
	}
	return nil
}

// A CounterName is equal for the limits that share their counters.
type CounterName struct{ limit, scope, host, path string }

// CounterOf returns the name of the counters that spec, which must be a limit, has on a route.
func CounterOf(spec policy.Spec, on route.Pattern) CounterName {
	l := LimitOf(spec)
	name := CounterName{limit: spec.String(), scope: l.Scope}
	if l.PerRoute {
		name.host, name.path = on.Host, on.Path
	}
	return name
}
