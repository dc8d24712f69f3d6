package nginxorg_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/ingresstest"
	"github.com/readdress/readdress/route/ingress/nginxorg"
)

type (
	values = map[string]string
	list   = []*ingress.Ingress
)

var modes = []ingress.Mode{ingress.Strict, ingress.Compat}

const role = "mergeable-ingress-type"

// made returns an Ingress for host h whose Service has its name. A path may be
// followed by a space and its type.
func made(name string, annotations values, paths ...string) *ingress.Ingress {
	in := &ingress.Ingress{Name: name, ClassName: "nginxorg", Annotations: values{}, Rules: []ingress.Rule{{Host: "h"}}}
	for key, text := range annotations {
		if !strings.Contains(key, "/") {
			key = "nginx.org/" + key
		}
		in.Annotations[key] = text
	}
	for _, path := range paths {
		path, kind, _ := strings.Cut(path, " ")
		in.Rules[0].Paths = append(in.Rules[0].Paths, ingress.Path{Path: path, Type: kind, Backend: &ingress.BackendRef{Service: name, Port: 80}})
	}
	return in
}

func withTLS(in *ingress.Ingress) *ingress.Ingress {
	in.TLS = []ingress.TLS{{Hosts: []string{"h"}, Secret: "certificate"}}
	return in
}

type site struct {
	*ingress.Entry
	compiled *ingress.Compiled
}

// A proxy answers requests from a translation.
type proxy struct {
	t        *testing.T
	table    *route.Table[site]
	problems []ingress.Problem
}

func serve(t *testing.T, opts *nginxorg.Options, in ...*ingress.Ingress) proxy {
	d, err := ingress.NewDispatcher(ingress.Registration{Rewriter: nginxorg.New(opts)})
	require.NoError(t, err)
	result := d.Dispatch(in, nil)
	table, problems := ingress.Build(result.Entries, nil, func(e *ingress.Entry, c *ingress.Compiled) (site, error) { return site{e, c}, nil })
	return proxy{t, table, append(result.Problems, problems...)}
}

// reports checks the codes of all warnings and errors. want lists them in order and without the
// prefix "nginxorg-", as in "value unsupported".
func (p proxy) reports(want string) {
	p.t.Helper()
	var codes []string
	for _, problem := range p.problems {
		if problem.Severity != ingress.Note {
			codes = append(codes, strings.TrimPrefix(string(problem.Code), "nginxorg-"))
		}
	}
	assert.Equal(p.t, want, strings.Join(codes, " "), p.problems)
}

type forwarded string

func (f forwarded) Method() string { return "GET" }
func (f forwarded) Header(name string) (string, bool) {
	return string(f), strings.EqualFold(name, "X-Forwarded-Proto")
}

// ask answers a URL, which may be followed by a space and an X-Forwarded-Proto, as in
// "https://h/a http". The answer is the Service and the target that it receives ("web /a?q"), or a
// status with its Location, if any ("404", "301 https://h/a").
func (p proxy) ask(request string) (string, *ingress.Entry) {
	url, proto, _ := strings.Cut(request, " ")
	u, err := rewrite.Parse(url)
	require.NoError(p.t, err)
	s, ok := p.table.Match(&u, forwarded(proto))
	if !ok {
		return "404", nil
	}
	status, location, err := s.compiled.Redirect.Answer(ingress.RedirectRequest{URL: u})
	require.NoError(p.t, err)
	if status != 0 {
		return fmt.Sprint(status, " ", location), s.Entry
	}
	if s.Backends[0].Invalid {
		return "500", s.Entry
	}
	_, err = s.compiled.Program.Apply(rewrite.AfterLocation, &u, nil)
	require.NoError(p.t, err)
	return s.Backends[0].Service.Name + " " + string(u.AppendTarget(nil)), s.Entry
}

func (p proxy) expect(request, want string) *ingress.Entry {
	p.t.Helper()
	got, e := p.ask(request)
	require.Equal(p.t, want, got, "%s %v", request, p.problems)
	return e
}

func TestConformance(t *testing.T) {
	for _, mode := range modes {
		ingresstest.Run(t, nginxorg.New(&nginxorg.Options{Mode: mode}), &ingresstest.Options{Class: "nginxorg", Annotations: values{"nginx.org/keepalive": "8"}})
	}
}

