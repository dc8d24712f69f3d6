package rewrite

// Finding out which Last rule has ended a hook.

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
