// Package livetest compares the library with real servers on loopback: nginx, HAProxy,
// Apache, and node as a judge of URLs. It also builds and runs the manual's servers, and puts
// real applications behind its proxies.
package livetest

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/readdress/readdress/internal/test/live"
)

// requests is how many requests a server is sent.
func requests(t *testing.T) int {
	t.Helper()
	text := os.Getenv("READDRESS_LIVE_REQUESTS")
	if text == "" {
		return 200
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		t.Fatalf("READDRESS_LIVE_REQUESTS=%q: write a number such as 2000", text)
	}
	return n
}

const patience = live.Patience

// A server is a running program that listens on addr.
type server struct {
	t       *testing.T
	addr    string
	process *os.Process // nil unless it comes from start
}

// start is live.Start for a server that the test sends requests to.
func start(t *testing.T, addr, dir, config, path string, args ...string) *server {
	t.Helper()
	return &server{t, addr, live.Start(t, addr, dir, config, path, args...)}
}

// get sends a request, byte for byte, and returns the answer and its body.
func (s *server) get(host, target string, header fields) (*http.Response, string) {
	s.t.Helper()
	resp, body, err := s.tryGet(host, target, header)
	if err != nil {
		s.t.Fatalf("GET %q: %v", target, err)
	}
	return resp, body
}

func (s *server) tryGet(host, target string, header fields) (*http.Response, string, error) {
	conn, err := net.DialTimeout("tcp", s.addr, patience)
	if err != nil {
		return nil, "", err
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(patience))
	request := header.Method() + " " + target + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n"
	for name, value := range header {
		if name != methodField {
			request += name + ": " + value + "\r\n"
		}
	}
	if _, err := io.WriteString(conn, request+"\r\n"); err != nil {
		return nil, "", err
	}
	resp, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		return nil, "", err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	return resp, string(body), err
}

// answer is what a server makes of a request: the URL that its upstream, an
// echo, saw, or the status of an answer of its own.
func (s *server) answer(host, target string) string {
	s.t.Helper()
	resp, body := s.get(host, target, nil)
	if seen, ok := strings.CutPrefix(body, "echo "); ok && resp.StatusCode == http.StatusOK {
		return seen
	}
	return strconv.Itoa(resp.StatusCode)
}

// echo starts an upstream that answers each request with "echo ", its Host and
// its target, byte for byte.
func echo(t *testing.T) (addr string) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for {
			conn, err := l.Accept()
			if errors.Is(err, net.ErrClosed) {
				return
			}
			if err == nil {
				go answerEcho(conn)
			}
		}
	}()
	return l.Addr().String()
}

func answerEcho(conn net.Conn) {
	defer conn.Close()
	r := bufio.NewReader(conn)
	line := func() string {
		text, _ := r.ReadString('\n')
		return strings.TrimSuffix(text, "\r\n")
	}
	request, host := line(), ""
	for field := line(); field != ""; field = line() {
		if name, value, ok := strings.Cut(field, ":"); ok && strings.EqualFold(name, "Host") {
			host = strings.TrimSpace(value)
		}
	}
	target := strings.TrimSuffix(request, " HTTP/1.1")
	target = strings.TrimSuffix(target, " HTTP/1.0")
	_, target, _ = strings.Cut(target, " ")
	body := "echo http://" + host + target
	fmt.Fprintf(conn, "HTTP/1.1 200 OK\r\nContent-Length: %d\r\nConnection: close\r\n\r\n%s", len(body), body)
}
