package analysis

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/internal/text/query"
)

// This file keeps track of what the tests of rules have revealed about a request's host and query.

// A field is a part of the client's URL that a rule can test: the first value of the query
// parameter name or, if name is empty, a label of the host in lower case. Labels are counted from
// the right, so label 0 of www.example.com is "com".
type field struct {
	name  string
	label int
}

func (f field) isLabel() bool { return f.name == "" }

// A grade classifies the value of a field by the parts of a URL into which a rule may copy it. Each
// value, as it is spelled, has exactly one grade. Grades are bits, so the type also serves as a set
// of them.
type grade uint8

const (
	gradeAbsent  grade = 1 << iota // the URL has no such field
	gradeEmpty                     // empty or, for a label, an IPv6 address: {x} in a template matches neither
	gradeText                      // fits only into a query, like "a/b"
	gradeSegment                   // also fits into a path segment, like "a_b"
	gradeLabel                     // also fits into a host label, like "ab"

	fitsPath = gradeSegment | gradeLabel
	notEmpty = gradeText | fitsPath
	present  = gradeEmpty | notEmpty
	anyGrade = gradeAbsent | present
)

// gradesOfValue returns the grades that the spellings of a decoded value can have.
func gradesOfValue(value string) grade {
	switch escaped := string(escape.AppendQuery(nil, value)); {
	case value == "":
		return gradeEmpty
	case escape.IsLabel(escaped):
		return gradeLabel
	case !escape.FitsSegment(escaped):
		return gradeText
	case strings.Contains(value, "%"): // a client may leave it unescaped
		return gradeText | gradeSegment
	}
	return gradeSegment
}

func isIPv6(name string) bool { return strings.HasPrefix(name, "[") }

func gradeOfLabel(label string) grade {
	if isIPv6(label) {
		return gradeEmpty
	}
	return gradesOfValue(label)
}

// A fact is what is known about one field, such as "q is present and is not 1". The same type
// describes a test that a rule makes.
type fact struct {
	grades grade    // the grades that the value may have
	equals string   // the decoded value, or empty if it is not known
	others []string // values that the field is known not to have
	hint   string   // a value to prefer in examples, because an allow list accepts it
}

// negated returns the fact that holds where the test f fails. f must test either for grades alone,
// or for one value.
func (f fact) negated() fact {
	if f.equals != "" {
		return fact{grades: anyGrade, others: []string{f.equals}}
	}
	return fact{grades: anyGrade &^ f.grades}
}

// and returns what follows from two facts, and whether both can hold.
func (f fact) and(g fact) (both fact, ok bool) {
	both = fact{f.grades & g.grades, cmp.Or(f.equals, g.equals), slices.Concat(f.others, g.others), cmp.Or(f.hint, g.hint)}
	return both, both.grades != 0 && (g.equals == "" || g.equals == both.equals) && !slices.Contains(both.others, both.equals)
}

// admits reports whether a field can have a value with the given grades.
func (f fact) admits(value string, grades grade) bool {
	return f.grades&grades != 0 && (f.equals == "" || f.equals == value) && !slices.Contains(f.others, value)
}

// facts has what is known about the fields of a set of requests. A map is never modified, so that
// branches can share it. A label has a fact only if the label to its right is known to be present,
// so facts about different fields cannot contradict each other.
type facts map[field]fact

func (known facts) of(f field) fact {
	if about, ok := known[f]; ok {
		return about
	}
	return fact{grades: anyGrade}
}

func (known facts) isAbsent(f field) bool { return known.of(f).grades == gradeAbsent }

// and returns the facts of both, and whether one request can have them all.
func (known facts) and(more facts) (facts, bool) {
	all := maps.Clone(more)
	if all == nil {
		return known, true
	}
	for f, about := range known {
		both, ok := about.and(more.of(f))
		if !ok {
			return nil, false
		}
		all[f] = both
	}
	return all, true
}

// factsOfHost returns what is known about the hosts that the pattern of a route matches.
func factsOfHost(pattern string) facts {
	if pattern == "" {
		return nil
	}
	known, labels := make(facts), splitLabels(pattern)
	for i, label := range labels {
		if label == "*" {
			known[field{label: i}] = fact{grades: notEmpty}
			return known
		}
		known[field{label: i}] = fact{grades: gradeOfLabel(label), equals: label}
	}
	known[field{label: len(labels)}] = fact{grades: gradeAbsent}
	return known
}

// splitLabels returns the labels of a name from right to left.
func splitLabels(name string) []string {
	if isIPv6(name) {
		return []string{name}
	}
	labels := strings.Split(name, ".")
	slices.Reverse(labels)
	return labels
}

func joinLabels(labels []string) string {
	labels = slices.Clone(labels)
	slices.Reverse(labels)
	return strings.Join(labels, ".")
}

// example returns r, changed as little as possible so that the facts hold of it. The values that it
// has to invent differ from each other, so that a replay notices if a rule swaps two of them.
func (known facts) example(r Request) Request {
	name, port := hostname.Split(r.URL.Host)
	if labels := known.exampleLabels(splitLabels(name)); labels != nil {
		r.URL.Host = strings.TrimSuffix(joinLabels(labels)+":"+port, ":")
	}
	for i, f := range slices.SortedFunc(maps.Keys(known), func(f, g field) int { return cmp.Compare(f.name, g.name) }) {
		if _, given := query.Find(r.URL.RawQuery, f.name); !f.isLabel() && !given && known[f].grades&gradeAbsent == 0 {
			r = r.withParam(f.name, known[f].invent("v"+strconv.Itoa(i)))
		}
	}
	return r
}

// exampleLabels returns the labels, from right to left, of a host of which the facts hold. It keeps
// the preferred labels where it can, and returns nil if there are no facts about the host.
func (known facts) exampleLabels(preferred []string) (labels []string) {
	if _, tested := known[field{}]; !tested {
		return nil
	}
	for i := 0; ; i++ {
		switch about := known.of(field{label: i}); {
		case i < len(preferred) && about.hint == "" && about.admits(preferred[i], gradeOfLabel(preferred[i])):
			labels = append(labels, preferred[i])
		case about.grades == gradeAbsent, about.grades&gradeAbsent != 0 && i > 0:
			return labels
		default:
			labels = append(labels, about.invent("h"+strconv.Itoa(i)))
		}
	}
}

// invent returns a decoded value of which f holds. If f leaves a choice, the value is derived from
// word.
func (f fact) invent(word string) string {
	switch {
	case f.equals != "":
		return f.equals
	case f.hint != "" && f.admits(f.hint, gradeLabel):
		return f.hint
	case f.grades&notEmpty == 0:
		return ""
	case f.grades&fitsPath == 0:
		word = "/" + word
	case f.grades&gradeLabel == 0:
		word = "_" + word
	}
	for slices.Contains(f.others, word) {
		word += "x"
	}
	return word
}
