package traefik_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/traefik"
)

const (
	long  = "traefik.ingress.kubernetes.io/"
	short = "ingress.kubernetes.io/"
)

// outcome summarizes a translation as its fate and its problems other than notes.
func outcome(got ingress.Translation) string {
	text := "served"
	if len(got.Entries) == 0 {
		text = "left out"
	} else if closed(got) {
		text = "500"
	}
	for _, p := range got.Problems {
		if p.Severity != ingress.Note {
			text += fmt.Sprint(", ", p.Severity, " ", p.Code)
		}
	}
	return text
}

func TestAnnotationOutcomes(t *testing.T) {
	type set = map[string]string
	for _, c := range []struct {
		annotations set
		want        string
	}{
		{set{short + "auth-type": "basic", short + "auth-secret": "users"}, "500, error traefik-access"},
		{set{short + "whitelist-source-range": "0.0.0.0/0"}, "500, error traefik-access"},
		{set{short + "whitelist-source-range": "0.0.0.0/0, ::/0"}, "served"},
		{set{short + "whitelist-source-range": "10.0.0.0/8", long + "whitelist-source-range": "0.0.0.0/0,::/0"}, "500, error traefik-access"},
		{set{short + "allowed-hosts": "h"}, "500, error traefik-access"},
		{set{short + "allowed-hosts": "h", short + "is-development": "true"}, "served"},
		{set{short + "router.middlewares": "auth@file"}, "served, warning traefik-unknown"},
		{set{short + "auth-url": "http://auth"}, "served, warning foreign-dialect"},
		{set{"nginx.ingress.kubernetes.io/auth-url": "http://auth"}, "served, warning foreign-dialect"},
		{set{long + "router.Middlewares": ",", middlewares: "auth@file"}, "500, warning traefik-dead, error traefik-middleware"},
		{set{long + "request-modifier": "AddPrefix: /a"}, "500, error traefik-refused"},
		{set{long + "rate-limit": "x"}, "served, warning traefik-not-translated"},
		{set{long + "ssl-redirect": "false"}, "served"},
		{set{"traefik.frontend.rule.typ": "Path"}, "served, warning traefik-unknown"},
	} {
		assert.Equal(t, c.want, outcome(translate(web("/a", "Prefix", c.annotations), nil)), c.annotations)
	}
}

func TestShortPrefix(t *testing.T) {
	in := web("/api", "Prefix", map[string]string{short + "rewrite-target": "/", short + "protocol": "https", short + "preserve-host": "false"})
	got := translate(in, nil)
	require.Equal(t, `TrimPathPrefix("/api")`, rules(got))
	b := got.Entries[0].Backends[0]
	assert.Equal(t, "https", b.Scheme)
	assert.Equal(t, rewrite.SetHost(b.Upstream), b.Rules[0].Action)
	in.ClassName = ""
	assert.False(t, traefik.New(nil).Match(in, nil), "other controllers read this prefix too")
}

func TestMiddlewareOutcomes(t *testing.T) {
	for spec, want := range map[string]string{
		`{"ipAllowList": {"sourceRange": ["0.0.0.0/0", "::/0"]}}`:                             "served",
		`{"ipWhiteList": {"sourceRange": ["0.0.0.0/0", "::/0"]}}`:                             "served",
		`{"ipAllowList": {"sourceRange": ["0.0.0.0/0"]}}`:                                     "500, error traefik-access",
		`{"ipAllowList": {"sourceRange": ["0.0.0.0/0", "::/0"], "ipStrategy": {"depth": 2}}}`: "500, error traefik-access",
		`{"ipAllowList": {}}`: "500, error traefik-access",
		`{"plugin": {}}`:      "500, error traefik-refused",
		`{"rateLimit": {}}`:   "served, warning traefik-not-translated",
		`{"errors": {}}`:      "served, warning traefik-not-translated",
		`{"redirectRegex": {"regex": "^/a", "replacement": "https://new/"}}`: "served, warning traefik-never-matches",
		`{"redirectRegex": {"regex": "/a", "replacement": "/b"}}`:            "served",
		`{"compress": {}}`:                     "served",
		`{"replacePathRegex": {"regex": "("}}`: "500, error traefik-regexp",

		`{"replacePathRegex": {"regex": "a", "replacement": "?b"}}`: "500, error traefik-value",
	} {
		in := web("/", "Prefix", map[string]string{middlewares: "default-m@kubernetescrd"})
		assert.Equal(t, want, outcome(translate(in, world{"default/m": spec}.cluster())), spec)
	}
}

