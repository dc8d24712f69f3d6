package main

// This file is a proxy with the defaults of the loader and the handler. It is also built in the
// newest release, so it must not use anything newer.

import (
	"bytes"
	"net/http"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

func newHandler(manifest []byte, compat bool, backends http.RoundTripper) (http.Handler, error) {
	var set manifests.Set
	if err := set.Read("manifest.yaml", bytes.NewReader(manifest)); err != nil {
		return nil, err
	}
	var opts dialects.Options
	if compat {
		opts.Mode = ingress.Compat
	}
	s, _ := dialects.Load(&set, nil, &opts) // what the problems do shows in the answers
	return sitehttp.New(s, &sitehttp.Options{Transport: backends}), nil
}
