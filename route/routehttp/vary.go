package routehttp

// Finding the headers on which the choice of a route has depended, which the response has to name in Vary.
// Otherwise a cache would give everyone the canary that one tester has asked for.

import (
	"net/http"
	"slices"
	"sync"

	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// A watchedRequest is a route.Request that notes which headers a lookup asks about. Another request for the
// same URL and method gets the same route if it agrees in those.
type watchedRequest struct {
	rewritehttp.Request
	asked []string
}

// watchedRequests saves the allocation for the requests whose route depends on no header.
var watchedRequests = sync.Pool{New: func() any { return new(watchedRequest) }}

func watch(r *http.Request) *watchedRequest {
	w := watchedRequests.Get().(*watchedRequest)
	w.Request = rewritehttp.Of(r)
	return w
}

// maxCompared bounds the search for a repeated name, which is harmless, so that many conditions take linear time.
const maxCompared = 32

func (w *watchedRequest) Header(name string) (value string, ok bool) {
	if !slices.Contains(w.asked[:min(len(w.asked), maxCompared)], name) {
		w.asked = append(w.asked, name)
	}
	return w.Request.Header(name)
}

// finish returns the names that were asked about. w must not be used afterwards.
func (w *watchedRequest) finish() (asked []string) {
	asked = w.asked
	*w = watchedRequest{}
	watchedRequests.Put(w)
	return asked
}
