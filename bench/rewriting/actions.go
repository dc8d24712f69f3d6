package rewriting

import (
	"net/url"
	"strings"

	"github.com/readdress/readdress/rewrite"
)

// An actionCase is compared with what a program does with the standard library, which neither
// keeps the bytes of the URL nor checks the values that it moves.
type actionCase struct {
	name     string
	action   rewrite.Action
	in, want string
	std      func(u *rewrite.URL)
}

func withValues(change func(u *rewrite.URL, q url.Values)) func(*rewrite.URL) {
	return func(u *rewrite.URL) {
		q, _ := url.ParseQuery(u.RawQuery)
		change(u, q)
		u.RawQuery = q.Encode()
	}
}

var actionCases = []actionCase{
	{"query-into-path", rewrite.RewriteURL("/index.php?p={id}", "/posts/{id}"), "http://a.example/index.php?lang=en&p=12345", "http://a.example/posts/12345?lang=en",
		withValues(func(u *rewrite.URL, q url.Values) {
			if u.Path == "/index.php" && q.Get("p") != "" {
				u.Path = "/posts/" + url.PathEscape(q.Get("p"))
				q.Del("p")
			}
		})},
	{"host-into-path", rewrite.RewriteURL("{t}.shop.example/{rest...}", "/t/{t}/{rest}"), "http://acme.shop.example/cart/7", "http://acme.shop.example/t/acme/cart/7",
		func(u *rewrite.URL) {
			if tenant, ok := strings.CutSuffix(strings.ToLower((&url.URL{Host: u.Host}).Hostname()), ".shop.example"); ok {
				u.Path = "/t/" + tenant + u.Path
			}
		}},
	{"delete-prefix", rewrite.DeleteQueryPrefix("utm_"), "http://a.example/?q=go&utm_source=mail&utm_medium=news", "http://a.example/?q=go",
		withValues(func(_ *rewrite.URL, q url.Values) {
			for name := range q {
				if strings.HasPrefix(name, "utm_") {
					delete(q, name)
				}
			}
		})},
	{"default-pair", rewrite.DefaultQuery("ui", "en"), "http://a.example/?page=2&q=go", "http://a.example/?page=2&q=go&ui=en",
		withValues(func(_ *rewrite.URL, q url.Values) {
			if !q.Has("ui") {
				q.Set("ui", "en")
			}
		})},
	{"lower-path", rewrite.LowerPath(), "http://a.example/Docs/Getting-Started", "http://a.example/docs/getting-started",
		func(u *rewrite.URL) { u.Path = strings.ToLower(u.Path) }},
}
