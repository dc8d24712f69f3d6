package readdresscaddy_test

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/caddyserver/caddy/v2"
	"github.com/caddyserver/caddy/v2/modules/caddyhttp"
	"github.com/stretchr/testify/require"
)

// BenchmarkDirective compares readdress with Caddy's own directives. With
// response=kept both only rewrite the request. With response=mapped both also
// watch the response for headers to map: Caddy for Location, readdress for all four.
func BenchmarkDirective(b *testing.B) {
	for _, c := range []struct{ name, caddy, readdress, want string }{
		{"strip", "uri strip_prefix /api", "trim_path_prefix /api", "/users/42?page=2&token=x"},
		{"add", "rewrite * /v2{path}", "add_path_prefix /v2", "/v2/api/users/42?page=2&token=x"},
		{"set", "rewrite * /index.html", "set_path /index.html", "/index.html?page=2&token=x"},
		{"query", "uri query -token", "delete_query token", "/api/users/42?page=2"},
		{"regexp", `uri path_regexp /users/(\d+) /u/$1`, `replace_path_regex /users/(\d+) /u/$1`, "/api/u/42?page=2&token=x"},
	} {
		for _, variant := range []struct{ name, directives string }{
			{"response=kept/by=caddy", c.caddy},
			{"response=kept/by=readdress", "readdress " + c.readdress + " {\nkeep_response\n}"},
			{"response=mapped/by=caddy", c.caddy + "\nheader >Location ^/ /api/"},
			{"response=mapped/by=readdress", "readdress " + c.readdress},
		} {
			b.Run(c.name+"/"+variant.name, func(b *testing.B) { benchmark(b, variant.directives, c.want) })
		}
	}
}

// benchmark measures the routes of a running Caddy, without the network.
func benchmark(b *testing.B, directives, want string) {
	start(b, adapt(b, directives))
	routes := server(b).Routes.Compile(caddyhttp.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) error {
		w.WriteHeader(http.StatusOK)
		return nil
	}))
	const target = "/api/users/42?page=2&token=x"
	w := httptest.NewRecorder()
	w.Header().Set("Server", "Caddy")
	r := caddyhttp.PrepareRequest(httptest.NewRequest("GET", target, nil), caddy.NewReplacer(), w, server(b))
	original := *r.URL
	// Caddy runs one rewrite directive per request, and notes here that it has.
	groups := r.Context().Value(caddy.CtxKey("route_group")).(map[string]struct{})
	b.ReportAllocs()
	for b.Loop() {
		*r.URL, r.RequestURI = original, target
		clear(groups)
		if err := routes.ServeHTTP(w, r); err != nil {
			b.Fatal(err)
		}
	}
	require.Equal(b, want, r.RequestURI)
	require.Equal(b, want, r.URL.RequestURI())
}
