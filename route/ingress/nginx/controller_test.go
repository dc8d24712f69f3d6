package nginx_test

// Rules that a running ingress-nginx 1.15.1 was seen to follow.

import (
	"fmt"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/nginx"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
)

var compatMode = &nginx.Options{Mode: nginx.Compat, RefuseLikeController: true}

// A served is the site of some Ingresses.
type served struct {
	*ingress.Result
	t    *testing.T
	site *site.Site
}

func serve(t *testing.T, opts *nginx.Options, list ...*ingress.Ingress) served {
	t.Helper()
	d, err := ingress.NewDispatcher(ingress.Registration{Rewriter: nginx.New(opts)})
	require.NoError(t, err)
	result := d.Dispatch(list, nil)
	s, _ := site.New(result.Entries, nil)
	for _, p := range result.Problems {
		require.NotContains(t, []ingress.Code{ingress.CodeBadEntry, ingress.CodeRewriter}, p.Code, p.Error())
	}
	return served{result, t, s}
}

// decide takes a request of the form "[METHOD] URL [Name=value...]", such as
// "OPTIONS /x Origin=https://ui". The method defaults to GET, and a bare path is taken under http://h.
func (s served) decide(request string) (d site.Decision) {
	words := strings.Fields(request)
	if strings.Contains(words[0], "/") {
		words = append([]string{"GET"}, words...)
	}
	if words[1][0] == '/' {
		words[1] = "http://h" + words[1]
	}
	r := httptest.NewRequest(words[0], words[1], nil)
	for _, field := range words[2:] {
		name, value, _ := strings.Cut(field, "=")
		r.Header.Set(name, value)
	}
	u, err := rewrite.Parse(words[1])
	require.NoError(s.t, err)
	s.site.Decide(&d, site.Request{URL: u, Header: rewritehttp.Of(r)}, nil)
	return d
}

// answers checks the answer to each request, which is written as for decide. An answer is the
// Service and the path that it receives ("web /x"), or a status with its Location or text, if any
// ("404", "308 https://h/x"). For a request with an Origin, " +cors" follows if that is allowed.
func (s served) answers(want values) served {
	s.t.Helper()
	for request, answer := range want {
		d, got := s.decide(request), "500"
		switch {
		case d.Response() != nil:
			got = d.Response().String()
		case d.Status != 0:
			got = strings.TrimSpace(fmt.Sprint(d.Status, " ", d.Location))
		case !d.Route.Entry.IsClosed():
			got = d.Route.Entry.Backends[0].Service.Name + " " + d.Rewritten.Path
		}
		if strings.Contains(request, "Origin=") && strings.Contains(fmt.Sprint(d.ResponseHeaders), "Allow-Origin https") {
			got += " +cors"
		}
		assert.Equal(s.t, answer, got, request)
	}
	return s
}

func withDefault(in *ingress.Ingress, service string) *ingress.Ingress {
	in.Default = &ingress.BackendRef{Service: service, Port: 80}
	return in
}

func withTLS(in *ingress.Ingress, hosts ...string) *ingress.Ingress {
	in.TLS = []ingress.TLS{{Hosts: hosts, Secret: "tls"}}
	return in
}

func configured(data values) *nginx.Options {
	return &nginx.Options{Mode: nginx.Compat, RefuseLikeController: true, ConfigMap: &ingress.ConfigMap{Data: data}}
}

func TestCompatUsesOnlyTheOldestIngressDefaultBackend(t *testing.T) {
	older, newer := named("a", "h", nil, "Prefix /a"), withDefault(named("b", "h", values{"rewrite-target": "/start"}, "Prefix /b"), "rest")
	serve(t, compatMode, older, newer).answers(values{"/x": "404"})
	serve(t, compatMode, newer).answers(values{"/x": "rest /start", "http://other/x": "404"})
	serve(t, nil, older, newer).answers(values{"/x": "rest /x", "http://other/x": "rest /x"})
	newer.Rules = nil
	serve(t, compatMode, newer).answers(values{"http://other/x": "rest /x"})
	serve(t, compatMode, withDefault(older, "rest"), withDefault(named("b", "h", values{"auth-url": "http://auth"}, "Prefix /b"), "rest")).answers(values{"/x": "500"})
}

func TestCompatTakesLastNameOfSameSecondAsOldest(t *testing.T) {
	a, b := named("a", "h", nil, "Prefix /"), named("b", "h", nil, "Prefix /")
	serve(t, compatMode, a, b).answers(values{"/": "a /"})
	a.Created, b.Created = time.Unix(9, 0), time.Unix(9, 0)
	serve(t, compatMode, a, b).answers(values{"/": "b /"})
	serve(t, nil, a, b).answers(values{"/": "a /"})
}

