package inspect

// A Layout is what a Site's choice of a route depends on. insite.Layout has its type arguments.
type Layout[Site, Route, Request, Listener, Input any] struct {
	Tables    []Table[Site, Input]
	Listeners []Listener
	Opaque    bool // a part is chosen by a function that has not declared its listeners
	Protected bool // it refuses other spellings of some paths
	Limited   bool // it counts other spellings of some paths against their limits
	// Locate returns the route for a request, even if its spelling would be refused.
	Locate func(Request) *Route
}

// A Table is a part of a Site that has routes of its own.
type Table[Site, Input any] struct {
	Site        *Site
	Input       Input
	TryNextHost bool // as in route.Options
}
