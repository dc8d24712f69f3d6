package sitehttp_test

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// This file tests flow control and refused streams in HTTP/2.

func (t *rig) http2Client() *http.Transport {
	client := t.newH2CTransport()
	client.DialContext = t.dialContext
	return client
}

func (t *rig) grpcProxy(opts sitehttp.Options, addr string) *proxy {
	if t.transport {
		opts.Transport = t.http2Client()
	}
	e := api(addr)
	e.Backends[0].Protocol, e.BufferRequest = ingress.GRPC, true // which gRPC must ignore
	return t.proxy(opts, e)
}

// A counter is an endless body that counts what is read of it.
type counter struct{ atomic.Int64 }

func (c *counter) Read(p []byte) (int, error) { c.Add(int64(len(p))); return len(p), nil }

func TestStuckUploadsLeaveRoom(t *testing.T) {
	newRig(t).simulate("on all other streams of a connection", func(t *rig) {
		p := t.proxyTo(t.backend(func(w *wire, r message) {
			if r["method"] == "PUT" {
				<-t.Context().Done()
			}
			echoes(w, r)
		}).addr)
		conn, err := t.http2Client().NewClientConn(t.Context(), "http", p.addr)
		require.NoError(t, err)
		defer conn.Close()
		synctest.Wait()
		var sent counter
		stuck := conn.Available() - 1
		for range stuck {
			go conn.RoundTrip(p.newRequest("PUT", iotest.HalfReader(io.LimitReader(&sent, 1<<20))))
			synctest.Wait()
		}
		start := time.Now()
		assert.Len(t, t.readAll(t.roundTrip(conn, p.newRequest("POST", noise(1<<20))).Body), 1<<20)
		assert.Zero(t, time.Since(start))
		assert.LessOrEqual(t, int(sent.Load())/stuck, 256<<10)
	})
}

// net/http's server gives a connection the same window as one stream.
func TestStuckUploadsToHTTP2Backend(t *testing.T) {
	for name, stuck := range map[string]struct {
		protocol ingress.Protocol
		length   int64
		requests int
	}{
		"a long one":      {ingress.HTTP2, 8 << 20, 1},
		"a sent one":      {ingress.HTTP2, 1 << 20, 1},
		"one in chunks":   {ingress.HTTP2, -1, 1},
		"a gRPC stream":   {ingress.GRPC, -1, 1},
		"many short ones": {ingress.HTTP2, 20 << 10, 80},
	} {
		newRig(t).simulate(name, func(t *rig) {
			var conns atomic.Int32
			e := api(t.server(func(w http.ResponseWriter, r *http.Request) {
				if r.Method == "PUT" {
					<-t.Context().Done()
				}
				io.Copy(io.Discard, r.Body)
			}))
			e.Backends[0].Protocol = stuck.protocol
			p, start := t.proxy(sitehttp.Options{DialContext: func(ctx context.Context, network, addr string) (net.Conn, error) {
				conns.Add(1)
				return t.dialContext(ctx, network, addr)
			}}, e), time.Now()
			for range stuck.requests {
				r := p.newRequest("PUT", new(counter))
				r.ContentLength = stuck.length
				if stuck.length > 0 {
					r.Body = io.NopCloser(noise(int(stuck.length)))
				}
				go t.http2Client().RoundTrip(r)
				synctest.Wait()
			}
			before := conns.Load()
			assert.Equal(t, map[string]int{"": 5}, p.tally(5, upload("POST", kilobytes(100))))
			assert.Zero(t, time.Since(start))
			assert.LessOrEqual(t, conns.Load()-before, int32(1), "a connection takes bodies again once they have ended")
		})
	}
}

// With net/http's windows, each reader holds 4 MiB and 256 of them stop the connection.
func TestStalledReadersOfHTTP2Backend(t *testing.T) {
	newRig(t).simulate("hold little and stop nobody", func(t *rig) {
		var sent counter
		backend := sitehttp.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			io.WriteString(w, "abc")
			if r.Method == "GET" {
				io.Copy(w, &sent)
			}
		}))
		backend.HTTP2.MaxConcurrentStreams = 1000
		p, start := t.grpcProxy(sitehttp.Options{}, t.serve(backend)), time.Now()
		for i := range scaled(300) {
			p.dial().send(get())
			synctest.Wait()
			require.Less(t, int(sent.Load())/(i+1), 400<<10)
		}
		t.expect(p.do(post()), message{"body": "abc"})
		assert.Zero(t, time.Since(start))
	})
}

