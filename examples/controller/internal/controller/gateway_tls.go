package controller

// The client certificates of Gateways: those that they ask for, and their own.

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"slices"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/gateway"
)

// A clientValidation is what a port requires of its clients.
type clientValidation struct {
	*gateway.ClientValidation
	pool  *x509.CertPool
	roots map[string]bool // the certificates in pool, as DER
}

// readClientValidation applies spec.tls.frontend to an HTTPS listener of g.
func (b *gatewayBuild) readClientValidation(g *servedGateway, l *gateway.AttachedListener) {
	spec := valueOf[gatewaySpec](g.object).ClientValidation(l.Port, b.cluster)
	if spec == nil {
		return
	}
	v := &clientValidation{spec, x509.NewCertPool(), make(map[string]bool)}
	for block, rest := pem.Decode([]byte(spec.CA)); block != nil; block, rest = pem.Decode(rest) {
		if root, err := x509.ParseCertificate(block.Bytes); err != nil {
			v.ResolvedRefs = unmet("ResolvedRefs", "InvalidCACertificateRef", fmt.Sprintf("a CA is invalid (%v): replace it", err))
		} else {
			v.pool.AddCert(root)
			v.roots[string(root.Raw)] = true
		}
	}
	g.clients[l.Port] = v
	if !holds(v.ResolvedRefs) {
		*condition(l, "ResolvedRefs") = v.ResolvedRefs
		b.errorf(g.object.source(), codeCertificate, "spec.tls.frontend of listener %s: %s", l.Name, v.ResolvedRefs.Message)
	}
	if len(v.roots) == 0 {
		*condition(l, "Accepted") = unmet("Accepted", "NoValidCACertificate", "clients cannot be verified: correct spec.tls.frontend")
	}
}

// admits reports whether a connection meets v, which may be nil or newer than its handshake.
func (v *clientValidation) admits(s *tls.ConnectionState) bool {
	return v == nil || v.InsecureFallback || slices.ContainsFunc(s.VerifiedChains, func(chain []*x509.Certificate) bool {
		return v.roots[string(chain[len(chain)-1].Raw)]
	})
}

func (g *servedGateway) hasInsecureFallback() bool {
	for _, v := range g.clients {
		if v.InsecureFallback {
			return true
		}
	}
	return false
}

// handshake returns the configuration for a connection to a secure port.
func (p *port) handshake(*tls.ClientHelloInfo) (*tls.Config, error) {
	config := &tls.Config{GetCertificate: p.certificate, NextProtos: applicationProtocols}
	if v := p.gateway.Load().clients[p.number]; v != nil {
		config.ClientAuth, config.ClientCAs = tls.RequireAndVerifyClientCert, v.pool
		if v.InsecureFallback {
			config.ClientAuth = tls.RequestClientCert
		}
	}
	return config, nil
}

// readIdentity applies spec.tls.backend to g.
func (b *gatewayBuild) readIdentity(g *servedGateway) {
	var ref ingress.ObjectRef
	ref, g.resolved = valueOf[gatewaySpec](g.object).ClientCertificate(b.cluster)
	if ref.Name != "" {
		k := key{secrets, ref.Namespace, ref.Name}
		if _, err := b.certificate(g.object.key, k); err != nil {
			g.resolved = unmet("ResolvedRefs", "InvalidClientCertificateRef", err.Error())
		} else {
			g.identity = valueOf[secret](b.load(k)).identity
		}
	}
	if !holds(g.resolved) {
		b.errorf(g.object.source(), codeCertificate, "spec.tls.backend: backends get no client certificate: %s", g.resolved.Message)
	}
}
