package placeholder

// Parsing hosts in which a named parameter takes the place of a label.
//
// Package hostname validates a host and makes it canonical, but does not accept braces. So each
// parameter is first masked with as many x's as it has bytes, which keeps the offsets in errors right.
// The canonical host is then cut at the masked labels:
//
//	text       api.{region}.Example.com:8080
//	masked     api.xxxxxxxx.Example.com:8080
//	canonical  api.xxxxxxxx.example.com:8080
//	parts      {Text: "api."}, {Group: 1}, {Text: ".example.com:8080"}

import (
	"errors"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/pathtemplate"
	"github.com/readdress/readdress/internal/text/hostname"
)

// A Namer returns the number of the parameter with a name. The caller sets the offset
// of the error.
type Namer func(name string) (int, *Error)

// Whole returns the number of the parameter that s consists of, or 0 if s has no braces. For errors,
// what says whether s is a "label" or a "value", and offset is where s begins in its template.
func Whole(s, what string, offset int, number Namer) (int, error) {
	brace := strings.IndexAny(s, "{}")
	if brace < 0 {
		return 0, nil
	}
	if s[0] != '{' || strings.IndexAny(s[1:], "{}") != len(s)-2 || s[len(s)-1] != '}' {
		return 0, At("a brace that is not around a whole "+what, offset+brace, "{name} as the whole "+what)
	}
	group, err := number(s[1 : len(s)-1])
	if err != nil {
		err.Offset = offset
		return 0, err
	}
	return group, nil
}

// CheckName returns an error unless a new parameter can have the name. taken says that another has it.
func CheckName(name string, taken bool) *Error {
	switch {
	case !pathtemplate.IsName(name):
		return &Error{Found: "the parameter name " + quote(name), Remedy: pathtemplate.NameRule}
	case taken:
		return &Error{Found: "a second parameter named " + quote(name), Remedy: "a different name for each"}
	}
	return nil
}

// ParseHostPattern is ParseHost for a host that requests are compared with, which cannot have a port.
func ParseHostPattern(text string, number Namer) ([]Part, error) {
	if name, port := hostname.Split(text); port != "" {
		return nil, At("a port", len(name), "the host without it, which matches every port")
	}
	return ParseHost(text, number)
}

// ParseHost parses host[:port], in which a parameter such as {name} can take the place of a label.
func ParseHost(text string, number Namer) ([]Part, error) {
	return ParseLabels(text, func(label string, offset int) (int, error) { return Whole(label, "label", offset, number) })
}

// ParseLabels is ParseHost for any syntax. parameter returns the number of the parameter that a
// label at an offset consists of, or 0 if it is literal.
func ParseLabels(text string, parameter func(label string, offset int) (int, error)) ([]Part, error) {
	if text == "" {
		return nil, nil
	}
	name, _ := hostname.Split(text)
	labels, offset := strings.Split(strings.TrimSuffix(name, "."), "."), 0
	groups, masked := make([]int, len(labels)), []byte(text)
	for i, label := range labels {
		var err error
		groups[i], err = parameter(label, offset)
		if err != nil {
			return nil, err
		}
		if label == "*" {
			return nil, At("a wildcard", offset, "{name} for one label")
		}
		if groups[i] > 0 {
			copy(masked[offset:], strings.Repeat("x", len(label)))
		}
		offset += len(label) + 1
	}
	host, err := hostname.Parse(string(masked))
	if err != nil {
		return nil, hostError{err}
	}
	if slices.Max(groups) == 0 {
		return []Part{{Text: host}}, nil
	}
	if strings.Count(host, ".") != len(labels)-1 { // Parse has turned a character such as U+3002 into a dot
		return nil, errors.New("has a dot that is not ASCII in its host: write \".\" between the labels")
	}
	// Cut host at the masked labels.
	var parts []Part
	start, at := 0, 0 // the offsets in host of the pending literal text, and of label i
	for i, label := range strings.Split(host, ".") {
		if groups[i] > 0 {
			// The mask is as long as labels[i], whereas label may end in the port.
			parts, start = append(parts, Part{Text: host[start:at]}, Part{Group: groups[i]}), at+len(labels[i])
		}
		at += len(label) + 1
	}
	parts = append(parts, Part{Text: host[start:]})
	return slices.DeleteFunc(parts, func(p Part) bool { return p == Part{} }), nil
}
