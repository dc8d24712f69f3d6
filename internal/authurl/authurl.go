// Package authurl parses and expands the URLs of external authentication, which
// may contain some of nginx's variables.
package authurl

import (
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"strings"

	"github.com/readdress/readdress/internal/hostname"
)

// A Request holds the values of the variables.
type Request struct {
	Scheme, Host, Target string // Host may have a port, and Target has the query
	Method, Address      string
}

var variables = map[string]func(*Request) string{
	"scheme":              func(r *Request) string { return r.Scheme },
	"pass_access_scheme":  func(r *Request) string { return r.Scheme },
	"http_host":           func(r *Request) string { return r.Host },
	"best_http_host":      func(r *Request) string { return r.Host },
	"request_uri":         func(r *Request) string { return r.Target },
	"escaped_request_uri": func(r *Request) string { return r.Target },
	"request_method":      func(r *Request) string { return url.PathEscape(r.Method) },
	"remote_addr":         func(r *Request) string { return r.Address },
	"host": func(r *Request) string {
		name, _ := hostname.Split(r.Host)
		return strings.ToLower(strings.TrimSuffix(name, "."))
	},
}

var (
	variable     = regexp.MustCompile(`\$(\{\w+\}|\w*)`)
	originOfURL  = regexp.MustCompile(`^(https?://)(.*?)(?:[/?]|\$\{?request_uri|$)`)
	hostVariable = regexp.MustCompile(`\$((best_http_|http_)?host\b|\{(best_http_|http_)?host\})`)
)

// A Template is a URL, or a part of one, with variables.
type Template []piece

// A piece is text, followed by a variable unless value is nil.
type piece struct {
	text   string
	value  func(*Request) string
	escape bool
}

// ParseTemplate parses text, which may be empty.
func ParseTemplate(text string) (t Template, err error) {
	if strings.ContainsFunc(text, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return nil, errors.New("the URL has white space or a character that is not ASCII: percent-encode it")
	}
	from, inQuery := 0, false
	for _, match := range variable.FindAllStringIndex(text, -1) {
		before, name := text[from:match[0]], strings.Trim(text[match[0]:match[1]], "${}")
		if variables[name] == nil {
			return nil, fmt.Errorf("the variable $%.64s is unsupported: use one such as $scheme, $host or $request_uri", name)
		}
		inQuery = inQuery || strings.Contains(before, "?")
		t, from = append(t, piece{before, variables[name], inQuery || name == "escaped_request_uri"}), match[1]
	}
	return append(t, piece{text: text[from:]}), nil
}

// Expand replaces the variables.
func (t Template) Expand(r *Request) string {
	var b strings.Builder
	for _, p := range t {
		b.WriteString(p.text)
		if p.escape {
			b.WriteString(url.QueryEscape(p.value(r)))
		} else if p.value != nil {
			b.WriteString(p.value(r))
		}
	}
	return b.String()
}

// A URL is the address of a service. Nothing in a request can change its origin.
type URL struct {
	Origin string // scheme://host:port, in which "$host" is the route's host
	target Template
}

// Parse parses an absolute URL. Its errors do not quote text, which may have a password.
func Parse(text string) (URL, error) {
	match := originOfURL.FindStringSubmatch(text)
	if match == nil {
		return URL{}, errors.New("this is not a valid URL: begin it with http:// or https://")
	}
	scheme, host, rest := match[1], match[2], text[len(match[1])+len(match[2]):]
	if _, err := hostname.Parse(hostVariable.ReplaceAllLiteralString(host, "host")); err != nil {
		return URL{}, errors.New("the host is not valid: write a name or $host, optionally with a port")
	}
	if _, err := url.Parse(scheme + "host/" + rest); err != nil {
		return URL{}, errors.New("the path is not valid: percent-encode its special characters")
	}
	target, err := ParseTemplate(rest)
	return URL{scheme + hostVariable.ReplaceAllLiteralString(host, "$host"), target}, err
}

// CheckHost reports an error if u needs the route's host, and that is not a single name.
func (u URL) CheckHost(routeHost string) error {
	if strings.Contains(u.Origin, "$host") && (routeHost == "" || routeHost[0] == '*') {
		return errors.New("the route serves hosts that it does not name, so a client could choose the host of this URL: write a fixed host")
	}
	return nil
}

// Expand returns the URL for a request to a route whose host has passed CheckHost.
func (u URL) Expand(r *Request, routeHost string) string {
	return strings.ReplaceAll(u.Origin, "$host", routeHost) + "/" + strings.TrimPrefix(u.target.Expand(r), "/")
}
