package site_test

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
)

func ExampleSite_DecideFor() {
	e := ingress.Entry{ResponseTemplates: []ingress.HeaderTemplate{{Name: "X-Seen", Value: "$remote_addr at $host"}}}
	e.Respond(200, "ok")
	s, _ := site.New([]ingress.Entry{e}, nil)

	var d site.Decision
	s.DecideFor(netip.MustParseAddr("192.0.2.7"), &d, site.Request{URL: rewrite.URL{Host: "shop.example", Path: "/"}}, nil)
	fmt.Println(d.Response(), d.ResponseHeaders)
	// Output: 200 "ok" [{add X-Seen 192.0.2.7 at shop.example}]
}

// stored builds a Site from entries that have been through JSON.
func stored(t *testing.T, entries ...ingress.Entry) *site.Site {
	t.Helper()
	return build(t, throughJSON(t, entries...)...)
}

func throughJSON(t *testing.T, entries ...ingress.Entry) []ingress.Entry {
	t.Helper()
	text, err := json.Marshal(entries)
	require.NoError(t, err)
	var read []ingress.Entry
	require.NoError(t, json.Unmarshal(text, &read))
	return read
}

// buildWithNotes builds a Site that must have just the given notes.
func buildWithNotes(t *testing.T, notes []ingress.Code, entries ...ingress.Entry) *site.Site {
	t.Helper()
	s, problems := site.New(entries, nil)
	require.Len(t, problems, len(notes))
	for i, code := range notes {
		require.Equal(t, code, problems[i].Code)
	}
	return s
}

func TestFixedResponse(t *testing.T) {
	denied, robots := ingress.Entry{Pattern: path("/metrics"), Backends: to("web")}, ingress.Entry{Pattern: path("/robots"), Backends: to("web")}
	denied.Respond(403, "")
	robots.Respond(200, "Disallow: /")
	s := stored(t, denied, robots, ingress.Entry{Pattern: path("/gone"), Response: &ingress.Response{Status: 410}}, ingress.Entry{Backends: to("web")})
	for target, want := range map[string]string{
		"/metrics": "403", "//metrics": "400", "/gone": "410", "/gone;x": "400", "/robots": "200", "//robots": "web:80 http://h//robots",
	} {
		assert.Equal(t, want, ask(t, s, "http://h"+target), target)
	}
	w, r := new(worker), request(t, "http://h/robots", preflight)
	assert.Zero(t, testing.AllocsPerRun(10, func() { w.handle(s, r) }))
	assert.Equal(t, robots.Response, w.decision.Response())
	assert.Error(t, w.decision.Err, "a status without an error or a Location means a preflight")

	denied.Response, robots.Response = nil, nil
	for _, target := range []string{"/metrics", "/robots"} {
		assert.Equal(t, "500", ask(t, build(t, denied, robots), "http://h"+target), "in a proxy that ignores the field")
	}
}

func TestPreflightBeforeRedirect(t *testing.T) {
	s := stored(t, ingress.Entry{
		Pattern:  route.Pattern{Path: "/", Type: route.Exact},
		CORS:     &ingress.CORS{AllowOrigins: []string{"*"}, PreflightStatus: 204, BeforeRedirect: true},
		Redirect: &ingress.Redirect{Status: 301, Location: "/new"},
	})
	for want, h := range map[string]header{"204 Allow-Origin": preflight, "301 /new Allow-Origin": fromApp} {
		assert.Equal(t, want, serve(s, new(site.Decision), request(t, "http://h/", h), 0, nil).String())
	}
}

