package sitehttp_test

// This file tests HTTP/2 and TLS, on both sides of the proxy. The module in
// internal/grpctest has the tests with a real gRPC client and server.

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// certificate returns httptest's certificate, which is valid for example.com and
// 127.0.0.1, and a configuration that trusts it.
func (rig *testRig) certificate() (certificate []tls.Certificate, trust *tls.Config) {
	s := httptest.NewTLSServer(nil)
	defer s.Close()
	trust = &tls.Config{RootCAs: x509.NewCertPool()}
	trust.RootCAs.AddCert(s.Certificate())
	return s.TLS.Certificates, trust
}

func (rig *testRig) tlsServer(s *http.Server) (addr string, trust *tls.Config) {
	certificate, trust := rig.certificate()
	s.TLSConfig, s.ErrorLog = &tls.Config{Certificates: certificate}, log.New(io.Discard, "", 0)
	l := rig.listen()
	go s.ServeTLS(l, "", "")
	rig.Cleanup(func() { s.Close() })
	return l.Addr().String(), trust
}

func TestHTTP2Clients(t *testing.T) {
	bothPaths(t, func(rig *testRig) {
		addr, seen := rig.recorder(response(200, chunked, "Connection: keep-alive") + chunk("hello") + head("0", "A: 1"))
		p := rig.proxyTo(addr)
		tlsAddr, trust := rig.tlsServer(sitehttp.NewServer(p))
		secure := rig.newTransport()
		secure.TLSClientConfig, secure.ForceAttemptHTTP2 = trust, true

		for _, via := range []struct {
			scheme, addr, port string
			client             *http.Transport
		}{{"http", p.addr, "80", rig.newH2CTransport()}, {"https", tlsAddr, "443", secure}} {
			for _, tt := range []struct {
				method  string
				body    io.Reader
				trailer http.Header
				want    message
			}{
				{"GET", nil, nil, message{"Content-Length": "", "Transfer-Encoding": ""}},
				{"POST", strings.NewReader("abc"), nil, message{"Content-Length": "3", "body": "abc"}},
				{"POST", io.MultiReader(strings.NewReader("abc")), nil, message{"Transfer-Encoding": "chunked", "body": "abc"}},
				{"POST", strings.NewReader("abc"), http.Header{"X-Sum": {"6"}}, message{"body": "abc", "trailer X-Sum": "6"}},
			} {
				r := p.newRequest(tt.method, tt.body)
				r.URL.Scheme, r.URL.Host, r.Trailer = via.scheme, via.addr, tt.trailer
				r.Header.Set("Cookie", "a=1; b=2")
				res := rig.roundTrip(via.client, r)
				assert.Equal(rig, "HTTP/2.0", res.Proto)
				assert.Equal(rig, "hello", rig.readAll(res.Body))
				assert.Equal(rig, "1", res.Trailer.Get("A"))

				got := receive(rig, seen)
				rig.expect(got, tt.want)
				rig.expect(got, message{"target": "/v2/x", "Cookie": "a=1; b=2", "X-Forwarded-Proto": via.scheme, "X-Forwarded-Port": via.port})
			}
		}
	})
}

// The HTTP/2 server accepts text that would change the meaning of an HTTP/1 head.
func TestRequestLineFromHTTP2(t *testing.T) {
	bothPaths(t, func(rig *testRig) {
		addr, seen := rig.recorder(ok(""))
		p := rig.proxyTo(addr)
		r := httptest.NewRequest("GET", "http://site.test/api/x", nil)
		r.Method, r.ProtoMajor, r.ProtoMinor = "GET /admin", 2, 0
		w := httptest.NewRecorder()
		p.ServeHTTP(w, r)
		assert.Equal(rig, 400, w.Code)

		r = p.newRequest("GET", nil)
		r.URL.RawQuery = "a HTTP/1.0"
		rig.roundTrip(rig.newH2CTransport(), r)
		rig.expect(receive(rig, seen), message{"target": "/v2/x?a%20HTTP/1.0"})
	})
}

