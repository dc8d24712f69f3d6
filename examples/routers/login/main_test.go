package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/traffictest"
)

const credentials = "user=ann&password=right"

func inFrontOf(t *testing.T, backend http.HandlerFunc) http.Handler {
	server := httptest.NewServer(backend)
	t.Cleanup(server.Close)
	target := &url.URL{Scheme: "http", Host: server.Listener.Addr().String()}
	return newHandler(target, isAnn)
}

func isAnn(user, password string) bool { return user == "ann" && password == "right" }

func showRequest(w http.ResponseWriter, r *http.Request) {
	fmt.Fprintf(w, "%s %s %s", r.RequestURI, r.Header["X-User"], r.Header["Cookie"])
}

// ask takes a line such as "GET /", and headers such as "Cookie: a=1".
func ask(h http.Handler, line, form string, headers ...string) *httptest.ResponseRecorder {
	method, target, _ := strings.Cut(line, " ")
	w, r := httptest.NewRecorder(), httptest.NewRequest(method, target, strings.NewReader(form))
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	for _, header := range headers {
		name, value, _ := strings.Cut(header, ": ")
		r.Header.Add(name, value)
	}
	h.ServeHTTP(w, r)
	return w
}

// cookieOf returns the header that a browser would send after a login.
func cookieOf(t *testing.T, w *httptest.ResponseRecorder) string {
	cookies := w.Result().Cookies()
	require.Len(t, cookies, 1)
	assert.Equal(t, "/", cookies[0].Path)
	assert.True(t, cookies[0].HttpOnly)
	return "Cookie: " + cookies[0].Name + "=" + cookies[0].Value
}

func TestLogsInReturnsAndLogsOut(t *testing.T) {
	const page = "/app/a%2Fb?x=1&y=%26"
	h := inFrontOf(t, showRequest)
	form := ask(h, "GET "+page, "").Header().Get("Location")
	assert.Contains(t, ask(h, "GET "+form, "").Body.String(), "Log in")

	loggedIn := ask(h, "POST "+form, credentials)
	assert.Equal(t, page, loggedIn.Header().Get("Location"))
	cookie := cookieOf(t, loggedIn)
	assert.Equal(t, "/a%2Fb?x=1&y=%26 [ann] []", ask(h, "GET "+page, "", cookie).Body.String())
	assert.Contains(t, ask(h, "GET /login", "", cookie).Body.String(), "Log out ann")

	ask(h, "POST /logout", "", cookie)
	assert.Equal(t, form, ask(h, "GET "+page, "", cookie).Header().Get("Location"))
}

func TestTraffic(t *testing.T) {
	traffictest.Run(t, traffictest.Proxy{New: func(t *testing.T, target *url.URL) http.Handler {
		h := newHandler(target, isAnn)
		cookie := ask(h, "POST /login", credentials).Result().Cookies()[0]
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			r.AddCookie(cookie)
			h.ServeHTTP(w, r)
		})
	}})
}

func TestOnlyGETAndHEADAreSentToTheForm(t *testing.T) {
	h := inFrontOf(t, showRequest)
	ended := cookieOf(t, ask(h, "POST /login", credentials))
	ask(h, "POST /logout", "", ended)
	for method, status := range map[string]int{"GET": 303, "HEAD": 303, "POST": 403, "PUT": 403, "DELETE": 403} {
		assert.Equal(t, status, ask(h, method+" /app/orders", "", ended).Code, method)
	}
}

func TestALoginEndsTheOldSession(t *testing.T) {
	h := inFrontOf(t, showRequest)
	old := cookieOf(t, ask(h, "POST /login", credentials))
	ask(h, "POST /login", credentials, old)
	assert.Equal(t, http.StatusSeeOther, ask(h, "GET /app/orders", "", old).Code)
}

