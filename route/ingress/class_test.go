package ingress_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/haproxy"
	"github.com/readdress/readdress/route/ingress/internal/vector"
	"github.com/readdress/readdress/route/ingress/kong"
	"github.com/readdress/readdress/route/ingress/nginx"
	"github.com/readdress/readdress/route/ingress/nginxorg"
)

func ExampleDialectOf() {
	// An IngressClass named nginx, as F5's chart installs it.
	cluster := &ingress.Cluster{Classes: map[string]string{"nginx": ingress.DialectOf("nginx.org/ingress-controller")}}
	name, _ := cluster.Class(&ingress.Ingress{ClassName: "nginx"})
	fmt.Println(name)
	// Output: nginxorg
}

// Each annotation rewrites to a path of its own, which shows who read the Ingress.
func TestControllersOfOneClass(t *testing.T) {
	keys := map[string]string{
		"k8s": "nginx.ingress.kubernetes.io/rewrite-target", "f5": "nginx.org/rewrite-target", "kong": "konghq.com/rewrite",
		"tech": "haproxy.org/path-rewrite", "community": "haproxy-ingress.github.io/rewrite-target",
	}
	for _, c := range []struct{ class, controller, annotations, want string }{
		{"nginx", "", "", "rewriter nginx"},
		{"nginx", "", "f5", "http://h/f5"},
		{"NGINX", "example.com/other", "f5 kong", "http://h/f5"},
		{"nginx", "", "f5 k8s", "http://h/k8s"},
		{"nginx", "k8s.io/ingress-nginx", "f5", "rewriter nginx"},
		{"public", "k8s.io/ingress-nginx", "f5", "rewriter nginx"},
		{"nginx", "nginx.org/ingress-controller", "", "rewriter nginxorg"},
		{"nginx", "nginx.org/ingress-controller", "f5 k8s", "http://h/f5"},
		{"", "", "f5", "http://h/f5"},
		{"", "", "f5 k8s", "http://h/k8s"},
		{"", "", "f5 kong", "http://h/kong"},
		{"haproxy", "", "community", "http://h/community"},
		{"haproxy", "", "tech community", "http://h/tech"},
		{"haproxy", "haproxy.org/ingress-controller/haproxy", "community", "http://h/a"},
		{"haproxy", "haproxy-ingress.github.io/controller", "tech community", "http://h/community"},
	} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			v := vector.Case{Class: c.class, Annotations: map[string]string{}, Host: "h", Path: "/a", PathType: "Prefix", Request: "http://h/a", Expect: c.want}
			for name := range strings.FieldsSeq(c.annotations) {
				v.Annotations[keys[name]] = "/" + name
			}
			cluster := &ingress.Cluster{Classes: map[string]string{strings.ToLower(c.class): ingress.DialectOf(c.controller)}}
			v.Run(t, cluster, nginx.New(nil), haproxy.New(nil), kong.New(nil), nginxorg.New(nil))
		})
	}
}

func TestNginxClaimsWithoutNginxOrg(t *testing.T) {
	v := vector.Case{Class: "nginx", Annotations: map[string]string{"nginx.org/hsts": "true"}, Path: "/", Expect: "rewriter nginx"}
	v.Run(t, nil, nginx.New(nil))
}
