package rewrite

// Shortcuts, the fast path for regular expressions and path templates. Compile calls findShortcut, and each
// request then calls shortcut.apply.
//
// On a short path, the general interpreter (the machine) and its final check of the new path would take
// longer than the match. A shortcut is the rule's replacement, compiled to a list of copies. For
// RewritePath(`^/api/(.*)\.json$`, "/v2/$1"), it writes "/v2/" and then copies path[match[2]:match[3]].
//
// A shortcut never refuses or repairs a URL. Where that might be needed, it declines: it leaves the URL
// unchanged and starts the machine. The rule above declines /api/...json, which would become "/v2/..".

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/escape"
)

// A shortcut rewrites a request by one pattern, sub, in one pass. That is a path template (sub.from) or an
// expression (sub.regex). A RewriteURL can also match the host (sub.url), and copy its labels into the path.
type shortcut struct {
	sub  *substitution
	all  bool       // sub replaces each match, as ReplacePathRegex does, and not the whole path
	lead int        // the length of a prefix that later AddPathPrefix rules add; head.literal begins with it
	via  *trail     // tells the Result how to map a response back
	pass *queryPass // the query actions, or nil

	// What to write for a match. The comments end with the values for the rule above.
	head        pathCopy // the text before the first copy, and the link to that copy: "/v2/"
	literalLen  int      // the most bytes written, apart from those copied from the path: 4
	maxCopies   int      // how many times a byte of the path can be copied: 1
	scanForDots bool     // literal text or a repeated capture could form a dot-segment; see expand: false

	maxPath     int // a longer path is declined, since it might exceed maxOutput or the budget for expressions
	maxQuery    int // a longer new query is declined
	maxOutput   int // the most bytes to reserve for a new path
	maxSearches int // 1, or if all is set, one more than the matches that may be replaced
	offsets     int // the number of offsets in one match: two for the whole, and two for each capture

	// After a miss, onMiss is the next instruction if there is one, and next is its shortcut if it has one.
	onMiss *inst
	next   *shortcut

	endedOnMatch, endedOnMiss lastRule // the Last rule that ApplyIndex reports in each case
}

// A pathCopy inserts path[match[from]:match[to]] and then literal text.
type pathCopy struct {
	from, to int
	ofHost   bool // the offsets are those of a label in the host
	literal  string
	next     *pathCopy // a loop over a list keeps fewer values in registers than one over a slice
}

// maxShortcutOutput bounds the bytes that are reserved for a new path, because reserving much more than is
// used would waste the chunks of memory that a Scratch allocates.
const maxShortcutOutput = chunkSize / 2

// maxShortcutMatches is the most matches that a shortcut replaces in one path. If there are more,
// the machine searches again from the start, so the limit bounds the wasted work.
const maxShortcutMatches = 8

// maxShortcutChain bounds the stack of a request, because each shortcut calls the next.
const maxShortcutChain = 64

// maxShortcutLabel is the longest label that a shortcut copies. A valid host has no longer one.
const maxShortcutLabel = 63

// findShortcut returns the first shortcut of a compiled hook, or nil. Either one shortcut does all that the
// hook does, and then also sets the returned scheme and host, or a chain of shortcuts runs its first rules.
func findShortcut(hook *hookProgram) (*shortcut, authority) {
	if c, to := wholeHookShortcut(hook); c != nil {
		return c, to
	}
	if slices.ContainsFunc(hook.steps, func(s step) bool { return s.touches() == QueryChanged }) {
		return nil, authority{}
	}
	return shortcutChain(hook, hook.start, maxShortcutChain), authority{}
}

