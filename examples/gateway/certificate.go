package main

// The certificates for https.

import (
	"crypto/tls"
	"errors"
	"fmt"
	"log"
	"slices"
	"sync/atomic"

	"github.com/readdress/readdress/route/ingress/sni"
)

// A keyPair is a pair of PEM files.
type keyPair struct {
	certFile, keyFile string
	loaded            *tls.Certificate // what they held when they could last be read, or nil
}

// certificates chooses among key pairs by the name that a client asks for. The last is the default.
type certificates struct {
	pairs  []keyPair
	store  atomic.Pointer[sni.Store]
	faulty bool // a pair was left out at the start
}

// certificates loads the certificates. It returns nil if no flag asks for https. Only the default
// is indispensable: like an invalid route, another pair is reported and keeps no other host offline.
func (s *settings) certificates(logger *log.Logger) (*certificates, error) {
	certs, keys := s.certs, s.keys
	switch cert, key := last(certs), last(keys); {
	case cert == "" && key == "" && s.listenTLS == "":
		return nil, nil
	case cert == "" || key == "":
		return nil, errors.New("https needs both -cert and -key")
	case len(certs) != len(keys):
		logger.Printf("warning: there are %d of -cert and %d of -key, so only the last of each is used: give every -cert its -key", len(certs), len(keys))
		certs, keys = []string{cert}, []string{key}
	}
	c := new(certificates)
	for i := range certs {
		c.pairs = append(c.pairs, keyPair{certFile: certs[i], keyFile: keys[i]})
	}
	err := c.read(logger)
	if last(c.pairs).loaded == nil {
		return nil, err
	}
	if err != nil {
		logger.Printf("error: %v\nthe last certificate is served in its place", err)
		c.faulty = true
	}
	return c, nil
}

func last[T any](list []T) (item T) {
	if len(list) == 0 {
		return item
	}
	return list[len(list)-1]
}

// read reads the files again, unless c is nil. A pair with an error keeps what it had.
func (c *certificates) read(logger *log.Logger) error {
	if c == nil {
		return nil
	}
	var errs []error
	for i := range c.pairs {
		errs = append(errs, c.pairs[i].read())
	}
	store := new(sni.Store)
	store.Add("", last(c.pairs).loaded)
	files := make(map[*tls.Certificate]string)
	for _, p := range slices.Backward(c.pairs) { // of two with one name, the later wins
		files[p.loaded] = p.certFile
		for _, name := range p.names() {
			store.Add(name, p.loaded)
			winner := store.Lookup(name)
			if name != "" && !winner.Leaf.Equal(p.loaded.Leaf) {
				const text = "warning: %s and %s are both for %q, and all its clients get the second, " +
					"whatever keys they support: keep one certificate for each name"
				logger.Printf(text, p.certFile, files[winner], name)
			}
		}
	}
	c.store.Store(store)
	return errors.Join(errs...)
}

func (p *keyPair) read() error {
	pair, err := tls.LoadX509KeyPair(p.certFile, p.keyFile)
	if err != nil {
		return fmt.Errorf("https needs the PEM files -cert and -key: %w (with %s and %s)", err, p.certFile, p.keyFile)
	}
	p.loaded = &pair
	return nil
}

// names returns the hosts of the certificate, which may be wildcards.
func (p *keyPair) names() []string {
	switch {
	case p.loaded == nil || p.loaded.Leaf == nil:
		return nil
	case len(p.loaded.Leaf.DNSNames) == 0:
		return []string{p.loaded.Leaf.Subject.CommonName}
	}
	return p.loaded.Leaf.DNSNames
}

func (c *certificates) tlsConfig() *tls.Config {
	return &tls.Config{
		GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
			return c.store.Load().GetCertificate(hello)
		},
		NextProtos: []string{"h2", "http/1.1"},
	}
}
