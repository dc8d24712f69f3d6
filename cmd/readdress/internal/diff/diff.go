// Package diff compares two configurations: exactly with package analysis, and with given
// and generated requests.
package diff

import (
	"cmp"
	"net/http"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/impact"
	"github.com/readdress/readdress/cmd/readdress/internal/unread"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/analysis"
	"github.com/readdress/readdress/route/ingress/policy"
)

// A Diff compares two configurations. It keeps one request of each way in which
// they differ, so its memory does not grow with the number of requests.
type Diff struct {
	A, B *engine.Config
	// Rules says which rules of A and of B have matched. It is nil for manifests.
	Rules [2]*engine.Coverage

	// Converted, if set, makes the allowances for a conversion.
	Converted *Conversion
	// Harmless has the kinds and annotations that the user has exempted.
	Harmless unread.Harmless
	Result

	change   *impact.Change             // nil if every route counts as changed
	others   func() unread.Others       // shared with change; nil for a conversion
	changed  map[ingress.Source]*change // by [Diff.CompareInput]
	inputs   [2]*unread.Index           // likewise
	snippets snippets
	byWay    map[Way]*Group
	reached  map[*engine.Site]bool
	closed   map[*engine.Site]bool // the sites of A that are closed on both sides
	pairs    [][2]*engine.Site     // that have shared a request
	paired   map[[2]*engine.Site]bool
	replay   func(analysis.Request) analysis.Difference
}

// A Result is what a comparison has found so far.
type Result struct {
	Requests  int // that were compared
	Different int // of Requests
	Unrouted  int // of Requests: neither side has a route
	Refused   int // not compared: both sides answer 400
	Closed    int // not compared: both sides have no valid backend

	Gaps        []Gap
	Assumptions []string // of the proof
	// Unchanged is set if something that cannot be compared is beyond the reach of every change.
	Unchanged bool
	// Reformatted is set if a snippet differs only in comments or white space.
	Reformatted bool
	proved      bool

	groups   []*Group
	defaults map[string]bool // see Defaults
}

// A Way is one way in which two configurations differ.
type Way struct {
	What string       // the first thing that differs, such as "path"
	A, B *engine.Site // nil if that side has no route
}

// A Group is the requests that differ in one way.
type Group struct {
	Way
	Of      *Diff
	Count   int
	Request engine.Request // the first of them
	values  [2]string      // of What, for that request
}

// New returns a Diff of a and b.
func New(a, b *engine.Config) *Diff {
	d := &Diff{A: a, B: b, byWay: make(map[Way]*Group), reached: make(map[*engine.Site]bool)}
	d.closed, d.paired, d.defaults = make(map[*engine.Site]bool), make(map[[2]*engine.Site]bool), make(map[string]bool)
	d.snippets = snippets{essences: make(map[*policy.Opaque]string), reported: make(map[string]bool)}
	d.replay = analysis.Replayer(a.Served(), b.Served(), d.options(0))
	for i, side := range []*engine.Config{a, b} {
		if side.Rules != nil {
			d.Rules[i] = engine.NewCoverage(side)
		}
	}
	return d
}

// Compare compares the answers to one request. It fails if the URL does not parse.
func (d *Diff) Compare(r *engine.Request) error {
	result, err := d.askBoth(r)
	if err != nil {
		return err
	}
	d.mark(result)
	for _, v := range d.Rules {
		if v != nil && v.Percent() < 100 {
			v.Count(r)
		}
	}
	switch way, status := result.Way, result.status; {
	case way.What != "":
		if d.byWay[way] == nil {
			d.byWay[way] = &Group{Way: way, Of: d, Request: *r, values: result.values}
			d.groups = append(d.groups, d.byWay[way])
		}
		d.byWay[way].Count++
		d.Different++
	case status == http.StatusBadRequest:
		d.Refused++
		return nil
	case status == http.StatusInternalServerError || result.isClosed():
		d.Closed++
		return nil
	case status == http.StatusNotFound:
		d.Unrouted++
	}
	d.Requests++
	return nil
}

// A result says how the two sides differ for a request.
type result struct {
	Way
	values [2]string
	status int // of the proxy's own answer, if they do not differ
}

// isClosed reports whether both sides answer for a route that cannot forward, with any status.
func (r *result) isClosed() bool {
	bothFail := r.What == "" && r.status >= http.StatusInternalServerError
	if !bothFail || r.A == nil {
		return false
	}
	return r.A.Entry.IsClosed() && r.A.Entry.Response == nil
}

func (d *Diff) mark(r result) {
	d.reached[r.A], d.reached[r.B] = true, true
	if r.isClosed() {
		d.closed[r.A] = true
	}
	if pair := [2]*engine.Site{r.A, r.B}; r.A != nil && r.B != nil && !d.paired[pair] {
		d.pairs, d.paired[pair] = append(d.pairs, pair), true
	}
}

func (d *Diff) askBoth(r *engine.Request) (result, error) {
	u, err := r.Parse()
	if err != nil {
		return result{}, err
	}
	if d.A.Rules != nil || d.B.Rules != nil {
		a, _ := d.A.Run(r)
		b, _ := d.B.Run(r)
		return result{Way: Way{d.rewriteDifference(&a, &b), siteOf(d.A, &a), siteOf(d.B, &b)}, status: cmp.Or(a.Status, b.Status)}, nil
	}
	found := d.replay(r.Example(u))
	way := Way{found.What, d.A.SiteOf(found.Routes[0]), d.B.SiteOf(found.Routes[1])}
	if way.What != "" && d.Converted != nil && d.Converted.Excuses(way.A, way.B) {
		way.What = ""
	}
	return result{way, found.Values, cmp.Or(found.Status[0], found.Status[1])}, nil
}

// siteOf returns the site of an answer. A rule file has one even for the requests that it refuses.
func siteOf(c *engine.Config, a *engine.Answer) *engine.Site {
	if c.Rules != nil {
		return c.Sites[0]
	}
	return a.Site
}

// rewriteDifference compares the URLs that a rule file and the other side forward.
func (d *Diff) rewriteDifference(a, b *engine.Answer) string {
	if a.Status+b.Status == http.StatusBadRequest { // one refuses what the other forwards
		return "status"
	}
	for _, x := range a.Targets {
		for _, y := range b.Targets {
			switch {
			case x.Weight == 0, y.Weight == 0, x.Status != 0, y.Status != 0:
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
	if d.A.Rules != nil && d.B.Rules != nil && engine.RoutedApart(a, b) {
		return "the URL for routing"
	}
	return ""
}

// Groups returns the ways in which the two differ, in the order they were found.
func (r *Result) Groups() []*Group { return r.groups }

// Reached reports whether a request was routed to a site of either side.
func (d *Diff) Reached(s *engine.Site) bool { return d.reached[s] }

// Values returns what differs for a request of a group, on each side.
func (d *Diff) Values(r *engine.Request) [2]string {
	result, _ := d.askBoth(r) // it was compared, so it parses
	return result.values
}