// refuser starts an HTTP/2 backend that echoes, except that it calls refuse for the
// first n requests once size bytes of their bodies have arrived.
func (t *rig) refuser(n int32, size int, refuse func(*http2.Framer, uint32)) (addr string, requests *atomic.Int32) {
	l, requests := t.listen(), new(atomic.Int32)
	serve := func(w *wire) {
		take(w.in, len(http2.ClientPreface))
		frames, missing := http2.NewFramer(w, w.in), map[uint32]int{}
		frames.WriteSettings(http2.Setting{ID: http2.SettingInitialWindowSize, Val: 1 << 30})
		frames.WriteWindowUpdate(0, 1<<30)
		for frame, err := frames.ReadFrame(); err == nil; frame, err = frames.ReadFrame() {
			switch f := frame.(type) {
			case *http2.HeadersFrame:
				if requests.Add(1) <= n {
					missing[f.StreamID] = size
				} else {
					const status200 = 0x88
					frames.WriteHeaders(http2.HeadersFrameParam{StreamID: f.StreamID, BlockFragment: []byte{status200}, EndHeaders: true})
				}
			case *http2.DataFrame:
				if left, refusing := missing[f.StreamID]; !refusing {
					frames.WriteData(f.StreamID, f.StreamEnded(), f.Data())
				} else {
					missing[f.StreamID] -= len(f.Data())
					if 0 < left && left <= len(f.Data()) {
						refuse(frames, f.StreamID)
					}
				}
			}
		}
	}
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			go serve(t.adopt(c))
		}
	}()
	return l.Addr().String(), requests
}

// This also pins the texts by which isRefusal knows the errors of net/http.
func TestRefusedStreams(t *testing.T) {
	type refusal = func(*http2.Framer, uint32)
	resets := func(code http2.ErrCode) refusal {
		return func(f *http2.Framer, id uint32) { f.WriteRSTStream(id, code) }
	}
	leaves := func(code http2.ErrCode) refusal {
		return func(f *http2.Framer, _ uint32) { f.WriteGoAway(0, code, nil) }
	}
	bothPaths(t, func(t *rig) {
		for name, refuse := range map[string]refusal{
			"GOAWAY": leaves(http2.ErrCodeNo), "GOAWAY with an error": leaves(http2.ErrCodeEnhanceYourCalm), "REFUSED_STREAM": resets(http2.ErrCodeRefusedStream),
		} {
			for _, size := range []int{5, 200 << 10} {
				text := t.readAll(noise(size))
				for framing, request := range map[string]string{"length": upload("POST", text), "chunks": post(chunked) + chunk(text) + lastChunk} {
					t.run(fmt.Sprint(name, " ", framing, " ", size), func(t *rig) {
						addr, requests := t.refuser(3, size/2, refuse)
						t.expect(t.grpcProxy(sitehttp.Options{}, addr).do(request), message{"status": "200", "body": text})
						assert.EqualValues(t, 4, requests.Load())
					})
				}
			}
			t.run(name+" while the client waits for an answer", func(t *rig) {
				addr, _ := t.refuser(1, 3, refuse)
				w := t.grpcProxy(sitehttp.Options{}, addr).dial()
				w.send(post(chunked) + chunk("one"))
				t.expect(w.readHead(), message{"status": "200"})
				body := w.chunks()
				t.arrives(body, "one")
				w.send(chunk("two") + lastChunk)
				assert.Equal(t, "two", t.readAll(body))
			})
		}
		for name, tt := range map[string]struct {
			code       http2.ErrCode
			size, sent int
		}{
			"always refused":    {http2.ErrCodeRefusedStream, 5, 8},
			"too long to keep":  {http2.ErrCodeRefusedStream, 1<<20 + 1, 1},
			"perhaps processed": {http2.ErrCodeInternal, 5, 1},
			"protocol error":    {http2.ErrCodeProtocol, 5, 1},
		} {
			t.run(name, func(t *rig) {
				addr, requests := t.refuser(100, tt.size, resets(tt.code))
				t.expect(t.grpcProxy(sitehttp.Options{}, addr).do(post(chunked)+chunk(strings.Repeat("a", tt.size))+lastChunk), message{"status": "502"})
				assert.EqualValues(t, tt.sent, requests.Load())
			})
		}
	})
}

