package rewritehttp

// Undoing each rewrite only once, although nested handlers all map the same response back.
//
// Take Mount("/shop", Mount("/en", proxy)), where the backend redirects to /login. The Location passes three
// "places" that can map it. Each calls mapper.mapValue, and may leave a note for the places after it:
//
//	place                        reads the Record of   and makes
//	the proxy's ModifyResponse   /en                   /en/login, with a note that this value is done
//	the ResponseWriter of /en    /en                   no change, because it finds that note
//	the ResponseWriter of /shop  /shop                 /shop/en/login, because it finds no note
//
// A Record is what each rewrite adds to the request's context, and it holds the notes. A place reads only its
// "own" Record, the latest of its request. It undoes the rewrites from there outwards, up to and including that
// of the nearest mount (a Handler or Mount). It cannot see the writers around it, which a middleware may hide,
// so it must leave a note in every Record whose reader would undo the same rewrite again.

import (
	"bytes"
	"strings"

	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/internal/httpcopy"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/rewrite"
)

// A place is where a response is mapped. The order of the constants means nothing. If several places share
// a Record, the response passes the proxy first and the mount last.
type place uint8

const (
	inMapHeader place = iota // a handler's call of MapHeader
	inProxy                  // ModifyResponse, or a proxy's call of MapHeader
	inWriter                 // a ResponseWriter that the user has made
	inMount                  // the ResponseWriter of a mount
)

