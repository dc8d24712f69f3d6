package sitehttp_test

// This file speaks HTTP/1 without net/http's parser, which would repair or hide
// much of what the tests look for.

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"net"
	"net/http/httputil"
	"net/textproto"
	"strconv"
	"strings"
)

// A message is a request or response as it was on the wire. Its keys are:
//
//   - canonical header names, with the values of repeated lines joined by " | "
//   - "trailer " and a name
//   - "method", "target", "status", "proto" and "body"
//   - "interim", for the statuses of preceding 1xx responses
//   - "end", which is "broken" if the message is incomplete
type message map[string]string

func (m message) add(key, value string) {
	if old, ok := m[key]; ok {
		value = old + " | " + value
	}
	m[key] = value
}

// head returns a start line and header lines, with the blank line that ends them.
func head(start string, headers ...string) string {
	return strings.Join(append([]string{start}, headers...), "\r\n") + "\r\n\r\n"
}

// request returns the head of a request to site.test, such as "GET /".
func request(line string, headers ...string) string {
	return head(line+" HTTP/1.1\r\nHost: site.test", headers...)
}

func get(headers ...string) string  { return request("GET /api/x", headers...) }
func post(headers ...string) string { return request("POST /api/x", headers...) }

// upload returns a whole request with a body.
func upload(method, body string, headers ...string) string {
	return request(method+" /api/x", append(headers, length(len(body)))...) + body
}

// response returns the head of a response.
func response(status int, headers ...string) string {
	return head(fmt.Sprintf("HTTP/1.1 %d Status", status), headers...)
}

// ok returns a whole 200 response.
func ok(body string, headers ...string) string {
	return response(200, append(headers, length(len(body)))...) + body
}

const (
	chunked   = "Transfer-Encoding: chunked"
	lastChunk = "0\r\n\r\n"
	webSocket = "Connection: Upgrade\r\nUpgrade: websocket"
)

func length(n int) string   { return "Content-Length: " + strconv.Itoa(n) }
func chunk(s string) string { return fmt.Sprintf("%x\r\n%s\r\n", len(s), s) }

// A wire is one end of a connection.
type wire struct {
	net.Conn
	in *bufio.Reader
}

func newWire(c net.Conn) *wire { return &wire{c, bufio.NewReader(c)} }

// send ignores errors, because a peer may respond and close without reading.
func (w *wire) send(text string) { io.WriteString(w, text) }

// rest waits for the peer to close the connection, and returns what it sent.
func (w *wire) rest() string {
	data, err := io.ReadAll(w.in)
	if e, ok := err.(net.Error); ok && e.Timeout() {
		return string(data) + "(still open)"
	}
	return string(data)
}

// do sends a request and reads the final response.
func (w *wire) do(request string) message {
	go w.send(request)
	m := w.readFinalHead()
	if strings.HasPrefix(request, "HEAD ") {
		return m
	}
	return w.readBody(m)
}

// read reads a whole message.
func (w *wire) read() message { return w.readBody(w.readFinalHead()) }

func (w *wire) readFinalHead() message {
	var interim []string
	m := w.readHead()
	for ; strings.HasPrefix(m["status"], "1") && m["status"] != "101"; m = w.readHead() {
		interim = append(interim, m["status"])
	}
	for _, status := range interim {
		m.add("interim", status)
	}
	return m
}

func (w *wire) readHead() message {
	line, err := w.in.ReadString('\n')
	words := strings.Fields(line)
	switch {
	case err != nil || len(words) < 3:
		return message{"end": "broken"}
	case strings.HasPrefix(line, "HTTP/"):
		return w.readFields(message{"proto": words[0], "status": words[1]}, "")
	}
	return w.readFields(message{"method": words[0], "target": words[1], "proto": words[2]}, "")
}

func (w *wire) readFields(m message, prefix string) message {
	for {
		line, _ := w.in.ReadString('\n')
		if line == "\r\n" {
			return m
		}
		name, value, found := strings.Cut(line, ":")
		if !found || !strings.HasSuffix(value, "\r\n") {
			m["end"] = "broken"
			return m
		}
		m.add(prefix+textproto.CanonicalMIMEHeaderKey(name), textproto.TrimString(value))
	}
}

// readBody completes m by the rules of RFC 9112, section 6.3.
func (w *wire) readBody(m message) message {
	var body strings.Builder
	var err error
	switch status := m["status"]; {
	case m["end"] != "", status == "101", status == "204", status == "304":
	case m["Transfer-Encoding"] != "":
		if _, err = io.Copy(&body, w.chunks()); err == nil {
			w.readFields(m, "trailer ")
		}
	case m["Content-Length"] != "" || status == "":
		var n int64
		if n, err = strconv.ParseInt(cmp.Or(m["Content-Length"], "0"), 10, 64); err == nil {
			_, err = io.CopyN(&body, w.in, n)
		}
	default:
		_, err = io.Copy(&body, w.in)
	}
	m["body"] = body.String()
	if err != nil {
		m["end"] = "broken"
	}
	return m
}

func (w *wire) chunks() io.Reader { return httputil.NewChunkedReader(w.in) }

// take reads n bytes, or as many as there are.
func take(r io.Reader, n int) string {
	data := make([]byte, n)
	n, _ = io.ReadFull(r, data)
	return string(data[:n])
}
