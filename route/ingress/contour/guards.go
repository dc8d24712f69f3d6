package contour

import (
	"cmp"
	"slices"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// unreadValues holds the values of the fields that the Unread of a virtual host or
// route names: those that can restrict access, and the policies for forwarding.
type unreadValues struct {
	AuthPolicy            struct{ Disabled bool }
	Authorization         struct{ AuthPolicy struct{ Disabled bool } }
	IPAllowPolicy         []struct{ CIDR, Source string }
	IPDenyPolicy          []struct{}
	JWTProviders          []jwtProvider
	JWTVerificationPolicy struct {
		Require  string
		Disabled bool
	}
	TLS struct{ ClientValidation clientValidation }

	// These are decoded later, so that a malformed one affects only itself.
	TimeoutPolicy, RetryPolicy, LoadBalancerPolicy, CORSPolicy jsonread.Value
	host                                                       jsonread.Value // the virtual host of a route's own object
	whole                                                      jsonread.Value
	ofHost                                                     bool
}

// field returns the value of a field as it was written, if that is known.
func (g *unreadValues) field(name string) jsonread.Value {
	if g == nil {
		return jsonread.Value{}
	}
	return cmp.Or(g.whole.Get(name), g.whole.Get("tls", name))
}

// policy returns the value of a policy that is translated here, or the zero Value.
func (g *unreadValues) policy(field string) jsonread.Value {
	switch {
	case g == nil:
	case g.ofHost && field == "corsPolicy":
		return g.CORSPolicy
	case g.ofHost:
	case field == "timeoutPolicy":
		return g.TimeoutPolicy
	case field == "retryPolicy":
		return g.RetryPolicy
	case field == "loadBalancerPolicy":
		return g.LoadBalancerPolicy
	}
	return jsonread.Value{}
}

type (
	jwtProvider      struct{ Default bool }
	clientValidation struct{ OptionalClientCertificate bool }
)

// admitsEveryone reports whether the value of a guard keeps nobody out. It is
// false for a nil g, whose values are unknown.
func (g *unreadValues) admitsEveryone(field string) bool {
	if g == nil {
		return false
	}
	switch field {
	case "authPolicy":
		return g.AuthPolicy.Disabled
	case "authorization":
		return g.Authorization.AuthPolicy.Disabled
	case "clientValidation":
		return g.TLS.ClientValidation.OptionalClientCertificate
	case "ipAllowPolicy":
		ranges := make(map[string][]string)
		for _, rule := range g.IPAllowPolicy {
			ranges[rule.Source] = append(ranges[rule.Source], rule.CIDR)
		}
		return len(ranges) == 0 || dialect.AdmitsEveryone(ranges["Peer"]) || dialect.AdmitsEveryone(ranges["Remote"])
	case "ipDenyPolicy":
		return len(g.IPDenyPolicy) == 0
	case "jwtProviders": // the others apply only to routes that require them
		return !slices.Contains(g.JWTProviders, jwtProvider{Default: true})
	case "jwtVerificationPolicy":
		return g.JWTVerificationPolicy.Require == "" // the host's default provider is a guard of its own
	}
	return false
}
