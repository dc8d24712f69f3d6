// Package variable parses text with nginx's variables, and looks up their values in
// a request.
package variable

import (
	"cmp"
	"net/textproto"
	"regexp"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/internal/text/hostname"
)

// A Request holds the values of the variables.
type Request struct {
	Scheme, Host, Target string // Host may have a port, and Target has the query
	Method, Address      string

	// The Basic variables do not need these.
	Path   string // after rewriting
	Port   int
	Header interface {
		Header(name string) (string, bool)
	} // may be nil
}

func (r *Request) header(name string) (value string) {
	if r.Header != nil {
		value, _ = r.Header.Header(name)
	}
	return value
}

// id returns the proxy's identifier for the request, if Header knows one.
func (r *Request) id() string {
	if h, ok := r.Header.(interface{ RequestID() string }); ok {
		return h.RequestID()
	}
	return ""
}

func (r *Request) query() string {
	_, query, _ := strings.Cut(r.Target, "?")
	return query
}

// A Func returns the value of a variable.
type Func func(*Request) string

// Basic returns the variable with the given name if it depends only on the request
// line, the host and the client's address. Otherwise it returns nil.
func Basic(name string) Func {
	switch name {
	case "scheme", "pass_access_scheme":
		return func(r *Request) string { return r.Scheme }
	case "http_host", "best_http_host":
		return func(r *Request) string { return r.Host }
	case "request_uri":
		return func(r *Request) string { return r.Target }
	case "request_method":
		return func(r *Request) string { return r.Method }
	case "remote_addr":
		return func(r *Request) string { return r.Address }
	case "host":
		return func(r *Request) string {
			name, _ := hostname.Split(r.Host)
			return strings.ToLower(strings.TrimSuffix(name, "."))
		}
	}
	return nil
}

// Any returns the variable with the given name, or nil if it is unsupported.
func Any(name string) Func {
	switch family, key, _ := strings.Cut(name, "_"); {
	case Basic(name) != nil:
		return Basic(name)
	case name == "uri":
		return func(r *Request) string { return r.Path }
	case name == "args", name == "query_string":
		return (*Request).query
	case name == "is_args":
		return func(r *Request) string { return "?"[:min(len(r.query()), 1)] }
	case name == "server_port", name == "pass_port":
		return func(r *Request) string { return strconv.Itoa(r.Port) }
	case name == "proxy_add_x_forwarded_for":
		return func(r *Request) string { return strings.TrimPrefix(r.header("X-Forwarded-For")+", "+r.Address, ", ") }
	case name == "request_id":
		return (*Request).id
	case name == "req_id":
		return func(r *Request) string { return cmp.Or(r.header("X-Request-Id"), r.id()) }
	case key == "":
	case family == "http":
		key = textproto.CanonicalMIMEHeaderKey(strings.ReplaceAll(key, "_", "-"))
		return func(r *Request) string { return r.header(key) }
	case family == "arg":
		return func(r *Request) string { return find(r.query(), "&", key) }
	case family == "cookie":
		return func(r *Request) string { return find(r.header("Cookie"), ";", key) }
	}
	return nil
}

// find returns the first value of key in a list of pairs, without decoding it.
func find(list, separator, key string) string {
	for pair := range strings.SplitSeq(list, separator) {
		if name, value, ok := strings.Cut(strings.TrimSpace(pair), "="); ok && strings.EqualFold(name, key) {
			return value
		}
	}
	return ""
}

// A Piece is text, followed by a variable unless Value is nil.
type Piece struct {
	Text, Name string
	Value      Func
}

var reference = regexp.MustCompile(`\$(\{\w+\}|\w*)`)

// Parse splits text at each $name and ${name}, all of which lookup must know.
func Parse(text string, lookup func(name string) Func) (pieces []Piece, err error) {
	from := 0
	for _, match := range reference.FindAllStringIndex(text, -1) {
		p := Piece{Text: text[from:match[0]], Name: strings.Trim(text[match[0]:match[1]], "${}")}
		p.Value = lookup(p.Name)
		if p.Value == nil {
			return nil, cause.Unsupportedf("the variable $%.64s is unsupported: use one such as $scheme, $host or $request_uri", p.Name)
		}
		pieces, from = append(pieces, p), match[1]
	}
	return append(pieces, Piece{Text: text[from:]}), nil
}
