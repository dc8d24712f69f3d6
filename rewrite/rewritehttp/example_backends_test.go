package rewritehttp_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// handlerWithBackends passes each request to the backend at the position of the Last rule that matches.
// Only the rules of AfterLocation run, even before a NewProxy, so check the program with LintFor.
func handlerWithBackends(program *rewrite.Program, backends []http.Handler) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		client, err := rewritehttp.URL(r)
		if err == nil {
			err = new(rewrite.Input).Clean(&client, nil)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		u := client
		result, index, err := program.ApplyIndex(rewrite.AfterLocation, &u, nil)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		if index < 0 {
			http.NotFound(w, r)
			return
		}
		out := rewritehttp.WithInverse(r, client, u, result)
		defer func() { // net/http removes the files of an upload only for its own request
			if out.MultipartForm != nil && out.MultipartForm != r.MultipartForm {
				out.MultipartForm.RemoveAll()
			}
		}()
		backends[index].ServeHTTP(w, out)
	}
}

// The first rule that matches also chooses the backend, which could be a NewProxy.
func ExampleWithInverse() {
	program := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.Last(rewrite.ReplacePathRegex(`^/users/(?P<id>[0-9]+)$`, "/people/$id"))},
		{Action: rewrite.Last(rewrite.ReplacePathRegex(`^/old/`, "/new/"))},
	}, nil)
	for _, warning := range program.LintFor(rewrite.AfterLocation) {
		fmt.Println(warning)
	}
	named := func(name string) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) { fmt.Fprintln(w, name, "gets", r.URL.Path) }
	}
	handler := handlerWithBackends(program, []http.Handler{named("people"), named("archive")})

	for _, target := range []string{"/old/a", "/other", "/old/../a"} {
		w := httptest.NewRecorder()
		handler(w, httptest.NewRequest("GET", target, nil))
		fmt.Print(w.Body)
	}
	// Output:
	// archive gets /new/a
	// 404 page not found
	// rewrite: path has a dot-segment
}
