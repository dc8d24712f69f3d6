package main

// This file has the backends that stand in for yours.

import (
	"fmt"
	"net/http"
	"net/http/httptest"
)

// startBackends starts a backend on loopback for each service that lacks a URL, and fills that in.
func startBackends(services []service) (stop func()) {
	var started []*httptest.Server
	for i, s := range services {
		if s.URL == "" {
			server := httptest.NewServer(newBackend(s.Host))
			services[i].URL = server.URL
			started = append(started, server)
		}
	}
	return func() {
		for _, server := range started {
			server.Close()
		}
	}
}

// newBackend returns a handler that says what it got. It believes that its pages are below /v2.
func newBackend(name string) http.Handler {
	const account, login = "/v2/account", "/v2/login"
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		if r.URL.Path == account {
			http.Redirect(w, r, login, http.StatusFound)
			fmt.Fprintf(w, "%s got %s and redirected to %s\n", name, r.RequestURI, login)
			return
		}
		fmt.Fprintf(w, "%s got %s\n", name, r.RequestURI)
	})
}