func TestTLSOptions(t *testing.T) {
	w := world{
		"tls/modern":    `{"minVersion": "VersionTLS13"}`,
		"tls/optional":  `{"clientAuth": {"secretNames": ["ca"], "clientAuthType": "VerifyClientCertIfGiven"}}`,
		"tls/required":  `{"clientAuth": {"clientAuthType": "RequireAnyClientCert"}}`,
		"tls/implied":   `{"clientAuth": {"secretNames": ["ca"]}}`,
		"tls/malformed": `{"clientAuth": true}`,
	}
	for want, names := range map[string][]string{
		"served":                    {"tls-modern@kubernetescrd", "tls-optional@kubernetescrd", "default"},
		"500, error traefik-access": {"tls-required@kubernetescrd", "tls-implied@kubernetescrd", "tls-malformed@kubernetescrd", "tls-missing@kubernetescrd", "tls-modern@file"},
	} {
		for _, name := range names {
			in := web("/", "Prefix", map[string]string{long + "router.tls.options": name})
			assert.Equal(t, want, outcome(translate(in, w.cluster())), name)
		}
	}
}

// winner returns the name and part of the entry that gets a request.
func winner(t *testing.T, url string, list ...*ingress.Ingress) string {
	t.Helper()
	d, err := ingress.NewDispatcher(ingress.Registration{Rewriter: traefik.New(nil)})
	require.NoError(t, err)
	table, _ := ingress.Build(d.Dispatch(list, nil).Entries, nil, func(e *ingress.Entry, _ *ingress.Compiled) (string, error) {
		return strings.TrimSpace(e.Source.Name + " " + e.Source.Part), nil
	})
	u, err := rewrite.Parse(url)
	require.NoError(t, err)
	name, _ := table.Match(&u, nil)
	return name
}

func named(name string, in *ingress.Ingress) *ingress.Ingress {
	in.Name = name
	return in
}

// The solver's own Ingress keeps its challenge on http. Traefik exempts no path
// from another router's redirect.
func TestCertManagerSolver(t *testing.T) {
	const challenge = "/.well-known/acme-challenge/token"
	app := web("/", "Prefix", map[string]string{long + "redirect-entry-point": "https"})
	solver := named("solver", web(challenge, "Exact", map[string]string{"nginx.ingress.kubernetes.io/whitelist-source-range": "0.0.0.0/0,::/0"}))
	assert.Equal(t, "served", outcome(translate(solver, nil)))
	assert.Equal(t, "solver", winner(t, "http://h"+challenge, app, solver))
	assert.Equal(t, "web redirect-scheme", winner(t, "http://h"+challenge, app))
}

func TestGuardedPathWithoutPattern(t *testing.T) {
	for path, annotations := range map[string]map[string]string{
		"^/admin/(?!public)": {pathmatcher: "PathRegexp"},
		"/admin/{id}":        {long + "router.rulesyntax": "v2"},
	} {
		admin, rest := named("admin", web(path, "", annotations)), web("/", "Prefix", nil)
		assert.Equal(t, "web", winner(t, "http://h/admin/x", admin, rest))
		annotations[long+"auth-type"] = "basic"
		assert.Equal(t, "admin", winner(t, "http://h/admin/x", admin, rest))
		assert.Equal(t, "web", winner(t, "http://h/other", admin, rest))
	}
}

func TestRouterWithTLS(t *testing.T) {
	path := ingress.Path{Path: "/", Type: "Prefix", Backend: &ingress.BackendRef{Service: "web", Port: 80}}
	for _, c := range []struct {
		mode          traefik.Mode
		value, scheme string
	}{{traefik.Compat, "true", "https"}, {traefik.Compat, "false", ""}, {traefik.Strict, "true", ""}} {
		in := &ingress.Ingress{Name: "web", Annotations: map[string]string{long + "router.tls": c.value}, Rules: []ingress.Rule{{Host: "h", Paths: []ingress.Path{path}}}}
		got := traefik.New(&traefik.Options{Mode: c.mode}).Rewrite([]*ingress.Ingress{in}, nil)
		assert.Equal(t, "served", outcome(got))
		assert.Equal(t, c.scheme, got.Entries[0].When.Scheme, c)
	}
}
