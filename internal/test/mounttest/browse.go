package mounttest

// Using an application as a browser does.

import (
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// A Visit is a request, after which the browser follows redirects for as long as they stay on the server.
type Visit struct {
	Target string
	Form   url.Values // is posted, unless it is nil
	Shows  string     // in the last body, or in the list of the URLs without their prefix
}

// Browse checks that a browser with cookies gets through the same URLs and statuses whether app is at
// the root, in one rewritehttp.Mount or in two. Each visit is referred from the page before it.
func Browse(t *testing.T, app http.Handler, visits ...Visit) {
	t.Helper()
	once := rewritehttp.Mount("/v1", app)
	want := browse(t, app, "", visits)
	for prefix, mount := range map[string]http.Handler{"/v1": once, "/api/v1": rewritehttp.Mount("/api", once)} {
		if got := browse(t, mount, prefix, visits); got != want {
			t.Errorf("below %s:\n%s\nwant:\n%s", prefix, got, want)
		}
	}
}

// browse returns a line for each response.
func browse(t *testing.T, h http.Handler, prefix string, visits []Visit) (transcript string) {
	t.Helper()
	server := httptest.NewServer(h)
	defer server.Close()
	jar, err := cookiejar.New(nil)
	must(t, err)
	b := browser{t: t, server: server, prefix: prefix}
	b.client = &http.Client{Jar: jar, Transport: server.Client().Transport, Timeout: timeout, CheckRedirect: b.follow}
	for _, v := range visits {
		b.trail = ""
		body := b.visit(v)
		if !strings.Contains(b.trail+body, v.Shows) {
			t.Errorf("%s%s does not show %q:\n%s%.500s", prefix, v.Target, v.Shows, b.trail, body)
		}
		transcript += b.trail
	}
	return transcript
}

type browser struct {
	t       *testing.T
	server  *httptest.Server
	client  *http.Client
	prefix  string
	referer string
	trail   string // of the current visit
}

func (b *browser) visit(v Visit) (body string) {
	method := http.MethodGet
	if v.Form != nil {
		method = http.MethodPost
	}
	r, err := http.NewRequestWithContext(b.t.Context(), method, b.server.URL+b.prefix+v.Target, strings.NewReader(v.Form.Encode()))
	must(b.t, err)
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	r.Header.Set("Referer", b.referer)
	res, err := b.client.Do(r)
	must(b.t, err)
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	must(b.t, err)
	b.referer = res.Request.URL.String()
	b.trail += fmt.Sprintln(v.Target, "ends with", res.StatusCode)
	return string(text)
}

// follow notes a redirect. The server's address and the prefix are left out, so that a URL that lacks them stands out.
func (b *browser) follow(next *http.Request, before []*http.Request) error {
	const maxRedirects = 10
	address := b.server.Listener.Addr().String()
	b.trail += fmt.Sprintln(next.Response.StatusCode, strings.Replace(next.URL.String(), address+b.prefix+"/", "ROOT/", 1))
	if next.URL.Scheme != "http" || next.URL.Host != address || len(before) > maxRedirects {
		return http.ErrUseLastResponse
	}
	return nil
}
