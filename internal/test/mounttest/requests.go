package mounttest

// The requests to the application.

import (
	"context"
	"io"
	"net/http"
	"strings"
)

// A request is sent with GET, unless prepare changes that.
type request struct {
	target    string
	prepare   func(*http.Request)
	shows     string // in the transcript, so that two equal failures do not pass
	endless   bool   // the client leaves after the first line
	onlyHTTP1 bool
}

var requests = []request{
	{target: "/request?a=%2F&b;c", shows: "/request?a=%2F&b;c"},
	{target: "/request", prepare: posting("application/x-www-form-urlencoded", "a=posted"), shows: "posted"},
	{target: "/upload", prepare: Upload, shows: "body: 9000"},
	{target: "/stream", endless: true, shows: "body: data:"},
	{target: "/upgrade", prepare: askForUpgrade, onlyHTTP1: true, shows: "body: ping"},
	{target: "/trailers", prepare: addTrailer, shows: "Announced:[7] Late:[1]"},
	{target: "/deadline", prepare: stall, shows: "timed out: true"},
	{target: "/files/docs/a.txt", shows: "Content-Length:[10000]"},
	{target: "/files/docs/a.txt", prepare: func(r *http.Request) { r.Header.Set("Range", "bytes=2-4") }, shows: "body: 234"},
	{target: "/files/docs", shows: "docs/]"},
	{target: "/docs", shows: "/docs/]"},
	{target: "/redirect", shows: "/login?next=1#form"},
	{target: "/secure", shows: "Location:[https://"},
	{target: "/unreadable", shows: "/sorry"},
	{target: "/cookie", shows: "Set-Cookie:[id=1; Path="},
	{target: "/users/a%2Fb", shows: "body: user a"},
	{target: "/missing", shows: "404"},
}

// Upload makes r post a form whose field "file" has 9000 bytes.
func Upload(r *http.Request) {
	const head = "--cut\r\nContent-Disposition: form-data; name=file; filename=a.txt\r\n\r\n"
	posting("multipart/form-data; boundary=cut", head+strings.Repeat("x", 9000)+"\r\n--cut--\r\n")(r)
}

func posting(contentType, body string) func(*http.Request) {
	return func(r *http.Request) {
		r.Method, r.Body = http.MethodPost, io.NopCloser(strings.NewReader(body))
		r.Header.Set("Content-Type", contentType)
	}
}

func askForUpgrade(r *http.Request) {
	r.Header.Set("Connection", "Upgrade")
	r.Header.Set("Upgrade", "echo")
}

func addTrailer(r *http.Request) {
	posting("text/plain", "text")(r)
	r.Trailer = http.Header{"Checksum": {"7"}}
}

// stall gives r a body of which nothing comes.
func stall(r *http.Request) {
	body, sender := io.Pipe()
	context.AfterFunc(r.Context(), func() { sender.Close() })
	r.Method, r.Body = http.MethodPost, body
}
