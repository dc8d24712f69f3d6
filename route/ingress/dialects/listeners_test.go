package dialects_test

// What a listener does to its routes: its filters, and the loops of redirects to it.

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/site"
)

// loadListeners loads a Gateway and one route for h.example, and returns the codes of the problems.
func loadListeners(t *testing.T, listeners, parent, rules string, handled ...string) (s *site.Site, codes []ingress.Code) {
	t.Helper()
	text := fmt.Sprintf("kind: Gateway\nmetadata: {name: edge}\nspec: {gatewayClassName: c, listeners: [%s]}\n---\n"+
		"kind: HTTPRoute\nmetadata: {name: r}\nspec: {parentRefs: [{name: edge, %s}], hostnames: [h.example], rules: [%s]}", listeners, parent, rules)
	var set manifests.Set
	require.NoError(t, set.Read("f", strings.NewReader(text)), text)
	s, problems := dialects.Load(&set, nil, &dialects.Options{Handled: handled})
	for _, p := range problems {
		codes = append(codes, p.Code)
	}
	return s, codes
}

const forwardingRule = "{backendRefs: [{name: web, port: 80}]}"

func TestFiltersOfAListener(t *testing.T) {
	const (
		login     = "{type: ExternalAuth, externalAuth: {protocol: HTTP, backendRef: {name: sso, port: 80}}}"
		extension = "{type: ExtensionRef, extensionRef: {group: a.example, kind: Firewall, name: f}}"
	)
	for _, c := range []struct {
		filters, handled string
		code             ingress.Code
	}{
		{"{requests: [" + login + "]}", "", gateway.CodeFilter},
		{"{requests: [" + login + ", " + extension + "]}", "ExternalAuth", gateway.CodeFilter},
		{"[" + login + "]", "", gateway.CodeFilter},
		{"{request: [" + login + "]}", "", gateway.CodeFilter},
		{"{requests: " + login + "}", "", gateway.CodeFilter},
		{"{requests: [{type: Novel}]}", "", gateway.CodeFilter},
		{"{requests: [{type: CORS, externalAuth: {}}]}", "", gateway.CodeFilter},
		{"{requests: [" + strings.Repeat("{type: CORS}, ", 64) + login + "]}", "", gateway.CodeFilter},
		{"login", "", gateway.CodeFilter},

		{"{requests: [{type: RequestHeaderModifier}]}", "", gateway.CodeUnknownField},
		{"{requests: [" + login + ", " + extension + "]}", "ExternalAuth Firewall", ""},
		{"{requests: []}", "", ""},
		{"{}", "", ""},
		{"null", "", ""},
	} {
		listeners := "{name: inner, port: 9000, protocol: HTTP}, {name: outer, port: 80, protocol: HTTP, filters: " + c.filters + "}"
		s, codes := loadListeners(t, listeners, "", forwardingRule, strings.Fields(c.handled)...)
		assert.Equal(t, "["+string(c.code)+"]", fmt.Sprint(codes), c.filters)
		for port, closed := range map[int]bool{80: c.code == gateway.CodeFilter, 9000: false} {
			var d site.Decision
			s.Decide(&d, site.Request{URL: rewrite.URL{Scheme: "http", Host: "h.example", Path: "/"}, Port: port}, nil)
			assert.Equal(t, closed, d.Outcome(0).Status == 500, "%s on port %d", c.filters, port)
			assert.Equal(t, closed || port == 80 && c.handled != "", d.Route.Entry.Policies.Guarded(), "%s on port %d", c.filters, port)
		}
	}
}

func TestFiltersOfAListenerSet(t *testing.T) {
	const text = `apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: {name: more}
spec: {listeners: [{name: a}, {name: b, filters: {requests: [{type: ExternalAuth}]}}]}
---
kind: HTTPRoute
metadata: {name: r}
spec: {parentRefs: [{kind: ListenerSet, name: more, %s}], rules: [%s]}`
	for parent, want := range map[string]int{"": 500, "sectionName: a": 0, "sectionName: b": 500} {
		var set manifests.Set
		require.NoError(t, set.Read("f", strings.NewReader(fmt.Sprintf(text, parent, forwardingRule))))
		s, _ := dialects.Load(&set, nil, nil)
		var d site.Decision
		s.Decide(&d, site.Request{URL: rewrite.URL{Scheme: "http", Host: "h.example", Path: "/"}}, nil)
		assert.Equal(t, want, d.Outcome(0).Status, parent)
	}
}

func TestRedirectToHTTPSOnAnHTTPSListener(t *testing.T) {
	secure := func(fields string) string {
		return "{" + fields + ", protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}}, "
	}
	redirect := func(fields string) string {
		return "{filters: [{type: RequestRedirect, requestRedirect: {scheme: https, " + fields + "}}]}"
	}
	usual := secure("name: https, port: 443") + "{name: http, port: 80, protocol: HTTP}"
	const overHTTP = "{matches: [{headers: [{name: X-Forwarded-Proto, value: http}]}], "
	for _, c := range []struct {
		listeners, parent, rules string
		loops                    bool
	}{
		{usual, "", redirect(""), true},
		{usual, "", redirect("port: 443"), true},
		{usual, "sectionName: https", redirect(""), true},
		{usual, "port: 443", redirect("port: 443, hostname: h.example"), true},
		{usual, "", redirect("path: {type: ReplaceFullPath, replaceFullPath: /a}"), true},
		{secure("name: https, port: 8443"), "", redirect(""), true},
		{secure("name: https, port: 8443"), "", redirect("port: 8443"), true},

		{usual, "sectionName: http", redirect(""), false},
		{usual, "", redirect("hostname: other.example"), false},
		{usual, "", redirect("port: 8443"), false},
		{usual, "", forwardingRule + ", " + redirect(""), false},
		{usual, "", overHTTP + redirect("")[1:], false},
		{secure("name: old, port: 8443") + usual, "sectionName: old", redirect(""), false},
		{secure("name: own, port: 443, hostname: h.example") + usual, "sectionName: https", redirect(""), false},
	} {
		_, codes := loadListeners(t, c.listeners, c.parent, c.rules)
		if c.loops {
			assert.Equal(t, []ingress.Code{ingress.CodeRedirectLoop}, codes, c)
		} else {
			assert.NotContains(t, codes, ingress.CodeRedirectLoop, c)
		}
	}
}
