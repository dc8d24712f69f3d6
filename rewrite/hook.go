package rewrite

// Hook: when a rule runs.

import (
	"fmt"
	"strings"
)

// A Hook is a phase of request handling at which rules run. The zero Hook is AfterLocation. Do
// not rely on the numeric values; [Hooks] gives the order. Rules run only if the caller calls
// Apply for their hook, and [Program.LintFor] reports those that a proxy would never run.
type Hook int8

const (
	// BeforeLocation runs before the route is final. It can change the route only
	// outside the router, or with route.Table.Route and its callers, such as routehttp.Route.
	BeforeLocation Hook = -1
	// AfterLocation runs once, after the route is chosen.
	AfterLocation Hook = 0
	// Forward runs once per attempt to reach a backend, on a fresh copy of the
	// URL that AfterLocation produced.
	Forward Hook = 1
)

const numHooks = 3

var hookNames = [numHooks]string{"BeforeLocation", "AfterLocation", "Forward"}

// Hooks returns the three hooks in execution order.
func Hooks() [3]Hook { return [numHooks]Hook{BeforeLocation, AfterLocation, Forward} }

// index maps a valid hook to 0, 1 or 2 and every other to a value outside.
func (h Hook) index() uint { return uint(h + 1) }

// Valid reports whether h is one of the three hooks.
func (h Hook) Valid() bool { return h.index() < numHooks }

// String returns the Go name of the hook, or Hook(n) for an unknown one.
func (h Hook) String() string {
	if !h.Valid() {
		return fmt.Sprintf("Hook(%d)", int8(h))
	}
	return hookNames[h.index()]
}

// MarshalText implements encoding.TextMarshaler with the Go name.
func (h Hook) MarshalText() ([]byte, error) {
	if !h.Valid() {
		return nil, fmt.Errorf("rewrite: unknown hook %d", int8(h))
	}
	return []byte(h.String()), nil
}

// UnmarshalText implements encoding.TextUnmarshaler. A name may have any letter case.
// On error h is unchanged.
func (h *Hook) UnmarshalText(text []byte) error {
	hook, err := parseHook(string(text))
	if err != nil {
		return fmt.Errorf("rewrite: %w", err)
	}
	*h = hook
	return nil
}

func parseHook(s string) (Hook, error) {
	for _, h := range Hooks() {
		if strings.EqualFold(s, h.String()) {
			return h, nil
		}
	}
	return 0, fmt.Errorf("unknown hook %s: write BeforeLocation, AfterLocation or Forward", quote(s))
}
