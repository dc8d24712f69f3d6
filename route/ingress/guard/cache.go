package guard

// This file remembers the answers of authentication services.

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/authurl"
)

const (
	maxCached       = 1 << 12
	maxCachedHeader = 8 << 10 // bytes in the headers of one answer
)

type digest = [sha256.Size]byte

// A cache holds up to maxCached values until they expire. It is safe for concurrent use.
type cache[V any] struct {
	mu    sync.Mutex
	items recent[digest, expiring[V]]
}

type expiring[V any] struct {
	value V
	until time.Time
}

func newCache[V any]() *cache[V] {
	return &cache[V]{items: recent[digest, expiring[V]]{limit: maxCached}}
}

func (c *cache[V]) get(key digest) (V, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	item := c.items.get(key)
	return item.value, time.Now().Before(item.until)
}

func (c *cache[V]) put(key digest, value V, lifetime time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.items.put(key, expiring[V]{value, time.Now().Add(lifetime)})
}

// keyOf returns the cache key of a request. Besides the policy's CacheKey it covers the policy,
// the route and the host, because all policies of a Guard share one cache.
func (x *external) keyOf(vars *authurl.Request, e *ingress.Entry) digest {
	scope := []string{x.id, e.Source.Namespace, e.Source.Name, e.Pattern.Host, e.Pattern.Path, vars.Host}
	return sha256.Sum256(fmt.Appendf(x.key.Key(vars), "%q%d", scope, e.Pattern.Type))
}

// lifetime returns how long the service's answer may be cached, or 0. The policy sets a time for
// each status, which the answer's headers can shorten but not extend.
func (x *external) lifetime(answer *http.Response) time.Duration {
	seconds := x.CacheSeconds[answer.StatusCode]
	h := answer.Header
	size := 0
	for name, values := range h {
		for _, value := range values {
			size += len(name) + len(value)
		}
	}
	if seconds == 0 || size > maxCachedHeader {
		return 0
	}
	hasCookieOrExpiry := len(only(h, "Set-Cookie", "Expires", "X-Accel-Expires")) > 0
	if hasCookieOrExpiry {
		return 0
	}
	variesByRequest := h["Vary"] != nil && !strings.EqualFold(strings.Join(h["Vary"], ","), "Accept-Encoding")
	if variesByRequest {
		return 0
	}
	for directive := range strings.SplitSeq(strings.ToLower(strings.Join(h["Cache-Control"], ",")), ",") {
		switch name, value, _ := strings.Cut(strings.TrimSpace(directive), "="); name {
		case "no-cache", "no-store", "private":
			return 0
		case "max-age", "s-maxage":
			age, _ := strconv.Atoi(value) // 0 if it is malformed
			seconds = max(0, min(seconds, age))
		}
	}
	return time.Duration(seconds) * time.Second
}

// clone returns a copy of v whose headers may be modified.
func (v verdict) clone() verdict {
	v.response, v.identity = v.response.Clone(), v.identity.Clone()
	return v
}
