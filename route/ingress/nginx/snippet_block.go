package nginx

// This file translates the if and location blocks of a snippet into clauses.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/snippet"
)

// A clause says what happens to some requests. It has at most one of redirect, response
// and closed. Without any, its requests are forwarded after its rules.
type clause struct {
	at rewrite.Origin
	condition
	areas    []area  // the path must be in all of them
	original bool    // they test the client's path, even after a rewrite
	body     *script // of the block that it comes from, or nil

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

// A block is a location block. Its last clause is final.
type block struct {
	area
	modifier string // "=", "^~", "~", "" or serverModifier
	clauses  []clause
}

// serverModifier marks the block that stands for a server's own clauses, which need not
// have a final one.
const serverModifier = "server"

func (b *block) refuses() bool { return slices.ContainsFunc(b.clauses, clause.refuses) }

// rank returns the place of b's kind in the order in which nginx tries locations.
func (b *block) rank() (group int, text string) {
	if b.modifier == "~" {
		return searchedGroup, ""
	}
	return map[string]int{serverModifier: serverGroup, "=": exactGroup, "^~": preferredGroup, "": prefixGroup}[b.modifier], b.text
}

// enter returns a reader for the body of d, whose problems close only that block.
func (r *snippetReader) enter(d snippet.Directive) *snippetReader {
	report := r.o.For(r.o.Source)
	report.Where = "for the requests of " + d.String() + ": "
	return &snippetReader{script: &script{origin: r.origin}, o: r.o, report: &report, at: r.at, outer: r,
		inside: d.Name, server: r.server, chained: r.chained && d.Name == "if", expanded: r.expanded}
}

// readBody translates the body of d. If that fails, one closed clause remains.
func (r *snippetReader) readBody(d snippet.Directive) {
	at := r.at
	if !r.closes {
		r.read(d.Block[1:len(d.Block)-1], d.BlockOffset+1)
	}
	if r.at, r.outer.expanded = at, r.expanded; r.closes {
		r.clauses, r.rules = []clause{{at: at, closed: true}}, nil
	}
	for i := range r.clauses {
		r.clauses[i].body = cmp.Or(r.clauses[i].body, r.script)
	}
	r.outer.moves, r.outer.structured = r.outer.moves || r.moves, true
}

// ifBlock translates an if, unless its condition is unsupported.
func (r *snippetReader) ifBlock(d snippet.Directive) bool {
	c, ok := parseComparison(d.Args)
	inner, paths, conditions := r.enter(d), everywhere, []condition{{}}
	if ok && (c.variable == "$uri" || c.variable == "$request_uri") {
		paths, ok = inner.paths(c)
	} else if ok {
		conditions, ok = r.conditions(c)
	}
	switch {
	case !ok && r.chained && c.variable == "$uri":
		r.decline(class.Guard, CodeSnippet, "%s is unsupported after a rewrite without a flag: move it before the rewrite, or add the flag last", d)
		return true
	case !ok && paths == everywhere, r.o.assigned[strings.ToLower(c.variable)]:
		return false
	case r.unreachable(d):
		return true
	case !ok:
		inner.decline(class.Guard, CodeSnippet, "the condition is unsupported, so it is taken to hold for all paths like it: test only the path, in RE2 syntax")
	}
	if inner.readBody(d); inner.rules != nil {
		inner.clauses = append(inner.clauses, clause{at: r.at, rules: inner.rules, body: inner.script})
	}
	if len(r.lines) > 0 || r.varies || inner.breaks && r.o.target != nil {
		r.report.Warn(CodeSnippetChain, r.at, "%s is tested before all rewrites, and does not skip any: make it and them exclude each other", d)
	}
	r.chained, r.varies = r.chained || inner.chained, r.varies || inner.rules != nil
	for _, c := range inner.clauses {
		c.original = inner.withQuery
		for _, c.condition = range conditions {
			if c.refuses() || !c.unsure {
				r.clauses = append(r.clauses, c.within(paths))
			}
		}
	}
	return true
}

// limitExcept closes the methods that a limit_except block restricts, unless it is malformed.
func (r *snippetReader) limitExcept(d snippet.Directive) bool {
	spared := strings.Replace(strings.ToUpper(strings.Join(d.Args, "|")), "GET", "GET|HEAD", 1)
	conditions, ok := r.conditions(comparison{variable: "$request_method", operand: "^(" + spared + ")$", negated: true, regex: true})
	if !ok || !isNameList(spared) || len(conditions) != 1 || r.ends() {
		return false
	}
	r.enter(d).decline(class.Guard, CodeSnippet, "the block is unsupported: write an if on $request_method")
	r.clauses, r.structured = append(r.clauses, clause{at: r.at, condition: conditions[0], closed: true}), true
	return true
}

// locationBlock translates a location, unless it is malformed.
func (r *snippetReader) locationBlock(d snippet.Directive) bool {
	if len(d.Args) == 0 || len(d.Args) > 2 {
		return false
	}
	modifier, path := d.Args[0], d.Args[len(d.Args)-1]
	if len(d.Args) == 1 {
		path = strings.TrimLeft(path, "=~*")
		modifier = strings.TrimSuffix(modifier, path)
	}
	inner, b := r.enter(d), &block{modifier: strings.Replace(modifier, "~*", "~", 1)}
	switch {
	case b.modifier == "~":
		var ok bool
		if b.area, ok = inner.parseArea(path, modifier == "~*"); !ok {
			inner.decline(class.Guard, CodeRegex, "the expression is unsupported, so it is taken to match all paths like it: use RE2 syntax, and escapes such as %%20")
		}
	case modifier == "" && strings.HasPrefix(path, "@"):
		r.fail(class.Extra, CodeRefused, "%s is unsupported, and matches no request by itself: implement it in the proxy", d)
		return true
	case modifier == "=":
		b.area = literalArea(route.Exact, normalize(path), false)
	case modifier == "" || modifier == "^~":
		b.area = literalArea(route.TextPrefix, normalize(path), false)
	}
	if !strings.HasPrefix(b.text, "/") {
		return false
	}
	if !r.isValid(b.area) {
		if b.kind = route.Regex; !r.isValid(b.area) { // a prefix such as "/." is no valid path
			return false
		}
	}
	inner.readBody(d)
	b.clauses = inner.completeLocation()
	r.blocks = append(r.blocks, b)
	return true
}

// completeLocation returns the clauses of a location block, with one for the requests that
// it neither answers nor rewrites. A block does not inherit proxy_pass, so nginx looks for
// a file, of which the controller has none.
func (r *snippetReader) completeLocation() []clause {
	if r.ends() {
		r.clauses[len(r.clauses)-1].rules = r.rules
		return r.clauses
	}
	status := 404
	if r.access.deniesRest {
		status = 403
	}
	if r.rules == nil && (status == 404 || len(r.access.Allow) > 0) {
		r.report.Warn(CodeNoEffect, r.at, "the block has no proxy_pass, so even the clients that it admits do not reach the Service, and get %d here: give the path an Ingress of its own", status)
	}
	return append(r.clauses, clause{at: r.at, body: r.script, rules: r.rules, response: &ingress.Response{Status: status}})
}

// demote makes a plain prefix of each ^~ block that has a longer prefix below it. nginx
// tries the expressions for the paths of that prefix, and it has to precede the block.
// A refusal keeps its place if an expression could then pass its requests on.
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
