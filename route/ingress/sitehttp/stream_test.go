package sitehttp_test

// This file tests exchanges in which the order of events matters. Each test plays
// both client and backend, so a proxy that holds bytes back makes it time out.

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// puppet starts a backend whose connections the test itself reads and writes. The
// function next waits for the head of a request.
func (rig *testRig) puppet() (addr string, next func() *wire) {
	wires := make(chan *wire, 16)
	b := rig.backend(func(w *wire, _ message) {
		rig.adopt(w.Conn)
		wires <- w
		<-rig.Context().Done()
	})
	return b.addr, func() *wire { return receive(rig, wires) }
}

// begin sends the start of a request through a new proxy, and returns both ends.
func (rig *testRig) begin(request string) (p *proxy, client, upstream *wire) {
	addr, next := rig.puppet()
	p = rig.proxyTo(addr)
	client = p.dial()
	client.send(request)
	return p, client, next()
}

// arrives checks that text is next in r.
func (rig *testRig) arrives(r io.Reader, text string) {
	rig.Helper()
	require.Equal(rig, text, take(r, len(text)))
}

func TestStreams(t *testing.T) {
	events := []string{"data: 1\n\n", "data: 2\n\n", "data: 3\n\n"}
	bothPaths(t, func(rig *testRig) {
		for name, contentType := range map[string]string{"server-sent events": "text/event-stream", "chunks": "text/plain"} {
			rig.run(name, func(rig *testRig) {
				_, client, upstream := rig.begin(get())
				upstream.send(response(200, chunked, "Content-Type: "+contentType))
				rig.expect(client.readHead(), message{"status": "200", "Content-Type": contentType})
				body := client.chunks()
				for _, event := range events {
					upstream.send(chunk(event))
					rig.arrives(body, event)
				}
				upstream.send(lastChunk)
				assert.Empty(rig, rig.readAll(body))
			})
		}
		rig.run("known length", func(rig *testRig) {
			_, client, upstream := rig.begin(get())
			upstream.send(response(200, length(6)) + "abc")
			rig.expect(client.readHead(), message{"status": "200"})
			rig.arrives(client.in, "abc")
			upstream.send("def")
			rig.arrives(client.in, "def")
		})
		rig.run("both ways at once", func(rig *testRig) {
			_, client, upstream := rig.begin(post(chunked) + chunk("hello"))
			up, down := upstream.chunks(), client.chunks()
			rig.arrives(up, "hello")
			upstream.send(response(200, chunked))
			rig.expect(client.readHead(), message{"status": "200"})
			for _, event := range events {
				client.send(chunk(event))
				rig.arrives(up, event)
				upstream.send(chunk(event))
				rig.arrives(down, event)
			}
			client.send(lastChunk)
			assert.Empty(rig, rig.readAll(up))
			upstream.send(lastChunk)
			assert.Empty(rig, rig.readAll(down))
		})
		rig.run("early hints", func(rig *testRig) {
			_, client, upstream := rig.begin(get())
			upstream.send(response(103, "Link: </a.css>"))
			rig.expect(client.readHead(), message{"status": "103", "Link": "</a.css>"})
			upstream.send(ok("abc"))
			rig.expect(client.read(), message{"status": "200", "body": "abc"})
		})
	})
}

func TestAnAnswerDoesNotOvertakeThe100Continue(t *testing.T) {
	bothPaths(t, func(rig *testRig) {
		_, client, upstream := rig.begin(post(length(3), "Expect: 100-continue"))
		upstream.send(response(100) + response(200, length(3)))
		rig.expect(client.readHead(), message{"status": "100"})
		client.send("abc")
		rig.arrives(upstream.in, "abc")
		upstream.send("cba")
		rig.expect(client.read(), message{"status": "200", "body": "cba"})
	})
}

