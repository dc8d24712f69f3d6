package guard_test

import (
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/guard"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// The shop is public, and /admin is only for the office network.
func Example() {
	backend := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer backend.Close()
	file := fmt.Sprintf(`[
		{"path": "/", "upstream": %[1]q},
		{"path": "/admin", "upstream": %[1]q, "policies": [{"access": {"allow": ["192.0.2.0/24"]}}]}
	]`, backend.Listener.Addr())
	var entries []ingress.Entry
	err := json.Unmarshal([]byte(file), &entries)
	if err != nil {
		log.Fatal(err)
	}

	g := guard.New(nil) // keep it across reloads
	s, problems := site.New(entries, &site.Options{Guard: g})
	for _, p := range problems {
		fmt.Println(p)
	}
	proxy := sitehttp.New(s, nil)

	get := func(client, path string) {
		w, r := httptest.NewRecorder(), httptest.NewRequest("GET", path, nil)
		r.RemoteAddr = client + ":50000"
		proxy.ServeHTTP(w, r)
		fmt.Println(client, path, w.Code)
	}
	get("192.0.2.1", "/admin")
	get("203.0.113.7", "/cart")
	get("203.0.113.7", "/admin")
	get("203.0.113.7", "//admin") // the backend might take this for /admin
	// Output:
	// 192.0.2.1 /admin 200
	// 203.0.113.7 /cart 200
	// 203.0.113.7 /admin 403
	// 203.0.113.7 //admin 400
}

func ExampleNew() {
	const manifest = `
kind: Ingress
metadata:
  name: search
  annotations:
    nginx.ingress.kubernetes.io/limit-rpm: "1"
    nginx.ingress.kubernetes.io/limit-burst-multiplier: "1"
    nginx.ingress.kubernetes.io/allowlist-source-range: 10.0.0.0/8
spec:
  defaultBackend: {service: {name: search, port: {number: 80}}}
`
	var set manifests.Set
	if err := set.Read("search.yaml", strings.NewReader(manifest)); err != nil {
		log.Fatal(err)
	}
	opts := &dialects.Options{Enforce: guard.New(nil).Enforce}
	proxy := sitehttp.New(nil, nil)
	for range 3 {
		s, _ := dialects.Load(&set, nil, opts)
		proxy.Swap(s) // the count of requests survives

		w := httptest.NewRecorder()
		proxy.ServeHTTP(w, httptest.NewRequest("GET", "/", nil))
		fmt.Print(w.Code, " ", w.Body)
	}
	// Output:
	// 403 Forbidden
	// 403 Forbidden
	// 503 Service Unavailable
}

// A Guard enforces the policies of entries, such as those of a file.
func Example_entries() {
	backend := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer backend.Close()
	file := fmt.Sprintf(`[{"upstream": %q, "policies": [{"access": {"basic": {"users": "staff"}}}]}]`, backend.Listener.Addr())
	var entries []ingress.Entry
	if err := json.Unmarshal([]byte(file), &entries); err != nil {
		log.Fatal(err)
	}

	users := map[string][]byte{"staff": []byte("ann:{SHA}CEo1Ae3vaEXy8eQZjsOiuBz1xrw=")}
	g := guard.New(&guard.Options{Users: func(name string) []byte { return users[name] }})
	s, problems := site.New(entries, &site.Options{Guard: g})
	fmt.Println(problems)

	proxy := sitehttp.New(s, nil)
	for _, password := range []string{"guess", "sesame"} {
		w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/", nil)
		r.SetBasicAuth("ann", password)
		proxy.ServeHTTP(w, r)
		fmt.Println(w.Code)
	}
	// Output:
	// []
	// 401
	// 200
}

// A caller can also give each policy its enforcer. Unlike site.Options.Guard, that does not keep
// the routes of other hosts or priorities from serving a guarded path.
func ExampleGuard_Enforce() {
	backend := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer backend.Close()
	limit := &policy.RateLimit{Requests: 1, Seconds: 60, Burst: 1}
	entries := []ingress.Entry{{
		Backends: []ingress.Backend{{Upstream: backend.Listener.Addr().String(), Weight: 1}},
		Policies: policy.List{{Spec: limit}},
	}}

	g := guard.New(nil)
	for _, e := range entries {
		for i, p := range e.Policies {
			enforcer, err := g.Enforce(p.Spec, nil)
			if err != nil {
				log.Fatal(err)
			}
			e.Policies[i].Enforcer = enforcer
		}
	}
	s, _ := site.New(entries, nil)
	proxy := sitehttp.New(s, nil)
	for range 2 {
		w := httptest.NewRecorder()
		proxy.ServeHTTP(w, httptest.NewRequest("GET", "/", nil))
		fmt.Println(w.Code)
	}
	// Output:
	// 200
	// 429
}
