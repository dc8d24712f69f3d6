package sitehttp_test

import (
	"cmp"
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// ask calls the Handler directly, for a connection from 192.0.2.1 to port 443.
func (p *proxy) ask(url string, headers ...string) *httptest.ResponseRecorder {
	ctx := context.WithValue(p.rig.Context(), http.LocalAddrContextKey, &net.TCPAddr{Port: 443})
	w, r := httptest.NewRecorder(), httptest.NewRequestWithContext(ctx, "GET", url, nil)
	for _, line := range headers {
		name, value, _ := strings.Cut(line, ": ")
		r.Header.Set(name, value)
	}
	p.ServeHTTP(w, r)
	return w
}

func TestForwarded(t *testing.T) {
	type rules = ingress.Forwarded
	const plain, secure = "http://site.test/api/x", "https://site.test:4321/api/x"
	peer := []netip.Prefix{netip.MustParsePrefix("192.0.2.0/24")}
	claims := []string{
		"X-Forwarded-For: 198.51.100.1, 203.0.113.5", "X-Forwarded-Host: outer.test, other.test", "X-Forwarded-Proto: https",
		"True-Client-Ip: 203.0.113.6", "Visitor: 203.0.113.7", "X-Original-Forwarded-For: forged", "Remote_User: boss",
	}
	bothPaths(t, func(rig *testRig) {
		addr, seen := rig.recorder(ok(""))
		p := rig.proxyTo(addr)
		for _, tt := range []struct {
			rules
			url, header string
			want        message
		}{
			{rules{}, plain, "", message{"X-Real-Ip": "192.0.2.1", "X-Request-Id": "", "X-Scheme": "", "Remote_user": "boss"}},
			{rules{DropUnderscores: true}, plain, "", message{"Remote_user": "", "Visitor": "203.0.113.7"}},
			{rules{TrustedProxies: peer}, plain, "X-Forwarded-For: 203.0.113.5, ,", message{"X-Real-Ip": "203.0.113.5", "X-Forwarded-For": "203.0.113.5, 192.0.2.1"}},
			{rules{TrustedProxies: peer}, plain, "X-Forwarded-For: [2001:db8::1]", message{"X-Real-Ip": "2001:db8::1", "Host": "site.test"}},
			{rules{TrustedProxies: peer, ClientOnly: true, Pass: []string{"*"}}, plain, "", message{"X-Forwarded-For": "203.0.113.5", "True-Client-Ip": "203.0.113.6"}},
			{rules{TrustedProxies: peer, Pass: []string{"*"}}, plain, "X-Forwarded-Port: 8443", message{"X-Forwarded-Port": "8443", "X-Forwarded-Host": "outer.test, other.test"}},
			{rules{Pass: []string{"*"}}, plain, "", message{"X-Forwarded-Proto": "http", "X-Forwarded-Host": "site.test", "True-Client-Ip": ""}},
			{rules{TrustedProxies: peer}, plain, "X-Forwarded-Prefix: /a", message{"X-Forwarded-Proto": "https", "X-Forwarded-Host": "site.test", "X-Forwarded-Prefix": "", "True-Client-Ip": ""}},
			{rules{TrustedProxies: peer, Pass: []string{}, UseHost: true}, plain, "", message{"X-Real-Ip": "203.0.113.5", "X-Forwarded-Proto": "http", "Host": "site.test"}},
			{rules{TrustedProxies: peer, Pass: []string{"x-forwarded-proto"}}, plain, "", message{"X-Forwarded-Proto": "https", "X-Forwarded-Host": "site.test", "True-Client-Ip": ""}},
			{rules{TrustedProxies: peer, AddressHeader: "visitor"}, plain, "", message{"X-Real-Ip": "203.0.113.7"}},
			{rules{AddressHeader: "visitor", UseHost: true}, plain, "", message{"X-Real-Ip": "192.0.2.1", "Visitor": "", "Host": "site.test"}},
			{rules{TrustedProxies: peer, UseHost: true}, plain, "", message{"Host": "outer.test", "X-Forwarded-Host": "outer.test"}},
			{rules{TrustedProxies: peer, UseHost: true}, plain, "X-Forwarded-Host: a/b", message{"Host": "site.test", "X-Forwarded-Host": "site.test"}},
			{rules{ProxyProtocol: true}, "http://site.test:81/api/x", "", message{"X-Forwarded-Proto": "https", "X-Forwarded-Port": "443"}},
			{rules{NginxHeaders: true, RequestID: true}, secure, "X-Request-Id: mine", message{
				"X-Request-Id": "mine", "X-Scheme": "https", "X-Forwarded-Scheme": "https", "X-Forwarded-Port": "443", "X-Forwarded-For": "192.0.2.1",
				"X-Original-Forwarded-For": "198.51.100.1, 203.0.113.5", "X-Original-Forwarded-Host": "outer.test, other.test",
			}},
		} {
			p.SetForwarded(tt.rules)
			p.ask(tt.url, append(claims, cmp.Or(tt.header, "A: 1"))...)
			rig.expect(receive(rig, seen), tt.want)
		}

		e := api(addr)
		p = rig.proxy(sitehttp.Options{Forwarded: rules{RequestID: true, TrustedProxies: peer, UseHost: true}}, e)
		p.ask(plain)
		id := receive(rig, p.records).RequestID
		assert.Regexp(rig, "^[0-9a-f]{32}$", id)
		assert.Equal(rig, id, receive(rig, seen)["X-Request-Id"])
		p.ask(plain)
		assert.NotEqual(rig, id, receive(rig, p.records).RequestID)

		receive(rig, seen)
		e.Rules = []rewrite.Rule{{Action: rewrite.SetHost("site.test")}}
		p.Swap(rig.site(e))
		p.ask(plain, "X-Forwarded-Host: outer.test")
		rig.expect(receive(rig, seen), message{"Host": "site.test"})

		for location, want := range map[string]string{"https://site.test:8443/a": "https://outer.test:8443/a", "https://site.test.example/": "https://site.test.example/"} {
			e.Redirect = &ingress.Redirect{Status: 308, Location: location}
			p.Swap(rig.site(e))
			assert.Equal(rig, want, p.ask(plain, "X-Forwarded-Host: outer.test:80").Header().Get("Location"))
		}
	})
}

func TestScriptNamesComeOnlyFromTrustedPeersAndRoutes(t *testing.T) {
	peer := []netip.Prefix{netip.MustParsePrefix("192.0.2.0/24")}
	own := []ingress.HeaderOp{{Name: "SCRIPT_NAME", Value: "/own"}, {Name: "X-Script-Name", Value: "/own"}}
	bothPaths(t, func(rig *testRig) {
		addr, seen := rig.recorder(ok(""))
		for _, tt := range []struct {
			rules                   ingress.Forwarded
			ops                     []ingress.HeaderOp
			scriptName, xScriptName string
		}{
			{ingress.Forwarded{}, nil, "", ""},
			{ingress.Forwarded{}, own, "/own", "/own"},
			{ingress.Forwarded{TrustedProxies: peer}, nil, "", ""},
			{ingress.Forwarded{TrustedProxies: peer, Pass: []string{"*"}}, nil, "/a", "/b"},
			{ingress.Forwarded{TrustedProxies: peer, Pass: []string{"*"}}, own, "/own", "/own"},
			{ingress.Forwarded{TrustedProxies: peer, Pass: []string{"SCRIPT_NAME"}}, nil, "/a", ""},
			{ingress.Forwarded{TrustedProxies: peer, Pass: []string{"X-Script-Name"}}, nil, "", "/b"},
		} {
			e := api(addr)
			e.RequestHeaders = tt.ops
			p := rig.proxy(sitehttp.Options{Forwarded: tt.rules}, e)
			p.ask("http://site.test/api/x", "SCRIPT_NAME: /a", "X-Script-Name: /b", "X_Script_Name: /c", "api_key: 1")
			rig.expect(receive(rig, seen), message{"Script_name": tt.scriptName, "X-Script-Name": tt.xScriptName, "X_script_name": "", "Api_key": "1"})
		}
		rig.proxyTo(addr).ask("http://site.test/api/x", "Script-Name: backup")
		rig.expect(receive(rig, seen), message{"Script-Name": "backup"})
	})
}

func TestSecureResponses(t *testing.T) {
	newRig(t).simulate("HSTS and cookies", func(rig *testRig) {
		e := api(rig.backend(replies(ok("", "Strict-Transport-Security: max-age=1"))).addr)
		e.HSTS, e.Affinity = "max-age=600", &ingress.Affinity{SecureOverTLS: true, Expires: time.Hour}
		p := rig.proxy(sitehttp.Options{}, e)
		for scheme, want := range map[string]string{"http": "max-age=1", "https": "max-age=600"} {
			res := p.ask(scheme + "://site.test/api").Result()
			assert.Equal(rig, []string{want}, res.Header.Values("Strict-Transport-Security"))
			assert.Equal(rig, scheme == "https", res.Cookies()[0].Secure)
			assert.Equal(rig, time.Hour, time.Until(res.Cookies()[0].Expires))
		}
	})
}

func TestSkipVerify(t *testing.T) {
	pod := httptest.NewTLSServer(http.RedirectHandler("https://site.test/v2/x", http.StatusFound))
	defer pod.Close()
	strict, lax := api(pod.Listener.Addr().String()), api(pod.Listener.Addr().String())
	strict.Backends[0].Scheme, strict.Pattern.Host = "https", "strict.test"
	lax.Backends[0].Scheme, lax.Backends[0].SkipVerify = "https", true
	p := newRig(t).proxy(sitehttp.Options{}, strict, lax)
	assert.Equal(t, "http://site.test/api/x", p.ask("http://site.test/api/y").Header().Get("Location"))
	assert.Equal(t, "https://site.test/api/x", p.ask("http://site.test/api/x").Header().Get("Location"), "http would be a loop")
	assert.Equal(t, 502, p.ask("http://strict.test/api/x").Code, "the unverified connection is not shared")
}

func TestVerbatim(t *testing.T) {
	type entry = ingress.Entry
	r := newRig(t)
	addr, seen := r.recorder(ok("", "Location: /v2/in", "Set-Cookie: a=1; Path=/v2; Domain=127.0.0.1"))
	strips := func(a rewrite.Action) func(*entry) {
		return func(e *entry) { e.SendPrefix, e.Rules[0].Action = true, a }
	}
	for _, tt := range []struct {
		edit                           func(*entry)
		prefix, location, path, domain string
	}{
		{func(e *entry) { e.Verbatim.Location = true }, "", "/v2/in", "/api", "site.test"},
		{func(e *entry) { e.Verbatim.CookiePath = true }, "", "/api/in", "/v2", "site.test"},
		{func(e *entry) { e.Verbatim.CookieDomain = true }, "", "/api/in", "/api", "127.0.0.1"},
		{func(e *entry) { e.Verbatim.Location, e.Back = true, []rewrite.Mapping{{From: "/v2/", To: "/own/"}} }, "", "/own/in", "/api", "site.test"},
		{func(e *entry) { e.RequestHeaders = []ingress.HeaderOp{{Name: "x-forwarded-prefix", Value: "/p"}} }, "/p", "/v2/in", "/v2", "127.0.0.1"},
		{strips(rewrite.ReplacePathPrefix("/api", "/v2")), "/api", "/v2/in", "/v2", "127.0.0.1"},
		{strips(rewrite.TrimPathPrefix("/api/x")), "/api/x", "/v2/in", "/v2", "127.0.0.1"},
		{strips(rewrite.RewritePath("^/[a-z]+(.*)$", "$1")), "/api", "/v2/in", "/v2", "127.0.0.1"},
		{strips(rewrite.TrimPathPrefix("/other")), "", "/v2/in", "/v2", "site.test"},
	} {
		e := api(addr)
		tt.edit(&e)
		got := r.proxy(sitehttp.Options{}, e).do(get("X-Forwarded-Prefix: /forged"))
		r.expect(got, message{"Location": tt.location, "Set-Cookie": "a=1; Path=" + tt.path + "; Domain=" + tt.domain})
		r.expect(receive(r, seen), message{"X-Forwarded-Prefix": tt.prefix})
	}
	trustsPrefix := ingress.Forwarded{TrustedProxies: []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}, Pass: []string{"X-Forwarded-Prefix"}}
	for _, opts := range []sitehttp.Options{{Verbatim: true}, {Forwarded: trustsPrefix}} {
		r.expect(r.proxy(opts, api(addr)).do(get("X-Forwarded-Prefix: /api")), message{"Location": "/v2/in"})
	}
}

func TestTemplatesOfIdentity(t *testing.T) {
	r := newRig(t)
	addr, seen := r.recorder(ok(""))
	e := api(addr)
	e.Policies = policy.List{{Spec: &policy.ClientCertificate{Headers: true}, Handled: true}}
	e.RequestTemplates = []ingress.HeaderTemplate{{Name: "Ids", Value: "$req_id $request_id"}, {Name: "Verified", Value: "$http_ssl_client_verify"}}
	p := r.proxy(sitehttp.Options{Forwarded: ingress.Forwarded{RequestID: true}}, e)
	p.do(get("Ssl-Client-Verify: SUCCESS"))
	id := receive(r, p.records).RequestID
	r.expect(receive(r, seen), message{"Ids": id + " " + id, "Verified": ""})
	p.do(get("X-Request-Id: mine"))
	assert.Regexp(t, "^mine [0-9a-f]{32}$", receive(r, seen)["Ids"])
}
