package guard_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
)

// root returns the entry that serves "/".
func (p *proxy) root() *ingress.Entry {
	var d site.Decision
	p.site.Decide(&d, site.Request{URL: rewrite.URL{Scheme: "http", Host: "h", Path: "/"}}, nil)
	return d.Route.Entry
}

// perMinute returns a check of the rate that the only policy allows.
func perMinute(want float64) func(*testing.T, *proxy) {
	return func(t *testing.T, p *proxy) {
		limit := p.root().Policies[0].Spec.(*policy.RateLimit)
		assert.Equal(t, want, float64(limit.Requests)*60/limit.Seconds)
	}
}

func TestFollowingARemedyKeepsTheAmount(t *testing.T) {
	const inSeconds = "converted to seconds, as an integer, such as 300 for 5m"
	follow(t, map[string]remedy{
		"a rate per minute in limit-rps": {
			objects: []string{annotated("nginx", prefix+"limit-rps: 100/min")},
			advice:  "use limit-rpm for a rate per minute",
			old:     "rps: 100/min", new: "rpm: '100'", check: perMinute(100),
		},
		"a rate per second in limit-rpm": {
			objects: []string{annotated("nginx", prefix+"limit-rpm: 10r/s")},
			advice:  "converted to requests per minute",
			old:     "10r/s", new: "'600'", check: perMinute(600),
		},
		"a rate per minute in haproxy-ingress": {
			objects: []string{annotated("haproxy-ingress", "haproxy-ingress.github.io/limit-rps: 120 per minute")},
			advice:  "converted to requests per second",
			old:     "120 per minute", new: "'2'", check: perMinute(120),
		},
		"a rate with its period in HAProxy": {
			objects: []string{annotated("haproxy", "haproxy.org/rate-limit-requests: 100/m")},
			advice:  "their period in rate-limit-period",
			old:     "100/m", new: "'100', haproxy.org/rate-limit-period: 1m", check: perMinute(100),
		},
		"a rate for connections": {
			objects: []string{annotated("nginx", prefix+"limit-connections: 100/min")},
			advice:  "this is not a rate",
			old:     "connections: 100/min", new: "rpm: '100'", check: perMinute(100),
		},
		"a timeout in minutes": {
			objects: []string{annotated("nginx", prefix+"proxy-read-timeout: 5m")},
			advice:  inSeconds, old: "5m", new: "'300'",
			check: func(t *testing.T, p *proxy) { assert.Equal(t, 5*time.Minute, p.root().Timeouts.Read) },
		},
		"a timeout in seconds for Kong": {
			objects: []string{annotated("kong"), "kind: Service\nmetadata: {name: web, annotations: {konghq.com/read-timeout: 5s}}\nspec: {ports: [{port: 80}]}"},
			advice:  "converted to milliseconds, as an integer, such as 5000 for 5s", old: "5s", new: "'5000'",
			check: func(t *testing.T, p *proxy) { assert.Equal(t, 5*time.Second, p.root().Timeouts.Read) },
		},
		"the age of a cookie in hours": {
			objects: []string{annotated("nginx", prefix+"affinity: cookie", prefix+"session-cookie-max-age: 2 hours")},
			advice:  inSeconds, old: "2 hours", new: "'7200'",
			check: func(t *testing.T, p *proxy) { assert.Equal(t, 2*time.Hour, p.root().Affinity.MaxAge) },
		},
		"the age of a preflight in days": {
			objects: []string{annotated("nginx", prefix+"enable-cors: 'true'", prefix+"cors-max-age: 1d")},
			advice:  inSeconds, old: "1d", new: "'86400'",
			check: func(t *testing.T, p *proxy) { assert.EqualValues(t, 86400, p.root().CORS.MaxAge) },
		},
	})
}
