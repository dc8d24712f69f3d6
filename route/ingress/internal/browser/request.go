// Package browser makes up the requests that a route is likely to get, and follows a redirect as
// browsers do. They are guesses, which the caller runs through a Site.
package browser

import (
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/rewrite"
)

// A Request is a request without a body. It is comparable, and its pointer is a route.Request.
type Request struct {
	URL rewrite.URL // clean, with a scheme and a host

	method  string
	headers string // a line "Name: value" for each
}

// Method returns the method.
func (r *Request) Method() string { return r.method }

// Header returns the value of a header. Those that repeat a part of the URL change with it.
func (r *Request) Header(name string) (value string, ok bool) {
	switch {
	case isHostHeader(name):
		return r.URL.Host, true
	case isSchemeHeader(name):
		return r.URL.Scheme, true
	}
	for line := range strings.Lines(r.headers) {
		if key, value, _ := strings.Cut(line, ": "); strings.EqualFold(key, name) {
			return strings.TrimSuffix(value, "\n"), true
		}
	}
	return "", false
}

func isHostHeader(name string) bool {
	return strings.EqualFold(name, "Host") || strings.EqualFold(name, "X-Forwarded-Host")
}

func isSchemeHeader(name string) bool { return strings.EqualFold(name, "X-Forwarded-Proto") }

func followsURL(name string) bool { return isHostHeader(name) || isSchemeHeader(name) }

// connectionWords are in the names of the headers by which load balancers describe a request.
var connectionWords = []string{"forwarded", "original", "proto", "scheme", "ssl", "https", "visitor"}

// Unpredictable reports whether a header, such as X-Forwarded-Ssl, may have another value after a
// redirect, which [Request.Header] does not know.
func Unpredictable(name string) bool {
	if followsURL(name) {
		return false
	}
	name = strings.ToLower(name)
	return slices.ContainsFunc(connectionWords, func(word string) bool { return strings.Contains(name, word) })
}

// String returns the method, the URL and the headers in one line of bounded length.
func (r Request) String() string {
	text := r.method + " " + r.Address()
	if r.headers != "" {
		text += " with " + shorten(strings.ReplaceAll(strings.TrimSuffix(r.headers, "\n"), "\n", " and "))
	}
	return text
}

// Address returns the URL, of which it cuts off the end if that is long.
func (r Request) Address() string { return shorten(r.URL.String()) }

func shorten(text string) string {
	short := fmt.Sprintf("%.160s", text)
	if short != text {
		return short + "..."
	}
	return text
}
