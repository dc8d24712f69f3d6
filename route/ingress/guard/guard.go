package guard

import (
	"cmp"
	"net/http"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/site"
)

// Options configure [Dispatch]. With a nil *Options or the zero value, only source
// ranges can be enforced.
type Options struct {
	// Dialects configure the translation. Do not list the annotations of this package
	// in its Handled, which would also open paths that this package leaves closed.
	Dialects dialects.Options
	// Secret returns the data of a Secret, or nil if it does not exist. It is called
	// only during Dispatch, so dispatch again when such a Secret changes.
	Secret func(namespace, name string) map[string][]byte
	// ParseHash parses a password hash of an htpasswd file. The function that it
	// returns must be safe for concurrent use. Its errors appear in problems and must
	// not quote the hash. Basic authentication needs both Secret and ParseHash.
	ParseHash func(hash string) (matches func(password string) bool, err error)
	// Transport sends the requests of external authentication, which needs it.
	// Whoever can write an Ingress chooses their URLs.
	Transport http.RoundTripper
}

// A Result is a translation with its guards. Its entries must be served behind
// [Result.Middleware], because nothing else protects them.
type Result struct {
	ingress.Result
	policies  map[ingress.Source]*policy // by Ingress
	spellings spellings
}

// Dispatch translates Ingresses as an [ingress.Dispatcher] with all dialects does,
// but leaves open the paths whose guards it can enforce. It does not modify its
// arguments, and c and opts may be nil.
func Dispatch(list []*ingress.Ingress, c *ingress.Cluster, opts *Options) *Result {
	r := &reader{
		Options:  cmp.Or(opts, &Options{}),
		cluster:  c,
		policies: make(map[ingress.Source]*policy),
		users:    make(map[secretKey]parsedUsers),
	}
	all := dialects.All(withoutDefaults(r.Dialects))
	for i := range all {
		if p, ok := all[i].Rewriter.(interface{ Priority() int }); ok {
			all[i].Priority = cmp.Or(all[i].Priority, p.Priority())
		}
		all[i].Rewriter = rewriter{all[i].Rewriter, r}
	}
	dispatcher, _ := ingress.NewDispatcher(all...) // the built-in registrations are valid
	result := &Result{Result: *dispatcher.Dispatch(list, c), policies: r.policies}
	result.spellings = newSpellings(result, cmp.Or(c, &ingress.Cluster{}).Table)
	return result
}

// Middleware puts the guards of a route in front of next. It is meant for
// sitehttp.Options.Middleware. It returns next itself if the route is not that of an
// Ingress, or cannot share a host with a guarded one. It is safe for concurrent use.
func (r *Result) Middleware(route *site.Route, next http.Handler) http.Handler {
	e := route.Entry
	if p := r.policies[e.Source.Object()]; p != nil {
		next = &handler{policy: p, entry: e, next: next}
	}
	if e.Source.Kind == "Ingress" && r.spellings.concern(e) {
		next = r.spellings.check(r.protection(e), next)
	}
	return next
}