// A spoiler is a Transport that gets a connection for some requests, but writes nothing. So does
// net/http's if the backend has just sent GOAWAY, or if the request exceeds its limit for headers.
type spoiler struct {
	http.RoundTripper
	left atomic.Int32
}

func (s *spoiler) RoundTrip(r *http.Request) (*http.Response, error) {
	if s.left.Add(-1) < 0 {
		return s.RoundTripper.RoundTrip(r)
	}
	httptrace.ContextClientTrace(r.Context()).GotConn(httptrace.GotConnInfo{})
	r.Body.Close()
	return nil, errors.New("no reason given")
}

func TestRequestsThatATransportHasNotWritten(t *testing.T) {
	newRig(t).run("are sent again, and are not the endpoint's fault", func(t *rig) {
		via := &spoiler{RoundTripper: t.newTransport()}
		p := t.proxy(sitehttp.Options{Transport: via, Endpoints: endpoints(t.backend(replies(ok("a"))).addr, t.backend(replies(ok("b"))).addr)}, api("both:80"))
		via.left.Store(7)
		t.expect(p.do(upload("POST", "text")), message{"status": "200"})
		via.left.Store(8)
		t.expect(p.do(upload("POST", "text")), message{"status": "502"})
		assert.Equal(t, evenly, p.tally(6, post()))
	})
}

func TestSilentHTTP2Connection(t *testing.T) {
	for name, read := range map[string]time.Duration{"the route's timeout": time.Second / 2, "the client's deadline": time.Hour} {
		newRig(t).simulate("is left after "+name, func(t *rig) {
			var dialed atomic.Bool
			p := t.grpcProxy(sitehttp.Options{Timeouts: ingress.Timeouts{Read: read}, DialContext: func(ctx context.Context, network, addr string) (net.Conn, error) {
				if dialed.Swap(true) {
					return t.dialContext(ctx, network, addr)
				}
				near, far := net.Pipe()
				go t.adopt(far).rest()
				return near, nil
			}}, t.server(func(http.ResponseWriter, *http.Request) {}))
			w := p.dial()
			w.send(post())
			time.Sleep(2 * time.Second)
			w.Close()
			assert.Error(t, receive(t, p.records).Err)
			t.expect(p.do(post()), message{"status": "200"})
		})
	}
}

// scripted starts an HTTP/2 backend that calls answer for the head of each request.
func (t *rig) scripted(answer script) (addr string, requests *atomic.Int32) {
	return t.scriptedOn(t.listen(), answer)
}

// A script writes what an HTTP/2 backend answers to the head of a request.
type script = func(f *http2.Framer, stream uint32, head *http2.MetaHeadersFrame)

func (t *rig) scriptedOn(l net.Listener, answer script) (addr string, requests *atomic.Int32) {
	requests = new(atomic.Int32)
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			go func() {
				defer c.Close()
				defer context.AfterFunc(t.Context(), func() { c.Close() })()
				c.SetDeadline(time.Now().Add(t.patience))
				w := newWire(c)
				take(w.in, len(http2.ClientPreface))
				frames := http2.NewFramer(w, w.in)
				frames.ReadMetaHeaders = hpack.NewDecoder(4096, nil)
				frames.WriteSettings()
				frames.WriteWindowUpdate(0, 1<<30)
				for frame, err := frames.ReadFrame(); err == nil; frame, err = frames.ReadFrame() {
					if f, ok := frame.(*http2.MetaHeadersFrame); ok {
						requests.Add(1)
						answer(frames, f.StreamID, f)
					}
				}
			}()
		}
	}()
	return l.Addr().String(), requests
}

// net/http would repeat these until the client leaves.
func TestResetsOfRequestsWithoutBody(t *testing.T) {
	bothPaths(t, func(t *rig) {
		for _, protocol := range []ingress.Protocol{ingress.HTTP2, ""} {
			for _, tt := range []struct {
				code    http2.ErrCode
				request string
				sent    int
			}{
				{http2.ErrCodeProtocol, post(), 1},
				{http2.ErrCodeProtocol, request("DELETE /api"), 1},
				{http2.ErrCodeProtocol, get(), 2},
				{http2.ErrCodeRefusedStream, post(), 8},
			} {
				if protocol == "" && (!t.transport || tt.code != http2.ErrCodeProtocol) {
					continue // only a Transport can speak HTTP/2 to it
				}
				addr, requests := t.scripted(func(f *http2.Framer, id uint32, _ *http2.MetaHeadersFrame) { f.WriteRSTStream(id, tt.code) })
				e, opts := api(addr), sitehttp.Options{Retry: ingress.Retry{Attempts: 1}}
				e.Backends[0].Protocol = protocol
				if t.transport {
					opts.Transport = t.http2Client()
				}
				t.expect(t.proxy(opts, e).do(tt.request), message{"status": "502"})
				assert.LessOrEqual(t, int(requests.Load()), tt.sent, "%s %v %q", protocol, tt.code, tt.request)
				assert.GreaterOrEqual(t, int(requests.Load()), (tt.sent+1)/2)
			}
		}
	})
}

