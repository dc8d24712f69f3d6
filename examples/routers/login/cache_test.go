package main

import (
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
)

// cacheable sends the query as its header, and names the user. It can begin with a 103.
func cacheable(w http.ResponseWriter, r *http.Request) {
	maps.Copy(w.Header(), r.URL.Query())
	if r.URL.Query().Has("Hints") {
		w.WriteHeader(http.StatusEarlyHints)
	}
	fmt.Fprintf(w, "the page of %s", r.Header["X-User"])
}

// fetch needs a real server, since a recorder would keep the header of a 103.
func fetch(t *testing.T, url, cookie string) (http.Header, string) {
	r, err := http.NewRequest("GET", url, nil)
	require.NoError(t, err)
	r.Close = true // after a 103, nginx may not mark the end of the response
	r.Header.Set("Cookie", strings.TrimPrefix(cookie, "Cookie: "))
	res, err := http.DefaultTransport.RoundTrip(r)
	require.NoError(t, err)
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	require.NoError(t, err)
	return res.Header, string(body)
}

func TestOnlyAnonymousResponsesMayBeShared(t *testing.T) {
	h := inFrontOf(t, cacheable)
	front, cookie := httptest.NewServer(h), cookieOf(t, ask(h, "POST /login", credentials))
	defer front.Close()
	for _, c := range []struct{ target, cookie, want string }{
		{"/app/orders?", cookie, "private, no-cache"},
		{"/app/orders?Hints&Cache-Control=max-age=60", cookie, "private, no-cache, max-age=60"},
		{"/app/orders?Cache-Control=no-transform&Cache-Control=no-store", cookie, "private, no-cache, no-transform, no-store"},
		{"/app/orders?Cache-Control=Public&Cache-Control=max-age=60,%09PUBLIC+,,x-public", cookie, "private, no-cache, max-age=60, x-public"},
		{"/app/static/a?Cache-Control=public,max-age=60", cookie, "private, max-age=60"},
		{"/app/static/a?Cache-Control=public,max-age=60", "", "public,max-age=60"},
	} {
		for _, override := range []string{"X-Accel-Expires", "Surrogate-Control", "CDN-Cache-Control", "cloudflare-cdn-cache-control"} {
			header, _ := fetch(t, front.URL+c.target+"&"+override+"=60", c.cookie)
			assert.Equal(t, []string{c.want}, header["Cache-Control"], c.target)
			assert.Equal(t, c.cookie == "", header.Get(override) == "60", "%s of %s", override, c.target)
		}
	}
}

func TestTheLastLineOfVaryIsComplete(t *testing.T) {
	front := httptest.NewServer(inFrontOf(t, cacheable))
	defer front.Close()
	for query, want := range map[string]string{
		"":                            "Cookie",
		"Vary=":                       "Cookie",
		"Vary=Accept":                 "Accept, Cookie",
		"Vary=cookie,Accept&Vary=Dnt": "Accept, Dnt, Cookie",
		"Vary=*":                      "*",
		"Vary=*&Vary=Accept":          "*",
		"Vary=Accept,+*":              "*",
	} {
		for _, target := range []string{"/app/?" + query, "/app/?Hints&" + query} {
			header, _ := fetch(t, front.URL+target, "")
			lines := header["Vary"]
			require.NotEmpty(t, lines, target)
			assert.Equal(t, want, lines[len(lines)-1], target)
		}
	}
}

func TestTheLoginsOwnResponsesAreNotStored(t *testing.T) {
	h := inFrontOf(t, cacheable)
	cookie := cookieOf(t, ask(h, "POST /login", credentials))
	for name, w := range map[string]*httptest.ResponseRecorder{
		"the redirect to the form": ask(h, "GET /app/report.pdf", ""),
		"the form":                 ask(h, "GET /login", ""),
		"the page of a user":       ask(h, "GET /login", "", cookie),
		"a wrong password":         ask(h, "POST /login", "user=ann"),
		"a login":                  ask(h, "POST /login", credentials),
		"a logout":                 ask(h, "POST /logout", "", cookie),
	} {
		assert.Contains(t, w.Result().Header["Cache-Control"], "no-store", name)
	}
}

