package redirectcsv

// This file follows the redirects as a browser would, to find those that never end.
//
// The next row depends only on the new address and on the client's host, because a parameter that could
// choose it is not passed on (see pathTests). So a row has to be followed only once for each host.

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

// A row without a host is followed again for each host that leads to it, so a thousand hosts
// before a chain of a thousand rows would take a million hops. These numbers limit that work.
const (
	hopsPerRow  = 20
	bytesPerHop = 128 // a longer address counts as several hops
	namesPerHop = 16  // and so does one for whose path a lookup has to try more names of parameters
)

// maxReported is how many rows of one loop get an error.
const maxReported = 9

// A hop is a row that a client has reached, with the host that it has asked for. That is empty
// for a host that no row names.
type hop struct {
	row  *redirect
	host string
}

// A walker follows the redirects of a table.
type walker struct {
	table     *route.Table[*redirect]
	leadsBack map[*redirect]bool
	followed  map[hop]bool
	budget    int // in hops
}

// checkLoops reports the rows whose redirects never end.
func (b *builder) checkLoops(table *route.Table[*redirect], rows []rowRoute) {
	w := &walker{table: table, leadsBack: leadingBack(rows), followed: make(map[hop]bool), budget: hopsPerRow * len(rows)}
	for _, r := range rows {
		loop := w.walk(hop{r.Value, r.Value.host})
		if w.budget < 0 {
			b.report(r.Value, "the redirects from this host and others pass through so many rows that loops cannot be ruled out, "+
				"which may take %d hops for each row: name the final address in each row", hopsPerRow)
			return
		}
		slices.SortFunc(loop, func(a, b hop) int { return cmp.Compare(a.row.line, b.row.line) })
		for _, h := range loop[:min(len(loop), maxReported)] {
			b.report(h.row, "the redirects from here never end, whatever their schemes: name the final address")
		}
	}
}

// walk returns the loop that h leads into, or nil if there is none or an earlier walk has found it.
func (w *walker) walk(h hop) (loop []hop) {
	var trail []hop
	for !w.followed[h] {
		if !w.leadsBack[h.row] || !w.spend(h) {
			return nil
		}
		w.followed[h] = true
		trail = append(trail, h)
		h = w.next(h)
	}
	start := slices.Index(trail, h)
	if start < 0 {
		return nil
	}
	return trail[start:]
}

// leadingBack returns the rows that send their clients to this list again. A table ignores ports,
// but on another one the same host may be another server.
func leadingBack(rows []rowRoute) map[*redirect]bool {
	isOwn := make(map[string]bool)
	for _, r := range rows {
		if from := r.Value.from; from.Host != "" {
			isOwn[strings.ToLower(from.Host)] = true
			isOwn[originOf(from)] = true
		}
	}
	leadsBack := make(map[*redirect]bool)
	for _, r := range rows {
		if r.Value.arrival != nil {
			to := r.Value.to
			leadsBack[r.Value] = r.Value.keepsHost() || isOwn[strings.ToLower(to.Host)] || isOwn[originOf(to)]
		}
	}
	return leadsBack
}

// spend takes a hop from the budget, and reports whether the walk may go on. A row is free for
// its own host, so a sheet without hosts is never refused for its chains.
func (w *walker) spend(h hop) bool {
	if h.host != h.row.host {
		size := len(h.host) + len(h.row.location)
		w.budget -= 1 + size/bytesPerHop + h.row.tested.size/namesPerHop
	}
	return w.budget >= 0
}

// next returns the hop after h. Its row is nil if none matches.
func (w *walker) next(h hop) hop {
	request := *h.row.arrival
	request.Host = cmp.Or(request.Host, h.host)
	row, _ := w.table.Match(&request, nil)
	return hop{row, request.Host}
}

// keepsHost reports whether the new address is a path. Browsers take ///a.example for a host, unlike package url.
func (r *redirect) keepsHost() bool {
	return r.to.Host == "" && !strings.HasPrefix(r.location, "//")
}

// browser is how a client cleans a new address before it asks for that.
var browser = &rewrite.Input{DotSegments: rewrite.ResolveDotSegments}

// arrivalAt returns the URL that the table is asked for when a client follows a redirect to the address to.
// It has no host if to is a path, and is nil if the handler would refuse that request.
func arrivalAt(to *url.URL) *rewrite.URL {
	u := &rewrite.URL{Path: cmp.Or(to.EscapedPath(), "/"), RawQuery: to.RawQuery}
	for _, in := range []*rewrite.Input{browser, input} {
		if err := in.Clean(u, nil); err != nil {
			return nil
		}
	}
	u.Host = hostOf(to)
	return u
}

// hostOf returns the host of u without its port, in one spelling.
func hostOf(u *url.URL) string { return strings.ToLower(strings.TrimSuffix(u.Hostname(), ".")) }

var defaultPorts = map[string]string{"http": "80", "https": "443"}

// originOf returns the host and port of u in one spelling.
func originOf(u *url.URL) string { return hostOf(u) + ":" + cmp.Or(u.Port(), defaultPorts[u.Scheme]) }
