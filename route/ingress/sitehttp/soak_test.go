package sitehttp_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/net/http2"

	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// TestHeavySoak disturbs a proxy in every way at once. Afterwards the proxy, which is still
// running, must hold no more than before, and then drain without cutting off a slow client.
// READDRESS_SOAK=1 makes it last a minute.
func TestHeavySoak(t *testing.T) {
	duration := time.Duration(scaled(t, 6000)) * time.Millisecond
	if os.Getenv("READDRESS_SOAK") == "1" {
		duration = time.Minute
	} else {
		optin.Heavy.Require(t)
	}
	s := newSoak(newRig(t))
	goroutines, files, heap := runtime.NumGoroutine(), openFiles(), liveHeap()

	s.run("load", func(rig *testRig) {
		var actors sync.WaitGroup
		repeat := func(act func(*rand.Rand), seed uint64) {
			actors.Go(func() {
				random := testseed.Rand(t, seed, 0)
				for start := time.Now(); time.Since(start) < duration || s.echoed.Load() < 50 && time.Since(start) < rig.patience; {
					act(random)
				}
			})
		}
		repeat(s.reload, 0)
		repeat(s.killBackend, 1)
		for i, client := range []*http.Transport{rig.newTransport(), rig.http2Client()} {
			for j := range 8 {
				repeat(func(random *rand.Rand) { s.ask(client, random) }, uint64(2+8*i+j))
			}
		}
		repeat(s.sendBehindRequest, 20)
		repeat(s.askInHTTP10, 21)
		repeat(s.upgradeWithBody, 22)
		actors.Wait()
	})
	s.seen.Clear()
	assert.GreaterOrEqual(t, int(s.echoed.Load()), 50)
	assert.EventuallyWithT(t, func(collect *assert.CollectT) {
		assert.LessOrEqual(collect, openFiles(), files, "descriptors") // before a collection can close any
		assert.LessOrEqual(collect, runtime.NumGoroutine()-1, goroutines, "goroutines besides this one")
		assert.Zero(collect, s.proxy.InUse(), "quotas")
	}, s.patience, 100*time.Millisecond)
	// The buffers of the last connections can outlive their goroutines for a moment.
	assert.EventuallyWithT(t, func(collect *assert.CollectT) {
		assert.Less(collect, liveHeap()-heap, 1<<20, "heap")
	}, s.patience, 100*time.Millisecond)
	grown := liveHeap() - heap
	t.Logf("%d requests, %d echoed, %d stalled, %d reset; goroutines %d → %d, descriptors %d → %d, heap %+d KiB",
		s.requests.Load(), s.echoed.Load(), s.stalled.Load(), s.resets.Load(), goroutines, runtime.NumGoroutine(), files, openFiles(), grown>>10)
	s.drain()
}

// drain ends the proxy while clients of both protocols have yet to read their responses.
func (s *soak) drain() {
	e := api("example.com:443")
	e.Timeouts.Read = s.patience
	s.proxy.Swap(s.site(e))
	var held sync.RWMutex
	var responses []*http.Response
	body := s.data[:48<<10] // the sockets take it, so the brief ClientTimeout does not matter
	for range 4 {
		for _, client := range []*http.Transport{s.newTransport(), s.http2Client()} {
			client.DialContext = s.dialSlowly(&held)
			responses = append(responses, s.roundTrip(client, s.proxy.newRequest("PUT", bytes.NewReader(body))))
		}
	}
	pipelining := s.dial(s.proxy.addr)
	pipelining.send(upload("PUT", string(body)))
	begun := pipelining.readHead()

	held.Lock()
	drained := s.proxy.drain(s.patience)
	pipelining.send(request("GET /other"))
	time.Sleep(closeAfterDrain)
	held.Unlock()
	s.expect(pipelining.readBody(begun), message{"body": string(body)})
	pipelining.Close()
	for _, res := range responses {
		assert.True(s, s.readAll(res.Body) == string(body), "a wrong response in %s", res.Proto)
	}
	assert.NoError(s, receive(s.testRig, drained))
	assert.Zero(s, s.proxy.InUse())
}

// openFiles returns 0 on a system without /dev/fd.
func openFiles() int {
	files, _ := os.ReadDir("/dev/fd")
	return len(files)
}

type soak struct {
	*testRig
	proxy       *proxy
	certificate []tls.Certificate
	pods        [4]atomic.Pointer[http.Server] // the last two have TLS
	data        []byte
	seen        sync.Map // the IDs of the POSTs that backends have got
	stalling    sync.Map // by ID, a channel that is closed when the proxy is done

	requests, echoed, stalled, resets atomic.Int64
}

