package rewrite

// The machine, which interprets the hooks that the walk and the shortcuts in Apply cannot run.

import (
	"math"
	"strings"

	"github.com/readdress/readdress/internal/match/automata"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/internal/text/hostname"
)

// A machine runs any instruction. Apply uses one if the hook does more than
// replace prefixes and set constants, or if the path does not start with a
// slash.
type machine struct {
	hook      *hookProgram
	s         *Scratch
	budget    automata.Budget
	final     *inst  // the final instruction, once run has reached it
	base      string // the request's path, or the output of the last table or pattern
	off       int    // the rest is base[off:]
	put       string // what a prefix rule of a list has put before the rest
	authority authority
	asterisk  bool // the path is "*"
	query     queryState
	stages    int             // the number of query stages that have run
	spelled   escape.DotCount // by the patterns, lists and tables that have matched
	moved     splice          // what turns the request's path into base, if tables have made that
	tableWork int             // see maxTableWork
}

// run runs the hook on u from instruction in on. It does not change u. If in is a list that has
// been searched already, then searched has the outcome; otherwise it is nil.
func (m *machine) run(in *inst, u *URL, searched *listSearch) error {
	hook := m.hook
	endedBy := hook.endedAtStart
	if u.Path == "*" {
		in, m.asterisk, endedBy = hook.asterisk, true, hook.endedAtAsterisk
	} else if hook.touches&PathChanged != 0 && !isRooted(u.Path) {
		return ErrPath
	}
	m.query, m.budget = newQueryState(u.RawQuery), hook.budget
	if hook.needsMachine {
		m.authority = authority{u.Scheme, u.Host}
	} else {
		m.authority = hook.authority
	}
	if searched != nil {
		outcome, err := m.runFound(in, searched)
		if err != nil {
			return err
		}
		in, endedBy = &hook.code[in.next[outcome]], in.endedBy[outcome]
	}
	for in.op != codeEnd {
		outcome, err := m.step(in)
		if err != nil {
			return err
		}
		endedBy = max(endedBy, in.endedBy[outcome]) // only one rule can end the hook
		in = &hook.code[in.next[outcome]]
	}
	m.final = in
	if m.wantsRule() {
		m.s.endedBy = max(m.s.endedBy, endedBy) // a list or a table may have set it
	}
	return nil
}

// wantsRule reports whether ApplyIndex is waiting for the Last rule that matches.
func (m *machine) wantsRule() bool { return m.s != nil && m.s.wantsRule }

// noteLast tells ApplyIndex that s, a step of a list or a table, has ended the hook.
func (m *machine) noteLast(s *step) {
	if m.wantsRule() { // in a long list, reading the step is a cache miss
		m.s.endedBy = s.asLastRule()
	}
}

// step executes one instruction.
func (m *machine) step(in *inst) (outcome int, err error) {
	if m.hook.isUntrusted && in.buildsPath() && !m.hook.mayBuild(m.pathLen(in)) {
		return onMiss, ErrTooLong
	}
	switch in.op {
	case codeSegmentPrefix, codeTextPrefix, codeStrip:
		var n int
		n, outcome = in.consume(m.base[m.off:])
		m.off += n
		return outcome, nil
	case codeHostFromPath:
		segment, ok := firstSegment(m.base[m.off:], in.rest == midSegmentRest)
		if !ok {
			return onMiss, nil
		}
		name := segment
		if in.text != "" { // a text prefix left half a segment
			name = m.s.join(in.text, segment)
		}
		if !hostAllowed(name, m.hook.allowedHosts) {
			return onMiss, ErrHost
		}
		m.authority.host = name
		m.off += len(segment)
		if in.rest != midSegmentRest {
			m.off++
		}
		return onMatch, nil
	case codeSubstitute:
		if most := in.pattern.longestPath; most > 0 && m.pathLen(in) > most {
			return onMiss, nil // thousands of fixed addresses must not each copy a long path
		}
		if in.sub.usesQuery() {
			m.runStages(in.pattern.stages)
		}
		return m.substitute(in, in.sub, &draft{m.authority.host, m.path(in), m.query})
	case codeList:
		return m.runList(in)
	case codeTable:
		return m.runTable(in)
	case codeLowerPath:
		lowered, changed := lowerPath(m.path(in), m.s)
		if !changed {
			return onMiss, nil
		}
		m.rebase(lowered)
	case codeRefuseHost:
		return onMiss, ErrHost
	case codeSetHost:
		m.authority.host = in.text
	case codeSetScheme:
		m.authority.scheme = in.text
	default:
		return in.editHost(&m.authority, m.s)
	}
	return onMatch, nil
}

