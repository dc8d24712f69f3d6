package inspect

// An Exchange holds facts about one request that a rewrite.Inverse needs for mapping the response back, but
// for which rewrite.NewInverse has no parameter. Package rewritehttp sets all fields. Package rewrite reads
// the first three. It only carries the others, which rewritehttp reads back when it is handed the Inverse.
//
// In the examples, the client has asked for http://shop.example/shop/cart, and a rule has removed /shop.
type Exchange struct {
	// InProcess says that a handler of the same process answers. There is no second connection whose scheme
	// would have to be mapped, so the Location https://shop.example/login is meant for the client and stays https.
	InProcess bool
	// SecureBackend overrules InProcess: the handler is a proxy to an https backend. The https of that
	// Location is then taken for the backend's scheme, and becomes the client's http.
	SecureBackend bool
	// UpstreamPort is the port on which the upstream listens, or "". Servers such as nginx join their own
	// scheme and port to the request's host name. For the upstream http://web:9001, the value "9001" makes
	// http://shop.example:9001/login count as a URL of the upstream, but not https://shop.example:9001/login.
	UpstreamPort string

	// RestoresPrefix says that the upstream's base path is the very prefix that the rules have removed, as for
	// the target http://web/shop. The Location /shop/login is then unchanged, and yet fully mapped.
	RestoresPrefix bool
	// Public has the bit 1<<kind for each rewrite.MappingKind (Locations, or the Paths of cookies) in which
	// the handler writes the client's own paths, as declared with rewritehttp.Public. It is an httpcopy.Kinds.
	Public uint8
	// Record is the *httpcopy.Record from which the Inverse was made, or nil. Nested handlers note there which
	// values they have mapped. This package cannot name httpcopy's types, because that would be an import cycle.
	Record any
}
