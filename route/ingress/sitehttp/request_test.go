package sitehttp_test

// This file tests what a backend gets for each form of request.

import (
	"crypto/tls"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route/ingress/sitehttp"
)

func kilobytes(n int) string { return strings.Repeat("a", n<<10) }

func TestForwardedRequests(t *testing.T) {
	abc := chunk("abc") + lastChunk
	tests := []struct {
		name, request string
		want          message
	}{
		{"GET", get(), message{"method": "GET", "target": "/v2/x", "proto": "HTTP/1.1", "Host": "site.test"}},
		{"nothing added", get(), message{"Accept-Encoding": "", "User-Agent": "", "Content-Length": "", "Transfer-Encoding": ""}},
		{"GET with a body", upload("GET", "abc"), message{"body": "abc", "Content-Length": "3", "Content-Type": ""}},
		{"GET with chunks", get(chunked) + abc, message{"body": "abc"}},
		{"DELETE with a body", upload("DELETE", "abc"), message{"method": "DELETE", "body": "abc"}},
		{"PATCH", upload("PATCH", "abc"), message{"method": "PATCH", "body": "abc"}},
		{"TRACE", request("TRACE /api/x"), message{"method": "TRACE"}},
		{"custom method", request("PURGE /api/x"), message{"method": "PURGE", "Transfer-Encoding": ""}},
		{"POST without a body", post(), message{"Content-Length": "0", "Transfer-Encoding": ""}},
		{"POST with an empty body", upload("POST", ""), message{"Content-Length": "0"}},
		{"unannounced trailer", post(chunked) + chunk("abc") + head("0", "X-Sum: 6"), message{"body": "abc", "trailer X-Sum": ""}},
		{"trailer", post(chunked, "Trailer: X-Sum") + chunk("abc") + head("0", "X-Sum: 6"), message{"body": "abc", "trailer X-Sum": "6"}},

		{"escapes", request("GET /api/a%2Fb%20c;d//e+f"), message{"target": "/v2/a%2Fb%20c;d//e+f"}},
		{"raw UTF-8", request("GET /api/é"), message{"target": "/v2/%C3%A9"}},
		{"punctuation", request(`GET /api/[]{}^\"%2F`), message{"target": "/v2/[]%7B%7D%5E%5C%22%2F"}},
		{"semicolon in the query", request("GET /api/x?b=1;a=2&&c"), message{"target": "/v2/x?b=1;a=2&&c"}},
		{"empty query", request("GET /api/x?"), message{"target": "/v2/x?"}},
		{"URL of 8 KB", request("GET /api/" + kilobytes(8)), message{"target": "/v2/" + kilobytes(8)}},
		{"URL of 30 KB", request("GET /api/" + kilobytes(30)), message{"target": "/v2/" + kilobytes(30)}},
		{"host with a port and capitals", head("GET /api/x HTTP/1.1", "Host: SITE.test:8080"), message{"Host": "SITE.test:8080", "X-Forwarded-Port": "8080"}},
		{"host with a trailing dot", head("GET /api/x HTTP/1.1", "Host: site.test."), message{"target": "/v2/x"}},
		{"absolute form", head("GET http://site.test/api/x HTTP/1.1", "Host: other.test"), message{"target": "/v2/x", "Host": "site.test"}},
		{"HTTP 1.0", head("GET /api/x HTTP/1.0", "Host: site.test"), message{"proto": "HTTP/1.1", "Connection": ""}},

		{"header of 3 KB", get("A: " + kilobytes(3)), message{"A": kilobytes(3)}},
		{"header of 8 KB", get("A: " + kilobytes(8)), message{"A": kilobytes(8)}},
		{"header of 30 KB", get("A: " + kilobytes(30)), message{"A": kilobytes(30)}},
		{"Latin-1", get("A: caf\xe9"), message{"A": "caf\xe9"}},
		{"repeated headers", get("A: 3", "B: x", "a: 1", "A: 2"), message{"A": "3 | 1 | 2"}},
		{"end-to-end headers", get("User-Agent: u", "Accept-Encoding: br", "Authorization: a"), message{"User-Agent": "u", "Accept-Encoding": "br", "Authorization": "a"}},
		{
			"hop-by-hop headers", get("Keep-Alive: 5", "Proxy-Connection: close", "Proxy-Authorization: a", "TE: gzip", "Upgrade: websocket"),
			message{"Keep-Alive": "", "Proxy-Connection": "", "Proxy-Authorization": "", "Te": "", "Upgrade": ""},
		},
		{"headers named in Connection", get("Connection: a, close", "Connection: B", "A: 1", "B: 2", "C: 3"), message{"Connection": "", "A": "", "B": "", "C": "3"}},
		{"framing named in Connection", upload("POST", "abc", "Connection: Content-Length, Host"), message{"body": "abc", "Host": "site.test"}},
		{"TE trailers", get("Connection: TE", "TE: gzip, trailers"), message{"Te": "trailers"}},
		{"upgrade to h2c", get("Connection: Upgrade, HTTP2-Settings", "Upgrade: h2c", "HTTP2-Settings: AAMAAABk"), message{"Connection": "", "Upgrade": "", "Http2-Settings": ""}},
		{"upgrade to h2c in a list", get("Connection: Upgrade", "Upgrade: other, H2C"), message{"Upgrade": ""}},
		{"upgrade in HTTP 1.0", head("GET /api/x HTTP/1.0", "Host: site.test", webSocket), message{"Upgrade": ""}},
		{"declined upgrade", get(webSocket), message{"Connection": "Upgrade", "Upgrade": "websocket"}},

		{"length and chunks", post(length(2), chunked) + abc, message{"Content-Length": "", "body": "abc"}},
		{"equal lengths", post(length(3), length(3)) + "abc", message{"Content-Length": "3", "body": "abc"}},
		{"folded line", get("A: 1", " 2"), message{"A": "1 2"}},
		{"bare LF line ends", "GET /api/x HTTP/1.1\nHost: site.test\nA: 1\n\n", message{"A": "1"}},
	}
	bothPaths(t, func(rig *testRig) {
		for _, tt := range tests {
			rig.run(tt.name, func(rig *testRig) {
				addr, seen := rig.recorder(ok("hello"))
				if rig.expect(rig.proxyTo(addr).do(tt.request), message{"status": "200", "body": "hello"}) {
					rig.expect(receive(rig, seen), tt.want)
				}
			})
		}
	})
}

