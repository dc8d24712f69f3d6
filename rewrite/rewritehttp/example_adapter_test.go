package rewritehttp_test

import (
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func ExampleRewrite() {
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.TrimPathPrefix("/api")}}, nil)
	for _, target := range []string{"/api/a%2Fb", "/api/../admin"} {
		r := httptest.NewRequest("GET", target, nil)
		change, err := rewritehttp.Rewrite(program, rewrite.AfterLocation, nil, r)
		fmt.Println(r.URL, change.Result.Changed(), err)
	}
	// Output:
	// /a%2Fb path <nil>
	// /api/../admin none rewrite: path has a dot-segment
}

func ExampleMapHeader() {
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.TrimPathPrefix("/api")}}, nil)
	change, err := rewritehttp.Rewrite(program, rewrite.AfterLocation, nil, httptest.NewRequest("GET", "/api/cart", nil))
	if err != nil {
		log.Fatal(err)
	}
	header := http.Header{"Location": {"/login"}, "Set-Cookie": {"id=1; Path=/cart"}}
	rewritehttp.MapHeader(header, change.Inverse)
	fmt.Println(header)
	// Output: map[Location:[/api/login] Set-Cookie:[id=1; Path=/api/cart]]
}

// An application that expects to be at the root is served under /api. Mount does that in one line.
func ExampleResponseWriter() {
	app := http.RedirectHandler("/login", http.StatusFound)

	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.TrimPathPrefix("/api")}}, nil)
	handler := rewritehttp.Middleware(program, rewrite.AfterLocation, nil,
		http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			mapped := rewritehttp.NewResponseWriter(w, func() rewrite.Inverse { return rewritehttp.Inverse(r) })
			defer mapped.Finish()
			app.ServeHTTP(mapped, r)
		}))

	w := httptest.NewRecorder()
	handler.ServeHTTP(w, httptest.NewRequest("GET", "/api/cart", nil))
	fmt.Println(w.Code, w.Header().Get("Location"))
	// Output: 302 /api/login
}

// Wrap the whole ServeMux, so that it routes the rewritten URL. The mux still
// redirects a path with "//" in it. To keep the prefix in that redirect, use a
// ResponseWriter; to avoid the redirect, set Input.MergeSlashes.
func ExampleMiddleware_serveMux() {
	mux := http.NewServeMux()
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) { fmt.Fprintln(w, r.URL.RequestURI()) })

	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.TrimPathPrefix("/api")}}, nil)
	handler := rewritehttp.Middleware(program, rewrite.AfterLocation, nil, mux)

	for _, target := range []string{"/api/a%2Fb", "/apix/y", "/%61pi/a%2Fb", "/api/../admin", "/api/x?a=1;b=2&c=3"} {
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, httptest.NewRequest("GET", target, nil))
		fmt.Print(w.Code, " ", w.Body)
	}
	// Output:
	// 200 /a%2Fb
	// 200 /apix/y
	// 200 /a%2Fb
	// 400 rewrite: path has a dot-segment
	// 200 /x?a=1;b=2&c=3
}
