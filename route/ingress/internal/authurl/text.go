package authurl

import (
	"strconv"

	"github.com/readdress/readdress/route/ingress/internal/variable"
)

// Headers is what the Header of a Request must be for a Template from ParseText.
type Headers interface {
	Header(name string) (string, bool)
	User() string // of basic authentication, unverified
}

// ParseText parses a header value or a cache key, which may also use the request's
// headers, cookies and parameters. Their values are not escaped.
func ParseText(text string) (t Template, err error) {
	pieces, err := variable.Parse(text, func(name string) variable.Func {
		switch name {
		case "remote_user":
			return func(r *Request) string { return r.Header.(Headers).User() }
		case "uri", "server_port", "pass_port", "request_id", "proxy_add_x_forwarded_for":
			return nil // a guard does not know them
		}
		return variable.Any(name)
	})
	for _, p := range pieces {
		t = append(t, piece{text: p.Text, value: p.Value})
	}
	return t, err
}

// Key is like Expand, but gives different results whenever one of the variables differs.
func (t Template) Key(r *Request) (key []byte) {
	for _, p := range t {
		if p.value != nil {
			key = strconv.AppendQuote(key, p.value(r))
		}
	}
	return key
}
