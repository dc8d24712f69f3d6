package rewrite

// Apply runs the instructions of a hook in one of three ways:
//
//   - The walk (exec_prefix.go) is for hooks whose path rules only trim and add prefixes. It moves
//     an offset through the path.
//   - A shortcut (exec_shortcut.go, list_shortcut.go) is for a pattern or a list. It rewrites an
//     ordinary URL by itself, and declines one that might have to be refused or repaired.
//   - The machine (exec_machine.go) runs any instruction on any URL.
//
// The walk and the machine both stop at a final instruction. The function finish then checks the
// new URL and stores it, unless the walk has left nothing to check. A hook that only edits the query,
// or only sets a constant host or scheme, has no instructions to run. fuse.go explains the words
// base and rest.

// Apply runs the rules of hook h on u, which must have passed [Input.Clean].
// New strings come from s, or from the heap if s is nil. The result may also
// share memory with the original URL and with p.
//
// On error u is unchanged and the caller should respond with 400. The errors
// are ErrDotSegment, ErrPath, ErrHost, ErrTooLong and ErrBudget, all of which
// match [ErrRefused]. On success:
//
//   - An unchanged component keeps the same string, and the parts of a
//     component that no action touches keep their bytes.
//   - The path starts with "/" and is valid on the wire. A new leading "//" is
//     reduced to one slash, but only after the hook's last rule. A result with more
//     dot-segments than the original yields ErrDotSegment. Hidden ones, such as "..;" and
//     "..%2F", count too, unless the text of a rule that has matched spells them out. A later Clean
//     refuses those, so put such a rule last.
//   - Text added to the path or query is escaped, and the host is valid.
//   - The path "*" and its query are left alone.
//
// Apply takes time linear in the bytes that it reads and writes, and [RegexpLimits] bounds that
// of each regular expression. If s is reused, it allocates only in the rare cases that
// [Scratch] lists. It does nothing if p or u is nil, or if h is unknown or has no rules.
func (p *Program) Apply(h Hook, u *URL, s *Scratch) (Result, error) {
	if p == nil || u == nil || h.index() >= numHooks {
		return Result{}, nil
	}
	hook := &p.hooks[h.index()]
	path, in, off := u.Path, hook.start, 0
	switch {
	case hook.touches == 0:
		return Result{}, nil
	case s == nil && hook.hasPatterns:
		return p.applyWithLentScratch(h, u)
	case !isRooted(path): // such as "*"
		return hook.applyMachine(u, s, in, 0, nil)
	case hook.leadingList:
		return hook.applyList(u, s)
	case hook.shortcut != nil:
		return hook.shortcut.apply(hook, in, u, s)
	case hook.needsMachine:
		return hook.applyMachine(u, s, in, 0, nil)
	case hook.touches == QueryChanged:
		changed, err := hook.storeQuery(u, s, nil)
		return hook.resultWithoutPath(changed), err
	case hook.touches&(PathChanged|QueryChanged) == 0:
		return hook.resultWithoutPath(u.setAuthority(&hook.authority)), nil
	}

	// The walk. The commonest rewrites are so quick that each call would add a tenth to their time, so a
	// short prefix and its slash are compared here, as one word of eight bytes.
	if in.prefix.mask != 0 && len(path) >= 8 && load64(path, 0)&in.prefix.mask == in.prefix.bits {
		in, off = &hook.code[in.next[onSlash]], len(in.text)
	}
	if in.op != codeEnd {
		in, off = in.walk(hook.code, path, off)
	}
	rest := in.restOf(path, off)
	size := len(in.text) + len(rest)
	changesOnlyPath := hook.touches == PathChanged && size != len(path)
	if !changesOnlyPath || size > hook.maxLength || in.needsCheck(in.text, rest) {
		return hook.finish(u, s, in, off, nil)
	}
	u.Path = s.concat(in.text, rest)
	return hook.result(PathChanged, in.end.isRebuilt, len(path)-len(rest), len(in.text)), nil
}

func isRooted(path string) bool { return path != "" && path[0] == '/' }

// applyWithLentScratch serves a caller without a Scratch, because a pattern needs one for its match.
func (p *Program) applyWithLentScratch(h Hook, u *URL) (Result, error) {
	s := lentScratches.Get().(*Scratch)
	result, err := p.Apply(h, u, s)
	lentScratches.Put(s)
	return result, err
}

// applyMachine runs the hook from instruction in on, before which off bytes of the path have been
// consumed. searched is as for machine.run.
func (hook *hookProgram) applyMachine(u *URL, s *Scratch, in *inst, off int, searched *listSearch) (Result, error) {
	var m machine // a literal would be built aside and copied
	m.hook, m.s, m.base, m.off = hook, s, u.Path, off
	err := m.run(in, u, searched)
	if err != nil {
		return Result{}, err
	}
	return hook.finish(u, s, m.final, m.off, &m)
}

