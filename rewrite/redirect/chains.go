package redirect

// Working out for Lint which rules can hide which. Rule A hides a later rule B if A takes every request of B.
// Package rewrite compares the Paths. This file deals with everything else: add puts the rules that are alike
// apart from their Paths into a numbered chain, and triedBefore lists the chains that can hide a rule.
//
// Such a chain is for the same or wider hosts, and has the same conditions on the query and headers, or none.
// There is one more catch. A rule declines a host that its To cannot use, and later rules then get that host:
//
//	Host {x}.old.example  Path ^/   To https://${x}.new.example/  declines a_b.old.example
//	Host {x}.old.example  Path ^/a  To /x                         not hidden, since it gets that host
//	Host www.old.example  Path ^/a  To /x                         hidden, since it never gets such a host

import (
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/placeholder"
	"github.com/readdress/readdress/internal/text/escape"
)

// A chain identifies the rules that take the same requests, apart from what their Paths ask for.
type chain struct {
	group      *group // stands for the scheme and host
	declines   hostKinds
	conditions string // on the query and headers; see conditions.text
}

// hostKinds is a set of the kinds of host that a target may decline.
type hostKinds uint8

const (
	invalidLabels hostKinds = 1 << iota // hosts with a label such as a_b, which cannot go into a new host
	ipAddresses                         // IP addresses and the empty host, to which no label can be added
)

// chainNumbers numbers the chains of the rules so far, from 1 on.
type chainNumbers map[chain]int

// add returns the number of the chain of r. It returns 0 if r may also pass a request on for other reasons:
// an Unless matches, or a capture of the query does not fit into the target's path.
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

// triedBefore returns the numbers of the chains so far whose rules can hide r. conditions are those of r.
func (numbers chainNumbers) triedBefore(r *rule, conditions string, hosts *hostIndex) (found []int) {
	excluded := r.excludedHosts()
	visit := func(g *group) {
		for declines := range (invalidLabels | ipAddresses) + 1 { // each of the four sets
			for _, text := range slices.Compact([]string{"", conditions}) {
				number := numbers[chain{g, declines, text}]
				if number > 0 && declines&^excluded == 0 { // whatever the chain declines, r would not take either
					found = append(found, number)
				}
			}
		}
	}
	// Visit the groups for the same or wider hosts, by looking up r's key, such as *.old.example, as if it
	// were a request's host. The "*" (anyLabel) matches only another parameter. An open Host, which ends in
	// {name...}, is covered only by another open Host or by a rule without a Host.
	if r.host.isOpen() {
		hosts.visitOpen(r.Scheme, r.host.key, visit)
		visitForScheme(hosts.anyHost, r.Scheme, visit)
	} else {
		hosts.visit(r.Scheme, r.host.key, visit)
	}
	return found
}

// declines returns the kinds of host that t, which may be nil, does not accept.
func (t *target) declines() (kinds hostKinds) {
	if t != nil && slices.ContainsFunc(t.host, isLabel) { // it copies a label of the request's host
		kinds |= invalidLabels
	}
	if t != nil && t.relabels { // it adds or changes labels in front of the request's domain, as www.${host} does
		kinds |= ipAddresses
	}
	return kinds
}

// excludedHosts returns the kinds of host to which r never applies, because of its Host or its target. In the
// example, all three rules exclude ipAddresses. The first and the third also exclude invalidLabels.
func (r *rule) excludedHosts() hostKinds {
	kinds := invalidLabels | r.target.declines() // the loop removes invalidLabels if a label of the Host lets a_b in
	// A Host with only digits and parameters can match an IPv4 address, and one in brackets is IPv6.
	isName := strings.Trim(r.host.key, "0123456789."+anyLabel) != "" && r.host.key[0] != '['
	if isName {
		kinds |= ipAddresses
	}
	labels := strings.Split(r.host.key, ".")
	if r.host.isOpen() { // skip the final {name...}, since a target copies it without checking its labels
		labels = labels[:len(labels)-1]
	}
	for position, label := range labels {
		// The "*" of a parameter is no valid label, and lets a_b in, as in the second rule. But the first rule
		// declines a_b, because its target copies that label. A target calls the label firstLabel + position.
		goesIntoTarget := r.target != nil && slices.Contains(r.target.host, placeholder.Part{Group: firstLabel + position})
		if !goesIntoTarget && !escape.IsLabel(label) {
			kinds &^= invalidLabels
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
