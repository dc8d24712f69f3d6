package traffictest

import (
	"bufio"
	"bytes"
	"fmt"
	"hash/crc32"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/readdress/readdress/internal/test/live"
)

var table = []struct {
	name    string
	try     func(*rig)
	applies func(*rig) bool // nil means always
}{
	{"escapes", escapes, nil},
	{"refused URL", refusedURL, nil},
	{"HEAD", head, nil},
	{"large and chunked uploads", uploads, nil},
	{"slow upload that is ignored", ignoredUpload, isHTTP1},
	{"upload that is answered early", earlyAnswer, isHTTP1},
	{"download that breaks off", brokenDownload, nil},
	{"100-continue", expectContinue, nil},
	{"X-Forwarded-For of a client", forwardedFor, nil},
	{"Authorization and cookies", credentials, nil},
	{"redirect and cookie", redirectAndCookie, nil},
	{"nosniff", nosniff, nil},
	{"WebSocket", webSocket, isHTTP1},
	{"declined upgrade with a body", declinedUpgrade, isHTTP1},
	{"events", events, nil},
	{"trailers", trailers, nil},
	{"server ends a stream first", serverEndsFirst, isFullDuplex},
	{"client leaves", clientLeaves, nil},
	{"dead backend", deadBackend, nil},
}

// HTTP/2 has neither an Upgrade header nor chunks.
func isHTTP1(r *rig) bool { return !r.http2 && !r.proxy.H2C }

// In HTTP/1, the server of net/http waits for the request's body before it answers.
func isFullDuplex(r *rig) bool { return r.http2 }

func showTarget(w http.ResponseWriter, req *http.Request) { io.WriteString(w, req.RequestURI) }

func flush(w http.ResponseWriter, text string) {
	io.WriteString(w, text)
	w.(http.Flusher).Flush()
}

func escapes(r *rig) {
	const target = "/caf%c3%A9%20%3F%25?z=1;y=%zz&a=b+c&z"
	r.serve(showTarget)
	r.expect(r.get("/app"+target), http.StatusOK, target)
	r.expect(r.get("/app/a%2Fb"), http.StatusOK, "/a%2Fb")
}

func refusedURL(r *rig) {
	r.serve(func(_ http.ResponseWriter, req *http.Request) { r.Errorf("the backend got %s", req.RequestURI) })
	r.equal("the status", r.get("/app/%2e%2e/secret").StatusCode, http.StatusBadRequest)
}

func head(r *rig) {
	r.serve(func(w http.ResponseWriter, req *http.Request) {
		r.equal("the method", req.Method, "HEAD")
		w.Header().Set("Content-Length", "1000")
	})
	res := r.send("HEAD", "/app/file", nil, nil)
	r.expect(res, http.StatusOK, "")
	r.equal("the length", res.ContentLength, int64(1000))
}

func uploads(r *rig) {
	r.serve(func(w http.ResponseWriter, req *http.Request) {
		sum := crc32.NewIEEE()
		io.Copy(sum, req.Body)
		fmt.Fprint(w, req.ContentLength, sum.Sum32())
	})
	data := bytes.Repeat([]byte("0123456"), 1<<20) // more than any buffer or window holds
	for length, body := range map[int]io.Reader{len(data): bytes.NewReader(data), -1: io.MultiReader(bytes.NewReader(data))} {
		r.expect(r.send("POST", "/app/file", nil, body), http.StatusOK, fmt.Sprint(length, crc32.ChecksumIEEE(data)))
	}
}

// Many clients read only once they have sent everything. If the proxy closes the connection after the
// backend's early answer, they get a failed write instead of that answer.
func ignoredUpload(r *rig) {
	answered := make(chan struct{})
	r.serveRaw(func(conn net.Conn, rest io.Reader) {
		io.WriteString(conn, "HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\nenough")
		close(answered)
		io.Copy(io.Discard, rest)
	})
	conn := r.dial()
	write := func(text string) {
		_, err := io.WriteString(conn, text)
		r.must(err)
	}
	const chunk = "6\r\na book\r\n"
	write("POST /app/file HTTP/1.1\r\nHost: shop.example\r\nTransfer-Encoding: chunked\r\n\r\n" + chunk)
	select {
	case <-answered:
	case <-r.ctx.Done():
	}
	for range 10 {
		time.Sleep(20 * time.Millisecond)
		write(chunk)
	}
	write("0\r\n\r\n")
	res, err := http.ReadResponse(bufio.NewReader(conn), nil)
	r.must(err)
	r.expect(res, http.StatusOK, "enough")
}

