package rewrite

// Mapping a response's path back after rules with path templates.
//
// There are two steps. retrace lists the changes that the rules made to the request's path, and mapTarget undoes
// them from last to first. Take the request /shop/items/7, and a response that redirects to item 8:
//
//	change                        makes of the request   undoing it gives
//	remove /shop                  /items/7               3. /shop/items/8
//	/items/{id} to /p/{id}.html   /p/7.html              2. /items/8
//	add /v2                       /v2/p/7.html           1. /p/8.html, from the Location /v2/p/8.html
//
// Apply does not keep that list, since few responses need it, so retrace runs the rules again. The Result only
// says where to start: its "leg" points to the first template that matched. The leg's "entry" is the prefix change
// before that template, which here cuts 5 bytes (/shop) and puts in none. Rules run in phases, called hooks, and
// each hook in which a template matched has a leg. Nothing is mapped unless the replay ends in the upstream's path.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/escape"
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

// A templateInverse is the list of changes that turned the client's path into the upstream's.
type templateInverse []pathChange

// A pathChange is one of three things: a RewriteURL, a pair of path templates, or a replaced prefix.
type pathChange struct {
	url               *urlChange   // for a RewriteURL that concerns the host or query too
	from, to          *pathPattern // for templates: what the rule matches, and what it writes
	removed, inserted string       // for a prefix
	before, after     string       // the whole paths of this request, unless url is set

	// passesOthers lets a path that neither template matches pass unchanged, so that the other changes
	// of the request are still undone. RewriteURL does that, and RewritePathTemplate does not.
	passesOthers bool
}

// retrace recovers the changes behind a Result with legs. It returns nil if they do not lead to upstreamPath.
//
// A request may have passed several Programs, whose Results were joined by Result.Then. A leg can run only its
// own Program again. Below, "another program" is one that ran before it.
func retrace(client URL, upstreamPath string, r Result) *templateInverse {
	t := &tracer{client: client, path: client.Path}
	for i, leg := range r.via.legs {
		if i == 0 { // the first leg is shared by all requests, so the Result holds its entry
			leg.entry = r.entry
		}
		if !t.replayLeg(leg) {
			return nil
		}
	}
	if !t.recordPrefixChange(upstreamPath, int(r.splice.cut)) { // the prefix after the last template: add /v2
		return nil
	}
	return &t.changes
}

// A tracer is the state of retrace. path starts as that of client, and changes has led from there to path.
type tracer struct {
	client  URL
	path    string
	changes templateInverse
}

// recordPrefixChange records that replacing the first cut bytes of t.path gave path, as cutting 5 from
// /shop/items/7 gives /items/7. It reports false if that is not so.
func (t *tracer) recordPrefixChange(path string, cut int) bool {
	cut -= t.dropExtraSlashes(cut)
	removed, inserted, ok := splicedPrefixes(t.path, path, cut)
	if removed != "" || inserted != "" {
		t.changes = append(t.changes, pathChange{removed: removed, inserted: inserted, before: t.path, after: path})
	}
	t.path = path
	return ok
}

// dropExtraSlashes returns 0 except in a rare case: a template such as /{rest}/index.html, with an empty rest,
// has given //index.html, and cut includes the slash that Apply then removes. Other paths do not lose that slash,
// so it is no removed prefix. The function drops such slashes from the template's output, and counts them.
func (t *tracer) dropExtraSlashes(cut int) int {
	extra := len(t.path) - len(strings.TrimLeft(t.path, "/")) - 1
	if extra <= 0 || extra > cut || len(t.changes) == 0 || doubleSlash(t.client.Path) {
		return 0
	}
	t.path = t.path[extra:]
	last := &t.changes[len(t.changes)-1]
	if last.url != nil {
		last.url.after.path = t.path
	} else {
		last.after = t.path
	}
	return extra
}

