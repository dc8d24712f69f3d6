package nginx_test

import (
	"crypto/tls"
	"fmt"
	"log"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/nginx"
)

func ExampleNew() {
	in := &ingress.Ingress{
		Name: "shop", ClassName: "nginx",
		Annotations: map[string]string{"nginx.ingress.kubernetes.io/rewrite-target": "/$2"},
		Rules: []ingress.Rule{{Host: "example.com", Paths: []ingress.Path{{
			Path: "/shop(/|$)(.*)", Type: "ImplementationSpecific",
			Backend: &ingress.BackendRef{Service: "shop", Port: 8080},
		}}}},
	}
	dispatcher, err := ingress.NewDispatcher(ingress.Registration{Rewriter: nginx.New(nil)})
	if err != nil {
		log.Fatal(err)
	}
	result := dispatcher.Dispatch([]*ingress.Ingress{in}, nil)
	for _, problem := range result.Problems {
		log.Print(problem.Error())
	}
	for _, entry := range result.Entries {
		fmt.Println(entry.Pattern)
		for _, rule := range entry.Rules {
			fmt.Println(rule.Action)
		}
		for _, backend := range entry.Backends {
			fmt.Println(backend.Upstream, backend.Invalid)
		}
	}
	// Output:
	// example.com/shop Prefix
	// TrimPathPrefix("/shop")
	// shop.default.svc.cluster.local:8080 false
}

// A regular expression of the Perl kind that RE2 does not have is refused, with
// what to write instead.
func ExampleNew_exclusion() {
	in := &ingress.Ingress{
		Name: "api", ClassName: "nginx",
		Annotations: map[string]string{"nginx.ingress.kubernetes.io/use-regex": "true"},
		Rules: []ingress.Rule{{Host: "example.com", Paths: []ingress.Path{{
			Path: "/api/((?!admin|debug).*)", Type: "ImplementationSpecific",
			Backend: &ingress.BackendRef{Service: "api", Port: 80},
		}}}},
	}
	t := nginx.New(&nginx.Options{Mode: nginx.Strict}).Rewrite([]*ingress.Ingress{in}, nil)
	for i := range t.Problems {
		fmt.Println(t.Problems[i].Error())
	}
	// Output:
	// error: Ingress default/api rules[0].paths[0]: path at offset 6: nginx-regex: path /api/((?!admin|debug).*): RE2 has no negative lookahead: (?! at offset 6; write the path /api/(.*) here, and add the longer paths /api/admin and /api/debug, which take precedence: send them to another backend; the path is not served
}

func ExampleMode_String() {
	fmt.Println(nginx.Strict, nginx.Compat)
	// Output: strict compat
}

func ExampleListenerOf() {
	l := nginx.ListenerOf(&ingress.ConfigMap{Data: map[string]string{
		"use-forwarded-headers": "true",
		"proxy-real-ip-cidr":    "192.0.2.0/24",
		"ssl-protocols":         "TLSv1.3",
	}})
	fmt.Println(l.TrustedProxies, tls.VersionName(l.MinTLS))
	// Output: [192.0.2.0/24] TLS 1.3
}
