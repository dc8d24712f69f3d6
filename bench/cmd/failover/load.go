//go:build linux

package main

// The clients.

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	clients = 16
	users   = 500
)

// A tally is what the clients have seen.
type tally struct {
	requests, failedGETs, failedPOSTs, movedUsers int
	lastFailure                                   time.Duration // from the end of the server's process to the beginning of a failed request
}

// load sends requests to front for twice half, and calls kill in the middle.
func (t *tally) load(front, canary string, half time.Duration, kill func()) {
	type visit struct {
		user     int
		isCanary bool
	}
	var (
		mu          sync.Mutex
		visits      = map[visit]bool{}
		lastFailure time.Time
		isOver      atomic.Bool
		all         sync.WaitGroup
	)
	client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: clients}, Timeout: time.Minute}
	defer client.CloseIdleConnections()
	for first := range clients {
		all.Go(func() {
			for n := first; !isOver.Load(); n++ {
				user, isOrder, began := n/2%users, n%2 == 0, time.Now()
				server := ask(client, front, user, isOrder)
				mu.Lock()
				t.requests++
				switch {
				case server != "":
					visits[visit{user, server == canary}] = true
				case isOrder:
					t.failedPOSTs++
				default:
					t.failedGETs++
				}
				if server == "" && began.After(lastFailure) {
					lastFailure = began
				}
				mu.Unlock()
			}
		})
	}
	time.Sleep(half)
	kill()
	died := time.Now()
	time.Sleep(half)
	isOver.Store(true)
	all.Wait()
	t.lastFailure = max(t.lastFailure, lastFailure.Sub(died))
	for user := range users {
		if visits[visit{user, true}] && visits[visit{user, false}] {
			t.movedUsers++
		}
	}
}

// ask returns the address of the server that has answered, or "" for any failure.
func ask(client *http.Client, front string, user int, isOrder bool) (server string) {
	method, body := http.MethodGet, ""
	if isOrder {
		method, body = http.MethodPost, "one book"
	}
	r, err := http.NewRequest(method, "http://"+front+"/cart", strings.NewReader(body))
	if err != nil {
		return ""
	}
	r.Header.Set("Cookie", fmt.Sprint("session=user-", user))
	res, err := client.Do(r)
	if err != nil {
		return ""
	}
	defer res.Body.Close()
	page, err := io.ReadAll(res.Body)
	if err != nil || res.StatusCode != http.StatusOK {
		return ""
	}
	server, _, _ = strings.Cut(string(page), " ")
	return server
}
