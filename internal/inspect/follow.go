package inspect

// This file describes the request of a client who follows a redirect.

// A Follower tells a rewrite.Inverse what a Site would send for a further URL. It holds the
// arguments beside the Site, because a closure would allocate for every response.
type Follower[URL any] struct {
	Site interface {
		// Follow returns what the backend is sent for u, if Route is certain to forward u.
		Follow(f Follower[URL], u URL) (sent URL, ok bool)
	}
	Route   any // a *site.Route, which is only compared
	Backend int // its index in the Route
	Port    int // of the listener, or 0 if it is unknown
}

// An UnknownHeader is the route.Request of a request that has not been made yet. The headers of
// the last one cannot serve, because a proxy may have reused their memory.
type UnknownHeader struct {
	Asked bool // so the outcome of a lookup may differ for the real request
}

// Method returns GET, with which clients follow most redirects.
func (h *UnknownHeader) Method() string {
	h.Asked = true
	return "GET"
}

// Header finds no header.
func (h *UnknownHeader) Header(string) (string, bool) {
	h.Asked = true
	return "", false
}