func TestCompatRedirectsUnlistedHostsButNotUnlistedAliases(t *testing.T) {
	serve(t, compatMode, withTLS(made(nil), "other")).answers(values{"/x": "308 https://h/x"})
	serve(t, nil, withTLS(made(nil), "other")).answers(values{"/x": "web /x"})
	serve(t, compatMode, withTLS(made(values{"server-alias": "in,out"}), "h", "in")).answers(values{"http://in/x": "308 https://in/x", "http://out/x": "web /x"})
	serve(t, compatMode, made(values{"server-alias": "out", "force-ssl-redirect": "true"})).answers(values{"http://out/x": "308 https://out/x"})
	serve(t, compatMode, withTLS(named("a", "*.w", nil, "Prefix /"), "*.w"), named("b", "b.w", nil, "Prefix /")).answers(values{"http://b.w/": "308 https://b.w/"})
}

func TestProxyRedirectsOnlyToCertificates(t *testing.T) {
	list := []*ingress.Ingress{
		withTLS(named("listed", "listed", values{"server-alias": "alias.w"}, "Prefix /"), "listed"),
		withTLS(named("unlisted", "unlisted", nil, "Prefix /"), "listed"),
		withTLS(named("wildcard", "*.w", nil, "Prefix /"), "*.w"),
		named("below", "below.w", nil, "Prefix /"),
		named("plain", "plain", nil, "Prefix /"),
	}
	only := func(name string) func(nginx.Host) bool {
		return func(h nginx.Host) bool { return h.Name == name && slices.Equal(h.Secrets, []string{"tls"}) }
	}
	all := []string{"listed", "a.w", "unlisted", "below.w", "alias.w"}
	for _, tt := range []struct {
		opts       nginx.Options
		redirected []string
	}{
		{nginx.Options{}, []string{"listed", "a.w"}},
		{nginx.Options{HasCertificate: only("unlisted")}, []string{"listed", "a.w", "unlisted"}},
		{nginx.Options{HasCertificate: only("*.w")}, []string{"listed", "a.w", "below.w", "alias.w"}},
		{nginx.Options{HasCertificate: func(nginx.Host) bool { return true }}, all},
		{nginx.Options{HasCertificate: only("none"), RefuseLikeController: true}, all},
		{nginx.Options{DropIn: true}, all},
	} {
		tt.opts.Mode = nginx.Compat
		s := serve(t, &tt.opts, list...)
		redirected := slices.DeleteFunc(append(slices.Clone(all), "plain"), func(host string) bool { return s.decide("http://"+host+"/").Status == 0 })
		assert.Equal(t, tt.redirected, redirected)
	}
}

func TestProxyRunsSnippetsUnlessForbidden(t *testing.T) {
	const allow, risk = "allow-snippet-annotations", "annotations-risk-level"
	in := made(values{"configuration-snippet": "rewrite ^ /y break;"})
	for _, tt := range []struct {
		settings          values
		proxy, controller string
	}{
		{nil, "web /y", "404"},
		{values{allow: "true"}, "web /y", "404"},
		{values{risk: "Critical"}, "web /y", "web /x"},
		{values{allow: "true", risk: "Critical"}, "web /y", "web /y"},
		{values{allow: "false"}, "404", "404"},
		{values{allow: "no"}, "404", "404"},
		{values{allow: "false", risk: "Critical"}, "web /x", "web /x"},
		{values{allow: "true", risk: "High"}, "404", "404"},
	} {
		t.Run(fmt.Sprint(tt.settings), func(t *testing.T) {
			opts := configured(tt.settings)
			serve(t, opts, in).answers(values{"/x": tt.controller})
			opts.RefuseLikeController = false
			serve(t, opts, in).answers(values{"/x": tt.proxy})
			opts.DropIn = true
			serve(t, opts, in).answers(values{"/x": tt.controller})
		})
	}
}

func TestRejectedIngressKeepsOnlyItsGuards(t *testing.T) {
	for guard, want := range map[[2]string]string{
		{"app-root", "/x"}: "b /a/x", {"auth-url", "http://auth"}: "500", {"configuration-snippet", "if ($arg_x) { return 403; }"}: "500",
	} {
		rejected := withTLS(named("a", "h", values{"permanent-redirect": "https://e$request_uri", guard[0]: guard[1]}, "Prefix /a"), "h")
		serve(t, compatMode, rejected, named("b", "h", nil, "Prefix /")).answers(values{"/": "b /", "/a/x": want})
	}
}

func TestIgnoredSnippetsStillCloseWhatTheyRefuse(t *testing.T) {
	plain := made(values{"configuration-snippet": "rewrite ^ /y break;"})
	guarded, open := made(values{"server-snippet": "location /m { deny all; }"}, "/w"), named("a", "h", nil, "Prefix /")
	serve(t, configured(nil), plain).answers(values{"/x": "404"})
	serve(t, configured(nil), guarded, open).answers(values{"/x": "a /x", "/m": "500"})
	risky := values{"annotations-risk-level": "Critical"}
	serve(t, configured(risky), plain).answers(values{"/x": "web /x"})
	serve(t, configured(risky), guarded, open).answers(values{"/w": "web /w", "/m": "500"})
	risky["allow-snippet-annotations"] = "true"
	serve(t, configured(risky), plain).answers(values{"/x": "web /y"})
	serve(t, compatMode, guarded, named("a", "h", values{"server-snippet": "gzip on;"}, "Prefix /")).answers(values{"/w": "web /w", "/m": "500"})
}

