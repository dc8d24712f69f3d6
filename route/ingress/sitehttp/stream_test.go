package sitehttp_test

// This file tests exchanges in which the order of events matters. Each test plays
// both client and backend, so a proxy that holds bytes back makes it time out.

import (
	"fmt"
	"io"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// puppet starts a backend whose connections the test itself reads and writes. The
// function next waits for the head of a request.
func (t *rig) puppet() (addr string, next func() *wire) {
	wires := make(chan *wire, 16)
	b := t.backend(func(w *wire, _ message) {
		t.adopt(w.Conn)
		wires <- w
		<-t.Context().Done()
	})
	return b.addr, func() *wire { return receive(t, wires) }
}

// begin sends the start of a request through a new proxy, and returns both ends.
func (t *rig) begin(request string) (p *proxy, client, upstream *wire) {
	addr, next := t.puppet()
	p = t.proxyTo(addr)
	client = p.dial()
	client.send(request)
	return p, client, next()
}

// arrives checks that text is next in r.
func (t *rig) arrives(r io.Reader, text string) {
	t.Helper()
	require.Equal(t, text, take(r, len(text)))
}

func TestStreams(t *testing.T) {
	events := []string{"data: 1\n\n", "data: 2\n\n", "data: 3\n\n"}
	bothPaths(t, func(t *rig) {
		for name, contentType := range map[string]string{"server-sent events": "text/event-stream", "chunks": "text/plain"} {
			t.run(name, func(t *rig) {
				_, client, upstream := t.begin(get())
				upstream.send(response(200, chunked, "Content-Type: "+contentType))
				t.expect(client.readHead(), message{"status": "200", "Content-Type": contentType})
				body := client.chunks()
				for _, event := range events {
					upstream.send(chunk(event))
					t.arrives(body, event)
				}
				upstream.send(lastChunk)
				assert.Empty(t, t.readAll(body))
			})
		}
		t.run("known length", func(t *rig) {
			_, client, upstream := t.begin(get())
			upstream.send(response(200, length(6)) + "abc")
			t.expect(client.readHead(), message{"status": "200"})
			t.arrives(client.in, "abc")
			upstream.send("def")
			t.arrives(client.in, "def")
		})
		t.run("both ways at once", func(t *rig) {
			_, client, upstream := t.begin(post(chunked) + chunk("hello"))
			up, down := upstream.chunks(), client.chunks()
			t.arrives(up, "hello")
			upstream.send(response(200, chunked))
			t.expect(client.readHead(), message{"status": "200"})
			for _, event := range events {
				client.send(chunk(event))
				t.arrives(up, event)
				upstream.send(chunk(event))
				t.arrives(down, event)
			}
			client.send(lastChunk)
			assert.Empty(t, t.readAll(up))
			upstream.send(lastChunk)
			assert.Empty(t, t.readAll(down))
		})
		t.run("early hints", func(t *rig) {
			_, client, upstream := t.begin(get())
			upstream.send(response(103, "Link: </a.css>"))
			t.expect(client.readHead(), message{"status": "103", "Link": "</a.css>"})
			upstream.send(ok("abc"))
			t.expect(client.read(), message{"status": "200", "body": "abc"})
		})
	})
}

func TestEarlyResponses(t *testing.T) {
	expecting := post(length(3), "Expect: 100-continue")
	bothPaths(t, func(t *rig) {
		t.run("100-continue accepted", func(t *rig) {
			_, client, upstream := t.begin(expecting)
			upstream.send(response(100))
			t.expect(client.readHead(), message{"status": "100"})
			client.send("abc")
			t.arrives(upstream.in, "abc")
			upstream.send(ok(""))
			t.expect(client.read(), message{"status": "200", "interim": ""})
		})
		for _, connection := range []string{"close", "keep-alive"} {
			t.run("100-continue refused with "+connection, func(t *rig) {
				_, client, upstream := t.begin(expecting)
				upstream.send(response(401, length(2), "Connection: "+connection) + "no")
				t.expect(client.read(), message{"status": "401", "interim": "", "body": "no"})
			})
		}
		refuses := func(w *wire, _ message) { w.send(response(401, length(2)) + "no"); <-t.Context().Done() }
		t.run("upload of 10 MB refused", func(t *rig) {
			p := t.proxyTo(t.backend(inTurn(refuses, echoes)).addr)
			t.expect(p.do(upload("POST", kilobytes(10<<10))), message{"status": "401", "body": "no"})
			t.expect(p.do(upload("POST", "next")), message{"body": "next"})
		})
		t.run("the rest of a refused body is not a request", func(t *rig) {
			b := t.backend(inTurn(refuses, echoes))
			w := t.proxyTo(b.addr).dial()
			t.expect(w.do(post(length(100<<10+len(get())))+kilobytes(100)), message{"status": "401", "body": "no"})
			w.send(get() + request("GET /other", "Connection: close"))
			assert.Regexp(t, `^$|^HTTP/1.1 404`, w.rest())
			assert.EqualValues(t, 1, b.requests.Load())
		})
	})
	// A caller's http.Transport may report the failed write instead of the response.
	newRig(t).run("upload refused by a backend that closes at once", func(t *rig) {
		p := t.proxyTo(t.backend(func(w *wire, _ message) {
			take(w.in, 64<<10)
			w.send(response(401, length(2), "Connection: close") + "no")
			w.Close()
		}).addr)
		assert.Equal(t, map[string]int{"401": scaled(50)}, p.tally(scaled(50), upload("POST", kilobytes(10<<10))))
	})
	newRig(t).simulate("100-continue ignored", func(t *rig) {
		w := t.proxyTo(t.backend(echoes).addr).dial()
		w.send(expecting)
		t.expect(w.readHead(), message{"status": "100"})
		t.expect(w.do("abc"), message{"body": "abc"})
	})
}

func TestWebSocket(t *testing.T) {
	// Either side may send its first bytes together with the handshake.
	open := func(t *rig) (p *proxy, client, upstream *wire) {
		p, client, upstream = t.begin(get("Connection: keep-alive, upgrade", "Upgrade: WebSocket") + "early")
		upstream.send(response(101, webSocket, "Sec-WebSocket-Accept: key") + "welcome")
		t.expect(client.readHead(), message{"status": "101", "Connection": "Upgrade", "Upgrade": "websocket", "Sec-Websocket-Accept": "key"})
		t.arrives(client.in, "welcome")
		t.arrives(upstream.in, "early")
		return p, client, upstream
	}
	bothPaths(t, func(t *rig) {
		t.run("the backend closes", func(t *rig) {
			p, client, upstream := open(t)
			client.send("ping")
			t.arrives(upstream.in, "ping")
			upstream.send("pong")
			upstream.Close()
			assert.Equal(t, "pong", client.rest())
			client.Close()

			rec := receive(t, p.records)
			assert.Equal(t, 101, rec.Status)
			assert.EqualValues(t, len("early"+"ping"), rec.BytesIn)
			assert.EqualValues(t, len("welcome"+"pong"), rec.BytesOut)
		})
		t.run("the client closes its half", func(t *rig) {
			_, client, upstream := open(t)
			client.send("ping")
			client.Conn.(*net.TCPConn).CloseWrite()
			assert.Equal(t, "ping", upstream.rest())
			upstream.send("pong")
			upstream.Close()
			assert.Equal(t, "pong", client.rest())
		})
	})
}

func TestUpgradeWithBody(t *testing.T) {
	const offer = "Connection: Upgrade\r\nUpgrade: tcp"
	long := kilobytes(300)
	bothPaths(t, func(t *rig) {
		for name, tt := range map[string]struct{ head, rest, body string }{
			"short":  {post(offer, length(2)) + "{}", "", "{}"},
			"long":   {post(offer, length(len(long))) + long[:40<<10], long[40<<10:], long},
			"chunks": {post(offer, chunked) + chunk("a"), chunk("bc") + lastChunk, "abc"},
		} {
			for _, early := range []bool{false, true} {
				t.run(fmt.Sprintf("%s, answered early: %v", name, early), func(t *rig) {
					p := t.proxyTo(t.backend(func(w *wire, r message) {
						if early {
							w.send(response(101, offer))
						}
						t.expect(w.readBody(r), message{"Upgrade": "tcp", "body": tt.body})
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
					t.expect(client.readHead(), message{"status": "101", "Upgrade": "tcp"})
					client.send("ping")
					t.arrives(client.in, "ping")
					client.Close()
					assert.EqualValues(t, len(tt.body+"ping"), receive(t, p.records).BytesIn)
				})
			}
		}
		t.run("that is declined", func(t *rig) {
			w := t.proxyTo(t.named("no")).dial()
			for _, body := range []string{"{}", long, "{}"} {
				t.expect(w.do(upload("POST", body, offer)), message{"status": "200", "body": "no"})
			}
		})
		t.simulate("that the backend accepts and never reads", func(t *rig) {
			b := t.backend(func(w *wire, _ message) { w.send(response(101, offer)); <-t.Context().Done() })
			t.expect(t.proxyTo(b.addr).do(upload("POST", long, offer)), message{"status": "504"})
		})
		t.simulate("that the client never finishes", func(t *rig) {
			b := t.backend(func(w *wire, _ message) { go w.send(response(101, offer)); w.rest() })
			t.expect(t.proxyTo(b.addr).do(post(offer, chunked)+chunk("a")), message{"status": "408"})
		})
	})
}

func TestClientLeaves(t *testing.T) {
	bothPaths(t, func(t *rig) {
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
			t.run(tt.name, func(t *rig) {
				addr, next := t.puppet()
				p := t.proxyTo(addr)
				client := p.dial()
				client.send(tt.request)
				upstream := next()
				if tt.response != "" {
					upstream.send(tt.response)
					client.readHead()
				}
				client.Close()
				assert.NotRegexp(t, `still open|`+lastChunk, upstream.rest())
				rec := receive(t, p.records)
				assert.Error(t, rec.Err)
				assert.Equal(t, 1, rec.Attempts)
				assert.Equal(t, tt.logged, rec.Status)

				client = p.dial()
				client.send(get())
				next().send(ok("next"))
				t.expect(client.read(), message{"body": "next"})
			})
		}
	})
}
