package regex

// Splitting an expression into its alternatives, each with a sample, so that a caller can find out for each
// alternative which other rules match it too. For example, /(a|bc)/x{2,4} has four:
//
//	Expr        Sample
//	/a/x{2,4}   /a/xx
//	/a/x{2,4}   /a/xxxx
//	/bc/x{2,4}  /bc/xx
//	/bc/x{2,4}  /bc/xxxx
//
// A class that has no character of an escaped path, such as \s, has no alternatives. The empty list means
// that no path matches, so a concatenation with such a part has no alternatives either.

import (
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
	"unicode"
)

const (
	mostCombined = 64 // if a concatenation has more combinations of alternatives, only some are made
	mostMembers  = 10 // a class up to this size counts as alternatives, since the parser turns (1|2) into [12]
)

// An Alternative is one way through an expression.
type Alternative struct {
	// Expr is the expression with its choices made. Repeats and large classes stay as they are, so several
	// Alternatives can have the same Expr.
	Expr   string
	Sample string // a text that it probably matches, in lower case where it ignores case
}

// Alternatives returns ways through e. Each branch of a choice occurs in at least one of them, and each
// optional part is present in one and missing in another, except for parts that no path can use, as in (a|\s).
func (e *Expr) Alternatives() []Alternative { return alternatives(e.tree) }

func alternatives(re *syntax.Regexp) (list []Alternative) {
	switch re.Op {
	case syntax.OpCharClass:
		return someMembers(re)
	case syntax.OpCapture:
		return alternatives(re.Sub[0])
	case syntax.OpQuest:
		return append([]Alternative{{}}, alternatives(re.Sub[0])...)
	case syntax.OpPlus:
		return repetitions(re, 1, 1)
	case syntax.OpRepeat:
		return repetitions(re, re.Min, max(re.Min, re.Max))
	case syntax.OpStar:
		return repetitions(re, 0, 1)
	case syntax.OpAlternate:
		for _, sub := range re.Sub {
			list = append(list, alternatives(sub)...)
		}
		return list
	case syntax.OpConcat:
		list = []Alternative{{}}
		for _, sub := range re.Sub {
			list = combine(list, alternatives(sub))
		}
		return list
	}
	sample := string(appendSample(nil, re, 0))
	if re.Op == syntax.OpLiteral && folds(re) {
		sample = strings.ToLower(sample)
		return []Alternative{{"(?i:" + regexp.QuoteMeta(sample) + ")", sample}}
	}
	return []Alternative{{re.String(), sample}}
}

// someMembers returns an Alternative for each member of a small class that a path can have. A large class
// stays whole, and gets two samples.
func someMembers(class *syntax.Regexp) (members []Alternative) {
	ignoresCase := class.Flags&syntax.FoldCase != 0
	for _, r := range pathRunes {
		isOtherCase := ignoresCase && 'A' <= r && r <= 'Z'
		if inClass(class.Rune, r) && !isOtherCase {
			members = append(members, alternatives(&syntax.Regexp{Op: syntax.OpLiteral, Rune: []rune{r}, Flags: class.Flags})...)
		}
		if len(members) > mostMembers {
			whole := textForPaths(class)
			return []Alternative{{whole, members[0].Sample}, {whole, members[1].Sample}}
		}
	}
	return members
}

// repetitions returns the alternatives of the repeat re. All have the whole repeat as their Expr. Their samples
// are those of its body, repeated the fewest and the most times.
func repetitions(re *syntax.Regexp, fewest, most int) (list []Alternative) {
	whole := textForPaths(re)
	if most == 0 { // the body of {0} compiles to nothing, so no limit has bounded its size
		return []Alternative{{Expr: whole}}
	}
	if fewest == 0 { // even if the body has no sample, as in \s*, since no escaped path has a space
		list = []Alternative{{Expr: whole}}
	}
	body := alternatives(re.Sub[0])
	for _, n := range slices.Compact([]int{fewest, most}) {
		for _, once := range body {
			list = append(list, Alternative{whole, strings.Repeat(once.Sample, n)})
		}
	}
	return slices.Compact(list)
}

// combine returns each of heads followed by each of tails. If those would be too many, it pairs them off so
// that each head and each tail still occurs.
func combine(heads, tails []Alternative) (list []Alternative) {
	add := func(head, tail Alternative) {
		list = append(list, Alternative{head.Expr + tail.Expr, head.Sample + tail.Sample})
	}
	if len(heads)*len(tails) > mostCombined {
		for i := range max(len(heads), len(tails)) {
			add(heads[i%len(heads)], tails[i%len(tails)])
		}
		return list
	}
	for _, head := range heads {
		for _, tail := range tails {
			add(head, tail)
		}
	}
	return list
}

// textForPaths returns an expression that matches the same escaped paths as re. Printing a class as wide as
// [^/] is slow, and such paths have only ASCII, so the classes are cut first. [^/] is then printed as
// [^/\x80-\x{10fffe}], from which the added range is removed. The flags may differ from those of re.String.
func textForPaths(re *syntax.Regexp) string {
	const gapBeyondASCII = `\x80-\x{10fffe}]`
	return strings.ReplaceAll(withASCIIClasses(re).String(), gapBeyondASCII, "]")
}

// withASCIIClasses returns a copy of re whose classes are cut to ASCII. A negated class also keeps
// the last rune of Unicode, so that it is still printed with a ^, as users expect in messages.
func withASCIIClasses(re *syntax.Regexp) *syntax.Regexp {
	cut := *re
	cut.Sub = nil
	for _, sub := range re.Sub {
		cut.Sub = append(cut.Sub, withASCIIClasses(sub))
	}
	if re.Op != syntax.OpCharClass {
		return &cut
	}
	cut.Rune = nil
	for bounds := range slices.Chunk(re.Rune, 2) {
		if bounds[0] <= unicode.MaxASCII {
			cut.Rune = append(cut.Rune, bounds[0], min(bounds[1], unicode.MaxASCII))
		}
	}
	hasGap := len(cut.Rune) > 2 // more than one range, as [^/] has
	if hasGap && cut.Rune[0] == 0 && inClass(re.Rune, unicode.MaxRune) {
		cut.Rune = append(cut.Rune, unicode.MaxRune, unicode.MaxRune)
	}
	return &cut
}
