package rewrite

// Arguments that have the syntax of a file in them, such as its quotes.

import (
	"strings"

	"github.com/readdress/readdress/internal/slip"
)

// checkLeftovers notes each such argument of s.
func (l *linter) checkLeftovers(s *step) {
	for i, arg := range s.action.args {
		note, offset := s.action.textAt(i).Leftover(arg, quote)
		if note != nil {
			l.add(s, i, offset, note)
		}
	}
}

// textAt says what argument i is. It returns 0 for a scheme or a number, which Compile checks strictly.
func (a Action) textAt(i int) slip.Text {
	info := &opInfo[a.op]
	isRegex := a.op == OpRewritePath || a.op == OpReplacePathRegex
	switch {
	case isRegex && i == 0:
		return slip.Regex
	case a.op == OpReplacePathRegex && !strings.ContainsAny(a.args[i], "/$"): // it may replace one character, as by a space
		return slip.Value
	case info.touches == PathChanged && !info.numeric:
		return slip.Path
	case info.touches == HostChanged:
		return slip.Host
	case info.touches != QueryChanged:
		return 0
	case a.op.param(i) == "value":
		return slip.Value
	case info.list && len(a.args) == 1:
		return slip.OnlyName
	case a.op.param(len(a.args)-1) != "value":
		return slip.BareName
	}
	return slip.Name
}
