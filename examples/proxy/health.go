package main

import (
	"log"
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
