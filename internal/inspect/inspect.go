// Package inspect lets the packages of this module and the tool look into compiled programs, tables
// and Sites, without adding to their API. Their packages set the variables once, while they initialize.
package inspect

var (
	// Hook returns the steps of a rewrite.Hook of a *rewrite.Program.
	Hook func(program any, hook int8) []Step
	// Matched returns the []rewrite.Step of Explain for a hook and a rewrite.URL, without the rules
	// that do not match or are not reached. It does not take longer for a long list of Last rules.
	Matched func(program any, hook int8, url any) any
	// ExactAnnotation reports whether entries show all that an annotation of an Ingress among
	// *dialects.Objects means. hasSay is false if its dialect neither applies it nor calls it exact.
	ExactAnnotation func(objects any, a Annotation) (exact, hasSay bool)
	// ExplainBriefly is ExplainFor of a *site.Site without candidates, and with the steps of Matched.
	// It takes about as long as a decision.
	ExplainBriefly func(site, client, request any) any
	// Scopes returns the Scope of a *rewrite.Program.
	Scopes func(program any) Scope
	// Site returns the layout of a *site.Site, as an instance of Layout.
	Site func(site any) any
	// TriesNextHost returns Options.TryNextHost of a *route.Table.
	TriesNextHost func(table any) bool
	// Unprotect makes *dialects.Options leave the routes in their controller's order, although
	// a broader one may then take the requests of a guard. No such Site may be served.
	Unprotect func(options any)
	// WithFollower is a func(rewrite.Inverse, Follower[rewrite.URL]) rewrite.Inverse, which makes
	// the Inverse ask the Follower. Passing these values as interfaces would allocate.
	WithFollower any
	// WithRoutes is like rewritehttp.WithInverse, with two more arguments for SameRoute, the table
	// and the rules, so that the request's Inverse gets a Router without another allocation.
	WithRoutes any
	// SameRoute reports whether Route of a *route.Table, with its function for the rules, is
	// certain to choose one route for two values of rewrite.URL.
	SameRoute func(table, rules, a, b any) bool
)

// An Annotation is one of an Ingress.
type Annotation struct {
	Rewriter string // that has read the Ingress
	Key      string
	All      map[string]string // the annotations of the Ingress
	// Skipped reports whether the caller handles an annotation, or a problem says that it is not applied.
	Skipped func(key string) bool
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

// A Scope has the rules of a program that may match more or less than was meant. Each error is a
// *rewrite.RuleError that says so.
type Scope struct {
	AnyPath []error     // rules such as /?p={id}, which match every path
	Hosts   []HostScope // for each host with parameters, the first rule that has it
}

// A HostScope is a source host with parameters.
type HostScope struct {
	Labels []string // with "*" for a parameter
	Skips  error    // to report for a route that matches deeper names
}

// A Follower tells a rewrite.Inverse what a Site would send for a further URL. It is
// a function with its data, because a closure would allocate for every response.
type Follower[URL any] struct {
	// Follow returns what the backend is sent for u, if Route is certain to forward u.
	Follow func(f Follower[URL], u URL) (sent URL, ok bool)

	Site, Route any
	Backend     int // its index in the Route
	Port        int // of the listener, or 0 if it is unknown
}

// A Layout is what a Site's choice of a route depends on.
type Layout[Site, Route, Request, Listener, Input any] struct {
	Tables    []*Site
	Inputs    []Input // of each table
	Listeners []Listener
	Opaque    bool // a part is chosen by a function that has not declared its listeners
	Protected bool // it refuses other spellings of some paths
	Limited   bool // it counts other spellings of some paths against their limits
	// Locate returns the route for a request, even if its spelling would be refused.
	Locate func(Request) *Route
}
