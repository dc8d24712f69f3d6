// Package class decides, once for all controllers, what happens to a path when
// one of its annotations or snippet directives cannot be applied.
package class

// A Class says what an annotation or a directive does to requests.
type Class string

// The classes.
const (
	Harmless Class = "harmless" // timeouts, buffers, logs
	Header   Class = "header"   // changes request or response headers
	Redirect Class = "redirect" // sends the client to another URL
	Scheme   Class = "scheme"   // chooses between http and https
	Split    Class = "split"    // shares requests among backends
	Backend  Class = "backend"  // configures the connection to the upstream
	Limit    Class = "limit"    // bounds rates and connections
	Extra    Class = "extra"    // adds something beside the route: error pages, mirrors, caches, aliases
	Route    Class = "route"    // selects the requests that a path gets
	Rewrite  Class = "rewrite"  // changes what the upstream is asked for
	Guard    Class = "guard"    // keeps clients out
	Answer   Class = "answer"   // lets something other than the Service answer
	Snippet  Class = "snippet"  // is raw configuration, which may do anything
)

// An Outcome is what happens to a path. Of several, the greatest applies.
type Outcome int8

// The outcomes.
const (
	Served  Outcome = iota // served as configured
	Warned                 // served, with a warning that says what differs
	Omitted                // left out, because its requests cannot be told from others
	Closed                 // answers 500, so that no broader route gets its requests
)

// Outcome returns what happens to a path when something of class c cannot be
// applied to it.
func (c Class) Outcome() Outcome {
	switch c {
	case Harmless:
		return Served
	case Header, Redirect, Scheme, Split, Backend, Limit, Extra:
		return Warned
	case Route:
		return Omitted
	}
	return Closed
}

// Effect returns what something of class c does, as a clause for messages.
func (c Class) Effect() string { return effects[c] }

var effects = map[Class]string{
	Harmless: "it tunes the proxy",
	Header:   "it changes headers",
	Redirect: "it affects redirects",
	Scheme:   "it chooses between http and https",
	Split:    "it distributes requests",
	Backend:  "it configures the upstream connection",
	Limit:    "it limits traffic",
	Extra:    "it is not needed for routing",
	Route:    "it selects requests",
	Rewrite:  "it changes the upstream request",
	Guard:    "it may restrict access",
	Answer:   "it diverts requests from the Service",
	Snippet:  "it is raw configuration",
}
