package httpcopy

// The parts of a Record for which it has no room.

import (
	"cmp"
	"slices"
)

// details are the parts of a Record that nearly all requests have in common, so that one pointer
// can stand for them. They are immutable, because a handler behind http.TimeoutHandler may still be
// mapping its header while an outer one reads them.
type details struct {
	scheme  string // of the client's connection
	flags   flags
	note    Note     // valid if earlier is set
	earlier *details // before note was added
}

type flags uint8

const (
	isBalanced       flags = 1 << iota // hasHTTPSInURL held for this request or an earlier one
	isForward                          // the request was on its way to an upstream when it was copied
	isBehindMount                      // an outer Record is that of a Mount
	hasSecureBackend                   // see SetSecureBackend
	combinations
)

var commonSchemes = [...]string{"http", "https", ""}

// commonDetails has those without notes, by their scheme and flags.
var commonDetails = func() (all [len(commonSchemes)][combinations]details) {
	for i, scheme := range commonSchemes {
		for f := range combinations {
			all[i][f] = details{scheme: scheme, flags: f}
		}
	}
	return all
}()

// plainDetails are those of a Record whose pointer is nil, which saves most of them an atomic store.
var plainDetails = &commonDetails[0][0]

func (w *Record) loadDetails() *details { return cmp.Or(w.details.Load(), plainDetails) }

func (w *Record) has(f flags) bool { return w.loadDetails().flags&f != 0 }

// setDetails gives a new Record its scheme and flags.
func (w *Record) setDetails(scheme string, f flags) {
	if scheme != plainDetails.scheme || f != 0 {
		w.details.Store(shared(details{scheme: scheme, flags: f}))
	}
}

// shared returns a pointer to details like d. It allocates only for uncommon ones.
func shared(d details) *details {
	if i := slices.Index(commonSchemes[:], d.scheme); i >= 0 && d.earlier == nil {
		return &commonDetails[i][d.flags]
	}
	return new(d)
}

// updateDetails replaces the details of w with what change makes of them.
func (w *Record) updateDetails(change func(*details) details) {
	for stored := false; !stored; {
		old := w.details.Load()
		stored = w.details.CompareAndSwap(old, shared(change(cmp.Or(old, plainDetails))))
	}
}
