package rewrite

// The prefix actions, on a form: what the constant decides, and the comparison
// with the rest of the base where it does not.

import "strings"

// prefix compiles the comparison with one prefix of s after the other.
func (f *fuser) prefix(s *step, p position) (pc int32, next position) {
	next = position{step: p.step + 1, form: p.form}
	if p.arg == len(s.match) {
		return noCode, next
	}
	other := position{step: p.step, arg: p.arg + 1, form: p.form} // if this one does not match
	segment := s.op == OpTrimPathPrefix || s.op == OpReplacePathPrefix
	prefix, text := s.match[p.arg], p.form.text

	n, left, ok := matchConst(text, prefix, s.fold)
	switch {
	case !ok, left != "" && p.form.rest == noRest:
		return noCode, other
	case left == "": // the constant contains the whole prefix
		after := pathForm{text[n:], p.form.rest, p.form.opaque}
		if segment && !after.onBoundary(s.slash == needsSlash) {
			return noCode, other
		}
		next.form = s.afterMatch(after)
		return noCode, next
	}

	outcome := func(t restKind) position {
		next := next
		next.form = s.afterMatch(pathForm{"", t, p.form.opaque})
		return next
	}
	in := inst{op: codeTextPrefix, rest: p.form.rest, text: left, prefix: prefixOperands{fold: s.fold}}
	to := [numOutcomes]position{onMiss: other, onEmpty: outcome(noRest), onSlash: outcome(slashRest), onMidSegment: outcome(midSegmentRest)}
	if segment {
		in.op, to[onMidSegment] = codeSegmentPrefix, other
		in.prefix.bits, in.prefix.mask = prefixBits(left, s.fold)
		if s.slash == needsSlash {
			in.prefix.needsSlash, to[onEmpty] = true, other
		}
	}
	return f.branch(in, p.step, to), p
}

// prefixBits returns what the first eight bytes of a path are, under a mask, if
// it begins with prefix and a slash. The mask is 0 if that takes more.
func prefixBits(prefix string, fold bool) (bits, mask uint64) {
	if len(prefix) > 7 || fold {
		return 0, 0
	}
	for i := range len(prefix) + 1 {
		mask |= 0xFF << (8 * i)
	}
	return load64(prefix+"/\x00\x00\x00\x00\x00\x00\x00", 0), mask
}

// onBoundary reports whether a prefix that ends before rest ends a segment.
func (f pathForm) onBoundary(needsSlash bool) bool {
	if f.text != "" {
		return f.text[0] == '/'
	}
	return f.rest == slashRest || f.rest == noRest && !needsSlash
}

// afterMatch returns the path after a prefix action whose prefix matched and
// left rest.
func (s *step) afterMatch(left pathForm) pathForm {
	with := ""
	if len(s.args) > 0 {
		with = s.args[0]
	}
	empty := left.text == "" && left.rest == noRest
	slash := left.text == "" && left.rest == slashRest || left.text != "" && left.text[0] == '/'
	switch {
	case empty:
		if with == "" {
			with = "/"
		}
	case s.slash == putSlash:
		with = "/"
	case slash:
		with = strings.TrimSuffix(with, "/")
	case with == "":
		with = "/"
	}
	left.text = with + left.text
	return left
}

// matchConst compares the constant text with a canonical prefix. ok is false
// if they differ. Else n bytes of text were taken, and left is what the prefix
// has beyond text: if it is not empty, text was taken whole.
func matchConst(text, prefix string, fold bool) (n int, left string, ok bool) {
	for n < len(text) && prefix != "" {
		unit := text[n : n+1]
		if text[n] == '%' {
			unit = text[n : n+3]
		}
		canon := canonical(unit)
		if fold && len(canon) == 1 {
			canon = strings.ToLower(canon)
		}
		if !strings.HasPrefix(prefix, canon) {
			return n, prefix, false
		}
		n += len(unit)
		prefix = prefix[len(canon):]
	}
	return n, prefix, true
}
