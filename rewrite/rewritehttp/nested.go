package rewritehttp

// Undoing each rewrite only once, although nested handlers all map the same response back.
//
// Take Mount("/shop", Mount("/en", proxy)), where the backend redirects to /login. The Location passes three
// places that can map it, and each of them calls mapper.mapValue:
//
//	the proxy's ModifyResponse   makes /en/login, and leaves a note for the next place that this value is done
//	the ResponseWriter of /en    finds the note, and keeps /en/login
//	the ResponseWriter of /shop  has no note, and makes /shop/en/login
//
// A place cannot ask whether a writer around it will map the response too, because a middleware's writer may
// hide that writer. So it must leave a note for every later place that would undo the same rewrite again.
//
// Notes are kept in Records. Each rewrite adds a Record to the request's context; the earlier ones are "outer".
// A place reads the notes in its request's latest Record. It undoes the rewrites from there outwards, and stops
// after that of the nearest mount (a Handler or Mount). Above, the first two places share the Record of /en.

import (
	"bytes"
	"strings"

	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/internal/httpcopy"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/rewrite"
)

// A place is where a response is mapped. Of those that share a Record, a proxy comes first and a mount last.
type place uint8

const (
	inMapHeader place = iota // MapHeader
	inProxy                  // ModifyResponse
	inWriter                 // a ResponseWriter of the caller
	inMount                  // the writer of a Handler
)

// A mapper applies an Inverse to the header of one response, at one place. Its methods get one value and its
// header h. h.mapWith(inverse, value) maps that value, and h.kind says whether it is a URL or a cookie.
type mapper struct {
	inverse        rewrite.Inverse
	place          place
	record         *httpcopy.Record   // from which the Inverse was made, or nil
	mount          *httpcopy.Mount    // the innermost mount around this place, or nil
	notes          httpcopy.NoteIndex // those in record; httpcopy.NoteKind describes the kinds
	public         httpcopy.Kinds     // where the handler writes the client's full paths; see Public
	rewritesCancel bool               // the rules have changed the path, and then changed it back
	restoredPrefix string             // "/en" if the rules remove /en and the target is http://web/en

	filledHost string // the host given to a URL that had none; see empty_host.go
}

