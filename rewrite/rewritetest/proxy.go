package rewritetest

// Comparing a running proxy with the engine.

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/readdress/readdress/rewrite"
)

// ProxyOptions configure [CheckProxy]. A nil or zero ProxyOptions uses the
// defaults.
type ProxyOptions struct {
	// Input and Compile are the proxy's URL policy and compile options.
	Input   *rewrite.Input
	Compile *rewrite.Options
	// Hosts are the Host headers to send. The default is the proxy's address.
	Hosts []string
	// Skip reports whether to leave a request out, for example because the proxy
	// routes it elsewhere. The URL has not been cleaned.
	Skip func(rewrite.URL) bool
	// Requests is how many requests to generate. If it is not positive, it is 1,000.
	Requests int
	// Seed selects the requests. The same seed gives the same ones.
	Seed uint64
	// TLSConfig is used for an https proxy.
	TLSConfig *tls.Config
}

// A Mismatch is a request that a proxy and the engine treat differently.
type Mismatch struct {
	Host, Target string // the request
	// Got is the proxy's outcome and Want is the engine's. Each is the target that
	// reaches the backend, preceded by the host if that is compared, or else a
	// description such as "status 400".
	Got, Want string
}

func (m *Mismatch) Error() string {
	return fmt.Sprintf("rewritetest: GET %q on %s: got %q, want %q", m.Target, m.Host, m.Got, m.Want)
}

// CheckProxy verifies that the proxy at proxyURL, such as "http://127.0.0.1:8080",
// rewrites requests as rules do. The proxy can be any program, but its backend
// must be [Echo].
//
// It generates GET requests that match or nearly match the rules, some of them
// invalid, and sends each on its own HTTP/1.1 connection. The backend must
// receive exactly the target that results from Input.Clean and all hooks in
// order. The Host header is compared only if a rule may change it. Where the
// engine rejects a URL, the proxy must respond with 400. Use [ProxyOptions].Skip for
// requests that it treats differently on purpose, as rewritehttp.NewProxy may those with
// a query that does not parse.
//
// It sends only the [ProxyOptions].Hosts, so by default it passes a proxy that lacks a rule for any
// host other than the proxy's own address.
//
// Its requests name real domains, as in the path /x.com/a, from which a rule can take the
// host. So the proxy under test must dial only the test's backend, whatever the host is.
//
// If requests differ, CheckProxy takes the shortest, removes bytes from it for as
// long as it still differs, and returns it as a [*Mismatch]. Any other error
// means that the check could not be completed, as when the proxy does not respond
// within a minute.
func CheckProxy(ctx context.Context, proxyURL string, rules []rewrite.Rule, opts *ProxyOptions) error {
	c, err := newProxyCheck(proxyURL, rules, opts)
	if err != nil {
		return err
	}
	requests := c.generate(rules)
	if len(requests) == 0 {
		return errors.New("rewritetest: every request was skipped: skip fewer or generate more")
	}
	for _, r := range requests {
		m, err := c.compare(ctx, r)
		if err != nil {
			return err
		}
		if m != nil {
			return c.shrink(ctx, m)
		}
	}
	return nil
}

type proxyCheck struct {
	ProxyOptions
	proxy       *url.URL
	program     *rewrite.Program
	compareHost bool
}

type request struct{ host, target string }

func newProxyCheck(proxyURL string, rules []rewrite.Rule, opts *ProxyOptions) (*proxyCheck, error) {
	proxy, err := url.Parse(proxyURL)
	isWebURL := err == nil && defaultPorts[proxy.Scheme] != "" && proxy.Hostname() != ""
	if !isWebURL || proxy.User != nil || proxy.RequestURI() != "/" {
		return nil, fmt.Errorf("rewritetest: invalid proxy URL %q: write http://host:port or https://host:port", proxyURL)
	}
	c := &proxyCheck{proxy: proxy}
	if opts != nil {
		c.ProxyOptions = *opts
	}
	if c.Requests <= 0 {
		c.Requests = 1000
	}
	if len(c.Hosts) == 0 {
		c.Hosts = []string{proxy.Host}
	}
	for _, host := range c.Hosts {
		if !isHost(host) {
			return nil, fmt.Errorf("rewritetest: invalid host %q: write host or host:port in ASCII", host)
		}
	}
	if c.program, err = rewrite.Compile(rules, c.Compile); err != nil {
		return nil, err
	}
	for _, h := range rewrite.Hooks() {
		c.compareHost = c.compareHost || c.program.Touches(h)&rewrite.HostChanged != 0
	}
	return c, nil
}

