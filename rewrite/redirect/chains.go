package redirect

// Which rules can hide later ones from a request, for Lint.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/internal/placeholder"
)

// A chain has the rules that take the same requests, if their Path matches. See inspect.Pattern.
type chain struct {
	group      *group
	declines   hostKinds
	conditions string
}

// hostKinds is a set of the hosts that a target may not accept.
type hostKinds uint8

const (
	oddLabels hostKinds = 1 << iota // such as a_b
	addresses                       // IP addresses, and the empty host
)

// chainNumbers numbers the chains of the rules so far, from 1 on.
type chainNumbers map[chain]int

// add returns the number of the chain of r, or 0 if nothing is known about the requests that it takes.
func (numbers chainNumbers) add(r *rule, conditions string) int {
	if r.unless != nil || r.target != nil && r.target.movesQuery {
		return 0
	}
	c := chain{r.group, r.target.declines(), conditions}
	if numbers[c] == 0 {
		numbers[c] = len(numbers) + 1
	}
	return numbers[c]
}

// before returns the chains that are tried for every request that r could get, and whose conditions it meets.
func (numbers chainNumbers) before(r *rule, conditions string, hosts *hostIndex) (found []int) {
	never := r.neverGets()
	visit := func(g *group) {
		for declines := range (oddLabels | addresses) + 1 {
			for _, text := range slices.Compact([]string{"", conditions}) {
				number := numbers[chain{g, declines, text}]
				if number > 0 && declines&^never == 0 {
					found = append(found, number)
				}
			}
		}
	}
	// Only a parameter matches anyLabel.
	if r.host.isOpen() {
		hosts.visitOpen(r.Scheme, r.host.key, visit)
		visitForScheme(hosts.anyHost, r.Scheme, visit)
	} else {
		hosts.visit(r.Scheme, r.host.key, visit)
	}
	return found
}

// declines returns the hosts that t, which may be nil, does not accept.
func (t *target) declines() (kinds hostKinds) {
	if t != nil && slices.ContainsFunc(t.host, isLabel) {
		kinds |= oddLabels
	}
	if t != nil && t.relabels {
		kinds |= addresses
	}
	return kinds
}

// neverGets returns the hosts to which r cannot apply.
func (r *rule) neverGets() hostKinds {
	kinds := oddLabels | r.target.declines()
	isName := strings.Trim(r.host.key, "0123456789."+anyLabel) != "" && r.host.key[0] != '['
	if isName {
		kinds |= addresses
	}
	labels := strings.Split(r.host.key, ".")
	if r.host.isOpen() { // an earlier rule that matches all of its hosts has no {name} there
		labels = labels[:len(labels)-1]
	}
	for position, label := range labels {
		isChecked := r.target != nil && slices.Contains(r.target.host, placeholder.Part{Group: firstLabel + position})
		if !isChecked && !escape.IsLabel(label) {
			kinds &^= oddLabels
		}
	}
	return kinds
}

// text returns a string that only equal conditions share. It is empty if c is nil.
func (c *conditions) text() string {
	if c == nil {
		return ""
	}
	var lines []string
	for _, e := range c.query {
		lines = append(lines, fmt.Sprintf("%q", e.source))
	}
	for _, h := range c.headers {
		lines = append(lines, fmt.Sprintf("%s %t %q", h.name, h.mustMatch, h.value.source))
	}
	return strings.Join(sortedSet(lines), "\n")
}
