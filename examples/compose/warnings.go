package main

// This file finds the settings of config.yaml that work, but not as they appear to.

import (
	"fmt"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/visibility"
)

// warningsOf takes a configuration that checkRoutes has accepted.
func warningsOf(c *config) (warnings []string) {
	for _, d := range c.Routes {
		warnings = append(warnings, warningsOfRoute(d)...)
	}
	resolver, _ := visibility.Compile(&c.Mesh) // a nil Resolver has no warnings, and newServer reports the error
	for _, warning := range resolver.Warnings() {
		warnings = append(warnings, "meshConfig: "+warning.String())
	}
	return warnings
}

// warningsOfRoute returns what Lint finds in the path and the annotations of d. A finding does not
// prove a mistake, so none of them stops the program.
func warningsOfRoute(d destination) (warnings []string) {
	table, _ := route.NewTable([]route.Route[any]{{Pattern: d.Pattern}}, nil) // checkRoutes has accepted it
	for _, warning := range table.Lint() {
		warnings = append(warnings, fmt.Sprintf("route %q: %v", d.Host+d.Path, warning.Err))
	}
	_ = d.compileRules() // a nil Program has no warnings, and newServer reports the error
	for _, warning := range d.program.Lint() {
		warnings = append(warnings, fmt.Sprintf("route %q: %v", d.Host+d.Path, warning))
	}
	return warnings
}