func TestInterimResponsesHoldUpOnlyTheirClient(t *testing.T) {
	bothPaths(t, func(t *rig) {
		t.simulate("stalled", func(t *rig) {
			p, start := t.grpcProxy(sitehttp.Options{}, t.server(func(w http.ResponseWriter, _ *http.Request) {
				w.WriteHeader(http.StatusEarlyHints)
				w.WriteHeader(http.StatusEarlyHints)
				io.WriteString(w, "abc")
			})), time.Now()
			stalled, want := p.dial(), message{"interim": "103 | 103", "body": "abc"}
			stalled.send(get())
			synctest.Wait()
			t.expect(p.do(get()), want)
			assert.Zero(t, time.Since(start))
			t.expect(stalled.read(), want)
		})
	})
}

func TestBurstToBackendThatRotatesConnections(t *testing.T) {
	rig := newRig(t)
	addr, _ := rig.scripted(func(f *http2.Framer, stream uint32, _ *http2.MetaHeadersFrame) {
		if stream == 1 {
			f.WriteGoAway(stream, http2.ErrCodeNo, nil)
			f.WriteHeaders(http2.HeadersFrameParam{StreamID: stream, BlockFragment: []byte{0x80 | 8}, EndHeaders: true, EndStream: true}) // 200
		}
	})
	rig.grpcProxy(sitehttp.Options{}, addr).clients(100, func(_ int, w *wire) { rig.expect(w.do(post()), message{"status": "200"}) })()
}

func TestNoContentHasNoLength(t *testing.T) {
	rig := newRig(t)
	p := rig.proxyTo(rig.backend(replies(response(204, length(5)))).addr)
	res := rig.roundTrip(rig.http2Client(), p.newRequest("GET", nil))
	assert.Empty(t, rig.readAll(res.Body))
	assert.NotContains(t, res.Header, "Content-Length")
}

// A sluggishConn lets the backend's SETTINGS arrive while requests queue up to be written.
type sluggishConn struct{ net.Conn }

func (c sluggishConn) Write(p []byte) (int, error) {
	defer time.Sleep(2 * time.Millisecond)
	return c.Conn.Write(p)
}

func (c sluggishConn) Read(p []byte) (int, error) {
	time.Sleep(5 * time.Millisecond)
	return c.Conn.Read(p)
}

func TestBackendWithFewStreams(t *testing.T) {
	rig := newRig(t)
	const clients = 24
	var together sync.WaitGroup
	together.Add(clients)
	backend := sitehttp.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		together.Done()
		together.Wait()
		io.Copy(w, r.Body)
	}))
	backend.HTTP2.MaxConcurrentStreams = 2
	dial := func(ctx context.Context, network, addr string) (net.Conn, error) {
		c, err := rig.dialContext(ctx, network, addr)
		return sluggishConn{c}, err
	}
	rig.grpcProxy(sitehttp.Options{DialContext: dial}, rig.serve(backend)).clients(clients, func(_ int, w *wire) {
		if !rig.expect(w.do(upload("POST", "abc")), message{"body": "abc"}) {
			together.Done()
		}
	})()
}

func TestTLSBackendWithoutHTTP2(t *testing.T) {
	rig := newRig(t)
	certificate, trust := rig.certificate()
	b := rig.backendOn(tls.NewListener(rig.listen(), &tls.Config{Certificates: certificate}), echoes)
	e := api(b.addr)
	e.Backends[0].Scheme, e.Backends[0].Protocol = "https", ingress.HTTP2
	p := rig.proxy(sitehttp.Options{TLSConfig: func(*ingress.Backend) (*tls.Config, error) { return trust, nil }}, e)
	for range 5 {
		rig.expect(p.do(inOneChunk("abc")), message{"body": "abc"})
		receive(rig, p.records)
	}
	assert.EqualValues(t, 2, b.conns.Load(), "it is asked once")
}
