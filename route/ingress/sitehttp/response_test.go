package sitehttp_test

// This file tests what a client gets for each form of response.

import (
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

func TestResponses(t *testing.T) {
	abc := chunk("a") + chunk("bc")
	badGateway := message{"status": "502"}
	tests := []struct {
		name, request, response string
		want                    message
	}{
		{"length", get(), ok("abc"), message{"status": "200", "Content-Length": "3", "body": "abc"}},
		{"chunks", get(), response(200, chunked) + abc + lastChunk, message{"body": "abc"}},
		{"length and chunks", get(), response(200, length(2), chunked) + abc + lastChunk, message{"body": "abc"}},
		{"ended by closing", get(), head("HTTP/1.0 200 OK") + "abc", message{"proto": "HTTP/1.1", "body": "abc"}},
		{"error of the backend", get(), response(503, length(3)) + "abc", message{"status": "503", "body": "abc"}},
		{"unknown status", get(), response(599, length(0)), message{"status": "599"}},
		{"HEAD", request("HEAD /api/x"), response(200, length(1000)), message{"status": "200", "Content-Length": "1000"}},
		{"HEAD of unknown length", request("HEAD /api/x"), response(200, chunked), message{"status": "200", "Content-Length": ""}},
		{"no content", get(), response(204), message{"status": "204", "Content-Type": "", "Content-Length": "", "Transfer-Encoding": ""}},
		{"type is not guessed", get(), ok("<html>"), message{"Content-Type": ""}},
		{"nosniff without a type", get(), ok("<html>", "X-Content-Type-Options: nosniff"), message{"Content-Type": "*/*"}},
		{"gzip", get(), ok("\x1f\x8b\x08", "Content-Encoding: gzip"), message{"Content-Encoding": "gzip", "body": "\x1f\x8b\x08"}},
		{"headers", get(), ok("", "A: 2", "a: caf\xe9", "Date: today", "Server: s"), message{"A": "2 | caf\xe9", "Date": "today", "Server": "s"}},
		{"header of 30 KB", get(), ok("", "A: "+kilobytes(30)), message{"A": kilobytes(30)}},
		{"a way past the proxy", get(), ok("", `Alt-Svc: h2="web:8443"`), message{"Alt-Svc": ""}},
		{
			"hop-by-hop headers", get(), ok("", "Connection: a", "A: 1", "Keep-Alive: 5", "Proxy-Authenticate: Basic", "Upgrade: h2"),
			message{"Connection": "", "A": "", "Keep-Alive": "", "Proxy-Authenticate": "", "Upgrade": ""},
		},
		{"Connection close", get(), ok("", "Connection: close"), message{"Connection": ""}},
		{
			"trailers", get(), response(200, chunked, "Trailer: A") + abc + head("0", "A: 1", "B: 2"),
			message{"Trailer": "A", "A": "", "body": "abc", "trailer A": "1", "trailer B": "2"},
		},
		{"unannounced trailer without a body", get(), response(200, chunked) + head("0", "A: 1"), message{"trailer A": "1"}},
		{"header and trailer of one name", get(), response(200, chunked, "A: 1", "Trailer: A") + abc + head("0", "A: 2"), message{"A": "1", "trailer A": "2"}},
		{"early hints", get(), response(103, "Link: </a>") + response(103) + ok("abc"), message{"interim": "103 | 103", "Link": "", "body": "abc"}},
		{"early hints in HTTP 1.0", head("GET /api/x HTTP/1.0", "Host: site.test"), response(103) + ok("abc"), message{"interim": "", "body": "abc"}},
		{
			"cookies", get(), response(204, "Set-Cookie: a=1; Path=/v2", "Set-Cookie: b=2; Path=/v2/b", "Set-Cookie: c=3"),
			message{"Set-Cookie": "a=1; Path=/api | b=2; Path=/api/b | c=3"},
		},
		{"redirect", get(), response(302, length(0), "Location: /v2/a%2Fb"), message{"status": "302", "Location": "/api/a%2Fb"}},
		{"redirect to another site", get(), response(302, length(0), "Location: http://other.test/v2"), message{"Location": "http://other.test/v2"}},
		{"space before a colon", get(), ok("", "Cache-Control : no-store"), message{"Cache-Control": "no-store"}},
		{"folded header", get(), ok("", "A: 1 ", "\t2", " 3"), message{"A": "1 2 3"}},
		{"name of two words", get(), ok("abc", "A B: 1"), message{"A B": "", "body": "abc"}},
		{"lines without CR", get(), "HTTP/1.1 200\nContent-Length: 3\n\nabc", message{"body": "abc"}},
		{"equal lengths", get(), ok("abc", length(3)), message{"Content-Length": "3", "body": "abc"}},

		{"not HTTP", get(), "SSH-2.0-server\r\n", badGateway},
		{"half a head", get(), "HTTP/1.1 200 OK\r\nA: 1\r\n", message{"status": "502", "A": ""}},
		{"status below 100", get(), head("HTTP/1.1 099 Low", length(0)), badGateway},
		{"unequal lengths", get(), response(200, length(3), length(2)) + "abc", badGateway},
		{"unknown encoding", get(), response(200, "Transfer-Encoding: gzip") + "abc", badGateway},
		{"unrequested upgrade", get(), response(101, webSocket), badGateway},
		{"upgrade to another protocol", get(webSocket), response(101, "Connection: Upgrade", "Upgrade: h2c"), badGateway},
	}
	bothPaths(t, func(rig *testRig) {
		for _, tt := range tests {
			rig.run(tt.name, func(rig *testRig) {
				w := rig.proxyTo(rig.backend(closesAfter(tt.response)).addr).dial()
				if got := w.do(tt.request); rig.expect(got, tt.want) && got["proto"] == "HTTP/1.1" {
					// No byte may follow the response.
					rig.expect(w.do(request("GET /other")), message{"status": "404"})
				}
			})
		}
	})
}

// net/http misreads or refuses these.
func TestUnusualFraming(t *testing.T) {
	old := head("HTTP/1.0 200 OK", chunked)
	for name, tt := range map[string]struct {
		response string
		want     message
	}{
		"chunks in HTTP 1.0":        {old + chunk("abc") + lastChunk, message{"body": "abc"}},
		"cut chunks in HTTP 1.0":    {old + chunk("abc"), message{"end": "broken"}},
		"space after the length":    {response(200, "Content-Length : 3") + "abcdef", message{"body": "abc"}},
		"cut, and space after it":   {response(200, "Content-Length : 9") + "abc", message{"end": "broken"}},
		"space after the coding":    {response(200, "Transfer-Encoding\t: chunked") + chunk("abc") + lastChunk, message{"body": "abc"}},
		"space before an extension": {response(200, chunked) + "3 ;a=b\r\nabc\r\n" + lastChunk, message{"body": "abc"}},
		"long trailer":              {response(200, chunked) + head("0", "A: "+kilobytes(5)), message{"trailer A": kilobytes(5)}},
		"endless trailer":           {response(200, chunked) + head("0", "A: "+kilobytes(1100)), message{"end": "broken"}},
	} {
		newRig(t).run(name, func(rig *testRig) {
			rig.expect(rig.proxyTo(rig.backend(closesAfter(tt.response)).addr).do(get()), tt.want)
		})
	}
	rig := newRig(t)
	rig.transport = true
	rig.expect(rig.proxyTo(rig.backend(closesAfter(response(200, "Content-Length : 9")+"abc")).addr).do(get()), message{"status": "502"})
}

func TestCutResponseInHTTP10(t *testing.T) {
	bothPaths(t, func(rig *testRig) {
		p := rig.proxyTo(rig.backend(inTurn(closesAfter(response(200, chunked)+chunk("abc")), closesAfter(response(200)+"abc"))).addr)
		request := head("GET /api HTTP/1.0", "Host: site.test")
		rig.expect(p.do(request), message{"end": "broken"})
		rig.expect(p.do(request), message{"body": "abc"})
	})
}

func TestInterimResponsesRestartTheReadTimeout(t *testing.T) {
	processing := func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		for range 5 {
			time.Sleep(2 * time.Second)
			w.WriteHeader(http.StatusProcessing)
		}
	}
	bothPaths(t, func(rig *testRig) {
		for _, protocol := range []ingress.Protocol{ingress.HTTP1, ingress.HTTP2} {
			rig.simulate(string(protocol), func(rig *testRig) {
				e := api(rig.server(processing))
				e.Backends[0].Protocol, e.Timeouts.Read = protocol, 3*time.Second
				for _, request := range []string{upload("POST", "abc"), inOneChunk("abc")} {
					rig.expect(rig.proxy(sitehttp.Options{}, e).do(request), message{"status": "200", "interim": "102 | 102 | 102 | 102 | 102"})
				}
			})
		}
	})
}

