package main

// This file finds the settings of config.yaml that work, but not as they appear to.

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/visibility"
)

// warningsOf reads the text itself, because a config has neither lines nor spellings. It leaves all
// errors to readConfig and newServer.
func warningsOf(configText string) (warnings []string) {
	var file struct {
		Mesh   visibility.Config `yaml:"meshConfig"`
		Routes []struct{ Backends []struct{ Weight yaml.Node } }
	}
	err := decodeFirst(yaml.NewDecoder(strings.NewReader(configText)), &file)
	if err != nil {
		return nil
	}
	resolver, _ := visibility.Compile(&file.Mesh) // a nil Resolver has no warnings
	for _, warning := range resolver.Warnings() {
		warnings = append(warnings, "meshConfig: "+warning.String())
	}
	for _, route := range file.Routes {
		for _, backend := range route.Backends {
			if warning := warningOfWeight(&backend.Weight); warning != "" {
				warnings = append(warnings, warning)
			}
		}
	}
	return warnings
}

// warningOfWeight returns "" unless package yaml cuts off a fraction, or takes a leading zero for octal.
func warningOfWeight(node *yaml.Node) string {
	text := cmp.Or(node.Alias, node).Value
	written, err := strconv.ParseFloat(strings.ReplaceAll(text, "_", ""), 64)
	if err != nil {
		return ""
	}
	var read uint32
	err = node.Decode(&read)
	if err != nil || written == float64(read) {
		return ""
	}
	return fmt.Sprintf("line %d: the weight %s counts as %d: write a whole number without a leading zero", node.Line, text, read)
}
