package guard_test

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAuthServiceAndBackendGetNoForgedHeaders(t *testing.T) {
	r := serve(with(byService, values{"auth-response-headers": "x-user, X-Groups,Authorization", "rewrite-target": "/inner"}))
	req := httptest.NewRequest("POST", "http://h/cart?id=1", strings.NewReader("body"))
	req.RemoteAddr, req.Header = outsider, http.Header{
		"Cookie": {"session=ann"}, "Authorization": {"Bearer token"}, "Content-Length": {"4"},
		"X_user": {"root"}, "X-Groups": {"admins"},
		"X-Original-Url": {"http://h/public"}, "X-Forwarded-Uri": {"/public"}, "X-Real-Ip": {"192.0.2.1"},
	}
	w := r.do(req)
	require.Equal(t, 200, w.Code)
	assert.ElementsMatch(t, []string{"session=renewed", "cart=1"}, w.Header()["Set-Cookie"])

	assert.Equal(t, "GET http://auth/check", r.asked.Method+" "+r.asked.URL.String())
	assert.Nil(t, r.asked.Body)
	assert.Equal(t, http.Header{
		"Cookie": {"session=ann"}, "Authorization": {"Bearer token"}, "X-Groups": {"admins"}, "Via": {"1.1 readdress-auth"},
		"X-Original-Url": {"http://h/cart?id=1"}, "X-Original-Uri": {"/cart?id=1"}, "X-Original-Method": {"POST"}, "X-Sent-From": {"nginx-ingress-controller"},
		"X-Scheme":  {"http"},
		"X-Real-Ip": {"203.0.113.1"}, "X-Forwarded-For": {"203.0.113.1"}, "X-Auth-Request-Redirect": {"/cart?id=1"},
	}, r.asked.Header)

	assert.EqualValues(t, 4, r.forwarded.ContentLength)
	assert.Equal(t, []string{"ann"}, r.forwarded.Header["X-User"])
	for _, name := range []string{"X_user", "X-Groups", "Authorization", "X-Private"} {
		assert.NotContains(t, r.forwarded.Header, name)
	}
}

func TestClientCannotSetOrRemoveAnAuthResponseHeader(t *testing.T) {
	r := serve(with(byService, byAddress, values{"auth-response-headers": "X-User", "satisfy": "any"}))
	require.Equal(t, 200, r.get(insider, "/", "X-User", "root").Code)
	assert.Empty(t, r.forwarded.Header["X-User"], "the service was not asked")
	require.Equal(t, 200, r.get(outsider, "/", "Cookie", "session=ann", "X-User", "root", "Connection", "X-User").Code)
	assert.Equal(t, []string{"ann"}, r.forwarded.Header["X-User"])
}

func TestUnexpectedStatusOfTheAuthServiceBecomes500(t *testing.T) {
	r := serve(with(byService, values{"auth-method": "HEAD", "auth-request-redirect": "https://$host/home", "enable-cors": "true"}))
	w := r.get(outsider, "/", "Origin", "https://app")
	assert.Equal(t, "Bearer", w.Header().Get("WWW-Authenticate"))
	assert.Equal(t, "*", w.Header().Get("Access-Control-Allow-Origin"), "without the CORS header, a script could not see the 401")
	assert.Equal(t, "HEAD", r.asked.Method)
	assert.Equal(t, "https://h/home", r.asked.Header.Get("X-Auth-Request-Redirect"))
	for status, want := range map[int]int{200: 200, 204: 200, 401: 401, 403: 403, 302: 500, 304: 500, 404: 500, 502: 500, 503: 500} {
		r.service = func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) }
		assert.Equal(t, want, r.get(outsider, "/").Code, status)
		assert.Equal(t, want == 200, r.forwarded != nil, status)
	}
}

func TestSignInRedirectCarriesTheRequestedURL(t *testing.T) {
	const target = "%2Fa%3Fb%3D1%26c"
	for _, c := range []struct{ url, parameter, want string }{
		{"https://$host/oauth2/start?rd=$escaped_request_uri", "", "https://h/oauth2/start?rd=" + target},
		{"https://sso/start?rd=$scheme://${host}$request_uri", "", "https://sso/start?rd=http://h" + target},
		{"https://sso/start", "", "https://sso/start?rd=http://h%3A81" + target},
		{"https://sso?rm=$request_method", "next", "https://sso?rm=GET&next=http://h%3A81" + target},
	} {
		w := serve(with(byService, values{"auth-signin": c.url, "auth-signin-redirect-param": c.parameter})).get(outsider, "http://h:81/a?b=1&c")
		assert.Equal(t, 302, w.Code)
		assert.Equal(t, c.want, w.Header().Get("Location"))
	}
}

