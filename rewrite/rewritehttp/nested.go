package rewritehttp

// Undoing each rewrite once where several places map one response.
//
// The Inverse of a request leads all the way back to the client, or to the innermost Handler, because it
// cannot know whether an outer handler will map the response too. So it leaves its results in the Records
// on that way, and their Inverses skip them. Asking the outer writer instead would fail behind any
// middleware whose own writer has no Unwrap method.

import (
	"strings"

	"github.com/readdress/readdress/internal/httpcopy"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/rewrite"
)

// A place is where a response is mapped. With one Record, a proxy comes first and a mount last.
type place uint8

const (
	anywhere place = iota // MapHeader
	inProxy               // ModifyResponse
	inWriter              // a ResponseWriter of the caller
	inMount               // the writer of a Handler
)

// A mapper applies an Inverse to the header of one response.
type mapper struct {
	inverse  rewrite.Inverse
	place    place
	record   *httpcopy.Record         // nil unless the Inverse is that of a request
	mount    *httpcopy.Mount          // nil unless that request is behind a Handler
	noted    map[httpcopy.Mapped]bool // the identities of the values that the Record has been told of
	cancels  bool                     // the rewrites have led back to the client's path
	restored string                   // the prefix, if a base path has put it back
}

func newMapper(inverse rewrite.Inverse, at place) mapper {
	x := inrewrite.Exchange(inverse)
	record, _ := x.Record.(*httpcopy.Record)
	m := mapper{inverse: inverse, place: at, record: record, mount: record.Mount()}
	if record == nil {
		return m
	}
	if at == anywhere && !x.InProcess {
		m.place = inProxy
	}
	m.cancels = record.Result.Changed()&rewrite.PathChanged != 0 && record.NewPath == record.Client().Path
	if x.RestoresPrefix {
		m.restored = inverse.Prefix()
	}
	if mapped := record.Mapped(); mapped != nil {
		m.noted = make(map[httpcopy.Mapped]bool, len(mapped))
		for _, each := range mapped {
			m.noted[identity(each)] = true
		}
	}
	return m
}

// mapValue returns the client's form of a value of h, and whether that differs.
func (m *mapper) mapValue(h mappedHeader, value string) (string, bool) {
	switch {
	case m.isDone(h, value):
		rest := m.inverse.Without(h.kind)
		if m.place == inMount {
			rest = rest.Without(rewrite.MapCookieDomain)
		}
		return h.method(rest, value)
	case m.mount != nil && m.isPublic(h, value):
		to, changed := h.method(m.inverse.Without(h.kind), value)
		m.tellEveryone(h, to)
		return to, changed
	}
	to, changed := h.method(m.inverse, value)
	switch {
	case m.record == nil:
	case m.place == inMount:
		if !changed && m.isOutsideBase(value) {
			return h.method(inverseOfMount(m.mount, nil), value)
		}
	case m.mount != nil && m.mount.IsLatestRewrite(m.record):
		if changed || inrewrite.IsDerived(m.inverse) { // the mount could not do better
			m.tell(&m.mount.Record, h, to)
		}
	default:
		m.tellUndone(h, value, to)
	}
	return to, changed
}

// isDone reports whether a value has been mapped further inside. What a proxy has noted in its own
// Record is from an earlier attempt if a proxy reads it.
func (m *mapper) isDone(h mappedHeader, value string) bool {
	if m.noted == nil {
		return false
	}
	byLater := identity(httpcopy.Mapped{Header: h.name, Value: value})
	byProxy := byLater
	byProxy.ByOwnProxy = true
	return m.noted[byLater] || m.place != inProxy && m.noted[byProxy]
}

// isOutsideBase reports whether a value was left alone because it is not below the base path of the
// mount's upstream. No URL of a client leads there, so it is taken for one that a handler has written.
func (m *mapper) isOutsideBase(value string) bool {
	to := m.mount.Upstream()
	needsNoChange := m.restored != "" && strings.Contains(value, m.restored)
	return to != nil && to.HasBase() && !needsNoChange
}

// isPublic reports whether a value is meant for the client as it is, either because the caller says so
// with Inverse.Without, or because it sends the client back to the page that it came from.
func (m *mapper) isPublic(h mappedHeader, value string) bool {
	return inrewrite.Omits(m.inverse, h.kind) || value == m.mount.Referer && liesBelow(value, prefixOf(m.record))
}

// tellEveryone keeps all outer handlers from mapping a value, even those beyond the mount.
func (m *mapper) tellEveryone(h mappedHeader, value string) {
	for latest := m.record; latest != nil; latest = latest.Mount().Earlier() {
		for record := latest; record != nil; record = record.Outer() {
			m.tell(record, h, value)
		}
	}
}

// tellUndone records what undoing the rewrites makes of a value, which has been mapped to to. The
// result of an explicit mapping, or a cookie that only gets another domain, still lacks the outer prefixes.
func (m *mapper) tellUndone(h mappedHeader, value, to string) {
	outer := m.record.Outer()
	if outer == nil && m.place != inProxy {
		return
	}
	undone := to
	if inrewrite.HasMappings(m.inverse) {
		undone, _ = h.method(m.inverse.With(nil), value)
	}
	before := urlOf(h.name, value)
	hasPrefixes := urlOf(h.name, undone) != before || liesBelow(before, m.restored)
	if hasPrefixes && m.place == inProxy {
		m.tell(m.record, h, undone)
	}
	for record := outer; record != nil && (hasPrefixes || m.cancels); record = record.Outer() {
		m.tell(record, h, undone)
	}
}

// tell notes a value in a Record. It does not repeat itself if a caller maps many responses for one request.
func (m *mapper) tell(record *httpcopy.Record, h mappedHeader, value string) {
	isOwn := record == m.record
	note := httpcopy.Mapped{Header: h.name, Value: value, ByOwnProxy: isOwn && m.place == inProxy}
	isRepeated := isOwn && m.noted != nil && m.noted[identity(note)]
	if !isRepeated {
		record.AddMapped(note)
	}
}

// identity returns the part of a note by which an outer mount recognizes its value, even if a middleware
// in between has added to a URL's query, or has signed a cookie or changed its other attributes.
func identity(note httpcopy.Mapped) httpcopy.Mapped {
	if note.Header != "Set-Cookie" {
		note.Value, _, _ = strings.Cut(note.Value, "#")
		note.Value, _, _ = strings.Cut(note.Value, "?")
		return note
	}
	pair, _, _ := strings.Cut(note.Value, ";")
	name, _, _ := strings.Cut(pair, "=")
	note.Value = name + ";" + urlOf(note.Header, note.Value)
	return note
}

// urlOf returns the Path of a cookie, and any other value as it is.
func urlOf(header, value string) (path string) {
	if header != "Set-Cookie" {
		return value
	}
	_, attributes, _ := strings.Cut(value, ";")
	for attribute := range strings.SplitSeq(attributes, ";") {
		key, text, _ := strings.Cut(attribute, "=")
		if strings.EqualFold(strings.TrimSpace(key), "path") {
			path = strings.TrimSpace(text)
		}
	}
	return path
}