func TestRefusals(t *testing.T) {
	h := inFrontOf(t, showRequest)
	cookie := cookieOf(t, ask(h, "POST /login", credentials))
	for name, w := range map[string]*httptest.ResponseRecorder{
		"wrong password":           ask(h, "POST /login", "user=ann&password=wrong"),
		"password in the URL":      ask(h, "POST /login?"+credentials, ""),
		"huge form":                ask(h, "POST /login", credentials+"&a="+strings.Repeat("a", 1<<20)),
		"login from another site":  ask(h, "POST /login", credentials, "Sec-Fetch-Site: cross-site"),
		"logout from another site": ask(h, "POST /logout", "", cookie, "Sec-Fetch-Site: cross-site"),
		"order from another host":  ask(h, "POST /app/orders", "", cookie, "Sec-Fetch-Site: same-site"),
	} {
		assert.Equal(t, http.StatusForbidden, w.Code, name)
		assert.Empty(t, w.Result().Cookies(), name)
	}
}

func TestOnlyOurOwnPagesOpenAWebSocket(t *testing.T) {
	h := inFrontOf(t, showRequest)
	cookie := cookieOf(t, ask(h, "POST /login", credentials))
	for origin, status := range map[string]int{"http://example.com": 200, "http://example.com:81": 403, "http://a.example.com": 403} {
		assert.Equal(t, status, ask(h, "GET /app/ws", "", cookie, "Connection: Upgrade", "Upgrade: websocket", "Origin: "+origin).Code, origin)
	}
	assert.Equal(t, http.StatusOK, ask(h, "GET /app/orders", "", cookie, "Sec-Fetch-Site: cross-site").Code, "a link")
}

func TestOnlyTheListedPathsAreOpen(t *testing.T) {
	h := inFrontOf(t, showRequest)
	for line, status := range map[string]int{
		"GET /app/": 200, "GET /app/static/a.css": 200, "GET /orders": 404,
		"GET /app/login": 303, "OPTIONS /app/orders": 403, "GET /app/admin.php/a.css": 303, "GET /app/static/..;/orders": 303,
	} {
		assert.Equal(t, status, ask(h, line, "").Code, line)
	}
}

func TestTheReturnAddressStaysOnTheHost(t *testing.T) {
	h := inFrontOf(t, showRequest)
	for next, want := range map[string]string{
		"":                         "/app/",
		"other.example":            "/app/",
		"javascript:alert(1)":      "/app/",
		"https://other.example/a":  "/a",
		"https://a//other.example": "/.//other.example",
		"//other.example":          "/.//other.example",
		`/\other.example`:          "/%5Cother.example",
		"/\t/other.example":        "/%09/other.example",
	} {
		assert.Equal(t, want, ask(h, "POST /login?next="+url.QueryEscape(next), credentials).Header().Get("Location"), next)
	}
}

func TestTheBackendGetsNoClaimOfTheClient(t *testing.T) {
	h := inFrontOf(t, func(w http.ResponseWriter, r *http.Request) { r.Header.Write(w) })
	cookie := cookieOf(t, ask(h, "POST /login", credentials))
	for _, name := range []string{"X-User", "X_User", "X.User", "Remote-User", "X-Script-Name", "X_Script_Name", "SCRIPT_NAME", "X-Original-URL"} {
		assert.NotContains(t, ask(h, "GET /app/static/a", "", name+": forged").Body.String(), "forged", name)

		seen := ask(h, "GET /app/orders", "", cookie, name+": forged").Body.String()
		assert.NotContains(t, seen, "forged", name)
		assert.Contains(t, seen, "X-User: ann\r\n", name)
	}
}

func TestTheBackendGetsAllCookiesButOurs(t *testing.T) {
	h := inFrontOf(t, showRequest)
	cookie := cookieOf(t, ask(h, "POST /login", credentials))
	for _, path := range []string{"/orders", "/static/a"} {
		w := ask(h, "GET /app"+path, "", "Cookie: session=1", cookie+`; cart={"a": 1}; proxy_login =old`)
		assert.Equal(t, path+` [ann] [session=1; cart={"a": 1}]`, w.Body.String())
	}
}

func TestTheBackendCannotSetOurCookie(t *testing.T) {
	h := inFrontOf(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header()["Set-Cookie"] = []string{"proxy_login=theirs; Path=/", "cart=1", "proxy_login =theirs", "=proxy_login=theirs"}
	})
	assert.Equal(t, []string{"cart=1"}, ask(h, "GET /app/static/a", "").Header()["Set-Cookie"])
}
