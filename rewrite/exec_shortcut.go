package rewrite

// Shortcuts, the fast path for a rule with a pattern, which is a regular expression or a path template.
//
// On a short path, the general interpreter (the machine) and its final check of the new path would take longer
// than the match. So findShortcut compiles the rule's replacement to a list of copies. For each request,
// shortcut.apply matches, and expand runs that list. Take RewritePath(`^/api/(.*)\.json$`, "/v2/$1"):
//
//	path       /api/cart.json
//	match      [0 14 5 9], the offsets of the whole match and of $1
//	new path   "/v2/" + path[match[2]:match[3]], which is /v2/cart
//
// A shortcut never refuses or repairs a URL. Where that might be needed, it "declines": it leaves the URL
// unchanged and starts the machine. The rule above declines /api/...json, which would become "/v2/..".

import (
	"bytes"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
)

// A shortcut rewrites a request by one pattern, sub: a path template (sub.from) or an expression (sub.regex).
// The example needs none of the extras: all, lead, pass, and sub.url, with which a RewriteURL matches the host.
//
// If AddPathPrefix("/en") follows the example, the compiler folds it into the pattern's instruction. The shortcut
// then writes "/en/v2/" in place of "/v2/", and /en is called its lead. Only shortcutChain makes such a shortcut.
type shortcut struct {
	sub  *substitution
	all  bool       // sub replaces each match, as ReplacePathRegex does, and not the whole path
	lead int        // the length of the lead, or 0
	pass *queryPass // the query actions, or nil

	// What to write for a match. The values in parentheses are those of the example.
	head        pathCopy // the text before the first copy, and the link to that copy ("/v2/")
	literalLen  int      // the most bytes written, apart from those copied from the path (4)
	maxCopies   int      // how many times a byte of the path can be copied (1)
	scanForDots bool     // literal text or a repeated capture could form a dot-segment (false)

	maxPath     int // a longer path is declined, since it might exceed maxOutput or the budget for expressions
	maxQuery    int // a longer new query is declined
	maxOutput   int // the most bytes to reserve for a new path
	maxSearches int // 1, or if all is set, the matches that may be replaced plus a search that finds none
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

// findShortcut returns the first shortcut of a hook (the compiled rules of one phase), or nil. Either one shortcut
// does all that the hook does, including the returned scheme and host, or a chain of them runs its first rules.
func findShortcut(hook *hookProgram) (*shortcut, authority) {
	if c, to := wholeHookShortcut(hook); c != nil {
		return c, to
	}
	if slices.ContainsFunc(hook.steps, func(s step) bool { return s.touches() == QueryChanged }) {
		return nil, authority{}
	}
	return shortcutChain(hook, hook.start, maxShortcutChain), authority{}
}

// shortcutChain links up to most shortcuts: one for instruction in, and one for each that runs after a miss, as
// with consecutive Last rules. The chain ends at a rule that does not map the request's path to the final one.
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
		sub: sub, all: sub.replacesAll(), lead: len(in.pattern.lead), pass: pass,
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
		// The work on an expression has a budget, but a shortcut does not count its work. So it takes only paths
		// shorter than CoveredBytes, which is how many bytes can be searched within the budget even at worst.
		c.offsets, c.maxPath = sub.regex.Offsets(), sub.regex.CoveredBytes-1
	}
	// Turn the replacement into the list of copies.
	last := &c.head
	c.addLiteral(last, in.pattern.lead)
	if c.all {
		last = last.addCopy(1, 0) // the text before each match; 1 comes before 0 because of the swap in expand
	}
	used := make([]bool, c.offsets/2)
	for _, part := range sub.template.path {
		if part.Group == 0 { // literal text
			c.addLiteral(last, part.Text)
			continue
		}
		// The same bytes can be copied again in two cases: by $1$1, and by $1$2 if groups are nested, as in (a(b)).
		if used[part.Group] || sub.regex != nil && sub.regex.nested && last != &c.head {
			c.maxCopies, c.scanForDots = c.maxCopies+1, true
		}
		used[part.Group] = true
		last = last.addCopy(2*part.Group, 2*part.Group+1)
		if sub.url != nil && part.Group > int(sub.from.groups) { // a parameter of the host
			last.ofHost, c.literalLen = true, c.literalLen+maxShortcutLabel
		}
	}
	// Work back from the longest output to the longest path that is sure to fit.
	c.maxOutput = min(maxLength, maxShortcutOutput)
	c.maxPath = min(c.maxPath, (c.maxOutput-c.literalLen)/c.maxCopies)
	if c.all && c.maxPath > 0 { // each search may read the whole path, so the searches share CoveredBytes
		c.maxSearches += min(sub.regex.CoveredBytes/(c.maxPath+1), maxShortcutMatches)
	}
	return c
}