func TestHintsAreNotPassedOn(t *testing.T) {
	assert.Equal(t, http.StatusOK, ask(inFrontOf(t, cacheable), "GET /app/?Hints&Cache-Control=max-age=60", "").Code)
}

// behindNginx puts a cache with further directives in front of the login, and returns its address and a user's cookie.
func behindNginx(t *testing.T, directives string) (cache, cookie string) {
	nginx, cache := live.FindApp(t, "nginx", "nginx-light"), live.ReserveAddr(t)
	h := inFrontOf(t, cacheable)
	front := httptest.NewServer(h)
	t.Cleanup(front.Close)
	live.StartNginx(t, cache, fmt.Sprintf(`proxy_cache_path %s keys_zone=pages:1m;
server {
	listen %s;
	location / { proxy_pass %s; proxy_cache pages; add_header Cached $upstream_cache_status; %s }
}
`, t.TempDir(), cache, front.URL, directives), nginx)
	return cache, cookieOf(t, ask(h, "POST /login", credentials))
}

func TestAppsNginxCachesNoPageOfAUser(t *testing.T) {
	// "Vary: Cookie" is no protection, since many caches ignore it.
	cache, cookie := behindNginx(t, "proxy_ignore_headers Vary;")
	checkCache(t, cache, cookie)
}

func TestAppsNginxGivesAUserNoAnonymousPage(t *testing.T) {
	cache, cookie := behindNginx(t, "")
	for query, again := range map[string]string{"": "HIT", "Vary=Accept": "HIT", "Vary=*": "MISS", "Vary=*&Vary=Accept": "MISS"} {
		page := "http://" + cache + "/app/?Cache-Control=max-age=60&" + query
		fetch(t, page, "")
		header, _ := fetch(t, page, "")
		assert.Equal(t, again, header.Get("Cached"), query)
		_, body := fetch(t, page, cookie)
		assert.Equal(t, "the page of [ann]", body, query)
	}
}

func TestAppsHAProxyCachesNoPageOfAUser(t *testing.T) {
	haproxy, cache := live.FindApp(t, "haproxy", "haproxy"), live.ReserveAddr(t)
	h := inFrontOf(t, cacheable)
	front, cookie := httptest.NewServer(h), cookieOf(t, ask(h, "POST /login", credentials))
	defer front.Close()
	live.Start(t, cache, t.TempDir(), fmt.Sprintf(`global
	maxconn 64
cache pages
	total-max-size 4
listen front
	mode http
	bind %s
	http-request cache-use pages
	http-response del-header Vary
	http-response cache-store pages
	http-response set-header Cached HIT if { res.cache_hit }
	server login %s
`, cache, front.Listener.Addr()), haproxy, "-db", "-f", "%s")
	checkCache(t, cache, cookie)
}

// checkCache asks the cache at an address for each page, first as a user and then anonymously.
func checkCache(t *testing.T, cache, cookie string) {
	for _, query := range []string{
		"?Cache-Control=max-age=60", "?Cache-Control=public,s-maxage=60", "?X-Accel-Expires=60",
		"?Hints&Cache-Control=max-age=60", "?Hints&X-Accel-Expires=60",
		"?Hints&Cache-Control=public,max-age=60", "?Cache-Control=max-age=60&Cache-Control=PUBLIC",
	} {
		for _, path := range []string{"/app/orders", "/app/"} {
			_, body := fetch(t, "http://"+cache+path+query, cookie)
			require.Equal(t, "the page of [ann]", body)
			_, body = fetch(t, "http://"+cache+path+query, "")
			assert.NotContains(t, body, "[ann]", path+query)
		}
	}
	header, _ := fetch(t, "http://"+cache+"/app/?Cache-Control=max-age=60", "")
	assert.Equal(t, "HIT", header.Get("Cached"), "the anonymous page")
}
