package httpcopy

// Notes, with which nested handlers avoid undoing the same rewrite twice in a response.
//
// A proxy inside Mount("/en") turns the backend's Location /login into /en/login. The mount's ResponseWriter
// sees that header next, and must not add a second /en. So the proxy calls AddNote on the mount's Record (its
// state for this request; see record.go), and the mount finds that note with IndexNotes.
//
// A "place" is anything that maps the response: first a proxy, then the ResponseWriters ("writers") around it.
// Each reads only the Record of its own request. rewritehttp/nested.go decides which Records get which notes.

import "strings"

// A Note says what has happened to one value of a response header.
type Note struct {
	Kind          NoteKind
	Header, Value string
}

// A NoteKind is what a Note says to its reader, the later place that finds it. Each is one bit, so that several
// can be combined. A value is exempt if it must stay as it is, as after rewrite.Inverse.Without.
type NoteKind uint8

const (
	// Done says that a place has mapped or exempted the value. The reader does not map the URL, or a cookie's Path.
	Done NoteKind = 1 << iota
	// DoneByOwnProxy is the Done that a proxy leaves in the Record of its own request. Writers obey it, but
	// a proxy ignores it, because after a retry the backend's new response may have the same value.
	DoneByOwnProxy
	// PublicPath is left in all Records for a value from inside rewritehttp.Public, which has the client's
	// path already. The reader maps only the scheme and host, or a cookie's Domain.
	PublicPath
	// HostFilled is left in all Records by a place that has given the client's host to a URL such as
	// https:///x. The reader keeps that host, and maps the path.
	HostFilled
	// DomainLeft says that a cookie's Domain is still to be mapped, in spite of a Done. A place that has exempted
	// only the Path of "id=1; Path=/; Domain=internal" adds this note to the Records outside its mount.
	DomainLeft
	// DomainDone cancels DomainLeft. A writer that has obeyed DomainLeft, and has mapped or exempted the Domain,
	// adds this note for the mount around that writer, which would otherwise map the Domain again.
	DomainDone
)

// A noteList is immutable, and has the latest note first.
type noteList struct {
	note    Note
	earlier *noteList
}

// AddNote leaves n for those who map the response with the inverse of rec.
func (rec *Record) AddNote(n Note) {
	list := &noteList{note: n}
	for stored := false; !stored; {
		list.earlier = rec.notes.Load()
		stored = rec.notes.CompareAndSwap(list.earlier, list)
	}
}

// AddNoteToAll adds n to rec and to all Records before it, even those outside a mount.
func (rec *Record) AddNoteToAll(n Note) {
	for record := range rec.All {
		record.AddNote(n)
	}
}

// Notes iterates over what AddNote has been given.
func (rec *Record) Notes(yield func(Note) bool) {
	for list := rec.notes.Load(); list != nil; list = list.earlier {
		if !yield(list.note) {
			return
		}
	}
}

// A NoteIndex finds the notes of one Record by their values.
type NoteIndex map[identity]NoteKind

// IndexNotes indexes the notes that rec has now. It allocates only if there are any.
func (rec *Record) IndexNotes() (all NoteIndex) {
	for n := range rec.Notes {
		if all == nil {
			all = NoteIndex{}
		}
		all[identityOf(n.Header, n.Value)] |= n.Kind
	}
	return all
}

// About returns the kinds of all notes on a value.
func (all NoteIndex) About(header, value string) NoteKind {
	if all == nil {
		return 0
	}
	return all[identityOf(header, value)]
}

// Has reports whether k includes kind.
func (k NoteKind) Has(kind NoteKind) bool { return k&kind != 0 }

// An identity is the part of a value by which its notes are found: a cookie's name and Path, or a URL without
// its query and fragment. A middleware between two places may change the rest, as by signing the cookie.
type identity struct{ header, cookie, url string }

func identityOf(header, value string) identity {
	if header != "Set-Cookie" {
		value, _, _ = strings.Cut(value, "#")
		value, _, _ = strings.Cut(value, "?")
		return identity{header: header, url: value}
	}
	pair, _, _ := strings.Cut(value, ";")
	name, _, _ := strings.Cut(pair, "=")
	return identity{header, name, URLOf(header, value)}
}

// URLOf returns the Path of a cookie, and any other value as it is.
func URLOf(header, value string) (path string) {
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
