package nginx

// This file defines what a snippet is translated into.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
)

// These limit a snippet, since every path repeats its directives.
const (
	maxDirectives = 100
	maxClauses    = 200
)

// A condition selects requests by anything but their path. The zero condition selects all.
type condition struct {
	when route.Conditions
	host func(name string) bool // selects among the names of the host
	// spared, if set, has the only methods that are not selected. A route cannot say
	// that, so when lists the other usual methods.
	spared []string
	unsure bool // the test is approximate, so only a refusal applies to them
}

func (c *condition) always() bool { return c.host == nil && c.when.Key() == route.Conditions{}.Key() }

// screens reports whether c may test a credential, so that even a redirect is a guard.
func (c *condition) screens() bool { return c.host == nil && len(c.when.Headers)+len(c.when.Query) > 0 }

// A clause says what happens to some requests. It has at most one of redirect, response
// and closed. Without any, its requests are forwarded after its rules.
type clause struct {
	at rewrite.Origin
	condition
	areas           []area  // the path must be in all of them
	testsClientPath bool    // they test the client's path, even after a rewrite
	body            *script // of the block that it comes from, or nil

	rules    []rewrite.Rule
	redirect *ingress.Redirect
	response *ingress.Response
	closed   bool
}

func (c clause) forwards() bool { return c.redirect == nil && c.response == nil && !c.closed }

func (c clause) refuses() bool { return c.closed || c.response.Refuses() && c.rules == nil }

// isFinal reports whether c answers all requests that get as far.
func (c clause) isFinal() bool { return !c.forwards() && c.areas == nil && c.always() }

// within returns c for only the paths of a.
func (c clause) within(a area) clause {
	if a != everywhere {
		c.areas = append([]area{a}, c.areas...)
	}
	return c
}

// closeClauses returns what remains of clauses that the controller does not run. It keeps the
// clauses that were meant to keep requests from the Service, and makes them answer 500.
func closeClauses(list []clause) (closed []clause) {
	for _, c := range list {
		if c.screens() || !c.forwards() && (c.body != nil || c.redirect == nil) {
			closed = append(closed, clause{at: c.at, condition: c.condition, areas: c.areas, closed: true})
		}
	}
	return closed
}

// A block is a location block. Its last clause is final.
type block struct {
	area
	modifier string // "=", "^~", "~", "" or serverModifier
	clauses  []clause
}

func countClauses(blocks []*block) (n int) {
	for _, b := range blocks {
		n += len(b.clauses)
	}
	return n
}

// serverModifier marks the block that stands for a server's own clauses, which need not
// have a final one.
const serverModifier = "server"

// The kinds of locations, in the order in which they are tried.
const (
	serverGroup = iota
	exactGroup
	preferredGroup // blocks with ^~
	searchedGroup  // blocks with an expression
	prefixGroup    // and the expressions of Ingresses
	defaultGroup
)

func (b *block) refuses() bool { return slices.ContainsFunc(b.clauses, clause.refuses) }

// rank returns the group in which nginx tries b, and the text whose length orders b within it.
func (b *block) rank() (group int, text string) {
	if b.modifier == "~" {
		return searchedGroup, ""
	}
	return map[string]int{serverModifier: serverGroup, "=": exactGroup, "^~": preferredGroup, "": prefixGroup}[b.modifier], b.text
}

// demote turns a ^~ block into a plain prefix block if a longer prefix lies below it, as /a/b lies
// below ^~ /a. For the requests of /a/b, nginx tries the expression blocks first, then /a/b, and
// never ^~ /a, so the block has to be ranked behind both. A block that refuses requests keeps its
// rank if an expression block could then rewrite those requests and so let them through.
func demote(blocks []*block, prefixes []string) {
	passesOn := false
	for _, b := range blocks {
		if b.modifier == "" {
			prefixes = append(prefixes, b.text)
		}
		passesOn = passesOn || b.modifier == "~" && slices.ContainsFunc(b.clauses, func(c clause) bool { return c.rules != nil })
	}
	slices.Sort(prefixes)
	for _, b := range blocks {
		if b.modifier != "^~" || passesOn && b.refuses() {
			continue
		}
		if i, _ := slices.BinarySearch(prefixes, b.text); i < len(prefixes) && strings.HasPrefix(prefixes[i], b.text) {
			b.modifier = ""
		}
	}
}

