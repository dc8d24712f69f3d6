package route

// Path templates and their parameters.
//
// A table stores a template as its outline: the canonical path with paramMark in
// the place of each {name}, restMark for {name...} or a final slash, and nothing
// for {$}. Templates that match the same paths have the same outline. The marks
// sort after every byte of a canonical path, so of two outlines that match one
// path the smaller is the more specific.

import (
	"cmp"
	"fmt"
	"iter"
	"math/bits"
	"strings"

	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/internal/pathtemplate"
)

const (
	paramMark = "\xfe"
	restMark  = "\xff"

	maxTemplateBytes = 8 << 10
)

// Params iterates over the names and values of the parameters of a [Template] in a
// path that it has matched. It yields nothing for other path types, and does not
// allocate.
//
// The values are parts of path, so they are still escaped. Decode them with
// url.PathUnescape, after which they can contain a slash.
func (p Pattern) Params(path string) iter.Seq2[string, string] {
	return func(yield func(name, value string) bool) {
		if p.Type != Template {
			return
		}
		for template, rest := p.Path, path; template != ""; {
			var name, value string
			name, value, template, rest = cutParam(template, rest)
			if name == "" || !yield(name, value) {
				return
			}
		}
	}
}

// Param returns the value that [Pattern.Params] yields for one name, or "" if
// there is no such parameter.
func (p Pattern) Param(path, name string) string {
	for key, value := range p.Params(path) {
		if key == name {
			return value
		}
	}
	return ""
}

// cutParam returns the first parameter, and what follows it in the template and in
// the path. The name is empty if there is none.
func cutParam(template, path string) (name, value, templateAfter, pathAfter string) {
	// Skip the literal text, which is usually spelled alike, a word at a time.
	open := 0
	for n, same := min(len(template), len(path))-8, 8; same == 8 && open <= n; open += same {
		w := load64(template, open)
		same = bits.TrailingZeros64(w^load64(path, open)|matchBytes(w, '{')) / 8
	}
	path = path[open:]
	for ; open < len(template) && template[open] != '{'; open++ {
		if template[open] == '/' {
			for path != "" && path[0] != '/' {
				path = path[1:]
			}
			path = strings.TrimPrefix(path, "/")
		}
	}
	end := open
	for end < len(template) && template[end] != '}' {
		end++
	}
	if end == len(template) || template[open+1] == '$' {
		return "", "", "", ""
	}
	name = template[open+1 : end]
	if end == len(template)-1 {
		return strings.TrimSuffix(name, "..."), path, "", ""
	}
	n := indexOrLen(path, '/')
	return name, path[:n], template[end+1:], path[n:]
}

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
// It advises RegexFirst, because a Regex would lose to a route for "/", as a template does not.
func templateError(template string, err error) error {
	if expr := expressionFor(template); expr != "" {
		return fmt.Errorf("%s %w; with the type RegexFirst, this path is %s", quote(template), err, expr)
	}
	return fmt.Errorf("%s %w", quote(template), err)
}

// literalStart returns the part of an outline before its first mark.
func literalStart(outline string) string {
	return strings.TrimSuffix(outline[:indexOrLen(outline, paramMark[0])], restMark)
}

// outlineMatches reports whether one template matches path. Lookups use the tree
// of a host instead.
func outlineMatches(outline, path string) bool {
	for {
		literal := literalStart(outline)
		n, ok := escape.CutPrefix(path, literal, false)
		outline = outline[len(literal):]
		if !ok || outline == restMark {
			return ok
		}
		if outline == "" {
			return n == len(path)
		}
		end := n + indexOrLen(path[n:], '/')
		if end == n {
			return false
		}
		outline, path = outline[len(paramMark):], path[end:]
	}
}
