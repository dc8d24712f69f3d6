package haproxy_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/haproxy"
)

func TestHostWideGuardClosesOtherIngresses(t *testing.T) {
	compat := haproxy.Options{Mode: haproxy.Compat}
	for _, c := range []struct {
		guard      annotations
		opts       haproxy.Options
		host, want string
	}{
		{annotations{"auth-tls-secret": "ca"}, compat, "H", "closed, error haproxy-access"},
		{annotations{"ssl-passthrough": "true"}, compat, "h", "closed, error haproxy-access"},
		{annotations{"auth-tls-secret": "ca"}, haproxy.Options{}, "h", "closed, error haproxy-access"},
		{annotations{"auth-tls-secret": "ca"}, compat, "other", "served"},
		{annotations{"auth-tls-secret": "ca", "auth-tls-verify-client": "off"}, compat, "h", "served"},
		{annotations{"auth-tls-secret": "ca"}, haproxy.Options{Mode: haproxy.Compat, Handled: []string{"auth-tls-secret"}}, "h", "served"},
		{annotations{"auth-url": "http://auth"}, compat, "h", "served"},
	} {
		guarded := communityOf(c.guard, c.host)
		guarded.Name = "guarded"
		all := haproxy.New(&c.opts).Rewrite([]*ingress.Ingress{communityOf(nil, "h"), guarded}, nil)
		got := ingress.Translation{Entries: all.Entries[:1]}
		for _, p := range all.Problems {
			if p.Source.Name == "web" {
				got.Problems = append(got.Problems, p)
				assert.Equal(t, []ingress.Source{guarded.Source()}, p.Related)
			}
		}
		assert.Equal(t, c.want, outcome(t, got), c)
	}
}

func TestTLSOfAnotherIngressRedirectsOnlyInCompat(t *testing.T) {
	secured := &ingress.Ingress{Name: "tls", ClassName: "haproxy-ingress", TLS: []ingress.TLS{{Hosts: []string{"h"}}}}
	for _, mode := range []haproxy.Mode{haproxy.Strict, haproxy.Compat} {
		got := haproxy.New(&haproxy.Options{Mode: mode}).Rewrite([]*ingress.Ingress{communityOf(nil, "h"), secured}, nil)
		assert.Equal(t, mode == haproxy.Compat, got.Entries[0].Redirect != nil)
	}
}

// The controller skips a rule without paths, but configures every host in spec.tls.
func TestAppRootOfHostWithoutPathsNeedsTLS(t *testing.T) {
	in := communityOf(annotations{"app-root": "/app"})
	in.Rules = []ingress.Rule{{Host: "h"}}
	assert.Empty(t, haproxy.New(nil).Rewrite([]*ingress.Ingress{in}, nil).Entries)

	in.TLS = []ingress.TLS{{Hosts: []string{"h"}}}
	got := haproxy.New(nil).Rewrite([]*ingress.Ingress{in}, nil)
	assert.Empty(t, got.Problems)
	require.Len(t, got.Entries, 2)
	assert.Equal(t, "http", got.Entries[0].When.Scheme)
	assert.Equal(t, "/app", got.Entries[1].Redirect.Location)
	assert.Equal(t, "h/ Exact", got.Entries[1].Pattern.String())
}
