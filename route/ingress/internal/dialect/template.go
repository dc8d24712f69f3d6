package dialect

import (
	"strconv"
	"strings"
)

// A Template is the target of a rewrite, parsed from a controller's own syntax.
// Its last piece has no group, and all others have one.
type Template []Piece

// A Piece is literal text followed by a reference to a capture group.
type Piece struct {
	Text   string
	Group  int
	Offset int // of the reference in what was parsed
}

// References returns the pieces that have a group.
func (t Template) References() []Piece { return t[:len(t)-1] }

// Within removes the references to groups other than first to last, which the
// controllers expand to nothing, and returns them as missing. Where one stood
// between two slashes of the path, one slash stays.
func (t Template) Within(first, last int) (kept Template, missing []Piece) {
	var text strings.Builder
	inQuery := false
	for i, p := range t {
		if !inQuery && strings.HasSuffix(text.String(), "/") {
			p.Text = strings.TrimPrefix(p.Text, "/")
		}
		text.WriteString(p.Text)
		inQuery = inQuery || strings.Contains(p.Text, "?")
		if i < len(t)-1 && (p.Group < first || p.Group > last) {
			missing = append(missing, p)
			continue
		}
		kept = append(kept, Piece{text.String(), p.Group, p.Offset})
		text.Reset()
	}
	return kept, missing
}

// String returns the template in the syntax of rewrite.RewritePath.
func (t Template) String() string {
	var b strings.Builder
	for i, p := range t {
		b.WriteString(strings.ReplaceAll(p.Text, "$", "$$"))
		if i < len(t)-1 {
			b.WriteString("${" + strconv.Itoa(p.Group) + "}")
		}
	}
	return b.String()
}