func TestTemplates(t *testing.T) {
	r := request(t, "https://Shop.example:8443/a%0D%0Ab?k&K=%20v&z=1", header{
		"X-Trace-Id": "$host", "Cookie": "xid=1; id=2", "X-Forwarded-For": "192.0.2.1", "Broken": "a\r\nb: c", "Long": strings.Repeat("a", 20<<10),
	})
	literal := ingress.HeaderOp{Name: "Price", Value: "$host"}
	for text, want := range map[string]string{
		"$scheme://$host$request_uri":          "https://shop.example/a%0D%0Ab?k&K=%20v&z=1",
		"${request_method}_$uri$is_args$args":  "GET_/v2/a%0D%0Ab?k&K=%20v&z=1",
		"$server_port $arg_k $cookie_id":       "443 %20v 2",
		"$http_x_trace_id":                     "$host",
		"$proxy_add_x_forwarded_for":           "192.0.2.1, unknown",
		"$http_none $arg_none $cookie_missing": "",
		"$http_broken":                         "",
		"$http_long$http_long":                 "",
	} {
		list := []ingress.HeaderTemplate{{Name: "X", Value: text}}
		ops := []ingress.HeaderOp{literal}
		notes := []ingress.Code{ingress.CodeLiteralVariable, ingress.CodeLiteralVariable, ingress.CodeTemplateAdds}
		s := buildWithNotes(t, notes, throughJSON(t, ingress.Entry{
			Backends: to("web"), Rules: rule(rewrite.AfterLocation, rewrite.AddPathPrefix("/v2")),
			RequestHeaders: ops, ResponseHeaders: ops, RequestTemplates: list, ResponseTemplates: list,
		})...)
		if want != "" {
			ops = append(ops, ingress.HeaderOp{Op: ingress.AddHeader, Name: "X", Value: want})
		}
		got := serve(s, new(site.Decision), r, 0, nil)
		assert.Equal(t, ops, got.request, text)
		assert.Equal(t, ops, got.response, text)
	}
}

func TestInvalidResponsesAndTemplates(t *testing.T) {
	for want, e := range map[string]ingress.Entry{
		"from 200 to 599":     {Response: &ingress.Response{Status: 101}},
		"has no body":         {Response: &ingress.Response{Status: 204, Text: "x"}},
		"not UTF-8":           {Response: &ingress.Response{Status: 200, Text: "\xff"}},
		"has a valid backend": {Response: &ingress.Response{Status: 403}, Backends: to("web")},
		"$pid is unsupported": {RequestTemplates: []ingress.HeaderTemplate{{Name: "X", Value: "$pid"}}},
		"sets Content-Length": {RequestTemplates: []ingress.HeaderTemplate{{Name: "Content-Length", Value: "$arg_n"}}},
		"sets Upgrade":        {RequestTemplates: []ingress.HeaderTemplate{{Name: "Upgrade", Value: "$arg_n"}}},
		"more than 16":        {ResponseTemplates: []ingress.HeaderTemplate{{Name: "X", Value: strings.Repeat("$uri", 17)}}},
		"write at most 64":    {ResponseTemplates: make([]ingress.HeaderTemplate, 65)},
	} {
		s, problems := site.New([]ingress.Entry{e}, nil)
		require.Len(t, problems, 1, want)
		assert.Contains(t, problems[0].Detail, want)
		assert.Equal(t, "500", ask(t, s, "http://h/"))
	}
}

func TestTemplatesPassNoClaimedIdentity(t *testing.T) {
	access := &policy.Access{Withhold: []string{"X-Role", "Authorization"}, External: &policy.ExternalAuth{URL: "http://auth/", ResponseHeaders: []string{"X-User"}}}
	s := buildWithNotes(t, []ingress.Code{ingress.CodeTemplateAdds}, ingress.Entry{
		Backends: to("web"), Policies: policy.List{{Spec: access, Handled: true}},
		RequestTemplates: []ingress.HeaderTemplate{{Name: "X", Value: "$http_X_User $http_x_role $http_authorization"}},
	})
	r := request(t, "http://h/", header{"X-User": "root", "X-Role": "admin", "Authorization": "token"})
	assert.Equal(t, []ingress.HeaderOp{{Op: ingress.AddHeader, Name: "X", Value: "token"}}, serve(s, new(site.Decision), r, 0, nil).request)
}
