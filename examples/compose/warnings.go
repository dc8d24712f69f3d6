package main

// This file finds the settings of config.yaml that work, but not as they appear to.

import (
	"strings"

	"github.com/readdress/readdress/rewrite/rewriteyaml"
	"github.com/readdress/readdress/visibility"
)

// warningsOf takes the text of a file, and what readConfig has made of it. This program only warns of what package
// yaml has changed in silence, so that a file which has worked keeps working. In a new program, decode with
// rewriteyaml.Unmarshal alone.
func warningsOf(configText string, c *config) (warnings []string) {
	err := rewriteyaml.Unmarshal([]byte(configText), new(config))
	if err != nil {
		for line := range strings.SplitSeq(err.Error(), "\n") {
			warnings = append(warnings, line+" (the file loads anyway, unless an error follows)")
		}
	}
	resolver, _ := visibility.Compile(&c.Mesh) // a nil Resolver has no warnings, and newServer reports the error
	for _, warning := range resolver.Warnings() {
		warnings = append(warnings, "meshConfig: "+warning.String())
	}
	return warnings
}
