// Package snippet splits the raw nginx and HAProxy configuration found in
// annotations into directives, and gives each directive its class. A directive
// that it does not know is taken for a guard.
package snippet

import (
	"strings"

	"github.com/readdress/readdress/internal/faults/quoted"
)

// A Directive is one statement of a snippet.
type Directive struct {
	Name   string
	Args   []string
	Block  string // the block after the arguments, with its braces, or ""
	Offset int    // of Name in the snippet

	BlockOffset int // of Block in the snippet
}

// String returns the directive, shortened for use in a message.
func (d Directive) String() string {
	const most = 80
	s := d.Name
	for i := 0; i < len(d.Args) && len(s) <= most; i++ {
		s += " " + d.Args[i][:min(len(d.Args[i]), most)]
	}
	if len(s) > most {
		s = quoted.Beginning(s, most) + "..."
	}
	if d.Block != "" {
		s += " {...}"
	}
	return s
}

const space = " \t\r\n"

// Nginx returns the top-level directives of an nginx snippet. If the snippet is
// malformed, bad is the offset of the error and list has the directives before
// it; otherwise bad is -1.
func Nginx(text string) (list []Directive, bad int) {
	var d *Directive
	depth, block := 0, 0 // of braces, and where the outermost opened
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case strings.IndexByte(space, c) >= 0, c == ';' && depth > 0:
		case c == '#':
			comment, _, _ := strings.Cut(text[i:], "\n")
			i += len(comment)
		case (c == ';' || c == '{') && d == nil, c == '}' && depth == 0:
			return list, i
		case c == ';':
			list, d = append(list, *d), nil
		case c == '{':
			depth++
			if depth == 1 {
				block = i
			}
		case c == '}':
			depth--
			if depth == 0 {
				d.Block, d.BlockOffset = text[block:i+1], block
				list, d = append(list, *d), nil
			}
		default:
			word, end := readWord(text, i)
			switch {
			case end < 0 && depth > 0:
				return list, block
			case end < 0:
				return list, i
			case d == nil:
				d = &Directive{Name: unescape.Replace(word), Offset: i}
			case depth == 0:
				d.Args = append(d.Args, unescape.Replace(word))
			}
			i = end - 1
		}
	}
	switch {
	case depth > 0:
		return list, block
	case d != nil:
		return list, d.Offset
	}
	return list, -1
}

// readWord reads the word at i, quoted or not, and returns where it ends: -1 if
// its closing quote is missing.
func readWord(text string, i int) (word string, end int) {
	quote := text[i]
	inQuotes := quote == '"' || quote == '\''
	for end = i; end < len(text); end++ {
		switch c := text[end]; {
		case c == '\\':
			end++
		case inQuotes && c == quote && end > i:
			return text[i+1 : end], end + 1
		case !inQuotes && (strings.IndexByte(space+";", c) >= 0 || c == '{' && text[end-1] != '$'):
			return text[i:end], end
		}
	}
	if inQuotes {
		return "", -1
	}
	return text[i:], len(text)
}

// unescape resolves the escapes that nginx knows, inside and outside of quotes.
// Other backslashes belong to regular expressions.
var unescape = strings.NewReplacer(`\"`, `"`, `\'`, `'`, `\\`, `\`, `\t`, "\t", `\r`, "\r", `\n`, "\n")
