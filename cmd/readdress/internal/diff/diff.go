package diff

// Diff: two configurations, many requests, and the ways in which they differ.

import (
	"cmp"
	"net/http"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
)

// A Diff compares two configurations. It keeps one request of each way in which
// they differ, so its memory does not grow with the number of requests.
type Diff struct {
	SkipPolicies bool // leave guards and limits out of the comparison

	A, B *engine.Config
	// Rules says which rules of A and of B have matched. It is nil for manifests.
	Rules [2]*engine.Coverage

	Requests  int // that were compared
	Different int // of Requests
	Unrouted  int // of Requests: neither side has a route
	Refused   int // not compared: both sides answer 400
	Closed    int // not compared: both sides answer 500

	groups   []*Group
	byWay    map[Way]*Group
	reached  map[*engine.Site]bool
	settings map[backendOf]string // see settingsOf
}

// A Way is one way in which two configurations differ.
type Way struct {
	What string       // the first thing that differs, such as "path"
	A, B *engine.Site // nil if that side has no route
}

// A Group is the requests that differ in one way.
type Group struct {
	Way
	Count   int
	Request engine.Request // the first of them
}

// New returns a Diff of a and b.
func New(a, b *engine.Config) *Diff {
	d := &Diff{A: a, B: b, byWay: make(map[Way]*Group), reached: make(map[*engine.Site]bool), settings: make(map[backendOf]string)}
	for i, side := range []*engine.Config{a, b} {
		if side.Rules != nil {
			d.Rules[i] = engine.NewCoverage(side)
		}
	}
	return d
}

// Compare compares the answers to one request. It fails if the URL does not parse.
func (d *Diff) Compare(r *engine.Request) error {
	way, status, err := d.run(r)
	if err != nil {
		return err
	}
	d.reached[way.A], d.reached[way.B] = true, true
	for _, v := range d.Rules {
		if v != nil && v.Percent() < 100 {
			_, _ = v.Explain(r) // run has parsed the URL
		}
	}
	switch {
	case way.What != "":
		if d.byWay[way] == nil {
			d.byWay[way] = &Group{Way: way, Request: *r}
			d.groups = append(d.groups, d.byWay[way])
		}
		d.byWay[way].Count++
		d.Different++
	case status == http.StatusBadRequest:
		d.Refused++
		return nil
	case status == http.StatusInternalServerError:
		d.Closed++
		return nil
	case status == http.StatusNotFound:
		d.Unrouted++
	}
	d.Requests++
	return nil
}

// run returns how the two sides differ for a request, and the proxy's own answer
// if they do not.
func (d *Diff) run(r *engine.Request) (way Way, status int, err error) {
	a, err := d.A.Run(r)
	if err != nil {
		return way, 0, err
	}
	b, err := d.B.Run(r)
	if err != nil {
		return way, 0, err
	}
	if d.A.RewritesOnly || d.B.RewritesOnly {
		return Way{d.rewriteDifference(&a, &b), a.Site, b.Site}, cmp.Or(a.Status, b.Status), nil
	}
	oa, ob := d.outcomeOf(&a), d.outcomeOf(&b)
	return Way{oa.difference(&ob), a.Site, b.Site}, a.Status, nil
}

// rewriteDifference compares only the URLs that are forwarded.
func (d *Diff) rewriteDifference(a, b *engine.Answer) string {
	if a.Status+b.Status == http.StatusBadRequest { // one refuses what the other forwards
		return "status"
	}
	for _, x := range a.Targets {
		for _, y := range b.Targets {
			switch {
			case x.Weight == 0, y.Weight == 0, x.Invalid, y.Invalid:
			case x.Scheme != y.Scheme && d.A.Rules != nil && d.B.Rules != nil: // elsewhere the backend decides it
				return "scheme"
			case x.Host != y.Host:
				return "host"
			case x.Path != y.Path:
				return "path"
			case x.Query != y.Query:
				return "query"
			}
		}
	}
	if engine.RoutedApart(a, b) {
		return "the URL for routing"
	}
	return ""
}

// Groups returns the ways in which the two differ, in the order they were found.
func (d *Diff) Groups() []*Group { return d.groups }

// Reached reports whether a request was routed to a site of either side.
func (d *Diff) Reached(s *engine.Site) bool { return d.reached[s] }
