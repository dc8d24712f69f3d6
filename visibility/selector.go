package visibility

// This file compiles and evaluates Kubernetes label selectors.

import (
	"fmt"
	"maps"
	"slices"
)

// An Operator relates the key of a [Requirement] to its values. It is
// case-sensitive.
type Operator string

const (
	In           Operator = "In"           // the label is present and has one of the values
	NotIn        Operator = "NotIn"        // the label is absent, or has none of the values
	Exists       Operator = "Exists"       // the label is present
	DoesNotExist Operator = "DoesNotExist" // the label is absent
)

// A LabelSelector is a Kubernetes label selector: all of its requirements must
// hold. An empty one matches everything, a nil one nothing.
type LabelSelector struct {
	// MatchLabels are labels that must be present with exactly these values.
	MatchLabels map[string]string `json:",case:ignore"`
	// MatchExpressions are further requirements.
	MatchExpressions []Requirement `json:",case:ignore"`
}

// A Requirement is a condition on one label. In and NotIn need values, the
// other operators must not have any.
type Requirement struct {
	Key      string   `json:",case:ignore"`
	Operator Operator `json:",case:ignore"`
	Values   []string `json:",case:ignore"`
}

// A Selector is a compiled LabelSelector. It is immutable and safe for
// concurrent use. A nil or zero Selector matches nothing.
type Selector struct {
	canMatch bool // false if compiled from nil
	requires []requirement
}

// CompileSelector compiles s with the semantics of
// metav1.LabelSelectorAsSelector. s is not retained. The error is an [Errors].
func CompileSelector(s *LabelSelector) (*Selector, error) {
	var errs Errors
	compiled := compileSelector(s, "", &errs)
	if len(errs) > 0 {
		return nil, errs
	}
	return compiled, nil
}

// Matches reports whether the selector matches labels, which may be nil. It
// does not allocate and looks up each required label once.
func (s *Selector) Matches(labels map[string]string) bool {
	return s != nil && s.canMatch && allHold(s.requires, labels)
}

// allHold reports whether the labels meet every requirement.
func allHold(requires []requirement, labels map[string]string) bool {
	for i := range requires {
		value, ok := labels[requires[i].key]
		if !requires[i].matches(value, ok) {
			return false
		}
	}
	return true
}

// A requirement is a compiled Requirement. An item of MatchLabels becomes an In
// with one value.
type requirement struct {
	key      string
	operator Operator
	value    string   // the value, if there is exactly one
	values   []string // the sorted values if there are several, or nil
}

// matches reports whether r holds, given the result of looking up its key in a
// map of labels.
func (r *requirement) matches(value string, ok bool) bool {
	switch r.operator {
	case In:
		return ok && r.has(value)
	case NotIn:
		return !ok || !r.has(value)
	case Exists:
		return ok
	}
	return !ok
}

func (r *requirement) has(value string) bool {
	if r.values == nil {
		return value == r.value
	}
	if len(r.values) <= 8 {
		return slices.Contains(r.values, value)
	}
	_, ok := slices.BinarySearch(r.values, value)
	return ok
}

// negative reports whether r holds for namespaces that do not have the label.
func (r *requirement) negative() bool {
	return r.operator == NotIn || r.operator == DoesNotExist
}

// compileSelector compiles s and adds its errors to errs, under path. It never
// returns nil.
func compileSelector(s *LabelSelector, path string, errs *Errors) *Selector {
	if s == nil {
		return new(Selector)
	}
	c := &Selector{canMatch: true}
	for _, key := range slices.Sorted(maps.Keys(s.MatchLabels)) {
		at := joinPath(path, fmt.Sprintf("matchLabels[%s]", quote(key)))
		if err := checkLabelKey(key); err != nil {
			errs.add(at, err)
		}
		value := s.MatchLabels[key]
		if err := checkLabelValue(value); err != nil {
			errs.addf(at, "value %s: %w", quote(value), err)
		}
		c.requires = append(c.requires, requirement{key: key, operator: In, value: value})
	}
	for i, e := range s.MatchExpressions {
		at := joinPath(path, fmt.Sprintf("matchExpressions[%d]", i))
		c.requires = append(c.requires, compileRequirement(&e, at, errs))
	}
	return c
}

func compileRequirement(e *Requirement, path string, errs *Errors) requirement {
	if err := checkLabelKey(e.Key); err != nil {
		errs.addf(path+".key", "%s: %w", quote(e.Key), err)
	}
	switch e.Operator {
	case In, NotIn:
		if len(e.Values) == 0 {
			errs.addf(path+".values", "%s needs values: write at least one, or the operator Exists or DoesNotExist", e.Operator)
		}
	case Exists, DoesNotExist:
		if len(e.Values) > 0 {
			comparing := map[Operator]Operator{Exists: In, DoesNotExist: NotIn}[e.Operator]
			errs.addf(path+".values", "%s takes no values: write the operator %s to compare them, or remove them if the label's value does not matter", e.Operator, comparing)
		}
	default:
		names := []string{string(In), string(NotIn), string(Exists), string(DoesNotExist)}
		errs.add(path+".operator", unknownName(string(e.Operator), names))
	}
	for i, value := range e.Values {
		if err := checkLabelValue(value); err != nil {
			errs.addf(fmt.Sprintf("%s.values[%d]", path, i), "%s: %w", quote(value), err)
		}
	}
	r := requirement{key: e.Key, operator: e.Operator}
	switch values := slices.Compact(slices.Sorted(slices.Values(e.Values))); len(values) {
	case 0:
	case 1:
		r.value = values[0]
	default:
		r.values = values
	}
	return r
}

// joinPath appends a field to a path.
func joinPath(path, field string) string {
	if path == "" {
		return field
	}
	return path + "." + field
}
