package snippet

// This file negates simple expressions, because RE2 has no lookahead.

import (
	"maps"
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
	"unicode"
)

const (
	maxWords      = 32
	maxWordLength = 256
	endOfText     = "\n" // stands for "$" in a word
)

// Complement returns an expression that matches at the beginning of a text exactly if
// expr does not. It fails unless expr is a short list of words, as a(b|c$) is. With fold,
// both are meant to be matched without regard to letter case.
func Complement(expr string, fold bool) (string, bool) {
	re, err := syntax.Parse(expr, syntax.Perl)
	if err != nil {
		return "", false
	}
	list := words(re, true)
	for i, word := range list {
		if len(word) > maxWordLength || strings.Contains(strings.TrimRight(word, endOfText), endOfText) {
			return "", false
		}
		if fold {
			list[i] = strings.ToLower(word)
		}
	}
	return unlike(list), list != nil
}

// words returns what the matches of re begin with, or nil if that is no short list. last
// says that nothing follows re.
func words(re *syntax.Regexp, last bool) (list []string) {
	if slices.ContainsFunc(re.Rune, func(r rune) bool { return r <= ' ' || r >= unicode.MaxASCII }) {
		return nil
	}
	switch op := re.Op; {
	case op == syntax.OpEmptyMatch, op == syntax.OpStar && last:
		return []string{""}
	case op == syntax.OpEndText:
		return []string{endOfText}
	case op == syntax.OpLiteral && re.Flags&syntax.FoldCase == 0:
		return []string{string(re.Rune)}
	case op == syntax.OpCharClass:
		for bounds := range slices.Chunk(re.Rune, 2) {
			for r := bounds[0]; r <= bounds[1]; r++ {
				list = append(list, string(r))
			}
		}
	case op == syntax.OpQuest, op == syntax.OpCapture, op == syntax.OpAlternate:
		if op == syntax.OpQuest {
			list = []string{""}
		}
		for _, sub := range re.Sub {
			more := words(sub, last)
			list = append(list, more...)
			if more == nil || len(list) > maxWords {
				return nil
			}
		}
	case op == syntax.OpConcat:
		list = []string{""}
		for i, sub := range re.Sub {
			list = product(list, words(sub, last && i == len(re.Sub)-1))
		}
	}
	return list
}

func product(heads, tails []string) (list []string) {
	if len(heads)*len(tails) > maxWords {
		return nil
	}
	for _, head := range heads {
		for _, tail := range tails {
			if len(head) > maxWordLength {
				return nil
			}
			list = append(list, head+tail)
		}
	}
	return list
}

// unlike returns an expression for the texts that begin with none of the words.
func unlike(words []string) string {
	if slices.Contains(words, "") {
		return `[^\s\S]`
	}
	rests := make(map[string][]string)
	for _, word := range words {
		rests[word[:1]] = append(rests[word[:1]], word[1:])
	}
	end, firsts, longer := "$|", "", ""
	for _, first := range slices.Sorted(maps.Keys(rests)) {
		if first == endOfText {
			end = ""
			continue
		}
		firsts += strings.Replace(regexp.QuoteMeta(first), "-", `\-`, 1)
		longer += "|" + regexp.QuoteMeta(first) + unlike(rests[first])
	}
	if firsts == "" {
		return "."
	}
	return "(?:" + end + "[^" + firsts + "]" + longer + ")"
}
