package sitehttp

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/variable"
	"github.com/readdress/readdress/split"
)

// balancerKey is the same for the backends that have the same endpoints.
func balancerKey(b *ingress.Backend) string {
	if len(b.Addresses) == 0 {
		return b.Upstream
	}
	return b.Upstream + " " + strings.Join(b.Addresses, " ")
}

// A balancer is shared by the backends with one balancerKey, and outlives a Swap.
type balancer struct {
	turn   atomic.Uint64 // rotates through the endpoints
	hasher atomic.Pointer[hasher]
	copies atomic.Int32 // mirrored requests in progress

	mu     sync.Mutex
	active map[string]int // by endpoint, for backends with LeastRequest
}

// A hasher assigns keys to endpoints, whatever their order, so that replicas agree.
type hasher struct {
	given, distinct []string
	picker          *split.Picker
}

func (b *balancer) hasherFor(endpoints []string) *hasher {
	if h := b.hasher.Load(); h != nil && slices.Equal(h.given, endpoints) {
		return h
	}
	h := &hasher{given: endpoints, distinct: slices.Compact(slices.Sorted(slices.Values(endpoints)))}
	members := make([]split.Backend, len(h.distinct))
	for i, name := range h.distinct {
		members[i] = split.Backend{Name: name, Weight: 1}
	}
	h.picker, _ = split.New(members, nil) // a nil Picker picks nothing, and the endpoints take turns
	b.hasher.Store(h)
	return h
}

// count adds n to the requests that an endpoint has in progress.
func (b *balancer) count(endpoint string, n int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.active == nil {
		b.active = make(map[string]int)
	}
	b.active[endpoint] += n
	if b.active[endpoint] == 0 {
		delete(b.active, endpoint)
	}
}

func (b *backend) countsRequests() bool { return b.balance != nil && b.balance.LeastRequest }

// balance returns the endpoint whose turn it is, among those of the best rank and the
// least load. There must be at least one. It compares them all, because LeastRequest promises
// the fewest requests and split.Picker.PickLeast only finds the better of two.
func (x *exchange) balance(b *backend, endpoints []string) (string, rank) {
	if b.key != nil && len(endpoints) > 1 {
		endpoints = x.subset(b, endpoints)
	}
	n := uint64(len(endpoints))
	if n == 1 {
		return endpoints[0], x.rank(b, endpoints[0])
	}
	var active map[string]int
	if b.countsRequests() {
		b.balancer.mu.Lock()
		defer b.balancer.mu.Unlock()
		active = b.balancer.active
	}
	start := b.balancer.turn.Add(1) - 1
	if b.key != nil && b.balance.Subset > 1 {
		start = rand.Uint64N(n) // keys that alternate would each keep to one turn
	}
	skipped, best, least := uint64(0), missing, 0
	for k := uint64(0); k < n && (best != up || least > 0); k++ {
		endpoint := endpoints[(start+k)%n]
		if r, load := x.rank(b, endpoint), active[endpoint]; r < best || r == best && load < least {
			skipped, best, least = k, r, load
		}
	}
	b.balancer.turn.Add(skipped) // or the endpoint after one that is down would get both shares
	return endpoints[(start+skipped)%n], best
}

// subset returns the endpoints for the request's key among those that are up. Without
// a key or such an endpoint, it returns all.
func (x *exchange) subset(b *backend, endpoints []string) (chosen []string) {
	hash := split.Hash(x.expand(b.key))
	if hash == 0 {
		return endpoints
	}
	h := b.balancer.hasherFor(endpoints)
	taken := make([]bool, len(h.distinct))
	for range max(b.balance.Subset, 1) {
		i, _ := h.picker.PickExcept(hash, func(i int) bool { return taken[i] || x.rank(b, h.distinct[i]) != up })
		if i < 0 {
			break
		}
		taken[i], chosen = true, append(chosen, h.distinct[i])
	}
	if chosen == nil {
		return endpoints
	}
	return chosen
}

// parseTemplate parses text that has been validated. It returns nil for "".
func parseTemplate(text string) (pieces []variable.Piece) {
	if text != "" {
		pieces, _ = variable.Parse(text, variable.Any)
	}
	return pieces
}

func (x *exchange) expand(template []variable.Piece) string {
	u := &x.decision.Client
	port, _ := strconv.Atoi(x.clientPort())
	return variable.Expand(template, &variable.Request{
		Scheme: u.Scheme, Host: u.Host, Target: string(u.AppendTarget(nil)), Method: x.r.Method,
		Address: addrText(x.peer.client), Path: x.decision.Rewritten.Path, Port: port, Header: &x.received,
	})
}
