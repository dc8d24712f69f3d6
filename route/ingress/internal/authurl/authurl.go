// Package authurl parses and expands the URLs of external authentication, which
// may contain some of nginx's variables.
package authurl

import (
	"errors"
	"net/url"
	"regexp"
	"strings"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/route/ingress/internal/variable"
)

// A Request holds the values of the variables.
type Request = variable.Request

func lookup(name string) variable.Func {
	switch name {
	case "escaped_request_uri":
		return variable.Basic("request_uri")
	case "request_method":
		return func(r *Request) string { return url.PathEscape(r.Method) }
	}
	return variable.Basic(name)
}

var (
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
	pieces, err := variable.Parse(text, lookup)
	inQuery := false
	for _, p := range pieces {
		inQuery = inQuery || strings.Contains(p.Text, "?")
		t = append(t, piece{p.Text, p.Value, inQuery && p.Value != nil || p.Name == "escaped_request_uri"})
	}
	return t, err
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
