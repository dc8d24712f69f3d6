package rewrite

// The fast path for a hook that has one regular expression or path template, and
// otherwise only query actions and a constant scheme and host. For a short path, the
// machine and its final scan would take longer than the match.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/escape"
)

// A shortcut rewrites ordinary requests in one pass. It never rejects or repairs
// anything: where that might be needed, it leaves the request to the machine.
//
// It need not scan the new path. A dot-segment that the request did not have must
// include a dot at the edge of a capture, or come from literal text, or be copied
// twice. The first is checked while copying, and the others are known in advance.
type shortcut struct {
	sub         *substitution
	via         *trail     // for the Result
	pass        *queryPass // the query actions, or nil
	head        paddedText // the literal text before the first copy
	copies      []pathCopy
	literalLen  int  // of all literal text together
	growth      int  // how many times a byte of the path can be copied
	scanForDots bool // literal text or a repeated capture could form a dot-segment
	maxPath     int  // a path up to this length cannot exceed a limit
	maxQuery    int
	searches    int // 2 for ReplacePathRegex, to see that there is no second match
	offsets     int // the number of offsets in one match
}

// A pathCopy inserts path[match[from]:match[to]] and then literal text.
type pathCopy struct {
	from, to int
	literal  paddedText
}

// maxShortcutOutput bounds the bytes that are reserved for an expansion, because
// reserving much more than is used would waste chunks.
const maxShortcutOutput = chunkSize / 2

// findShortcut returns the shortcut for a compiled hook, or nil if it has none. It
// stores the scheme and host that go with the shortcut in hook.authority.
func findShortcut(hook *hookProgram) *shortcut {
	var to authority
	var pass *queryPass
	patterns := 0
	for i := range hook.steps {
		switch s := &hook.steps[i]; {
		case s.last && i < len(hook.steps)-1:
			return nil
		case s.op == OpSetHost:
			to.host = s.args[0]
		case s.op == OpSetScheme:
			to.scheme = s.args[0]
		case s.sub != nil:
			patterns++
		case s.touches() == QueryChanged && len(hook.query) == 1 && hook.query[0].templateStep < 0:
			pass = &hook.query[0].pass
		default:
			return nil
		}
	}
	if patterns != 1 {
		return nil
	}
	hook.authority = to
	pc := slices.IndexFunc(hook.code, func(in inst) bool { return in.op == codeSubstitute })
	return newShortcut(hook.code[pc].sub, pass, hook.maxLength)
}

func newShortcut(sub *substitution, pass *queryPass, maxLength int) *shortcut {
	c := &shortcut{sub: sub, pass: pass, via: cmp.Or(sub.trail, irreversible), growth: 1, maxPath: maxLength, maxQuery: maxLength, searches: 1}
	switch {
	case sub.from != nil:
		c.offsets = 2 * (sub.from.groups + 1)
	case sub.regex.re != nil:
		c.offsets, c.maxPath = sub.regex.re.Offsets(), sub.regex.allowance-1
	default:
		return nil // Validate has not compiled the expression
	}
	// apply appends the start and the end of the path to the offsets of the match.
	pathStart, pathEnd := c.offsets, c.offsets+1
	if sub.regex.all {
		c.searches, c.copies = 2, []pathCopy{{from: pathStart, to: 0}}
	}
	used := make([]bool, c.offsets/2)
	for _, part := range sub.template.path {
		if part.group == 0 {
			c.addLiteral(part.text)
			continue
		}
		if used[part.group] || sub.regex.nested && len(c.copies) > 0 {
			c.growth, c.scanForDots = c.growth+1, true
		}
		used[part.group] = true
		c.copies = append(c.copies, pathCopy{from: 2 * part.group, to: 2*part.group + 1})
	}
	if sub.regex.all {
		c.copies = append(c.copies, pathCopy{from: 1, to: pathEnd})
	}
	c.maxPath = min(c.maxPath, (min(maxLength, maxShortcutOutput)-c.literalLen)/c.growth)
	return c
}