func TestOnePath(t *testing.T) {
	to := func(path string) values { return values{"rewrites": "serviceName=web rewrite=" + path} }
	for _, c := range []struct {
		annotations                          values
		path, request, strict, compat, codes string // compat is empty if it is the same
	}{
		{nil, "/tea Prefix", "/teapot", "404", "web /teapot", ""},
		{nil, "/tea/ Prefix", "/tea?a", "web /tea?a", "301 http://h/tea/?a", ""},
		{nil, "/tea/(.*)", "/tea/x", "404", "", "path"},
		{to("/"), "/tea/ Prefix", "/tea/a%2Fb?c", "web /a%2Fb?c", "", ""},
		{to("/"), "/tea Prefix", "/tea/x", "web /x", "", ""},
		{to("/cup/"), "/tea Prefix", "/tea", "web /cup/", "", ""},
		{to("/cup"), "/tea/ Prefix", "/tea/x", "web /cup/x", "web /cupx", "path"},
		{to("/cup"), "/tea Exact", "/tea", "web /cup", "", ""},
		{to("/$1"), "/", "/", "500", "", "value"},
		{to("/;serviceName=typo rewrite=/"), "/", "/", "500", "", "value"},
		{values{"rewrites": "serviceName=web rewrite=/", "path-regex": "case_sensitive"}, "/a", "/a", "500", "", "path"},
		{values{"rewrites": "serviceName=web rewrite=/b", "rewrite-target": "/c"}, "/a", "/a", "web /b", "", "ignored"},
		{values{"rewrite-target": "/v/$1x", "path-regex": "case_insensitive"}, "/a/(.*)", "/A/B", "web /v/Bx", "", ""},
		{values{"rewrite-target": "/v$2", "path-regex": "case_sensitive"}, "/a/(.*)", "/a/b", "web /v", "", "path"},
		{values{"rewrite-target": "/v"}, "/a", "/a/b?c", "web /v?c", "", "path"},
		{values{"rewrite-target": "/v"}, "/a Exact", "/a", "web /v", "", "path"},
		{values{"rewrite-target": "/$host"}, "/", "/", "500", "", "value"},
		{values{"path-regex": "true"}, "/", "/", "404", "", "value"},
		{values{"path-regex": "true", "location-snippets": "deny all;"}, "/", "/", "500", "", "value unsupported"},
		{values{"path-regex": "exact"}, "/a", "/a/b", "404", "", ""},
		{values{"path-regex": "case_sensitive"}, "/a(?!b)", "/a", "404", "", "path"},
		{values{"path-regex": "case_insensitive", "policies": "p"}, "/a/(?!b)", "/A/c", "500", "", "unsupported path"},
		{values{"app-root": "/a"}, "/a", "/?q", "302 http://h/a", "", ""},
		{values{"app-root": "/a"}, "/ Exact", "/", "302 http://h/a", "", ""},
		{values{"path-regex": "case_insensitive"}, "/a|/b", "/x/B", "web /x/B", "", ""},
		{values{"app-root": "//other"}, "/", "/", "web /", "", "value"},
		{values{"redirect-to-https": "true"}, "/", "/", "web /", "", ""},
		{values{"redirect-to-https": "True", "http-redirect-code": "308"}, "/a", "/b http", "308 https://h/b", "", ""},
		{values{"redirect-to-https": "true", "http-redirect-code": "303"}, "/", "/ http", "301 https://h/", "", "value"},
		{values{"basic-auth-secret": "users"}, "/", "/", "500", "", "unsupported"},
		{values{"nginx.com/jwt-key": "key"}, "/", "/", "500", "", "unsupported"},
		{values{"nginx.com/policies": "waf"}, "/", "/", "500", "", "unsupported"},
		{values{"appprotect.f5.com/app-protect-enable": "True"}, "/", "/", "500", "", "unsupported"},
		{values{"appprotect.f5.com/app-protect-enable": "False", "basic-auth-realm": "r"}, "/", "/", "web /", "", ""},
		{values{"limit-req-rate": "1r/s"}, "/", "/", "web /", "", "unsupported"},
		{values{"rewrite": "/", "nginx.com/rewrites": "/", "http2": "true"}, "/", "/", "web /", "", "unknown unknown unknown"},
		{values{"location-snippets": "gzip on; proxy_set_header Host $host;"}, "/", "/", "web /", "", ""},
		{values{"location-snippets": "add_header A $uri; add_header 'A B' c;"}, "/", "/", "web /", "", "unsupported value"},
		{values{"location-snippets": "add_header A b\ndeny all;"}, "/", "/", "500", "", "unsupported"},
		{values{"location-snippets": strings.Repeat("add_header A b;", 101)}, "/", "/", "web /", "", "value"},
		{values{"location-snippets": "gzip on"}, "/", "/", "500", "", "value"},
		{values{"server-snippets": "deny all;"}, "/", "/", "500", "", "unsupported"},
		{values{"server-snippets": "proxy_set_header A b;"}, "/", "/", "web /", "", "ignored"},
		{values{"proxy-set-headers": "Host: other"}, "/", "/", "500", "", "unsupported"},
		{values{"add-header": "Link: http://x", "proxy-redirect-from": "/a", "client-max-body-size": "1MB"}, "/", "/", "web /", "", "value value value"},
		{values{"proxy-redirect-from": "/a", "proxy-redirect-to": "/$host"}, "/", "/", "web /", "", "unsupported"},
		{values{"sticky-cookie-services": "serviceName=web id expires=soon", "proxy-read-timeout": "long"}, "/", "/", "web /", "", "value value"},
	} {
		for i, want := range []string{c.strict, cmp.Or(c.compat, c.strict)} {
			t.Run(fmt.Sprintf("%v %.40v %s", modes[i], c.annotations, c.path), func(t *testing.T) {
				p := serve(t, &nginxorg.Options{Mode: modes[i]}, made("web", c.annotations, c.path))
				p.expect("http://h"+c.request, want)
				p.reports(c.codes)
			})
		}
	}
}