func TestRequestsThatAreNotForwarded(t *testing.T) {
	tests := []struct{ name, request, status string }{
		{"no route", request("GET /other"), "404"},
		{"OPTIONS *", request("OPTIONS *"), "200"},
		{"CONNECT", request("CONNECT site.test:443"), "400"},
		{"CONNECT with a path", request("CONNECT /api/x"), "400"},

		{"dot segments", request("GET /api//a/./../b"), "400"},
		{"escaped dot segments", request("GET /api/%2e%2e/admin"), "400"},
		{"lone percent sign", request("GET /api/%"), "400"},
		{"space in the query", request("GET /api/x?a b"), "400"},
		{"fragment", request("GET /api/x#a"), "400"},
		{"empty host", head("GET /api/x HTTP/1.1", "Host:"), "404"},
		{"no host", head("GET /api/x HTTP/1.1"), "400"},
		{"two hosts", get("Host: other.test"), "400"},
		{"absolute form for another host", request("GET http://other.test/api/x"), "404"},
		{"URL of 100 KB", request("GET /api/" + kilobytes(100)), "431"},
		{"header of 100 KB", get("A: " + kilobytes(100)), "431"},
		{"header of 900 KB", get("A: " + kilobytes(900)), "431"},
		{"501 header lines", get(slices.Repeat([]string{"A: 1"}, 500)...), "431"},
		{"header of 2 MB", get("A: " + kilobytes(2048)), "431"},

		{"unequal lengths", post(length(3), length(2)) + "abc", "400"},
		{"list of lengths", post("Content-Length: 3, 3") + "abc", "400"},
		{"length with a sign", post("Content-Length: +3") + "abc", "400"},
		{"space before the colon", post("Content-Length : 3") + "abc", "400"},
		{"bare CR in a value", get("A: 1\r2"), "400"},
		{"NUL in a value", get("A: 1\x002"), "400"},
		{"bad chunk size", post(chunked) + chunk("abc") + "zz\r\n", "400"},
		{"bare LF in a chunk extension", post(chunked) + "3;a\nabc\r\n" + lastChunk, "400"},

		// net/http's server chooses this status; see docs/gateway/differences.md.
		{"chunked twice", post(chunked, chunked) + lastChunk, "501"},
		{"gzip and chunked", post("Transfer-Encoding: gzip, chunked") + lastChunk, "501"},
		{"xchunked", post("Transfer-Encoding: xchunked") + lastChunk, "501"},
	}
	bothPaths(t, func(rig *testRig) {
		for _, tt := range tests {
			rig.run(tt.name, func(rig *testRig) {
				addr, seen := rig.recorder(ok("hello"))
				w := rig.proxyTo(addr).dial()
				go w.send(tt.request)
				rig.expect(w.readHead(), message{"status": tt.status})
				assert.Empty(rig, seen)
			})
		}
	})
}

