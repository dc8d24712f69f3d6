package main

import (
	"log"
	"net/http"
	"sync"
	"time"

	"github.com/readdress/readdress/route"
)

// Finding the servers that fail their health check.

const healthInterval = time.Second

var healthTimeout = time.Second

// checkHealth lets the pool of each route check its servers. The pools do that at the same time, so that frozen
// servers cost only one timeout. A pool logs each change, and passes over a server that has failed.
func checkHealth(routes *route.Table[*service]) {
	latestChecks.Clear()
	var checks sync.WaitGroup
	for _, s := range routes.All() {
		checks.Go(func() {
			err := s.pool.Check("/healthz", healthTimeout)
			if err != nil {
				log.Print(err)
			}
		})
	}
	checks.Wait()
}

// A checkSharer is the transport of all proxies. It lets the routes of a server share one check, because a check from
// each of them at once could overload a small server.
type checkSharer struct{}

// latestChecks has a function for each URL, which sends the check when it is first called.
var latestChecks sync.Map

// healthTransport keeps no connection, which could be the only one that a small server serves at a time.
var healthTransport = &http.Transport{DisableKeepAlives: true}

func (checkSharer) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.RemoteAddr != "" { // so it comes from a client
		return transport.RoundTrip(r)
	}
	check, _ := latestChecks.LoadOrStore(r.URL.String(), sync.OnceValues(func() (int, error) { return statusOf(r) }))
	status, err := check.(func() (int, error))()
	if err != nil {
		return nil, err
	}
	return &http.Response{StatusCode: status, Header: http.Header{}, Body: http.NoBody, Request: r}, nil
}

func statusOf(r *http.Request) (int, error) {
	res, err := healthTransport.RoundTrip(r)
	if err != nil {
		return 0, err
	}
	res.Body.Close()
	return res.StatusCode, nil
}
