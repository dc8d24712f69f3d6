// Package sni chooses a TLS certificate by the server name that a client asks for.
package sni

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"strings"

	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// A Store holds certificates by host. The zero Store is empty and ready to use.
//
// Lookups are safe for concurrent use, but not during [Store.Add]. To renew
// certificates, fill a new Store and publish it through an atomic.Pointer.
type Store struct {
	byHost map[string]*tls.Certificate
}

// Add claims a host for cert. The host is a name, a wildcard for one label such as
// "*.example.com", or "" for the default. Letter case and a final dot are ignored.
//
// The first claim wins, so add the certificates of older objects first. Add reports
// whether the host now has cert. A nil cert claims nothing. Add does not check that
// cert is valid for the host.
func (s *Store) Add(host string, cert *tls.Certificate) bool {
	if cert == nil {
		return false
	}
	if s.byHost == nil {
		s.byHost = make(map[string]*tls.Certificate)
	}
	host = dialect.HostKey(strings.TrimSuffix(host, "."))
	s.byHost[host] = cmp.Or(s.byHost[host], cert)
	return s.byHost[host] == cert
}

// Lookup returns the certificate of a server name, or else that of its wildcard, or
// else the default. It returns nil if there is none or s is nil. Its time does not
// depend on the number of certificates.
func (s *Store) Lookup(name string) *tls.Certificate {
	if s == nil {
		return nil
	}
	name = strings.ToLower(strings.TrimSuffix(name, "."))
	cert := s.byHost[name]
	if dot := strings.IndexByte(name, '.'); cert == nil && dot > 0 {
		cert = s.byHost["*"+name[dot:]]
	}
	return cmp.Or(cert, s.byHost[""])
}

// GetCertificate is [Store.Lookup] for [tls.Config]. The error is always nil: without
// a certificate, package tls falls back to Config.Certificates or rejects the name.
func (s *Store) GetCertificate(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	return s.Lookup(hello.ServerName), nil
}

// Covers reports whether the Leaf of cert is for a host, which may be a wildcard. The
// common name counts if there are no other names, because some clients still accept that.
// A nil cert covers nothing.
func Covers(cert *tls.Certificate, host string) bool {
	if cert == nil || cert.Leaf == nil || host == "" {
		return false
	}
	leaf := cert.Leaf
	if len(leaf.DNSNames) == 0 {
		leaf = &x509.Certificate{DNSNames: []string{leaf.Subject.CommonName}}
	}
	return leaf.VerifyHostname(host) == nil
}
