package controller

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"sync"

	"github.com/readdress/readdress/route/ingress"
)

var errKeyPair = errors.New("needs a valid tls.crt and tls.key")

// A secret is a Secret. Its certificates are parsed once, and only if they are used.
type secret struct {
	Data map[string][]byte

	once        sync.Once
	certificate *tls.Certificate
	err         error       // why certificate is nil
	identity    *tls.Config // for backends, with only the certificate; nil without one
	client      *tls.Config // for backends; nil without a valid ca.crt
}

func (s *secret) parse() {
	var certificates []tls.Certificate
	certificate, err := tls.X509KeyPair(s.Data["tls.crt"], s.Data["tls.key"])
	s.err = err
	if err == nil {
		s.certificate, certificates = &certificate, []tls.Certificate{certificate}
		s.identity = &tls.Config{Certificates: certificates}
	}
	if roots := x509.NewCertPool(); roots.AppendCertsFromPEM(s.Data["ca.crt"]) {
		s.client = &tls.Config{RootCAs: roots, Certificates: certificates}
	}
}

// configFor returns the configuration for a backend that names s, or nil if s will not do.
func (s *secret) configFor(b *ingress.Backend) *tls.Config {
	if b.SkipVerify {
		return cmp.Or(s.client, s.identity)
	}
	return s.client
}

// secret returns the parsed Secret to, if the object from may use it.
func (v *view) secret(from, to key) (*secret, error) {
	if from.namespace != to.namespace && !v.cluster.Grant(from.ref(), to.ref()) {
		return nil, fmt.Errorf("the Secret %v is in another namespace: create a ReferenceGrant there", to)
	}
	s := valueOf[secret](v.load(to))
	if s == nil && v.get(to) != nil {
		return nil, fmt.Errorf("the Secret %v could not be read yet", to)
	} else if s == nil {
		return nil, fmt.Errorf("there is no Secret %v: create it, or correct the name", to)
	}
	s.once.Do(s.parse)
	return s, nil
}

// certificate returns the certificate in the Secret to, for the object from.
func (v *view) certificate(from, to key) (*tls.Certificate, error) {
	s, err := v.secret(from, to)
	if err != nil {
		return nil, err
	}
	if s.err != nil {
		return nil, fmt.Errorf("the Secret %v %w: %w", to, errKeyPair, s.err)
	}
	return s.certificate, nil
}

func caKey(b *ingress.Backend) key { return parseKey(secrets, b.Service.Namespace, b.CASecret) }

// checkCA reports why the object from cannot use the CA Secret of b.
func (v *view) checkCA(from key, b *ingress.Backend) error {
	if class, _ := v.cluster.Class(valueOf[ingress.Ingress](v.read[from])); v.dropIn && class == "nginx" {
		from = caKey(b) // the dialect has applied allow-cross-namespace-resources
	}
	s, err := v.secret(from, caKey(b))
	if err == nil && s.configFor(b) == nil {
		return fmt.Errorf("the Secret %v needs a valid ca.crt", caKey(b))
	}
	return err
}

// backendTLS returns the TLS configuration for a backend that has passed checkCA.
// It is the same pointer until the Secret changes, so connections outlive rebuilds.
func (c *controller) backendTLS(b *ingress.Backend) (*tls.Config, error) {
	if b.CASecret == "" {
		return c.defaultBackendTLS, nil
	}
	o, _ := c.store.contents.of(c.store.get(caKey(b))) // if the Secret has changed, another build follows
	if s := valueOf[secret](o); s != nil {
		s.once.Do(s.parse)
		if s.configFor(b) != nil {
			return s.configFor(b), nil
		}
	}
	return nil, fmt.Errorf("the Secret %v has no valid ca.crt", caKey(b))
}