func TestForwardingHeaders(t *testing.T) {
	const balancer = "X-Forwarded-For: 192.0.2.1\r\nX-Forwarded-Proto: https\r\nX-Forwarded-Port: 8443"
	own := message{"X-Forwarded-For": "127.0.0.1", "X-Real-Ip": "127.0.0.1", "X-Forwarded-Host": "site.test", "X-Forwarded-Proto": "http", "X-Forwarded-Port": "80"}
	tests := []struct {
		name, trusted, request string
		want                   message
	}{
		{"none sent", "", get(), own},
		{"untrusted", "", get(balancer, "X-Real-IP: 192.0.2.1", "X-Forwarded-Host: other.test"), own},
		{"another peer is trusted", "192.0.2.0/24", get(balancer), own},
		{"named in Connection", "", get("Connection: X-Forwarded-For, X-Real-IP, X-Forwarded-Proto"), own},
		{"https in the target", "", request("GET https://site.test/api/x"), own},
		{"trusted, none sent", "127.0.0.0/8", get(), own},
		{"trusted", "127.0.0.0/8", get(balancer), message{"X-Forwarded-For": "192.0.2.1, 127.0.0.1", "X-Real-Ip": "192.0.2.1", "X-Forwarded-Proto": "https", "X-Forwarded-Port": "443"}},
		{"the last untrusted hop is the client", "127.0.0.0/8", get("X-Forwarded-For: 192.0.2.9, 192.0.2.1", "X-Forwarded-For: 127.0.0.2"), message{"X-Real-Ip": "192.0.2.1"}},
		{"IPv6 client", "127.0.0.0/8", get("X-Forwarded-For: 2001:db8::1"), message{"X-Real-Ip": "2001:db8::1"}},
		{"invalid hop", "127.0.0.0/8", get("X-Forwarded-For: 192.0.2.9, nonsense"), message{"X-Real-Ip": "unknown"}},
		{"the last scheme counts", "127.0.0.0/8", get("X-Forwarded-Proto: https, http"), own},
		{"invalid scheme", "127.0.0.0/8", get("X-Forwarded-Proto: gopher"), message{"X-Forwarded-Proto": "http"}},
	}
	bothPaths(t, func(rig *testRig) {
		for _, tt := range tests {
			rig.run(tt.name, func(rig *testRig) {
				var opts sitehttp.Options
				if tt.trusted != "" {
					opts.TrustedProxies = []netip.Prefix{netip.MustParsePrefix(tt.trusted)}
				}
				addr, seen := rig.recorder(ok(""))
				if rig.expect(rig.proxy(opts, api(addr)).do(tt.request), message{"status": "200"}) {
					rig.expect(receive(rig, seen), tt.want)
				}
			})
		}
	})
}

// CGI and its descendants read an underscore as a hyphen, and some servers merge
// trailers into headers.
func TestForgedHeadersNeverPass(t *testing.T) {
	names := strings.Fields(`Forwarded X-Forwarded-For X-Forwarded-Host X-Forwarded-Proto X-Forwarded-Port
		X-Forwarded-Prefix X-Forwarded-Scheme X-Forwarded-Ssl X-Forwarded-Uri X-Forwarded-Client-Cert
		X-Real-IP X-Original-URL X-Rewrite-URL Proxy x-forwarded-for X_Forwarded_For X-Forwarded_Host x_real_ip`)
	forged := strings.Join(names, ": forged\r\n") + ": forged"
	bothPaths(t, func(rig *testRig) {
		addr, seen := rig.recorder(ok(""))
		p := rig.proxyTo(addr)
		for _, request := range []string{
			get(forged),
			get(forged, webSocket),
			upload("POST", "abc", forged),
			post(chunked, "Trailer: "+strings.Join(names, ",")) + chunk("abc") + head("0", forged),
			post(chunked, "Trailer: X-Sum") + chunk("abc") + head("0", forged),
		} {
			p.do(request)
			for name, value := range receive(rig, seen) {
				assert.NotContains(rig, value, "forged", name)
			}
		}
	})
}

