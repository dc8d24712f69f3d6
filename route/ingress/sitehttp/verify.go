package sitehttp

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/url"
	"slices"

	"github.com/readdress/readdress/route/ingress"
)

// A verifierKey identifies a TLS configuration, so that its connections outlive a Swap.
type verifierKey struct {
	base         *tls.Config
	verification string // apart from the CA
	roots        *x509.CertPool
}

// verifier returns a copy of base, which may be nil, that checks certificates as v says.
func (c *config) verifier(base *tls.Config, v *ingress.Verification, old *config) (*tls.Config, error) {
	roots, err := c.authority(v.CA, old)
	if err != nil {
		return nil, err
	}
	key := verifierKey{base, fmt.Sprintf("%q %q", v.Hosts, v.URIs), roots}
	if known := cmp.Or(c.verifiers[key], old.verifiers[key]); known != nil {
		c.verifiers[key] = known
		return known, nil
	}
	out := cmp.Or(base.Clone(), new(tls.Config))
	out.InsecureSkipVerify, out.ClientSessionCache = false, nil // a session may have been verified otherwise
	out.RootCAs = cmp.Or(roots, out.RootCAs)
	if next := out.VerifyConnection; len(v.Hosts)+len(v.URIs) > 0 {
		out.InsecureSkipVerify = true // crypto/tls would insist on the server name
		out.VerifyConnection = func(s tls.ConnectionState) (err error) {
			if s.VerifiedChains, err = verifyNames(s.PeerCertificates, out.RootCAs, v); err != nil || next == nil {
				return err
			}
			return next(s)
		}
	}
	c.verifiers[key] = out
	return out, nil
}

// authority parses each CA once. It returns nil for none.
func (c *config) authority(ca string, old *config) (*x509.CertPool, error) {
	roots := cmp.Or(c.authorities[ca], old.authorities[ca])
	if roots == nil && ca != "" {
		roots = x509.NewCertPool()
		if !roots.AppendCertsFromPEM([]byte(ca)) {
			return nil, errors.New("sitehttp: the backend's CA has no valid certificate: provide one as PEM")
		}
	}
	c.authorities[ca] = roots
	return roots, nil
}

// verifyNames verifies a server's chain, which is never empty, for the names in v.
func verifyNames(chain []*x509.Certificate, roots *x509.CertPool, v *ingress.Verification) ([][]*x509.Certificate, error) {
	leaf, intermediates := chain[0], x509.NewCertPool()
	if !slices.ContainsFunc(v.Hosts, func(host string) bool { return leaf.VerifyHostname(host) == nil }) &&
		!slices.ContainsFunc(leaf.URIs, func(u *url.URL) bool { return slices.Contains(v.URIs, u.String()) }) {
		return nil, fmt.Errorf("sitehttp: the backend's certificate has none of the names %q", slices.Concat(v.Hosts, v.URIs))
	}
	for _, certificate := range chain[1:] {
		intermediates.AddCert(certificate)
	}
	return leaf.Verify(x509.VerifyOptions{Roots: roots, Intermediates: intermediates})
}
