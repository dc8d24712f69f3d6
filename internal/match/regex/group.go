package regex

// What groups capture, and what that can do to a rewritten path.

import (
	"regexp/syntax"
	"slices"
)

// First says what a match can begin with.
type First struct {
	Slash bool
	Dot   bool
	Other bool // any character but a slash, so a dot too
	Empty bool // the match can be empty
}

// First returns what the matches of e can begin with.
func (e *Expr) First() First { return first(e.tree) }

func first(re *syntax.Regexp) First {
	switch re.Op {
	case syntax.OpLiteral:
		return First{Slash: re.Rune[0] == '/', Dot: re.Rune[0] == '.', Other: re.Rune[0] != '/'}
	case syntax.OpCharClass:
		other := slices.ContainsFunc(re.Rune, func(r rune) bool { return r != '/' })
		return First{Slash: inClass(re.Rune, '/'), Dot: inClass(re.Rune, '.'), Other: other}
	case syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		return First{Slash: true, Dot: true, Other: true}
	}
	all := First{Empty: re.Op != syntax.OpAlternate}
	for _, sub := range re.Sub {
		f := first(sub)
		all.Slash, all.Dot, all.Other = all.Slash || f.Slash, all.Dot || f.Dot, all.Other || f.Other
		if re.Op == syntax.OpAlternate {
			all.Empty = all.Empty || f.Empty
		} else if !f.Empty {
			all.Empty = !mayFailOnEmpty(re)
			break
		}
	}
	return all
}

// A Group describes a capturing group.
type Group struct {
	First                     // of the capture, which is also empty if a match skips the group
	Literal            string // the text that it captures in every match; "" if that varies
	Any                bool   // it is (.*), outside all other groups
	Leading            bool   // every match begins with it
	AfterSlash         bool   // it follows a slash or the end of the path, as after (/|$)
	AfterOptionalSlash bool   // it follows /?
	Repeated           bool   // it is inside *, + or {n}, where the last three hold only for the first repetition
	EndsSegment        bool   // a slash or the end of the path follows it in every match
}

// DotSegment reports whether the capture can begin with a dot in the middle of a
// segment. Put after a slash, it then makes a dot-segment that the request did
// not have: /api(.*) and /$1 turn /api../x into /../x.
func (g Group) DotSegment() bool { return g.Dot && !g.AfterSlash && !g.Leading }

// DoubleSlash reports whether the capture, put after a slash, can make a doubled
// slash that the request did not have.
func (g Group) DoubleSlash() bool { return g.Slash && !g.AfterSlash && !g.AfterOptionalSlash }

// Group describes group n. One that e does not have captures the empty text.
func (e *Expr) Group(n int) Group {
	if n < 1 || n > e.Groups() {
		return Group{Empty: true}
	}
	var before, after *syntax.Regexp
	var optional, repeated, afterSlash bool
	re := e.tree
	for re.Op != syntax.OpCapture || re.Cap != n {
		// Groups are numbered from left to right.
		i := slices.IndexFunc(re.Sub, func(sub *syntax.Regexp) bool { return sub.MaxCap() >= n })
		if re.Op == syntax.OpConcat && i > 0 && re.Sub[i-1].Op != syntax.OpBeginText {
			before = re.Sub[i-1]
			afterSlash = endsWithSlash(afterSlash, re.Sub[:i]...)
		}
		if re.Op == syntax.OpConcat && i+1 < len(re.Sub) {
			after = re.Sub[i+1]
		}
		optional = optional || re.Op != syntax.OpConcat && re.Op != syntax.OpCapture
		repeated = repeated || re.Op == syntax.OpStar || re.Op == syntax.OpPlus || re.Op == syntax.OpRepeat
		re = re.Sub[i]
	}
	g := Group{First: first(re), Any: isAny(re) && slices.Contains(e.parts, re), Repeated: repeated, Leading: before == nil && !optional}
	g.Empty = g.Empty || optional
	g.EndsSegment = !repeated && (after == nil && takesRest(re) || after != nil && beginsAtSlash(after))
	if text, all := literalPrefix(re.Sub, false); all && !optional {
		g.Literal = text
	}
	if before != nil {
		g.AfterSlash, g.AfterOptionalSlash = afterSlash, isOptionalSlash(before)
	}
	return g
}

// endsWithSlash reports whether every match of a sequence plainly ends after a slash or at
// the end of the path. afterSlash says whether the match begins at such a place.
func endsWithSlash(afterSlash bool, sequence ...*syntax.Regexp) bool {
	for _, re := range sequence {
		switch re.Op {
		case syntax.OpEmptyMatch:
		case syntax.OpLiteral:
			afterSlash = re.Rune[len(re.Rune)-1] == '/'
		case syntax.OpCapture, syntax.OpConcat:
			afterSlash = endsWithSlash(afterSlash, re.Sub...)
		case syntax.OpAlternate:
			afterSlash = !slices.ContainsFunc(re.Sub, func(sub *syntax.Regexp) bool { return !endsWithSlash(afterSlash, sub) })
		case syntax.OpQuest, syntax.OpStar, syntax.OpPlus, syntax.OpRepeat:
			afterSlash = (afterSlash || mayFailOnEmpty(re)) && endsWithSlash(afterSlash, re.Sub...)
		default:
			afterSlash = isEnd(re)
		}
	}
	return afterSlash
}

// beginsAtSlash reports whether re plainly matches only at a slash or at the end of the path.
func beginsAtSlash(re *syntax.Regexp) bool {
	f := first(re)
	return isEnd(re) || !f.Other && !f.Empty
}

// takesRest reports whether re ends with a greedy .* or .+, and so matches up to the end of the path.
func takesRest(re *syntax.Regexp) bool {
	for re.Op == syntax.OpCapture || re.Op == syntax.OpConcat {
		re = re.Sub[len(re.Sub)-1]
	}
	isLoop := isGreedy(re, syntax.OpStar) || isGreedy(re, syntax.OpPlus)
	return isLoop && (re.Sub[0].Op == syntax.OpAnyChar || re.Sub[0].Op == syntax.OpAnyCharNotNL)
}