func TestTLS(t *testing.T) {
	p := serve(t, nil, withTLS(made("web", values{"app-root": "/a", "hsts": "true", "redirect-to-https": "true"}, "/a")))
	p.reports("")
	for _, path := range []string{"/", "/a", "/.well-known/acme-challenge/x"} {
		p.expect("http://h"+path, "301 https://h"+path)
	}
	p.expect("https://h/", "302 https://h/a")
	p.expect("https://h/b", "404")
	p.expect("https://h/a http", "301 https://h/a")
	e := p.expect("https://h/a", "web /a")
	assert.Contains(t, e.ResponseHeaders, ingress.HeaderOp{Name: "Strict-Transport-Security", Value: "max-age=2592000; preload"})
	assert.Equal(t, []ingress.HeaderOp{{Name: "X-Forwarded-Proto", Value: "https"}}, e.RequestHeaders)

	serve(t, nil, withTLS(made("web", values{"ingress.kubernetes.io/ssl-redirect": "false"}, "/"))).expect("http://h/", "web /")
	serve(t, nil, withTLS(made("web", values{"listen-ports-ssl": "8443,443"}, "/"))).expect("http://h/", "301 https://h:8443/")

	wild := made("web", nil, "/")
	wild.Rules[0].Host, wild.TLS = "a.h", []ingress.TLS{{Hosts: []string{"*.h"}}}
	serve(t, nil, wild).expect("http://a.h/", "301 https://a.h/")
	serve(t, &nginxorg.Options{Mode: ingress.Compat}, wild).expect("http://a.h/", "web /")
}

func TestHostWithoutPathsStillRedirects(t *testing.T) {
	for want, in := range map[string]*ingress.Ingress{
		"301 https://h/": withTLS(made("web", nil)),
		"307 https://h/": made("web", values{"redirect-to-https": "true", "http-redirect-code": "307"}),
		"302 http://h/a": made("web", values{"app-root": "/a"}),
	} {
		p := serve(t, nil, in)
		p.expect("http://h/ http", want)
		p.reports("")
	}
	serve(t, nil, made("web", nil)).reports("no-rule")
}

func TestDefaultBackendGetsUnmatchedPathsExceptOnAMinion(t *testing.T) {
	in := made("a", values{"rewrites": "serviceName=rest rewrite=/r/"}, "/a")
	in.Default = &ingress.BackendRef{Service: "rest", Port: 80}
	serve(t, nil, in).expect("http://h/x", "rest /r/x")
	serve(t, nil, in, withTLS(made("b", nil, "/"))).expect("http://h/x", "301 https://h/x")
	in.Annotations = values{"nginx.org/" + role: "minion"}
	p := serve(t, nil, in, made("m", values{role: "master"}))
	p.expect("http://h/x", "404")
	p.reports("ignored")
}