// A mapper applies an Inverse to the header of one response, at one place. Its methods get one value and its
// header h. h.mapWith(inverse, value) maps that value, and h.kind says whether it is a URL or a cookie.
type mapper struct {
	inverse        rewrite.Inverse
	place          place
	record         *httpcopy.Record   // its own Record, from which the Inverse was made, or nil
	mount          *httpcopy.Mount    // the nearest mount, or nil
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

// mapValue returns the client's form of a value of h, and whether that differs. Its three steps are classify,
// convert and leaveNotes.
func (m *mapper) mapValue(h mappedHeader, value string) (string, bool) {
	noted := m.notes.About(h.name, value)
	c := m.classify(h, value, noted)
	if filled, host := m.fillHost(h, value, noted); host != "" { // rare: a URL such as https:///login
		to := m.mapFilled(h, c, filled, host)
		return to, to != value
	}
	to := m.convert(h, c, value)
	m.leaveNotes(h, c, value, to)
	return to, to != value
}

// A class says how much of a value is left to map. The example needs only the first two. The others arise when
// the user opts out of mapping, with Inverse.Without or Public, and for a redirect to the Referer.
type class uint8

const (
	unmapped   class = iota // all is left, as for /login at the proxy and for /en/login at the writer of /shop
	done                    // nothing is left, as for /en/login at the writer of /en
	domainLeft              // only a cookie's Domain is left, since a place further inside has exempted its Path
	exempt                  // no place may map this URL, or this cookie's Path; see isExempt
	publicPath              // the handler itself wrote /shop/en/login, so only scheme, host or Domain are left
)

// classify returns the class of a value. noted has the kinds of the notes that earlier places have left on that
// value in m.record. The notes Done, DomainLeft and PublicPath each give the class of the same name. DomainDone
// cancels DomainLeft. DoneByOwnProxy is the Done that a proxy leaves in its own Record.
func (m *mapper) classify(h mappedHeader, value string, noted httpcopy.NoteKind) class {
	if m.place == inProxy { // a proxy is the first place, so such notes are from an attempt before a retry
		noted &^= httpcopy.DoneByOwnProxy | httpcopy.PublicPath
	}
	switch {
	case noted.Has(httpcopy.DomainLeft) && !noted.Has(httpcopy.DomainDone):
		return domainLeft
	case noted.Has(httpcopy.Done), noted.Has(httpcopy.DoneByOwnProxy):
		return done
	case m.mount != nil && m.isExempt(h, value):
		return exempt
	case m.public.Has(h.kind), noted.Has(httpcopy.PublicPath):
		return publicPath
	}
	return unmapped
}

// isExempt reports whether the caller has exempted a value with Inverse.Without, or whether the value is
// the request's Referer and has the prefix already, as when a handler sends the client back to its last page.
func (m *mapper) isExempt(h mappedHeader, value string) bool {
	return inrewrite.Omits(m.inverse, h.kind) || value == m.mount.Referer && liesBelow(value, prefixOf(m.record))
}

// convert maps what the class has left. Even a value that is done goes through an Inverse, which applies the
// user's explicit rewrite.Mappings and rejects control bytes. Apart from those, an Inverse Without(h.kind) keeps
// a URL or a cookie's Path, but still maps a cookie's Domain.
func (m *mapper) convert(h mappedHeader, c class, value string) (to string) {
	switch {
	case c == unmapped:
		to = m.undo(h, value)
	case c == publicPath:
		to, _ = h.mapWith(inrewrite.KeepingPaths(m.inverse, m.record.First().Client), value)
	case c == done && m.place == inMount: // the place inside has decided about the Domain too
		to, _ = h.mapWith(m.inverse.Without(h.kind).Without(rewrite.MapCookieDomain), value)
	default: // domainLeft, exempt, or done at another place
		to, _ = h.mapWith(m.inverse.Without(h.kind), value)
	}
	return to
}

// undo maps all of a value. The first try is enough, except at a mount whose proxy has a target with a base path,
// such as the /v2 of http://web/v2. The mount /en then maps only URLs below /v2. But the proxy's ErrorHandler,
// which runs in this process, may write a plain /login. A second try ignores the target, and gives /en/login.
func (m *mapper) undo(h mappedHeader, value string) string {
	to, changed := h.mapWith(m.inverse, value)
	if changed || m.place != inMount || !m.mayLieOutsideBase(value) {
		return to
	}
	inProcess := inverseOfMount(m.mount, nil)
	if m.filledHost != "" {
		inProcess = inrewrite.WithFinalHost(inProcess, m.filledHost)
	}
	to, _ = h.mapWith(inProcess, value)
	return to
}

// mayLieOutsideBase reports whether a base path may be the reason why the mount has left value unchanged. With
// the target http://web/en, the value /en/login has another reason: it is the client's path already.
func (m *mapper) mayLieOutsideBase(value string) bool {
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

// leaveNotes tells the later places about to, the mapped value. In the example, it tells only the mount /en,
// because /shop still has to add its prefix. In general:
//
//	class        note         in which Records
//	unmapped     Done         at most up to the nearest mount's, whose rewrite this place has undone
//	exempt       Done         all, since no mount may add a prefix
//	publicPath   PublicPath   all, for the same reason
//	domainLeft   DomainDone   the nearest mount's
func (m *mapper) leaveNotes(h mappedHeader, c class, value, to string) {
	switch {
	case m.record == nil, c == done: // there is no Record to write to, or nothing new to say
	case c == domainLeft:
		hasDecided := to != value || inrewrite.Omits(m.inverse, rewrite.MapCookieDomain)
		if hasDecided && m.mount != nil { // keep the mount around this writer from mapping the Domain again
			m.mount.Record.AddNote(httpcopy.Note{Kind: httpcopy.DomainDone, Header: h.name, Value: to})
		}
	case c == exempt:
		m.noteExempt(h, to)
	case c == publicPath:
		m.notePublic(h, value, to)
	case m.place == inMount: // c is unmapped from here on; no place reads the Record of a mount after the mount
	case m.mount != nil && m.mount.IsLatestRewrite(m.record): // the proxy of the example
		// The note keeps the mount from adding /en again. The exception is a proxy that could not map the value,
		// because one of its own rules, such as SetPath, cannot be undone. The mount then still has to add /en.
		if to != value || inrewrite.KnowsPathRewrite(m.inverse) {
			m.noteDone(&m.mount.Record, h, to)
		}
	default: // there is no mount, or a Middleware has rewritten the request inside it
		m.noteForMiddlewares(h, value, to)
	}
}

// noteExempt keeps all later places from mapping a value. But if only the Path of "id=1; Path=/; Domain=web" is
// exempt, the Domain still has to be mapped. If a rule of the outer mount, /shop, has set the host web, only that
// mount can do so. The Records outside the nearest mount therefore get DomainLeft too.
func (m *mapper) noteExempt(h mappedHeader, to string) {
	mapsDomain := h.kind == rewrite.MapCookiePath && !inrewrite.Omits(m.inverse, rewrite.MapCookieDomain)
	for record := range m.record.All {
		m.noteDone(record, h, to)
		if mapsDomain && record.Mount() != m.mount {
			record.AddNote(httpcopy.Note{Kind: httpcopy.DomainLeft, Header: h.name, Value: to})
		}
	}
}

// notePublic keeps all later places from mapping the path of to. If this place has mapped the origin too, as from
// http://web to https://shop.example, the places up to the nearest mount also get a Done.
func (m *mapper) notePublic(h mappedHeader, value, to string) {
	if !m.notes.About(h.name, to).Has(httpcopy.PublicPath) {
		m.record.AddNoteToAll(httpcopy.Note{Kind: httpcopy.PublicPath, Header: h.name, Value: to})
	}
	isOriginMapped := m.place == inProxy || to != value // a writer may not know the upstream's address
	if m.place == inMount || !isOriginMapped {
		return
	}
	for record := m.record; record != nil; record = record.Outer() {
		m.noteDone(record, h, to)
	}
}

// noteForMiddlewares leaves the notes for an unmapped value behind a Middleware, which is not a mount. If two
// Middlewares remove /shop and /en, a place behind both undoes both at once, and makes /shop/en/login. A note in
// the outer Record, that of /shop, keeps a writer between the two from adding /shop again.
func (m *mapper) noteForMiddlewares(h mappedHeader, value, to string) {
	outer := m.record.Outer()
	// In this function, a writer is assumed to be the last place that reads its own Record, and leaves no note there.
	// That is a known limit: two writers with the same Record both add the prefix.
	if outer == nil && m.place != inProxy {
		return
	}
	// The result of an explicit Mapping must get no note, so that it still gets the outer prefixes. The note is
	// therefore about the value as it would be without Mappings.
	withoutMappings := to
	if inrewrite.HasMappings(m.inverse) {
		withoutMappings, _ = h.mapWith(m.inverse.With(nil), value)
	}
	// Usually the URL, or a cookie's Path, has changed, and so needs the note. An unchanged /shop/login needs it too
	// if /shop was removed from the request and then put back, by the target (restoredPrefix) or by a later rule
	// (rewritesCancel). A place that knows only of the removal would make /shop/shop/login.
	before := httpcopy.URLOf(h.name, value)
	isChangedOrRestored := httpcopy.URLOf(h.name, withoutMappings) != before || liesBelow(before, m.restoredPrefix)
	if isChangedOrRestored && m.place == inProxy { // a writer around the proxy may use the same Record
		m.noteDone(m.record, h, withoutMappings)
	}
	for record := outer; record != nil && (isChangedOrRestored || m.rewritesCancel); record = record.Outer() {
		m.noteDone(record, h, withoutMappings)
	}
}

// noteDone keeps the places that read record from mapping a value. It does not repeat a note in m.record,
// because a caller may map many responses for one request. A retrying proxy ignores DoneByOwnProxy; see classify.
func (m *mapper) noteDone(record *httpcopy.Record, h mappedHeader, value string) {
	kind, isOwn := httpcopy.Done, record == m.record
	if isOwn && m.place == inProxy {
		kind = httpcopy.DoneByOwnProxy
	}
	isRepeated := isOwn && m.notes.About(h.name, value).Has(kind)
	if !isRepeated {
		record.AddNote(httpcopy.Note{Kind: kind, Header: h.name, Value: value})
	}
}
