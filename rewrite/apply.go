package rewrite

// Apply.

// Apply runs the rules of hook h on u, which must have passed [Input.Clean].
// New strings come from s, or from the heap if s is nil. The result may also
// share memory with the original URL and with p.
//
// On error u is unchanged and the caller should respond with 400. The errors
// are ErrDotSegment, ErrPath, ErrHost, ErrTooLong and ErrBudget, all of which
// match [ErrRefused].
//
//   - An unchanged component keeps the same string, and the parts of a
//     component that no action touches keep their bytes.
//   - The path starts with "/" and is valid on the wire. A new leading "//" is
//     reduced to one slash. A result with more dot-segments than the original
//     yields ErrDotSegment. Those with a path parameter, such as "..;", count too,
//     unless the text of a rule that has matched spells them out.
//   - Text added to the path or query is escaped, and the host is valid.
//   - The path "*" and its query are left alone.
//
// The cost is linear in the bytes read and written, and nothing is allocated if s
// is reused. It does not grow with the number of query actions in a row, and hardly with
// the length of a list of [Last] rules that is indexed (see [Compile]). Other prefixes are
// compared one after the other, and each DefaultQuery, LowerPath and pattern that is not a
// prefix rewrite adds a pass over the URL. A regular expression takes time within
// Options.Regexp.Budget, and allocates only if it has thousands of captures or must
// backtrack heavily in a very long path, and once when it is first ruled out. Apply does nothing
// if p or u is nil, or if h is unknown or has no rules.
func (p *Program) Apply(h Hook, u *URL, s *Scratch) (Result, error) {
	if p == nil || u == nil || h.index() >= numHooks {
		return Result{}, nil
	}
	hook := &p.hooks[h.index()]
	if hook.touches == 0 {
		return Result{}, nil
	}

	// Apply runs the instructions of a hook in one of three ways:
	//
	//   - The walk (exec_prefix.go) is for hooks whose path rules only trim and add prefixes. It
	//     moves an offset through the path, and leaves it to phase 4 to build the new one.
	//   - A shortcut (exec_shortcut.go) is for a regular expression or a template. It rewrites an
	//     ordinary URL by itself, and declines one that might have to be refused or repaired.
	//   - The machine (exec_machine.go) runs any instruction on any URL.
	//
	// A list has one search (list_exec.go), which runs once. If the walk leads to the list, Apply
	// starts it, and the shortcut of the rule or the machine takes the outcome. Otherwise the machine does.
	//
	// The walk and the machine both stop at a final instruction and leave the new path in two
	// pieces, so they share the phases that follow. All of this is one function, so that the
	// simplest rewrites need no further call.

	// Phase 1: run the instructions. They leave their results in these variables.
	before := u.Path
	text, base, off := "", before, 0 // the new path will be text + base[off:]
	in := hook.start                 // the current instruction, and in the end the final one
	target := &hook.authority        // the new scheme and host
	var m *machine                   // nil unless the machine has run
	if hook.needsMachine || before == "" || before[0] != '/' {
		if s == nil && hook.hasPatterns {
			return p.applyWithLentScratch(h, u)
		}
		var q *listSearch // a leading list is searched first, because its commonest outcomes need no machine
		if hook.leadingList && before != "" && before[0] == '/' {
			path := before
			if in.op != codeList || in.text != "" {
				in, off = in.walk(hook.code, before, 0)
				path = in.path(before[off:], s)
			}
			q = new(listSearch)
			q.list, q.hook, q.s, q.budget = in.list, hook, s, hook.budget
			q.url.host, q.url.path, q.url.query.text, q.url.query.noPairs = u.Host, path, u.RawQuery, u.RawQuery == ""
			q.find()
			if q.leavesURL() {
				return Result{}, nil
			}
			result, written := q.writeByShortcut(u, in, off)
			if written {
				return result, nil
			}
		}
		// The shortcuts. One that handles the request has also written its path and query.
		for c := hook.shortcut; c != nil; c = c.next {
			changed, status := c.apply(u, s)
			if status == declined {
				break
			}
			if status == missed && c.onMiss != nil {
				in = c.onMiss
				continue
			}
			if hook.touches&(HostChanged|SchemeChanged) != 0 {
				changed |= u.setAuthority(target)
			}
			if status == missed {
				return Result{changed: changed}, nil
			}
			return Result{changed: changed, via: c.via}, nil
		}
		// The machine, from the first instruction that no shortcut has run.
		m = &machine{hook: hook, s: s, base: before, off: off}
		if err := m.run(in, u, q); err != nil {
			return Result{}, err
		}
		in, target = m.final, &m.authority
		text, base, off = m.put, m.base, m.off
	} else if in.op != codeEnd {
		// The walk. The commonest case, a short prefix and a slash after it, is tested by comparing
		// the first eight bytes of the path as one word, which needs no call.
		if in.prefix.mask != 0 && len(before) >= 8 && load64(before, 0)&in.prefix.mask == in.prefix.bits {
			in, off = &hook.code[in.next[onSlash]], len(in.text)
		}
		if in.op != codeEnd {
			in, off = in.walk(hook.code, before, off)
		}
	}

	// Phase 2: check the new path, which is text + path, without joining the two. Nothing has been
	// written yet, so an error leaves u unchanged.
	var changed Changes
	path, cut := "", 0 // cut is how many bytes of base the new text replaces
	if text == "" {
		text = in.text
	}
	// The path was touched if a prefix was trimmed or added, or if another action has built it anew.
	if off != 0 || text != "" || in.end.source != fromRequest {
		if in.rest != noRest {
			path = base[off:]
		}
		if in.end.check != noCheck || joinedDoubleSlash(text, path) {
			var err error
			if text, path, err = in.verify(text, path, before, m); err != nil {
				return Result{}, err
			}
		}
		cut = len(base) - len(path)
		n := len(text) + len(path)
		if n != len(before) || before[:len(text)] != text || before[len(text):] != path {
			if n > hook.maxLength {
				return Result{}, ErrTooLong
			}
			changed = PathChanged
		}
	}

	// Phase 3: rewrite the query. Its length is the last thing that can fail, so it is stored at once.
	if hook.touches&QueryChanged != 0 {
		query, ok := u.RawQuery, true
		if m == nil {
			query, _, ok = hook.query[0].pass.run(query, query == "", hook.maxLength, s)
		} else {
			query, ok = m.finishQuery()
		}
		differs := query != u.RawQuery
		if !ok || differs && len(query) > hook.maxLength {
			return Result{}, ErrTooLong
		}
		if differs {
			changed |= QueryChanged
			u.RawQuery = query
		}
	}

	// Phase 4: store the path, the scheme and the host.
	if changed&PathChanged != 0 {
		u.Path = s.concat(text, path)
	}
	if hook.touches&(HostChanged|SchemeChanged) != 0 {
		changed |= u.setAuthority(target)
	}
	return p.result(changed, in.end.source, m, cut, len(text)), nil
}

func (p *Program) applyWithLentScratch(h Hook, u *URL) (Result, error) {
	s := lentScratches.Get().(*Scratch)
	result, err := p.Apply(h, u, s)
	lentScratches.Put(s)
	return result, err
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
