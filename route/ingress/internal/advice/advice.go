// Package advice words the notes of site.New for whoever wrote an entry.
package advice

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/match/slip"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
)

// expanded matches what Regexp.Expand replaces.
var expanded = regexp.MustCompile(`\$(?:\$|(\w+)|\{(\w+)\})`)

// OnRedirect returns the finding for a reference to a capture that the valid redirect of e would not
// replace, or nil. Dialects check the syntax of their own.
func OnRedirect(e *ingress.Entry) *slip.Finding {
	to := e.Redirect
	switch {
	case to == nil || FromManifest(e):
		return nil
	case to.Location != "":
		return onLocation(to.Location, e.Pattern.Type == route.Exact)
	case to.Template != "":
		return onTemplate(to)
	}
	return nil
}

// dollarDigit matches a last segment such as that of /RegExp/$1.
var dollarDigit = regexp.MustCompile(`/\$[0-9][^/\\{]*$`)

// onLocation checks a fixed location. For an Exact path there is nothing that $1 could be meant to
// insert, so a page of that name is taken for a real address.
func onLocation(location string, isExact bool) *slip.Finding {
	const problem, remedy = "the location has %.64s as literal text", "use a pattern and a template"
	if isExact && strings.Contains(location, "$") {
		location = dollarDigit.ReplaceAllString(location, "/")
	}
	if found, _ := (slip.Backslash | slip.Dollar).Find(location); found != "" {
		return &slip.Finding{Problem: fmt.Sprintf(problem, found), Remedy: "nothing is captured here, so " + remedy}
	}
	found, _ := slip.Colon.Find(location)
	if found == "" && strings.HasSuffix(location, "*") {
		found = "*"
	}
	if found == "" {
		return nil
	}
	return &slip.Finding{Problem: fmt.Sprintf(problem, found), Remedy: "if it is meant to insert a part of the request, " + remedy, MayBeLiteral: true}
}

func onTemplate(to *ingress.Redirect) *slip.Finding {
	pattern, _ := regex.Parse(to.Pattern) // Build has accepted it
	remedy := "write ${1} for the first capture"
	if pattern.Groups() == 0 {
		remedy = "give the pattern a group that captures the text to insert, such as (.*), and " + remedy
	}
	if found, _ := (slip.Backslash | slip.Colon).Find(to.Template); found != "" {
		return &slip.Finding{Problem: fmt.Sprintf("the template has %.64s as literal text", found), Remedy: remedy}
	}
	names := pattern.Names()
	for _, match := range expanded.FindAllStringSubmatch(to.Template, -1) {
		name := match[1] + match[2]
		if n, err := strconv.Atoi(name); name != "" && (err != nil || n >= len(names)) && !slices.Contains(names, name) {
			return &slip.Finding{Problem: fmt.Sprintf("the template has %.64s, which names no group and inserts nothing", match[0]), Remedy: remedy}
		}
	}
	return nil
}

// FromManifest reports whether a dialect has made e, and so has reported its problems in the terms
// of a Kubernetes object.
func FromManifest(e *ingress.Entry) bool {
	return controllers.IsSourceKind(e.Source.Kind)
}

// Concerns reports whether a finding is about something that the author of e has written.
func Concerns(e *ingress.Entry, finding error) bool {
	f, ok := errors.AsType[*slip.Finding](finding)
	return !ok || f.InManifest != "" || !FromManifest(e)
}

// For returns a finding with the remedy that the author of e can follow.
func For(e *ingress.Entry, finding error) string {
	if f, ok := errors.AsType[*slip.Finding](finding); ok && FromManifest(e) {
		return f.Problem + ": " + f.InManifest
	}
	return finding.Error()
}

// CodeOf returns the code for a finding of rewrite.Program.Lint.
func CodeOf(finding error) ingress.Code {
	switch {
	case slip.IsVariable(finding):
		return ingress.CodeLiteralVariable
	case slip.IsNote(finding):
		return ingress.CodeRuleScope
	}
	return ingress.CodeRuleNeverMatches
}
