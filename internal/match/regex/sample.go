package regex

// Texts that a regular expression should match, for witnesses: good guesses,
// which the caller tries.

import (
	"regexp/syntax"
	"strings"
	"unicode/utf8"
)

// mostSample is how many bytes a sample has at most.
const mostSample = 4096

// Samples returns texts that e probably matches: one with as few repetitions as
// possible, and one in which each optional part occurs.
func (e *Expr) Samples() []string {
	var list []string
	for more := range 2 {
		if text := appendSample(nil, e.tree, more); len(text) <= mostSample {
			list = append(list, string(text))
		}
	}
	return list
}

// Example returns a path that text, which need not be valid, probably matches, or
// at least one that begins as its matches do.
func Example(text string) string {
	if e, err := ParsePath(text); err == nil {
		return e.Example()
	}
	return likeBeginning(text)
}

// Example is the function Example for an expression that has been parsed.
func (e *Expr) Example() string {
	if samples := e.Samples(); len(samples) > 0 {
		return samples[0]
	}
	return likeBeginning(e.text)
}

func likeBeginning(text string) string {
	return Beginning(strings.Replace(text, "(?i)", "", 1)) + "x"
}

func appendSample(dst []byte, re *syntax.Regexp, more int) []byte {
	if len(dst) > mostSample {
		return dst
	}
	switch re.Op {
	case syntax.OpLiteral:
		return append(dst, string(re.Rune)...)
	case syntax.OpCharClass:
		return utf8.AppendRune(dst, pathRune(re.Rune))
	case syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		return append(dst, 'a')
	case syntax.OpCapture, syntax.OpPlus, syntax.OpAlternate:
		return appendSample(dst, re.Sub[0], more)
	case syntax.OpStar, syntax.OpQuest:
		if more == 0 {
			return dst
		}
		return appendSample(dst, re.Sub[0], more)
	case syntax.OpRepeat: // not left to Simplify, since an expression that was refused for its size gets a sample too
		count := max(re.Min, more)
		if more > 0 && re.Max >= 0 {
			count = re.Max
		}
		for range count {
			dst = appendSample(dst, re.Sub[0], more)
		}
	case syntax.OpConcat:
		for _, sub := range re.Sub {
			dst = appendSample(dst, sub, more)
		}
	}
	return dst
}

// pathRunes are the characters of escaped paths, the least surprising first.
const pathRunes = "a0Abcdefghijklmnopqrstuvwxyz123456789BCDEFGHIJKLMNOPQRSTUVWXYZ-_~!$&'()*+,;=:@[]./%"

// pathRune returns a rune of a class, one that may stand in a path if it has one.
func pathRune(class []rune) rune {
	for _, r := range pathRunes {
		if inClass(class, r) {
			return r
		}
	}
	if len(class) == 0 {
		return utf8.RuneError
	}
	return class[0]
}
