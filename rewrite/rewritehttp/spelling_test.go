package rewritehttp_test

// Equal spellings of a host or path are mapped back alike, wherever the mapping is done.

import (
	"crypto/tls"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// answering returns a handler that sends one header.
func answering(name, value string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { w.Header().Set(name, value) }
}

// belowApp returns the ways to serve a backend at target below /app.
func belowApp(target string, backend http.HandlerFunc) map[string]http.Handler {
	trim := rewrite.TrimPathPrefix("/app")
	return map[string]http.Handler{
		"NewProxy in a mount":          rewritehttp.Mount("/app", newProxy(target, backend)),
		"NewProxy behind a Middleware": behindRules(newProxy(target, backend), trim),
		"SetUpstream in a mount":       rewritehttp.Mount("/app", proxyThrough(target, backend)),
		"ModifyResponse in a mount":    rewritehttp.Mount("/app", modifying(proxyThrough(target, backend))),
		"ModifyResponse":               behindRules(modifying(proxyThrough(target, backend)), trim),
	}
}

// headerOf returns one header of the response to r.
func headerOf(h http.Handler, r *http.Request, name string) string {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w.Result().Header.Get(name)
}

func TestADefaultPortInTheHostChangesNothing(t *testing.T) {
	setHost := rules(rewrite.SetHost("web"))
	withoutDefaultPort := func(location string) string {
		u, _ := url.Parse(location)
		u.Host = strings.TrimSuffix(u.Host, map[string]string{"http": ":80", "https": ":443"}[u.Scheme])
		return u.String()
	}
	for _, location := range []string{"http://shop.example/b", "https://shop.example/b", "https://shop.example/a", "http://web/b", "https://web/a", "https:///b"} {
		backend := answering("Location", location)
		for _, target := range []string{"http://web", "https://web"} {
			handlers := belowApp(target, backend)
			handlers["a handler in a mount"] = rewritehttp.Mount("/app", backend)
			handlers["SetHost in a mount"] = rewritehttp.Mount("/app", rewritehttp.Handler(setHost, nil, newProxy(target, backend)))
			handlers["SetHostname"] = rewritehttp.Handler(rules(rewrite.TrimPathPrefix("/app"), rewrite.SetHostname("web")), nil, newProxy(target, backend))
			handlers["SetHost around a mount"] = rewritehttp.Handler(setHost, nil, rewritehttp.Mount("/app", newProxy(target, backend)))
			handlers["a ResponseWriter"] = behindRules(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				mapping := rewritehttp.NewResponseWriter(w, func() rewrite.Inverse { return rewritehttp.Inverse(r) })
				defer mapping.Finish()
				backend(mapping, r)
			}), rewrite.TrimPathPrefix("/app"))

			for name, h := range handlers {
				for _, client := range []struct {
					port       string
					tls        *tls.ConnectionState
					isBalanced bool
				}{{":80", nil, false}, {":443", new(tls.ConnectionState), false}, {":443", nil, true}} {
					ask := func(host string) string {
						r := read(t, "GET /app/a")
						r.Host, r.TLS = host, client.tls
						trusting := rewritehttp.TrustHTTPS(h, func(*http.Request) bool { return client.isBalanced })
						return withoutDefaultPort(headerOf(trusting, r, "Location"))
					}
					assert.Equal(t, ask("shop.example"), ask("shop.example"+client.port), "%s, %s from %s, %+v", name, location, target, client)
				}
			}
		}
	}
}

func TestABasePathIsRemovedInAnySpelling(t *testing.T) {
	spellings := []string{"/caf%C3%A9%20bar", "/café bar", "/caf%c3%a9 bar"}
	for _, base := range spellings {
		for _, written := range spellings {
			for name, h := range belowApp("http://web"+base, answering("Location", "http://web"+written+"/login")) {
				assert.Equal(t, "http://shop.example/app/login", headerOf(h, read(t, "GET /app/a"), "Location"), "%s, %s for %s", name, written, base)
			}
			for name, h := range belowApp("http://web"+base, answering("Set-Cookie", "a=1; Path="+written)) {
				assert.Equal(t, "a=1; Path=/app", headerOf(h, read(t, "GET /app/a"), "Set-Cookie"), "%s, %s for %s", name, written, base)
			}
		}
	}
}

func TestABasePathThatRestoresThePrefixIsNotDoubled(t *testing.T) {
	for _, cookie := range []string{"a=1; Path=/caf%C3%A9", "a=1; Path=/caf%c3%a9", "a=1; Path=/café"} {
		h := rewritehttp.Handler(rules(rewrite.TrimPathPrefix("/café")), nil, proxyThrough("http://web/café", answering("Set-Cookie", cookie)))
		assert.Equal(t, cookie, headerOf(h, read(t, "GET /caf%C3%A9/a"), "Set-Cookie"))
	}
}

func TestATargetInUnicodeIsRecognizedInPunycode(t *testing.T) {
	for _, c := range []struct{ header, value, want string }{
		{"Location", "http://xn--bcher-kva.example:81/login", "http://shop.example/app/login"},
		{"Set-Cookie", "a=1; Domain=xn--bcher-kva.example", "a=1; Domain=shop.example"},
	} {
		for name, h := range belowApp("http://bücher.example:81", answering(c.header, c.value)) {
			assert.Equal(t, c.want, headerOf(h, read(t, "GET /app/a"), c.header), name)
		}
	}
}
