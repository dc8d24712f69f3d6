package route

// Path templates and their outlines.
//
// A table stores a template as its outline: the canonical path with paramMark in the place of each
// {name} that is a whole segment, mixedMark for one in a mixed segment, restMark for {name...} or a
// final slash, and nothing for {$}. Templates that differ only in their names have the same outline.
// No canonical path has the bytes of a mark.

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"strings"

	"github.com/readdress/readdress/internal/match/pathtemplate"
	"github.com/readdress/readdress/internal/text/escape"
)

const (
	mixedMark = "{}" // which makes a mixed segment a form for pathtemplate.Split
	paramMark = "\xfe"
	restMark  = "\xff"

	maxTemplateBytes = 8 << 10
)

// indexOrLen returns the index of the first c in text, or the length of text.
func indexOrLen(text string, c byte) int {
	return int(min(uint(strings.IndexByte(text, c)), uint(len(text))))
}

// parseTemplate returns a template with its literal segments in canonical form,
// and its outline.
func parseTemplate(template string) (canonical, outline string, err error) {
	if len(template) > maxTemplateBytes {
		return "", "", fmt.Errorf("%s is %d bytes long: write a template of at most %d", quote(template), len(template), maxTemplateBytes)
	}
	segments, err := pathtemplate.Parse(cmp.Or(template, "/"))
	if err != nil {
		return "", "", templateError(template, err)
	}
	texts, marks := make([]byte, 0, 128), make([]byte, 0, 128)
	for _, s := range segments {
		text, mark := s.Text, s.Text
		switch {
		case s.Kind == pathtemplate.Param:
			text, mark = "{"+s.Text+"}", paramMark
		case s.Kind == pathtemplate.Mixed:
			mark = s.Fill(func() string { return mixedMark })
		case s.Kind == pathtemplate.Rest && s.Text != "":
			text, mark = "{"+s.Text+"...}", restMark
		case s.Kind == pathtemplate.Rest:
			mark = restMark
		case s.Text == "":
			text = "{$}"
		}
		texts, marks = append(append(texts, '/'), text...), append(append(marks, '/'), mark...)
	}
	return string(texts), string(marks), nil
}

// templateError describes the error of an invalid template, with the expression that does what it asks for.
// It advises RegexFirst, because a Regex would lose to a route for "/", as a template does not. But
// that type also wins against /admin/, as a parameter does not.
func templateError(template string, err error) error {
	if expr := expressionFor(template); expr != "" {
		const advice = "an expression wins against the routes with fixed paths that it overlaps, so give those a higher Priority"
		return fmt.Errorf("%s %w; %s; with the type RegexFirst, this path is %s", quote(template), err, advice, expr)
	}
	return fmt.Errorf("%s %w", quote(template), err)
}

// isMark reports whether a byte of an outline begins a mark.
func isMark(c byte) bool { return c >= paramMark[0] || c == mixedMark[0] }

// literalStart returns the part of an outline before its first mark.
func literalStart(outline string) string {
	for i := range len(outline) {
		if isMark(outline[i]) {
			return outline[:i]
		}
	}
	return outline
}

// precedenceOf returns a text that is smaller for the more specific of two outlines that match
// one path, and equal if neither is. That is the outline itself, whose other marks sort after all text,
// except that only the first text of a mixed segment and the length of the others count.
func precedenceOf(outline []byte) []byte {
	const mixed = 0xfd // after all text, and before paramMark
	if !bytes.Contains(outline, []byte(mixedMark)) {
		return outline
	}
	var key []byte
	for segment := range strings.SplitSeq(string(outline[1:]), "/") {
		text, form := pathtemplate.CutText(segment)
		key = append(append(key, '/'), text...)
		if form != "" {
			length := len(form) - len(mixedMark)*strings.Count(form, mixedMark)
			key = binary.BigEndian.AppendUint16(append(key, mixed), ^uint16(length))
		}
	}
	return key
}

// outlineMatches reports whether one template matches path. Lookups use the tree
// of a host instead.
func outlineMatches(outline, path string) bool {
	for {
		literal := literalStart(outline)
		n, ok := escape.CutPrefix(path, literal, false)
		outline, path = outline[len(literal):], path[n:]
		if !ok || outline == restMark {
			return ok
		}
		if outline == "" {
			return path == ""
		}
		form, segment := outline[:indexOrLen(outline, '/')], path[:indexOrLen(path, '/')]
		if segment == "" || form != paramMark && !pathtemplate.Split(form, segment, nil) {
			return false
		}
		outline, path = outline[len(form):], path[len(segment):]
	}
}
