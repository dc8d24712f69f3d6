package redirectcsv

// This file follows the redirects as a browser would, to find those that never end.
//
// The next row depends only on the new address and on the client's host, because a parameter that could
// choose it is not passed on (see pathTests). So an address has to be followed only once for each host.

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

// A path is followed again for each host that leads to it, so a thousand hosts before a chain of
// a thousand rows without a host would take a million hops. These numbers limit that work.
const (
	hopsPerRow  = 20
	bytesPerHop = 128 // a longer address counts as several hops, and its row gets as many more
	namesPerHop = 16  // a hop also counts as several if its lookup has to try more names of parameters
)

// maxReported is how many rows of one loop get an error.
const maxReported = 9

// A hop is a request that a redirect leads to.
type hop struct {
	target *rewrite.URL // one of walker.targets
	host   string       // empty for a host that no row names
}

// A walker follows the redirects of a table.
type walker struct {
	table    *route.Table[*redirect]
	targets  map[*redirect]*rewrite.URL // see targetsOf
	followed map[hop]bool
	budget   int // in hops
}

// checkLoops reports the rows whose redirects never end.
func (b *builder) checkLoops(table *route.Table[*redirect], rows []rowRoute) {
	w := &walker{table: table, targets: targetsOf(rows), followed: make(map[hop]bool)}
	for _, r := range rows {
		w.budget += hopsPerRow + len(r.Value.location)/bytesPerHop
	}
	for _, r := range rows {
		loop := w.walk(r.Value)
		if w.budget < 0 {
			b.report(r.Value, "the search for loops ends here, because it takes more than %d hops for each row: name the final "+
				"address in rows that lead to other rows, and keep only the parameters that choose the page in old addresses", hopsPerRow)
			return
		}
		slices.SortFunc(loop, func(a, b *redirect) int { return cmp.Compare(a.line, b.line) })
		for _, row := range loop[:min(len(loop), maxReported)] {
			b.report(row, "the redirects from here never end, whatever their schemes: name the final address")
		}
	}
}

// targetsOf returns the arrival of each row that sends its clients to this list again. Rows with equal
// arrivals share one pointer. A table ignores ports, but on another one the same host may be another server.
func targetsOf(rows []rowRoute) map[*redirect]*rewrite.URL {
	isOwn := make(map[string]bool)
	for _, r := range rows {
		if from := r.Value.from; from.Host != "" {
			isOwn[hostOf(from)+":"+from.Port()] = true
			isOwn[originOf(from)] = true
		}
	}
	targets := make(map[*redirect]*rewrite.URL)
	shared := make(map[rewrite.URL]*rewrite.URL)
	for _, r := range rows {
		to, arrival := r.Value.to, r.Value.arrival
		if arrival == nil {
			continue
		}
		if r.Value.keepsHost() || isOwn[hostOf(to)+":"+to.Port()] || isOwn[originOf(to)] {
			shared[*arrival] = cmp.Or(shared[*arrival], arrival)
			targets[r.Value] = shared[*arrival]
		}
	}
	return targets
}

// walk returns the rows of the loop that row leads into, or nil if there is none or an earlier walk has found it.
func (w *walker) walk(row *redirect) (loop []*redirect) {
	var trail []hop
	var reached []*redirect // for each hop of trail
	for host := row.host; w.targets[row] != nil && w.budget >= 0; {
		request := *w.targets[row]
		request.Host = cmp.Or(request.Host, host)
		host = request.Host
		h := hop{w.targets[row], host}
		if w.followed[h] {
			if start := slices.Index(trail, h); start >= 0 {
				return reached[start:]
			}
			return nil
		}
		w.followed[h] = true
		w.budget -= 1 + (len(host)+len(row.location))/bytesPerHop + row.tested.size/namesPerHop
		row, _ = w.table.Match(&request, nil)
		trail = append(trail, h)
		reached = append(reached, row)
	}
	return nil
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