func (p *pathCopy) addCopy(from, to int) *pathCopy {
	p.next = &pathCopy{from: from, to: to}
	return p.next
}

func (c *shortcut) addLiteral(p *pathCopy, text string) {
	p.literal += text
	c.literalLen += len(text)
	c.scanForDots = c.scanForDots || escape.CountDots(text).Any()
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
		ok, endedBy = path != "", c.endedOnMatch
		r.hook, r.splice = hook, rebuilt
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
	if r.hook == nil {
		return hook.resultWithoutPath(r.changed), nil
	}
	return r, nil
}

// expand returns the rewritten path and query, or an empty path to decline. It overwrites matches, but not u.
//
// It must not write a new dot-segment, plain or hidden. The dots could come from the edge of a capture, which
// step 2 checks, or from the rule's text or a repeated capture, which step 3 checks. A host's label has no dots.
func (c *shortcut) expand(path string, u *URL, matches []int, s *Scratch) (newPath, newQuery string) {
	// 1. Work out size. It must bound all that is appended to buf, because commit relies on buf staying in place.
	t, query, size := &c.sub.template, u.RawQuery, c.literalLen+c.maxCopies*len(path)
	if len(matches) > c.offsets { // several matches, which needs c.all
		n := len(matches) / c.offsets
		size += (n - 1) * c.literalLen
		// If every search has found a match, the path may have further ones.
		if n >= c.maxSearches || size > c.maxOutput || t.hasQuery {
			return "", ""
		}
	} else if t.hasQuery { // a replacement such as /v2?name=$1
		if t.dropsQuery {
			query = ""
		}
		added := 3*int(t.query.size(matches)) + len("&") // every byte may become an escape such as %26
		if added > maxShortcutOutput || added+len(query) > c.maxQuery || c.sub.regex != nil && escape.AnyInside(path, matches) {
			return "", ""
		}
		size += added + len(query)
	}
	// 2. Write the path. The example has one match and one copy. The swap in the outer loop matters only for c.all,
	// which also copies the text before each match: offset 1 becomes the end of the previous match, where that text
	// begins. For "-" in /a-b-c, the matches [2 3] and [4 5] become [2 0] and [4 3], which give "/a" and "b".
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
				if !hasSafeEdges(path[from:to]) || followsPercent(path, from) {
					return "", ""
				}
				buf = append(buf, path[from:to]...)
			}
			buf = append(buf, p.literal...)
		}
	}
	if c.all && end < len(path) { // the text after the last match
		if path[end] == '.' || followsPercent(path, end) {
			return "", ""
		}
		buf = append(buf, path[end:]...)
	}
	// 3. Decline a path that the machine would have to check or repair, and then add the query.
	pathEnd := len(buf) // the query follows in the same buffer
	if pathEnd <= c.lead || buf[c.lead] != '/' {
		return "", "" // the replacement does not begin with a slash
	}
	if pathEnd > 1 && (buf[1] == '/' || buf[1] == '\\') {
		return "", "" // the leading slashes have to be reduced to one
	}
	if c.scanForDots && mayHaveDotSegment(buf) && escape.CountDots(buf).Any() {
		return "", "" // the machine finds out whether the segment is new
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

// mayHaveDotSegment reports whether a path has a dot behind a slash, or what could be another spelling of that.
// It is quicker than counting, which a replacement such as /$1.$2 would need for each request.
func mayHaveDotSegment(path []byte) bool {
	return bytes.Contains(path, []byte("/.")) || bytes.IndexByte(path, '%') >= 0 || bytes.IndexByte(path, '\\') >= 0
}

// followsPercent reports whether offset i of a path with valid escapes is inside one of them.
func followsPercent(path string, i int) bool { return i > 1 && (path[i-1] == '%' || path[i-2] == '%') }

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
