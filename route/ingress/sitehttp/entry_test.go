package sitehttp_test

// This file tests that the handler does all that an entry says.

import (
	"cmp"
	"net/http"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/nginx"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// TestEveryFieldIsTested fails when a type gains a field that the handler might
// ignore. Make the handler apply it, test that, and list the field here.
func TestEveryFieldIsTested(t *testing.T) {
	tested := []struct {
		by     func(*testing.T)
		of     any
		fields string
	}{
		{TestEntries, ingress.Entry{}, "Pattern When Redirect Rules RequestHeaders ResponseHeaders Back CORS"},
		{TestEntries, ingress.Backend{}, "Upstream Rules RequestHeaders ResponseHeaders"},
		{TestEntries, ingress.HeaderOp{}, "Op Name Value"},
		{TestPolicies, ingress.Entry{}, "Policies Closed"},
		{TestVerbatim, ingress.Entry{}, "Verbatim SendPrefix"},
		{TestSecureResponses, ingress.Entry{}, "HSTS"},
		{TestSecureResponses, ingress.Affinity{}, "Expires SecureOverTLS"},
		{TestErrorPages, ingress.Entry{}, "ErrorPages"},
		{TestMirrors, ingress.Entry{}, "Mirrors"},
		{TestFallback, ingress.Backend{}, "Fallback InvalidStatus"},
		{TestBalance, ingress.Backend{}, "Balance"},
		{TestAddresses, ingress.Backend{}, "Addresses"},
		{TestBalance, sitehttp.Options{}, "Balance"},
		{TestVerbatim, sitehttp.Options{}, "Verbatim"},
		{TestSkipVerify, ingress.Backend{}, "SkipVerify"},
		{TestForwarded, sitehttp.Options{}, "Forwarded"},
		{TestSplits, ingress.Entry{}, "Backends"},
		{TestSplits, ingress.Backend{}, "Weight Invalid"},
		{TestMaxBodySize, ingress.Entry{}, "MaxBodySize"},
		{TestMaxBodySize, sitehttp.Options{}, "MaxBodySize"},
		{TestAffinity, ingress.Entry{}, "Affinity"},
		{TestAffinity, ingress.Affinity{}, "Cookie Path Domain MaxAge Secure HTTPOnly SameSite"},
		{TestTimeouts, ingress.Entry{}, "Timeouts"},
		{TestTimeouts, ingress.Timeouts{}, "Request Attempt Connect Read Write"},
		{TestTimeouts, sitehttp.Options{}, "Timeouts"},
		{TestRetries, ingress.Entry{}, "Retry"},
		{TestRetries, ingress.Retry{}, "Attempts OnReset OnTimeout OnStatus NonIdempotent Backoff Within"},
		{TestRetries, sitehttp.Options{}, "Retry"},
		{TestTLSBackends, ingress.Backend{}, "Scheme CASecret SNI Protocol"},
		{TestTLSBackends, sitehttp.Options{}, "TLSConfig"},
		{TestEndpoints, ingress.Backend{}, "Service"},
		{TestEndpoints, sitehttp.Options{}, "Endpoints"},
		{TestStalledBodies, sitehttp.Options{}, "ClientTimeout"},
		{TestMaxRequests, sitehttp.Options{}, "MaxRequests"},
		{TestListener, sitehttp.Options{}, "MaxConns"},
		{TestBuffering, ingress.Entry{}, "BufferRequest"},
		{TestBufferLimits, sitehttp.Options{}, "Buffers"},
		{TestBufferLimits, sitehttp.Buffers{}, "Memory Disk Dir"},
		{TestDownTime, sitehttp.Options{}, "DownTime"},
		{TestAddressChanges, sitehttp.Options{}, "DialContext MaxConnAge"},
		{TestForwardingHeaders, sitehttp.Options{}, "TrustedProxies"},
		{TestPort, sitehttp.Options{}, "Port"},
		{TestTransport, sitehttp.Options{}, "Transport"},
		{TestMiddleware, sitehttp.Options{}, "Middleware"},
		{TestErrorPage, sitehttp.Options{}, "ErrorPage"},
		{TestDone, sitehttp.Options{}, "Done"},
		{TestDone, ingress.Entry{}, "Source"},
		{TestVerification, ingress.Backend{}, "Verify"},
		{TestFixedResponse, ingress.Entry{}, "Response"},
		{TestHeaderTemplates, ingress.Entry{}, "RequestTemplates ResponseTemplates"},
		// Exempt: this deprecated field holds configuration text for another proxy.
		{nil, ingress.Entry{}, "ExtraDirectives"},
		// Exempt: middleware compresses, and Defaults and Role have no effect on a request.
		{nil, ingress.Entry{}, "Compression Defaults Role"},
		{nil, ingress.Backend{}, "Defaults"},
		// Exempt: ingress.Build uses this field, and package guard tests it.
		{nil, ingress.Backend{}, "AwaitsEnforcers"},
	}
	listed := map[reflect.Type][]string{}
	for _, row := range tested {
		typ := reflect.TypeOf(row.of)
		listed[typ] = append(listed[typ], strings.Fields(row.fields)...)
	}
	for typ, want := range listed {
		var fields []string
		for field := range typ.Fields() {
			fields = append(fields, field.Name)
		}
		assert.ElementsMatch(t, want, fields, "each field of %v needs a test of its effect", typ)
	}
}

func TestEntries(t *testing.T) {
	type entry = ingress.Entry
	const headers = "A: 0\r\nB: 0\r\nC: 0"
	entryOps := []ingress.HeaderOp{{Name: "a", Value: "1"}, {Op: ingress.AddHeader, Name: "b", Value: "1"}, {Op: ingress.RemoveHeader, Name: "c"}}
	backendOps := []ingress.HeaderOp{{Op: ingress.AddHeader, Name: "A", Value: "2"}}
	changed := message{"A": "1 | 2", "B": "0 | 1", "C": ""}
	onlyPOST := func(e *entry) { e.When.Methods = []string{"POST"} }
	cors := func(e *entry) {
		e.CORS = &ingress.CORS{AllowOrigins: []string{"https://*.app.test"}, AllowMethods: "PUT", PreflightStatus: 204}
	}
	tests := []struct {
		name              string
		edit              func(e *entry)
		request, response string  // by default a GET and a 200
		upstream, client  message // upstream is nil if nothing is forwarded
	}{
		{name: "other host", edit: func(e *entry) { e.Pattern.Host = "other.test" }, client: message{"status": "404"}},
		{name: "condition holds", edit: onlyPOST, request: post(), upstream: message{"method": "POST"}},
		{name: "condition fails", edit: onlyPOST, client: message{"status": "404"}},
		{name: "no backends", edit: func(e *entry) { e.Backends = nil }, client: message{"status": "500"}},
		{
			name: "redirect",
			edit: func(e *entry) {
				e.When.Scheme = "http"
				e.Redirect = &ingress.Redirect{Status: 308, Rules: []rewrite.Rule{{Action: rewrite.SetScheme("https")}}}
			},
			client: message{"status": "308", "Location": "https://site.test/api/x"},
		},
		{
			name: "rules of entry and backend",
			edit: func(e *entry) {
				e.Rules = append(e.Rules, rewrite.Rule{Action: rewrite.SetHost("inner.test")}, rewrite.Rule{Action: rewrite.AddQuery("a", "1")})
				e.Backends[0].Rules = []rewrite.Rule{{Hook: rewrite.Forward, Action: rewrite.AddPathPrefix("/blue")}}
			},
			response: ok("", "Location: http://inner.test/blue/v2/y"),
			upstream: message{"target": "/blue/v2/x?a=1", "Host": "inner.test", "X-Forwarded-Host": "site.test"},
			client:   message{"Location": "http://site.test/api/y"},
		},
		{
			name:     "path that begins with two slashes",
			edit:     func(e *entry) { e.Pattern.Path, e.Rules = "/", nil },
			request:  request("GET //a/b%2F"),
			upstream: message{"target": "//a/b%2F", "Host": "site.test"},
		},
		{
			name:     "request headers",
			edit:     func(e *entry) { e.RequestHeaders, e.Backends[0].RequestHeaders = entryOps, backendOps },
			request:  get(headers),
			upstream: changed,
		},
		{
			name:     "request headers named in Connection",
			edit:     func(e *entry) { e.RequestHeaders = entryOps },
			request:  get("Connection: A"),
			upstream: message{"A": "1"},
		},
		{
			name: "request headers override forwarding headers",
			edit: func(e *entry) {
				e.RequestHeaders = []ingress.HeaderOp{{Name: "X-Forwarded-Proto", Value: "https"}, {Op: ingress.RemoveHeader, Name: "X-Real-IP"}}
			},
			upstream: message{"X-Forwarded-Proto": "https", "X-Real-Ip": ""},
		},
		{
			name:     "response headers",
			edit:     func(e *entry) { e.ResponseHeaders, e.Backends[0].ResponseHeaders = entryOps, backendOps },
			response: ok("", headers), upstream: message{}, client: changed,
		},
		{
			name: "response headers that net/http would restore",
			edit: func(e *entry) {
				e.ResponseHeaders = []ingress.HeaderOp{{Op: ingress.RemoveHeader, Name: "Content-Type"}, {Op: ingress.RemoveHeader, Name: "Date"}}
			},
			response: ok("<html>", "Content-Type: text/plain"), upstream: message{}, client: message{"Content-Type": "", "Date": ""},
		},
		{
			name:     "response headers are not mapped back",
			edit:     func(e *entry) { e.ResponseHeaders = []ingress.HeaderOp{{Name: "Location", Value: "/v2/y"}} },
			upstream: message{}, client: message{"Location": "/v2/y"},
		},
		{
			name:     "reverse mappings",
			edit:     func(e *entry) { e.Back = []rewrite.Mapping{{Kind: rewrite.MapLocation, From: "/v2", To: "/new"}} },
			response: ok("", "Location: /v2/y"), upstream: message{}, client: message{"Location": "/new/y"},
		},
		{
			name: "CORS preflight", edit: cors,
			request: request("OPTIONS /api/x", "Origin: https://a.app.test", "Access-Control-Request-Method: PUT"),
			client:  message{"status": "204", "Access-Control-Allow-Origin": "https://a.app.test", "Access-Control-Allow-Methods": "PUT"},
		},
		{
			name: "CORS allowed", edit: cors, request: get("Origin: https://a.app.test"),
			upstream: message{}, client: message{"Access-Control-Allow-Origin": "https://a.app.test", "Vary": "Origin"},
		},
		{
			name: "CORS beside the backend's Vary", edit: cors, response: ok("", "Vary: Cookie", "Vary: origin"),
			upstream: message{}, client: message{"Vary": "Cookie, origin"},
		},
		{
			name: "CORS beside Vary: *", edit: cors, response: ok("", "Vary: *"),
			upstream: message{}, client: message{"Vary": "*"},
		},
		{
			name: "Vary: * among other names", edit: func(*entry) {}, response: ok("", "Vary: Cookie, *"),
			upstream: message{}, client: message{"Vary": "*"},
		},
		{
			name: "CORS denied", edit: cors, request: get("Origin: https://other.test"),
			upstream: message{}, client: message{"Access-Control-Allow-Origin": ""},
		},
	}
	bothPaths(t, func(rig *testRig) {
		for _, tt := range tests {
			rig.run(tt.name, func(rig *testRig) {
				addr, seen := rig.recorder(cmp.Or(tt.response, ok("")))
				e := api(addr)
				tt.edit(&e)
				p := rig.proxy(sitehttp.Options{}, e)
				for range 2 { // nothing may carry over from one request to the next
					rig.expect(p.do(cmp.Or(tt.request, get())), tt.client)
					if tt.upstream != nil {
						rig.expect(receive(rig, seen), tt.upstream)
					}
					assert.Empty(rig, seen)
				}
			})
		}
	})
}

func TestSplits(t *testing.T) {
	bothPaths(t, func(rig *testRig) {
		e := api(rig.named("a"), rig.named("b"), rig.named("unused"), rig.named("invalid"))
		e.Backends[0].Weight, e.Backends[2].Weight, e.Backends[3].Invalid = 3, 0, true
		e.Retry = &ingress.Retry{OnStatus: []int{500}}
		assert.Equal(rig, map[string]int{"a": 12, "b": 4, "500": 4}, rig.proxy(sitehttp.Options{}, e).tally(20, get()))

		// The share of a backend that is down goes only to valid ones with a weight.
		e = api(rig.down(), rig.named("b"), rig.named("unused"), rig.named("invalid"))
		e.Backends[0].Weight, e.Backends[2].Weight, e.Backends[3].Invalid = 3, 0, true
		assert.Equal(rig, map[string]int{"b": 16, "500": 4}, rig.proxy(sitehttp.Options{}, e).tally(20, get()))
	})
}

func TestMaxBodySize(t *testing.T) {
	tests := []struct {
		name            string
		option, entry   int64
		request, status string
	}{
		{"at the limit", 0, 3, upload("POST", "abc"), "200"},
		{"above the limit", 0, 3, upload("POST", "abcd"), "413"},
		{"chunks at the limit", 0, 3, post(chunked) + chunk("abc") + lastChunk, "200"},
		{"chunks above the limit", 0, 3, post(chunked) + chunk("abc") + chunk("d") + lastChunk, "413"},
		{"announced with 100-continue", 0, 3, post(length(4), "Expect: 100-continue"), "413"},
		{"default", 3, 0, upload("POST", "abcd"), "413"},
		{"default raised", 3, 4, upload("POST", "abcd"), "200"},
		{"default lifted", 3, -1, upload("POST", "abcd"), "200"},
	}
	bothPaths(t, func(rig *testRig) {
		for _, tt := range tests {
			rig.run(tt.name, func(rig *testRig) {
				addr, seen := rig.recorder(ok(""))
				e := api(addr)
				e.MaxBodySize = tt.entry
				rig.expect(rig.proxy(sitehttp.Options{MaxBodySize: tt.option}, e).do(tt.request), message{"status": tt.status, "interim": ""})
				assert.Equal(rig, tt.status == "200", len(seen) == 1)
			})
		}
	})
}

func TestAffinity(t *testing.T) {
	sticky := func(a ingress.Affinity, upstreams ...string) ingress.Entry {
		e := api(upstreams...)
		e.Affinity = &a
		return e
	}
	// visit returns who served a request, and the Cookie header for the next one.
	visit := func(p *proxy, headers ...string) (name, cookie string) {
		got := p.do(get(headers...))
		pair, _, _ := strings.Cut(got["Set-Cookie"], ";")
		return got["body"], "Cookie: other=1; " + pair
	}
	bothPaths(t, func(rig *testRig) {
		addrs := map[string]string{"a": rig.named("a"), "b": rig.named("b"), "c": rig.named("c")}
		all := endpoints(addrs["a"], addrs["b"], addrs["c"])

		rig.run("attributes", func(rig *testRig) {
			a := ingress.Affinity{Cookie: "id", Path: "/v2", Domain: "site.test", MaxAge: time.Hour, Secure: true, HTTPOnly: true, SameSite: "Lax"}
			got, err := http.ParseSetCookie(rig.proxy(sitehttp.Options{}, sticky(a, addrs["a"])).do(get())["Set-Cookie"])
			require.NoError(rig, err)
			assert.NotContains(rig, got.Value, "127.0.0.1")
			got.Value = "x"
			assert.Equal(rig, "id=x; Path=/v2; Domain=site.test; Max-Age=3600; HttpOnly; Secure; SameSite=Lax", got.String())
		})
		rig.run("among endpoints, on every replica", func(rig *testRig) {
			e := sticky(ingress.Affinity{}, addrs["a"])
			p := rig.proxy(sitehttp.Options{Endpoints: all}, e)
			replica := rig.proxy(sitehttp.Options{Endpoints: endpoints(addrs["c"], addrs["a"], addrs["b"])}, e)
			used := map[string]bool{}
			for i := 0; i < 100 && len(used) < 3; i++ {
				name, cookie := visit(p)
				used[name] = true
				assert.Equal(rig, map[string]int{name: 3}, p.tally(3, get(cookie)))
				assert.Equal(rig, map[string]int{name: 3}, replica.tally(3, get(cookie)))
			}
			assert.Len(rig, used, 3, "new clients are spread over the endpoints")
		})
		rig.run("among backends", func(rig *testRig) {
			p := rig.proxy(sitehttp.Options{}, sticky(ingress.Affinity{}, addrs["a"], addrs["b"]))
			name, cookie := visit(p)
			assert.Equal(rig, map[string]int{name: 6}, p.tally(6, get(cookie)))
		})
		rig.run("endpoints come and go", func(rig *testRig) {
			var current atomic.Value
			current.Store([]string{addrs["a"]})
			p := rig.proxy(sitehttp.Options{Endpoints: func(*ingress.Backend) []string { return current.Load().([]string) }}, sticky(ingress.Affinity{}, addrs["a"]))
			_, cookie := visit(p)
			current.Store([]string{addrs["b"], addrs["c"], addrs["a"]})
			assert.Equal(rig, map[string]int{"a": 4}, p.tally(4, get(cookie)))

			current.Store([]string{addrs["b"], addrs["c"]})
			name, cookie := visit(p, cookie)
			assert.Equal(rig, map[string]int{name: 4}, p.tally(4, get(cookie)))
		})
		rig.run("a cookie cannot name an address", func(rig *testRig) {
			p := rig.proxy(sitehttp.Options{}, sticky(ingress.Affinity{Cookie: "id"}, addrs["a"]))
			rig.expect(p.do(get("Cookie: id="+addrs["b"])), message{"body": "a"})
		})
	})
}

// annotated returns the entries of an ingress-nginx Ingress for site.test/api.
func (rig *testRig) annotated(name, value string) []ingress.Entry {
	path := ingress.Path{Path: "/api", Type: "Prefix", Backend: &ingress.BackendRef{Service: "api", Port: 80}}
	entries := nginx.New(nil).Rewrite([]*ingress.Ingress{{
		Name:        "api",
		Annotations: map[string]string{"nginx.ingress.kubernetes.io/" + name: value},
		Rules:       []ingress.Rule{{Host: "site.test", Paths: []ingress.Path{path}}},
	}}, nil).Entries
	require.NotEmpty(rig, entries)
	return entries
}

func TestAnnotations(t *testing.T) {
	t.Parallel()
	bothPaths(t, func(rig *testRig) {
		opts := sitehttp.Options{Endpoints: endpoints(rig.backend(staysSilent).addr)}
		rig.expect(rig.proxy(opts, rig.annotated("proxy-body-size", "1k")...).do(upload("POST", kilobytes(2))), message{"status": "413"})
		rig.expect(rig.proxy(opts, rig.annotated("proxy-read-timeout", "1")...).do(post()), message{"status": "504"})
	})
}