// replayLeg runs a hook from the instruction of leg to its end, and records the changes up to the last template
// that matches. It reports false if the first template does not match, or a change cannot be undone.
//
// It steps a machine, the interpreter of compiled rules, and watches three of its fields. A prefix rule that
// removes bytes only advances m.off in m.base. A template that matches replaces m.base, and sets m.rebased:
//
//	                     m.base      m.off   m.rebased   recorded
//	at the start         /items/7    0       false
//	after the template   /p/7.html   0       true        the removal of /shop, and then the template
func (t *tracer) replayLeg(leg trailLeg) bool {
	// Rebuild the path that the first template found, /items/7, and start the machine there.
	first := &leg.hook.code[leg.pc]
	cut := int(leg.entry.cut)
	if cut < 0 || cut > len(t.path) {
		return false
	}
	inserted, ok := t.insertedBefore(leg, t.path[cut:])
	if !ok {
		return false
	}
	m := t.machineAt(leg)
	m.base, m.off = inserted+t.path[cut:], 0

	for in := first; in.op != codeEnd; {
		// cut is what prefix rules have removed since the last template. For first, the Result has supplied it.
		if in != first {
			cut = m.off
		}
		var before draft // the host, path and query that in finds, if in can build a new path
		m.rebased = false
		if in.op == codeSubstitute || in.op == codeList || in.op == codeLowerPath {
			m.runStages(in.pattern.stages) // the query actions that precede it
			before = draft{m.authority.host, m.path(in), m.query}
		}
		outcome, err := m.step(in)
		firstMissed := in == first && !m.rebased
		if err != nil || firstMissed {
			return false
		}

		// The rest records a match: first what the prefix rules have done before it, and then the template itself.
		if m.rebased {
			spliced := t.recordPrefixChange(before.path, cut)
			if !spliced {
				return false
			}
		}
		switch sub := leg.hook.substitutionOf(in, m.listStep); {
		case !m.rebased || sub == nil: // no match, or LowerPath, which is replayed but not undone
		case sub.to == nil: // the rule drops a part of the URL; see reversePattern
			return false
		case sub.url != nil: // a RewriteURL with a host or query
			change := &urlChange{sub: sub, hook: leg.hook, before: before, after: draft{m.authority.host, m.base, m.query}}
			t.changes = append(t.changes, pathChange{url: change, passesOthers: true})
		default: // the usual case: sub.back is /items/{id}, and sub.to is /p/{id}.html
			// sub.back is the same as sub.from, except for an expression such as ^/api/(.+), which has no sub.from.
			isRewriteURL := sub.template.ofURL
			t.changes = append(t.changes, pathChange{from: sub.back, to: sub.to, before: t.path, after: m.base, passesOthers: isRewriteURL})
		}
		if m.rebased {
			t.path = m.base
		}
		in = &leg.hook.code[in.next[outcome]]
	}
	return true
}

// substitutionOf returns the template rule that an instruction runs, or nil. One instruction can run a whole
// list of rules, of which the first to match wins. For such a list, step says which rule is meant.
func (hook *hookProgram) substitutionOf(in *inst, step int32) *substitution {
	if in.list != nil {
		return hook.steps[step].sub
	}
	return in.sub
}

// machineAt returns a machine with the host and query that the instruction of leg found, which a RewriteURL
// may match or copy. A Result records neither, so the program of leg is run on the client's URL up to there.
func (t *tracer) machineAt(leg trailLeg) *machine {
	u, _ := t.beforeHook(leg.hook)
	m := &machine{
		hook:      leg.hook,
		budget:    leg.hook.budget,
		s:         &Scratch{lent: true},
		base:      u.Path,
		authority: authority{u.Scheme, u.Host},
		query:     newQueryState(u.RawQuery),
	}
	// Normally the loop stops at the instruction of leg. But if another program changed the URL first, this run
	// starts from a different URL than the real one. The other three conditions are for that case: the run may reach
	// the hook's end, an earlier template may match (m.rebased), or the client's URL may have no path to run on.
	for in := leg.hook.start; in != &leg.hook.code[leg.pc] && in.op != codeEnd && !m.rebased && strings.HasPrefix(u.Path, "/"); {
		if in.op == codeRefuseHost { // it has no successor
			break
		}
		// For the same reason a step can fail. Later steps may still set the host, and replayLeg checks the outcome.
		outcome, _ := m.step(in)
		in = &leg.hook.code[in.next[outcome]]
	}
	return m
}

// beforeHook returns what the earlier hooks of the same program make of the client's URL, and
// whether they insert a prefix.
func (t *tracer) beforeHook(hook *hookProgram) (u URL, insertsPrefix bool) {
	u = t.client
	for _, h := range Hooks() {
		if &hook.program.hooks[h.index()] == hook {
			break
		}
		r, _ := hook.program.Apply(h, &u, nil) // an error leaves u unchanged
		insertsPrefix = insertsPrefix || r.splice.put > 0
	}
	return u, insertsPrefix
}

