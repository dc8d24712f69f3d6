package regex

// Questions about one node of a syntax tree.

import (
	"regexp/syntax"
	"slices"
	"unicode"
)

// find returns the first node in re for which is returns true, or nil.
func find(re *syntax.Regexp, is func(*syntax.Regexp) bool) *syntax.Regexp {
	if is(re) {
		return re
	}
	for _, sub := range re.Sub {
		if found := find(sub, is); found != nil {
			return found
		}
	}
	return nil
}

// inside returns the content of a capturing group, and any other node itself.
func inside(re *syntax.Regexp) *syntax.Regexp {
	if re.Op == syntax.OpCapture {
		return re.Sub[0]
	}
	return re
}

func folds(re *syntax.Regexp) bool { return re.Flags&syntax.FoldCase != 0 }

// heedsCase reports whether re itself tells an ASCII letter from its other case.
func heedsCase(re *syntax.Regexp) bool {
	if re.Op == syntax.OpLiteral {
		return !folds(re) && slices.ContainsFunc(re.Rune, unicode.IsLetter)
	}
	for r := 'a'; r <= 'z' && re.Op == syntax.OpCharClass; r++ {
		if inClass(re.Rune, r) != inClass(re.Rune, unicode.ToUpper(r)) {
			return true
		}
	}
	return false
}

func isEnd(re *syntax.Regexp) bool { return re.Op == syntax.OpEndText }

// isAssertion reports whether re is an anchor or a word boundary.
func isAssertion(re *syntax.Regexp) bool {
	return syntax.OpBeginLine <= re.Op && re.Op <= syntax.OpNoWordBoundary
}

func isGreedy(re *syntax.Regexp, op syntax.Op) bool {
	return re.Op == op && !isLazy(re)
}

func isLazy(re *syntax.Regexp) bool { return re.Flags&syntax.NonGreedy != 0 }

// greedyCopy returns a copy of re without lazy repeats.
func greedyCopy(re *syntax.Regexp) *syntax.Regexp {
	greedy := *re
	greedy.Flags, greedy.Sub = re.Flags&^syntax.NonGreedy, nil
	for _, sub := range re.Sub {
		greedy.Sub = append(greedy.Sub, greedyCopy(sub))
	}
	return &greedy
}

func isSlash(re *syntax.Regexp) bool {
	return re.Op == syntax.OpLiteral && len(re.Rune) == 1 && re.Rune[0] == '/'
}

// isAny reports whether re is .* or (.*).
func isAny(re *syntax.Regexp) bool {
	re = inside(re)
	return isGreedy(re, syntax.OpStar) && re.Sub[0].Op == syntax.OpAnyCharNotNL
}

// isBoundary reports whether re is (/|$) or (?:/|$).
func isBoundary(re *syntax.Regexp) bool {
	re = inside(re)
	return re.Op == syntax.OpAlternate && len(re.Sub) == 2 && isSlash(re.Sub[0]) && isEnd(re.Sub[1])
}

// isSubpath reports whether re is (/.*)? or (?:/.*)?.
func isSubpath(re *syntax.Regexp) bool {
	return isGreedy(re, syntax.OpQuest) && isSlashAndAny(re.Sub[0])
}

// isSlashAndAny reports whether re is (/.*) or (?:/.*).
func isSlashAndAny(re *syntax.Regexp) bool {
	re = inside(re)
	return re.Op == syntax.OpConcat && len(re.Sub) == 2 && isSlash(re.Sub[0]) && isAny(re.Sub[1]) && re.MaxCap() == 0
}

// isOptionalSlash reports whether re is /?, (/)? or (/?).
func isOptionalSlash(re *syntax.Regexp) bool {
	re = inside(re)
	return isGreedy(re, syntax.OpQuest) && isSlash(inside(re.Sub[0]))
}

// inClass reports whether r is in a class, which is a list of ranges.
func inClass(class []rune, r rune) bool {
	i, found := slices.BinarySearch(class, r)
	return found || i%2 == 1
}

// mayFailOnEmpty reports whether re may fail to match the empty text. That holds for a+, which needs a
// character, but also for an assertion such as \b, which matches the empty text only in some places.
func mayFailOnEmpty(re *syntax.Regexp) bool {
	switch re.Op {
	case syntax.OpEmptyMatch, syntax.OpStar, syntax.OpQuest:
		return false
	case syntax.OpRepeat:
		return re.Min > 0 && mayFailOnEmpty(re.Sub[0])
	case syntax.OpCapture, syntax.OpPlus:
		return mayFailOnEmpty(re.Sub[0])
	case syntax.OpConcat:
		return slices.ContainsFunc(re.Sub, mayFailOnEmpty)
	case syntax.OpAlternate:
		for _, sub := range re.Sub {
			if !mayFailOnEmpty(sub) {
				return false
			}
		}
	}
	return true
}
