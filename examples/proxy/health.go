package main

import (
	"cmp"
	"context"
	"log"
	"maps"
	"net/http"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/split"
	"github.com/readdress/readdress/split/splithttp"
)

// Leaving out the servers that fail their health check.

const (
	healthInterval  = time.Second
	healthRedirects = 10
)

// checkHealth gives a route a new pool if the health of its servers has changed. It asks each server once, and all of them at once, so that frozen
// ones cost only one timeout.
func checkHealth(routes *route.Table[*service], down downServers) {
	var asking sync.WaitGroup
	healthy := make(map[string]*bool)
	for _, s := range routes.All() {
		for _, b := range s.Backends {
			for _, server := range b.servers() {
				if healthy[server] == nil {
					answer := new(bool)
					healthy[server] = answer
					asking.Go(func() { *answer = isHealthy(targetOf(server)) })
				}
			}
		}
	}
	asking.Wait()
	down.update(healthy)
	for _, s := range routes.All() {
		s.replacePool(down)
	}
}

// replacePool leaves out the servers that are down. A backend keeps its share as long as one of its servers is
// healthy. If no backend of the route has one, all servers keep getting requests.
func (s *service) replacePool(down downServers) {
	versions := make([][]*httputil.ReverseProxy, len(s.Backends))
	isUp := make([]bool, len(s.Backends))
	for i, b := range s.Backends {
		isUp[i] = slices.ContainsFunc(b.servers(), func(server string) bool { return !down[server] })
		for _, server := range b.servers() {
			if b.proxies[server] != nil && (!down[server] || !isUp[i]) {
				versions[i] = append(versions[i], b.proxies[server])
			}
		}
	}
	weights := split.Renormalize(s.weights(), func(i int) bool { return isUp[i] })
	old := s.pool.Load()
	if old != nil && slices.Equal(weights, old.weights) && slices.EqualFunc(versions, old.versions, slices.Equal) {
		return // it remembers which servers it has paused
	}
	s.picker, _ = s.picker.With(weights) // compile has checked the weights
	s.pool.Store(&pool{splithttp.Handler(s.picker, s.User.idOf, versions...), weights, versions})
}

// downServers says for the name of each server whether it has failed its last check.
type downServers map[string]bool

// update logs each change once. It leaves out a name that is no address, since that may hold a password.
func (down downServers) update(healthy map[string]*bool) {
	for name, isUp := range healthy {
		switch {
		case *isUp && down[name]:
			log.Printf("server %q is healthy again", name)
		case !*isUp && !down[name] && isAddress(name):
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
	if target == nil {
		return false
	}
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
