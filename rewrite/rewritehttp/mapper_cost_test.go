package rewritehttp_test

import (
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// answeringWith is a backend without a network.
type answeringWith http.Header

func (a answeringWith) RoundTrip(r *http.Request) (*http.Response, error) {
	header := http.Header{}
	for name, values := range a {
		header[name] = slices.Clone(values)
	}
	return &http.Response{StatusCode: http.StatusOK, Header: header, Body: http.NoBody, Request: r}, nil
}

func BenchmarkMappingBack(b *testing.B) {
	var cookies []string
	for i := range 400 {
		cookies = append(cookies, fmt.Sprintf("c%d=1; Path=/p/%d; HttpOnly", i, i%7))
	}
	var unmatched []rewrite.Action
	for i := range 1000 {
		unmatched = append(unmatched, rewrite.DeleteQuery(fmt.Sprint("q", i)))
	}
	trim := rewrite.TrimPathPrefix("/shop")
	for _, program := range []struct {
		name    string
		actions []rewrite.Action
	}{
		{"prefix", []rewrite.Action{trim}},
		{"renamed", []rewrite.Action{trim, rewrite.ReplacePathPrefix("/items", "/v2")}},
		{"renamed in 1000 rules", append(unmatched, trim, rewrite.ReplacePathPrefix("/items", "/v2"))},
		{"template", []rewrite.Action{trim, rewrite.RewritePathTemplate("/items/{id}", "/p/{id}.html")}},
		{"URL", []rewrite.Action{trim, rewrite.RewriteURL("/items/{id}", "/p/{id}.html")}},
	} {
		for _, response := range []struct {
			name   string
			header answeringWith
		}{
			{"nothing", nil},
			{"Location", answeringWith{"Location": {"/p/8.html"}}},
			{"other Location", answeringWith{"Location": {"/login"}}},
			{"cookie", answeringWith{"Set-Cookie": {"id=1; Path=/"}}},
			{"400 cookies", answeringWith{"Set-Cookie": cookies}},
		} {
			b.Run(program.name+"/"+response.name, func(b *testing.B) {
				var rules []rewrite.Rule
				for _, action := range program.actions {
					rules = append(rules, rewrite.Rule{Action: action})
				}
				proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: "web"})
				proxy.Transport = response.header
				h := rewritehttp.Handler(rewrite.MustCompile(rules, nil), nil, proxy)
				r := httptest.NewRequest("GET", "/shop/items/7", nil)
				b.ReportAllocs()
				for b.Loop() {
					h.ServeHTTP(httptest.NewRecorder(), r)
				}
			})
		}
	}
}

func TestManyValuesShareOneReplayOfTheRules(t *testing.T) {
	if testsize.Race() {
		t.Skip("the race detector makes sync.Pool drop what it is given")
	}
	count := func(cookies int) float64 {
		proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: "web"})
		proxy.Transport = answeringWith{"Set-Cookie": slices.Repeat([]string{"id=1; Path=/other"}, cookies)}
		h := rewritehttp.Handler(rules(rewrite.TrimPathPrefix("/shop"), rewrite.ReplacePathPrefix("/items", "/v2")), nil, proxy)
		r := httptest.NewRequest("GET", "/shop/items/7", nil)
		return testing.AllocsPerRun(10, func() { h.ServeHTTP(httptest.NewRecorder(), r) })
	}
	assert.Equal(t, 1.0, math.Round((count(400)-count(200))/200), "each cookie takes one for its new text")
}

func TestAllocationsOfAMountWithARedirectAndACookie(t *testing.T) {
	location, cookie := []string{"/login"}, []string{"id=1; Path=/"}
	h := rewritehttp.Mount("/shop", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header()["Location"], w.Header()["Set-Cookie"] = location, cookie
	}))
	w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/shop/cart", nil)
	assert.Equal(t, 5.0, testing.AllocsPerRun(100, func() {
		clear(w.Header())
		h.ServeHTTP(w, r)
	}))
	assert.Equal(t, "/shop/login", w.Header().Get("Location"))
}