// The backend reports progress, so its answer begins while the client is still sending.
func earlyAnswer(r *rig) {
	const piece, pieces = 50_000, 12
	r.serve(func(w http.ResponseWriter, req *http.Request) {
		http.NewResponseController(w).EnableFullDuplex()
		flush(w, "begun")
		n, err := io.Copy(io.Discard, req.Body)
		fmt.Fprint(w, n, err)
	})
	stream, client := io.Pipe()
	defer client.Close()
	res := r.send("POST", "/app/file", nil, io.MultiReader(bytes.NewReader(make([]byte, piece)), stream))
	r.expectNext(res, "begun")
	for range pieces - 1 {
		client.Write(make([]byte, piece))
	}
	client.Close()
	r.expect(res, http.StatusOK, fmt.Sprint(piece*pieces, nil))
}

// The response has no length, so the client relies on the proxy not to mark its end.
func brokenDownload(r *rig) {
	received := make(chan struct{})
	r.serve(func(w http.ResponseWriter, _ *http.Request) {
		flush(w, "half")
		<-received
		panic(http.ErrAbortHandler)
	})
	res := r.get("/app/file")
	r.expectNext(res, "half")
	close(received)
	rest, err := io.ReadAll(res.Body)
	r.must(r.ctx.Err())
	r.equal("the rest", string(rest), "")
	if err == nil {
		r.Error("the download looks complete")
	}
}

// The client sends nothing until it gets the 100, which must not hide the final status.
func expectContinue(r *rig) {
	r.serve(func(w http.ResponseWriter, req *http.Request) {
		if req.URL.Path == "/locked" {
			w.WriteHeader(http.StatusLocked)
			return
		}
		body, _ := io.ReadAll(req.Body)
		w.WriteHeader(http.StatusInsufficientStorage)
		w.Write(body)
	})
	waiting := http.Header{"Expect": {"100-continue"}}
	r.expect(r.send("PUT", "/app/file", waiting, strings.NewReader("a book")), http.StatusInsufficientStorage, "a book")
	r.expect(r.send("PUT", "/app/locked", waiting, strings.NewReader("a book")), http.StatusLocked, "")
}

// The client is no balancer, whichever protocol it claims.
func forwardedFor(r *rig) {
	r.serve(func(w http.ResponseWriter, req *http.Request) { fmt.Fprint(w, req.Header["X-Forwarded-For"]) })
	loopback, _, _ := net.SplitHostPort(r.front)
	for _, proto := range []string{"http", "https"} {
		forged := http.Header{"X-Forwarded-For": {"192.0.2.1"}, "X-Forwarded-Proto": {proto}}
		r.expect(r.send("GET", "/app/cart", forged, nil), http.StatusOK, "["+loopback+"]")
	}
}

func credentials(r *rig) {
	const token, cookies = "Bearer a.b-c", `id=1; cart={"a": 1}` // net/http cannot parse the second
	r.serve(func(w http.ResponseWriter, req *http.Request) {
		w.Header()["Set-Cookie"] = []string{"a=1", "b=2"}
		fmt.Fprint(w, req.Header["Authorization"], req.Header["Cookie"])
	})
	res := r.send("GET", "/app/cart", http.Header{"Authorization": {token}, "Cookie": {cookies}}, nil)
	r.expect(res, http.StatusOK, "["+token+"] ["+cookies+"]")
	r.equal("the new cookies", fmt.Sprintf("%q", res.Header["Set-Cookie"]), `["a=1" "b=2"]`)
	r.expect(r.get("/app/cart"), http.StatusOK, "[] []") // the proxy has kept none for the next request
}

func redirectAndCookie(r *rig) {
	r.serve(func(w http.ResponseWriter, req *http.Request) {
		origins := map[string]string{
			"/by-host":    "http://" + req.Host,
			"/by-address": fmt.Sprint("http://", req.Context().Value(http.LocalAddrContextKey)),
		}
		w.Header().Set("Set-Cookie", "id=1; Path=/cart")
		http.Redirect(w, req, origins[req.URL.Path]+"/home", http.StatusFound)
	})
	for path, origin := range map[string]string{"/by-path": "", "/by-host": "http://shop.example", "/by-address": "http://shop.example"} {
		header := r.get("/app" + path).Header
		r.equal("the Location of "+path, header.Get("Location"), origin+"/app/home")
		r.equal("the cookie", header.Get("Set-Cookie"), "id=1; Path=/app/cart")
	}
}

