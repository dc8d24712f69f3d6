package main

// The certificate for https.

import (
	"crypto/tls"
	"errors"
	"fmt"
	"sync/atomic"
)

// A keyPair is a pair of PEM files, with what they held when they were last read.
type keyPair struct {
	certFile, keyFile string
	current           atomic.Pointer[tls.Certificate]
}

// certificate loads the certificate. It returns nil if no flag asks for https.
func (s *settings) certificate() (*keyPair, error) {
	switch {
	case s.cert == "" && s.key == "" && s.listenTLS == "":
		return nil, nil
	case s.cert == "" || s.key == "":
		return nil, errors.New("https needs both -cert and -key")
	}
	c := &keyPair{certFile: s.cert, keyFile: s.key}
	return c, c.read()
}

// read reads the files again, unless c is nil. After an error, c is unchanged.
func (c *keyPair) read() error {
	if c == nil {
		return nil
	}
	pair, err := tls.LoadX509KeyPair(c.certFile, c.keyFile)
	if err != nil {
		return fmt.Errorf("https needs the PEM files -cert and -key: %w", err)
	}
	c.current.Store(&pair)
	return nil
}

func (c *keyPair) tlsConfig() *tls.Config {
	return &tls.Config{
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return c.current.Load(), nil },
		NextProtos:     []string{"h2", "http/1.1"},
	}
}