func newSoak(rig *testRig) *soak {
	certificate, trust := rig.certificate()
	s := &soak{testRig: rig, certificate: certificate, data: []byte(rig.readAll(noise(400 << 10)))}
	for i := range s.pods {
		s.startPod(i)
		rig.Cleanup(func() { s.pods[i].Load().Close() })
	}
	codes := []http2.ErrCode{http2.ErrCodeProtocol, http2.ErrCodeInternal, http2.ErrCodeCancel}
	resets, _ := rig.scripted(func(f *http2.Framer, stream uint32, head *http2.MetaHeadersFrame) {
		for _, field := range head.Fields {
			if field.Name == "x-id" && head.PseudoValue("method") == "POST" {
				s.notePOST(field.Value)
			}
		}
		f.WriteRSTStream(stream, codes[int(s.resets.Add(1))%len(codes)])
	})
	const brief = 300 * time.Millisecond
	s.proxy = rig.proxy(sitehttp.Options{
		ClientTimeout: brief, MaxConnAge: brief, DownTime: brief, Timeouts: ingress.Timeouts{Read: time.Second},
		Buffers:   sitehttp.Buffers{Memory: 256 << 10, Disk: 1 << 20, Dir: rig.TempDir()},
		TLSConfig: func(*ingress.Backend) (*tls.Config, error) { return trust, nil },
		Endpoints: func(b *ingress.Backend) []string {
			pods := s.pods[:2]
			if b.Upstream == "resets:80" {
				return []string{resets}
			}
			if b.Scheme == "https" {
				pods = s.pods[2:]
			}
			return []string{pods[0].Load().Addr, pods[1].Load().Addr}
		},
		Done: func(r *http.Request, _ sitehttp.Record) {
			if done, ok := s.stalling.LoadAndDelete(r.Header.Get("X-Id")); ok {
				close(done.(chan struct{}))
			}
		},
	}, api("example.com:443"))
	return s
}

// startPod returns the server that the new one replaces.
func (s *soak) startPod(i int) *http.Server {
	l, err := net.Listen("tcp", "127.0.0.1:0") // the rig would keep it in the heap after the pod has closed it
	require.NoError(s, err)
	pod := sitehttp.NewServer(s)
	pod.Addr, pod.TLSConfig = l.Addr().String(), &tls.Config{Certificates: s.certificate}
	pod.IdleTimeout = 0 // its timer would keep closed HTTP/2 connections in the heap
	if i < 2 {
		go pod.Serve(l)
	} else {
		go pod.ServeTLS(l, "", "")
	}
	return s.pods[i].Swap(pod)
}

func (s *soak) notePOST(id string) {
	_, twice := s.seen.Swap(id, nil)
	assert.False(s, twice, "a POST was sent twice")
}

func (s *soak) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	id := r.Header.Get("X-Id")
	if r.Method == "POST" {
		s.notePOST(id)
	}
	body, err := io.ReadAll(r.Body)
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	w.Header().Set("X-Id", id)
	switch r.URL.RawQuery {
	case "unsent-trailer":
		w.Header().Set("Trailer", "X-Error")
	case "not-modified":
		w.Header().Set("Content-Length", "1234")
		w.WriteHeader(http.StatusNotModified)
	case "length", "short":
		w.Header().Set("Content-Length", fmt.Sprint(len(body)))
		if r.URL.RawQuery == "short" {
			body = body[:len(body)*3/4]
		}
	case "unframed-reset":
		w.Write(body[:len(body)/2])
		http.NewResponseController(w).Flush()
		panic(http.ErrAbortHandler)
	case "upgrade":
		if c, buffered, err := http.NewResponseController(w).Hijack(); err == nil {
			defer c.Close()
			io.WriteString(c, response(101, webSocket)+string(body))
			io.Copy(c, buffered)
		}
		return
	case "reset":
		panic(http.ErrAbortHandler)
	case "hints", "endless":
		w.WriteHeader(http.StatusEarlyHints)
		w.WriteHeader(http.StatusProcessing)
	}
	w.Write(body)
	if r.URL.RawQuery == "endless" {
		io.Copy(w, new(counter))
	}
}

// killBackend replaces a pod, with or without a moment of grace.
func (s *soak) killBackend(random *rand.Rand) {
	time.Sleep(100 * time.Millisecond)
	old := s.startPod(random.IntN(len(s.pods)))
	ctx, cancel := context.WithTimeout(s.Context(), time.Duration(random.IntN(2))*50*time.Millisecond)
	defer cancel()
	old.Shutdown(ctx)
	old.Close()
}

func (s *soak) reload(random *rand.Rand) {
	time.Sleep(10 * time.Millisecond)
	e := api("example.com:443")
	e.BufferRequest, e.Retry = oneOf(random, false, true), &ingress.Retry{OnReset: true}
	e.Backends[0].Scheme, e.Backends[0].Protocol = oneOf(random, "http", "https"), oneOf(random, ingress.HTTP1, ingress.HTTP2)
	if random.IntN(10) == 0 {
		e.Backends[0] = ingress.Backend{Upstream: "resets:80", Protocol: ingress.HTTP2, Weight: 1}
	}
	s.proxy.Swap(s.site(e))
}