// finish checks the new URL and stores it in u, which an error leaves unchanged. The instructions have
// reached final, and consumed off bytes of the base. m is nil after the walk.
func (hook *hookProgram) finish(u *URL, s *Scratch, final *inst, off int, m *machine) (_ Result, err error) {
	text, base, to, moved := "", u.Path, &hook.authority, splice{}
	if m != nil {
		text, base, to, moved = m.put, m.base, &m.authority, m.moved
	}
	if text == "" {
		text = final.text
	}
	var changed Changes
	rest, cut := "", 0 // the new path is text + rest, and text replaces cut bytes of base
	if isTouched := off != 0 || text != "" || final.end.isRebuilt || moved != (splice{}); isTouched {
		rest = final.restOf(base, off)
		if final.needsCheck(text, rest) || moved != (splice{}) {
			text, rest, err = final.verify(text, rest, u.Path, m)
			if err != nil {
				return Result{}, err
			}
		}
		cut = len(base) - len(rest)
		if !isJoined(u.Path, text, rest) {
			if len(text)+len(rest) > hook.maxLength {
				return Result{}, ErrTooLong
			}
			changed = PathChanged
		}
	}
	if hook.touches&QueryChanged != 0 { // its length is the last thing that can fail
		ofQuery, err := hook.storeQuery(u, s, m)
		if err != nil {
			return Result{}, err
		}
		changed |= ofQuery
	}
	if changed&PathChanged != 0 {
		u.Path = s.concat(text, rest)
	}
	if hook.touches&(HostChanged|SchemeChanged) != 0 {
		changed |= u.setAuthority(to)
	}
	if moved != (splice{}) {
		moved = moved.then(splice{int32(cut), int32(len(text))})
		return hook.result(changed, final.end.isRebuilt, int(moved.cut), int(moved.put)), nil
	}
	return hook.result(changed, final.end.isRebuilt, cut, len(text)), nil
}

// isJoined reports whether path is text + rest, without joining them.
func isJoined(path, text, rest string) bool {
	return len(text)+len(rest) == len(path) && path[:len(text)] == text && path[len(text):] == rest
}

// storeQuery runs the query actions that are left, and stores their result in u unless it is too long.
func (hook *hookProgram) storeQuery(u *URL, s *Scratch, m *machine) (Changes, error) {
	query, fits := u.RawQuery, true
	if m == nil {
		query, _, fits = hook.query[0].pass.run(query, query == "", hook.maxLength, s)
	} else {
		query, fits = m.finishQuery()
	}
	if fits && query == u.RawQuery {
		return 0, nil
	}
	if !fits || len(query) > hook.maxLength {
		return 0, ErrTooLong
	}
	u.RawQuery = query
	return QueryChanged, nil
}

// An authority is a scheme and a host to set. An empty field leaves the URL's
// value unchanged.
type authority struct{ scheme, host string }

func (u *URL) setAuthority(to *authority) (changed Changes) {
	if to.host != "" && to.host != u.Host {
		u.Host = to.host
		changed = HostChanged
	}
	if to.scheme != "" && to.scheme != u.Scheme {
		u.Scheme = to.scheme
		changed |= SchemeChanged
	}
	return changed
}

// ApplyIndex is like [Program.Apply], and also returns the index of the [Last] rule that has ended the
// hook, in the slice that was compiled. A rule counts even if it has left the URL as it was. The index
// is -1 if no Last rule has matched, and on error.
//
// It lets a proxy choose a backend without matching the URL again. It allocates as Apply does, and
// hardly takes longer for a longer list. For redirects, use package redirect.
func (p *Program) ApplyIndex(h Hook, u *URL, s *Scratch) (r Result, index int, err error) {
	if u == nil || p.Touches(h) == 0 {
		return Result{}, -1, nil
	}
	if s == nil {
		s = lentScratches.Get().(*Scratch)
		defer lentScratches.Put(s)
	}
	s.wantsRule, s.endedBy = true, 0
	if hook := &p.hooks[h.index()]; hook.needsMachine {
		r, err = p.Apply(h, u, s)
	} else { // Apply would take the walk, which does not keep track of rules
		r, err = hook.applyMachine(u, s, hook.start, 0, nil)
	}
	s.wantsRule = false
	if err != nil {
		return Result{}, -1, err
	}
	return r, int(s.endedBy) - 1, nil
}

// A lastRule names the Last rule that has ended a hook. It is one more than the rule's index, so that
// the zero value is no rule.
type lastRule int32

func (s *step) asLastRule() lastRule { return lastRule(s.rule + 1) }
