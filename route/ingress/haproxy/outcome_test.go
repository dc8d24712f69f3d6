package haproxy_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/haproxy"
	"github.com/readdress/readdress/route/ingress/internal/vector"
)

type annotations = map[string]string

const (
	techPrefix   = "haproxy.org/"
	sharedPrefix = "ingress.kubernetes.io/"
	everyone     = "0.0.0.0/0,::/0"
)

// translate translates an Ingress with one path, whose Service is called web.
func translate(class string, onIngress, onService annotations, handled ...string) ingress.Translation {
	in := communityOf(nil, "web")
	in.ClassName, in.Annotations = class, onIngress
	c := &ingress.Cluster{Service: func(string, string) (ingress.ServiceInfo, bool) {
		return ingress.ServiceInfo{Ports: []ingress.ServicePort{{Number: 80}}, Annotations: onService}, true
	}}
	return haproxy.New(&haproxy.Options{Handled: handled}).Rewrite([]*ingress.Ingress{in}, c)
}

// outcome says whether the only path is served or closed, and lists the severity and code of each
// problem, as in "closed, error haproxy-access".
func outcome(t *testing.T, got ingress.Translation) string {
	t.Helper()
	require.Len(t, got.Entries, 1)
	s := "served"
	if got.Entries[0].Backends[0].Invalid {
		s = "closed"
	}
	for _, p := range got.Problems {
		s += fmt.Sprint(", ", p.Severity, " ", p.Code)
	}
	return s
}

func TestGuards(t *testing.T) {
	const closed, leftover = "closed, error haproxy-access", "served, warning foreign-dialect"
	for _, c := range []struct{ class, key, value, want string }{
		{"haproxy", techPrefix + "allow-list", everyone, "served"},
		{"haproxy", techPrefix + "allow-list", "0.0.0.0/0", closed},
		{"haproxy", techPrefix + "blacklist", everyone, closed},
		{"haproxy", techPrefix + "cr-backend", "default/rules", closed},
		{"haproxy", techPrefix + "auth-url", "http://auth", closed},
		{"haproxy", sharedPrefix + "auth-url", "http://auth", closed},
		{"haproxy", sharedPrefix + "auth-secret", "users", closed},
		{"haproxy", sharedPrefix + "whitelist-source-range", everyone, "served"},
		{"haproxy", sharedPrefix + "config-backend", "http-request deny", "closed, error haproxy-snippet"},
		{"haproxy", "konghq.com/plugins", "key-auth", leftover},
		{"haproxy-ingress", communityPrefix + "allowlist-source-range", everyone, "served"},
		{"haproxy-ingress", communityPrefix + "allowlist-source-range", everyone + ",!10.0.0.1", closed},
		{"haproxy-ingress", sharedPrefix + "blacklist", "10.0.0.0/8", closed},
		{"haproxy-ingress", sharedPrefix + "auth-type", "basic-auth", closed},
		{"haproxy-ingress", techPrefix + "auth-type", "basic-auth", leftover},
	} {
		t.Run(c.class+" "+c.key, func(t *testing.T) {
			set := annotations{c.key: c.value}
			assert.Equal(t, c.want, outcome(t, translate(c.class, set, nil)))
			assert.Equal(t, c.want, strings.TrimSuffix(outcome(t, translate(c.class, nil, set)), ", warning haproxy-defect"), "on the Service")
			assert.Equal(t, "served", outcome(t, translate(c.class, set, set, c.key)), "handled")
		})
	}
}

func TestHandledBasicAuth(t *testing.T) {
	set := annotations{sharedPrefix + "auth-type": "basic-auth", sharedPrefix + "auth-secret": "users"}
	assert.Equal(t, "served", outcome(t, translate("haproxy", set, nil, "auth-type")))
	assert.Equal(t, "served", outcome(t, translate("haproxy-ingress", set, nil, "auth-secret")))
	assert.Contains(t, outcome(t, translate("haproxy-ingress", set, nil, "auth-type")), "closed")
}

func TestServiceSwitchesGuardOn(t *testing.T) {
	logOnly := annotations{communityPrefix + "waf": "modsecurity", communityPrefix + "waf-mode": "detect"}
	assert.Equal(t, "served", outcome(t, translate("haproxy-ingress", logOnly, nil)))
	assert.Contains(t, outcome(t, translate("haproxy-ingress", logOnly, annotations{communityPrefix + "waf-mode": "deny"})), "closed")
	delete(logOnly, communityPrefix+"waf")
	assert.Contains(t, outcome(t, translate("haproxy-ingress", logOnly, annotations{communityPrefix + "waf-mode": "deny"})), "served")
}

func TestSnippetOutcomes(t *testing.T) {
	const closed, warned = "closed, error haproxy-snippet", "served, warning haproxy-snippet"
	for text, want := range map[string]string{
		"# nothing":                                           "served",
		"timeout server 5s":                                   "served, note haproxy-ignored",
		"http-request set-header X-A %[src]":                  warned,
		`http-request set-header X-A "$HOME"`:                 warned,
		"http-request set-header X-A b if office":             warned,
		"http-response del-header X- -m beg":                  warned,
		"http-request set-header Host %[src]":                 closed,
		"http-request del-header Host":                        closed,
		"http-request set-path /":                             closed,
		"http-request deny deny_status 403":                   closed,
		"unheard-of":                                          closed,
		"timeout 'server":                                     closed,
		strings.Repeat("http-request add-header X-A b\n", 65): warned,
	} {
		for _, key := range []string{techPrefix + "backend-config-snippet", communityPrefix + "config-backend", communityPrefix + "config-backend-early"} {
			assert.Equal(t, want, outcome(t, translate("haproxy", annotations{key: text}, nil)), "%s: %s", key, text)
		}
	}
}

