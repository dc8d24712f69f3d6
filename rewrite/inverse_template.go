package rewrite

// Reverse-mapping paths that went through path templates.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/escape"
)

// reversePattern returns the pattern of the paths that the template to produces,
// or nil if they lack a parameter of from.
func reversePattern(from *pathPattern, to templateParts) *pathPattern {
	p := &pathPattern{parts: slices.Clone(to), groups: from.groups, rest: from.rest}
	used := make([]bool, p.groups+1)
	for i, part := range to {
		p.parts[i].text = canonical(part.text)
		used[part.group] = true
	}
	if slices.Contains(used[1:], false) {
		return nil
	}
	return p
}

// A templateInverse is the list of changes that turned the client's path into
// the upstream's.
type templateInverse []pathChange

// A pathChange either applied a template or, if from is nil, replaced a prefix.
type pathChange struct {
	from, to          *pathPattern
	removed, inserted string // the prefixes
	before, after     string // the whole paths of this request
}

// retrace recovers the changes behind a Result by running its hooks again, which
// saves Apply from recording them for every request. It returns nil if they do
// not lead to upstreamPath.
func retrace(client URL, upstreamPath string, r Result) *templateInverse {
	t := &tracer{client: client, path: client.Path}
	for i, leg := range *r.via {
		if i == 0 {
			leg.entry = r.entry
		}
		if !t.follow(leg) {
			return nil
		}
	}
	if !t.spliceTo(upstreamPath, int(r.splice.cut)) {
		return nil
	}
	return &t.changes
}

// A tracer collects the changes that have led to path.
type tracer struct {
	client  URL
	path    string
	changes templateInverse
}

// spliceTo records that replacing the first cut bytes of t.path gave path.
func (t *tracer) spliceTo(path string, cut int) bool {
	removed, inserted, ok := splicedPrefixes(t.path, path, cut)
	if removed != "" || inserted != "" {
		t.changes = append(t.changes, pathChange{removed: removed, inserted: inserted, before: t.path, after: path})
	}
	t.path = path
	return ok
}

// follow runs one leg and records the changes up to its last matching template.
func (t *tracer) follow(leg trailLeg) bool {
	first := &leg.hook.code[leg.pc]
	cut := int(leg.entry.cut)
	if cut < 0 || cut > len(t.path) {
		return false
	}
	inserted, ok := t.insertedBefore(leg, t.path[cut:])
	if !ok {
		return false
	}
	m := machine{hook: leg.hook, s: &Scratch{lent: true}, base: inserted + t.path[cut:], authority: authority{host: t.client.Host}}
	for in := first; in.op != codeEnd; {
		rest := m.base[m.off:]
		if in != first {
			cut = m.off
		}
		outcome, err := m.step(in)
		if err != nil || in == first && outcome != onMatch {
			return false
		}
		if in.op == codeSubstitute && outcome == onMatch {
			if in.sub.to == nil || !t.spliceTo(in.text+rest, cut) {
				return false
			}
			t.changes = append(t.changes, pathChange{from: in.sub.back, to: in.sub.to, before: t.path, after: m.base})
			t.path = m.base
		}
		in = &leg.hook.code[in.next[outcome]]
	}
	return true
}

// insertedBefore returns the prefix that earlier hooks had inserted in front of rest by the time
// the hook of leg started. A Result records only the length of that prefix, so the text has to be
// reconstructed. It reports false if that is not possible.
func (t *tracer) insertedBefore(leg trailLeg, rest string) (string, bool) {
	first := &leg.hook.code[leg.pc]
	n := int(leg.entry.put) - len(first.text)
	if n <= 0 {
		return "", n == 0
	}
	p, u, putText := leg.hook.program, t.client, false
	for _, h := range Hooks() {
		if &p.hooks[h.index()] == leg.hook {
			break
		}
		r, _ := p.Apply(h, &u, nil) // an error leaves u unchanged
		putText = putText || r.splice.put > 0
	}
	if text, ok := strings.CutSuffix(u.Path, rest); ok && len(text) >= n && putText {
		return text[len(text)-n:], true
	}
	// Another program inserted it, so it is known only if it matched literal text.
	if literal := first.sub.back.parts[0].text; int(leg.entry.put) <= len(literal) {
		return literal[len(first.text):leg.entry.put], true
	}
	return "", false
}

