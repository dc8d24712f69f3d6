package analysis

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/internal/hostname"
	"github.com/readdress/readdress/internal/query"
)

// This file keeps track of what the tests of rules have revealed about a request's host and query.

// A field is the first value of a parameter in the client's query or, if name is empty, a label
// of its host in lower case. Labels are counted from the right.
type field struct {
	name  string
	label int
}

func (f field) isLabel() bool { return f.name == "" }

// A grade says where a value may go. Each value has exactly one, and a set of them is a union.
type grade uint8

const (
	gradeAbsent  grade = 1 << iota
	gradeEmpty         // for a label: an IPv6 address, which no parameter matches either
	gradeText          // it fits only into a query
	gradeSegment       // and into a path
	gradeLabel         // and into a host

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

// A fact is what is known about one field.
type fact struct {
	grades grade
	equals string   // the decoded value, or empty if it is not known
	others []string // that it does not equal
	hint   string   // a value with which an example gets further
}

// negated returns the opposite of a test, which has either grades alone or a value that it equals.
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

// facts are never changed, so that branches can share them. Only a label whose right neighbor
// is known to be present has a fact, so the fields are independent of each other.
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

// example returns a request with the facts that is as much like r as they allow. The values that it
// has to invent differ from each other, so that it shows if two change places.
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

// exampleLabels returns the labels of a host with the facts, or nil if there are none about it.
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

// invent returns a decoded value of which f holds. It is made from a word if there is a choice.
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