// A response that breaks off must not look complete, or gain the text of an error.
func TestBrokenResponses(t *testing.T) {
	bothPaths(t, func(rig *testRig) {
		for name, text := range map[string]string{
			"short body":      response(200, length(100)) + "aaa",
			"short long body": response(200, length(1<<20)) + kilobytes(100),
			"no last chunk":   response(200, chunked) + chunk("aaa"),
			"half a chunk":    response(200, chunked) + "9\r\naaa",
			"bad chunk size":  response(200, chunked) + chunk("aaa") + "zz\r\n" + lastChunk,
		} {
			rig.run(name, func(rig *testRig) {
				b := rig.backend(closesAfter(text))
				p := rig.proxyTo(b.addr)
				got := p.do(get())
				rig.expect(got, message{"end": "broken"})
				assert.Empty(rig, strings.Trim(got["body"], "a"))

				rec := receive(rig, p.records)
				assert.Error(rig, rec.Err)
				assert.Equal(rig, "http://site.test/api/x", rec.Client.URL.String())
				assert.Equal(rig, b.addr, rec.Endpoint)
				assert.EqualValues(rig, 1, b.requests.Load())
			})
		}
		for name, request := range map[string]string{"GET": get(), "upload": post(chunked) + lastChunk} {
			rig.run("reset of a response without a length to "+name, func(rig *testRig) {
				_, client, upstream := rig.begin(request)
				_, body, _ := strings.Cut(request, "\r\n\r\n")
				rig.arrives(upstream.in, body)
				upstream.send(response(200) + "aaa")
				got := client.readHead()
				upstream.Conn.(*net.TCPConn).SetLinger(0)
				upstream.Close()
				rig.expect(client.readBody(got), message{"end": "broken"})
			})
		}
	})
}

