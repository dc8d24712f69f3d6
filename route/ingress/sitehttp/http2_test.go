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

func (rig *testRig) http2Client() *http.Transport {
	client := rig.newH2CTransport()
	client.DialContext = rig.dialContext
	return client
}

func (rig *testRig) grpcProxy(opts sitehttp.Options, addr string) *proxy {
	if rig.transport {
		opts.Transport = rig.http2Client()
	}
	e := api(addr)
	e.Backends[0].Protocol, e.BufferRequest = ingress.GRPC, true // which gRPC must ignore
	return rig.proxy(opts, e)
}

// A counter is an endless body that counts what is read of it.
type counter struct{ atomic.Int64 }

func (c *counter) Read(p []byte) (int, error) { c.Add(int64(len(p))); return len(p), nil }

func TestStuckUploadsLeaveRoom(t *testing.T) {
	newRig(t).simulate("on all other streams of a connection", func(rig *testRig) {
		p := rig.proxyTo(rig.backend(func(w *wire, r message) {
			if r["method"] == "PUT" {
				<-rig.Context().Done()
			}
			echoes(w, r)
		}).addr)
		conn, err := rig.http2Client().NewClientConn(rig.Context(), "http", p.addr)
		require.NoError(rig, err)
		defer conn.Close()
		synctest.Wait()
		var sent counter
		stuck := conn.Available() - 1
		for range stuck {
			go conn.RoundTrip(p.newRequest("PUT", iotest.HalfReader(io.LimitReader(&sent, 1<<20))))
			synctest.Wait()
		}
		start := time.Now()
		assert.Len(rig, rig.readAll(rig.roundTrip(conn, p.newRequest("POST", noise(1<<20))).Body), 1<<20)
		assert.Zero(rig, time.Since(start))
		assert.LessOrEqual(rig, int(sent.Load())/stuck, 256<<10)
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
		newRig(t).simulate(name, func(rig *testRig) {
			var conns atomic.Int32
			e := api(rig.server(func(w http.ResponseWriter, r *http.Request) {
				if r.Method == "PUT" {
					<-rig.Context().Done()
				}
				io.Copy(io.Discard, r.Body)
			}))
			e.Backends[0].Protocol = stuck.protocol
			p, start := rig.proxy(sitehttp.Options{DialContext: func(ctx context.Context, network, addr string) (net.Conn, error) {
				conns.Add(1)
				return rig.dialContext(ctx, network, addr)
			}}, e), time.Now()
			for range stuck.requests {
				r := p.newRequest("PUT", new(counter))
				r.ContentLength = stuck.length
				if stuck.length > 0 {
					r.Body = io.NopCloser(noise(int(stuck.length)))
				}
				go rig.http2Client().RoundTrip(r)
				synctest.Wait()
			}
			before := conns.Load()
			assert.Equal(rig, map[string]int{"": 5}, p.tally(5, upload("POST", kilobytes(100))))
			assert.Zero(rig, time.Since(start))
			assert.LessOrEqual(rig, conns.Load()-before, int32(1), "a connection takes bodies again once they have ended")
		})
	}
}

// With net/http's windows, each reader holds 4 MiB and 256 of them stop the connection.
func TestHeavyStalledReadersOfHTTP2Backend(t *testing.T) {
	newRig(t).simulate("hold little and stop nobody", func(rig *testRig) {
		var sent counter
		backend := sitehttp.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			io.WriteString(w, "abc")
			if r.Method == "GET" {
				io.Copy(w, &sent)
			}
		}))
		backend.HTTP2.MaxConcurrentStreams = 1000
		p, start := rig.grpcProxy(sitehttp.Options{}, rig.serve(backend)), time.Now()
		for i := range scaled(t, 300) {
			p.dial().send(get())
			synctest.Wait()
			require.Less(rig, int(sent.Load())/(i+1), 400<<10)
		}
		rig.expect(p.do(post()), message{"body": "abc"})
		assert.Zero(rig, time.Since(start))
	})
}

