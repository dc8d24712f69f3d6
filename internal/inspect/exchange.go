package inspect

// An Exchange holds facts about one request that a rewrite.Inverse needs for mapping the response back, but
// for which rewrite.NewInverse has no parameter. Package rewritehttp sets all fields. Package rewrite reads
// the first four. It only carries the others, which rewritehttp reads back when it is handed the Inverse.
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
	// http://shop.example:9001/login count as a URL of the upstream, and for a client that uses https,
	// https://shop.example:9001/login too.
	UpstreamPort string
	// PublicHost is the host that the client has asked for, in case a rule outside the Inverse has changed it.
	PublicHost string

	// HidesUpstream says that a URL which cannot be mapped is removed if it shows the upstream's address.
	HidesUpstream bool
	// Referer is that header of the request.
	Referer string
	// Public has the bit 1<<kind for each rewrite.MappingKind (Locations, or the Paths of cookies) in which
	// the handler writes the client's own paths, as declared with rewritehttp.Public. It is an httpcopy.Kinds.
	Public uint8
	// Record is the *httpcopy.Record from which the Inverse was made, or nil. Nested handlers note there which
	// values they have mapped. This package cannot name httpcopy's types, because that would be an import cycle.
	Record any
}

// A Leg is one rewrite of a request, with its input. The parameters are rewrite.URL and rewrite.Result.
type Leg[URL, Result any] struct {
	Before  URL
	NewPath string
	Result  Result
}

// A Cookie has what a client tells cookies apart by. An attribute that is missing is empty.
type Cookie struct{ Name, Path, Domain string }

// An Outcome says how the result of mapping a URL, or a cookie's Path, came about. A mapped value can be unchanged.
type Outcome int8

const (
	Unmapped Outcome = iota // it is not the upstream's, or no URL of a client leads there
	Blocked                 // the same, after a rule that cannot be undone
	Derived                 // the rewrite has been undone
	Explicit                // a Mapping has given another result than that
)

// IsMapped reports whether o is Derived or Explicit.
func (o Outcome) IsMapped() bool { return o == Derived || o == Explicit }