func TestH2CBackends(t *testing.T) {
	bothPaths(t, func(rig *testRig) {
		addr := rig.server(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Trailer", "Grpc-Status")
			fmt.Fprintln(w, r.Proto, r.Header.Get("Te"), rig.readAll(r.Body))
			w.Header().Set("Grpc-Status", "0")
		})
		opts := sitehttp.Options{Endpoints: endpoints(addr)}
		if rig.transport {
			opts.Transport = rig.newH2CTransport()
		}
		e := api(addr)
		e.Backends[0].Protocol = ingress.HTTP2
		const want = "HTTP/2.0 trailers abc\n"
		for _, p := range []*proxy{rig.proxy(opts, e), rig.proxy(opts, rig.annotated("backend-protocol", "GRPC")...)} {
			rig.expect(p.do(upload("POST", "abc", "TE: trailers")), message{"body": want, "trailer Grpc-Status": "0"})

			r := p.newRequest("POST", strings.NewReader("abc"))
			r.Header.Set("Te", "trailers")
			res := rig.roundTrip(rig.newH2CTransport(), r)
			assert.Equal(rig, want, rig.readAll(res.Body))
			assert.Equal(rig, "0", res.Trailer.Get("Grpc-Status"))
		}
	})
}

func TestGRPCWithoutProtocol(t *testing.T) {
	rig := newRig(t)
	p := rig.proxyTo(rig.server(func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, r.Proto) }))
	for contentType, want := range map[string]string{"application/grpc+proto": "HTTP/2.0", "application/grpc-web": "HTTP/1.1"} {
		r := p.newRequest("POST", nil)
		r.Header.Set("Content-Type", contentType)
		assert.Equal(t, want, rig.readAll(rig.roundTrip(rig.newH2CTransport(), r).Body))
	}
}

func TestTLSBackends(t *testing.T) {
	rig := newRig(t)
	addr, trust := rig.tlsServer(&http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Proto", r.Proto)
		w.Header().Set("Sni", r.TLS.ServerName)
		w.Header().Set("Peer", r.RemoteAddr)
	})})
	secure := func(b ingress.Backend) ingress.Entry {
		e := api()
		b.Scheme, b.Weight = "https", 1
		e.Backends = []ingress.Backend{b}
		return e
	}
	secrets := map[string]*tls.Config{"ca": trust, "other-ca": {RootCAs: x509.NewCertPool()}, "named": {RootCAs: trust.RootCAs, ServerName: "example.com"}}
	p := rig.proxy(sitehttp.Options{Endpoints: endpoints(addr), TLSConfig: func(b *ingress.Backend) (*tls.Config, error) {
		if config := secrets[b.CASecret]; config != nil {
			return config, nil
		}
		return nil, errors.New("no such Secret")
	}})

	// The rows share a proxy, because a connection that was verified for one backend
	// must not serve another.
	trusted := ingress.Backend{Upstream: "example.com:443", CASecret: "ca"}
	for _, tt := range []struct {
		name    string
		backend ingress.Backend
		request string
		want    message
	}{
		{"name of the upstream", trusted, get(), message{"status": "200", "Sni": "example.com"}},
		{"wrong CA", ingress.Backend{Upstream: "example.com:443", CASecret: "other-ca"}, get(), message{"status": "502"}},
		{"SNI", ingress.Backend{Upstream: addr, CASecret: "ca", SNI: "example.com"}, get(), message{"status": "200", "Sni": "example.com"}},
		{"name in the configuration", ingress.Backend{Upstream: addr, CASecret: "named"}, get(), message{"status": "200", "Sni": "example.com"}},
		{"wrong SNI", ingress.Backend{Upstream: addr, CASecret: "ca", SNI: "other.test"}, get(), message{"status": "502"}},
		{"missing Secret", ingress.Backend{Upstream: addr, CASecret: "missing"}, get(), message{"status": "500"}},
		{"HTTP2", ingress.Backend{Upstream: addr, CASecret: "ca", Protocol: ingress.HTTP2}, get(), message{"Proto": "HTTP/2.0"}},
		{"HTTP1", ingress.Backend{Upstream: addr, CASecret: "ca", Protocol: ingress.HTTP1}, get(), message{"Proto": "HTTP/1.1"}},
		{"WebSocket", trusted, get(webSocket), message{"Proto": "HTTP/1.1"}},
		{"another upgrade", trusted, get("Connection: Upgrade", "Upgrade: SPDY/3.1"), message{"Proto": "HTTP/1.1"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			p.Swap(rig.site(secure(tt.backend)))
			newRig(t).expect(p.do(tt.request), tt.want)
		})
	}
	assert.Empty(t, trust.NextProtos, "the caller's configuration is unchanged")

	w := p.dial()
	rig.eventually("a connection survives a swap", func() bool {
		peer := w.do(get())["Peer"]
		p.Swap(rig.site(secure(trusted)))
		return peer != "" && peer == w.do(get())["Peer"]
	})

	// Without TLSConfig the system's roots apply, and a CASecret cannot.
	rig.expect(rig.proxy(sitehttp.Options{}, secure(ingress.Backend{Upstream: addr})).do(get()), message{"status": "502"})
	rig.expect(rig.proxy(sitehttp.Options{}, secure(ingress.Backend{Upstream: addr, CASecret: "ca"})).do(get()), message{"status": "500"})

	transport := rig.newTransport()
	transport.TLSClientConfig = trust
	rig.expect(rig.proxy(sitehttp.Options{Transport: transport}, secure(ingress.Backend{Upstream: addr})).do(get()), message{"status": "200"})
}

