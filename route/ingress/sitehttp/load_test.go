package sitehttp_test

// This file tests many clients, large bodies, swaps and draining.

import (
	"context"
	"fmt"
	"hash/crc32"
	"io"
	"log"
	"math/rand/v2"
	"net/http"
	"os"
	"runtime"
	"runtime/pprof"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// TestMain fails if any test leaves a goroutine of a handler or connection behind.
func TestMain(m *testing.M) {
	log.SetOutput(serverLog{})
	if m.Run() != 0 {
		return
	}
	var stacks strings.Builder
	for range 3000 {
		stacks.Reset()
		pprof.Lookup("goroutine").WriteTo(&stacks, 1)
		if s := stacks.String(); !strings.Contains(s, "/sitehttp.") && !strings.Contains(s, "net/http.") {
			return
		}
		time.Sleep(10 * time.Millisecond)
	}
	fmt.Println("leaked goroutines:", stacks.String())
	os.Exit(1)
}

// serverLog ends the tests if net/http recovers from a panic or reports a misused
// ResponseWriter. It drops the complaints about backends, which are expected.
type serverLog struct{}

func (serverLog) Write(p []byte) (int, error) {
	if line := string(p); strings.Contains(line, "panic") || strings.Contains(line, "response.Write") {
		panic(line)
	}
	return len(p), nil
}

// clients runs client on n connections at once. The result waits for them all.
func (p *proxy) clients(n int, client func(i int, w *wire)) (wait func()) {
	var group sync.WaitGroup
	for i := range n {
		w := p.dial()
		group.Go(func() { defer w.Close(); client(i, w) })
	}
	return group.Wait
}

// echoed returns one of several forms of request, which echoes answers with text.
func echoed(form int, text string) string {
	return []string{get("X-Id: " + text), upload("POST", text), post(chunked) + chunk(text) + lastChunk}[form%3]
}

// checkEchoes starts n clients, each of which must get its own texts back.
func (p *proxy) checkEchoes(n, rounds int) (wait func()) {
	return p.clients(n, func(i int, w *wire) {
		for j := range rounds {
			text := strings.Repeat(fmt.Sprintf("%d.%d,", i, j), 1+j%7*300)
			if !p.rig.expect(w.do(echoed(j, text)), message{"body": text}) {
				return
			}
		}
	})
}

func TestHeavyThousandClients(t *testing.T) {
	n := scaled(t, 1000)
	bothPaths(t, func(rig *testRig) {
		// Each round needs all connections at once, and then leaves them all idle.
		var arrived atomic.Int32
		full := []chan bool{make(chan bool), make(chan bool), make(chan bool)}
		b := rig.backend(func(w *wire, r message) {
			i := int(arrived.Add(1)) - 1
			if i%n == n-1 {
				close(full[i/n])
			}
			<-full[i/n]
			echoes(w, r)
		})
		opts := sitehttp.Options{MaxConnAge: time.Hour}
		opts.Timeouts.Connect = rig.patience
		p := rig.proxy(opts, api(b.addr))
		for range full {
			p.clients(n, func(i int, w *wire) {
				rig.expect(w.do(get("X-Id: "+strconv.Itoa(i))), message{"body": strconv.Itoa(i)})
			})()
		}
		assert.InDelta(rig, n, b.conns.Load(), float64(n/10), "connections to the backend")
	})
}

func TestHeavyResponsesStayWithTheirClients(t *testing.T) {
	bothPaths(t, func(rig *testRig) {
		p, rounds := rig.proxyTo(rig.backend(echoes).addr), scaled(t, 100)
		stayers := p.checkEchoes(16, rounds)
		for j := range rounds {
			p.clients(8, func(i int, w *wire) {
				w.send(echoed(j, kilobytes(1+i*7)))
				take(w.in, j%4*200)
			})()
		}
		stayers()
	})
}

func TestSwap(t *testing.T) {
	bothPaths(t, func(rig *testRig) {
		a := rig.backend(replies(ok("a")))
		e := api(a.addr, rig.named("b"))
		e.Backends[0].Weight = 9

		rig.run("before every request", func(rig *testRig) {
			p := rig.proxy(sitehttp.Options{}, e)
			w, order := p.dial(), ""
			for range 30 {
				p.Swap(rig.site(e))
				order += w.do(get())["body"]
			}
			assert.Regexp(rig, "^a*ba{9}ba{9}ba*$", order)
			assert.Less(rig, int(a.conns.Load()), 10, "connections survive a swap")
		})
		rig.run("endpoints stay balanced", func(rig *testRig) {
			p, order := rig.proxy(sitehttp.Options{Endpoints: endpoints(a.addr, rig.named("b"))}), ""
			for range 50 {
				p.Swap(rig.site(api(a.addr)))
				order += p.do(get())["body"]
			}
			assert.Regexp(rig, "ab|ba", order)
		})
		rig.run("under load", func(rig *testRig) {
			p, rounds := rig.proxy(sitehttp.Options{}, e), 20
			a.requests.Store(0)
			p.clients(64, func(i int, w *wire) {
				for j := 0; j < rounds && rig.expect(w.do(post()), message{"status": "200"}); j++ {
					if i < 2 {
						p.Swap(rig.site(e))
					}
				}
			})()
			assert.EqualValues(rig, 64*rounds*9/10, a.requests.Load())
		})
		rig.run("a request outlives its route", func(rig *testRig) {
			p, client, upstream := rig.begin(get())
			p.Swap(nil)
			rig.expect(p.do(get()), message{"status": "404"})
			upstream.send(ok("", "Location: /v2/y"))
			rig.expect(client.read(), message{"Location": "/api/y"})
		})
	})
}

// drain starts Drain with a grace period, and returns a channel for its result.
func (p *proxy) drain(grace time.Duration) <-chan error {
	result := make(chan error, 1)
	go func() {
		ctx, cancel := context.WithTimeout(p.rig.Context(), grace)
		defer cancel()
		result <- p.Drain(ctx, p.server)
	}()
	return result
}

func TestDrain(t *testing.T) {
	t.Parallel()
	bothPaths(t, func(rig *testRig) {
		rig.run("64 kept connections and a WebSocket", func(rig *testRig) {
			b := rig.backend(echoes)
			p := rig.proxyTo(b.addr)
			socket := p.dial()
			rig.expect(socket.do(get(webSocket)), message{"status": "101"})
			wait := p.clients(64, func(i int, w *wire) {
				for previous := time.Now(); ; {
					sent := time.Now()
					got := w.do(echoed(i, "abc"))
					if got["status"] == "" && time.Since(previous) >= time.Second {
						rig.Log("the machine stalled a client for the whole second of notice")
						return
					}
					previous = sent
					if !rig.expect(got, message{"body": "abc"}) || got["Connection"] == "close" {
						return
					}
				}
			})
			rig.eventually("all are accepted and busy", func() bool { return b.requests.Load() > 256 && p.InUse()[1] == 65 })
			shutDown := make(chan bool, 2)
			p.server.RegisterOnShutdown(func() { shutDown <- true })
			drained := p.drain(rig.patience)
			wait()

			receive(rig, shutDown)
			socket.send("ping")
			rig.arrives(socket.in, "ping")
			require.Empty(rig, drained)
			socket.Close()
			assert.NoError(rig, receive(rig, drained))
			rig.eventually("backend connections are closed", func() bool { return rig.transport || b.open.Load() == 0 })
		})
		rig.simulate("waits for a request", func(rig *testRig) {
			p, client, upstream := rig.begin(get())
			drained := p.drain(time.Minute)
			time.Sleep(30 * time.Second)
			require.Empty(rig, drained)
			_, err := rig.dialContext(rig.Context(), "tcp", p.addr)
			assert.ErrorIs(rig, err, errRefused)
			upstream.send(ok("abc"))
			rig.expect(client.read(), message{"body": "abc", "Connection": "close"})
			assert.NoError(rig, receive(rig, drained))
		})
		for _, tt := range []struct{ name, request, response string }{
			{"WebSocket", get(webSocket), response(101, webSocket)},
			{"stream", get(), response(200, chunked)},
		} {
			rig.simulate("cuts a "+tt.name+" after the grace period", func(rig *testRig) {
				p, client, upstream := rig.begin(tt.request)
				upstream.send(tt.response)
				client.readHead()
				drained, start := p.drain(20*time.Second), time.Now()
				assert.Empty(rig, client.rest())
				assert.Equal(rig, 20*time.Second, time.Since(start))
				assert.Empty(rig, upstream.rest())
				assert.ErrorIs(rig, receive(rig, drained), context.DeadlineExceeded)
			})
		}
		rig.simulate("still completes a WebSocket handshake", func(rig *testRig) {
			p := rig.proxyTo(rig.backend(echoes).addr)
			w := p.dial()
			p.drain(time.Minute)
			time.Sleep(time.Millisecond)
			rig.expect(w.do(get(webSocket)), message{"status": "101", "Connection": "Upgrade"})
		})
	})
}

func TestIdleBackendConnectionsAreClosed(t *testing.T) {
	newRig(t).simulate("without further requests", func(rig *testRig) {
		b := rig.backend(echoes)
		p := rig.proxyTo(b.addr)
		for form := range 3 {
			rig.expect(p.do(echoed(form, "abc")), message{"body": "abc"})
		}
		time.Sleep(2 * time.Minute)
		assert.Zero(rig, b.open.Load())
	})
}

// liveHeap counts the whole process, so tests that use it cannot run in parallel.
func liveHeap() int {
	var stats runtime.MemStats
	runtime.GC()
	runtime.GC() // empties sync.Pools
	runtime.ReadMemStats(&stats)
	return int(stats.HeapAlloc)
}

func noise(size int) io.Reader { return io.LimitReader(rand.NewChaCha8([32]byte{}), int64(size)) }

func TestHeavyLargeBodies(t *testing.T) {
	size := scaled(t, 100<<20)
	// consume returns the checksum of a body, and the live heap shortly before its end.
	consume := func(body io.Reader) (sum uint32, heap int) {
		hash := crc32.NewIEEE()
		io.CopyN(hash, body, int64(size/10*9))
		heap = liveHeap()
		io.Copy(hash, body)
		return hash.Sum32(), heap
	}
	want, _ := consume(noise(size))
	bothPaths(t, func(rig *testRig) {
		for name, contentLength := range map[string]int{"length": size, "chunks": -1} {
			rig.run(name, func(rig *testRig) {
				before := liveHeap()
				check := func(direction string, body io.Reader) {
					sum, heap := consume(body)
					assert.Equal(rig, want, sum, direction)
					assert.Less(rig, heap-before, 2<<20, direction)
				}
				p := rig.proxyTo(rig.server(func(w http.ResponseWriter, r *http.Request) {
					assert.EqualValues(rig, contentLength, r.ContentLength)
					check("upload", r.Body)
					w.Header()["Content-Length"] = r.Header["Content-Length"]
					io.Copy(w, noise(size))
				}))
				r := p.newRequest("POST", noise(size))
				r.ContentLength = int64(contentLength)
				check("download", rig.roundTrip(rig.newTransport(), r).Body)
			})
		}
	})
}

func TestHeavyMultipartUpload(t *testing.T) {
	form := head("--b", `content-disposition: form-data;name=a;filename="a"`) + kilobytes(scaled(t, 20<<10)) + "\r\n--b--\r\n"
	bothPaths(t, func(rig *testRig) {
		p := rig.proxyTo(rig.backend(echoes).addr)
		rig.expect(p.do(upload("POST", form, "Content-Type: multipart/form-data; boundary=b")), message{"body": form})
	})
}

func TestHeavySlowReaders(t *testing.T) {
	const size = 100 << 20
	piece, readers := make([]byte, 64<<10), scaled(t, 20)
	bothPaths(t, func(rig *testRig) {
		stalled := make(chan error, readers)
		p := rig.proxyTo(rig.backend(func(w *wire, _ message) {
			w.send(response(200, length(size)))
			var err error
			for sent := 0; sent < size && err == nil; sent += len(piece) {
				w.SetWriteDeadline(time.Now().Add(200 * time.Millisecond))
				_, err = w.Write(piece)
			}
			stalled <- err
		}).addr)
		before := liveHeap()
		for range readers {
			p.dial().send(get())
		}
		for range readers {
			assert.ErrorIs(rig, receive(rig, stalled), os.ErrDeadlineExceeded, "the backend has to wait for the client")
		}
		assert.Less(rig, (liveHeap()-before)/readers, 256<<10, "bytes for each reader")
	})
}