func newMapper(inverse rewrite.Inverse, at place) mapper {
	x := inrewrite.Exchange(inverse)
	record, _ := x.Record.(*httpcopy.Record)
	m := mapper{inverse: inverse, place: at, record: record, mount: record.Mount(), public: httpcopy.Kinds(x.Public)}
	if record == nil {
		return m
	}
	if at == inMapHeader && !x.InProcess { // a proxy calls MapHeader in place of ModifyResponse
		m.place = inProxy
	}
	m.rewritesCancel = record.Result.Changed()&rewrite.PathChanged != 0 && record.NewPath == record.Client.Path
	if x.RestoresPrefix {
		m.restoredPrefix = inverse.Prefix()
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

// A class says how much of a value is left to map. It also decides which notes tellOuter leaves.
type class uint8

const (
	unmapped   class = iota // all is left: the value is as the upstream or the handler wrote it
	done                    // a place further inside has mapped it, like /en/login at the writer of /en
	pathDone                // it is a cookie of which only the Domain is left
	verbatim                // its URL or Path is exempt from mapping; see isVerbatim
	publicPath              // the handler itself wrote /shop/en/login, so only scheme, host or Domain are left
)

// classify is the first step of mapValue. noted has the kinds of the notes on the value.
func (m *mapper) classify(h mappedHeader, value string, noted httpcopy.NoteKind) class {
	if m.place == inProxy { // a proxy is the first place, so such notes are from an attempt before a retry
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

// isVerbatim reports whether the caller has exempted a value with Inverse.Without, or whether the value is
// the request's Referer and has the prefix already, as when a handler sends the client back to its last page.
func (m *mapper) isVerbatim(h mappedHeader, value string) bool {
	return inrewrite.Omits(m.inverse, h.kind) || value == m.mount.Referer && liesBelow(value, prefixOf(m.record))
}

// convert is the second step, which maps what the class has left. Even a value that is done goes through an
// Inverse, which applies the user's explicit rewrite.Mappings and rejects control bytes. Without(h.kind) makes
// the Inverse keep a URL or a cookie's Path otherwise, but still map a cookie's Domain.
func (m *mapper) convert(h mappedHeader, c class, value string) (to string) {
	switch {
	case c == unmapped:
		to = m.undo(h, value)
	case c == publicPath:
		to, _ = h.mapWith(inrewrite.KeepingPaths(m.inverse, m.record.First().Client), value)
	case c == done && m.place == inMount: // the place inside has decided about the Domain too
		to, _ = h.mapWith(m.inverse.Without(h.kind).Without(rewrite.MapCookieDomain), value)
	default: // pathDone, verbatim, or done at another place
		to, _ = h.mapWith(m.inverse.Without(h.kind), value)
	}
	return to
}

// undo maps all of a value. A mount may need two tries. If the proxy's target is http://web/v2, the Inverse of
// the mount of /en maps only URLs below that base path, /v2. But a /login without a note may come from this
// process, as from the proxy's ErrorHandler. So the second try ignores the upstream, and gives /en/login.
func (m *mapper) undo(h mappedHeader, value string) string {
	to, changed := h.mapWith(m.inverse, value)
	if changed || m.place != inMount || !m.isOutsideBase(value) {
		return to
	}
	inProcess := inverseOfMount(m.mount, nil)
	if m.filledHost != "" {
		inProcess = inrewrite.WithFinalHost(inProcess, m.filledHost)
	}
	to, _ = h.mapWith(inProcess, value)
	return to
}

// isOutsideBase reports whether a value that the mount has left unchanged lies outside the upstream's base
// path. With the target http://web/en, the value /en/login is unchanged although it lies inside.
func (m *mapper) isOutsideBase(value string) bool {
	to := m.mount.Upstream()
	needsNoChange := m.restoredPrefix != "" && containsInAnySpelling(value, m.restoredPrefix)
	return to != nil && to.HasBase() && !needsNoChange
}

// containsInAnySpelling reports whether value contains path, however the two are escaped. It allocates
// unless value contains the very bytes of path.
func containsInAnySpelling(value, path string) bool {
	canonical := func(s string) []byte { return escape.AppendNormal(nil, string(escape.AppendPath(nil, s)), true) }
	return strings.Contains(value, path) || bytes.Contains(canonical(value), canonical(path))
}

// tellOuter is the third step. It leaves notes about the mapped value, to, which the later places will see.
// Most notes go no further than the nearest mount, /en, because /shop still has to add its prefix. Only a
// verbatim value and a public path must get no prefix at all, so their notes go to all Records.
func (m *mapper) tellOuter(h mappedHeader, c class, value, to string) {
	switch {
	case m.record == nil, c == done: // there is no Record to write to, or nothing new to say
	case c == pathDone:
		hasDecided := to != value || inrewrite.Omits(m.inverse, rewrite.MapCookieDomain)
		if hasDecided && m.mount != nil { // keep the mount around this writer from mapping the Domain again
			m.mount.Record.AddNote(httpcopy.Note{Kind: httpcopy.DomainDone, Header: h.name, Value: to})
		}
	case c == verbatim:
		m.tellVerbatim(h, to)
	case c == publicPath:
		m.tellPublic(h, value, to)
	case m.place == inMount: // c is unmapped from here on; a mount is the last to read its Record
	case m.mount != nil && m.mount.IsLatestRewrite(m.record): // the proxy of the example
		// This place has put /en back, so the mount must not. But the proxy cannot map a path if one of its own
		// Forward rules, such as SetPath, cannot be undone. Then the value gets no note, and the mount adds /en.
		if to != value || inrewrite.KnowsPathRewrite(m.inverse) {
			m.tellDone(&m.mount.Record, h, to)
		}
	default: // there is no mount, or a Middleware has rewritten the request inside it
		m.tellUndone(h, value, to)
	}
}

// tellVerbatim keeps all later places from mapping a value. If only a cookie's Path is exempt, the places
// outside the innermost mount still have to map its Domain, because their rules may have set the host.
func (m *mapper) tellVerbatim(h mappedHeader, to string) {
	mapsDomain := h.kind == rewrite.MapCookiePath && !inrewrite.Omits(m.inverse, rewrite.MapCookieDomain)
	for record := range m.record.All {
		m.tellDone(record, h, to)
		if mapsDomain && record.Mount() != m.mount {
			record.AddNote(httpcopy.Note{Kind: httpcopy.DomainLeft, Header: h.name, Value: to})
		}
	}
}

// tellPublic keeps all later places from mapping the path of to. If this place has mapped the origin (the
// scheme and host), it also keeps the places up to the innermost mount from mapping the origin again.
func (m *mapper) tellPublic(h mappedHeader, value, to string) {
	if !m.notes.About(h.name, to).Has(httpcopy.PublicPath) {
		m.record.AddNoteToAll(httpcopy.Note{Kind: httpcopy.PublicPath, Header: h.name, Value: to})
	}
	isOriginMapped := m.place == inProxy || to != value // a writer may not know the upstream's address
	if m.place == inMount || !isOriginMapped {
		return
	}
	for record := m.record; record != nil; record = record.Outer() {
		m.tellDone(record, h, to)
	}
}

// tellUndone marks a value as done in the outer Records, whose rewrites this place has undone along with its
// own. With a Middleware that removes /shop and then one that removes /en, a place behind both makes
// /shop/en/login. The note keeps a writer between the two from adding /shop again.
func (m *mapper) tellUndone(h mappedHeader, value, to string) {
	outer := m.record.Outer()
	// Only a proxy leaves a note in its own Record. A writer is assumed to be the last place that reads its Record.
	// That is a known limit: two writers with the same Record both add the prefix.
	if outer == nil && m.place != inProxy {
		return
	}
	// The note is about the value as it would be without explicit Mappings. If one of them has given another
	// result, that result has no note, and so still gets the outer prefixes.
	undone := to
	if inrewrite.HasMappings(m.inverse) {
		undone, _ = h.mapWith(m.inverse.With(nil), value)
	}
	// A changed URL or Path shows that the rewrites were undone; a changed Domain does not. An unchanged value
	// needs a note too if a removed prefix was put back, by the target (restoredPrefix) or by a later rule
	// (rewritesCancel). A place that knows only of the removal would turn /shop/login into /shop/shop/login.
	before := httpcopy.URLOf(h.name, value)
	isUndone := httpcopy.URLOf(h.name, undone) != before || liesBelow(before, m.restoredPrefix)
	if isUndone && m.place == inProxy { // a writer around the proxy may use the same Record
		m.tellDone(m.record, h, undone)
	}
	for record := outer; record != nil && (isUndone || m.rewritesCancel); record = record.Outer() {
		m.tellDone(record, h, undone)
	}
}

// tellDone keeps the places that read record from mapping a value. It does not add a note to m's own Record
// twice, because a caller may map many responses for one request.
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