// gRPC is only a guess that a backend speaks HTTP/2.
func TestGuessedProtocolOverTLS(t *testing.T) {
	for name, tt := range map[string]struct {
		known    []string // to the backend
		declared ingress.Protocol
		want     message
	}{
		"both":                    {[]string{"h2", "http/1.1"}, "", message{"body": "HTTP/2.0"}},
		"only HTTP 1.1":           {[]string{"http/1.1"}, "", message{"body": "HTTP/1.1"}},
		"both, and HTTP 2 second": {[]string{"http/1.1", "h2"}, "", message{"body": "HTTP/2.0"}},
		"no ALPN":                 {nil, "", message{"body": "HTTP/1.1"}},
		"declared, but missing":   {[]string{"http/1.1"}, ingress.GRPC, message{"status": "502"}},
		"declared, and second":    {[]string{"http/1.1", "h2"}, ingress.GRPC, message{"body": "HTTP/2.0"}},
	} {
		newRig(t).run(name, func(rig *testRig) {
			certificate, trust := rig.certificate()
			l := rig.listen()
			pod := &http.Server{
				Handler:  http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, r.Proto) }),
				ErrorLog: log.New(io.Discard, "", 0),
			}
			go pod.Serve(tls.NewListener(l, &tls.Config{Certificates: certificate, NextProtos: tt.known}))
			rig.Cleanup(func() { pod.Close() })

			e := api(l.Addr().String())
			e.Backends[0].Scheme, e.Backends[0].Protocol = "https", tt.declared
			p := rig.proxy(sitehttp.Options{TLSConfig: func(*ingress.Backend) (*tls.Config, error) { return trust, nil }}, e)
			for range 2 {
				r := p.newRequest("POST", strings.NewReader("message"))
				r.Header.Set("Content-Type", "application/grpc")
				rig.expect(messageOf(rig.http2Client().RoundTrip(r)), tt.want)
			}
		})
	}
}

func TestFailedDialDoesNotSettleTheProtocol(t *testing.T) {
	rig := newRig(t)
	certificate, trust := rig.certificate()
	l := rig.listen()
	pod := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, r.Proto) })}
	go pod.Serve(tls.NewListener(l, &tls.Config{Certificates: certificate, NextProtos: []string{"http/1.1", "h2"}}))
	t.Cleanup(func() { pod.Close() })

	var dials atomic.Int32
	e := api(l.Addr().String())
	e.Backends[0].Scheme = "https"
	p := rig.proxy(sitehttp.Options{
		DownTime:  -1,
		Retry:     ingress.Retry{Attempts: 1},
		TLSConfig: func(*ingress.Backend) (*tls.Config, error) { return trust, nil },
		DialContext: func(ctx context.Context, network, addr string) (net.Conn, error) {
			if dials.Add(1) == 2 { // the one that offers only h2
				return nil, errRefused
			}
			return rig.dialContext(ctx, network, addr)
		},
	}, e)
	for _, want := range []message{{"status": "502"}, {"body": "HTTP/2.0"}} {
		r := p.newRequest("POST", strings.NewReader("message"))
		r.Header.Set("Content-Type", "application/grpc")
		rig.expect(messageOf(rig.http2Client().RoundTrip(r)), want)
	}
}
