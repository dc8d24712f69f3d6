package inspect

// An Exchange is what package rewritehttp knows about the request of a rewrite.Inverse.
type Exchange struct {
	// InProcess says that a handler of the same process answers. There is no second connection
	// then, so an https URL in its response is meant for the client.
	InProcess bool
	// Record is the request's *httpcopy.Record, or nil. An Inverse only carries it.
	Record any
}
