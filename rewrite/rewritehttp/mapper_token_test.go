package rewritehttp_test

// The second cookie for a token against forged requests.

import (
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func TestOnlyANarrowedTokenGetsACopy(t *testing.T) {
	for sent, want := range map[string]string{
		"XSRF-TOKEN=7; Path=/":                       "XSRF-TOKEN=7; Path=/api | XSRF-TOKEN=7; Path=/",
		"csrftoken=7; path = /; Secure":              "csrftoken=7; path = /api; Secure | csrftoken=7; path = /; Secure",
		"_Csrf=; Max-Age=0; Path=/":                  "_Csrf=; Max-Age=0; Path=/api | _Csrf=; Max-Age=0; Path=/",
		"csrf=7; Path=/; Domain=web":                 "csrf=7; Path=/api; Domain=shop.example | csrf=7; Path=/; Domain=shop.example",
		"csrf=HttpOnly; Path=/; Comment=no HttpOnly": "csrf=HttpOnly; Path=/api; Comment=no HttpOnly | csrf=HttpOnly; Path=/; Comment=no HttpOnly",
		"csrf=7; Path=/; HttpOnly":                   "csrf=7; Path=/api; HttpOnly",
		"csrf=7; httponly =yes; Path=/":              "csrf=7; httponly =yes; Path=/api",
		"csrf=7; Path=/admin":                        "csrf=7; Path=/api/admin",
		"csrf=7":                                     "csrf=7",
		"id=csrf; Path=/":                            "id=csrf; Path=/api",
		"__Host-csrf=7; Path=/; Secure":              "__Host-csrf=7; Path=/; Secure",
		"csrf=\x00; Path=/":                          "",
	} {
		for _, proxy := range []http.Handler{newProxy("http://web", addingCookies(sent).ServeHTTP), proxyThrough("http://web", addingCookies(sent))} {
			cookies := responseHeader(rewritehttp.Mount("/api", proxy), read(t, "GET /api/me"))["Set-Cookie"]
			assert.Equal(t, want, strings.Join(cookies, " | "))
		}
	}
}

func TestATokenWhosePathSomebodyHasChosenGetsNoCopy(t *testing.T) {
	app := sendingHeader("Set-Cookie", "csrf=7; Path=/")
	mappedTo := func(path string) http.Handler {
		mappings, err := rewrite.CompileMappings([]rewrite.Mapping{{Kind: rewrite.MapCookiePath, From: "/", To: path}}, nil)
		require.NoError(t, err)
		return adjusted(newProxy("http://web", app), func(r *http.Request) rewrite.Inverse { return rewritehttp.Inverse(r).With(mappings) })
	}
	atItsBase := newProxy("http://web/store", sendingHeader("Set-Cookie", "csrf=7; Path=/store"))
	for name, c := range map[string]struct {
		handler http.Handler
		want    string
	}{
		"a mapping":                  {rewritehttp.Mount("/api/v1", mappedTo("/own")), "/own"},
		"one that agrees":            {rewritehttp.Mount("/api/v1", mappedTo("/api/v1")), "/api/v1"},
		"one to /, in nested mounts": {rewritehttp.Mount("/api", rewritehttp.Mount("/v1", mappedTo("/"))), "/api"},
		"Public":                     {rewritehttp.Mount("/api", rewritehttp.Public(app, rewrite.MapCookiePath)), "/"},
		"no prefix":                  {rewritehttp.Handler(nil, nil, app), "/"},
		"/ only between two mounts":  {rewritehttp.Mount("/api", rewritehttp.Handler(rules(), nil, atItsBase)), "/api"},
	} {
		assert.Equal(t, []string{"csrf=7; Path=" + c.want}, responseHeader(c.handler, read(t, "GET /api/v1/me"))["Set-Cookie"], name)
	}
}

func TestAnotherCookieIsNotTakenForTheCopy(t *testing.T) {
	proxy := newProxy("http://web", sendingHeader("Set-Cookie", "csrf=1; Path=/"))
	own := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Add("Set-Cookie", "csrf=own; Path=/; HttpOnly")
		proxy.ServeHTTP(w, r)
	})
	assert.Equal(t, []string{"csrf=own; Path=/api; HttpOnly", "csrf=1; Path=/api", "csrf=1; Path=/"},
		responseHeader(rewritehttp.Mount("/api", own), read(t, "GET /api/me"))["Set-Cookie"])
}

func TestEveryPageCanReadTheLatestToken(t *testing.T) {
	rng := testseed.Rand(t, 234, 2)
	for range 1000 {
		s := randomStack(rng)
		jar, _ := cookiejar.New(nil)
		page := shopURL(s.prefix + "/cart")
		jar.SetCookies(page, []*http.Cookie{{Name: "csrf", Value: "old", Path: s.prefix}})
		res := s.visit(page, jar, http.Header{"Send-Cookie": {"csrf=new; Path=/"}})
		require.Equal(t, []string{"csrf=new; Path=" + s.prefix, "csrf=new; Path=/"}, res.Header["Set-Cookie"], s.description)
		require.Equal(t, "[csrf=new]", fmt.Sprint(jar.Cookies(shopURL("/"))), s.description)
		require.NotContains(t, fmt.Sprint(jar.Cookies(page)), "old", s.description)
		s.visit(page, jar, http.Header{"Send-Cookie": {"csrf=; Max-Age=0; Path=/"}})
		require.Empty(t, jar.Cookies(page), s.description)
	}
}
