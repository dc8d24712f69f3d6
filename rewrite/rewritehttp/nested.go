package rewritehttp

// Undoing each rewrite once where several places map one response.
//
// The Inverse of a request leads all the way back to the client, or to the innermost Handler, because it
// cannot know whether an outer handler will map the response too. So it leaves notes in the Records
// on that way, and their Inverses skip its results. Asking the outer writer instead would fail behind any
// middleware whose own writer has no Unwrap method. docs/architecture.md follows an example.

import (
	"bytes"
	"strings"

	"github.com/readdress/readdress/internal/escape"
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
	record   *httpcopy.Record   // nil unless the Inverse is that of a request
	mount    *httpcopy.Mount    // nil unless that request is behind a Handler
	notes    httpcopy.NoteIndex // of the Record
	public   httpcopy.Kinds     // what a Public around this place exempts
	cancels  bool               // the rewrites have led back to the client's path
	restored string             // the prefix, if a base path has put it back

	filledHost string // set only in mapFilled
}

func newMapper(inverse rewrite.Inverse, at place) mapper {
	x := inrewrite.Exchange(inverse)
	record, _ := x.Record.(*httpcopy.Record)
	m := mapper{inverse: inverse, place: at, record: record, mount: record.Mount(), public: httpcopy.Kinds(x.Public)}
	if record == nil {
		return m
	}
	if at == anywhere && !x.InProcess {
		m.place = inProxy
	}
	m.cancels = record.Result.Changed()&rewrite.PathChanged != 0 && record.NewPath == record.Client.Path
	if x.RestoresPrefix {
		m.restored = inverse.Prefix()
	}
	m.notes = record.IndexNotes()
	return m
}

// mapValue returns the client's form of a value of h, and whether that differs.
func (m *mapper) mapValue(h mappedHeader, value string) (string, bool) {
	noted := m.notes.About(h.name, value)
	c := m.classify(h, value, noted)
	if filled, host := m.fillHost(h, value, noted); host != "" {
		to := m.mapFilled(h, c, filled, host)
		return to, to != value
	}
	to := m.convert(h, c, value)
	m.tellOuter(h, c, value, to)
	return to, to != value
}

// A class says how much of a value is left to map.
type class uint8

const (
	unmapped   class = iota // it is as the upstream or the handler wrote it
	done                    // it has been mapped further inside
	pathDone                // it is a cookie of which only the Domain is left
	verbatim                // it is meant for the client as it is
	publicPath              // only its scheme, host or domain are left
)

// classify is the first step of mapValue.
func (m *mapper) classify(h mappedHeader, value string, noted httpcopy.NoteKind) class {
	if m.place == inProxy { // these are from an earlier attempt
		noted &^= httpcopy.DoneByOwnProxy | httpcopy.PublicPath
	}
	switch {
	case noted.Has(httpcopy.DomainLeft) && !noted.Has(httpcopy.DomainDone):
		return pathDone
	case noted.Has(httpcopy.Done), noted.Has(httpcopy.DoneByOwnProxy):
		return done
	case m.mount != nil && m.isVerbatim(h, value):
		return verbatim
	case m.public.Has(h.kind), noted.Has(httpcopy.PublicPath):
		return publicPath
	}
	return unmapped
}

// isVerbatim reports whether the caller has exempted a value with Inverse.Without, or whether it sends
// the client back to the page that it came from.
func (m *mapper) isVerbatim(h mappedHeader, value string) bool {
	return inrewrite.Omits(m.inverse, h.kind) || value == m.mount.Referer && liesBelow(value, prefixOf(m.record))
}

// convert is the second step, which maps a value. Explicit mappings apply to every class.
func (m *mapper) convert(h mappedHeader, c class, value string) (to string) {
	switch {
	case c == unmapped:
		to = m.undo(h, value)
	case c == publicPath:
		to, _ = h.method(inrewrite.KeepingPaths(m.inverse, m.record.First().Client), value)
	case c == done && m.place == inMount:
		to, _ = h.method(m.inverse.Without(h.kind).Without(rewrite.MapCookieDomain), value)
	default:
		to, _ = h.method(m.inverse.Without(h.kind), value)
	}
	return to
}

