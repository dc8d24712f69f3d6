package gateway_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/gateway"
)

func TestWriteTimeouts(t *testing.T) {
	for _, c := range []struct {
		from     ingress.Timeouts
		want     string
		warnings int
	}{
		{ingress.Timeouts{Request: 90 * time.Second, Attempt: time.Microsecond}, `{"request":"1m30s","backendRequest":"1ms"}`, 0},
		{ingress.Timeouts{Request: time.Second, Attempt: time.Hour}, `{"request":"1s","backendRequest":"1s"}`, 0},
		{ingress.Timeouts{Request: ingress.NoTimeout, Attempt: 1<<63 - 1}, `{"request":"0s","backendRequest":"99999h"}`, 0},
		{ingress.Timeouts{Read: time.Minute, Write: time.Hour}, `{"request":"1h"}`, 1},
		{ingress.Timeouts{Connect: time.Second, Write: time.Second}, `null`, 2},
	} {
		e := entry(route.Pattern{})
		e.Timeouts = c.from
		routes, problems := gateway.Write([]ingress.Entry{e}, nil)
		assert.Equal(t, c.want, jsonOf(t, routes[0].Rules[0].Timeouts))
		assert.Len(t, problems, c.warnings, c.want)
	}
}

func TestWriteCORS(t *testing.T) {
	all := []string{"https://a.example", "*"}
	for _, c := range []struct {
		from     ingress.CORS
		want     string
		warnings int
	}{
		{ingress.CORS{AllowOrigins: all, AllowCredentials: true}, `{"allowOrigins":["*"]}`, 0},
		{ingress.CORS{AllowOrigins: all, AllowCredentials: true, Reflect: true}, `{"allowOrigins":["*"],"allowCredentials":true}`, 0},
		{ingress.CORS{AllowOrigins: all[:1], AllowMethods: "get, PUT,GET", MaxAge: -1}, `{"allowOrigins":["https://a.example"],"allowMethods":["GET","PUT"],"maxAge":1}`, 1},
		{ingress.CORS{AllowOrigins: []string{"app://x", "https://*.example"}, SingleLabel: true, AllowOriginPatterns: []string{"x"}}, `{"allowOrigins":["https://*.example"]}`, 3},
	} {
		e := entry(route.Pattern{})
		c.from.PreflightStatus = 204
		e.CORS, e.ResponseHeaders = &c.from, c.from.Fallback()
		routes, problems := gateway.Write([]ingress.Entry{e}, nil)
		assert.Equal(t, `[{"type":"CORS","cors":`+c.want+`}]`, jsonOf(t, routes[0].Rules[0].Filters))
		assert.Len(t, problems, c.warnings, c.want)
	}
}

func TestWriteCookie(t *testing.T) {
	e := entry(route.Pattern{})
	e.When.Cookies = []route.Condition{{Name: "a.b", Value: "1"}}
	routes, problems := gateway.Write([]ingress.Entry{e}, bothListeners)
	require.Empty(t, problems)
	for cookie, want := range map[string]bool{"a.b=1": true, "x=2; a.b=1; y=3": true, "xa.b=1": false, "a.b=12": false, "axb=1": false, "x=a.b=1": false} {
		_, got := listener(t, routes, "web").Match(&rewrite.URL{Host: "h", Path: "/"}, request{"GET", map[string]string{"Cookie": cookie}})
		assert.Equal(t, want, got, cookie)
	}
}

func TestBroaderRuleGetsNoClosedRequest(t *testing.T) {
	for name, change := range map[string]func(*ingress.Entry){
		"rewrite":    func(e *ingress.Entry) { e.Rules = []rewrite.Rule{{Action: rewrite.DropQuery()}} },
		"condition":  func(e *ingress.Entry) { e.When.Headers = []route.Condition{{Name: "A", Test: route.Absent}} },
		"scheme":     func(e *ingress.Entry) { e.When.Scheme = "http" },
		"text":       func(e *ingress.Entry) { e.Pattern.Type = route.TextPrefix },
		"expression": func(e *ingress.Entry) { e.Pattern.Type, e.Pattern.Path = route.RegexFirst, "/(?i)admin/[0-9]+" },
		"long path":  func(e *ingress.Entry) { e.Pattern.Path += "/" + strings.Repeat("1", 2000) },
	} {
		closed := entry(route.Pattern{Host: "h", Path: "/admin"})
		closed.Backends[0].Invalid = true
		change(&closed)
		routes, _ := gateway.Write([]ingress.Entry{entry(route.Pattern{Host: "h"}), closed}, nil)
		assert.Contains(t, jsonOf(t, routes), `{"matches":[{"path":{"type":"PathPrefix","value":"/admin"}}]}`, name)
	}
}

func TestStripThatOtherPathsNeed(t *testing.T) {
	strip := rewrite.TrimPathPrefix("/a", "/b")
	entries := []ingress.Entry{entry(route.Pattern{}, strip), entry(route.Pattern{Path: "/a"}, strip), entry(route.Pattern{Path: "/b"}, strip)}
	routes, problems := gateway.Write(entries, nil)
	assert.Empty(t, problems)
	assert.Empty(t, routes[0].Rules[0].Filters)

	entries[2].When.Methods = []string{"GET"}
	_, problems = gateway.Write(entries, nil)
	assert.Equal(t, []ingress.Code{gateway.CodeUnsayable}, codes(problems), "a POST for /b reaches /")
}
