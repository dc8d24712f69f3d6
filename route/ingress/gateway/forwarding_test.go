package gateway_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/gateway"
)

const toWeb = `"backendRefs": [{"name": "web", "port": 80}]`

func TestForwardingSettings(t *testing.T) {
	type entry = ingress.Entry
	invalid, unsupported := []ingress.Code{gateway.CodeValue}, []ingress.Code{gateway.CodeUnsupported}
	anyFailure := entry{Retry: &ingress.Retry{Attempts: 2, OnReset: true, OnTimeout: true}}
	for _, c := range []struct {
		rule  string
		want  entry
		codes []ingress.Code
	}{
		{`"timeouts": {"request": "1m30s", "backendRequest": "500ms"}`, entry{Timeouts: ingress.Timeouts{Request: 90 * time.Second, Attempt: time.Second / 2}}, nil},
		{`"timeouts": {"request": "0s", "backendRequest": "1h"}`, entry{Timeouts: ingress.Timeouts{Request: ingress.NoTimeout, Attempt: time.Hour}}, nil},
		{`"timeouts": {"request": "1s", "backendRequest": "2s"}`, entry{Timeouts: ingress.Timeouts{Request: time.Second}}, invalid},
		{`"timeouts": {"request": "1.5s"}`, entry{}, invalid},
		{`"retry": {"codes": [503], "attempts": 2, "backoff": "1s"}`, entry{Retry: &ingress.Retry{Attempts: 3, OnReset: true, OnTimeout: true, OnStatus: []int{503}, Backoff: time.Second}}, nil},
		{`"retry": {"backoff": "0s"}`, anyFailure, nil},
		{`"retry": {"codes": [302]}`, anyFailure, invalid},
		{`"retry": {"attempts": -1}`, anyFailure, invalid},
		{`"sessionPersistence": {"sessionName": "s", "absoluteTimeout": "1h", "cookieConfig": {"lifetimeType": "Permanent"}}`, entry{Affinity: &ingress.Affinity{Cookie: "s", Path: "/", MaxAge: time.Hour}}, nil},
		{`"sessionPersistence": {"cookie": {"name": "s", "path": "/a"}, "absoluteTimeout": "1h"}`, entry{Affinity: &ingress.Affinity{Cookie: "s", Path: "/a"}}, []ingress.Code{gateway.CodeIgnored}},
		{`"sessionPersistence": {"cookieConfig": {"lifetimeType": "Permanent"}}`, entry{}, invalid},
		{`"sessionPersistence": {"sessionName": "a;b"}`, entry{}, invalid},
		{`"sessionPersistence": {"cookie": {"path": "/;Secure"}}`, entry{}, invalid},
		{`"sessionPersistence": {"type": "cookie"}`, entry{}, invalid},
		{`"sessionPersistence": {"type": "Header"}`, entry{}, unsupported},
		{`"name": "My_Rule"`, entry{}, invalid},
		{`"filters": [{"type": "CORS", "cors": {}}]`, entry{CORS: &ingress.CORS{MaxAge: 5, Reflect: true, PreflightStatus: 204}}, nil},
		{
			`"filters": [{"type": "CORS", "cors": {"allowOrigins": ["https://*.a.example"], "allowMethods": ["GET", "PUT"], "allowHeaders": ["*"], "exposeHeaders": ["A"], "allowCredentials": true, "maxAge": 60}}]`,
			entry{CORS: &ingress.CORS{AllowOrigins: []string{"https://*.a.example"}, AllowMethods: "GET, PUT", AllowHeaders: "*", ExposeHeaders: "A", AllowCredentials: true, MaxAge: 60, Reflect: true, PreflightStatus: 204}}, nil,
		},
	} {
		got := gateway.Translate(annotatedRoute(t, "", "{"+c.rule+","+toWeb+"}"), nil)
		assert.Equal(t, c.codes, codes(got.Problems), c.rule)
		require.Len(t, got.Entries, 1)
		e := got.Entries[0]
		assert.False(t, e.Backends[0].Invalid, c.rule)
		assert.Equal(t, c.want, entry{Timeouts: e.Timeouts, Retry: e.Retry, Affinity: e.Affinity, CORS: e.CORS}, c.rule)
	}
}

func TestAppProtocol(t *testing.T) {
	for protocol, want := range map[string]string{
		"tcp": "http ", "kubernetes.io/h2c": "http http2", "kubernetes.io/ws": "http http1", "kubernetes.io/wss": "https http1", "HTTPS": "https ", "grpc": "http grpc",
	} {
		set := readSet(t, `{kind: Service, metadata: {name: web}, spec: {ports: [{port: 443, appProtocol: https}, {port: 80, appProtocol: `+protocol+`}]}}`)
		b := gateway.Translate(annotatedRoute(t, "", "{"+toWeb+"}"), set.Cluster()).Entries[0].Backends[0]
		assert.Equal(t, want, b.Scheme+" "+string(b.Protocol), protocol)
	}
}
