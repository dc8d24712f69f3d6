package rewrite

// Matching the host and query of RewriteURL, and moving values from one component to another.

import (
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/internal/text/query"
)

// A component is a part of a URL with its own rules for escaping.
type component uint8

const (
	inPath component = iota
	inHost
	inQuery
)

// A value is the text of a parameter or capture, as the component that it is in spells it.
type value struct {
	text string
	from component
}

// valueOf returns the value of a group in a match.
func (sub *substitution) valueOf(group int, d *draft, match []int) value {
	input, from := d.path, inPath
	switch {
	case sub.url == nil || group <= int(sub.from.groups):
	case group <= int(sub.url.lastOfHost):
		input, from = d.host, inHost
	default:
		input, from = d.query.text, inQuery
	}
	return value{templatePart{Group: group}.Value(input, match), from}
}

// appendURLMatch completes a match of the path with the parameters of the host and query.
// It returns an empty slice if they do not match, or if a value does not fit into the target.
func (sub *substitution) appendURLMatch(match []int, d *draft) []int {
	u, ok := sub.url, true
	if u.host != nil {
		match, ok = u.appendHostMatch(match, d.host)
	}
	for i := 0; ok && i < len(u.pairs) && u.pairs[i].required; i++ {
		pair := &u.pairs[i]
		start, end, found := query.Locate(d.query.text, pair.name)
		if text := d.query.text[start:end]; pair.group == 0 {
			ok = found && query.Equal(text, pair.value)
		} else {
			match, ok = append(match, start, end), text != "" && (!pair.intoPath || escape.FitsSegment(text))
		}
	}
	for _, part := range u.toHost {
		ok = ok && (part.Group == 0 || escape.IsLabel(sub.valueOf(part.Group, d, match).text))
	}
	if !ok {
		return match[:0]
	}
	return match
}

// onlyReadsHost reports whether a RewriteURL adds nothing to a path template but the host of its source.
func (sub *substitution) onlyReadsHost() bool {
	return sub.url.host != nil && sub.url.toHost == nil && !sub.usesQuery()
}

// withHostMatch is appendURLMatch for such a pattern.
func (u *urlPattern) withHostMatch(match []int, host string) []int {
	match, ok := u.appendHostMatch(match, host)
	if !ok {
		return match[:0]
	}
	return match
}

// appendHostMatch appends the offsets of the parameters in host, and reports whether it matches.
func (u *urlPattern) appendHostMatch(match []int, host string) ([]int, bool) {
	name := bareName(host)
	if len(u.host) == 1 && u.host[0].Group == 0 {
		return match, sameName(name, u.host[0].Text)
	}
	at := 0
	for _, part := range u.host {
		if part.Group == 0 {
			text := name[at:min(at+len(part.Text), len(name))]
			if text != part.Text && !equalLower(text, part.Text) { // most clients write lower case
				return match, false
			}
			at += len(part.Text)
			continue
		}
		label := name[at:]
		if end := strings.IndexByte(label, '.'); end >= 0 {
			label = label[:end]
		}
		if label == "" || name[0] == '[' { // an IPv6 address has no labels
			return match, false
		}
		match, at = append(match, at, at+len(label)), at+len(label)
	}
	return match, at == len(name)
}

// bareName returns a host without its port and final dot.
func bareName(host string) string {
	name, _ := hostname.Split(host)
	return strings.TrimSuffix(name, ".")
}

// appendTo appends v as the component to spells it. A "%" that starts no escape is data.
func (v value) appendTo(dst []byte, to component) []byte {
	if v.from == inPath && to == inPath {
		return append(dst, v.text...)
	}
	if v.from == inPath && to == inQuery {
		return escape.AppendPathAsValue(dst, v.text)
	}
	if v.from == inHost && to != inHost {
		return escape.AppendLabel(dst, v.text)
	}
	if to == inPath {
		return escape.AppendValueAsSegment(dst, v.text)
	}
	for i := 0; i < len(v.text); {
		c, width := v.text[i], 1
		if c == '%' {
			c, width = escape.OctetAt(v.text, i)
		}
		switch {
		case to == inHost:
			dst = append(dst, lower(c))
		case width > 1, c != '%':
			dst = append(dst, v.text[i:i+width]...)
		default:
			dst = escape.Append(dst, c)
		}
		i += width
	}
	return dst
}

// appendExpansion appends parts as the component to spells them. It stops once dst is longer
// than limit.
func (sub *substitution) appendExpansion(dst []byte, parts templateParts, to component, d *draft, match []int, limit int) []byte {
	for _, p := range parts {
		switch {
		case p.Group == 0:
			dst = append(dst, p.Text...)
		case len(dst) > limit:
		default:
			switch v := sub.valueOf(p.Group, d, match); { // the commonest cases save a call
			case v.from == inPath && to == inPath:
				dst = append(dst, v.text...)
			case v.from == inPath && to == inQuery:
				dst = escape.AppendPathAsValue(dst, v.text)
			default:
				dst = v.appendTo(dst, to)
			}
		}
	}
	return dst
}

// appendOtherPairs appends to a query, which begins at dst[start], those pairs of q whose names
// neither template has. It returns whether that leaves a query without pairs.
func (sub *substitution) appendOtherPairs(dst []byte, start int, q queryState) (_ []byte, noPairs bool) {
	noPairs = len(dst) == start
	for at := 0; at <= len(q.text) && !q.noPairs; {
		key, pair := "", q.text
		if sub.url != nil {
			key, pair = query.First(q.text[at:])
		}
		at += len(pair) + 1
		if sub.url != nil && sub.url.hasName(key) {
			continue
		}
		if !noPairs {
			dst = append(dst, '&')
		}
		dst, noPairs = append(dst, pair...), false
	}
	return dst, noPairs
}
