package httpcopy

// What an inner rewrite tells the outer ones about the response.

// A Mapped is the value of a response header from which all rewrites have been undone.
type Mapped struct {
	Header, Value string
	ByOwnProxy    bool // a proxy has mapped it with the Record's own inverse, and not with a later one
}

// Outer returns the Record that the request went through before w, or nil. It does not look past a [Mount].
func (w *Record) Outer() *Record { return recordIn(w.Context) }

// AddMapped notes that the inverse of w or of a later Record has produced m.
func (w *Record) AddMapped(m Mapped) {
	w.updateDetails(func(d *details) details { return details{d.scheme, d.flags, m, d} })
}

// Mapped returns all that AddMapped was given.
func (w *Record) Mapped() (all []Mapped) {
	for d := w.loadDetails(); d.earlier != nil; d = d.earlier {
		all = append(all, d.mapped)
	}
	return all
}