// shortcutChain returns a linked list of up to most shortcuts, for instruction in and those that run after
// it fails to match, as consecutive Last rules do. The chain ends before the first instruction that
// is not a pattern, does not see the request's path unchanged, or has its output changed later.
func shortcutChain(hook *hookProgram, in *inst, most int) *shortcut {
	end := &hook.code[in.next[onMatch]]
	matchesRequest := in.op == codeSubstitute && in.text == "" // text is what other rules put before the path
	outputIsFinal := end.op == codeEnd && end.text == ""
	if most == 0 || !matchesRequest || !outputIsFinal {
		return nil
	}
	c := newShortcut(in, nil, hook.maxLength)
	if c != nil {
		c.onMiss = &hook.code[in.next[onMiss]]
		c.next = shortcutChain(hook, c.onMiss, most-1)
	}
	return c
}

// wholeHookShortcut returns the shortcut for a hook with one pattern, whose other steps only edit the query or
// set a constant scheme and host. It returns those constants too. For any other hook it returns nil.
func wholeHookShortcut(hook *hookProgram) (*shortcut, authority) {
	var to authority
	var pass *queryPass
	patterns := 0
	for i := range hook.steps {
		switch s := &hook.steps[i]; {
		case s.last && i < len(hook.steps)-1: // whether the later steps run depends on the request
			return nil, authority{}
		case s.op == OpSetHost:
			to.host = s.args[0]
		case s.op == OpSetScheme:
			to.scheme = s.args[0]
		case s.sub != nil && s.sub.url != nil && to.host != "":
			return nil, authority{} // the pattern has to see the new host
		case s.sub != nil:
			patterns++
		case s.touches() == QueryChanged && hook.hasOnePass() && !hook.patternsUseQuery:
			pass = &hook.query[0].pass
		default:
			return nil, authority{}
		}
	}
	if patterns != 1 {
		return nil, authority{}
	}
	pc := slices.IndexFunc(hook.code, func(in inst) bool { return in.op == codeSubstitute })
	c := newShortcut(&hook.code[pc], pass, hook.maxLength)
	if final := &hook.steps[len(hook.steps)-1]; c != nil && final.last && final.sub == nil {
		c.endedOnMatch, c.endedOnMiss = final.asLastRule(), final.asLastRule() // it sets a constant, so it always matches
	}
	return c, to
}

// newShortcut returns the shortcut for the pattern of in, or nil for a RewriteURL that sets the host or
// uses the query.
func newShortcut(in *inst, pass *queryPass, maxLength int) *shortcut {
	sub := in.sub
	c := &shortcut{
		sub: sub, all: sub.replacesAll(), lead: len(in.pattern.lead), pass: pass, via: cmp.Or(in.pattern.trail, irreversible),
		maxCopies: 1, maxPath: maxLength, maxQuery: maxLength, maxSearches: 1,
		endedOnMatch: in.endedBy[onMatch], endedOnMiss: in.endedBy[onMiss],
	}
	switch { // count the offsets of a match, for each kind of pattern
	case sub.url != nil && !sub.onlyReadsHost():
		return nil
	case sub.url != nil:
		c.offsets = 2 * (int(sub.url.groups) + 1)
	case sub.from != nil:
		c.offsets = 2 * (int(sub.from.groups) + 1)
	case sub.regex.literals != nil: // an expression for a few fixed paths
		c.offsets = 2 + len(sub.regex.literals[0].Captures)
	default:
		// Matching an expression has a budget, but a shortcut does not count its work. So it takes only
		// paths shorter than CoveredBytes, on which even the worst case of a search fits the budget.
		c.offsets, c.maxPath = sub.regex.Offsets(), sub.regex.CoveredBytes-1
	}
	// Turn the replacement into the list of copies.
	last := &c.head
	c.addLiteral(last, in.pattern.lead)
	if c.all {
		last = last.then(1, 0) // a pseudo-capture for the text before the match; see expand
	}
	used := make([]bool, c.offsets/2)
	for _, part := range sub.template.path {
		if part.Group == 0 { // literal text
			c.addLiteral(last, part.Text)
			continue
		}
		// A group that is used twice, or groups that may contain each other, copy the same bytes again.
		if used[part.Group] || sub.regex != nil && sub.regex.nested && last != &c.head {
			c.maxCopies, c.scanForDots = c.maxCopies+1, true
		}
		used[part.Group] = true
		last = last.then(2*part.Group, 2*part.Group+1)
		if sub.url != nil && part.Group > int(sub.from.groups) { // a parameter of the host
			last.ofHost, c.literalLen = true, c.literalLen+maxShortcutLabel
		}
	}
	// Work back from the longest output to the longest path that is sure to fit.
	c.maxOutput = min(maxLength, maxShortcutOutput)
	c.maxPath = min(c.maxPath, (c.maxOutput-c.literalLen)/c.maxCopies)
	if c.all && c.maxPath > 0 { // each match takes a search, so allow as many as fit the budget on the longest path
		c.maxSearches += min(sub.regex.CoveredBytes/(c.maxPath+1), maxShortcutMatches)
	}
	return c
}