func TestHeavyEarlyResponses(t *testing.T) {
	expecting := post(length(3), "Expect: 100-continue")
	bothPaths(t, func(rig *testRig) {
		rig.run("100-continue accepted", func(rig *testRig) {
			_, client, upstream := rig.begin(expecting)
			upstream.send(response(100))
			rig.expect(client.readHead(), message{"status": "100"})
			client.send("abc")
			rig.arrives(upstream.in, "abc")
			upstream.send(ok(""))
			rig.expect(client.read(), message{"status": "200", "interim": ""})
		})
		for _, connection := range []string{"close", "keep-alive"} {
			rig.run("100-continue refused with "+connection, func(rig *testRig) {
				_, client, upstream := rig.begin(expecting)
				upstream.send(response(401, length(2), "Connection: "+connection) + "no")
				rig.expect(client.read(), message{"status": "401", "interim": "", "body": "no"})
			})
		}
		refuses := func(w *wire, _ message) { w.send(response(401, length(2)) + "no"); <-rig.Context().Done() }
		rig.run("upload of 10 MB refused", func(rig *testRig) {
			p := rig.proxyTo(rig.backend(inTurn(refuses, echoes)).addr)
			rig.expect(p.do(upload("POST", kilobytes(10<<10))), message{"status": "401", "body": "no"})
			rig.expect(p.do(upload("POST", "next")), message{"body": "next"})
		})
		rig.run("the rest of a refused body is not a request", func(rig *testRig) {
			b := rig.backend(inTurn(refuses, echoes))
			w := rig.proxyTo(b.addr).dial()
			rig.expect(w.do(post(length(100<<10+len(get())))+kilobytes(100)), message{"status": "401", "body": "no"})
			w.send(get() + request("GET /other", "Connection: close"))
			assert.Regexp(rig, `^$|^HTTP/1.1 404`, w.rest())
			assert.EqualValues(rig, 1, b.requests.Load())
		})
	})
	// A caller's http.Transport may report the failed write instead of the response.
	newRig(t).run("upload refused by a backend that closes at once", func(rig *testRig) {
		p := rig.proxyTo(rig.backend(func(w *wire, _ message) {
			take(w.in, 64<<10)
			w.send(response(401, length(2), "Connection: close") + "no")
			w.Close()
		}).addr)
		assert.Equal(rig, map[string]int{"401": scaled(t, 50)}, p.tally(scaled(t, 50), upload("POST", kilobytes(10<<10))))
	})
	newRig(t).simulate("100-continue ignored", func(rig *testRig) {
		w := rig.proxyTo(rig.backend(echoes).addr).dial()
		w.send(expecting)
		rig.expect(w.readHead(), message{"status": "100"})
		rig.expect(w.do("abc"), message{"body": "abc"})
	})
}

func TestWebSocket(t *testing.T) {
	// Either side may send its first bytes together with the handshake.
	open := func(rig *testRig) (p *proxy, client, upstream *wire) {
		p, client, upstream = rig.begin(get("Connection: keep-alive, upgrade", "Upgrade: WebSocket") + "early")
		upstream.send(response(101, webSocket, "Sec-WebSocket-Accept: key") + "welcome")
		rig.expect(client.readHead(), message{"status": "101", "Connection": "Upgrade", "Upgrade": "websocket", "Sec-Websocket-Accept": "key"})
		rig.arrives(client.in, "welcome")
		rig.arrives(upstream.in, "early")
		return p, client, upstream
	}
	bothPaths(t, func(rig *testRig) {
		rig.run("the backend closes", func(rig *testRig) {
			p, client, upstream := open(rig)
			client.send("ping")
			rig.arrives(upstream.in, "ping")
			upstream.send("pong")
			upstream.Close()
			assert.Equal(rig, "pong", client.rest())
			client.Close()

			rec := receive(rig, p.records)
			assert.Equal(rig, 101, rec.Status)
			assert.EqualValues(rig, len("early"+"ping"), rec.BytesIn)
			assert.EqualValues(rig, len("welcome"+"pong"), rec.BytesOut)
		})
		rig.run("the client closes its half", func(rig *testRig) {
			_, client, upstream := open(rig)
			client.send("ping")
			client.Conn.(*net.TCPConn).CloseWrite()
			assert.Equal(rig, "ping", upstream.rest())
			upstream.send("pong")
			upstream.Close()
			assert.Equal(rig, "pong", client.rest())
		})
	})
}

// offer holds the headers that propose an upgrade, or accept it.
const offer = "Connection: Upgrade\r\nUpgrade: tcp"

