package httpcopy

// What an inner rewrite tells the outer ones about the response.

import "cmp"

// A Mapped is the value of a response header from which all rewrites have been undone.
type Mapped struct{ Header, Value string }

// details are the parts of a Record that nearly all requests have in common, so that one pointer
// can stand for them. They are immutable, because a handler behind http.TimeoutHandler may still be
// mapping its header while an outer one reads them.
type details struct {
	scheme  string   // of the client
	mapped  Mapped   // valid if earlier is set
	earlier *details // before mapped was added
}

var (
	plainDetails   = &details{scheme: "http"}
	secureDetails  = &details{scheme: "https"}
	unknownDetails = &details{}
)

// setScheme records the client's scheme in a new Record.
func (w *Record) setScheme(scheme string) {
	switch scheme {
	case plainDetails.scheme: // nil stands for it, which saves an atomic store
	case secureDetails.scheme:
		w.details.Store(secureDetails)
	case unknownDetails.scheme:
		w.details.Store(unknownDetails)
	default:
		w.details.Store(&details{scheme: scheme})
	}
}

func (w *Record) loadDetails() *details { return cmp.Or(w.details.Load(), plainDetails) }

// Outer returns the Record that the request went through before w, or nil.
func (w *Record) Outer() *Record {
	outer, _ := w.Context.Value(recordKey{}).(*Record)
	return outer
}

// AddMapped notes that the inverse of a later Record has produced m.
func (w *Record) AddMapped(m Mapped) {
	for stored := false; !stored; {
		old := w.details.Load()
		earlier := cmp.Or(old, plainDetails)
		stored = w.details.CompareAndSwap(old, &details{earlier.scheme, m, earlier})
	}
}

// Mapped returns all that AddMapped was given.
func (w *Record) Mapped() (all []Mapped) {
	for d := w.loadDetails(); d.earlier != nil; d = d.earlier {
		all = append(all, d.mapped)
	}
	return all
}
