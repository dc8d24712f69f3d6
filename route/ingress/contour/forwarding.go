package contour

import (
	"cmp"
	"math"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

var timeout = dialect.Duration("duration", "one such as 1m30s, or infinity", parseTimeout)

func parseTimeout(s string) (time.Duration, bool) {
	if s == "infinity" || s == "infinite" {
		return ingress.NoTimeout, true
	}
	d, err := time.ParseDuration(cmp.Or(s, "0"))
	return max(d, 0), err == nil && d >= 0
}

func (s *settings) readResponseTimeout(v dialect.Value) { s.Timeouts.Request = v.Duration() }

func (s *settings) readRetry(on dialect.Value) {
	if on.Text != "" {
		s.Retry = field{Report: &s.Report, at: on.Origin()}.retry(strings.Split(on.Text, ","), s.Get("num-retries").Int, nil)
		s.Timeouts.Attempt = s.Get("per-try-timeout").Duration()
	}
}

// retry translates Envoy's retry conditions, which apply to every method. A count
// of -1 is no retry, and 0 is one.
func (f field) retry(conditions []string, count int, codes []int) *ingress.Retry {
	if count == -1 {
		return &ingress.Retry{Attempts: 1}
	}
	r := &ingress.Retry{Attempts: 1 + min(max(count, 1), math.MaxInt32-1), NonIdempotent: true}
	on := make(map[string]bool)
	for _, condition := range conditions {
		condition = strings.TrimSpace(condition)
		switch condition {
		case "5xx", "gateway-error", "reset":
			r.OnReset, r.OnTimeout = true, true
		case "retriable-4xx", "retriable-status-codes":
		case "connect-failure", "refused-stream", "reset-before-request": // the backend has not seen the request
		default:
			f.Note(CodeIgnored, f.at, "the retry condition %.64q is unsupported and is ignored", condition)
		}
		on[condition] = true
	}
	for status := 400; status <= 599; status++ {
		switch {
		case on["5xx"] && status >= 500:
		case on["gateway-error"] && 502 <= status && status <= 504:
		case on["retriable-4xx"] && status == 409:
		case on["retriable-status-codes"] && slices.Contains(codes, status):
		default:
			continue // no condition asks to retry this status
		}
		r.OnStatus = append(r.OnStatus, status)
	}
	return r
}

// decodePolicy decodes the child of f that has a policy, and reports whether it is to be
// applied. unread is the Unread field of config.
func decodePolicy[T any](f field, values *unreadValues, name string, config *T, unread *[]string) (field, bool) {
	v := values.policy(name)
	if v.Raw == "" || v.Kind() == jsonread.Null || slices.Contains(f.Handled, name) {
		return f, false
	}
	f = f.child(name)
	if err := jsonread.Decode(v, config); err != nil {
		f.warn(CodeValue, "this field is ignored: %v", err)
		return f, false
	}
	f.unread(*unread, nil)
	return f, true
}

func (f field) timeout(text string) time.Duration {
	d, ok := parseTimeout(text)
	if !ok {
		f.warn(CodeValue, "%.64q is not a valid duration and is ignored: write %s", text, timeout.Want)
	}
	return d
}

// forwarding gives e the timeouts, retries and affinity of its route.
func (f field) forwarding(e *ingress.Entry, values *unreadValues) {
	var timeouts struct {
		Response, Idle string
		Unread         []string
	}
	if f, ok := decodePolicy(f, values, "timeoutPolicy", &timeouts, &timeouts.Unread); ok {
		idle := f.child("idle").timeout(timeouts.Idle)
		e.Timeouts = ingress.Timeouts{Request: f.child("response").timeout(timeouts.Response), Read: idle, Write: idle}
	}
	var retry struct {
		Count                int
		PerTryTimeout        string
		RetriableStatusCodes []int
		RetryOn, Unread      []string
	}
	if f, ok := decodePolicy(f, values, "retryPolicy", &retry, &retry.Unread); ok {
		if len(retry.RetryOn) == 0 {
			retry.RetryOn = []string{"5xx"}
		}
		e.Retry = f.retry(retry.RetryOn, retry.Count, retry.RetriableStatusCodes)
		e.Timeouts.Attempt = f.child("perTryTimeout").timeout(retry.PerTryTimeout)
	}
	var balancer struct {
		Strategy string
		Unread   []string
	}
	if f, ok := decodePolicy(f, values, "loadBalancerPolicy", &balancer, &balancer.Unread); ok && balancer.Strategy == "Cookie" {
		e.Affinity = &ingress.Affinity{Cookie: "X-Contour-Session-Affinity", Path: "/", HTTPOnly: true}
	} else if ok {
		f.Note(CodeIgnored, f.at, "this strategy is ignored: the proxy picks the endpoint")
	}
}

// cors returns the policy of a virtual host, or nil.
func (f field) cors(values *unreadValues) *ingress.CORS {
	var in struct {
		AllowOrigin, AllowMethods, AllowHeaders, ExposeHeaders, Unread []string
		AllowCredentials                                               bool
		MaxAge                                                         string
	}
	f, ok := decodePolicy(f, values, "corsPolicy", &in, &in.Unread)
	if !ok {
		return nil
	}
	c := &ingress.CORS{
		AllowMethods:     strings.Join(in.AllowMethods, ","),
		AllowHeaders:     strings.Join(in.AllowHeaders, ","),
		ExposeHeaders:    strings.Join(in.ExposeHeaders, ","),
		AllowCredentials: in.AllowCredentials,
		Reflect:          true,
		PreflightStatus:  200,
		ForwardDenied:    true,
	}
	if age, err := time.ParseDuration(in.MaxAge); err == nil && age >= 0 {
		c.MaxAge = cmp.Or(int(min(age/time.Second, math.MaxInt32)), -1)
	} else if in.MaxAge != "" {
		f.child("maxAge").warn(CodeValue, "%.64q is not a valid duration and is ignored: write one such as 10m", in.MaxAge)
	}
	if err := c.Validate(); err != nil {
		f.warn(CodeValue, "CORS is not applied: %v", err)
		return nil
	}
	for i, origin := range in.AllowOrigin {
		add := dialect.AllowOrigin
		// Contour takes whatever is not a URL of scheme and host for an expression.
		if u, err := url.Parse(origin); origin != "*" && (err != nil || u.Scheme+"://"+u.Host != origin) {
			add = allowWhole
		}
		if err := add(c, origin); err != nil {
			f.item("allowOrigin", i).warn(CodeValue, "an origin is skipped, because %v", err)
		}
	}
	return c
}

// allowWhole adds an expression that must match the whole origin. It is validated
// on its own first, because the group could balance its parentheses.
func allowWhole(c *ingress.CORS, pattern string) error {
	if err := dialect.AllowPattern(new(ingress.CORS), pattern); err != nil {
		return err
	}
	return dialect.AllowPattern(c, "^(?:"+pattern+")$")
}
