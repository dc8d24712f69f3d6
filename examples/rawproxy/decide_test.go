package main

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/site"
)

func demoRoutes(t testing.TB) *site.Site {
	t.Helper()
	var ingresses []*ingress.Ingress
	if err := json.Unmarshal(demo, &ingresses); err != nil {
		t.Fatal(err)
	}
	table, problems, err := load(ingresses, nil)
	if err != nil {
		t.Fatal(err)
	}
	for i := range problems {
		t.Error(problems[i].Error())
	}
	return table
}

func TestDecide(t *testing.T) {
	table := demoRoutes(t)
	var d site.Decision
	for _, test := range []struct {
		host, target string
		want         string
	}{
		{"shop.example", "/api/items?debug=1&page=2", "catalog.default.svc.cluster.local:80 http://shop.example/items?page=2"},
		{"SHOP.example:8081", "/api", "catalog.default.svc.cluster.local:80 http://SHOP.example:8081/"},
		{"shop.example", "http://shop.example/api/a%2Fb", "catalog.default.svc.cluster.local:80 http://shop.example/a%2Fb"},
		{"shop.example", "/coffee/1", "coffee-v1.default.svc.cluster.local:80 http://shop.example/coffee/1"},
		{"shop.example", "https://shop.example/account?x", "308 https://shop.example/account?x"},
		{"shop.example", "/account?x", "308 https://shop.example/account?x"},
		{"shop.example", "/apix", "404"},
		{"other.example", "/api", "404"},
		{"shop.example", "/api/../admin", "400"},
		{"shop.example", "*", "400"},
		{"a b", "/api", "400"},
	} {
		h := head{line: [3]string{"GET", test.target, "HTTP/1.1"}, host: test.host}
		f := decide(table, &d, &h, nil)
		got := fmt.Sprint(f.Status)
		switch {
		case f.Status == 0:
			got = f.Backend.Upstream + " " + f.URL.String()
		case d.Location != "":
			got += " " + d.Location
		}
		if got != test.want {
			t.Errorf("%s %s: got %s, want %s", test.host, test.target, got, test.want)
		}
	}
}

// TestDecideAllocates holds the whole decision, of requests that are rewritten,
// split and refused, to no allocation.
func TestDecideAllocates(t *testing.T) {
	table := demoRoutes(t)
	var d site.Decision
	var scratch rewrite.Scratch
	for _, target := range []string{"/api/items?debug=1&page=2", "/coffee/1", "/apix", "/api/../x"} {
		h := head{line: [3]string{"GET", target, "HTTP/1.1"}, host: "Shop.Example:8081"}
		allocs := testing.AllocsPerRun(1000, func() {
			scratch.Reuse()
			decide(table, &d, &h, &scratch)
		})
		if allocs != 0 {
			t.Errorf("%s: %v allocations", target, allocs)
		}
	}
}

func TestNoBroaderRouteServesARejectedGuardedPath(t *testing.T) {
	const manifest = `
kind: Ingress
metadata: {name: %s, annotations: {%s}}
spec: {ingressClassName: bfe, rules: [{host: h, http: {paths: [{path: %s, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]}
`
	const mistaken = "nginx.ingress.kubernetes.io/auth-url: 'http://sso', nginx.ingress.kubernetes.io/ssl-redirect: false"
	var set manifests.Set
	err := set.Read("shop.yaml", strings.NewReader(fmt.Sprintf(manifest+"---"+manifest, "web", "", "/", "admin", mistaken, "/admin")))
	if err != nil {
		t.Fatal(err)
	}
	table, _, err := load(set.Ingresses(), set.Dropped())
	if err != nil {
		t.Fatal(err)
	}
	for target, want := range map[string]int{"/": 0, "/admin": 500} {
		h := head{line: [3]string{"GET", target, "HTTP/1.1"}, host: "h"}
		if got := decide(table, new(site.Decision), &h, nil).Status; got != want {
			t.Errorf("%s: got the status %d, want %d", target, got, want)
		}
	}
}

func BenchmarkDecide(b *testing.B) {
	table := demoRoutes(b)
	var d site.Decision
	var scratch rewrite.Scratch
	h := head{line: [3]string{"GET", "/api/items?debug=1&page=2", "HTTP/1.1"}, host: "shop.example"}
	b.ReportAllocs()
	for b.Loop() {
		scratch.Reuse()
		decide(table, &d, &h, &scratch)
	}
}

func TestFixedResponse(t *testing.T) {
	s, _ := site.New([]ingress.Entry{{Response: &ingress.Response{Status: 200, Text: "ok"}}}, nil)
	var d site.Decision
	s.Decide(&d, site.Request{URL: rewrite.URL{Path: "/"}}, nil)
	head := string(answer(d.Status, &d, "HEAD"))
	assert.Contains(t, head, "Content-Length: 2\r\nContent-Type: text/plain")
	assert.Equal(t, head+"ok", string(answer(d.Status, &d, "GET")))
}
