// What no header may become on its way back, whatever the upstream wrote.

package rewrite_test

import (
	"fmt"
	"regexp"
	"strings"
)

// checkInverse returns what is wrong with a header's value, of which an Inverse
// made got.
func checkInverse(header, value, got string, changed bool) error {
	tabIsSpace := header == "Set-Cookie" || header == "Link" && !hasTabInTarget(value, got)
	control := func(c rune) bool { return c < ' ' && (c != '\t' || !tabIsSpace) || c == 0x7F }
	attributes := strings.Count(got, ";")
	if _, added, _ := strings.CutLast(got, ";"); !hasCookiePath(value) && strings.HasPrefix(added, " Path=/") {
		attributes--
	}
	isRemoved := got == "" && changed
	mayNameUpstream := header != "Set-Cookie" && strings.Contains(value, "//") // likeReference decides whether it does
	switch {
	case strings.ContainsFunc(got, control):
		return fmt.Errorf("%s of %q has a control byte: %q", header, value, got)
	case strings.ContainsFunc(value, control) && !isRemoved:
		return fmt.Errorf("%s of %q is %q, although it has a control byte", header, value, got)
	case isRemoved && !strings.ContainsFunc(value, control) && !mayNameUpstream:
		return fmt.Errorf("%s of %q is removed, although it has neither a control byte nor a host", header, value)
	case changed == (got == value):
		return fmt.Errorf("%s of %q is %q, and changed is %t", header, value, got, changed)
	case header == "Location" && leadsAway(got) && !leadsAway(value):
		return fmt.Errorf("%s of %q became %q, which names another host", header, value, got)
	case header == "Set-Cookie" && attributes != strings.Count(value, ";") && !isRemoved:
		return fmt.Errorf("%s of %q became %q, with other attributes", header, value, got)
	}
	return nil
}

// hasTabInTarget reports whether a Link has a tab in its first target, or has been refused for one in a later target.
func hasTabInTarget(value, got string) bool {
	return tabInFirstTarget.MatchString(value) || got == "" && tabInAnyTarget.MatchString(value)
}

var (
	tabInFirstTarget = regexp.MustCompile(`^[ \t,]*<[^>]*\t[^>]*>`)
	tabInAnyTarget   = regexp.MustCompile(`,[ \t]*<[^>]*\t[^>]*>`)
)

// hasCookiePath reports whether the last Path of a cookie is one that clients use.
func hasCookiePath(value string) (has bool) {
	for _, attribute := range strings.Split(value, ";")[1:] {
		name, path, _ := strings.Cut(attribute, "=")
		if strings.ToLower(strings.Trim(name, " \t")) == "path" {
			has = strings.HasPrefix(strings.Trim(path, " \t"), "/")
		}
	}
	return has
}

// leadsAway reports whether clients take a reference for one to another host.
func leadsAway(ref string) bool {
	for _, start := range []string{"//", `/\`, `\/`, `\\`} {
		if strings.HasPrefix(ref, start) {
			return true
		}
	}
	return false
}