func TestClientConnections(t *testing.T) {
	hello := message{"status": "200", "body": "hello"}
	bothPaths(t, func(rig *testRig) {
		p := rig.proxyTo(rig.backend(replies(response(200, chunked) + chunk("hello") + lastChunk)).addr)

		rig.run("Connection close", func(rig *testRig) {
			w := p.dial()
			rig.expect(w.do(get("Connection: close")), hello)
			assert.Empty(rig, w.rest())
		})
		rig.run("HTTP 1.0 gets no chunks", func(rig *testRig) {
			w := p.dial()
			rig.expect(w.do(head("GET /api/x HTTP/1.0", "Host: site.test")), message{"body": "hello", "Transfer-Encoding": ""})
			assert.Empty(rig, w.rest())
		})
		rig.run("byte by byte", func(rig *testRig) {
			w := p.dial()
			for _, c := range upload("POST", "abc") {
				w.send(string(c))
			}
			rig.expect(w.read(), hello)
		})
		rig.run("TLS on the plain port", func(rig *testRig) {
			err := tls.Client(p.dial(), &tls.Config{ServerName: "site.test"}).Handshake()
			assert.ErrorAs(rig, err, new(tls.RecordHeaderError))
		})
		rig.run("an unread body is not a request", func(rig *testRig) {
			w := p.dial()
			rig.expect(w.do(request("POST /other", length(len(get())))+get()+request("GET /other", "Connection: close")), message{"status": "404"})
			assert.NotContains(rig, w.rest(), "hello")
		})
		// net/http's server hides the header, so the body must not be taken for the
		// next request (RFC 9112, section 6.1); see docs/gateway/differences.md.
		for _, connection := range []string{"close", "keep-alive"} {
			rig.run("chunks in HTTP 1.0 with "+connection, func(rig *testRig) {
				w := rig.proxyTo(rig.backend(echoes).addr).dial()
				got := w.do(head("POST /api/x HTTP/1.0", "Host: site.test", "Connection: "+connection, chunked) + chunk("abc") + lastChunk)
				rig.expect(got, message{"status": "200", "body": ""})
				assert.Empty(rig, w.rest())
			})
		}
		rig.run("chunk extensions are dropped", func(rig *testRig) {
			b := rig.backend(func(w *wire, _ message) { w.send(ok(take(w.in, len(chunk("a")+lastChunk)))) })
			rig.expect(rig.proxyTo(b.addr).do(post(chunked)+"1;x=y\r\na\r\n"+lastChunk), message{"body": chunk("a") + lastChunk})
		})
		rig.run("pipelining", func(rig *testRig) {
			arrived, release := make(chan bool), make(chan bool)
			slow := func(w *wire, r message) { close(arrived); <-release; echoes(w, r) }
			w := rig.proxyTo(rig.backend(inTurn(slow, echoes)).addr).dial()
			w.send(get("X-Id: 1") + upload("POST", "2"))
			receive(rig, arrived)
			w.send(get("X-Id: 3"))
			close(release)
			for _, id := range []string{"1", "2", "3"} {
				rig.expect(w.read(), message{"body": id})
			}
		})
		rig.run("500 header lines are accepted, or more if the limit is raised", func(rig *testRig) {
			server := sitehttp.NewServer(p)
			rig.expect(rig.dial(rig.serve(server)).do(get(slices.Repeat([]string{"A: 1"}, 499)...)), hello)
			server = sitehttp.NewServer(p)
			server.MaxHeaderValueCount = 1000
			rig.expect(rig.dial(rig.serve(server)).do(get(slices.Repeat([]string{"A: 1"}, 900)...)), hello)
		})
		rig.run("the header limit can be raised", func(rig *testRig) {
			server := sitehttp.NewServer(p)
			server.MaxHeaderBytes = 1 << 20
			rig.expect(rig.dial(rig.serve(server)).do(get("A: "+kilobytes(900))), hello)
		})
	})
}
