package main

import (
	"cmp"
	"context"
	"log"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/readdress/readdress/route"
)

// Leaving out the servers that fail their health check.

const (
	healthInterval  = time.Second
	healthRedirects = 10
)

// checkHealth takes servers out of their pools, and puts them back. It asks each server once, and all of them at
// once, so that frozen ones cost only one timeout.
func checkHealth(routes *route.Table[*service], down downServers) {
	var asking sync.WaitGroup
	healthy := make(map[string]*bool)
	for _, s := range routes.All() {
		for _, server := range s.pool.Servers() {
			if healthy[server.Name] == nil {
				answer := new(bool)
				healthy[server.Name] = answer
				asking.Go(func() { *answer = isHealthy(targetOf(server.Name)) })
			}
		}
	}
	asking.Wait()
	down.update(healthy)
	for _, s := range routes.All() {
		s.leaveOut(down)
	}
}

// leaveOut takes out the servers that are down, unless that would leave the route none that may get requests.
func (s *service) leaveOut(down downServers) {
	hasHealthy := slices.ContainsFunc(s.Backends, func(b backend) bool {
		return b.Weight > 0 && !b.Invalid && slices.ContainsFunc(b.servers(), func(name string) bool { return b.proxies[name] != nil && !down[name] })
	})
	for _, isOut := range []bool{false, true} { // in this order, so that no request finds all of them out
		for _, server := range s.pool.Servers() {
			if isOut == (down[server.Name] && hasHealthy) {
				s.pool.SetOut(server.Name, isOut)
			}
		}
	}
}

// downServers says for the name of each server whether it has failed its last check.
type downServers map[string]bool

// update logs each change once.
func (down downServers) update(healthy map[string]*bool) {
	for name, isUp := range healthy {
		switch {
		case *isUp && down[name]:
			log.Printf("server %q is healthy again", name)
		case !*isUp && !down[name]:
			log.Printf("server %q has failed its health check, so each route that has a healthy server leaves it out", name)
		}
		down[name] = !*isUp
	}
	maps.DeleteFunc(down, func(name string, _ bool) bool { return healthy[name] == nil }) // no route has it any more
}

// healthTransport ignores HTTP_PROXY, as the proxies do. It keeps no connection, which could be the only one
// that a small server serves at a time.
var healthTransport = &http.Transport{DisableKeepAlives: true}

var healthTimeout = time.Second // for a check with all its redirects

// isHealthy follows redirects within the server, as to /healthz/. Any other, as to https, is its answer.
func isHealthy(target *url.URL) bool {
	ctx, cancel := context.WithTimeout(context.Background(), healthTimeout)
	defer cancel()
	page := target.JoinPath("healthz")
	for followed := 0; ; followed++ {
		r, err := http.NewRequestWithContext(ctx, http.MethodGet, page.String(), nil)
		if err != nil {
			return false
		}
		res, err := healthTransport.RoundTrip(r)
		if err != nil {
			return false
		}
		res.Body.Close()
		page, err = res.Location()
		isRedirect := res.StatusCode/100 == 3 && err == nil
		if !isRedirect || !isSameOrigin(page, target) || followed == healthRedirects {
			return res.StatusCode < http.StatusInternalServerError
		}
	}
}

func isSameOrigin(a, b *url.URL) bool {
	return a.Scheme == b.Scheme && strings.EqualFold(a.Hostname(), b.Hostname()) && cmp.Or(a.Port(), "80") == cmp.Or(b.Port(), "80")
}