func TestMinionsFollowTheirMaster(t *testing.T) {
	master, minion := made("z", values{role: "master"}), made("b", values{role: "minion"}, "/b")
	guarded := made("z", values{role: "master", "location-snippets": "deny all;"})
	for name, c := range map[string]struct {
		list
		want, codes string
	}{
		"a minion with a master is served":                {list{master, minion}, "b /b", ""},
		"a minion without a master is not served":         {list{minion}, "404", "host"},
		"a master with paths is rejected with its minion": {list{made("z", values{role: "master"}, "/"), minion}, "404", "host host"},
		"a minion with TLS is rejected":                   {list{master, withTLS(made("b", values{role: "minion"}, "/b"))}, "404", "host"},
		"a misspelled role is not served":                 {list{master, made("b", values{role: "Minion"}, "/b")}, "404", "value"},
		"the older of two minions gets a path":            {list{master, minion, made("c", values{role: "minion"}, "/b Exact")}, "b /b", "host"},
		"a minion cannot turn off its master's https":     {list{withTLS(made("z", values{role: "master"})), made("b", values{role: "minion", "ssl-redirect": "false"}, "/b")}, "301 https://h/b", "ignored"},
		"a master's guard closes its minions":             {list{made("z", values{role: "master", "policies": "p"}), minion}, "500", "unsupported unsupported"},
		"a minion's guard leaves other minions open":      {list{master, minion, made("a", values{role: "minion", "policies": "p"}, "/")}, "b /b", "unsupported"},
		"a master's deny all closes its minions":          {list{guarded, minion}, "500", "unsupported unsupported"},
		"a minion's snippet replaces its master's":        {list{guarded, made("b", values{role: "minion", "location-snippets": "gzip on;"}, "/b")}, "b /b", "unsupported"},
	} {
		t.Run(name, func(t *testing.T) {
			for _, mode := range modes {
				p := serve(t, &nginxorg.Options{Mode: mode}, c.list...)
				p.expect("http://h/b", c.want)
				p.reports(c.codes)
			}
		})
	}
}

func TestOrdinaryIngressesShareAHostOnlyInStrict(t *testing.T) {
	both := list{made("a", nil, "/"), made("b", values{"hsts": "true", "hsts-behind-proxy": "true"}, "/b", "/")}
	p := serve(t, nil, both...)
	p.expect("http://h/b", "b /b")
	p.expect("http://h/ https", "a /")
	p.reports("shadowed")
	p = serve(t, &nginxorg.Options{Mode: ingress.Compat}, both...)
	p.expect("http://h/b", "a /b")
	p.reports("host")
}

