package inspect

// Predicting the request of a client who follows a redirect.
//
// Before a rewrite.Inverse maps the Location /manual/old back to /docs/old, it checks that a request for
// /docs/old would reach the backend as /manual/old, since another rule might take that path. By itself it can
// run only one Program. In the gateway, routes choose among many Programs, so the Inverse asks a Follower.

// A Follower tells a rewrite.Inverse what the gateway would send to the backend for another URL. It stands for
// a closure over Backend and Port, which would allocate for every response; that is why Follow gets the
// Follower as an argument. URL is always rewrite.URL, which this package cannot import.
type Follower[URL any] struct {
	// Site is the gateway's table of routes, from package route/ingress/site.
	Site interface {
		// Follow returns the URLs with which a GET for u, without headers, can reach the upstream of f.Backend.
		Follow(f Follower[URL], u URL) []URL
	}
	Backend any // the *ingress.Backend that has got the current request
	Port    int // of the listener, or 0 if it is unknown
}

// An UnknownHeader implements route.Request, which gives the route lookup its method and headers. It stands for
// a request that has not been made yet. The headers of the current request cannot serve, because a proxy may
// have reused their memory.
type UnknownHeader struct {
	Asked bool // a route has looked at the method or a header, so the real request may take another route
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