// A hostSetting is a Host for the upstream, with the variables of a path.
type hostSetting struct {
	text string
	at   rewrite.Origin
	code ingress.Code // for an invalid host
}

// A script is a snippet after translation.
type script struct {
	origin    rewrite.Origin
	redirects []*redirectLine // in order; all precede the rules
	rules     []rewrite.Rule
	host      *hostSetting // of proxy_set_header Host

	text        string      // as written
	clauses     []clause    // in order; a snippet has either these or redirects
	blocks      []*block    // of a server-snippet
	policies    policy.List // of allow and deny
	contentType string      // of default_type

	request  []ingress.HeaderOp
	withheld []ingress.HeaderOp // in place of the directives for the request that are unsupported
	hidden   []ingress.HeaderOp // of proxy_hide_header
	response []ingress.HeaderOp

	closes bool // a directive cannot be applied, and closes the paths
	tests  bool // it has a rewrite directive, whose captures replace the path's
	moves  bool // some rules run before the route is chosen
	leaves bool // a rewrite sends some requests to another location
	breaks bool // a rewrite skips the rest of the location for some requests
	adds   bool // it has an add_header, so the server's are not inherited
}

// A matcher is the expression of a directive. The zero matcher matches all paths.
type matcher struct {
	expr    *regex.Expr
	matches func(path string) bool
	literal string // what every matching path begins with
	exact   bool   // literal is the only matching path
}

// A redirectLine is a directive that redirects. If it applies to several paths
// but not to all, a location takes the first of two forms that fits it.
type redirectLine struct {
	matcher
	at     rewrite.Origin
	to     *ingress.Redirect
	branch string            // the expression of a route that gets those paths
	onURL  *ingress.Redirect // a redirect that tests the URL itself
}

// redirectsAll reports whether s redirects every request.
func (s *script) redirectsAll() bool {
	return len(s.redirects) > 0 && s.redirects[len(s.redirects)-1].expr == nil
}

// redirectOf returns the first line of s that redirects path. s may be nil.
func (s *script) redirectOf(path string) *redirectLine {
	if s == nil {
		return nil
	}
	for _, line := range s.redirects {
		if line.expr == nil || line.matches(path) {
			return line
		}
	}
	return nil
}

// area returns the paths that m matches.
func (m matcher) area() area {
	if m.expr == nil {
		return everywhere
	}
	return searchArea(m.expr, false)
}

// ends reports whether the clauses of s answer every request.
func (s *script) ends() bool { return len(s.clauses) > 0 && s.clauses[len(s.clauses)-1].isFinal() }

// withholds reports whether a block or a fixed response keeps some requests from the
// Service. s may be nil.
func (s *script) withholds() bool {
	return s != nil && (s.blocks != nil || closeClauses(s.clauses) != nil)
}

// ignore keeps only what s closes or withholds. s may be nil.
func (s *script) ignore() {
	if s == nil {
		return
	}
	*s = script{origin: s.origin, text: s.text, closes: s.closes, policies: s.policies, clauses: closeClauses(s.clauses), blocks: s.blocks}
	for _, b := range s.blocks {
		b.clauses = closeClauses(b.clauses)
	}
}

// nestBlocks makes clauses of the blocks of a configuration-snippet. nginx chooses among
// them before it runs any directive of the enclosing location.
func (s *script) nestBlocks() {
	demote(s.blocks, nil)
	slices.SortStableFunc(s.blocks, func(a, b *block) int {
		groupA, textA := a.rank()
		groupB, textB := b.rank()
		return cmp.Or(groupA-groupB, len(textB)-len(textA))
	})
	var list []clause
	for _, b := range s.blocks {
		for _, c := range b.clauses {
			list = append(list, c.within(b.area))
		}
	}
	s.clauses, s.blocks = append(list, s.clauses...), nil
}