// then adds a copy after p and returns it.
func (p *pathCopy) then(from, to int) *pathCopy {
	p.next = &pathCopy{from: from, to: to}
	return p.next
}

// addLiteral appends text to what p writes after its copy.
func (c *shortcut) addLiteral(p *pathCopy, text string) {
	p.literal += text
	one, two := escape.CountDots(text)
	c.literalLen, c.scanForDots = c.literalLen+len(text), c.scanForDots || one+two > 0
}

// apply is Apply from instruction in on, for a path that begins with a slash. To decline a request, it
// starts the machine at in. s must not be nil.
func (c *shortcut) apply(hook *hookProgram, in *inst, u *URL, s *Scratch) (r Result, err error) {
	path, query := u.Path, u.RawQuery
	if len(path) > c.maxPath {
		return hook.applyMachine(u, s, in, 0, nil)
	}
	if i := strings.IndexByte(path, '%'); i >= 0 && !escape.IsNormal(path[i:]) { // %61 would need decoding
		return hook.applyMachine(u, s, in, 0, nil)
	}
	// Match, and then build the new path and query. u stays as it is until nothing can decline any more.
	matches := s.offsets
	switch {
	case c.sub.from != nil:
		matches = c.sub.from.appendMatch(matches, path)
		if c.sub.url != nil && len(matches) > 0 {
			matches = c.sub.url.withHostMatch(matches, u.Host)
		}
	case c.sub.regex.engine != nil:
		matches = c.sub.regex.AppendStringMatches(matches, path, c.maxSearches)
	default: // an expression for a few fixed paths
		matches = c.sub.regex.appendLiteralMatch(matches, path)
	}
	s.keepOffsets(matches) // the next search reuses the memory
	ok, endedBy := true, c.endedOnMiss
	switch {
	case len(matches) > 0:
		path, query = c.expand(path, u, matches, s)
		ok, endedBy, r.via = path != "", c.endedOnMatch, c.via
	case c.next != nil:
		return c.next.apply(hook, c.onMiss, u, s)
	case c.onMiss != nil:
		s.endedBy = endedBy
		return hook.applyMachine(u, s, c.onMiss, 0, nil) // the next rule has no shortcut
	}
	if ok && c.pass != nil {
		query, _, ok = c.pass.run(query, query == "", c.maxQuery, s)
	}
	writesQuery := c.pass != nil || c.sub.template.hasQuery
	if !ok || writesQuery && len(query) > c.maxQuery {
		return hook.applyMachine(u, s, in, 0, nil)
	}
	if writesQuery && query != u.RawQuery {
		r.changed, u.RawQuery = QueryChanged, query
	}
	if path != u.Path {
		r.changed, u.Path = r.changed|PathChanged, path
	}
	if hook.touches&(HostChanged|SchemeChanged) != 0 {
		r.changed |= u.setAuthority(&hook.authority)
	}
	s.endedBy = endedBy
	return r, nil
}

