package guard_test

import (
	"fmt"
	"net/http/httptest"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/guard"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

func ExampleDispatch() {
	admin := &ingress.Ingress{
		Name: "admin", ClassName: "nginx",
		Annotations: map[string]string{"nginx.ingress.kubernetes.io/allowlist-source-range": "192.0.2.0/24"},
		Default:     &ingress.BackendRef{Service: "admin", Port: 80},
	}
	result := guard.Dispatch([]*ingress.Ingress{admin}, nil, nil)
	s, _ := site.New(result.Entries, nil)
	proxy := sitehttp.New(s, &sitehttp.Options{Middleware: result.Middleware})

	w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/", nil)
	r.RemoteAddr = "203.0.113.7:50000"
	proxy.ServeHTTP(w, r)
	fmt.Print(w.Code, " ", w.Body)
	// Output: 403 Forbidden
}