// undo maps all of a value.
func (m *mapper) undo(h mappedHeader, value string) string {
	to, changed := h.method(m.inverse, value)
	if changed || m.place != inMount || !m.isOutsideBase(value) {
		return to
	}
	inProcess := inverseOfMount(m.mount, nil)
	if m.filledHost != "" {
		inProcess = inrewrite.WithFinalHost(inProcess, m.filledHost)
	}
	to, _ = h.method(inProcess, value)
	return to
}

// isOutsideBase reports whether a value was left alone because it is not below the base path of the
// mount's upstream. No URL of a client leads there, so it is taken for one that a handler has written.
func (m *mapper) isOutsideBase(value string) bool {
	to := m.mount.Upstream()
	needsNoChange := m.restored != "" && containsInAnySpelling(value, m.restored)
	return to != nil && to.HasBase() && !needsNoChange
}

// containsInAnySpelling reports whether value has a spelling of path. It allocates unless that is the same one.
func containsInAnySpelling(value, path string) bool {
	canonical := func(s string) []byte { return escape.AppendNormal(nil, string(escape.AppendPath(nil, s)), true) }
	return strings.Contains(value, path) || bytes.Contains(canonical(value), canonical(path))
}

// tellOuter is the third step. It leaves notes on to, the result for a value.
func (m *mapper) tellOuter(h mappedHeader, c class, value, to string) {
	switch {
	case m.record == nil, c == done:
	case c == pathDone:
		hasDecided := to != value || inrewrite.Omits(m.inverse, rewrite.MapCookieDomain)
		if hasDecided && m.mount != nil {
			m.mount.Record.AddNote(httpcopy.Note{Kind: httpcopy.DomainDone, Header: h.name, Value: to})
		}
	case c == verbatim:
		m.tellVerbatim(h, to)
	case c == publicPath:
		m.tellPublic(h, value, to)
	case m.place == inMount: // it has undone only its own rewrite
	case m.mount != nil && m.mount.IsLatestRewrite(m.record):
		if to != value || inrewrite.KnowsPathRewrite(m.inverse) { // the mount could not do better
			m.tellDone(&m.mount.Record, h, to)
		}
	default:
		m.tellUndone(h, value, to)
	}
}

// tellVerbatim keeps all outer handlers from mapping a value. If only a cookie's Path is exempt, the mounts
// past the innermost one still have to map its Domain, because their rules may have set the host.
func (m *mapper) tellVerbatim(h mappedHeader, to string) {
	mapsDomain := h.kind == rewrite.MapCookiePath && !inrewrite.Omits(m.inverse, rewrite.MapCookieDomain)
	for record := range m.record.All {
		m.tellDone(record, h, to)
		if mapsDomain && record.Mount() != m.mount {
			record.AddNote(httpcopy.Note{Kind: httpcopy.DomainLeft, Header: h.name, Value: to})
		}
	}
}

// tellPublic keeps all outer handlers from mapping the path of to, and those up to the mount from
// mapping its origin again.
func (m *mapper) tellPublic(h mappedHeader, value, to string) {
	if !m.notes.About(h.name, to).Has(httpcopy.PublicPath) {
		m.record.AddNoteToAll(httpcopy.Note{Kind: httpcopy.PublicPath, Header: h.name, Value: to})
	}
	hasOrigin := m.place == inProxy || to != value // a writer may not know the upstream's address
	if m.place == inMount || !hasOrigin {
		return
	}
	for record := m.record; record != nil; record = record.Outer() {
		m.tellDone(record, h, to)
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
	before := httpcopy.URLOf(h.name, value)
	hasPrefixes := httpcopy.URLOf(h.name, undone) != before || liesBelow(before, m.restored)
	if hasPrefixes && m.place == inProxy {
		m.tellDone(m.record, h, undone)
	}
	for record := outer; record != nil && (hasPrefixes || m.cancels); record = record.Outer() {
		m.tellDone(record, h, undone)
	}
}

// tellDone keeps the inverse of a Record from mapping a value. It does not repeat itself if a caller
// maps many responses for one request.
func (m *mapper) tellDone(record *httpcopy.Record, h mappedHeader, value string) {
	kind, isOwn := httpcopy.Done, record == m.record
	if isOwn && m.place == inProxy {
		kind = httpcopy.DoneByOwnProxy
	}
	isRepeated := isOwn && m.notes.About(h.name, value).Has(kind)
	if !isRepeated {
		record.AddNote(httpcopy.Note{Kind: kind, Header: h.name, Value: value})
	}
}
