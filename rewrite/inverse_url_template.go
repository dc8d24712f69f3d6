package rewrite

// Mapping a response's URL back after RewriteURL, which can move values between the host, path and query.
//
// The rule matches one template, its source, and writes another, its target. Take RewriteURL("/posts/{id}",
// "/index.php?p={id}"), a request for /posts/7, and the Location /index.php?p=8&a=1. urlChange.undo takes
// three steps:
//
//  1. solve finds the values with which the target gives that URL. Here id is 8.
//  2. source puts them into the source, and keeps the query pairs that neither template names: /posts/8?a=1.
//  3. redo checks that result by running the rule on it. The rule must match, and give the upstream's host.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/query"
)

// A urlChange is what RewriteURL did to one request.
type urlChange struct {
	// The rule. sub.from is the path of its source, and sub.url has the source's query and both hosts.
	// sub.template is the target, and sub.to is the target's path as a pattern that can be matched.
	sub           *substitution
	hook          *hookProgram
	before, after draft // the host, path and query around the rule: /posts/7 and /index.php?p=7
	isReversed    bool  // undo applies the rule instead, to map a Destination header towards the upstream
}

// undo returns a path and query that c turns into those given, for the same hosts as in this request. The
// path is "" if there are none. With passesOthers, a URL that fits neither template, such as /about, is kept.
func (c *urlChange) undo(path, rawQuery string, passesOthers bool) (string, string) {
	d := draft{c.before.host, path, newQueryState(rawQuery)}
	if c.isReversed {
		if !c.matches(&d) {
			return c.pass(d, passesOthers)
		}
		result, _ := c.redo(d)
		return result.path, result.query.text
	}
	// Parameters that share a segment, as in {name}.{type}, can split it in two ways. Try both.
	fitsTarget := false // the URL fits the target in the first splitting, so the rule may have written it
	for _, by := range splittings {
		values, ok := c.solve(path, rawQuery, by)
		if !ok {
			continue
		}
		fitsTarget = fitsTarget || by == leastFirst
		source := d
		source.path, source.query = c.source(values, d.query)
		// A rare case: the source /{x}%2C{y} reads /a%2Cb,c as "a" and "b,c". From the target /q?x={x}&y={y},
		// y comes back as b%2Cc, and the source would split /a%2Cb%2Cc differently. If the values are those of
		// this request, its path is the answer.
		if source.path == "" && c.hasRequestValues(values) {
			source.path = c.before.path
		}
		if _, keepsUpstream := c.redo(source); keepsUpstream {
			return source.path, source.query.text
		}
	}
	return c.pass(d, passesOthers && !fitsTarget)
}

// redo applies the rule to d. It returns the zero draft and false unless that leads to the host of this request.
func (c *urlChange) redo(d draft) (draft, bool) {
	scratch := &Scratch{lent: true} // lent makes it put each string on the heap
	match, err := c.sub.find(&d, scratch)
	if err != nil || len(match) == 0 {
		return draft{}, false
	}
	err = c.sub.replace(&d, match, "", c.hook, scratch)
	if err != nil || d.query.tooLong || !equalFoldASCII(d.host, c.after.host) {
		return draft{}, false
	}
	return d, true
}

// pass handles a URL that the rule cannot have written, such as /about. It returns the path and query of d if
// the rule would leave them alone, so that the request's other changes are still undone. Otherwise the path is
// "". Nothing passes a rule that sets the host (toHost), since only its matches reach that upstream.
func (c *urlChange) pass(d draft, mayPass bool) (path, rawQuery string) {
	if !mayPass || c.sub.url.toHost != nil || c.matches(&d) {
		return "", ""
	}
	return d.path, d.query.text
}

// bindings are the values of parameters, spelled as in a path. The key is the parameter's number, or "group".
type bindings map[int]string