// expand returns the rewritten path and query, or an empty path to decline. It overwrites matches, but not u.
//
// It must not write a new dot-segment, or a segment such as "..;" that some servers read so. A capture could
// form one with a dot at its edge, which is checked while copying. A host's label has no dots. That leaves the
// rule's own text and repeated captures, which set scanForDots. A whole "..;" in that text is allowed.
func (c *shortcut) expand(path string, u *URL, matches []int, s *Scratch) (newPath, newQuery string) {
	// First work out size. It must bound all that is appended to buf, because commit relies on buf staying
	// in the reserved bytes.
	t, query, size := &c.sub.template, u.RawQuery, c.literalLen+c.maxCopies*len(path)
	if len(matches) > c.offsets { // several matches
		n := len(matches) / c.offsets
		size += (n - 1) * c.literalLen
		// If every search has found a match, the path may have further ones.
		if n >= c.maxSearches || size > c.maxOutput || t.hasQuery {
			return "", ""
		}
	} else if t.hasQuery {
		if t.dropsQuery {
			query = ""
		}
		added := 3*int(t.query.size(matches)) + len("&") // every byte may become an escape such as %26
		if added > maxShortcutOutput || added+len(query) > c.maxQuery {
			return "", ""
		}
		size += added + len(query)
	}
	// Write the path. To copy the unmatched text before a match like a capture, the loop overwrites the end of
	// each match with the end of the previous one. For "-" in /a-b-c, matches goes from [2 3 4 5] to [2 0 4 3].
	// Read from offset 1 to offset 0, the two matches then delimit "/a" and "b".
	buf, end := append(s.reserve(size), c.head.literal...), 0
	for at := 0; at < len(matches); at += c.offsets {
		matches[at+1], end = end, matches[at+1]
		for p := c.head.next; p != nil; p = p.next {
			switch from, to := matches[at+p.from], matches[at+p.to]; {
			case p.ofHost:
				buf = appendPlainLabel(buf, u.Host[from:to])
				if buf == nil {
					return "", ""
				}
			case from < to:
				if !hasSafeEdges(path[from:to]) {
					return "", ""
				}
				buf = append(buf, path[from:to]...)
			}
			buf = append(buf, p.literal...)
		}
	}
	if c.all && end < len(path) { // the text after the last match
		if path[end] == '.' {
			return "", ""
		}
		buf = append(buf, path[end:]...)
	}
	pathEnd := len(buf) // the query follows in the same buffer
	if pathEnd <= c.lead || buf[c.lead] != '/' {
		return "", "" // the template's output needs a leading slash
	}
	if pathEnd > 1 && (buf[1] == '/' || buf[1] == '\\') {
		return "", "" // the leading slashes have to be reduced to one
	}
	if c.scanForDots && (bytes.Contains(buf, []byte("/.")) || bytes.Contains(buf, []byte("/%2"))) {
		return "", "" // a segment begins with what may be a dot
	}
	if t.hasQuery {
		buf = c.sub.appendExpansion(buf, t.query, inQuery, &draft{path: path}, matches, size)
		if len(buf) > pathEnd && query != "" {
			buf = append(buf, '&')
		}
		buf = append(buf, query...)
	}
	all := s.commit(buf)
	if t.hasQuery {
		query = all[pathEnd:]
	}
	return all[:pathEnd], query
}

// hasSafeEdges reports whether a non-empty capture neither has a dot at an edge, which could become part of
// a dot-segment, nor ends inside an escape.
func hasSafeEdges(s string) bool {
	last := len(s) - 1
	return s[0] != '.' && s[last] != '.' && s[last] != '%' && (last == 0 || s[last-1] != '%')
}

// appendPlainLabel appends a label in lower case. It returns nil if that is too long or needs escapes.
func appendPlainLabel(dst []byte, label string) []byte {
	if len(label) > maxShortcutLabel {
		return nil
	}
	for i := range len(label) {
		if !escape.IsUnreserved(label[i]) {
			return nil
		}
		dst = append(dst, lower(label[i]))
	}
	return dst
}
