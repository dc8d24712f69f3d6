// Package enforcers says what the routes of one configuration share: the enforcers of their guards,
// and the counters of their limits.
package enforcers

import (
	"sync"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
)

// Share returns a function that asks enforce once for equal guards.
func Share(enforce ingress.EnforceFunc) ingress.EnforceFunc {
	answers := make(map[string]func() (any, error))
	return func(spec policy.Spec, c *ingress.Cluster) (any, error) {
		if _, ok := spec.(*policy.Access); !ok && !spec.Required() {
			return enforce(spec, c)
		}
		key := spec.String()
		if answers[key] == nil {
			answers[key] = sync.OnceValues(func() (any, error) { return enforce(spec, c) })
		}
		return answers[key]()
	}
}