// insertedBefore returns the prefix that earlier hooks had put in front of rest, the remainder of the client's
// path. Usually there is none. A Result records only a length, so it reports false if the text cannot be found.
// Suppose that an earlier hook adds /en, and the hook of leg adds /v1, so that the template finds /v1/en/items/7:
//
//	/v1/en   all that was inserted, of which only the length is known: leg.entry.put
//	/v1      first.text, which the instruction knows
//	/en      the other n bytes, which are the result
func (t *tracer) insertedBefore(leg trailLeg, rest string) (string, bool) {
	first := &leg.hook.code[leg.pc]
	n := int(leg.entry.put) - len(first.text)
	if n <= 0 {
		return "", n == 0
	}
	u, insertsPrefix := t.beforeHook(leg.hook) // if this program has inserted /en, running it again shows that
	if text, ok := strings.CutSuffix(u.Path, rest); ok && len(text) >= n && insertsPrefix {
		return text[len(text)-n:], true
	}
	// Otherwise another program has inserted /en, and cannot be run again. But the template has matched that text,
	// so a template that begins with a long enough literal, as /v1/en/items/{id} does, spells it out.
	if sub := leg.hook.substitutionOf(first, leg.entry.step); sub != nil && int(leg.entry.put) <= len(sub.back.parts[0].Text) {
		return sub.back.parts[0].Text[len(first.text):leg.entry.put], true
	}
	return "", false
}

// reversed returns changes whose undo maps the client's paths to the upstream's, as Inverse.Destination needs.
// It returns nil if v is nil. The result refuses a path that a rule does not match, unless that rule never
// changes the path. Otherwise a client could name any path of the upstream.
func (v *templateInverse) reversed() *templateInverse {
	if v == nil {
		return nil
	}
	var out templateInverse
	for _, c := range slices.Backward(*v) {
		if c.url != nil {
			c.url = new(*c.url)
			c.url.isReversed = true
		}
		keepsPath := c.url != nil && slices.Equal(c.url.sub.from.parts, c.url.sub.template.path)
		// The copy has from and to exchanged, and likewise removed and inserted, and before and after.
		out = append(out, pathChange{c.url, c.to, c.from, c.inserted, c.removed, c.after, c.before, c.passesOthers && keepsPath})
	}
	return &out
}

// asSplice returns the changes as one prefix replacement, if none has a template. That is so after LowerPath,
// which gives the Result a leg, although replayLeg records no change for it.
func (v *templateInverse) asSplice() (all splice, ok bool) {
	for _, c := range *v {
		if c.url != nil || c.from != nil {
			return splice{}, false
		}
		all = all.then(splice{int32(len(c.removed)), int32(len(c.inserted))})
	}
	return all, true
}

// mapTarget undoes the changes, and reports false if they cannot have produced path and query.
func (v *templateInverse) mapTarget(path, query string) (newPath, newQuery string, ok bool) {
	escaped := asItArrives(path) // with bytes such as a space escaped, as they are in the templates
	newPath, newQuery, ok = v.undo(escaped, query)
	if !ok || escaped == path {
		return newPath, newQuery, ok
	}
	// Clients compare a cookie's Path byte by byte, so keep the upstream's spelling if that gives the same URL.
	rawPath, rawQuery, rawFits := v.undo(path, query)
	if rawFits && asItArrives(rawPath) == newPath && rawQuery == newQuery {
		newPath = rawPath
	}
	return newPath, newQuery, true
}

// undo is mapTarget for one spelling of a path.
func (v *templateInverse) undo(path, query string) (newPath, newQuery string, ok bool) {
	path = cmp.Or(path, "/")
	if !hasPlainSegments(path) {
		return "", "", false
	}
	for _, c := range slices.Backward(*v) {
		if c.url != nil {
			path, query = c.url.undo(path, query, c.passesOthers)
		} else {
			path = c.undo(path)
		}
		if path == "" {
			return "", "", false
		}
	}
	return path, query, hasPlainSegments(path) // for /{id}.json, the path /...json gives id ".."
}

// undo returns a path that c turns into path, or "".
func (c *pathChange) undo(path string) string {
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
