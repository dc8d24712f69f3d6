// Package slip finds slips: text that is valid and is taken literally, but whose author probably meant it as
// syntax. The literal path /users/:id, for example, matches no request for /users/7. The Lint methods of
// packages rewrite, redirect and route search for three kinds, and report each slip as a [Finding]:
//
//   - A [Sign] shows that a path was meant as a pattern, as /assets/* was (signs.go).
//   - A [Reference] shows that a replacement was meant to insert a capture, as /new/\1 was.
//   - A leftover is syntax of a file, such as quotes, in a value. A [Text] says what the value is (leftovers.go).
package slip

import (
	"errors"
	"fmt"
	"iter"
	"regexp"
	"strconv"
	"strings"
)

// A Reference is a way to insert a capture or a parameter into a replacement.
type Reference uint8

// The references, which can be combined with |.
const (
	Backslash Reference = 1 << iota // \1
	Colon                           // :slug at the start of the text or after / or =, even in /:slug-old
	Dollar                          // $1 and ${name}
	Braces                          // {name}
)

// references has a group for each Reference: group 1 for the lowest bit, and so on.
var references = regexp.MustCompile(`(\\[0-9])|(?:^|[/=])(:[A-Za-z_]\w*)|(\$[0-9]|\$\{\w+\})|(\{\w[\w-]*(?:\.\.\.)?\})`)

// Find returns the first reference in text that is of one of the kinds, and its offset, or "" and -1.
func (kinds Reference) Find(text string) (found string, offset int) {
	for found, offset := range kinds.All(text) {
		return found, offset
	}
	return "", -1
}

// All iterates over the references in text that are of one of the kinds, with their offsets.
func (kinds Reference) All(text string) iter.Seq2[string, int] {
	return func(yield func(string, int) bool) {
		// Most texts have no reference, and these quick tests spare them the regular expression.
		lacksBraces := kinds == Braces && !strings.Contains(text, "{")
		if lacksBraces || !hasLeadingColon(text) && !strings.ContainsAny(text, `\${`) {
			return
		}
		for _, match := range references.FindAllStringSubmatchIndex(text, -1) {
			for group := 1; 2*group < len(match); group++ {
				from, to := match[2*group], match[2*group+1]
				isWanted := from >= 0 && kinds&(1<<(group-1)) != 0
				if isWanted && !yield(text[from:to], from) {
					return
				}
			}
		}
	}
}

// numberedColon matches :1 at the beginning of a segment, a query value or a fragment.
var numberedColon = regexp.MustCompile(`[/=#]:([1-9][0-9]?)\b`)

// LowestNumberedColon returns the lowest group to which text refers as Firebase does, as in /:1,
// and the offset of that colon, or -1.
func LowestNumberedColon(text string) (group, offset int) {
	offset = -1
	if !hasLeadingColon(text) && !strings.Contains(text, "#:") {
		return group, offset
	}
	usesCaptures := strings.Contains(text, "$")
	for _, match := range numberedColon.FindAllStringSubmatchIndex(text, -1) {
		if usesCaptures && text[match[0]] != '/' { // beside a $1, a value such as range=:1 is likely literal
			continue
		}
		n, _ := strconv.Atoi(text[match[2]:match[3]])
		if offset < 0 || n < group {
			group, offset = n, match[2]-len(":")
		}
	}
	return group, offset
}

// hasLeadingColon reports whether a segment or a query value begins with a colon. A test for any colon would
// hold for every https:// URL, and so make a long list of redirects slow to check.
func hasLeadingColon(text string) bool {
	return strings.HasPrefix(text, ":") || strings.Contains(text, "/:") || strings.Contains(text, "=:")
}

// A Finding is the cause of an error from a Lint method. It describes one slip, and how to mend it.
type Finding struct {
	Problem string
	Remedy  string
	// InManifest replaces Remedy for a rule that the gateway has translated from a Kubernetes manifest, such as an
	// Ingress, whose author cannot use the library's actions, path types or syntax for captures. It is empty if
	// the translation itself may have caused the finding, which is then not shown for a manifest.
	InManifest string

	MayBeLiteral bool // the text can be a real address, such as /CSS/:hover, and then is no slip
	IsOnlyNote   bool // the rule may well serve its purpose, so that programs only make a note of it
	Variable     bool // the finding is about a variable of nginx, such as $host
}

// IsNote reports whether the finding of a Lint method is about a rule that may work.
func IsNote(err error) bool {
	f, ok := errors.AsType[*Finding](err)
	return ok && f.IsOnlyNote
}

// IsVariable reports whether the finding of a Lint method is about a variable of nginx.
func IsVariable(err error) bool {
	f, ok := errors.AsType[*Finding](err)
	return ok && f.Variable
}

// Error returns the problem and the remedy.
func (f *Finding) Error() string { return f.Problem + ": " + f.Remedy }

// AsRegex returns a clause to append to the advice that path should be a regular expression. The clause says
// what else has to change then, such as ", and write [^/]+ in place of :id". It is "" if there is nothing to add.
func AsRegex(path string) string {
	switch found, _ := (Colon | Braces).Find(path); {
	case regexIdiomOffset(path) >= 0:
		return ""
	case found != "":
		return fmt.Sprintf(", and write [^/]+ in place of %.64s", found)
	case strings.Contains(path, "/*"):
		return ", and write .* in place of *"
	}
	return ""
}
