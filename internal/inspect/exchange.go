package inspect

// An Exchange is what package rewritehttp knows about the request of a rewrite.Inverse.
type Exchange struct {
	// InProcess says that a handler of the same process answers. There is no second connection
	// then, so an https URL in its response is meant for the client.
	InProcess bool
	// SecureBackend says that this handler is a proxy to an https backend, whose scheme such a URL has.
	SecureBackend bool
	// UpstreamPort, if it is set, makes a URL with that port and the upstream's scheme name the
	// upstream also under the host names of the request.
	UpstreamPort string
	// RestoresPrefix says that the upstream's base path is the very prefix that the rules have removed.
	RestoresPrefix bool
	// Public is the httpcopy.PublicKinds of the request. An Inverse only carries it.
	Public uint8
	// Record is the request's *httpcopy.Record, or nil. An Inverse only carries it.
	Record any
}