func TestForwarding(t *testing.T) {
	config := &ingress.ConfigMap{Name: "nginx-config", Data: values{
		"http2": "true", "client-max-body-size": "2k", "proxy-connect-timeout": "5", "proxy-read-timeout": "1s", "add-header": "G: 1",
	}}
	p := serve(t, &nginxorg.Options{ConfigMap: config},
		made("m", values{role: "master", "proxy-read-timeout": "1m30s", "proxy-set-headers": "A: 1, B: 1, C: 1", "proxy-hide-headers": "X"}),
		made("a", values{
			role: "minion", "ssl-services": "a", "grpc-services": "a", "proxy-send-timeout": "1d", "proxy-set-headers": "b: 2, C",
			"proxy-next-upstream": "timeout http_503", "proxy-next-upstream-tries": "2", "proxy-next-upstream-timeout": "3s",
			"sticky-cookie-services": "serviceName=a id expires=1h path=/a domain=h httponly secure samesite=lax",
			"proxy-redirect-from":    "http://a/", "proxy-redirect-to": "/a/",
		}, "/a"),
		made("b", values{role: "minion", "websocket-services": "b", "client-max-body-size": "0"}, "/b"))
	p.reports("")
	a, b := p.expect("http://h/a", "a /a"), p.expect("http://h/b", "b /b")
	assert.Equal(t, ingress.Timeouts{Connect: 5 * time.Second, Read: 90 * time.Second, Write: 24 * time.Hour}, a.Timeouts)
	assert.Equal(t, &ingress.Retry{Attempts: 2, OnTimeout: true, OnStatus: []int{503}, Within: 3 * time.Second}, a.Retry)
	assert.Equal(t, &ingress.Affinity{Cookie: "id", MaxAge: time.Hour, Path: "/a", Domain: "h", HTTPOnly: true, Secure: true, SameSite: "Lax"}, a.Affinity)
	assert.Equal(t, []ingress.HeaderOp{{Name: "A", Value: "1"}, {Name: "b", Value: "2"}}, a.RequestHeaders)
	assert.Equal(t, []ingress.HeaderOp{{Op: ingress.RemoveHeader, Name: "X"}, {Op: ingress.AddHeader, Name: "G", Value: "1"}}, a.ResponseHeaders)
	assert.Equal(t, []rewrite.Mapping{{Kind: rewrite.MapLocation, From: "http://a/", To: "/a/"}}, a.Back)
	assert.Equal(t, []any{"https", ingress.GRPC, int64(2048)}, []any{a.Backends[0].Scheme, a.Backends[0].Protocol, a.MaxBodySize})
	assert.Equal(t, []any{"http", ingress.HTTP1, int64(-1)}, []any{b.Backends[0].Scheme, b.Backends[0].Protocol, b.MaxBodySize})
	assert.Equal(t, []ingress.HeaderOp{{Name: "A", Value: "1"}, {Name: "B", Value: "1"}, {Name: "C", Value: "1"}}, b.RequestHeaders)
	assert.Nil(t, b.Retry)
}

func TestConfigMap(t *testing.T) {
	with := func(data values, handled ...string) *nginxorg.Options {
		return &nginxorg.Options{ConfigMap: &ingress.ConfigMap{Name: "nginx-config", Data: data}, Handled: handled}
	}
	site := list{withTLS(made("m", values{role: "master"})), made("a", values{role: "minion"}, "/")}
	serve(t, with(values{"ssl-redirect": "false"}), site...).expect("http://h/", "a /")
	serve(t, with(values{"http-redirect-code": "308"}), site...).expect("http://h/", "308 https://h/")
	serve(t, with(nil), made("a", values{"grpc-services": "a"}, "/")).reports("ignored")
	for _, key := range []string{"http-snippets", "server-snippets", "location-snippets", "ingress-template"} {
		p := serve(t, with(values{key: "deny all;"}), site...)
		p.expect("https://h/", "500")
		assert.Equal(t, "ConfigMap", p.problems[0].Source.Kind)
		serve(t, with(values{key: "deny all;"}, key), site...).expect("https://h/", "a /")
	}
}

func minions(n int) list {
	all := list{withTLS(made("master", values{role: "master"}))}
	for i := range n {
		name := fmt.Sprint("m", i)
		all = append(all, made(name, values{role: "minion", "rewrites": "serviceName=" + name + " rewrite=/"}, "/"+name+"/ Prefix"))
	}
	return all
}

func TestWorkIsLinearInMinions(t *testing.T) {
	cost.NewCounter(t).Linear("minions", 200, func(n int) func() {
		all := minions(n)
		return func() { nginxorg.New(nil).Rewrite(all, nil) }
	})
}

func BenchmarkRewrite(b *testing.B) {
	all := minions(1000)
	b.ReportAllocs()
	for b.Loop() {
		nginxorg.New(nil).Rewrite(all, nil)
	}
}

// No annotation of a minion lifts its master's guard.
func FuzzMinion(f *testing.F) {
	f.Add("rewrites", "serviceName=a rewrite=/", "/a/")
	f.Add("path-regex", "case_insensitive", "/(a|b")
	f.Add("location-snippets", "add_header A b;", "/")
	f.Add("sticky-cookie-services", "serviceName=a id samesite=", "/")
	f.Fuzz(func(t *testing.T, name, text, path string) {
		minion := made("a", values{name: text}, path)
		minion.Annotations["nginx.org/"+role] = "minion"
		serve(t, nil, made("a", values{name: text}, path))
		for _, e := range nginxorg.New(nil).Rewrite(list{made("m", values{role: "master", "policies": "p"}), minion}, nil).Entries {
			assert.True(t, e.Redirect != nil || e.Backends[0].Invalid)
		}
	})
}
