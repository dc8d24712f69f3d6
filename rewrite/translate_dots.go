package rewrite

// What a step can do to hidden dot-segments, such as "..;" and "..%2F". Apply refuses a path that gains one
// during a hook, so package analysis has to know which steps can form one. A rule may write one in its own text
// (maySpell). Or it forms one from the request: ^/@(.+) to /u/$1 turns /@..;x into /u/..;x, because the capture
// now begins a segment. And ^(.+)x to $1 turns /a%2F..x into /a%2F.., because the capture now ends one.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/escape"
)

// dotBytes are the bytes of ".", "%2e" and "%2E". They count singly, since a capture can end within %2e.
const dotBytes = ".%2eE"

// separatorBytes are the other bytes of a slash, a backslash or ";", in all their spellings.
const separatorBytes = "/;fF5cC3bB"

// dotEffect says whether s keeps the number of hidden dot-segments (KeepsDots), may lower it or write some
// from its own text (MovesDots), or may form new ones from the request (AddsDots). In doubt it returns the
// greater effect, which can cost a proof but cannot make a false one.
func (s *step) dotEffect() inspect.DotEffect {
	isTextPrefix := s.op == OpTrimPathText || s.op == OpReplacePathText
	hasHiddenDots := func(prefix string) bool { return escape.CountDots(prefix).Hidden.Any() }
	switch {
	case isTextPrefix && s.restMayCompleteDots(), s.sub != nil && !s.sub.formsNoNewDots():
		return inspect.AddsDots // as TrimPathText("/api")
	case isTextPrefix, s.op == OpSetPath, s.op == OpStripPathSegments, s.op == OpHostFromPathPrefix, s.sub != nil:
		return inspect.MovesDots // they can remove a segment
	case s.maySpell(), s.bySegment() && slices.ContainsFunc(s.match, hasHiddenDots): // it writes or trims one, as TrimPathPrefix("/..;")
		return inspect.MovesDots
	case s.bySegment(), s.op == OpAddPathPrefix, s.op == OpLowerPath, s.touches()&PathChanged == 0:
		return inspect.KeepsDots
	}
	return inspect.AddsDots
}

// anyCapture describes a capture whose first byte may be anything but a slash (Other), and may even be a dot (Dot).
// afterSlash says that the capture begins a segment of the request.
func anyCapture(afterSlash bool) regex.Group {
	return regex.Group{Dot: true, Other: true, AfterSlash: afterSlash}
}

// restMayCompleteDots reports whether what follows a text prefix can form a new hidden dot-segment.
// TrimPathText("/api") makes /..;x of /api..;x, but ReplacePathText("/api", "/v2") cannot make one.
func (s *step) restMayCompleteDots() bool {
	for _, prefix := range s.match {
		if mayCompleteDots(cmp.Or(s.with(), "/"), anyCapture(strings.HasSuffix(prefix, "/"))) {
			return true
		}
	}
	return false
}

// formsNoNewDots reports whether sub cannot form a new hidden dot-segment. It walks through the parts
// of the target, /u/ and $1, and gives up at the first part that may form one.
func (sub *substitution) formsNoNewDots() bool {
	// Most rules of a long list have no capture, and parsing takes long.
	var expr *regex.Expr
	hasCapture := slices.ContainsFunc(sub.template.path, func(p templatePart) bool { return p.Group > 0 })
	if sub.regex != nil && (hasCapture || sub.replacesAll()) {
		expr, _ = regex.Parse(sub.regex.source) // unlike the rule's argument, it has a group for $0
	}
	before := "/"  // the literal text before the current part, or "" after text of the request
	isCut := false // that text of the request may end in the middle of a segment
	if sub.replacesAll() {
		before, isCut = "", true
	}
	used := map[int]bool{}
	for _, part := range sub.template.path {
		if part.Group == 0 {
			if before == "" && mayEndDots(part.Text, isCut) {
				return false
			}
			before, isCut = part.Text, false
			continue
		}
		group := sub.describeCapture(expr, part.Group)
		// A capture that is used twice, as in /$1/$1, or lies within another can duplicate a segment.
		mayOverlap := used[part.Group] || len(used) > 0 && expr != nil && sub.regex.nested
		if isCut || mayOverlap || mayCompleteDots(before, group) { // the last test catches /u/$1
			return false
		}
		used[part.Group], before, isCut = true, "", !group.EndsSegment
	}
	keepsTail := sub.replacesAll() && !expr.EndAnchored() // the path goes on after a replaced match
	return !isCut && (!keepsTail || !mayCompleteDots(before, anyCapture(false)))
}

// describeCapture describes a capture of expr, which is nil for a template.
func (sub *substitution) describeCapture(expr *regex.Expr, group int) regex.Group {
	if expr != nil {
		return expr.Group(group)
	}
	g := anyCapture(sub.from == nil || sub.from.beginsSegment(group))
	g.EndsSegment = sub.from != nil && group <= int(sub.from.groups) && sub.from.endsSegment(group)
	return g
}

// mayEndDots reports whether a literal can help to form a hidden dot-segment, if it follows text of the request,
// as ";v" does in /$1;v, where $1 may be "..". A slash does so only if that text has been cut from its segment.
func mayEndDots(literal string, isCut bool) bool {
	if !isCut && strings.HasPrefix(literal, "/") {
		return false
	}
	afterDots := strings.TrimLeft(literal, dotBytes)
	return afterDots == "" || strings.Contains(separatorBytes, afterDots[:1])
}

// mayCompleteDots reports whether the capture g, written after the literal text before, can help to form a
// hidden dot-segment that the request did not have.
func mayCompleteDots(before string, g regex.Group) bool {
	segment := before[strings.LastIndexByte(before, '/')+1:]
	switch {
	case !g.Other: // the capture is empty, or begins with a slash
		return false
	case strings.HasSuffix(before, "/"): // as in /u/$1: the capture begins a segment, but in /@..;x it did not
		// A Repeated group, as in ^/(@|[^@]+)+, captures its last repetition, which need not follow the slash.
		return g.Dot && (!g.AfterSlash || g.Repeated)
	}
	// As in /.$1 and /a%2F$1, the segment may have only dots so far.
	return strings.Trim(segment, dotBytes) == "" || escape.HasDisputedSeparator(segment)
}