// buildsPath reports whether in joins a constant and the rest, because it needs the whole path.
func (in *inst) buildsPath() bool {
	needsPath := in.op == codeSubstitute || in.op == codeList || in.op == codeTable || in.op == codeLowerPath
	return needsPath && in.text != ""
}

// path returns the whole path as instruction in finds it.
func (m *machine) path(in *inst) string { return in.path(m.base[m.off:], m.s) }

func (in *inst) path(rest string, s *Scratch) string {
	if in.rest == noRest {
		return in.text
	}
	return s.concat(in.text, rest)
}

// pathLen returns len(m.path(in)) without building the path.
func (m *machine) pathLen(in *inst) int {
	if in.rest == noRest {
		return len(in.text)
	}
	return len(in.text) + len(m.base) - m.off
}

// substitute matches sub against d, the URL that instruction in finds. If it matches, the
// expanded template becomes the base.
func (m *machine) substitute(in *inst, sub *substitution, d *draft) (outcome int, err error) {
	matches, err := sub.findWithin(&m.budget, m.hook, d, m.s)
	if err != nil || len(matches) == 0 {
		return onMiss, err
	}
	if err := m.replace(in, sub, d, matches); err != nil {
		return onMiss, err
	}
	return onMatch, nil
}

// replace is the second half of substitute, for the matches that sub has found in d.
func (m *machine) replace(in *inst, sub *substitution, d *draft, matches []int) error {
	if m.hook.spellsDots {
		m.spelled = m.spelled.Plus(sub.spelled(d, matches))
	}
	if err := sub.replace(d, matches, in.pattern.lead, m.hook, m.s); err != nil {
		return err
	}
	m.authority.host, m.query = d.host, d.query
	m.rebase(d.path)
	return nil
}

// rebase makes path the base.
func (m *machine) rebase(path string) { m.base, m.off = path, 0 }

// intermediateLimit returns the length limit for a path or query that later rules may still shorten.
// It exists only to bound memory. Sums of a few such limits do not overflow.
func (hook *hookProgram) intermediateLimit() int {
	limit := min(hook.maxLength, math.MaxInt/8)
	if hook.isUntrusted {
		return limit
	}
	return max(limit, defaultMaxLength)
}

// firstSegment returns the first segment of path, if a slash follows it. If
// midSegment is set, path starts inside that segment and not at its slash.
func firstSegment(path string, midSegment bool) (segment string, ok bool) {
	if !midSegment {
		path = path[1:]
	}
	end := strings.IndexByte(path, '/')
	if end < 0 {
		return "", false
	}
	return path[:end], true
}

// hostAllowed reports whether a request may choose the host name. Compile leaves
// no IP addresses in allowed.
func hostAllowed(name string, allowed *hostname.AllowList) bool {
	if allowed != nil {
		return allowed.Contains(name)
	}
	bare, _ := hostname.Split(name)
	return hostname.Check(name) && !hostname.IsIP(bare)
}

// editHost runs an instruction that changes a part of a.host.
func (in *inst) editHost(a *authority, s *Scratch) (outcome int, err error) {
	name, port := hostname.Split(a.host)
	if name == "" && in.op == codeSetPort {
		return onMatch, nil
	}
	last := "" // the new suffix of name
	switch in.op {
	case codeSetHostname:
		name = in.text
	case codeSetPort:
		port = in.text
		if port == "80" && a.scheme == "http" || port == "443" && a.scheme == "https" {
			port = ""
		}
	case codeHostSuffix:
		rest, found := cutHostSuffix(name, in.text)
		if !found {
			return onMiss, nil
		}
		name, last = rest, in.newSuffix
	}
	if last == "" && port == "" {
		a.host = name
		return onMatch, nil
	}
	n := len(name) + len(last)
	if port != "" {
		n += 1 + len(port)
	}
	var w writer
	w.begin(s, n)
	w.write(name)
	w.write(last)
	if port != "" {
		w.write(":")
		w.write(port)
	}
	a.host = w.end()
	if in.op == codeHostSuffix && !hostname.Check(a.host) {
		return onMiss, ErrHost
	}
	return onMatch, nil
}

// cutHostSuffix removes suffix from name if it matches whole labels. A final dot
// in name is ignored.
func cutHostSuffix(name, suffix string) (rest string, found bool) {
	name = strings.TrimSuffix(name, ".")
	n := len(name) - len(suffix)
	if n < 0 || n > 0 && name[n-1] != '.' || !equalLower(name[n:], suffix) {
		return "", false
	}
	return name[:n], true
}