// generate returns the requests to send, shortest first.
func (c *proxyCheck) generate(rules []rewrite.Rule) []request {
	var allowed allowedHosts
	if c.Compile != nil {
		allowed = newAllowedHosts(c.Compile.AllowedHosts)
	}
	random := rand.New(rand.NewPCG(c.Seed, 0))
	var requests []request
	for range c.Requests {
		u := aimAt(random, rules, allowed)
		if oneIn(random, 3) {
			u = damage(random, u)
		}
		if r := (request{pick(random, c.Hosts), string(u.AppendTarget(nil))}); c.admits(r) {
			requests = append(requests, r)
		}
	}
	slices.SortStableFunc(requests, func(a, b request) int { return cmp.Compare(len(a.target), len(b.target)) })
	return requests
}

// admits reports whether r fits in a request line and is not skipped.
func (c *proxyCheck) admits(r request) bool {
	return strings.HasPrefix(r.target, "/") &&
		!strings.ContainsFunc(r.target, func(b rune) bool { return b <= ' ' || b == 0x7F }) &&
		(c.Skip == nil || !c.Skip(c.url(r)))
}

func (c *proxyCheck) url(r request) rewrite.URL {
	u, _ := rewrite.ParseTarget(c.proxy.Scheme, r.host, r.target) // a path always parses
	return u
}

// compare returns nil, nil if the proxy and the engine agree on r.
func (c *proxyCheck) compare(ctx context.Context, r request) (*Mismatch, error) {
	got, err := c.send(ctx, r)
	if err != nil {
		return nil, fmt.Errorf("rewritetest: GET %q: %w", r.target, err)
	}
	if want := c.expect(r); got != want {
		return &Mismatch{Host: r.host, Target: r.target, Got: got, Want: want}, nil
	}
	return nil, nil
}

// expect returns the engine's outcome for r.
func (c *proxyCheck) expect(r request) string {
	u := c.url(r)
	if c.Input.Clean(&u, nil) != nil {
		return answered(http.StatusBadRequest)
	}
	for _, h := range rewrite.Hooks() {
		if _, err := c.program.Apply(h, &u, nil); err != nil {
			return answered(http.StatusBadRequest)
		}
	}
	return c.forwarded(u.Host, string(u.AppendTarget(nil)))
}

func answered(status int) string { return fmt.Sprint("status ", status) }

func (c *proxyCheck) forwarded(host, target string) string {
	if c.compareHost {
		return host + target
	}
	return target
}

// maxCut is the longest run of bytes that shrink removes at once. It covers an
// escape or a typical segment, and keeps each pass linear.
const maxCut = 16

// shrink returns a mismatch from which no run of bytes can be removed. If the
// proxy stops responding, it returns the smallest so far.
func (c *proxyCheck) shrink(ctx context.Context, m *Mismatch) *Mismatch {
	for last := ""; last != m.Target; {
		last = m.Target
		for n := 1; n <= maxCut; n++ {
			for i := len(m.Target) - n; i >= 0; i = min(i-1, len(m.Target)-n) {
				r := request{m.Host, m.Target[:i] + m.Target[i+n:]}
				if !c.admits(r) {
					continue
				}
				smaller, err := c.compare(ctx, r)
				if err != nil {
					return m
				}
				m = cmp.Or(smaller, m)
			}
		}
	}
	return m
}
