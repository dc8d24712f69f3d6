package route

// Reading the parameters of a template from a path.

import (
	"iter"
	"math/bits"
	"strings"

	"github.com/readdress/readdress/internal/match/pathtemplate"
	"github.com/readdress/readdress/internal/text/escape"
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
	open := sameText(template, path)
	if open < len(template) && template[open] != '{' {
		open = indexOrLen(template, '{')
		path = afterText(template[:open], path)
	} else {
		path = path[open:]
	}
	template = template[open:]
	end := indexNear(template, '}')
	if end == len(template) || template[1] == '$' {
		return "", "", "", ""
	}
	name, after := template[1:end], template[end+1:]
	switch {
	case after == "":
		return strings.TrimSuffix(name, "..."), path, "", ""
	case after[0] == '/':
		n := indexNear(path, '/')
		return name, path[:n], after, path[n:]
	case after[len(after)-1] != '/' && strings.IndexByte(after, '{') < 0: // only text follows, as in {name}.json
		return name, path[:pathtemplate.ValueLen(after, path)], "", ""
	}
	n := firstValueLen(template[:indexOrLen(template, '/')], path[:indexOrLen(path, '/')])
	return name, path[:n], after, path[n:]
}

// sameText returns how many bytes the template and the path have in common before the first parameter.
func sameText(template, path string) (n int) {
	shorter := min(len(template), len(path))
	for ; n+8 <= shorter; n += 8 {
		word := load64(template, n)
		if stop := word ^ load64(path, n) | matchBytes(word, '{'); stop != 0 {
			return n + bits.TrailingZeros64(stop)/8
		}
	}
	for n < shorter && template[n] == path[n] && template[n] != '{' {
		n++
	}
	return n
}

// indexNear is like indexOrLen, but faster if c is among the first few words.
func indexNear(s string, c byte) (n int) {
	for ; n+8 <= len(s); n += 8 {
		if found := matchBytes(load64(s, n), c); found != 0 {
			return n + bits.TrailingZeros64(found)/8
		}
	}
	for n < len(s) && s[n] != c {
		n++
	}
	return n
}

// afterText returns what follows text in a path that begins with it in another spelling.
func afterText(text, path string) string {
	for range strings.Count(text, "/") {
		_, path, _ = strings.Cut(path, "/")
	}
	for text = text[strings.LastIndexByte(text, '/')+1:]; text != "" && path != ""; {
		_, inText := escape.OctetAt(text, 0)
		_, inPath := escape.OctetAt(path, 0)
		text, path = text[inText:], path[inPath:]
	}
	return path
}

// firstValueLen returns the length of the value with which s begins, or 0 if s does not match form.
func firstValueLen(form, s string) int {
	var first [2]int
	if !pathtemplate.Split(form, s, first[:]) {
		return 0
	}
	return first[1]
}
