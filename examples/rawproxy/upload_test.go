package main

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
)

// The client sends more than the sockets can hold, and reads its answer only after that.
func TestAnEarlyAnswerReachesTheClient(t *testing.T) {
	address := start(t, func(w http.ResponseWriter, r *http.Request) {
		conn, _, _ := w.(http.Hijacker).Hijack()
		defer conn.Close()
		switch r.URL.Path {
		case "/length":
			io.WriteString(conn, "HTTP/1.1 413 Too Large\r\nContent-Length: 0\r\n\r\n")
		case "/eof":
			io.WriteString(conn, "HTTP/1.1 413 Too Large\r\n\r\n")
		}
	})
	body := strings.Repeat("x", 16<<20)
	for _, framed := range []string{
		fmt.Sprintf("Content-Length: %d\r\n\r\n%s", len(body), body),
		fmt.Sprintf("Transfer-Encoding: chunked\r\n\r\n%x\r\n%s\r\n0\r\n\r\n", len(body), body),
	} {
		for path, want := range map[string]int{"/api/length": 413, "/api/eof": 413, "/api/crash": 502, "/unknown": 404} {
			conn, r := dial(t, address)
			status, _, _ := ask(t, conn, r, "POST "+path+" HTTP/1.1\r\nHost: shop.example\r\n"+framed)
			if status != want {
				t.Errorf("%s: got %d, want %d", path, status, want)
			}
			if path != "/api/length" { // only that answer keeps the connection
				continue
			}
			status, _, _ = ask(t, conn, r, "GET /account HTTP/1.1\r\nHost: shop.example\r\n\r\n")
			if status != 308 {
				t.Errorf("the next request got %d, want 308", status)
			}
		}
	}
}

type brokenConn struct {
	net.Conn
	writes int
}

func (c *brokenConn) Write([]byte) (int, error) {
	c.writes++
	return 0, io.ErrClosedPipe
}

func TestNothingIsSentAfterAFailedWrite(t *testing.T) {
	client, _ := net.Pipe()
	defer client.Close()
	upstream := new(brokenConn)
	up := &upload{client: client, upstream: upstream}
	io.WriteString(up, "head")
	io.WriteString(up, "body")
	if upstream.writes != 1 {
		t.Errorf("got %d writes, want 1", upstream.writes)
	}
}
