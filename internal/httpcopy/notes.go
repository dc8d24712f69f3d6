package httpcopy

// What an inner handler tells the outer ones about the response.

import "strings"

// A Note says what has happened to one value of a response header.
type Note struct {
	Kind          NoteKind
	Header, Value string
}

// A NoteKind is what a Note says. Each is one bit, so that several can be combined.
type NoteKind uint8

const (
	// Done says that the rewrites of the Record must not be undone in the value, or not again.
	Done NoteKind = 1 << iota
	// DoneByOwnProxy is Done from a proxy that has used the Record's own inverse. If a proxy
	// finds it, it is from an earlier attempt, and does not apply.
	DoneByOwnProxy
	// PublicPath says that the value has the client's own path, but perhaps not its scheme and host.
	PublicPath
	// HostFilled says that the value was written without a host, and has been given the client's.
	HostFilled
	// DomainLeft limits Done to the Path of a cookie.
	DomainLeft
	// DomainDone takes DomainLeft back, because a writer inside the mount has mapped or exempted the Domain.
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

// AddNoteToAll adds n to [Record.All].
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

// IndexNotes indexes those that rec has now. It allocates only if there are any.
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

// An identity is the part of a value by which an outer handler recognizes it, even if a middleware in
// between has added to a URL's query, or has signed a cookie or changed its other attributes.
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
