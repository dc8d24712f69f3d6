package rewritehttp

// Undoing each rewrite once where mounts are nested.
//
// The Inverse of a request leads all the way back to the client, because it cannot know whether
// an outer handler will map the response too. So it leaves its results in the outer Records, and
// their Inverses skip them. Asking the outer writer instead would fail behind any middleware whose
// own writer has no Unwrap method.

import (
	"strings"

	"github.com/readdress/readdress/internal/httpcopy"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/rewrite"
)

// A mapper applies an Inverse to the header of one response.
type mapper struct {
	inverse rewrite.Inverse
	done    map[httpcopy.Mapped]bool // the identities of the values that inner mounts have mapped
	outer   *httpcopy.Record         // nil unless the request was rewritten before
	cancels bool                     // the rewrites have led back to the client's path
}

func newMapper(inverse rewrite.Inverse) mapper {
	m := mapper{inverse: inverse}
	record, _ := inrewrite.Exchange(inverse).Record.(*httpcopy.Record)
	if record == nil {
		return m
	}
	m.outer = record.Outer()
	m.cancels = record.Result.Changed()&rewrite.PathChanged != 0 && record.NewPath == record.Client().Path
	if mapped := record.Mapped(); mapped != nil {
		m.done = make(map[httpcopy.Mapped]bool, len(mapped))
		for _, each := range mapped {
			m.done[identity(each.Header, each.Value)] = true
		}
	}
	return m
}

// mapValue returns the client's form of a value of h, and whether that differs.
func (m *mapper) mapValue(h mappedHeader, value string) (string, bool) {
	if m.done != nil && m.done[identity(h.name, value)] {
		return h.method(m.inverse.Without(rewrite.MapLocation).Without(rewrite.MapCookiePath), value)
	}
	if m.outer != nil {
		m.tellOuterMounts(h, value)
	}
	return h.method(m.inverse, value)
}

// tellOuterMounts records what undoing the rewrites makes of a value. The result of an explicit
// mapping, or a cookie that only gets another domain, still lacks the outer prefixes.
func (m *mapper) tellOuterMounts(h mappedHeader, value string) {
	undone, changed := h.method(m.inverse.With(nil).Without(rewrite.MapCookieDomain), value)
	if !changed && !m.cancels {
		return
	}
	for record := m.outer; record != nil; record = record.Outer() {
		record.AddMapped(httpcopy.Mapped{Header: h.name, Value: undone})
	}
}

// identity returns the part of a value by which an outer mount recognizes it, even if a middleware
// in between has added to a URL's query, or has signed a cookie or changed its other attributes.
func identity(header, value string) httpcopy.Mapped {
	if header != "Set-Cookie" {
		value, _, _ = strings.Cut(value, "#")
		value, _, _ = strings.Cut(value, "?")
		return httpcopy.Mapped{Header: header, Value: value}
	}
	pair, attributes, _ := strings.Cut(value, ";")
	name, _, _ := strings.Cut(pair, "=")
	path := ""
	for attribute := range strings.SplitSeq(attributes, ";") {
		key, text, _ := strings.Cut(attribute, "=")
		if strings.EqualFold(strings.TrimSpace(key), "path") {
			path = strings.TrimSpace(text)
		}
	}
	return httpcopy.Mapped{Header: header, Value: name + ";" + path}
}
