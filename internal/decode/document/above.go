package document

// Syntax errors whose cause is above the line that package yaml names.

import (
	"fmt"
	"regexp"
	"strings"
	"unicode"

	"go.yaml.in/yaml/v3"
)

var (
	beginsWithKey  = regexp.MustCompile(`^ *(?:- +)*(?:[\w./-]+ *|"[^"]*"|'[^']*'):(?:\s|$)`)
	beginsWithWord = regexp.MustCompile(`^ *(?:- +)*[\w"']`)
	beforeKey      = regexp.MustCompile(`^ *(?:- +)*`)
	gluedDash      = regexp.MustCompile(`^ *-[A-Za-z"']`)
	// opensBlock matches a key whose value is on the lines below it.
	opensBlock = regexp.MustCompile(`:(?:\s+[&!|>]\S*)*$`)
)

// adviceAbove returns what to correct above a line that is right in itself, or "". Package yaml takes
// "name shop" for a string, and notices only at the next key that a string cannot go on there.
// The advice counts lines upwards, because the file may be a string inside another file.
func (f *File) adviceAbove(problem string, line int) string {
	isNoticedLate := strings.HasPrefix(problem, "mapping values") || problem == noKey || problem == noDash
	if !isNoticedLate {
		return ""
	}
	start, end := f.line(line)
	text := f.text[start:end]
	if !beginsWithKey.MatchString(text) || hasProblem(text, problem) {
		return ""
	}
	indent := indentOf(text)
	above := f.valueStart(line, indent)
	if problem == noDash {
		above = f.parentLine(line, indent)
	}
	if above == 0 {
		return ""
	}
	place := "the line above"
	if above < line-1 {
		place = fmt.Sprintf("the line that is %d lines above", line-above)
	}
	return adviceOn(f.withoutComment(above), place, problem, indent)
}

// adviceOn returns what to correct in textAbove, which is at place, or "". indent is that of the line with the problem.
func adviceOn(textAbove, place, problem string, indent int) string {
	column := len(beforeKey.FindString(textAbove))
	hasKey := beginsWithKey.MatchString(textAbove)
	lacksColon := !hasKey && beginsWithWord.MatchString(textAbove)
	switch {
	case column > indent: // it is the line with the problem that is indented too little
		return ""
	case gluedDash.MatchString(textAbove): // "-host: a"
		return "write a space after the dash on " + place
	case problem == noDash: // "l:" above "  - a" and "  b: c"
		return indentLikeItems + ", or indent the key on " + place + " like this one"
	case lacksColon && indent == 0: // "apiVersion v1"
		return "write a colon after the key on " + place
	case lacksColon: // "name shop", or "- a.example" above a key that belongs beside its list
		return "write a colon after the key on " + place + "; if that line has only a value, indent this one less"
	case hasKey && column < indent && !opensBlock.MatchString(textAbove): // "a: b" above "  c: d"
		return "this key is indented more than the one on " + place + ", which has a value: indent the two alike, " +
			"or put that value in quotes if it goes on here"
	}
	return ""
}

// valueStart returns the line where the value before a line begins, or 0 if there is none. That is the
// nearest line with text, unless this is an item in a list that is indented at least as far as the
// given line. Such items have become a part of the string, as below "hosts" without its colon.
func (f *File) valueStart(line, indent int) int {
	for line--; line > 0; line-- {
		text := f.withoutComment(line)
		isInnerItem := strings.HasPrefix(text[indentOf(text):], "- ") && indentOf(text) >= indent
		if text != "" && !isInnerItem {
			return line
		}
	}
	return 0
}

// parentLine returns the nearest line above that has text and less indentation, or 0 if there is none.
func (f *File) parentLine(line, indent int) int {
	for line--; line > 0; line-- {
		if text := f.withoutComment(line); text != "" && indentOf(text) < indent {
			return line
		}
	}
	return 0
}

// hasProblem reports whether a text has a problem of package yaml on its own.
func hasProblem(text, problem string) bool {
	err := eachDocument(text, func(*yaml.Node) {})
	return err != nil && strings.HasSuffix(err.Error(), problem)
}

// withoutComment returns a line of package yaml up to its last text.
func (f *File) withoutComment(line int) string {
	start, end := f.line(line)
	text := comment.ReplaceAllString(" "+f.text[start:end], "")
	return strings.TrimRightFunc(strings.TrimPrefix(text, " "), unicode.IsSpace)
}

func indentOf(text string) int { return len(text) - len(strings.TrimLeft(text, " ")) }
