package rewrite_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
)

func TestRawBytesInAResponseMatchTheirEscapes(t *testing.T) {
	for _, c := range []struct {
		action              rewrite.Action
		header, value, want string
	}{
		{rewrite.ReplacePathPrefix("/app", "/caf%C3%A9"), "Location", "/café/é", "/app/é"},
		{rewrite.ReplacePathPrefix("/app", "/a%20b%7C"), "Refresh", "0; url=/a b|/c", "0; url=/app/c"},
		{rewrite.ReplacePathPrefix("/app", "/caf%C3%A9"), "Set-Cookie", "a=1; Path=/café", "a=1; Path=/app"},
		{rewrite.ReplacePathPrefix("/app", "/a%5Cb"), "Location", `/a\b/c`, `/a\b/c`}, // to a browser, that is /a/b/c
		{rewrite.ReplacePathPrefix("/app", "/a%2Fb"), "Location", "/a/b/c", "/a/b/c"},
		{rewrite.ReplacePathPrefix("/app", "/a%25"), "Location", "/a%/c", "/a%/c"},
		{rewrite.RewritePathTemplate("/app/{id}", "/caf%C3%A9/{id}.html"), "Location", "/café/8.html", "/app/8"},
		{rewrite.RewriteURL("/app/{id}", "/caf%C3%A9?id={id}"), "Location", "/café?id=8", "/app/8"},
		{rewrite.RewriteURL("/app/{id}", "/caf%C3%A9?id={id}"), "Location", "/thé", "/thé"},
		{rewrite.RewritePathTemplate("/app/{id}", "/{id}/page"), "Set-Cookie", "a=1; Path=/a|b/page", "a=1; Path=/app/a|b"},
	} {
		_, v := inverseAfter("/app/7", "", actions(c.action))
		got, _ := inverseMethods[c.header](v, c.value)
		assert.Equal(t, c.want, got, "%v", c.action)
	}
}

func TestAnUpgradeOfTheRequestsOwnURLIsKeptInAnySpelling(t *testing.T) {
	for _, host := range []string{"shop.example", "shop.example:80"} {
		client := rewrite.URL{Scheme: "http", Host: host, Path: "/caf%C3%A9", RawQuery: "q=%C3%A9"}
		backend := client
		backend.Scheme = "https"
		for _, location := range []string{"https://shop.example/caf%C3%A9?q=%C3%A9", "https://shop.example/caf%c3%a9?q=é", "https://shop.example/café?q=%C3%A9"} {
			got, _ := rewrite.NewInverse(client, backend, rewrite.Result{}).Location(location)
			assert.Equal(t, location, got, "http would make a loop for %s", host)
		}
	}
}

func TestUnicodeAndPunycodeNameOneBackend(t *testing.T) {
	client := rewrite.URL{Scheme: "https", Host: "shop.example", Path: "/"}
	spellings := []string{"bücher.example", "BÜCHER.example.", "xn--bcher-kva.example"}
	for _, configured := range spellings {
		asBackend := rewrite.NewInverse(client, rewrite.URL{Scheme: "http", Host: configured + ":81", Path: "/"}, rewrite.Result{})
		asAlias := rewrite.NewInverse(client, rewrite.URL{Scheme: "http", Host: "web", Path: "/"}, rewrite.Result{}, configured+":81")
		for _, written := range append(spellings, "b%C3%BCcher.example") {
			for _, v := range []rewrite.Inverse{asBackend, asAlias} {
				location, _ := v.Location("http://" + written + ":81/a")
				assert.Equal(t, "https://shop.example/a", location, "%s for %s", written, configured)
				cookie, _ := v.SetCookie("a=1; Domain=." + written)
				assert.Equal(t, "a=1; Domain=shop.example", cookie, "%s for %s", written, configured)
			}
		}
		_, changed := asBackend.Location("http://bucher.example:81/a")
		assert.False(t, changed)
		destination, _ := asBackend.Destination("https://shop.example/b")
		assert.Equal(t, "http://xn--bcher-kva.example:81/b", destination)
	}
}

// Names are scanned eight bytes at a time, so the odd letter has to be tried in every position.
func TestALetterOfANameIsConvertedWhereverItStands(t *testing.T) {
	client := rewrite.URL{Scheme: "https", Host: "shop.example", Path: "/"}
	for length := 1; length <= 25; length++ {
		name := strings.Repeat("a", length)
		v := rewrite.NewInverse(client, rewrite.URL{Scheme: "http", Host: name, Path: "/"}, rewrite.Result{})
		for i := range length {
			for _, letter := range []string{"%61", "\uff41"} { // escaped, and in full width
				written := name[:i] + letter + name[i+1:]
				location, _ := v.Location("http://" + written + "/a")
				assert.Equal(t, "https://shop.example/a", location, written)
			}
		}
	}
}
