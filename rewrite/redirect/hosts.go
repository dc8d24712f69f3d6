package redirect

// Finding the rules for a scheme and a host.

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
)

// maxShapes is for one number of labels, and for all hosts that end in {name...}. A request costs a lookup for each.
const maxShapes = 64

// A shape has the hosts whose parameters are in the same positions.
type shape struct {
	isParameter []bool              // for each label; a {name...} counts as one
	onlyFirst   bool                // as in {lang}.old.example
	groups      map[string][]*group // by the literal labels, each with a dot before it
}

// appendLiterals appends the labels of name that are no parameters, as a key of s.groups.
func (s *shape) appendLiterals(dst []byte, name string) []byte {
	for _, isParameter := range s.isParameter {
		var label string
		label, name, _ = strings.Cut(name, ".")
		if !isParameter {
			dst = append(append(dst, '.'), label...)
		}
	}
	return dst
}

// find returns the groups for a name that has the right number of labels.
func (s *shape) find(name string) []*group {
	if s.onlyFirst {
		return s.groups[name[strings.IndexByte(name, '.'):]]
	}
	var room [maxName]byte
	return s.groups[string(s.appendLiterals(room[:0], name))]
}

// A group has the rules with the same scheme and host. Those without a host are not copied into
// the other groups, so a request searches several, and takes the earliest rule.
type group struct {
	index  int // in hostIndex.groups
	scheme string
	rules  []int // ascending; only the first rule of a family
	paths  expressionSet
}

// A hostIndex has the groups of a list. Each host has up to three, for the values of Scheme.
type hostIndex struct {
	groups  []*group
	anyHost []*group
	fixed   map[string][]*group // by the name
	shapes  [][]*shape          // by the number of dots
	open    []*shape            // those that end in {name...}

	isComplete bool // see complete
}

// groupOf returns the group for the conditions of a rule, which it adds if it is new.
func (x *hostIndex) groupOf(scheme string, host hostPattern) (*group, error) {
	table, key := x.fixed, host.key
	if len(host.labels) > 0 && host.key != "" {
		s, err := x.shapeOf(host)
		if err != nil {
			return nil, err
		}
		table, key = s.groups, string(s.appendLiterals(nil, host.key))
	}
	for _, g := range table[key] {
		if g.scheme == scheme {
			return g, nil
		}
	}
	g := &group{index: len(x.groups), scheme: scheme}
	x.groups, table[key] = append(x.groups, g), append(table[key], g)
	x.anyHost = x.fixed[""]
	return g, nil
}

// shapeOf returns the shape of a host with parameters, which it adds if it is new.
func (x *hostIndex) shapeOf(host hostPattern) (*shape, error) {
	dots := strings.Count(host.key, ".")
	isParameter := make([]bool, dots+1)
	for _, position := range host.labels {
		isParameter[position] = true
	}
	for len(x.shapes) <= dots {
		x.shapes = append(x.shapes, nil)
	}
	shapes, kind := &x.shapes[dots], fmt.Sprintf("of %d labels", dots+1)
	if host.isOpen() {
		shapes, kind = &x.open, "that end in {name...}"
	}
	for _, s := range *shapes {
		if slices.Equal(s.isParameter, isParameter) {
			return s, nil
		}
	}
	if len(*shapes) == maxShapes {
		return nil, fmt.Errorf("is one kind too many: hosts %s can have their parameters in %d sets of positions; divide the list", kind, maxShapes)
	}
	s := &shape{isParameter: isParameter, onlyFirst: dots > 0 && len(host.labels) == 1 && isParameter[0], groups: map[string][]*group{}}
	*shapes = append(*shapes, s)
	return s, nil
}

// visit calls f for each group whose conditions a scheme and a canonical name meet.
func (x *hostIndex) visit(scheme, name string, f func(*group)) {
	x.visitNamed(scheme, name, f)
	if len(x.open) > 0 {
		x.visitOpen(scheme, name, f)
	}
	visitForScheme(x.anyHost, scheme, f)
}

// visitOpen is visit for the hosts such as www.{domain...}.
func (x *hostIndex) visitOpen(scheme, name string, f func(*group)) {
	labels := strings.Count(name, ".") + 1
	for _, s := range x.open {
		if len(s.isParameter) <= labels && name[0] != '[' {
			visitForScheme(s.find(name), scheme, f)
		}
	}
}

// visitNamed is visit for the hosts with a fixed number of labels.
func (x *hostIndex) visitNamed(scheme, name string, f func(*group)) {
	if name == "" || len(x.groups) == len(x.anyHost) {
		return
	}
	groups, isFixed := x.fixed[name]
	visitForScheme(groups, scheme, f)
	if isFixed && x.isComplete {
		return
	}
	for _, s := range x.shapesFor(name) {
		visitForScheme(s.find(name), scheme, f)
	}
}

// shapesFor returns the shapes with as many labels as name, which is not empty.
func (x *hostIndex) shapesFor(name string) []*shape {
	dots := strings.Count(name, ".")
	if dots >= len(x.shapes) || name[0] == '[' { // an IPv6 address has no labels
		return nil
	}
	return x.shapes[dots]
}

// complete is called after the last groupOf. It gives each fixed name the groups of the shapes that fit it too, so
// that a request for it takes a single lookup. With many shapes, that would take too much memory.
func (x *hostIndex) complete() {
	x.isComplete = !slices.ContainsFunc(x.shapes, func(list []*shape) bool { return len(list) > 4 })
	for name := range x.fixed {
		if name != "" && x.isComplete {
			for _, s := range x.shapesFor(name) {
				x.fixed[name] = append(x.fixed[name], s.find(name)...)
			}
		}
	}
}

func visitForScheme(groups []*group, scheme string, f func(*group)) {
	for _, g := range groups {
		if g.scheme == "" || g.scheme == scheme {
			f(g)
		}
	}
}

// maxName is room for the name of a clean host.
const maxName = 256

// canonicalName returns the name of a request's host, spelled as a configured one is.
func canonicalName(host string, s *rewrite.Scratch) string {
	name, _ := hostname.Split(host)
	name = strings.TrimSuffix(name, ".")
	const lowerCaseBit = 0x20 // digits, dots and hyphens have it too, but not a bracket
	common := byte(lowerCaseBit)
	for i := range len(name) {
		common &= name[i]
	}
	if common != 0 {
		return name
	}
	spelled := make([]byte, 0, maxName)
	if name[0] == '[' {
		address, _ := netip.ParseAddr(strings.Trim(name, "[]")) // an invalid one equals no configured host
		return s.String(append(address.AppendTo(append(spelled, '[')), ']'))
	}
	for i := range len(name) {
		spelled = append(spelled, escape.LowerCase[name[i]])
	}
	return s.String(spelled)
}