func TestRejectedServerSnippetGuardsItsHost(t *testing.T) {
	enforcing := &ingress.Cluster{Enforce: func(policy.Spec, *ingress.Cluster) (any, error) { return true, nil }}
	for snippet, closed := range map[string]bool{"allow 10.0.0.0/8; deny all;": true, "allow all;": false} {
		list := []*ingress.Ingress{made(values{"server-snippet": snippet}, "/w"), named("z", "h", nil, "Prefix /")}
		for _, cluster := range []*ingress.Cluster{nil, enforcing} {
			entries := nginx.New(configured(values{"allow-snippet-annotations": "false"})).Rewrite(list, cluster).Entries
			i := slices.IndexFunc(entries, func(e ingress.Entry) bool { return e.Source.Name == "z" })
			require.GreaterOrEqual(t, i, 0)
			assert.Equal(t, closed, entries[i].IsClosed(), "%s, enforced: %t", snippet, cluster != nil)
		}
	}
}

func TestCompatCanaryCoversItsServiceAndRespellsItsHeader(t *testing.T) {
	stable, canary := made(nil, "/a", "/b"), named("next", "h", values{"canary": "true", "canary-by-header": "x_ring"}, "Prefix /a")
	serve(t, compatMode, stable, canary).answers(values{"/b X-Ring=always": "next /b", "/a x_ring=always": "web /a"})
	serve(t, nil, stable, canary).answers(values{"/b x_ring=always": "web /b", "/a x_ring=always": "next /a"})
	serve(t, configured(values{"enable-underscores-in-headers": "true"}), stable, canary).answers(values{"/a X-Ring=always": "next /a", "/a x_ring=always": "next /a"})
}

func TestCORSWithoutForwarding(t *testing.T) {
	for extra, want := range map[[2]string]string{
		{"permanent-redirect", "https://e/"}: "301 https://e/", {"force-ssl-redirect", "true"}: "308 https://h/x", {"ssl-redirect", "false"}: "404",
	} {
		serve(t, compatMode, made(values{"enable-cors": "true", "cors-allow-origin": "https://ui", extra[0]: extra[1]}, "/a")).answers(values{
			"/x Origin=https://ui": want + " +cors", "OPTIONS /x Origin=https://ui": "204 +cors", "OPTIONS /x Origin=https://no": want,
		})
	}
}

func TestClosedPathKeepsRedirectsOfHost(t *testing.T) {
	serve(t, compatMode, made(values{"auth-url": "http://auth", "app-root": "/x", "from-to-www-redirect": "true"})).answers(values{
		"/": "302 http://h/x", "/x": "500", "http://www.h/x": "308 http://h:80/x",
	})
}

func TestSnippetsPrecedeHTTPSAndPaths(t *testing.T) {
	in := withTLS(made(values{"configuration-snippet": "rewrite ^/(.*)/$ /$1 permanent;"}, "/a"), "h")
	serve(t, compatMode, in).answers(values{"/a/x/": "301 http://h/a/x", "/a/x": "308 https://h/a/x"})
	serve(t, nil, in).answers(values{"/a/x/": "308 https://h/a/x/"})
	serve(t, compatMode, made(values{"server-snippet": "rewrite ^/was/(.*) /a/$1 last;"}, "/a")).answers(values{"/was/x": "web /a/x", "/x": "404"})
}

func TestLintSaysWhatTheControllerDoes(t *testing.T) {
	said := func(opts *nginx.Options, in *ingress.Ingress) string { return fmt.Sprint(serve(t, opts, in).Problems) }
	assert.Contains(t, said(nil, made(values{"enable-cors": "true", "cors-allow-origin": "https://a, https://b/"})), "admits every origin")
	assert.NotContains(t, said(nil, made(values{"enable-cors": "true", "cors-allow-origin": "https://*.a:8443, b"})), "admits every origin")
	assert.Contains(t, said(compatMode, named("a", "h", values{"use-regex": "true"}, "Prefix /a.*")), "strict-validate-path-type")
	assert.Equal(t, "[]", said(nil, made(values{"use-regex": "true", "rewrite-target": "/$2"}, "/a(/|$)(.*)")))
}

func TestHostsKeepTheirOwnCanaries(t *testing.T) {
	var list []*ingress.Ingress
	for _, host := range []string{"a", "b"} {
		main, canary := made(nil), made(values{"canary": "true", "canary-by-header": "X"})
		main.Name, main.Rules[0].Host = host, host
		canary.Name, canary.Rules[0].Host, canary.Rules[0].Paths[0].Backend.Service = host+"-next", host, host+"-next"
		list = append(list, main, canary)
	}
	serve(t, &nginx.Options{Mode: nginx.Compat}, list...).answers(values{"http://a/ X=always": "a-next /", "http://b/ X=always": "b-next /"})
}
