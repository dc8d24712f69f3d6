package haproxy

import (
	"cmp"
	"strings"

	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/policy"
)

// This file reads the guards and limits of both controllers.

type policyReader = dialect.PolicyReader

// readNetworks parses a list of networks, which the controller can also keep in a file.
func readNetworks(p *policyReader, v dialect.Value) policy.Networks {
	if strings.HasPrefix(v.Text, "patterns/") {
		p.Decline(v.Origin(), "pattern files are unsupported: list the networks here")
	}
	return p.Networks(v)
}

// rangeReaders returns the functions for a controller's allow list and deny list. The
// arguments name its two ways of learning the client's address from a load balancer.
func rangeReaders(headerOption, proxyProtocolKey string) (allow, deny dialect.PolicyFunc) {
	networks := func(p *policyReader) policy.Networks {
		if v := p.Option(headerOption); v.Set {
			p.Decline(v.Origin(), "the option %s is unsupported: "+dialect.TrustProxiesFirst, v.Name)
		}
		p.RefuseProxyProtocol(proxyProtocolKey)
		return readNetworks(p, p.Value)
	}
	return func(p *policyReader) policy.Spec { return &policy.Access{Allow: networks(p)} },
		func(p *policyReader) policy.Spec { return &policy.Access{Deny: networks(p)} }
}

var (
	readTechAllow, readTechDeny           = rangeReaders("src-ip-header", "proxy-protocol")
	readCommunityAllow, readCommunityDeny = rangeReaders("allowlist-source-header", "use-proxy-protocol")
)

func readTechAuth(p *policyReader) policy.Spec {
	p.RequireBasic(p.Value, "basic-auth")
	realm := cmp.Or(p.Option("auth-realm").Text, "Protected-Content")
	return &policy.Access{Basic: &policy.BasicAuth{Secret: p.Secret(p.Option("auth-secret")), Realm: realm}}
}

func readCommunityAuth(p *policyReader) policy.Spec {
	if kind := p.Option("auth-type"); kind.Set {
		p.RequireBasic(kind, "basic")
	}
	realm := cmp.Or(p.Option("auth-realm").Text, "localhost")
	return &policy.Access{Basic: &policy.BasicAuth{Secret: p.Secret(p.Value), Key: "auth", Realm: realm}}
}

func readTechCertificate(p *policyReader) policy.Spec {
	optional, _ := boolean.Parse(p.Global("client-crt-optional").Text)
	return &policy.ClientCertificate{CA: []policy.Secret{p.Secret(p.Value)}, Optional: optional != 0}
}

func readCommunityCertificate(p *policyReader) policy.Spec { return dialect.ReadClientCertificate(p) }

func readTechRate(p *policyReader) policy.Spec {
	n := p.Amount("the number of requests as an integer, and their period in rate-limit-period, or else they count per second")
	period := p.Option("rate-limit-period")
	milliseconds, ok := techTimeout.Parse(cmp.Or(period.Text, "1s"))
	if !ok {
		p.Refuse(period.Origin(), "%.64q is not a valid period: write %s", period.Text, techTimeout.Want)
	}
	return &policy.RateLimit{
		Requests: n, Seconds: float64(milliseconds) / 1000, Burst: n,
		Scope: p.Scope(), Exempt: readNetworks(p, p.Option("rate-limit-whitelist")), Status: p.Number(p.Option("rate-limit-status-code"), 403),
	}
}

func readCommunityRate(p *policyReader) policy.Spec {
	n := p.Amount(dialect.WantPerSecond)
	return &policy.RateLimit{Requests: n, Seconds: 1, Burst: n, Limit: communityLimit(p)}
}

func readCommunityConnections(p *policyReader) policy.Spec {
	return &policy.ConnectionLimit{Max: p.Amount(dialect.WantConnections), Limit: communityLimit(p)}
}

func communityLimit(p *policyReader) policy.Limit {
	return policy.Limit{Scope: p.Scope(), Exempt: p.Networks(p.Option("limit-whitelist"))}
}