// bind matches text against p, as "8" against {id}, and adds the parameters to values. from says whether text
// is a path or a query value. It reports false if there is no match, or if a parameter has another value already.
func (c *urlChange) bind(values bindings, p *pathPattern, text string, from component, by splitting) bool {
	match := p.solve(text, by)
	for _, part := range p.parts {
		if match == nil || part.Group == 0 { // Group 0 is a literal
			continue
		}
		found := part.Value(text, match)
		if from == inQuery && part.Group == int(p.rest) { // the slashes of {rest...} are escaped in a query
			found = strings.ReplaceAll(found, "%2F", "/")
		}
		// A parameter that occurs again must have the same value, apart from escapes and the case of a host.
		known, ok := values[part.Group]
		if !ok {
			values[part.Group] = found
		} else if a, b := asQuery(known), asQuery(found); a != b && !(c.inHost(part.Group) && equalFoldASCII(a, b)) {
			return false
		}
	}
	return match != nil
}

// asQuery escapes all but the unreserved bytes of a piece of a path, so that equal values are spelled alike.
func asQuery(text string) string { return string(value{text, inPath}.appendTo(nil, inQuery)) }

func (c *urlChange) inHost(group int) bool {
	return c.sub.url.host.has(group) || c.sub.url.toHost.has(group)
}

// solve returns the values with which the target has the given path and the pairs of rawQuery.
func (c *urlChange) solve(path, rawQuery string, by splitting) (bindings, bool) {
	sub, values := c.sub, bindings{}
	requestMatch := sub.appendURLMatch(sub.from.appendMatch(nil, c.before.path), &c.before) // id is 7
	// First the host and path. Parameters of a host keep this request's values. So do those of the path if it is
	// the very path that the upstream got, which might otherwise be split differently.
	isSentPath := path == c.after.path
	for group := 1; group <= int(sub.url.groups); group++ {
		if c.inHost(group) || isSentPath && sub.template.path.has(group) {
			values[group] = string(sub.valueOf(group, &c.before, requestMatch).appendTo(nil, inPath))
		}
	}
	if !isSentPath && !c.bind(values, sub.to, path, inPath, by) {
		return nil, false
	}

	// Then the query. For the target's pair p={id}, find p=8 in rawQuery, and match 8 against {id}. A target such
	// as ?tag={a}&tag={b} repeats a name, so each search continues behind the last pair of its name.
	readUpTo := map[string]int{}
	pairs := sub.template.query.splitPairs()
	for n, pair := range pairs {
		name := query.Decode(pair.key)
		unread := rawQuery[readUpTo[name]:]
		start, end, found := query.Locate(unread, name)
		readUpTo[name] += end
		for i, part := range pair.value { // escape the target's literals and, below, the value in the same way
			pair.value[i].Text = escapeQuery(query.Decode(part.Text))
		}
		if !found && slices.ContainsFunc(pairs[:n], pair.equals) { // a backend may drop a repeated pair
			continue
		}
		pattern := &pathPattern{pair.value, sub.to.groups, sub.to.rest}
		if !found || !c.bind(values, pattern, escapeQuery(query.Decode(unread[start:end])), inQuery, by) {
			return nil, false
		}
	}
	return values, true
}

// hasRequestValues reports whether the parameters of the path have the values that they had in this request.
func (c *urlChange) hasRequestValues(values bindings) bool {
	requestMatch := c.sub.from.appendMatch(nil, c.before.path)
	for group := 1; group <= int(c.sub.from.groups); group++ {
		if asQuery(values[group]) != asQuery(c.before.path[requestMatch[2*group]:requestMatch[2*group+1]]) {
			return false
		}
	}
	return true
}

// source fills in the rule's source, and adds the pairs of q that the templates do not name.
// The path is "" if the values do not fit; see pathPattern.fill.
func (c *urlChange) source(values bindings, q queryState) (path string, _ queryState) {
	var pairs []string
	for _, pair := range c.sub.url.pairs {
		if pair.required { // the source has this pair; either its constant or its parameter is empty below
			pairs = append(pairs, escapeQuery(pair.name)+"="+escapeQuery(pair.value)+asQuery(values[int(pair.group)]))
		}
	}
	text, noPairs := c.sub.appendOtherPairs([]byte(strings.Join(pairs, "&")), 0, q)
	return c.sub.from.fill(func(group int) string { return values[group] }), queryState{text: string(text), noPairs: noPairs}
}

// matches reports whether the rule matches d. An error counts as a match, so that such a URL does not pass.
func (c *urlChange) matches(d *draft) bool {
	match, err := c.sub.find(d, &Scratch{lent: true})
	return len(match) > 0 || err != nil
}