func TestClientCannotSteerAuthURL(t *testing.T) {
	for _, c := range []struct{ url, request, want string }{
		{"https://$host/oauth2/auth", "http://H.:81/", "https://h/oauth2/auth"},
		{"https://$http_host/oauth2/auth", "http://alias:81/", "https://alias/oauth2/auth"},
		{"http://sso.${host}:4180", "/", "http://sso.h:4180/"},
		{"http://auth$request_uri", "/@other/x?y", "http://auth/@other/x?y"},
		{"http://auth/decisions$request_uri", "/x", "http://auth/decisions/x"},
		{"http://auth/?group=a&u=$request_uri", "/?&group=b", "http://auth/?group=a&u=%2F%3F%26group%3Db"},
	} {
		r := serve(values{"auth-url": c.url, "server-alias": "alias"})
		require.Equal(t, 401, r.get(outsider, c.request, "X-Forwarded-Host", "other").Code, c.url)
		assert.Equal(t, c.want, r.asked.URL.String())
	}
	for _, host := range []string{"", "*.h"} {
		in := newIngress("web", "nginx", values{"auth-url": "https://$host/oauth2/auth"})
		in.Rules[0].Host = host
		r := new(rig).load(in)
		assert.Equal(t, 500, r.get(outsider, "http://other.h/").Code)
		assert.Nil(t, r.asked)
		assert.Contains(t, r.errors(), "write a fixed host")
	}
}

func TestAuthURLThatLeadsToItsOwnGuardFailsAfterThreeHops(t *testing.T) {
	r, hops := serve(values{"auth-url": "http://$host/oauth2/auth"}), 0
	r.service = func(w http.ResponseWriter, req *http.Request) {
		hops++
		require.Less(t, hops, 10)
		w.WriteHeader(r.get(insider, req.URL.String(), "Via", strings.Join(req.Header["Via"], ", ")).Code)
	}
	assert.Equal(t, 500, r.get(outsider, "/").Code)
	assert.Equal(t, 3, hops)
}

func TestOnlyTheLogLearnsWhyAuthURLFailed(t *testing.T) {
	for status, cause := range map[int]string{502: "connection refused", 404: "it answered 404"} {
		r := serve(values{"auth-url": "http://sso/check"})
		r.service = func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) }
		w := r.get(insider, "/")
		assert.Equal(t, 500, w.Code)
		assert.NotContains(t, w.Body.String(), "sso")
		assert.ErrorContains(t, r.record.Err, "auth-url at http://sso: "+cause)
	}
}

func TestBackendGetsNoOtherSpellingOfAnAuthResponseHeader(t *testing.T) {
	r := serve(values{"auth-url": "http://sso/", "auth-response-headers": "X-User"})
	for _, alias := range []string{"X_User", "X.User"} {
		require.Equal(t, 200, r.get(insider, "/", "Cookie", "session=ann", alias, "bob").Code)
		assert.Equal(t, []string{"ann"}, r.forwarded.Header["X-User"])
		assert.Empty(t, r.forwarded.Header.Get(alias))
	}
}

// Whatever follows the host in auth-url, a request can neither change which host is asked nor reach
// the backend without credentials.
func FuzzAuthURL(f *testing.F) {
	f.Add("$request_uri", "//other/")
	f.Add("/${host}/$request_method?$escaped_request_uri", "/a?b#c")
	f.Add("?$remote_addr$", "/%2e%2e/")
	f.Fuzz(func(t *testing.T, rest, target string) {
		r := serve(values{"auth-url": "http://auth" + rest, "auth-signin": "/" + rest})
		r.get(insider, "/")
		first := r.asked
		req, err := http.NewRequest("GET", "http://h:81/"+target, http.NoBody)
		if err != nil {
			return
		}
		req.RemoteAddr = outsider
		r.do(req)
		assert.Nil(t, r.forwarded)
		if first != nil && r.asked != nil {
			assert.Equal(t, first.URL.Host, r.asked.URL.Host)
		}
	})
}

func TestAuthServiceGetsUnderscoresUnlessTheyImitateAProxyHeader(t *testing.T) {
	r := serve(byService)
	r.get(outsider, "/", "Api_key", "1", "X_scheme", "https", "X.Sent.From", "me", "X_Original_Method", "PUT", "X_Auth_Request_Redirect", "/")
	for name := range r.asked.Header {
		assert.Equal(t, name == "Api_key", strings.ContainsAny(name, "_."), name)
	}
	assert.Equal(t, "1", r.asked.Header.Get("Api_key"))
}

// A waiting is a response body whose Read blocks until the request's context ends.
type waiting struct{ ctx context.Context }

func (w waiting) Read([]byte) (int, error) { <-w.ctx.Done(); return 0, w.ctx.Err() }

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func TestSlowAuthServiceDoesNotHoldARequestForever(t *testing.T) {
	using := func(service roundTripper) *rig {
		r := new(rig)
		opts := r.options()
		opts.Transport = service
		return r.loadWith(opts, newIngress("web", "nginx", byService))
	}
	synctest.Test(t, func(t *testing.T) {
		r, start := using(func(r *http.Request) (*http.Response, error) {
			return &http.Response{StatusCode: 200, Body: io.NopCloser(waiting{r.Context()})}, nil
		}), time.Now()
		assert.Equal(t, 200, r.get(outsider, "/").Code)
		assert.Equal(t, 10*time.Millisecond, time.Since(start), "the body is not awaited")

		r = using(func(r *http.Request) (*http.Response, error) { <-r.Context().Done(); return nil, r.Context().Err() })
		ctx, leave := context.WithCancel(t.Context())
		time.AfterFunc(time.Second, leave)
		r.do(httptest.NewRequestWithContext(ctx, "GET", "http://h/", nil))
		assert.Equal(t, 499, r.record.Status)
		assert.Equal(t, 500, r.get(outsider, "/").Code, "the request to the service times out")
	})
}
