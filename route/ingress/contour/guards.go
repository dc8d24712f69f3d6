package contour

import (
	"slices"

	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// guardValues holds the fields of a virtual host or route that can restrict access.
type guardValues struct {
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
}

type (
	jwtProvider      struct{ Default bool }
	clientValidation struct{ OptionalClientCertificate bool }
)

// admitsEveryone reports whether the value of a guard keeps nobody out. It is
// false for a nil g, whose values are unknown.
func (g *guardValues) admitsEveryone(field string) bool {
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
		return g.JWTVerificationPolicy.Disabled && g.JWTVerificationPolicy.Require == ""
	}
	return false
}