func oneOf[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

// ask sends one request. It may fail, but a response that looks complete must be right.
func (s *soak) ask(client *http.Transport, random *rand.Rand) {
	ctx, cancel := context.WithTimeout(s.Context(), s.patience)
	defer cancel()
	id, body := fmt.Sprint(s.requests.Add(1)), s.data[random.IntN(1000):][:oneOf(random, 0, 10, 10, 5000, 40<<10, 300<<10)]
	r, _ := http.NewRequestWithContext(ctx, oneOf(random, "POST", "PUT"), "http://"+s.proxy.addr+"/api", bytes.NewReader(body))
	r.Host, r.Header["X-Id"], r.GetBody = "site.test", []string{id}, nil
	if len(body) > 0 {
		r.ContentLength = oneOf(random, r.ContentLength, -1)
	}
	var done chan struct{}
	switch fault := random.IntN(40); fault {
	case 0, 1:
		done = make(chan struct{})
		s.stalling.Store(id, done)
		r.URL.RawQuery = "endless"
		if fault == 0 {
			reader, writer := io.Pipe()
			go writer.Write(body)
			context.AfterFunc(ctx, func() { writer.Close() })
			r.Body, r.ContentLength = reader, oneOf(random, int64(len(body)+1), -1)
			defer time.AfterFunc(5*time.Second, cancel).Stop() // an HTTP/1 client that has failed still waits for its body
		}
	case 2, 3:
		time.AfterFunc(time.Duration(random.IntN(5000))*time.Microsecond, cancel)
	case 4, 5, 6, 7:
		r.URL.RawQuery = oneOf(random, "reset", "hints", "hints")
	case 8, 9, 10, 11, 12, 13, 14, 15:
		r.URL.RawQuery = oneOf(random, "unsent-trailer", "not-modified", "length", "short")
	}
	res, err := client.RoundTrip(r)
	if err == nil {
		defer res.Body.Close()
		if done != nil {
			select {
			case <-done:
				s.stalled.Add(1)
			case <-ctx.Done():
			}
		} else if got, err := io.ReadAll(res.Body); err == nil && res.StatusCode == 200 {
			assert.True(s, res.Header.Get("X-Id") == id && bytes.Equal(got, body), "a wrong response")
			s.echoed.Add(1)
		} else if res.StatusCode == http.StatusNotModified && ctx.Err() == nil {
			assert.NoError(s, err, "a response without a body broke off")
		}
	}
	assert.NotErrorIs(s, ctx.Err(), context.DeadlineExceeded, "a request hung")
}

// dialBare returns a connection that nothing holds on to once it is closed, and a body to echo.
func (s *soak) dialBare(random *rand.Rand) (w *wire, body string) {
	time.Sleep(20 * time.Millisecond) // each connection takes a port for a while
	c, err := s.dialContext(s.Context(), "tcp", s.proxy.addr)
	if !assert.NoError(s, err) {
		runtime.Goexit()
	}
	c.SetDeadline(time.Now().Add(s.patience))
	s.requests.Add(1)
	return newWire(c), string(s.data[random.IntN(1000):][:oneOf(random, 10, 40<<10, 300<<10)])
}

// checkEcho allows a response to fail, but not to be wrong or to have a gap.
func (s *soak) checkEcho(got message, body string) {
	if got["status"] == "200" {
		isCut := got["end"] == "broken" && strings.HasPrefix(body, got["body"])
		assert.True(s, got["body"] == body || isCut, "a wrong response of %d bytes in %s", len(got["body"]), got["proto"])
	}
}

// sendBehindRequest sends more after a request that is the last of its connection.
func (s *soak) sendBehindRequest(random *rand.Rand) {
	w, body := s.dialBare(random)
	defer w.Close()
	go w.send(request("PUT /api?length", length(len(body)), "Connection: close") + body)
	got := w.readFinalHead()
	w.send(oneOf(random, "\r\n", get()))
	s.checkEcho(w.readBody(got), body)
}

// askInHTTP10 can tell a cut response only by a reset.
func (s *soak) askInHTTP10(random *rand.Rand) {
	w, body := s.dialBare(random)
	defer w.Close()
	line := "PUT /api?" + oneOf(random, "", "unsent-trailer", "unframed-reset") + " HTTP/1.0"
	w.send(head(line, "Host: site.test", length(len(body))) + body)
	s.checkEcho(w.read(), body)
}

func (s *soak) upgradeWithBody(random *rand.Rand) {
	w, body := s.dialBare(random)
	defer w.Close()
	if w.do(request("PUT /api?upgrade", webSocket, length(len(body))) + body)["status"] == "101" {
		w.send("ping")
		assert.True(s, strings.HasPrefix(body+"ping", take(w.in, len(body+"ping"))), "wrong bytes in a tunnel")
	}
}
