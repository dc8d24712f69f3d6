package site

import (
	"cmp"
	"slices"

	"github.com/readdress/readdress/route/ingress"
)

// This file says what a request gets, for those who show it instead of serving it.

// An Outcome is what a request gets, whichever backend is picked. It is valid for as long
// as its Decision.
type Outcome struct {
	// Status is that of the proxy's own answer. It is 0 if a backend gets the request, or if
	// the answer depends on the pick.
	Status int
	// Err is the Decision's, or else that of the first Forward behind Status.
	Err error
	// Forwards has an element for each backend. It is empty if the Decision has a Status, or
	// if no backend has a weight.
	Forwards []Forward
	// Picked is the index of the only backend that can get the request, or -1.
	Picked int
}

// Outcome returns what the request gets. hash is as for [Decision.Pick], but 0 leaves the pick
// open. Outcome takes no turn of a split, and it allocates.
func (d *Decision) Outcome(hash uint64) Outcome {
	o, backends, weighted := Outcome{Status: d.Status, Err: d.Err, Picked: -1}, d.backends(), 0
	for i := range backends {
		if backends[i].Weight > 0 {
			o.Picked, weighted = i, weighted+1
		}
	}
	switch {
	case d.Status != 0:
		return o
	case weighted == 0:
		f := d.Forward(-1, nil)
		o.Status, o.Err = f.Status, f.Err
		return o
	case weighted > 1 && hash != 0:
		o.Picked = d.Pick(hash)
	case weighted > 1:
		o.Picked = -1
	}
	for i := range backends {
		o.Forwards = append(o.Forwards, d.Forward(i, nil))
	}
	first := o.Picked
	if first >= 0 {
		o.Status = o.Forwards[first].Status
	} else {
		o.Status = d.Route.SharedStatus(func(i int) bool { return o.Forwards[i].Status != 0 })
		first = slices.IndexFunc(backends, func(b ingress.Backend) bool { return b.Weight > 0 })
	}
	if o.Status != 0 {
		o.Err = o.Forwards[first].Err
	}
	return o
}

// BackendStatus returns the status with which the proxy answers the share of backend i, or 0 if
// that is forwarded. refused says whether the backend's rules refuse the URL.
func (r *Route) BackendStatus(i int, refused bool) int {
	switch b := &r.Entry.Backends[i]; {
	case b.Invalid:
		return cmp.Or(b.InvalidStatus, statusInternalError)
	case refused:
		return statusBadRequest
	}
	return 0
}

// SharedStatus returns the [Route.BackendStatus] that all backends with a weight have in common,
// or 0 if they differ. It is 500 if there is no such backend.
func (r *Route) SharedStatus(refused func(backend int) bool) int {
	shared, seen := statusInternalError, false
	for i, b := range r.Entry.Backends {
		if b.Weight == 0 {
			continue
		}
		status := r.BackendStatus(i, refused(i))
		if seen && status != shared {
			return 0
		}
		shared, seen = status, true
	}
	return shared
}
