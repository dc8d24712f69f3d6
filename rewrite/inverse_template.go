package rewrite

// Undoing one change of a request's path in a path of the response. inverse_history.go lists those changes.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
)

// reversePattern prepares a rule, sub, for being undone; it runs at compile time. The rule matches sub.from,
// /items/{id}, and writes sub.template, /p/{id}.html. The result, kept as sub.to, matches what the rule writes.
//
// It returns nil if the rule drops a parameter, as /{a}/{b} to /{a} does, because the value would be lost. Two
// kinds may be dropped: a parameter of the host, because a response is mapped only to the client's host, and
// the parameter with the number optional (0 for none), which can be left empty.
func (sub *substitution) reversePattern(optional int) *pathPattern {
	t := &sub.template
	p := &pathPattern{parts: t.path, groups: sub.from.groups, rest: sub.from.rest}
	written := t.path // the parts in which a parameter counts as kept
	if u := sub.url; u != nil {
		p.groups, written = u.groups, slices.Concat(u.host, u.toHost, t.path, t.query)
	}
	kept := make([]bool, p.groups+1) // parameters, or groups, are numbered from 1; a literal has Group 0
	kept[optional] = true
	for _, part := range written {
		kept[part.Group] = true
	}
	if slices.Contains(kept[1:], false) {
		return nil
	}
	// A pattern needs its literals in canonical escaping. The parts are shared, so they are cloned first.
	if slices.ContainsFunc(t.path, func(part templatePart) bool { return canonical(part.Text) != part.Text }) {
		p.parts = slices.Clone(t.path)
		for i, part := range t.path {
			p.parts[i].Text = canonical(part.Text)
		}
	}
	return p
}

// A pathChange is what one rule has done: it is a RewriteURL, a pair of path templates, an opaque change, or else
// a replaced prefix. The first three are called page rules, because they usually concern only some pages.
type pathChange struct {
	url               *urlChange   // for a RewriteURL that concerns the host or query too
	from, to          *pathPattern // for templates: what the rule matches, and what it writes
	isOpaque          bool         // it cannot be undone, as after SetPath or most expressions
	removed, inserted string       // for a prefix
	before, after     string       // the whole paths of this request

	// passesOthers says that a path which neither template matches passes unchanged, without the check that
	// history.undo makes otherwise. That is so for RewriteURL.
	passesOthers bool
	// movesPrefix says that the templates stand for an expression such as ^/shop/(.+), which replaces a prefix
	// in all paths but one.
	movesPrefix    bool
	capturedPrefix string // the part of that prefix which stays, as api/ does in ^/(api/.+)
}

func (c *pathChange) isPageRule() bool { return c.url != nil || c.from != nil || c.isOpaque }

// hasRest reports whether c is a template for a whole tree of pages, such as /docs/{rest...}.
func (c *pathChange) hasRest() bool {
	return c.from != nil && c.from.rest > 0 || c.url != nil && c.url.sub.from.rest > 0
}

// undo returns a path and query that c turns into those given. The path is "" if there are none.
func (c *pathChange) undo(path, query string) (string, string) {
	switch {
	case c.isOpaque:
		return "", ""
	case c.url != nil:
		return c.url.undo(path, query, c.passesOthers)
	}
	return c.undoPath(path), query
}

// undoPath is undo for a prefix or a pair of path templates.
func (c *pathChange) undoPath(path string) string {
	switch {
	case path == c.after:
		// Several paths can have this result, so prefer the client's own. Trimming /a
		// turns both /a and /a/ into /, and /{name}.{type} splits /v1.2.json in two ways.
		return c.before
	case c.from != nil:
		return c.undoTemplate(path)
	}
	prefix, rest, _ := movePath(path, c.inserted, c.removed)
	return prefix + rest
}

// reversed returns the change whose undo applies c. It refuses a path that the rule does not match, unless the
// rule never changes the path. Otherwise a client could name any path of the upstream in a Destination header.
func (c pathChange) reversed() pathChange {
	if c.url != nil {
		c.url = new(*c.url)
		c.url.isReversed = true
	}
	keepsPath := c.url != nil && slices.Equal(c.url.sub.from.parts, c.url.sub.template.path)
	c.passesOthers = c.passesOthers && keepsPath
	c.from, c.to = c.to, c.from
	c.removed, c.inserted = c.inserted, c.removed
	c.before, c.after = c.after, c.before
	return c
}

// undoTemplate turns /p/8.html into /items/8: it finds the values with which c.to gives path, and puts them
// into c.from. It returns "" if that fails. The loop's second round is for parameters that share a segment:
// {name}.{type} can split a.tar.gz at its first dot (leastFirst) or at its last.
func (c *pathChange) undoTemplate(path string) string {
	fitsTarget := false // path fits c.to in the first splitting, so the rule may have written it
	for _, by := range splittings {
		match := c.to.solve(path, by)
		if match == nil {
			continue
		}
		fitsTarget = fitsTarget || by == leastFirst
		if c.from.parts.size(match) > defaultMaxLength {
			continue
		}
		source := c.from.fill(func(group int) string { return templatePart{Group: group}.Value(path, match) })
		if source != "" {
			return source
		}
	}
	if c.passesOthers && !fitsTarget && c.from.solve(path, leastFirst) == nil { // neither template matches
		return path
	}
	return ""
}

// fill returns the path that p makes of the values of its parameters. It returns "" if a request for that
// path would get other values, as one for /a.b.c does if /{name}.{type} was filled with "a" and "b.c".
func (p *pathPattern) fill(value func(group int) string) string {
	var filled strings.Builder
	for _, part := range p.parts {
		if part.Group == 0 {
			filled.WriteString(part.Text)
		} else {
			filled.WriteString(value(part.Group))
		}
	}
	path := filled.String()
	if !p.isMixed() {
		return path
	}
	match := p.appendMatch(nil, path)
	for group := 1; group <= int(p.groups); group++ {
		if len(match) == 0 || path[match[2*group]:match[2*group+1]] != value(group) {
			return ""
		}
	}
	return path
}

// hasPlainSegments reports whether path has no dot-segment and no backslash, either of which a client may resolve.
func hasPlainSegments(path string) bool {
	return !escape.CountDots(path).Plain.Any() && !strings.Contains(path, `\`)
}
