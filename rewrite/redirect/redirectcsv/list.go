package redirectcsv

import (
	"errors"
	"net/http"

	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect/redirectcsv/internal/sheet"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
)

// A List has the redirects of one sheet. It is safe for concurrent use, and no method changes it.
// A nil or zero List has no rows.
type List struct {
	// From and To name the columns from which the old and the new addresses have been taken, such as
	// column 1 ("Old URL"). Show them to the author of a new sheet, because browsers remember a 301
	// that leads the wrong way. To is "no column" if a sheet of pages that are gone has none.
	From, To string

	table    *route.Table[*redirect]
	warnings sheet.Findings
}

// Parse reads a sheet. It does not retain data, and an empty file gives a list without rows.
//
// A sheet is refused as a whole if rows are invalid, contradict each other or form a loop, or if it is over
// one of the package's limits. The error has a line of text for each of the first hundred faults,
// which names the line of the file, and counts the rest.
func Parse(data []byte) (*List, error) {
	list, faults := build(data)
	if len(faults) > 0 {
		faults.Sort()
		return nil, faults
	}
	list.warnings.Sort()
	return list, nil
}

// Lint returns what Parse has had to guess or has skipped, and the rows that may not do what is meant,
// or nil if there is nothing to say. The error has a line of text for each of the first hundred findings,
// and counts the rest. A finding does not prove a mistake, so show it to the author and serve the list anyway.
func (l *List) Lint() error {
	if l == nil || len(l.warnings) == 0 {
		return nil
	}
	return l.warnings
}

// input is how a request's URL is cleaned for the lookup.
var input = &rewrite.Input{MergeSlashes: true}

// Handler returns a handler that answers the requests for the old addresses of l, and passes all others
// to next unchanged. A nil next answers 404. A URL that [rewrite.Input.Clean] refuses by default, such as one
// with a dot-segment, gets 400 with the error text.
func (l *List) Handler(next http.Handler) http.Handler {
	if l == nil {
		l = new(List)
	}
	if next == nil {
		next = http.NotFoundHandler()
	}
	serve := func(w http.ResponseWriter, r *http.Request) {
		found, _, err := routehttp.Route(l.table, nil, input, r)
		switch {
		case errors.Is(err, route.ErrNoRoute):
			next.ServeHTTP(w, r)
		case err != nil:
			http.Error(w, err.Error(), routehttp.Status(err))
		case found.status == http.StatusGone:
			http.Error(w, "this page has been removed", found.status)
		default:
			w.Header().Set("Location", found.locationFor(r)) // http.Redirect would change the path
			w.WriteHeader(found.statusFor(r.Method))
		}
	}
	return &httpcopy.Passage{HandlerFunc: serve, Next: next}
}
