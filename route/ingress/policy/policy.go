// Package policy describes who may use a route, and how often.
//
// A policy is plain data in an ingress.Entry. The dialects make policies from
// annotations and objects, package guard enforces them, and the readdress tool
// prints and compares them. A policy names the Secrets or the users that it needs, and
// never holds their contents.
//
// A required policy, or guard, keeps clients out. Its route answers 500 unless the
// policy has an enforcer or the caller handles it. A route is served without any
// other policy that nothing enforces, such as a rate limit.
package policy

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
)

// A Spec says what a policy demands. It is a pointer to one of [Access],
// [ClientCertificate], [HeaderBlock], [RateLimit], [ConnectionLimit] and [Opaque]. More
// kinds may be added. Entries share their Specs, so do not modify one.
type Spec interface {
	// Kind names the type in JSON, such as "rate_limit".
	Kind() string
	// Required reports whether the route must not be served without the policy.
	Required() bool
	// Validate reports the first invalid field.
	Validate() error
	// String describes the policy in one line. Two Specs with the same text treat
	// clients alike.
	String() string
}

// A Policy is a Spec together with who applies it.
type Policy struct {
	Spec Spec `json:",case:ignore"`
	// Origin is the annotation or field that asks for the policy, if there is one.
	Origin string `json:",case:ignore"`
	// Handled is set if the caller has declared that its own code applies the policy.
	Handled bool `json:",case:ignore"`
	// Enforcer is what ingress.Cluster.Enforce returned for the Spec, or nil. For
	// package sitehttp it has to be a *sitehttp.Enforcer. It is not part of the JSON.
	Enforcer any `json:",case:ignore"`
}

// Required reports whether p is a guard. A Policy without a Spec counts as one.
func (p Policy) Required() bool { return p.Spec == nil || p.Spec.Required() }

// Applied reports whether p is handled or has an enforcer.
func (p Policy) Applied() bool { return p.Handled || p.Enforcer != nil }

// Validate reports why p is invalid.
func (p Policy) Validate() error {
	if p.Spec == nil {
		return errors.New("the policy is empty: give it a kind, such as access")
	}
	return p.Spec.Validate()
}

// String describes the Spec.
func (p Policy) String() string { return fmt.Sprint(p.Spec) }

// A List holds the policies of a route. A request has to pass them all, in order.
type List []Policy

// Guarded reports whether one of the policies is required.
func (l List) Guarded() bool { return slices.ContainsFunc(l, Policy.Required) }

// Covers reports whether l has every guard that other has, so that it admits no
// request which other refuses.
func (l List) Covers(other List) bool {
	for _, p := range other {
		if p.Required() && !slices.ContainsFunc(l, func(q Policy) bool { return reflect.DeepEqual(p.Spec, q.Spec) }) {
			return false
		}
	}
	return true
}

// A keyError is a fault in one key of a policy's JSON. Its text lacks the key, which means nothing
// to the author of an annotation.
type keyError struct {
	key string
	err error
}

func (e *keyError) Error() string { return e.err.Error() }
func (e *keyError) Unwrap() error { return e.err }

// at returns err as a fault in a key, or nil for nil.
func at(key string, err error) error {
	if err == nil {
		return nil
	}
	return &keyError{key, err}
}

// checkStatus validates the status with which a policy refuses requests.
func checkStatus(status int) error {
	if status != 0 && (status < 400 || status > 599) {
		return at("status", fmt.Errorf("%d is not a valid status for a refusal: write 400 to 599", status))
	}
	return nil
}

// when formats an optional part of a description.
func when(ok bool, format string, args ...any) string {
	if !ok {
		return ""
	}
	return fmt.Sprintf(format, args...)
}
