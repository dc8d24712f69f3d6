package redirect

// Parsing the Host of a rule.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/placeholder"
	"github.com/readdress/readdress/internal/text/hostname"
)

const (
	anyLabel  = "*"    // stands for a parameter in the key of a host
	endOfRest = "...}" // of a {name...}
)

// forAnyDepth ends the remedy for a Host that seems meant for all subdomains.
const forAnyDepth = `; subdomains of any depth need a condition on the Host header instead, ` +
	`such as headers: {Host: '(?i)\.old\.example\.?(?::\d+)?$'}`

// A hostPattern is the Host of a rule.
type hostPattern struct {
	key     string         // canonical; empty for any host, which includes {host...}
	labels  map[string]int // the position of each parameter, by its name
	rest    string         // the name of the final {name...}, if there is one
	invalid bool
}

// isOpen reports whether h ends in a {name...}.
func (h hostPattern) isOpen() bool { return h.rest != "" }

func parseHostPattern(text string) (hostPattern, error) {
	if at := strings.IndexByte(text, '/'); at >= 0 {
		return hostPattern{invalid: true}, placeholder.At("a slash", at, "the host alone, and the rest in Scheme and Path")
	}
	if text == "*" {
		return hostPattern{invalid: true}, placeholder.At("a wildcard", 0, "{host...} for every host")
	}
	if text != "." && strings.HasPrefix(strings.TrimLeft(text, "*"), ".") { // nginx reads .old.example as a wildcard too
		return hostPattern{invalid: true}, placeholder.At("a wildcard", 0, "{name} for one label"+forAnyDepth)
	}
	text, isOpen, err := shortenRest(text)
	if err != nil {
		return hostPattern{invalid: true}, err
	}
	var names []string
	parts, err := placeholder.ParseHostPattern(text, func(name string) (int, *placeholder.Error) {
		fault := placeholder.CheckName(name, slices.Contains(names, name))
		names = append(names, name)
		return len(names), fault
	})
	if err != nil {
		return hostPattern{invalid: true}, err
	}
	var h hostPattern
	if len(names) > 0 {
		h.labels = make(map[string]int, len(names))
	}
	for _, part := range parts {
		if part.Group > 0 {
			h.labels[names[part.Group-1]] = strings.Count(h.key, ".")
		}
		h.key += cmp.Or(part.Text, anyLabel)
	}
	if isOpen {
		h.rest = names[len(names)-1]
	}
	if isOpen && h.key == anyLabel {
		h.key = ""
	}
	return h, nil
}

// shortenRest returns text with {name} in place of a final {name...}, and whether it had one.
func shortenRest(text string) (_ string, isOpen bool, _ error) {
	before, after, isOpen := strings.Cut(text, endOfRest)
	switch {
	case !isOpen:
		return text, false, nil
	case after == "", after == ".":
		return before + "}", true, nil
	case after[0] == ':':
		return "", false, placeholder.At("a port", len(before)+len(endOfRest), "the host without it, which matches every port")
	}
	return "", false, placeholder.At("a parameter for several labels before its end", max(strings.LastIndexByte(before, '{'), 0),
		"{name} for one label, or {name...} last, as in www.{domain...}"+forAnyDepth)
}

// isRebuiltBy reports whether the host of a target has the very name that h has matched.
func (h hostPattern) isRebuiltBy(host []placeholder.Part) bool {
	key := ""
	for _, part := range host {
		if part.Group != 0 && positionOf(part) != strings.Count(key, ".") {
			return false
		}
		key += cmp.Or(part.Text, anyLabel)
	}
	name, _ := hostname.Split(key)
	return name == cmp.Or(h.key, anyLabel)
}
