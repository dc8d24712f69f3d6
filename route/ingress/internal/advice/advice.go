// Package advice words the notes of site.New for whoever wrote an entry.
package advice

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"github.com/readdress/readdress/internal/regex"
	"github.com/readdress/readdress/internal/slip"
	"github.com/readdress/readdress/route/ingress"
)

// expanded matches what Regexp.Expand replaces.
var expanded = regexp.MustCompile(`\$(?:\$|(\w+)|\{(\w+)\})`)

// OnRedirect describes a reference to a capture that the valid redirect of e would not replace, or
// returns "". Dialects check the syntax of their own.
func OnRedirect(e *ingress.Entry) string {
	to := e.Redirect
	if to == nil || FromManifest(e) {
		return ""
	}
	if found, _ := (slip.Backslash | slip.Colon | slip.Dollar).Find(to.Location); found != "" {
		return fmt.Sprintf("the location has %.64s as literal text: nothing is captured here, so use a pattern and a template", found)
	}
	if found, _ := (slip.Backslash | slip.Colon).Find(to.Template); found != "" {
		return fmt.Sprintf("the template has %.64s as literal text: write ${1} for the first capture", found)
	}
	if to.Template == "" {
		return ""
	}
	pattern, _ := regex.Parse(to.Pattern) // Build has accepted it
	names := pattern.Names()
	for _, match := range expanded.FindAllStringSubmatch(to.Template, -1) {
		name := match[1] + match[2]
		if n, err := strconv.Atoi(name); name != "" && (err != nil || n >= len(names)) && !slices.Contains(names, name) {
			return fmt.Sprintf("the template has %.64s, which names no group and inserts nothing: write ${1} for the first capture", match[0])
		}
	}
	return ""
}

// FromManifest reports whether a dialect has made e, and so has reported its problems in the terms
// of a Kubernetes object.
func FromManifest(e *ingress.Entry) bool {
	return slices.Contains([]string{"Ingress", "HTTPRoute", "HTTPProxy", ingress.KindController}, e.Source.Kind)
}

// For returns a finding with the remedy that the author of e can follow.
func For(e *ingress.Entry, finding error) string {
	if f, ok := errors.AsType[*slip.Finding](finding); ok && FromManifest(e) {
		return f.Problem + ": " + f.InManifest
	}
	return finding.Error()
}