func TestUpgradeWithBody(t *testing.T) {
	long := kilobytes(300)
	bothPaths(t, func(rig *testRig) {
		for name, tt := range map[string]struct{ head, rest, body string }{
			"short":  {post(offer, length(2)) + "{}", "", "{}"},
			"long":   {post(offer, length(len(long))) + long[:40<<10], long[40<<10:], long},
			"chunks": {post(offer, chunked) + chunk("a"), chunk("bc") + lastChunk, "abc"},
		} {
			for _, early := range []bool{false, true} {
				rig.run(fmt.Sprintf("%s, answered early: %v", name, early), func(rig *testRig) {
					p := rig.proxyTo(rig.backend(func(w *wire, r message) {
						if early {
							w.send(response(101, offer))
						}
						rig.expect(w.readBody(r), message{"Upgrade": "tcp", "body": tt.body})
						if !early {
							w.send(response(101, offer))
						}
						io.Copy(w, w.in)
						w.Close()
					}).addr)
					client := p.dial()
					client.send(tt.head)
					time.Sleep(20 * time.Millisecond) // lets an early answer overtake the rest
					client.send(tt.rest)
					rig.expect(client.readHead(), message{"status": "101", "Upgrade": "tcp"})
					client.send("ping")
					rig.arrives(client.in, "ping")
					client.Close()
					assert.EqualValues(rig, len(tt.body+"ping"), receive(rig, p.records).BytesIn)
				})
			}
		}
		rig.run("that is declined", func(rig *testRig) {
			w := rig.proxyTo(rig.named("no")).dial()
			for _, body := range []string{"{}", long, "{}"} {
				rig.expect(w.do(upload("POST", body, offer)), message{"status": "200", "body": "no"})
			}
		})
		rig.simulate("that the backend accepts and never reads", func(rig *testRig) {
			b := rig.backend(func(w *wire, _ message) { w.send(response(101, offer)); <-rig.Context().Done() })
			rig.expect(rig.proxyTo(b.addr).do(upload("POST", long, offer)), message{"status": "504"})
		})
		rig.simulate("that the client never finishes", func(rig *testRig) {
			b := rig.backend(func(w *wire, _ message) { go w.send(response(101, offer)); w.rest() })
			rig.expect(rig.proxyTo(b.addr).do(post(offer, chunked)+chunk("a")), message{"status": "408"})
		})
	})
}

// The mock backend ignores "close".
func TestDeclinedUpgradeWithBodyEndsItsConnection(t *testing.T) {
	fixedOffer := []ingress.HeaderOp{{Name: "Connection", Value: "upgrade"}, {Name: "Upgrade", Value: "tcp"}}
	bothPaths(t, func(rig *testRig) {
		for name, tt := range map[string]struct {
			request    string
			ops        []ingress.HeaderOp
			connection string
			conns      int
		}{
			"short":                     {upload("GET", "{}", offer), nil, "Upgrade, close", 2},
			"long":                      {upload("POST", kilobytes(300), offer), nil, "Upgrade, close", 2},
			"chunks":                    {post(offer, chunked) + chunk("a") + lastChunk, nil, "Upgrade, close", 2},
			"the route sets Connection": {upload("POST", "{}", offer), fixedOffer[:1], "upgrade, close", 2},
			"the route offers":          {upload("POST", "{}"), fixedOffer, "upgrade, close", 2},
			"no body":                   {post(offer, length(0)), nil, "Upgrade", 1},
			"withdrawn":                 {upload("POST", "{}", "Connection: Upgrade", "Upgrade: h2c"), nil, "", 1},
		} {
			rig.simulate(name, func(rig *testRig) {
				b := rig.backend(func(w *wire, r message) { replies(ok(r["Connection"]))(w, r) })
				e := api(b.addr)
				e.RequestHeaders = tt.ops
				client := rig.proxy(sitehttp.Options{}, e).dial()
				rig.expect(client.do(tt.request), message{"status": "200", "body": tt.connection})
				for range 2 {
					rig.expect(client.do(get()), message{"status": "200"})
				}
				assert.EqualValues(rig, tt.conns, b.conns.Load())
			})
		}
	})
}

// flushingLate makes a Transport stall between reporting a request as written and flushing it,
// as it can on a busy machine.
func flushingLate(transport *http.Transport, stall time.Duration) roundTripper {
	return func(r *http.Request) (*http.Response, error) {
		trace := httptrace.ContextClientTrace(r.Context())
		report := trace.WroteRequest
		trace.WroteRequest = func(info httptrace.WroteRequestInfo) {
			report(info)
			time.Sleep(stall)
		}
		return transport.RoundTrip(r)
	}
}

