package redirecthttp_test

import (
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
	"github.com/readdress/readdress/rewrite/redirect/redirecthttp"
)

func ExampleHandler() {
	list, err := redirect.Compile([]redirect.Rule{
		{Scheme: "http", Host: "{host...}", Path: `^/.*`, To: "https://${host}$0"},
		{Path: `^/$`, Headers: map[string]string{"Accept-Language": `^de\b`}, To: "/de/", Status: 302},
	}, &rewrite.Options{AllowedHosts: []string{"shop.example", "*.shop.example"}})
	if err != nil {
		log.Fatal(err)
	}
	site := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "Welcome") })
	handler := redirecthttp.Handler(list, nil, site)

	for _, c := range []struct{ url, language string }{
		{"http://shop.example/cart?item=7", "en"},
		{"http://other.example/", "en"},
		{"https://shop.example/", "de-CH"},
		{"https://shop.example/", "en"},
	} {
		w, r := httptest.NewRecorder(), httptest.NewRequest("GET", c.url, nil)
		r.Header.Set("Accept-Language", c.language)
		handler.ServeHTTP(w, r)
		fmt.Printf("%d Location=%s Vary=%s\n", w.Code, w.Header().Get("Location"), w.Header().Get("Vary"))
	}
	// Output:
	// 301 Location=https://shop.example/cart?item=7 Vary=
	// 400 Location= Vary=
	// 302 Location=/de/ Vary=Accept-Language
	// 200 Location= Vary=Accept-Language
}
