package kong_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/vector"
	"github.com/readdress/readdress/route/ingress/kong"
)

func TestGuardsOfOtherControllersAreReported(t *testing.T) {
	for _, c := range []struct {
		key, value string
		warnings   int
	}{
		{"nginx.ingress.kubernetes.io/whitelist-source-range", "0.0.0.0/0,::/0", 0}, // cert-manager's solver
		{"nginx.ingress.kubernetes.io/auth-url", "http://auth", 1},
		{"haproxy.org/backend-config-snippet", "http-request deny", 1},
		{"haproxy.org/backend-config-snippet", "timeout server 5s", 0},
	} {
		got := kong.New(nil).Rewrite([]*ingress.Ingress{made("/", "Prefix", map[string]string{c.key: c.value})}, nil)
		assert.False(t, got.Entries[0].Backends[0].Invalid)
		require.Len(t, got.Problems, c.warnings, c.value)
		for _, p := range got.Problems {
			assert.EqualValues(t, "foreign-dialect", p.Code)
			assert.Contains(t, p.Detail, c.key)
		}
	}
}

func TestPriorityAndConditionsDecideBetweenOverlappingExpressions(t *testing.T) {
	type annotations = map[string]string
	for _, c := range []struct {
		name, path  string
		annotations annotations
		want        string
	}{
		{"a guarded path with an unsupported lookahead keeps its requests", "/~/a/(?!x)", annotations{prefix + "plugins": "key-auth", prefix + "regex-priority": "2"}, "500"},
		{"a guarded path with snis keeps its requests", "/~/a/", annotations{prefix + "plugins": "key-auth", prefix + "snis": "h", prefix + "regex-priority": "2"}, "500"},
		{"a path with an invalid rewrite keeps its requests", "/~/a/", annotations{prefix + "rewrite": "/$", prefix + "regex-priority": "2"}, "500"},
		{"a longer expression with a lower priority loses", "/~/a/", nil, "backend other"},
		{"an equal expression with a lower priority loses", "/~/a", nil, "backend other"},
		{"a condition beats the priority", "/~/a", annotations{prefix + "methods": "GET"}, "backend web"},
	} {
		for _, mode := range []string{"strict", "compat"} {
			t.Run(c.name+" "+mode, func(t *testing.T) {
				v := vector.Case{
					Class: "kong", Host: "h", Path: c.path, Annotations: c.annotations, Method: "GET", Request: "http://h/a/y", Expect: c.want,
					Others: []vector.Other{{Path: "/~/a", Annotations: annotations{prefix + "regex-priority": "1"}, Backend: "other"}},
				}
				v.Run(t, nil, newRewriter(mode))
			})
		}
	}
}

// Compat orders a prefix by its priority, so it is still matched in escaped form.
func TestPrefixStaysPrefix(t *testing.T) {
	in := made("/é", "Prefix", map[string]string{prefix + "strip-path": "true"})
	in.Rules = append(in.Rules, made("/~/a", "", nil).Rules...)
	got := newRewriter("compat").Rewrite([]*ingress.Ingress{in}, nil)
	assert.Equal(t, "/x", serve(t, got.Entries, "/%C3%A9/x"))
}

func TestTLSVerify(t *testing.T) {
	for verify, want := range map[string]string{"true": "ca", "false": ""} {
		c := &ingress.Cluster{Service: func(string, string) (ingress.ServiceInfo, bool) {
			return ingress.ServiceInfo{Ports: []ingress.ServicePort{{Number: 80}}, Annotations: map[string]string{
				prefix + "protocol": "https", prefix + "ca-certificates-secrets": "ca", prefix + "tls-verify": verify,
			}}, true
		}}
		got := kong.New(nil).Rewrite([]*ingress.Ingress{made("/", "Prefix", nil)}, c)
		assert.Empty(t, got.Problems)
		assert.Equal(t, want, got.Entries[0].Backends[0].CASecret)
	}
}

func TestAnnotationsOfAService(t *testing.T) {
	for _, c := range []struct {
		name, value string
		closed      bool
		code        ingress.Code
	}{
		{"protocol", "tcp", true, kong.CodeUnsupported},
		{"protocol", "tls_passthrough", true, kong.CodeUnsupported},
		{"protocol", "wss", false, ""},
		{"ca-certificates-secrets", "ca", false, ""},
		{"ca-certificates-secret", "ca", false, kong.CodeUnknown},
		{"strip-path", "true", false, kong.CodeKind},
	} {
		cluster := &ingress.Cluster{Service: func(_, _ string) (ingress.ServiceInfo, bool) {
			return ingress.ServiceInfo{Ports: []ingress.ServicePort{{Number: 80}}, Annotations: map[string]string{prefix + c.name: c.value}}, true
		}}
		got := kong.New(nil).Rewrite([]*ingress.Ingress{made("/", "Prefix", nil)}, cluster)
		var codes ingress.Code
		for _, p := range got.Problems {
			codes += p.Code
		}
		assert.Equal(t, c.code, codes, c)
		assert.Equal(t, c.closed, got.Entries[0].Backends[0].Invalid, c)
		assert.Equal(t, c.value == "wss", got.Entries[0].Backends[0].Scheme == "https", c)
	}
}
