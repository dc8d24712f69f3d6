package inspect

// A Layout lists the routing tables and the listeners of a site.Site. Package site fills it in, and package
// analysis reads it to check each of them. A Site is a tree of parts: some have a routing table, and others
// join further Sites or choose among them with a function.
//
// Package site imports this one, so its types cannot be named here. The type parameters stand for the types of
// the same names in site, and Input for rewrite.Input. Use the alias insite.Layout, which supplies them.
type Layout[Site, Route, Request, Listener, Input any] struct {
	Tables    []Table[Site, Input]
	Listeners []Listener // the schemes, hosts and ports that Site.Declare has named
	Opaque    bool       // a function chooses among parts, and Site.Declare has not said what it looks at
	Protected bool       // a path such as /admin is guarded, as by a password, so //admin may be refused
	Limited   bool       // a path such as /login has a rate or connection limit, against which //login counts
	// Locate returns the route for a request, or nil, even if the Site would refuse its spelling.
	Locate func(Request) *Route
}

// A Table is a part of a Site that has routes of its own.
type Table[Site, Input any] struct {
	Site        *Site
	Input       Input // how the table cleans a URL before it looks for a route
	TryNextHost bool  // less specific hosts are tried if no route of the best host matches
}
