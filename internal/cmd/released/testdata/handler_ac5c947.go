package main

// In ac5c947, the loader and the handler were part of examples/gateway. To record that
// release, this file takes the place of handler.go in that folder.

import (
	"errors"
	"io"
	"log"
	"net/http"
)

func newHandler(manifest []byte, compat bool, backends http.RoundTripper) (http.Handler, error) {
	if compat {
		return nil, errors.New("the gateway of this release has no Compat mode")
	}
	g := &gateway{log: log.New(io.Discard, "", 0)}
	c, err := (&loader{transport: backends, log: g.log}).load("manifest.yaml", manifest)
	g.config.Store(c)
	return g, err
}
