package policy

import (
	"cmp"
	"errors"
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

func (l *Limit) validate() error {
	return cmp.Or(at("exempt", l.Exempt.validate()), checkStatus(l.Status))
}

// checkCount validates the number in a key. meaning says what it is.
func checkCount(key string, n int, meaning string) error {
	switch {
	case n == 0:
		return at(key, fmt.Errorf("%s is missing or 0: write %s", key, meaning))
	case n < 1 || n > maxCount:
		return at(key, fmt.Errorf("%d is not a valid number of requests: write 1 to %d", n, maxCount))
	}
	return nil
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
	return cmp.Or(
		checkCount("requests", l.Requests, "how many requests are allowed in each period"),
		at("seconds", checkPeriod(l.Seconds)),
		checkCount("burst", l.Burst, "how many requests may come at once"),
		l.validate(),
	)
}

func checkPeriod(seconds float64) error {
	switch {
	case seconds == 0:
		return errors.New("seconds is missing or 0: write the length of the period, such as 1 or 60")
	case seconds >= 0.001 && seconds <= maxCount:
		return nil
	}
	return fmt.Errorf("a period of %g seconds is not valid: write at least a millisecond", seconds)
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
func (l *ConnectionLimit) Validate() error {
	return cmp.Or(checkCount("max", l.Max, "how many requests may be in progress at once"), l.validate())
}

// String implements [Spec].
func (l *ConnectionLimit) String() string {
	return fmt.Sprintf("limit concurrent requests to %d", l.Max) + l.describe()
}