// reversed returns the inverse of v, which maps the client's paths to the
// upstream's. It returns nil if v is nil.
func (v *templateInverse) reversed() *templateInverse {
	if v == nil {
		return nil
	}
	var out templateInverse
	for _, c := range slices.Backward(*v) {
		out = append(out, pathChange{c.to, c.from, c.inserted, c.removed, c.after, c.before})
	}
	return &out
}

// mapPath undoes the changes, and reports false if they cannot have produced path.
func (v *templateInverse) mapPath(path string) (string, bool) {
	if path = cmp.Or(path, "/"); !hasPlainSegments(path) {
		return "", false
	}
	for _, c := range slices.Backward(*v) {
		if path = c.undo(path); path == "" {
			return "", false
		}
	}
	return path, hasPlainSegments(path) // for /{id}.json, the path /...json gives id ".."
}

// undo returns a path that c turns into path, or "".
func (c *pathChange) undo(path string) string {
	switch {
	case path == c.after:
		// Several paths can have this result, so prefer the client's own. Trimming /a
		// turns both /a and /a/ into /, and /{name}.{type} splits /v1.2.json in two ways.
		return c.before
	case c.from != nil:
		if match := c.to.solve(path); match != nil && c.from.parts.size(match) <= defaultMaxLength {
			return c.from.parts.expand(path, match)
		}
		return ""
	}
	prefix, rest, _ := movePath(path, c.inserted, c.removed)
	return prefix + rest
}

// hasPlainSegments reports whether a client would leave the segments of path as
// they are. It would resolve dot-segments, and might split at a backslash.
func hasPlainSegments(path string) bool {
	one, two := escape.CountDots(path)
	return one+two == 0 && !strings.Contains(path, `\`)
}

// mapCookiePath is like mapPath. A cookie's Path also covers the paths below it,
// so it matches a template that continues with a slash and a remainder.
func (v *templateInverse) mapCookiePath(path string) (string, bool) {
	mapped, ok := v.mapPath(path)
	if !ok && !strings.HasSuffix(path, "/") {
		mapped, ok = v.mapPath(path + "/")
		mapped = cmp.Or(strings.TrimSuffix(mapped, "/"), "/")
	}
	return mapped, ok && !strings.ContainsAny(mapped, ";,")
}

// solve returns a match whose parameters make p expand to path, or nil. Unlike
// appendMatch, it allows parameters to repeat and to share a segment with other
// text. It never backtracks.
func (p *pathPattern) solve(path string) []int {
	match := slices.Repeat([]int{-1}, 2*(p.groups+1))
	at := 0
	for i, part := range p.parts {
		if part.group == 0 || match[2*part.group] >= 0 {
			n, ok := escape.CutPrefix(path[at:], canonical(part.value(path, match)), false)
			if !ok {
				return nil
			}
			at += n
			continue
		}
		end := p.parameterEnd(i, path, at)
		if end < 0 {
			return nil
		}
		match[2*part.group], match[2*part.group+1] = at, end
		at = end
	}
	if at < len(path) {
		return nil
	}
	return match
}

// parameterEnd returns the first offset at which the parameter parts[i] can end
// if it starts at path[start], or -1.
func (p *pathPattern) parameterEnd(i int, path string, start int) int {
	end, isRest := start, p.parts[i].group == p.rest
	if isRest {
		for range p.slashesInRest(path) {
			end = min(segmentEnd(path, end)+1, len(path))
		}
	}
	literal, after := "", p.parts[i+1:]
	if len(after) > 0 && after[0].group == 0 {
		literal, after = after[0].text, after[1:]
	}
	for {
		n, ok := escape.CutPrefix(path[end:], literal, false)
		if ok && (isRest || end > start) && (len(after) > 0 || end+n == len(path)) {
			return end
		}
		if end == len(path) || path[end] == '/' {
			return -1
		}
		_, width := octetAt(path, end)
		end += width
	}
}

// slashesInRest returns how many slashes the parameter p.rest must contain for p
// to expand to path.
func (p *pathPattern) slashesInRest(path string) int {
	slashes, uses := strings.Count(path, "/"), 0
	for _, part := range p.parts {
		slashes -= strings.Count(part.text, "/")
		if part.group == p.rest {
			uses++
		}
	}
	return slashes / uses
}
