package diff

import (
	"strings"
	"testing"
)

func TestAccessLog(t *testing.T) {
	const head = `192.0.2.1 - - [01/Mar/2026:10:00:00 +0000] `
	for _, c := range []struct{ line, want string }{
		{head + `"GET /a?b=c HTTP/1.1" 200 12`, "GET /a?b=c"},
		{head + `"POST /a HTTP/2.0" 200 12 "https://ref.example/" "agent"`, "POST /a"},
		{head + `"GET http://shop.example/a HTTP/1.1" 200 12`, "GET http://shop.example/a"},
		{head + `"GET /a b HTTP/1.1" 400 0`, "GET /a b"},
		{head + `"GET /\"q\" HTTP/1.1" 200 1`, `GET /"q"`},
		{head + `"GET /\\ HTTP/1.1" 200 1`, `GET /\`},
		{head + `"GET /\xC3\xA9 HTTP/1.1" 200 1`, "GET /é"},
		{`2001:db8::1 - a "b" [01/Mar/2026:10:00:00 +0000] "GET / HTTP/1.0" 200 1`, "GET /"},
		{head + `"-" 400 0`, ""},
		{head + `"\x16\x03\x01" 400 0`, ""},
		{head + `"GET /a" 200 1`, ""},
		{head + `"OPTIONS * HTTP/1.1" 200 1`, ""},
		{head + `"CONNECT shop.example:443 HTTP/1.1" 400 1`, ""},
		{head + `"GET / HTTP/1.1`, ""},
		{head + `"GET /\xZZ HTTP/1.1" 200 1`, ""},
		{"", ""},
		{"nonsense", ""},
	} {
		method, target, ok := ParseLogLine(c.line)
		got := strings.TrimSpace(method + " " + target)
		if got != c.want || ok != (c.want != "") {
			t.Errorf("%s\n got %q, %v\nwant %q", c.line, got, ok, c.want)
		}
	}
}
