package main

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAGuardThatItsHAProxyIgnoresIsAMistake(t *testing.T) {
	for _, c := range []struct{ class, annotations, want, advice string }{
		{"haproxy", "haproxy.org/allowlist-source-range: 10.0.0.0/8", "error haproxy-access", "haproxy.org/allow-list?"},
		{"haproxy", "haproxy.com/denylist-source-range: 10.0.0.0/8", "error haproxy-access", "haproxy.org/deny-list?"},
		{"haproxy", "haproxy.org/auth-url: http://login/", "error haproxy-access", "only if it is not meant to restrict access"},
		{"haproxy", "haproxy.org/auth-tls-secret: ca", "error haproxy-access", "client-ca only from its ConfigMap"},
		{"haproxy", "haproxy.org/client-c: ca", "warning haproxy-unknown", "client-ca only from its ConfigMap"},
		{"haproxy", "haproxy.org/client-ca: ca", "warning haproxy-defect", "only from its ConfigMap"},
		{"haproxy", "haproxy.org/auth-secret: users", "warning haproxy-dead", "auth-type: basic-auth"},
		{"haproxy", "haproxy.org/oaut: oauth2_proxy", "warning haproxy-unknown", "only if it is not meant to restrict access"},
		{"haproxy-ingress", "haproxy-ingress.github.io/client-ca: ca", "error haproxy-access", "haproxy-ingress.github.io/auth-tls-secret?"},

		{"haproxy", "haproxy.org/allow-list: 10.0.0.0/8", "", ""},
		{"haproxy", "haproxy.org/auth-secret: users\n    haproxy.org/auth-type: basic-auth", "", ""},
		{"haproxy", "haproxy.org/allowlist-source-range: 0.0.0.0/0,::/0", "", ""},
		// Both controllers have the class haproxy by default, and both read this prefix.
		{"haproxy", "ingress.kubernetes.io/whitelist-source-range: 10.0.0.0/8", "", ""},
	} {
		enterRepository(t, tree{"a.yaml": edited(apiIngress, "nginx", c.class, "team: shop", c.annotations)})
		assert.Contains(t, assertFaults(t, c.want, "-keep-controller a.yaml"), c.advice)
	}
}
