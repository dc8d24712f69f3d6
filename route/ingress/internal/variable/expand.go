package variable

import "strings"

const maxExpanded = 32 << 10

// Expand returns the text of pieces for a request, or "" if that is above 32 KiB.
func Expand(pieces []Piece, r *Request) string {
	var b strings.Builder
	for _, p := range pieces {
		b.WriteString(p.Text)
		if p.Value != nil {
			b.WriteString(p.Value(r))
		}
		if b.Len() > maxExpanded {
			return ""
		}
	}
	return b.String()
}
