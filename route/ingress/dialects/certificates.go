package dialects

import (
	"cmp"
	"slices"
	"time"

	"github.com/readdress/readdress/route/ingress"
)

// A Certificate is a Secret that an Ingress or an HTTPProxy offers for some hosts.
type Certificate struct {
	Of     ingress.Source
	Hosts  []string // empty for the names that the certificate has
	Secret string   // as it is written: a name, namespace/name, or "" for the proxy's default
}

// Certificates returns the certificates in order of precedence. A host gets the first that is
// offered for it: that of its oldest Ingress, or else that of its oldest HTTPProxy. An object
// without a creation time counts as the oldest.
func (o *Objects) Certificates() []Certificate {
	type offer struct {
		Certificate
		created time.Time
	}
	var ingresses, proxies []offer
	for _, in := range o.Ingresses {
		for i := 0; in != nil && i < len(in.TLS); i++ {
			ingresses = append(ingresses, offer{Certificate{in.Source(), in.TLS[i].Hosts, in.TLS[i].Secret}, in.Created})
		}
	}
	for _, p := range o.HTTPProxies {
		if p != nil && p.VirtualHost != nil && p.VirtualHost.TLS != nil && p.VirtualHost.TLS.SecretName != "" {
			proxies = append(proxies, offer{Certificate{proxySource(p), []string{p.VirtualHost.FQDN}, p.VirtualHost.TLS.SecretName}, p.Created})
		}
	}
	var list []Certificate
	for _, offers := range [][]offer{ingresses, proxies} {
		slices.SortStableFunc(offers, func(a, b offer) int {
			return cmp.Or(a.created.Compare(b.created), cmp.Compare(a.Of.Namespace, b.Of.Namespace), cmp.Compare(a.Of.Name, b.Of.Name))
		})
		for _, offer := range offers {
			list = append(list, offer.Certificate)
		}
	}
	return list
}
