package ingress

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/readdress/readdress/rewrite"
)

// This file describes the values of settings.

func describeHeaders(ops []HeaderOp) string {
	return describeEach(ops, func(h HeaderOp) string { return h.Op.String() + " " + h.Name + " " + strconv.Quote(h.Value) })
}

func describeMapping(m rewrite.Mapping) string {
	return fmt.Sprintf("%v %q to %q", m.Kind, m.From, m.To)
}

func describeCORS(c *CORS) string {
	if c == nil {
		return ""
	}
	text, _ := json.Marshal(c) // it has only strings and numbers
	return string(text)
}

func describeTLS(b *Backend) string {
	var p phrases
	p.addIf(b.Scheme == "https", "on")
	p.addIf(b.CASecret != "", "CA in Secret "+b.CASecret)
	p.addIf(b.SNI != "", "server name "+b.SNI)
	p.addIf(b.Verify != nil, b.Verify.String())
	p.addIf(b.SkipVerify, "not verified")
	return strings.Join(p, ", ")
}

func describeFallback(b *Backend) string {
	if b.Fallback == nil {
		return ""
	}
	return "without endpoints, to " + b.Fallback.describe()
}

func textIf(ok bool, text string) string {
	if !ok {
		return ""
	}
	return text
}

func describeEach[T any](list []T, describe func(T) string) string {
	texts := make([]string, len(list))
	for i, item := range list {
		texts[i] = describe(item)
	}
	return strings.Join(texts, ", ")
}

// phrases collects the parts of a description.
type phrases []string

func (p *phrases) addIf(ok bool, text string) {
	if ok {
		*p = append(*p, text)
	}
}

func (p *phrases) addDuration(name string, d time.Duration) {
	p.addIf(d > 0, name+" "+d.String())
	p.addIf(d == NoTimeout, name+" unlimited")
}

// describeTimeouts lists the timeouts that are set.
func describeTimeouts(t Timeouts) string {
	if t == (Timeouts{}) {
		return ""
	}
	var p phrases
	p.addDuration("request", t.Request)
	p.addDuration("attempt", t.Attempt)
	p.addDuration("connect", t.Connect)
	p.addDuration("read", t.Read)
	p.addDuration("write", t.Write)
	return strings.Join(p, ", ")
}

// describeRetry returns the same text for policies that mean the same, and "" for nil.
func describeRetry(r *Retry) string {
	if r == nil {
		return ""
	}
	if r.Attempts == 1 {
		return "never"
	}
	on := phrases{"connect failure"}
	on.addIf(r.OnReset, "reset")
	on.addIf(r.OnTimeout, "timeout")
	for rest := slices.Compact(slices.Sorted(slices.Values(r.OnStatus))); len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n] == rest[0]+n {
			n++
		}
		on.addIf(n == 1, strconv.Itoa(rest[0]))
		on.addIf(n > 1, fmt.Sprintf("%d-%d", rest[0], rest[n-1]))
		rest = rest[n:]
	}
	p := phrases{"on " + strings.Join(on, ", ")}
	p.addIf(r.Attempts > 0, fmt.Sprintf("up to %d attempts", r.Attempts))
	p.addIf(r.NonIdempotent, "any method")
	p.addDuration("backoff", r.Backoff)
	p.addDuration("within", r.Within)
	return strings.Join(p, "; ")
}

// describeAffinity returns the cookie with its attributes, and "" for nil.
func describeAffinity(a *Affinity) string {
	if a == nil {
		return ""
	}
	p := phrases{"cookie " + cmp.Or(a.Cookie, "named by the proxy")}
	p.addIf(a.Path != "", "Path="+a.Path)
	p.addIf(a.Domain != "", "Domain="+a.Domain)
	p.addIf(a.MaxAge > 0, fmt.Sprintf("Max-Age=%.0f", a.MaxAge.Seconds()))
	p.addDuration("Expires in", a.Expires)
	p.addIf(a.Secure, "Secure")
	p.addIf(a.SecureOverTLS && !a.Secure, "Secure over https")
	p.addIf(a.HTTPOnly, "HttpOnly")
	p.addIf(a.SameSite != "", "SameSite="+a.SameSite)
	return strings.Join(p, "; ")
}

// describeBodyLimit describes an entry's MaxBodySize, and returns "" if it is unset.
func describeBodyLimit(size int64) string {
	switch {
	case size == 0:
		return ""
	case size < 0:
		return "unlimited"
	}
	return fmt.Sprintf("at most %d bytes", size)
}

func describeVerbatim(v Verbatim) string {
	var p phrases
	p.addIf(v.Location, "Location")
	p.addIf(v.CookiePath, "cookie path")
	p.addIf(v.CookieDomain, "cookie domain")
	return strings.Join(p, ", ")
}

func describeBalance(b *Balance) string {
	if b == nil {
		return ""
	}
	var p phrases
	p.addIf(b.Key != "", "hash of "+strconv.Quote(b.Key))
	p.addIf(b.Key != "" && b.Subset > 1, fmt.Sprint("subsets of ", b.Subset))
	p.addIf(b.LeastRequest, "fewest requests")
	return strings.Join(p, ", ")
}
