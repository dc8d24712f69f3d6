package redirect

// Fields that have the syntax of a file in them, such as the status of a pasted line.

import (
	"github.com/readdress/readdress/internal/match/slip"
	"github.com/readdress/readdress/rewrite"
)

// findLeftovers notes each such field, unless one of the other findings is about it already.
func (l *List) findLeftovers(others rewrite.RuleErrors) (found rewrite.RuleErrors) {
	type place struct {
		index int
		field string
	}
	reported := map[place]bool{}
	for _, e := range others {
		reported[place{e.Index, e.Param}] = true
	}
	for i := range l.rules {
		r := &l.rules[i]
		check := func(field, text string, kind slip.Text) {
			note, offset := kind.Leftover(text, quote)
			if note != nil && !reported[place{i, field}] {
				found = append(found, &rewrite.RuleError{Index: i, Param: field, Offset: offset, Err: note})
			}
		}
		check("host", r.Host, slip.Host)
		check("path", r.Path, slip.Regex)
		for j, text := range r.Unless {
			check(unlessField(j), text, slip.Regex)
		}
		check("to", r.To, slip.Path|slip.Location)
		if r.conditions == nil {
			continue
		}
		for j, e := range r.conditions.query {
			check(queryField(j), e.written, slip.Regex)
		}
		for _, h := range r.conditions.headers {
			check(h.field, h.value.source, slip.Value)
		}
	}
	return found
}
