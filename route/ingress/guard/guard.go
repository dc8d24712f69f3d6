package guard

import (
	"cmp"
	"hash/maphash"
	"net/http"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// Options configure [New]. A nil *Options is the same as the zero value.
type Options struct {
	// Secret returns the data of a Secret, or nil if it does not exist. It is called
	// only while routes are loaded, so load them again when such a Secret changes.
	// If it is nil, a Guard gets Secrets from Cluster.Object, and so from the manifests.
	Secret func(namespace, name string) map[string][]byte

	// Users returns the lines of the htpasswd file that a login names in its field Users, or nil if
	// there is none. Like Secret, it is called only while routes are loaded. The name comes
	// from a policy, so look it up among those that you have set up, and do not open it as a path.
	Users func(name string) []byte

	// ParseHash parses a password hash of an htpasswd file. The function that it
	// returns must be safe for concurrent use. Its errors appear in problems and must
	// not quote the hash. If it is nil, a Guard accepts bcrypt up to a cost of 14,
	// MD5-crypt and SHA-1, which htpasswd writes with -B, -m and -s.
	ParseHash func(hash string) (matches func(password string) bool, err error)

	// Transport sends the requests of external authentication, which needs it. It has
	// no default, because whoever can write an Ingress chooses their URLs.
	Transport http.RoundTripper

	// NoLimits leaves rate and connection limits unenforced.
	NoLimits bool

	// ClientCertificates enforces ingress-nginx's client certificates. Set it if the
	// listener asks for them, with tls.RequestClientCert.
	ClientCertificates bool
}

// A Guard enforces policies. Use the same one for each reload, because it holds the
// counters of limits, the parsed Secrets and the verified passwords. It is safe for
// concurrent use, and needs no cleanup.
type Guard struct {
	opts      Options
	passwords *verifier
	counters  *counters
	answers   *cache[verdict]
	chains    *cache[struct{}]
	secrets   *secrets
}

// New returns a Guard.
func New(opts *Options) *Guard {
	g := &Guard{
		opts:      *cmp.Or(opts, &Options{}),
		passwords: newVerifier(),
		counters:  newCounters(),
		answers:   newCache[verdict](),
		chains:    newCache[struct{}](),
		secrets:   &secrets{seed: maphash.MakeSeed()},
	}
	if g.opts.ParseHash == nil {
		g.opts.ParseHash = parseHash
	}
	return g
}

// Enforce is an [ingress.EnforceFunc], for dialects.Options.Enforce, and makes g a [site.Guard].
// It returns a *sitehttp.Enforcer, or nil for a policy that g does not support. A nil g
// supports none. c may be nil.
//
// If a Secret has lines that cannot be used besides ones that can, Enforce returns both an
// enforcer that admits the remaining users, and an error that the loader makes a warning.
func (g *Guard) Enforce(spec policy.Spec, c *ingress.Cluster) (enforcer any, err error) {
	if err := (policy.Policy{Spec: spec}).Validate(); err != nil {
		return nil, err
	}
	if g == nil || g.opts.NoLimits && spec.Kind() != "access" && !spec.Required() {
		return nil, nil
	}
	var wrap middleware
	switch spec := spec.(type) {
	case *policy.Access:
		wrap, err = g.access(spec, c)
	case *policy.ClientCertificate:
		wrap, err = g.certificate(spec, c)
	case *policy.HeaderBlock:
		wrap = blockHeader(spec)
	case *policy.RateLimit:
		wrap = g.counters.limitRate(spec)
	case *policy.ConnectionLimit:
		wrap = g.counters.limitConnections(spec)
	}
	if wrap == nil {
		return nil, err
	}
	return &sitehttp.Enforcer{Wrap: wrap}, err
}

type middleware = func(route *site.Route, next http.Handler) http.Handler

// A refusal is an error whose text the default error page shows to the client.
type refusal string

func (r refusal) Error() string      { return "guard: " + string(r) }
func (r refusal) ClientText() string { return string(r) }

func refuse(w http.ResponseWriter, r *http.Request, status int) {
	sitehttp.Error(w, r, status, refusal(http.StatusText(status)))
}