func TestEndlessResponseHeads(t *testing.T) {
	bothPaths(t, func(rig *testRig) {
		for _, tt := range []struct{ name, first, repeated string }{
			{"one line", "HTTP/1.1 200 OK\r\nA: ", kilobytes(4)},
			{"many lines", "HTTP/1.1 200 OK\r\n", "A: " + kilobytes(4) + "\r\n"},
			{"interim responses", "", response(103, "A: "+kilobytes(4))},
		} {
			rig.run(tt.name, func(rig *testRig) {
				b := rig.backend(func(w *wire, _ message) {
					w.send(tt.first)
					for range 4096 { // more than http.Transport's default limit of 10 MB
						w.send(tt.repeated)
					}
				})
				rig.expect(rig.proxyTo(b.addr).do(get()), message{"status": "502"})
			})
		}
	})
}

func TestRangesAndConditions(t *testing.T) {
	bothPaths(t, func(rig *testRig) {
		w := rig.proxyTo(rig.server(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Etag", `"1"`)
			http.ServeContent(w, r, "", time.Time{}, strings.NewReader("0123456789"))
		})).dial()
		rig.expect(w.do(get(`If-None-Match: "1"`)), message{"status": "304", "Etag": `"1"`})
		rig.expect(w.do(get("Range: bytes=2-4")), message{"status": "206", "Content-Range": "bytes 2-4/10", "body": "234"})

		got := w.do(get("Range: bytes=0-1,8-"))
		rig.expect(got, message{"status": "206"})
		assert.Contains(rig, got["Content-Type"], "multipart/byteranges")
		assert.Regexp(rig, `(?s)\r\n01\r\n.*\r\n89\r\n`, got["body"])
	})
}
