package rewrite

// Fusing the actions that trim or replace a prefix.
//
// At compile time, the path is known only by its form, as fuse.go explains: a constant text that earlier
// rules have written, followed by the rest, which comes from the request. A prefix is compared with the
// constant now, and only the part that reaches beyond it needs an instruction. Each outcome of that
// instruction leads to a position, from which the following steps are compiled: the prefix has missed, or
// it has matched and is followed by nothing, by a slash, or by the middle of a segment.
//
// The tail is what follows a matched prefix. It is on a boundary if the prefix has ended with a whole segment.

import (
	"cmp"
	"strings"
)

// prefix compiles the comparison of the path with prefix number p.arg of s. The beginning of
// the prefix is compared with the constant now. If the prefix is longer than the constant, an
// instruction compares the remainder with the rest.
func (f *fuser) prefix(s *step, p position) (pc int32, next position) {
	if p.arg == len(s.match) {
		return noCode, p.missed()
	}
	other := position{step: p.step, arg: p.arg + 1, form: p.form, spelled: p.spelled} // the next prefix, for a miss
	segment := s.bySegment()
	prefix, text := s.match[p.arg], p.form.text

	n, beyond, ok := matchConst(text, prefix, s.fold)
	switch {
	case !ok:
		return noCode, f.skipRuledOut(other)
	case beyond != "" && p.form.rest == noRest:
		return noCode, other
	case beyond == "": // the constant begins with the whole prefix, so the match is decided here
		after := pathForm{text[n:], p.form.rest, p.form.isRebuilt}
		if segment && !after.onBoundary(s.slash == needsSlash) {
			return noCode, other
		}
		return noCode, f.matched(p, s.afterMatch(after))
	}

	outcome := func(t restKind) position {
		return f.matched(p, s.afterMatch(pathForm{"", t, p.form.isRebuilt}))
	}
	in := inst{op: codeTextPrefix, rest: p.form.rest, text: beyond, prefix: prefixOperands{fold: s.fold}}
	to := [numOutcomes]position{onMiss: other, onEmpty: outcome(noRest), onSlash: outcome(slashRest), onMidSegment: outcome(midSegmentRest)}
	if segment {
		in.op, to[onMidSegment] = codeSegmentPrefix, other
		in.prefix.bits, in.prefix.mask = prefixBits(beyond, s.fold)
		if s.slash == needsSlash {
			in.prefix.needsSlash, to[onEmpty] = true, other
		}
	}
	return f.branch(in, p.step, to), p
}

// skipRuledOut returns the first position from p on at which the path may matter. It passes query actions, and the
// prefixes that the constant rules out. Each new constant meets all later rules, so remembering those positions would take
// memory that grows with the square of their number.
func (f *fuser) skipRuledOut(p position) position {
	for ; p.step < len(f.steps) && f.textBytes < maxText; f.textBytes++ {
		s := &f.steps[p.step]
		_, isKnown := f.memo[p]
		maySkip := s.isPrefixAction() || s.touches()&^QueryChanged == 0
		if isKnown || s.listed || s.tabled || !maySkip {
			break
		}
		if !s.isPrefixAction() || p.arg == len(s.match) {
			p = p.missed()
		} else if _, _, agrees := matchConst(p.form.text, s.match[p.arg], s.fold); !agrees {
			p.arg++
		} else {
			break
		}
	}
	return p
}

// prefixBits returns the bits and mask of prefixOperands, or zeros if the prefix
// cannot be compared that way.
func prefixBits(prefix string, fold bool) (bits, mask uint64) {
	if len(prefix) > 7 || fold {
		return 0, 0
	}
	for i := range len(prefix) + 1 {
		mask |= 0xFF << (8 * i)
	}
	return load64(prefix+"/\x00\x00\x00\x00\x00\x00\x00", 0), mask
}

// onBoundary reports whether a prefix that f follows ends with a whole segment: f starts with
// a slash or, unless needsSlash is set, is empty.
func (f pathForm) onBoundary(needsSlash bool) bool {
	if f.text != "" {
		return f.text[0] == '/'
	}
	return f.rest == slashRest || f.rest == noRest && !needsSlash
}

// afterMatch returns the path that a prefix action produces. tail is the part of the
// path that follows the matched prefix.
func (s *step) afterMatch(tail pathForm) pathForm {
	tail.text = textBefore(tail, s.with()) + tail.text
	return tail
}

// textBefore returns the text that a prefix action with the given replacement puts before tail.
func textBefore(tail pathForm, with string) string {
	switch {
	case tail.text == "" && tail.rest == noRest:
	case tail.onBoundary(true):
		return strings.TrimSuffix(with, "/")
	}
	return cmp.Or(with, "/")
}

// matchConst compares text with a canonical prefix until one of them ends, and
// reports whether they agree. n is the number of bytes of text that matched, and
// beyond is the part of prefix that text is too short for.
func matchConst(text, prefix string, fold bool) (n int, beyond string, ok bool) {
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