func (c *shortcut) addLiteral(text string) {
	literal := paddedText{text: text}
	copy(literal.padded[:], text)
	if n := len(c.copies); n > 0 {
		c.copies[n-1].literal = literal
	} else {
		c.head = literal
	}
	one, two := escape.CountDots(text)
	c.literalLen, c.scanForDots = c.literalLen+len(text), c.scanForDots || one+two > 0
}

// apply rewrites the path and query, or leaves u unchanged and reports false.
func (c *shortcut) apply(u *URL, s *Scratch) (r Result, done bool) {
	path, sub := u.Path, c.sub
	if s == nil || path == "" || path[0] != '/' || len(path) > c.maxPath {
		return r, false
	}
	if i := strings.IndexByte(path, '%'); i >= 0 && !isNormal(path[i:]) {
		return r, false
	}
	match := s.offsets
	if sub.from != nil {
		match = sub.from.appendMatch(match, path)
	} else {
		match = sub.regex.re.AppendStringMatches(match, path, c.searches)
	}
	found := len(match)
	match = append(match, 0, len(path))
	if s.keepOffsets(match); found != c.offsets {
		if done = found == 0; done && c.pass != nil {
			r.changed, done = c.runPass(u, s)
		}
		return r, done
	}

	buf := s.reserve(c.literalLen + c.growth*len(path) + padding)
	n := c.head.copyTo(buf)
	for i := range c.copies {
		next := &c.copies[i]
		if from, to := match[next.from], match[next.to]; from < to {
			if !hasSafeEdges(path[from:to]) {
				return r, false
			}
			n += copy(buf[n:], path[from:to])
		}
		n += next.literal.copyTo(buf[n:])
	}
	out := s.commit(buf[:n])
	if out == "" || out[0] != '/' || doubleSlash(out) || c.scanForDots && mayHaveDots(out) {
		return r, false
	}

	if sub.template.hasQuery {
		query, ok := c.newQuery(u, match, s)
		if !ok {
			return r, false
		}
		if query != u.RawQuery {
			r.changed, u.RawQuery = QueryChanged, query
		}
	} else if c.pass != nil {
		if r.changed, done = c.runPass(u, s); !done {
			return r, false
		}
	}
	if out != path {
		r.changed, u.Path = r.changed|PathChanged, out
	}
	r.via = c.via
	return r, true
}

// runPass runs the query actions, or leaves u unchanged and reports false if the
// result is too long.
func (c *shortcut) runPass(u *URL, s *Scratch) (changed Changes, ok bool) {
	query, _, ok := c.pass.run(u.RawQuery, u.RawQuery == "", c.maxQuery, s)
	if ok = ok && len(query) <= c.maxQuery; ok && query != u.RawQuery {
		changed, u.RawQuery = QueryChanged, query
	}
	return changed, ok
}

// hasSafeEdges reports whether a non-empty capture neither has a dot at an edge
// nor ends inside an escape.
func hasSafeEdges(s string) bool {
	last := len(s) - 1
	return s[0] != '.' && s[last] != '.' && s[last] != '%' && (last == 0 || s[last-1] != '%')
}

// A paddedText is literal text that, if it is short, is copied with one move
// instead of a call.
type paddedText struct {
	text   string
	padded [padding]byte
}

const padding = 16

// copyTo copies the text and returns its length. It overwrites at least padding
// bytes of dst.
func (t *paddedText) copyTo(dst []byte) int {
	if len(t.text) > padding {
		return copy(dst, t.text)
	}
	*(*[padding]byte)(dst) = t.padded
	return len(t.text)
}

// newQuery returns the template's query followed by that of u. It reports false
// if the result might be too long.
func (c *shortcut) newQuery(u *URL, match []int, s *Scratch) (string, bool) {
	t, existing := &c.sub.template, u.RawQuery
	if t.dropsQuery {
		existing = ""
	}
	added := 3*int(t.query.size(match)) + len("&") // if every byte is escaped
	if added > maxShortcutOutput || added+len(existing) > c.maxQuery {
		return "", false
	}
	buf := t.query.appendQuery(s.reserve(added + len(existing))[:0], u.Path, match, added)
	if len(buf) > 0 && existing != "" {
		buf = append(buf, '&')
	}
	return s.commit(append(buf, existing...)), true
}
