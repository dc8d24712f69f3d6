package browser

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
)

var page = Request{URL: rewrite.URL{Scheme: "http", Host: "a", Path: "/b/c/d;p", RawQuery: "q"}, method: "GET"}

// The first rows are from RFC 3986, section 5.4, and the others from the URL standard.
func TestLocations(t *testing.T) {
	for location, want := range map[string]string{
		"g": "http://a/b/c/g", "./g": "http://a/b/c/g", "g/": "http://a/b/c/g/", "/g": "http://a/g", "//g": "http://g/",
		"?y": "http://a/b/c/d;p?y", "g?y#s": "http://a/b/c/g?y", "#s": "http://a/b/c/d;p?q", ";x": "http://a/b/c/;x",
		".": "http://a/b/c/", "..": "http://a/b/", "../../../g": "http://a/g", "g?y/../x": "http://a/b/c/g?y/../x", "g:h": "",

		`\\g\h`: "http://g/h", "HTTPS://G:443?y": "https://g/?y", "http://g:443": "http://g:443/", "/é?": "http://a/%C3%A9?",
		"https://": "", "//g:x": "",
	} {
		next, ok := page.Follow(302, location)
		if assert.Equal(t, want != "", ok, location) && ok {
			assert.Equal(t, want, next.URL.String(), location)
		}
	}
}

func TestMethods(t *testing.T) {
	for status, want := range map[int]string{301: "GET PUT HEAD", 302: "GET PUT HEAD", 303: "GET GET HEAD", 307: "POST PUT HEAD", 308: "POST PUT HEAD", 300: "", 304: ""} {
		var methods []string
		for _, method := range []string{"POST", "PUT", "HEAD"} {
			if next, ok := (Request{URL: page.URL, method: method}).Follow(status, "/"); ok {
				methods = append(methods, next.Method())
			}
		}
		assert.Equal(t, want, strings.Join(methods, " "), status)
	}
}

func TestTextIsBounded(t *testing.T) {
	long := strings.Repeat("x", 5000)
	r := Request{URL: rewrite.URL{Path: "/" + long}, method: "GET", headers: "A: " + long + "\n"}
	assert.Less(t, len(r.String()), 400)
}
