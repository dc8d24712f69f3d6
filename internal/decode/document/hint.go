package document

// Mistakes that are hard to see, or that package yaml reports as something else.

import (
	"fmt"
	"reflect"
	"regexp"
	"strings"
	"unicode"

	"github.com/readdress/readdress/internal/decode/jsonread"
)

const renderTemplate = "this looks like a Helm template: render it first with helm template"

var missingSpace = regexp.MustCompile(`^[ -]*([A-Za-z][\w./-]*:)(?:[^\s/]|/[^/]|/$)`)

// Hint returns the likely cause of an error about a piece of text, as a clause to
// append to the message, or "".
func Hint(text string) string {
	if _, cause := diagnose(text); cause != "" {
		return "; " + cause
	}
	return ""
}

// diagnose finds a template action or an invisible character in text.
func diagnose(text string) (offset int, cause string) {
	if i := strings.Index(text, "{{"); i >= 0 {
		return i, renderTemplate
	}
	for i, r := range text {
		switch {
		case r == '\u00A0':
			return i, "there is a no-break space (U+00A0): replace it with an ordinary space"
		case r != ' ' && unicode.In(r, unicode.Zs, unicode.Cf):
			return i, fmt.Sprintf("there is an invisible character (%U): remove it, or replace it with a space", r)
		}
	}
	return 0, ""
}

// likelyCause looks for the cause of a syntax error in its line and in the line
// before, since the parser often notices it only at the next key.
func (f *File) likelyCause(problem string, line int) *Error {
	aboutColon := strings.HasPrefix(problem, "mapping values") || strings.HasPrefix(problem, "could not find expected ':'")
	for looked := 0; looked < 2 && line > 0; line-- {
		start, end := f.line(line)
		text := f.text[start:end]
		if i := strings.IndexAny(text, `#"'`); i >= 0 {
			text = text[:i] // anything may stand in a comment or in quotes
		}
		switch trimmed := strings.TrimLeft(text, " "); {
		case strings.HasPrefix(trimmed, "```"):
			return &Error{f.firstText(line), notYAML + "this is a Markdown code fence: remove the line"}
		case strings.HasPrefix(trimmed, "//"):
			return &Error{f.firstText(line), notYAML + "// starts no comment in YAML or JSON: remove the line"}
		}
		if i, cause := diagnose(text); cause != "" {
			return &Error{f.at(start + i), notYAML + cause}
		}
		if m := missingSpace.FindStringSubmatchIndex(text); m != nil && aboutColon && !strings.Contains(text, ": ") {
			return &Error{f.at(start + m[3]), fmt.Sprintf("%swrite a space after %.64q", notYAML, text[m[2]:m[3]])}
		}
		if strings.Trim(text, blanks) != "" {
			looked++
		}
	}
	return nil
}

// IsTemplate reports whether the line of a position has an action of a template.
func (f *File) IsTemplate(at Position) bool {
	if at.Line < 1 || at.Line > len(f.lines) {
		return false
	}
	text, _, _ := strings.Cut(f.text[f.lines[at.Line-1]:], "\n")
	return strings.Contains(text, "{{")
}

// Mismatch returns the error for a node that cannot be decoded into a type.
func (f *File) Mismatch(n *Node, want reflect.Type) *Error {
	subject := "this"
	if n.Text() != "" {
		subject = fmt.Sprintf("%.64q", n.text)
	}
	hint := Hint(n.Text())
	if k := want.Kind(); hint == "" && (k == reflect.Map || k == reflect.Struct) && missingSpace.MatchString(n.Text()) {
		hint = ", with a space after the colon"
	}
	return f.Errorf(n, "%s is %v: write %s%s", subject, n.Kind(), jsonread.Wanted(want), hint)
}
