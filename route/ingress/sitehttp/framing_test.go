package sitehttp_test

// This file sends each shape of response over every pair of protocols.

import (
	"bufio"
	"bytes"
	"cmp"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"

	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// A shape is a response that a backend can send in either protocol, and what a client is to get.
type shape struct {
	name     string
	method   string // GET if it is empty
	status   int    // 200 if it is 0
	headers  []string
	body     string
	trailers []string
	http2    bool // HTTP/1 has no such response

	// want has the keys of a message that may differ from the above. A client of HTTP/1.0 gets no trailers.
	want   message
	faulty bool // the Record has an error
	// Package net/http removes an invalid length from an HTTP/2 response, whose stream tells
	// where the body ends. The proxy then sees a sound response without a length.
	invalidLength bool
}

var shapes = []shape{
	{name: "length", headers: []string{length(3)}, body: "abc", want: message{"Content-Length": "3"}},
	{name: "long body", headers: []string{length(200 << 10)}, body: kilobytes(200)},
	{name: "no length", body: "abc"},
	{name: "empty", headers: []string{length(0)}, want: message{"Content-Length": "0"}},
	{name: "empty without a length"},
	{name: "repeated length", headers: []string{length(3), length(3)}, body: "abc", want: message{"Content-Length": "3"}},

	{name: "HEAD", method: "HEAD", headers: []string{length(1234)}, want: message{"Content-Length": "1234"}},
	{name: "HEAD without a length", method: "HEAD", want: message{"Content-Length": ""}},
	{name: "HEAD with a trailer", method: "HEAD", headers: []string{"Trailer: A"}, want: message{"trailer A": ""}},
	{name: "204", status: 204},
	{name: "204 with a length", status: 204, headers: []string{length(1234)}, want: message{"Content-Length": ""}},
	{name: "204 with a trailer", status: 204, headers: []string{"Trailer: A"}},
	{name: "205", status: 205, headers: []string{length(0)}},
	{name: "304", status: 304, headers: []string{"Etag: 1"}, want: message{"Etag": "1"}},
	{name: "304 with a length", status: 304, headers: []string{length(1234)}, want: message{"Content-Length": ""}},
	{name: "304 with a trailer", status: 304, headers: []string{"Trailer: A"}},
	{name: "304 to HEAD", method: "HEAD", status: 304, headers: []string{length(1234)}},

	{name: "trailer", headers: []string{"Trailer: A"}, body: "abc", trailers: []string{"A: 1"}, want: message{"trailer A": "1"}},
	{name: "trailer without a body", headers: []string{"Trailer: A"}, trailers: []string{"A: 1"}, want: message{"trailer A": "1"}},
	{name: "unannounced trailer", body: "abc", trailers: []string{"A: 1", "A: 2"}, want: message{"trailer A": "1 | 2"}},
	{name: "unsent trailer", headers: []string{"Trailer: A"}, body: "abc", want: message{"trailer A": ""}},
	{name: "unsent trailer without a body", headers: []string{"Trailer: A"}},
	{
		name: "one of two trailers", headers: []string{"Trailer: A, B"}, body: "abc", trailers: []string{"B: 2"},
		want: message{"trailer A": "", "trailer B": "2"},
	},
	{
		name: "unsent trailer with the name of a header", headers: []string{"A: 1", "Trailer: A"}, body: "abc",
		want: message{"A": "1", "trailer A": ""},
	},
	{
		name: "forbidden trailers", headers: []string{"Trailer: Content-Type"}, body: "abc", trailers: []string{"Content-Type: a", "Host: b"},
		want: message{"trailer Content-Type": "", "trailer Host": ""},
	},
	{
		name: "length and trailer", http2: true, headers: []string{length(3), "Trailer: A"}, body: "abc", trailers: []string{"A: 1"},
		want: message{"trailer A": "1"},
	},
	{name: "length and unsent trailer", headers: []string{length(3), "Trailer: A"}, body: "abc"},

	{name: "short body", headers: []string{length(9)}, body: "abc", want: message{"end": "broken"}, faulty: true},
	{name: "missing body", headers: []string{length(9)}, want: message{"end": "broken"}, faulty: true},
	{name: "short body with a repeated length", headers: []string{length(9), length(9)}, body: "abc", want: message{"end": "broken"}, faulty: true},
	{name: "unequal lengths", headers: []string{length(3), length(2)}, body: "abc", want: message{"status": "502"}, faulty: true, invalidLength: true},
	{name: "length that is no number", headers: []string{"Content-Length: x"}, body: "abc", want: message{"status": "502"}, faulty: true, invalidLength: true},
	{name: "status of four digits", status: 1000, want: message{"status": "502"}, faulty: true},
}

func shapeAt(index string) *shape {
	i, _ := strconv.Atoi(index)
	return &shapes[i]
}

func (s *shape) code() int { return cmp.Or(s.status, http.StatusOK) }

// sendHTTP1 uses chunks unless the shape has a length.
func (s *shape) sendHTTP1(w *wire) {
	isLength := func(header string) bool { return strings.HasPrefix(header, "Content-Length") }
	hasBody := s.method != "HEAD" && s.status != 204 && s.status != 304
	if slices.ContainsFunc(s.headers, isLength) {
		w.send(response(s.code(), s.headers...) + s.body)
	} else {
		w.send(response(s.code(), append([]string{chunked}, s.headers...)...))
		if s.body != "" {
			w.send(chunk(s.body))
		}
		if hasBody {
			w.send(head("0", s.trailers...))
		}
	}
	if s.faulty {
		w.Close()
	}
}

func (s *shape) sendHTTP2(f *http2.Framer, stream uint32) {
	sendFields := func(fields []string, last bool) {
		var block bytes.Buffer
		encoder := hpack.NewEncoder(&block)
		for _, field := range fields {
			name, value, _ := strings.Cut(field, ": ")
			// A sensitive field stays out of the table, which this encoder does not share with the next.
			encoder.WriteField(hpack.HeaderField{Name: strings.ToLower(name), Value: value, Sensitive: true})
		}
		f.WriteHeaders(http2.HeadersFrameParam{StreamID: stream, BlockFragment: block.Bytes(), EndHeaders: true, EndStream: last})
	}
	sendFields(append([]string{fmt.Sprint(":status: ", s.code())}, s.headers...), s.body == "" && s.trailers == nil)
	for rest := []byte(s.body); len(rest) > 0; {
		piece := rest[:min(len(rest), 16<<10)]
		rest = rest[len(piece):]
		f.WriteData(stream, len(rest) == 0 && s.trailers == nil, piece)
	}
	if s.trailers != nil {
		sendFields(s.trailers, true)
	}
}

// expected returns what a client is to get.
func (s *shape) expected(hasTrailers bool) message {
	want := message{}
	if !s.faulty {
		want["status"], want["body"] = strconv.Itoa(s.code()), s.body
	}
	for key, value := range s.want {
		if hasTrailers || !strings.HasPrefix(key, "trailer ") {
			want[key] = value
		}
	}
	return want
}

// shapeBackend starts a backend that answers with the shape whose index is in X-Shape. It has TLS if
// there is a certificate.
func (rig *testRig) shapeBackend(protocol ingress.Protocol, certificate []tls.Certificate) string {
	l := rig.listen()
	if protocol == ingress.HTTP1 {
		if certificate != nil {
			l = tls.NewListener(l, &tls.Config{Certificates: certificate})
		}
		return rig.backendOn(l, func(w *wire, r message) {
			w.readBody(r)
			shapeAt(r["X-Shape"]).sendHTTP1(w)
		}).addr
	}
	if certificate != nil {
		l = tls.NewListener(l, &tls.Config{Certificates: certificate, NextProtos: []string{"h2"}})
	}
	addr, _ := rig.scriptedOn(l, func(f *http2.Framer, stream uint32, head *http2.MetaHeadersFrame) {
		for _, field := range head.Fields {
			if field.Name == "x-shape" {
				shapeAt(field.Value).sendHTTP2(f, stream)
			}
		}
	})
	return addr
}

// messageOf reads a response of net/http. It returns a broken message if err is set.
func messageOf(res *http.Response, err error) message {
	if err != nil {
		return message{"end": "broken"}
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	m := message{"status": strconv.Itoa(res.StatusCode), "body": string(body)}
	if err != nil {
		m["end"] = "broken"
	}
	for prefix, fields := range map[string]http.Header{"": res.Header, "trailer ": res.Trailer} {
		for name, values := range fields {
			m[prefix+name] = strings.Join(values, " | ")
		}
	}
	return m
}

// An http10Client is a RoundTripper for HTTP/1.0.
type http10Client struct {
	rig   *testRig
	trust *tls.Config
}

func (c http10Client) RoundTrip(r *http.Request) (*http.Response, error) {
	var conn net.Conn = c.rig.dial(r.URL.Host)
	if r.URL.Scheme == "https" {
		config := c.trust.Clone()
		config.ServerName = r.URL.Hostname()
		conn = tls.Client(conn, config)
	}
	io.WriteString(conn, head(r.Method+" "+r.URL.Path+" HTTP/1.0", "Host: "+r.Host, "X-Shape: "+r.Header.Get("X-Shape")))
	return http.ReadResponse(bufio.NewReader(conn), r)
}

// transportFor returns a client of one protocol, with or without TLS.
func (rig *testRig) transportFor(protocol ingress.Protocol, trust *tls.Config) *http.Transport {
	transport := rig.newTransport()
	transport.TLSClientConfig, transport.Protocols = trust.Clone(), new(http.Protocols)
	transport.Protocols.SetHTTP1(protocol == ingress.HTTP1)
	transport.Protocols.SetHTTP2(protocol == ingress.HTTP2)
	transport.Protocols.SetUnencryptedHTTP2(protocol == ingress.HTTP2)
	return transport
}

// serveTLS makes p serve TLS as well, and returns that address.
func (p *proxy) serveTLS(certificate []tls.Certificate) string {
	l := p.Listener(p.rig.listen())
	go p.server.Serve(tls.NewListener(l, &tls.Config{Certificates: certificate, NextProtos: []string{"h2", "http/1.1"}}))
	return l.Addr().String()
}

func TestHeavyShapesOfResponses(t *testing.T) {
	optin.Heavy.Require(t)
	t.Parallel()
	certificate, trust := newRig(t).certificate()
	bothPaths(t, func(rig *testRig) {
		for _, protocol := range []ingress.Protocol{ingress.HTTP1, ingress.HTTP2} {
			for scheme, own := range map[string][]tls.Certificate{"http": nil, "https": certificate} {
				rig.run(fmt.Sprintf("from %s over %s", protocol, scheme), func(rig *testRig) {
					e := api(rig.shapeBackend(protocol, own))
					e.Backends[0].Protocol, e.Backends[0].Scheme = protocol, scheme
					opts := sitehttp.Options{TLSConfig: func(*ingress.Backend) (*tls.Config, error) { return trust, nil }}
					if rig.transport {
						opts.Transport = rig.transportFor(protocol, trust)
					}
					p := rig.proxy(opts, e)
					rig.askEveryClient(p, p.serveTLS(certificate), trust, protocol)
				})
			}
		}
	})
}

func (rig *testRig) askEveryClient(p *proxy, tlsAddr string, trust *tls.Config, backend ingress.Protocol) {
	for scheme, addr := range map[string]string{"http": p.addr, "https": tlsAddr} {
		for name, client := range map[string]http.RoundTripper{
			"HTTP 1.0": http10Client{rig, trust},
			"HTTP 1.1": rig.transportFor(ingress.HTTP1, trust),
			"HTTP 2":   rig.transportFor(ingress.HTTP2, trust),
		} {
			for i, s := range shapes {
				if s.http2 && backend != ingress.HTTP2 {
					continue
				}
				if s.invalidLength && backend == ingress.HTTP2 {
					s.want, s.faulty = nil, false
				}
				rig.run(fmt.Sprintf("to %s over %s/%s", name, scheme, s.name), func(rig *testRig) {
					r := p.newRequest(cmp.Or(s.method, "GET"), nil)
					r.URL.Scheme, r.URL.Host = scheme, addr
					r.Header.Set("X-Shape", strconv.Itoa(i))
					got := messageOf(client.RoundTrip(r))
					require.NoError(rig, r.Context().Err(), "the response has not ended")
					rig.expect(got, s.expected(name != "HTTP 1.0"))
					rec := receive(rig, p.records)
					assert.Equal(rig, s.faulty, rec.Err != nil, "the record has the error %v", rec.Err)
				})
			}
		}
	}
}

// A pod that revalidates is a healthy pod, however often it does.
func TestNotModifiedEjectsNoPod(t *testing.T) {
	rig := newRig(t)
	e := api("pods:80")
	e.Backends[0].Protocol = ingress.HTTP2
	other := rig.server(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "other") })
	p := rig.proxy(sitehttp.Options{Endpoints: endpoints(rig.shapeBackend(ingress.HTTP2, nil), other)}, e)
	i := slices.IndexFunc(shapes, func(s shape) bool { return s.name == "304 with a length" })
	assert.Equal(t, map[string]int{"304": 6, "other": 6}, p.tally(12, get(fmt.Sprint("X-Shape: ", i))))
}

func TestSwitchingProtocolsInHTTP2IsLeftOut(t *testing.T) {
	rig := newRig(t)
	addr, _ := rig.scripted(func(f *http2.Framer, stream uint32, _ *http2.MetaHeadersFrame) {
		var block bytes.Buffer
		hpack.NewEncoder(&block).WriteField(hpack.HeaderField{Name: ":status", Value: "101", Sensitive: true})
		f.WriteHeaders(http2.HeadersFrameParam{StreamID: stream, BlockFragment: block.Bytes(), EndHeaders: true})
		(&shape{body: "abc"}).sendHTTP2(f, stream)
	})
	want := message{"status": "200", "interim": "", "body": "abc"}
	if sinceGo128 { // net/http refuses the whole response
		want = message{"status": "502", "interim": ""}
	}
	rig.expect(rig.grpcProxy(sitehttp.Options{}, addr).do(get()), want)
}
