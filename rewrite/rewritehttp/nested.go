package rewritehttp

// Undoing each rewrite only once where several places map one response.
//
// A place is a proxy's ModifyResponse or a ResponseWriter, such as that of a mount (a Handler or Mount). Each
// rewrite leaves a Record in the request's context. A place undoes the rewrites of its request's Record and of
// the outer (earlier) ones, back to the innermost mount. It cannot ask whether a writer around it will map the
// response too, because a middleware's writer may hide that one. So each place classifies a value by the notes
// in its own Record, converts what is left to map, and leaves notes in the Records that later places read.
//
// Take Mount("/shop", Mount("/en", proxy)), where the backend redirects to /login:
//
//	ModifyResponse   finds no note, makes /en/login, and notes that value as done in the Record of /en
//	writer of /en    finds the note, and keeps /en/login
//	writer of /shop  finds no note in its own Record, and makes /shop/en/login
//
// A change has to keep this: no later place undoes a rewrite again. tellUndone names an exception.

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

// A mapper applies an Inverse to the header of one response, at one place. The kinds of notes are described
// in internal/httpcopy/notes.go.
type mapper struct {
	inverse        rewrite.Inverse
	place          place
	record         *httpcopy.Record   // from which the Inverse was made, or nil
	mount          *httpcopy.Mount    // the innermost mount around this place, or nil
	notes          httpcopy.NoteIndex // of the Record
	public         httpcopy.Kinds     // the kinds of values in which Public says that the paths are the client's
	rewritesCancel bool               // the rules have changed the path, and then changed it back
	restoredPrefix string             // the removed prefix, if the upstream's base path has put it back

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
	done                    // a place further inside has mapped it
	pathDone                // it is a cookie of which only the Domain is left
	verbatim                // its URL or Path is exempt from mapping; see isVerbatim
	publicPath              // it has the client's path (see Public), so only scheme, host or Domain are left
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

// convert is the second step, which maps a value. Whatever the class, it applies explicit mappings and rejects
// control bytes. Inverse.Without(h.kind) keeps a URL or a cookie's Path, but still maps a cookie's Domain.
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

// undo maps all of a value. If a proxy's target is http://web/v2, the mount around it expects URLs below the
// base path /v2. No URL of a client leads to the upstream's /login, so the mount takes that value for one from
// a handler in this process, such as the proxy's ErrorHandler, and tries it again as if there were no upstream.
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
// path. If that base path is the removed prefix, /shop, then /shop/login is unchanged although it lies inside.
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

// tellOuter is the third step. It leaves notes about to, which is what convert has made of value. Each case
// writes to the Records of the later places that would otherwise repeat the work. Usually those end at the
// innermost mount, because the mounts around it still have to add their prefixes. Only a verbatim value and a
// public path must get no prefix at all, so their notes go to all Records.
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
	case m.mount != nil && m.mount.IsLatestRewrite(m.record):
		// This place has undone the mount's rewrite, so the mount must not. The exception is a value that has
		// stayed unchanged because a Forward rule such as SetPath cannot be undone. The mount ignores Forward
		// rules, so it can still add its prefix to that value.
		if to != value || inrewrite.KnowsPathRewrite(m.inverse) {
			m.tellDone(&m.mount.Record, h, to)
		}
	default:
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

// tellUndone marks a value as done in the outer Records, where the latest rewrite is not a mount's but, for
// example, a Middleware's. The note is about the value as it would be without explicit mappings. If such a
// mapping has given another result, that result has no note, and so still gets the outer prefixes.
func (m *mapper) tellUndone(h mappedHeader, value, to string) {
	outer := m.record.Outer()
	// Only a proxy writes to its own Record here. A writer is assumed to be the last place that reads its Record,
	// so two writers with the same Record both add the prefix.
	if outer == nil && m.place != inProxy {
		return
	}
	undone := to
	if inrewrite.HasMappings(m.inverse) {
		undone, _ = h.mapWith(m.inverse.With(nil), value)
	}
	// A changed URL or Path shows that the rewrites were undone; a changed Domain does not. An unchanged
	// /shop/login needs a note too if the rules have removed /shop and a base path or a later rule has put
	// it back, because a place that knows only of the removal would make /shop/shop/login.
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
