package policy

import (
	"cmp"
	"fmt"
)

// Limit holds what rate limits and connection limits have in common.
type Limit struct {
	// Scope names the counters. Routes whose limits are equal and have the same Scope
	// share them, and so do successive configurations. It is not part of the
	// description, because it changes when an object is renamed.
	Scope string `json:"scope"`
	// PerRoute gives each host and path its own counters within the Scope.
	PerRoute bool `json:"per_route,omitempty"`
	// Shared counts all clients together, instead of each address on its own.
	Shared bool `json:"shared,omitempty"`
	// Exempt lists the clients that are not counted.
	Exempt Networks `json:"exempt,omitempty"`
	// Status is the answer to a request over the limit. The default is 429.
	Status int `json:"status,omitempty"`
}

// Required returns false: a route is served even if nothing enforces its limits.
func (*Limit) Required() bool { return false }

// maxCount keeps the arithmetic of enforcers from overflowing.
const maxCount = 1 << 30

func (l *Limit) validate(counts ...int) error {
	for _, n := range counts {
		if n < 1 || n > maxCount {
			return fmt.Errorf("%d is not a valid number of requests: write 1 to %d", n, maxCount)
		}
	}
	return cmp.Or(l.Exempt.validate(), checkStatus(l.Status))
}

func (l *Limit) describe() string {
	return cmp.Or(when(l.Shared, " for all clients"), " for each client") + when(len(l.Exempt) > 0, " except %v", l.Exempt) +
		when(l.PerRoute, " on each route") + fmt.Sprintf(", then %d", cmp.Or(l.Status, 429))
}

// RateLimit is a token bucket that holds Burst requests and is refilled with Requests
// in every period of Seconds. A request over the limit is refused, not delayed.
type RateLimit struct {
	Requests int     `json:"requests"`
	Seconds  float64 `json:"seconds"`
	Burst    int     `json:"burst"`
	Limit
}

// Kind returns "rate_limit".
func (*RateLimit) Kind() string { return "rate_limit" }

// Validate implements [Spec].
func (l *RateLimit) Validate() error {
	if !(l.Seconds >= 0.001 && l.Seconds <= maxCount) {
		return fmt.Errorf("a period of %g seconds is not valid: write at least a millisecond", l.Seconds)
	}
	return l.validate(l.Requests, l.Burst)
}

// String implements [Spec].
func (l *RateLimit) String() string {
	return fmt.Sprintf("limit requests to %d in %gs with a burst of %d", l.Requests, l.Seconds, l.Burst) + l.describe()
}

// ConnectionLimit bounds the requests that are in progress at once, including
// upgraded connections. As in nginx, an idle connection does not count.
type ConnectionLimit struct {
	Max int `json:"max"`
	Limit
}

// Kind returns "connection_limit".
func (*ConnectionLimit) Kind() string { return "connection_limit" }

// Validate implements [Spec].
func (l *ConnectionLimit) Validate() error { return l.validate(l.Max) }

// String implements [Spec].
func (l *ConnectionLimit) String() string {
	return fmt.Sprintf("limit concurrent requests to %d", l.Max) + l.describe()
}