func TestTunnelDoesNotOvertakeBody(t *testing.T) {
	for name, tt := range map[string]struct {
		chunks, buffered   bool
		stall, readTimeout time.Duration
	}{
		"known length":             {stall: 10 * time.Second},
		"buffered chunks":          {chunks: true, buffered: true, stall: 10 * time.Second},
		"chunks":                   {chunks: true, stall: 200 * time.Millisecond},
		"chunks and short timeout": {chunks: true, stall: time.Millisecond, readTimeout: 10 * time.Millisecond},
	} {
		for _, body := range []string{"abc", kilobytes(5), kilobytes(41)} {
			newRig(t).simulate(fmt.Sprintf("%s, %d bytes", name, len(body)), func(rig *testRig) {
				entry := api(rig.backend(func(w *wire, r message) {
					w.send(response(101, offer))
					rig.expect(w.readBody(r), message{"body": body})
					io.Copy(w, w.in)
				}).addr)
				entry.BufferRequest, entry.Timeouts.Read = tt.buffered, tt.readTimeout
				transport := rig.newTransport()
				transport.DialContext = rig.dialContext
				client := rig.proxy(sitehttp.Options{Transport: flushingLate(transport, tt.stall)}, entry).dial()
				if tt.chunks {
					client.send(post(offer, chunked) + chunk(body) + lastChunk)
				} else {
					client.send(upload("POST", body, offer))
				}
				rig.expect(client.readHead(), message{"status": "101"})
				client.send("ping")
				rig.arrives(client.in, "ping")
			})
		}
	}
}

// Only chunks through a Transport delay a tunnel, and the end of the request's context during
// that time does not close it.
func TestTunnelDelay(t *testing.T) {
	inChunks := post(offer, chunked) + chunk("abc") + lastChunk
	accepts := func(w *wire, r message) {
		replies(response(101, offer))(w, r)
		io.Copy(w, w.in)
		w.Close()
	}
	bothPaths(t, func(rig *testRig) {
		for name, request := range map[string]string{
			"no body":      get(offer),
			"known length": upload("POST", kilobytes(41), offer),
			"chunks":       inChunks,
		} {
			rig.simulate(name, func(rig *testRig) {
				var want time.Duration
				if rig.transport && request == inChunks {
					want = 250 * time.Millisecond
				}
				entry := api(rig.backend(accepts).addr)
				entry.Timeouts.Request = 10 * time.Millisecond
				client := rig.proxy(sitehttp.Options{}, entry).dial()
				start := time.Now()
				client.send(request)
				rig.expect(client.readHead(), message{"status": "101"})
				assert.Equal(rig, want, time.Since(start))
				client.send("ping")
				rig.arrives(client.in, "ping")
			})
		}
	})
}

func TestClientLeaves(t *testing.T) {
	bothPaths(t, func(rig *testRig) {
		for _, tt := range []struct {
			name, request, response string
			logged                  int
		}{
			{"before the response", get(), "", 499},
			{"after its upload", upload("POST", "aaa"), "", 499},
			{"during its upload", post(length(1<<20)) + kilobytes(100), "", 400},
			{"during its chunks", post(chunked) + chunk("aaa"), "", 400},
			{"during the response", get(), response(200, chunked) + chunk("aaa"), 200},
		} {
			rig.run(tt.name, func(rig *testRig) {
				addr, next := rig.puppet()
				p := rig.proxyTo(addr)
				client := p.dial()
				client.send(tt.request)
				upstream := next()
				if tt.response != "" {
					upstream.send(tt.response)
					client.readHead()
				}
				client.Close()
				assert.NotRegexp(rig, `still open|`+lastChunk, upstream.rest())
				rec := receive(rig, p.records)
				assert.Error(rig, rec.Err)
				assert.Equal(rig, 1, rec.Attempts)
				assert.Equal(rig, tt.logged, rec.Status)

				client = p.dial()
				client.send(get())
				next().send(ok("next"))
				rig.expect(client.read(), message{"body": "next"})
			})
		}
	})
}
