package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// newService returns a service whose backend answers with the address that it was asked for, and with a redirect and
// a cookie for the proxy to map back.
func newService(t testing.TB) *service {
	backend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Location", r.URL.EscapedPath()+"/next")
		w.Header().Set("Set-Cookie", "a=b; Path=/t/acme/cart")
		fmt.Fprint(w, r.Host, r.RequestURI)
	}))
	t.Cleanup(backend.Close)
	target, err := url.Parse(backend.URL)
	require.NoError(t, err)
	return &service{backend: target, domain: "sites.example"}
}

// put returns the status and the text with which s answers an upload.
func (s *service) put(tenant, name, file string) string {
	w, r := httptest.NewRecorder(), httptest.NewRequest("PUT", "/", strings.NewReader(file))
	r.SetPathValue("tenant", tenant)
	r.SetPathValue("file", name)
	s.upload(w, r)
	return fmt.Sprint(w.Code, " ", w.Body)
}

// get returns the status, and the Location or else the text, with which s answers a visitor.
func (s *service) get(address string) string {
	w := httptest.NewRecorder()
	s.ServeHTTP(w, httptest.NewRequest("GET", "http://"+address, nil))
	if location := w.Header().Get("Location"); location != "" {
		return fmt.Sprint(w.Code, " ", location)
	}
	return fmt.Sprint(w.Code, " ", strings.TrimSpace(w.Body.String()))
}

func TestTheFileOfTheExample(t *testing.T) {
	s := newService(t)
	file, err := os.ReadFile("site.yaml")
	require.NoError(t, err)
	assert.Equal(t, "200 The file is in force.\n", s.put("acme", "site.yaml", string(file)))
	assert.Equal(t, "301 /%C3%BCber-uns", s.get("acme.sites.example/about"))
	assert.Equal(t, "301 https://blog.example/2024/hello", s.get("ACME.sites.example.:8080/blog/2024/hello"))
	assert.Equal(t, "200 acme.sites.example/t/acme/product.html?id=7", s.get("acme.sites.example/products/7"))
	for _, other := range []string{"bank.sites.example", "acme", "acme.other.example"} {
		assert.Equal(t, "404 404 page not found", s.get(other+"/about"))
	}
}

func TestEachFormatServesAndNamesTheLineOfAnError(t *testing.T) {
	for name, c := range map[string]struct{ good, bad, wantError string }{
		"a.csv":  {"to,from\n/new,/old\n", "from,to\n/a,/b\n/c,ftp://d\n", "line 3"},
		"a.YML":  {"redirects:\n- {path: ^/old$, to: /new}", "redirects:\n- {path: ^/a$, to: /b}\n- {path: /c, to: /d}", "a.YML:3:4: path: "},
		"a.yaml": {"redirects: [{path: ^/old$, to: /new}]", "redirects: []\nrule: []", "line 2: "},
		"a.json": {"\uFEFF" + `{"redirects": [{"path": "^\/old$", "to": "\/new"}]}`, "{\"rules\": [\n{\"action\": {\"setPath\": \"a\"}}]}", "a.json:2:1: SetPath: "},
		"b.json": {`{"redirects": [{"path": "^/old$", "to": "/new"}]}`, "{\"redirects\": [\n\n{\"from\": \"/a\"}]}", "line 3: "},
		"c.json": {`{"redirects": [{"path": "^/old$", "to": "/new"}], "rules": []}`, "{\"redirects\": [],\n\"redirects\": [", "line 2: "},
	} {
		s := newService(t)
		assert.Contains(t, s.put("acme", name, c.good), "200 The file is in force.", name)
		assert.Regexp(t, "^422 "+c.wantError, s.put("acme", name, c.bad), name)
		assert.Equal(t, "301 /new", s.get("acme.sites.example/old"), "%s stays in force", name)
		assert.Equal(t, "200 acme.sites.example/t/acme/other", s.get("acme.sites.example/other"), name)
		assert.Contains(t, s.get("acme.sites.example/..%2Fbank"), "400 ", name)
	}
}

func TestTheCustomerSeesWhatMayBeWrong(t *testing.T) {
	s := newService(t)
	assert.Contains(t, s.put("acme", "a.csv", "New URL,URL\n/new,/old\n"), `from column 2 ("URL") to column 1 ("New URL")`)
	assert.Contains(t, s.put("acme", "a.yaml", "redirects:\n- {path: ^/a/, to: /b}\n- {path: ^/a/c$, to: /d}"), "of the rule on line 2 matches first")
}

func TestNoUploadReachesAnotherTenant(t *testing.T) {
	s := newService(t)
	for _, rule := range []string{
		"action: {setHost: bank.sites.example}",
		"{hook: Forward, action: {replacePathPrefix: [/t/acme, /t/bank]}}",
		"action: {addPathPrefix: /..%2Fbank}",
	} {
		assert.Regexp(t, "^422 a.yaml:2:3: ", s.put("acme", "a.yaml", "rules:\n- "+rule))
	}
	assert.Regexp(t, "^422 line 1: the key \"options\" is unknown", s.put("acme", "a.yaml", "options: {untrusted: false}"))
	assert.Regexp(t, "^400 ", s.put("..", "a.yaml", "rules: []"))
	assert.Regexp(t, "^400 .*at most 256 KiB", s.put("acme", "a.csv", strings.Repeat("\n", maxFileSize+1)))
	assert.Regexp(t, "^422 .*has to end in", s.put("acme", "a.txt", ""))
}
