package browser

// This file makes the request that follows a redirect, by the Fetch and URL standards of the WHATWG.

import (
	"strings"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
)

// MaxRedirects is how many redirects browsers follow before they give up.
const MaxRedirects = 20

var resolving = rewrite.Input{DotSegments: rewrite.ResolveDotSegments}

// Follow returns the request that a browser sends when r gets this answer, if it sends one.
func (r Request) Follow(status int, location string) (next Request, ok bool) {
	switch status {
	case 301, 302:
		if r.method == "POST" {
			r.method = "GET"
		}
	case 303:
		if r.method != "HEAD" {
			r.method = "GET"
		}
	case 307, 308:
	default:
		return Request{}, false
	}
	r.URL, ok = resolve(r.URL, location)
	return r, ok
}

// resolve returns the http or https URL that a location on the page base leads to.
func resolve(base rewrite.URL, location string) (u rewrite.URL, ok bool) {
	location, _, _ = strings.Cut(location, "#")
	path, query, hasQuery := strings.Cut(location, "?")
	path = strings.ReplaceAll(path, `\`, "/")
	first, _, _ := strings.Cut(path, "/")
	u, ok = base, true
	switch {
	case location == "":
		return base, true
	case path == "":
	case strings.HasPrefix(path, "//"):
		u, ok = parseAbsolute(base.Scheme + ":" + path)
	case strings.Contains(first, ":"):
		u, ok = parseAbsolute(path)
	case first == "":
		u.Path = path
	default:
		u.Path = base.Path[:strings.LastIndexByte(base.Path, '/')+1] + path
	}
	u.RawQuery, u.ForceQuery = query, hasQuery && query == ""
	if !ok {
		return u, false
	}
	err := resolving.Clean(&u, nil)
	return u, err == nil
}

// parseAbsolute returns a URL with its host as browsers send it.
func parseAbsolute(text string) (u rewrite.URL, ok bool) {
	u, err := rewrite.Parse(text)
	if err != nil {
		return u, false
	}
	if name, port := hostname.Split(u.Host); port == hostname.DefaultPort(u.Scheme) {
		u.Host = name
	}
	u.Host, err = hostname.Parse(u.Host)
	return u, err == nil
}