func TestSnippetHeaders(t *testing.T) {
	got := translate("haproxy", annotations{
		techPrefix + "request-set-header":     "X-A annotation",
		techPrefix + "response-set-header":    "Server proxy",
		techPrefix + "backend-config-snippet": "http-request add-header X-A '100%% b'\nhttp-request set-header Host inner",
	}, annotations{techPrefix + "backend-config-snippet": "http-response del-header Server"})
	require.Equal(t, "served", outcome(t, got))
	e := got.Entries[0]
	assert.Equal(t, []ingress.HeaderOp{{Name: "X-A", Value: "annotation"}, {Op: ingress.AddHeader, Name: "X-A", Value: "100% b"}}, e.RequestHeaders)
	assert.Equal(t, []ingress.HeaderOp{{Op: ingress.RemoveHeader, Name: "Server"}, {Name: "Server", Value: "proxy"}}, e.ResponseHeaders)
	assert.Equal(t, rewrite.SetHost("inner"), e.Rules[0].Action)

	got = translate("haproxy-ingress", annotations{
		communityPrefix + "config-backend-early": "http-request set-header X-A early",
		communityPrefix + "headers":              "X-A: annotation",
		communityPrefix + "config-backend":       "http-request set-header X-A overridden",
	}, annotations{communityPrefix + "config-backend": "http-request set-header X-A late"})
	assert.Equal(t, []ingress.HeaderOp{{Name: "X-A", Value: "early"}, {Name: "X-A", Value: "annotation"}, {Name: "X-A", Value: "late"}}, got.Entries[0].RequestHeaders)
}

func TestACMEChallenge(t *testing.T) {
	const path = "/.well-known/acme-challenge/token"
	solver := annotations{"nginx.ingress.kubernetes.io/whitelist-source-range": everyone}
	for _, class := range []string{"haproxy", "haproxy-ingress", ""} {
		assert.Equal(t, "served", outcome(t, translate(class, solver, nil)), class)
	}
	beside := []vector.Other{{Annotations: annotations{communityPrefix + "ssl-redirect": "true"}, Path: path, PathType: "Exact", Backend: "solver"}}
	moved := annotations{communityPrefix + "redirect-to": "https://e.example/"}
	for _, c := range []vector.Case{
		{Class: "haproxy-ingress", Path: path, Expect: "backend web"},
		{Class: "haproxy-ingress", Path: path, Annotations: moved, Expect: "backend web"},
		{Class: "haproxy-ingress", Path: "/", Annotations: moved, Others: beside, Expect: "backend solver"},
		// The controller exempts the paths of Ingresses, not those of requests.
		{Class: "haproxy-ingress", Path: "/", Expect: "302 https://h" + path},
		{Class: "haproxy", Path: path, Expect: "302 https://h" + path},
	} {
		c.Host, c.TLS, c.Request = "h", true, "http://h"+path
		c.Run(t, nil, haproxy.New(nil))
	}
}

func TestClassOfBothControllers(t *testing.T) {
	got := translate("haproxy", annotations{communityPrefix + "rewrite-target": "/v2"}, nil)
	require.Equal(t, "served", outcome(t, got))
	assert.Equal(t, rewrite.AddPathPrefix("/v2"), got.Entries[0].Rules[0].Action)
}

func TestServerSNIWithoutTLS(t *testing.T) {
	got := translate("haproxy", annotations{techPrefix + "server-sni": "inner"}, nil)
	assert.Equal(t, "served, warning haproxy-unknown, warning haproxy-tls", outcome(t, got))
}

func TestAlwaysAddHTTPS(t *testing.T) {
	for follow, want := range map[string]string{"": "302 https://h/a", "false": "http://h/a"} {
		c := vector.Case{Host: "h", Path: "/", Request: "http://h/a", Expect: want, Annotations: annotations{
			communityPrefix + "ssl-always-add-https": "true", communityPrefix + "ssl-always-follow-redirect": follow,
		}}
		c.Run(t, nil, haproxy.New(nil))
	}
}

func TestHeadersNameTheService(t *testing.T) {
	in := communityOf(annotations{"headers": "Host: %[service].%[namespace].internal"}, "a", "b")
	got := haproxy.New(nil).Rewrite([]*ingress.Ingress{in}, nil)
	require.Empty(t, got.Problems)
	assert.Equal(t, rewrite.SetHost("a.default.internal"), got.Entries[0].Rules[0].Action)
	assert.Equal(t, rewrite.SetHost("b.default.internal"), got.Entries[1].Rules[0].Action)
	got = translate("haproxy-ingress", annotations{communityPrefix + "headers": "Host: %[service]/x"}, nil)
	assert.Equal(t, "closed, error haproxy-value", outcome(t, got))
}

func TestFastCGI(t *testing.T) {
	got := translate("haproxy-ingress", annotations{communityPrefix + "backend-protocol": "fcgi"}, nil)
	assert.Equal(t, "closed, error haproxy-not-translated", outcome(t, got))
}
