// Package judge tells a dialect what of an entry will not compile, before it
// makes the entry: by the cluster's options, as ingress.Build will. It only
// validates, and compiles nothing.
package judge

import (
	"errors"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/sizes"
)

// Options returns the options of c for package rewrite.
func Options(c *ingress.Cluster) *rewrite.Options {
	if c == nil {
		return sizes.ForRules(nil)
	}
	return sizes.ForRules(c.Rewrite)
}

// Route returns the faults that a table finds in a route; nil if it takes it.
func Route(pattern route.Pattern, when route.Conditions, c *ingress.Cluster) route.RouteErrors {
	var opts *route.Options
	if c != nil {
		opts = c.Table
	}
	err := route.Validate(pattern, when, sizes.ForRoutes(opts))
	faults, _ := errors.AsType[route.RouteErrors](err)
	for _, fault := range faults {
		fault.Err = cause.ForManifest(fault.Err)
	}
	return faults
}

// Pattern returns the first fault that a table finds in a pattern, or nil.
func Pattern(p route.Pattern, c *ingress.Cluster) *route.RouteError {
	if faults := Route(p, route.Conditions{}, c); len(faults) > 0 {
		return faults[0]
	}
	return nil
}

// Action returns the first fault of an action, or nil.
func Action(a rewrite.Action, c *ingress.Cluster) *rewrite.RuleError {
	err := Rules([]rewrite.Rule{{Action: a}}, c)
	fault, _ := errors.AsType[*rewrite.RuleError](err)
	return fault
}

// Rules returns the faults of rules, or nil.
func Rules(rules []rewrite.Rule, c *ingress.Cluster) error {
	err := rewrite.Validate(rules, Options(c))
	faults, _ := errors.AsType[rewrite.RuleErrors](err)
	for _, fault := range faults {
		fault.Err = cause.ForManifest(fault.Err)
	}
	return err
}

// Redirect returns the faults of a redirect, or nil.
func Redirect(r *ingress.Redirect, c *ingress.Cluster) error { return r.Validate(Options(c)) }

// Reason returns what is wrong with one rule, without its place.
func Reason(err error) error {
	if fault, ok := errors.AsType[*rewrite.RuleError](err); ok {
		return fault.Err
	}
	return err
}
