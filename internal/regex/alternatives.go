package regex

// A sample for each alternative of an expression.

import (
	"regexp/syntax"
	"slices"
	"strings"
)

const (
	mostCombined = 64 // beyond so many texts, not all combinations of alternatives are made
	mostMembers  = 10 // of a class that counts as a list of alternatives, as (1|2) is parsed to [12]
)

// Alternatives returns texts that e probably matches, among which each alternative occurs, and each
// optional part both occurs and is missing. A run such as .* stays empty, and text that ignores case is
// in lower case.
func (e *Expr) Alternatives() []string { return alternatives(e.tree) }

func alternatives(re *syntax.Regexp) (texts []string) {
	switch re.Op {
	case syntax.OpCharClass:
		return someMembers(re)
	case syntax.OpCapture, syntax.OpPlus:
		return alternatives(re.Sub[0])
	case syntax.OpQuest:
		return repetitions(re.Sub[0], 0, 1)
	case syntax.OpRepeat:
		return repetitions(re.Sub[0], slices.Compact([]int{re.Min, max(re.Min, re.Max)})...)
	case syntax.OpStar:
		if len(re.Sub[0].Sub) == 0 {
			return []string{""}
		}
		return repetitions(re.Sub[0], 0, 1)
	case syntax.OpAlternate:
		for _, sub := range re.Sub {
			texts = append(texts, alternatives(sub)...)
		}
		return texts
	case syntax.OpConcat:
		texts = []string{""}
		for _, sub := range re.Sub {
			texts = combine(texts, alternatives(sub))
		}
		return texts
	}
	text := string(appendSample(nil, re, 0))
	if re.Flags&syntax.FoldCase != 0 {
		text = strings.ToLower(text)
	}
	return []string{text}
}

// someMembers returns the characters of paths in a small class, and two of those in a large one.
func someMembers(class *syntax.Regexp) (members []string) {
	for _, r := range pathRunes {
		isOtherCase := class.Flags&syntax.FoldCase != 0 && 'A' <= r && r <= 'Z'
		if inClass(class.Rune, r) && !isOtherCase {
			members = append(members, string(r))
		}
	}
	if len(members) > mostMembers {
		return members[:2]
	}
	return members
}

// repetitions returns the alternatives of re, repeated as often as each of counts says.
func repetitions(re *syntax.Regexp, counts ...int) (texts []string) {
	if slices.Max(counts) == 0 { // re compiles to nothing, so no limit has bounded its size
		return []string{""}
	}
	once := alternatives(re)
	for _, n := range counts {
		if n == 0 {
			texts = append(texts, "")
			continue
		}
		for _, text := range once {
			texts = append(texts, strings.Repeat(text, n))
		}
	}
	return texts
}

// combine returns each of heads with each of tails, or with one of them if those would be too many.
func combine(heads, tails []string) (texts []string) {
	if len(heads)*len(tails) > mostCombined {
		for i := range max(len(heads), len(tails)) {
			texts = append(texts, heads[i%len(heads)]+tails[i%len(tails)])
		}
		return texts
	}
	for _, head := range heads {
		for _, tail := range tails {
			texts = append(texts, head+tail)
		}
	}
	return texts
}