func nosniff(r *rig) {
	r.serve(func(w http.ResponseWriter, _ *http.Request) {
		w.Header()["Content-Type"] = nil
		w.Header().Set("X-Content-Type-Options", "nosniff")
		io.WriteString(w, "<html><script>alert(1)</script>")
	})
	r.equal("the type", r.get("/app/upload").Header.Get("Content-Type"), "*/*")
}

var upgrade = http.Header{"Connection": {"Upgrade"}, "Upgrade": {"websocket"}}

// The backend returns one message, and then ends the tunnel.
func webSocket(r *rig) {
	const message = "ping"
	r.serveRaw(func(conn net.Conn, rest io.Reader) {
		io.WriteString(conn, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSet-Cookie: id=1; Path=/\r\n\r\n")
		io.CopyN(conn, rest, int64(len(message)))
	})
	res := r.send("GET", "/app/socket", upgrade, nil)
	r.equal("the cookie", res.Header.Get("Set-Cookie"), "id=1; Path=/app")
	if tunnel, ok := res.Body.(io.Writer); ok {
		io.WriteString(tunnel, message)
	}
	r.expect(res, http.StatusSwitchingProtocols, message)
}

// Unless the connection ends, some backends read the body as another request.
func declinedUpgrade(r *rig) {
	r.serve(func(w http.ResponseWriter, req *http.Request) {
		body, _ := io.ReadAll(req.Body)
		fmt.Fprintf(w, "%s, closing: %t", body, req.Close)
	})
	r.expect(r.send("POST", "/app/socket", upgrade, strings.NewReader("a book")), http.StatusOK, "a book, closing: true")
}

func events(r *rig) {
	received := make(chan struct{})
	r.serve(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/event-stream")
		flush(w, "data: 1\n\n")
		<-received
		flush(w, "data: 2\n\n")
	})
	res := r.get("/app/events")
	r.expectNext(res, "data: 1\n\n")
	close(received)
	r.expect(res, http.StatusOK, "data: 2\n\n")
}

func trailers(r *rig) {
	r.serve(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Trailer", "Announced")
		flush(w, "a book")
		w.Header().Set("Announced", "1")
		w.Header().Set(http.TrailerPrefix+"Unannounced", "2")
	})
	res := r.get("/app/file")
	r.expect(res, http.StatusOK, "a book")
	r.equal("the trailer", fmt.Sprint(res.Trailer), "map[Announced:[1] Unannounced:[2]]")
}

// The client sends one message and keeps its half of the stream open, as one of gRPC does.
func serverEndsFirst(r *rig) {
	const message = "ping"
	received := make(chan struct{})
	r.serve(func(w http.ResponseWriter, req *http.Request) {
		http.NewResponseController(w).EnableFullDuplex()
		io.CopyN(w, req.Body, int64(len(message)))
		flush(w, "")
		<-received // by now, the proxy waits for another message
		w.Header().Set(http.TrailerPrefix+"Grpc-Status", "0")
	})
	stream, client := io.Pipe()
	defer client.Close()
	go io.WriteString(client, message)
	res := r.send("POST", "/app/chat", nil, stream)
	r.expectNext(res, message)
	close(received)
	r.expect(res, http.StatusOK, "")
	r.equal("the trailer", res.Trailer.Get("Grpc-Status"), "0")
}

func clientLeaves(r *rig) {
	noticed := make(chan struct{})
	r.serve(func(w http.ResponseWriter, req *http.Request) {
		flush(w, "first")
		<-req.Context().Done()
		close(noticed)
	})
	r.expectNext(r.get("/app/events"), "first")
	r.leave()
	select {
	case <-noticed:
	case <-time.After(live.Patience):
		r.Error("the backend's request is still open")
	}
}

func deadBackend(r *rig) {
	r.proxyTo(live.ReserveAddr(r))
	r.expect(r.get("/app/cart"), http.StatusBadGateway, "Bad Gateway\n")
	for _, header := range []http.Header{nil, {"Expect": {"100-continue"}}} {
		r.expect(r.send("POST", "/app/cart", header, strings.NewReader("a book")), http.StatusBadGateway, "Bad Gateway\n")
	}
}