// refuser starts an HTTP/2 backend that echoes, except that it calls refuse for the
// first n requests once size bytes of their bodies have arrived.
func (rig *testRig) refuser(n int32, size int, refuse func(*http2.Framer, uint32)) (addr string, requests *atomic.Int32) {
	l, requests := rig.listen(), new(atomic.Int32)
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
			go serve(rig.adopt(c))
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
	bothPaths(t, func(rig *testRig) {
		for name, refuse := range map[string]refusal{
			"GOAWAY": leaves(http2.ErrCodeNo), "GOAWAY with an error": leaves(http2.ErrCodeEnhanceYourCalm), "REFUSED_STREAM": resets(http2.ErrCodeRefusedStream),
		} {
			for _, size := range []int{5, 200 << 10} {
				text := rig.readAll(noise(size))
				for framing, request := range map[string]string{"length": upload("POST", text), "chunks": post(chunked) + chunk(text) + lastChunk} {
					rig.run(fmt.Sprint(name, " ", framing, " ", size), func(rig *testRig) {
						addr, requests := rig.refuser(3, size/2, refuse)
						rig.expect(rig.grpcProxy(sitehttp.Options{}, addr).do(request), message{"status": "200", "body": text})
						assert.EqualValues(rig, 4, requests.Load())
					})
				}
			}
			rig.run(name+" while the client waits for an answer", func(rig *testRig) {
				addr, _ := rig.refuser(1, 3, refuse)
				w := rig.grpcProxy(sitehttp.Options{}, addr).dial()
				w.send(post(chunked) + chunk("one"))
				rig.expect(w.readHead(), message{"status": "200"})
				body := w.chunks()
				rig.arrives(body, "one")
				w.send(chunk("two") + lastChunk)
				assert.Equal(rig, "two", rig.readAll(body))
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
			rig.run(name, func(rig *testRig) {
				addr, requests := rig.refuser(100, tt.size, resets(tt.code))
				rig.expect(rig.grpcProxy(sitehttp.Options{}, addr).do(post(chunked)+chunk(strings.Repeat("a", tt.size))+lastChunk), message{"status": "502"})
				assert.EqualValues(rig, tt.sent, requests.Load())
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
	newRig(t).run("are sent again, and are not the endpoint's fault", func(rig *testRig) {
		via := &spoiler{RoundTripper: rig.newTransport()}
		p := rig.proxy(sitehttp.Options{Transport: via, Endpoints: endpoints(rig.backend(replies(ok("a"))).addr, rig.backend(replies(ok("b"))).addr)}, api("both:80"))
		via.left.Store(7)
		rig.expect(p.do(upload("POST", "text")), message{"status": "200"})
		via.left.Store(8)
		rig.expect(p.do(upload("POST", "text")), message{"status": "502"})
		assert.Equal(rig, evenly, p.tally(6, post()))
	})
}

func TestSilentHTTP2Connection(t *testing.T) {
	for name, read := range map[string]time.Duration{"the route's timeout": time.Second / 2, "the client's deadline": time.Hour} {
		newRig(t).simulate("is left after "+name, func(rig *testRig) {
			var dialed atomic.Bool
			p := rig.grpcProxy(sitehttp.Options{Timeouts: ingress.Timeouts{Read: read}, DialContext: func(ctx context.Context, network, addr string) (net.Conn, error) {
				if dialed.Swap(true) {
					return rig.dialContext(ctx, network, addr)
				}
				near, far := net.Pipe()
				go rig.adopt(far).rest()
				return near, nil
			}}, rig.server(func(http.ResponseWriter, *http.Request) {}))
			w := p.dial()
			w.send(post())
			time.Sleep(2 * time.Second)
			w.Close()
			assert.Error(rig, receive(rig, p.records).Err)
			rig.expect(p.do(post()), message{"status": "200"})
		})
	}
}

// scripted starts an HTTP/2 backend that calls answer for the head of each request.
func (rig *testRig) scripted(answer script) (addr string, requests *atomic.Int32) {
	return rig.scriptedOn(rig.listen(), answer)
}

// A script writes what an HTTP/2 backend answers to the head of a request.
type script = func(f *http2.Framer, stream uint32, head *http2.MetaHeadersFrame)

func (rig *testRig) scriptedOn(l net.Listener, answer script) (addr string, requests *atomic.Int32) {
	requests = new(atomic.Int32)
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			go func() {
				defer c.Close()
				defer context.AfterFunc(rig.Context(), func() { c.Close() })()
				c.SetDeadline(time.Now().Add(rig.patience))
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
	bothPaths(t, func(rig *testRig) {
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
				if protocol == "" && (!rig.transport || tt.code != http2.ErrCodeProtocol) {
					continue // only a Transport can speak HTTP/2 to it
				}
				addr, requests := rig.scripted(func(f *http2.Framer, id uint32, _ *http2.MetaHeadersFrame) { f.WriteRSTStream(id, tt.code) })
				e, opts := api(addr), sitehttp.Options{Retry: ingress.Retry{Attempts: 1}}
				e.Backends[0].Protocol = protocol
				if rig.transport {
					opts.Transport = rig.http2Client()
				}
				rig.expect(rig.proxy(opts, e).do(tt.request), message{"status": "502"})
				assert.LessOrEqual(rig, int(requests.Load()), tt.sent, "%s %v %q", protocol, tt.code, tt.request)
				assert.GreaterOrEqual(rig, int(requests.Load()), (tt.sent+1)/2)
			}
		}
	})
}

func TestInterimResponsesHoldUpOnlyTheirClient(t *testing.T) {
	bothPaths(t, func(rig *testRig) {
		rig.simulate("stalled", func(rig *testRig) {
			p, start := rig.grpcProxy(sitehttp.Options{}, rig.server(func(w http.ResponseWriter, _ *http.Request) {
				w.WriteHeader(http.StatusEarlyHints)
				w.WriteHeader(http.StatusEarlyHints)
				io.WriteString(w, "abc")
			})), time.Now()
			stalled, want := p.dial(), message{"interim": "103 | 103", "body": "abc"}
			stalled.send(get())
			synctest.Wait()
			rig.expect(p.do(get()), want)
			assert.Zero(rig, time.Since(start))
			rig.expect(stalled.read(), want)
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
