package dialects_test

import (
	"fmt"
	"strings"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/contour"
	"github.com/readdress/readdress/route/ingress/gateway"
)

var (
	ingressNginx = cluster{class: "nginx", prefix: "nginx.ingress.kubernetes.io/"}
	kongProxy    = cluster{class: "kong", prefix: "konghq.com/"}
	traefikProxy = cluster{class: "traefik", prefix: "traefik.ingress.kubernetes.io/"}
	bfeProxy     = cluster{class: "bfe", prefix: "bfe.ingress.kubernetes.io/"}
)

// times joins n copies of text, in which # stands for the number of the copy.
func times(n int, text, separator string) string {
	list := make([]string, n)
	for i := range list {
		list[i] = strings.ReplaceAll(text, "#", fmt.Sprint(i))
	}
	return strings.Join(list, separator)
}

func paths(n int) string   { return times(n, "shop.example/p# p web", ",") }
func hosts(n int) string   { return times(n, "h#.shop.example/ p web", ",") }
func aliases(n int) string { return times(n, "a#.example", ",") }

// custom adds an object of another kind than Ingress, with a spec in JSON.
func (c *cluster) custom(kind, name, spec string) {
	version := map[string]string{"Gateway": "gateway.networking.k8s.io/v1", "HTTPRoute": "gateway.networking.k8s.io/v1", "HTTPProxy": "projectcontour.io/v1"}[kind]
	if version == "" {
		version = "traefik.io/v1alpha1"
	}
	c.objects = append(c.objects, fmt.Sprintf(`{"apiVersion":%q,"kind":%q,"metadata":{"name":%q},"spec":{%s}}`, version, kind, name, spec))
}

// gateway adds a Gateway with a listener on each of n ports, from 80 up.
func (c *cluster) gateway(name string, n int) {
	var listeners []string
	for i := range n {
		listeners = append(listeners, fmt.Sprintf(`{"name":"l%d","protocol":"HTTP","port":%d}`, i, 80+i))
	}
	c.custom("Gateway", name, `"gatewayClassName":"any","listeners":[`+strings.Join(listeners, ",")+`]`)
}

// fullRoute returns the spec of an HTTPRoute with the most hostnames and matches that the API allows.
func fullRoute(parents, rule string) string {
	matches := func(dir string) string {
		return `{"matches":[` + times(64, `{"path":{"value":"`+dir+`#"}}`, ",") + `],` + rule + `}`
	}
	return `"parentRefs":[` + parents + `],"hostnames":[` + times(16, `"h#.shop.example"`, ",") + `],"rules":[` + matches("/p") + "," + matches("/q") + `]`
}

const (
	toWeb     = `"backendRefs":[{"name":"web","port":80}]`
	someGuard = `"filters":[{"type":"ExtensionRef","extensionRef":{"group":"example.com","kind":"Login","name":"a"}}],`
)

// A product is a cluster in which two counts multiply. It has an excess, if at all, from n = 800 up.
type product struct {
	name string
	of   cluster
	code ingress.Code // of the error, if there is an excess
	set  func(c *cluster, n int)
}

var nginxProducts = []product{
	{"aliases × paths", ingressNginx, ingress.CodeExpansion, func(c *cluster, n int) { c.ingress(paths(n), "server-alias="+aliases(100)) }},
	{"aliases × another's paths", ingressNginx, ingress.CodeExpansion, func(c *cluster, n int) {
		c.ingress("shop.example/ p other", "server-alias="+aliases(100))
		c.ingress(paths(n))
	}},
	{"aliases × Ingresses", ingressNginx, ingress.CodeExpansion, func(c *cluster, n int) {
		c.ingress("shop.example/ p other", "server-alias="+aliases(100))
		for i := range n {
			c.ingress(fmt.Sprintf("shop.example/p%d p web", i))
		}
	}},
	{"aliases × blocks", ingressNginx, ingress.CodeExpansion, func(c *cluster, n int) {
		c.ingress("shop.example/ p web", "server-snippet="+times(90, "location /b# { return 403; }", "\n"))
		for i := range n / 50 {
			c.ingress(fmt.Sprintf("shop.example/p%d p web", i), "server-alias="+times(100, fmt.Sprintf("a#.t%d.example", i), ","))
		}
	}},
	{"conditions × paths", ingressNginx, ingress.CodeExpansion, func(c *cluster, n int) {
		c.ingress(paths(n), "configuration-snippet="+times(90, "if ($http_x = v#) { return 403; }", "\n"))
	}},
	{"rewrites × paths", ingressNginx, ingress.CodeExpansion, func(c *cluster, n int) {
		c.ingress(times(n, "shop.example/p#/(.*) i web", ","), "rewrite-target=/$1", "configuration-snippet="+times(60, "rewrite ^/x#/(a+)/(b+)$ /$2/$1;", "\n"))
	}},
	{"blocks × hosts", ingressNginx, ingress.CodeExpansion, func(c *cluster, n int) {
		c.ingress(hosts(n), "server-snippet="+times(90, "location /b# { return 403; }", "\n"))
	}},
	{"server-snippet × Ingresses", ingressNginx, ingress.CodeExpansion, func(c *cluster, n int) {
		c.ingress("shop.example/ p other", "server-snippet="+times(90, "if ($http_x = v#) { rewrite ^ /x# break; }", "\n"))
		for i := range n {
			c.ingress(fmt.Sprintf("shop.example/p%d p web", i))
		}
	}},
	{"canaries × paths", ingressNginx, "", func(c *cluster, n int) {
		c.ingress(paths(n))
		c.ingress("shop.example/p0 p next", "canary=true", "canary-by-cookie=c", "canary-by-header=h", "canary-by-header-pattern=^(a|b)+c{40}$")
	}},
	{"allow-list × paths", ingressNginx, "", func(c *cluster, n int) {
		c.ingress(paths(n), "allowlist-source-range="+times(n, "2001:db8:#::/48", ","))
		c.ingress("shop.example/ p web", "allowlist-source-range="+times(n, "2001:db8:#::/48", ","))
	}},
	{"wildcard guards × hosts", ingressNginx, ingress.CodeBypass, func(c *cluster, n int) {
		c.ingress(times(250, "*.shop.example/p# p web", ","), "auth-url=http://login.example")
		c.ingress(hosts(n))
	}},
}

var otherProducts = []product{
	{"aliases × paths", community, ingress.CodeExpansion, func(c *cluster, n int) { c.ingress(paths(n), "server-alias="+aliases(64)) }},
	{"aliases × another's paths", community, ingress.CodeExpansion, func(c *cluster, n int) {
		c.ingress("shop.example/ p other", "server-alias="+aliases(64))
		c.ingress(paths(n))
	}},
	{"headers × paths", community, ingress.CodeExpansion, func(c *cluster, n int) {
		c.ingress(paths(n), "headers="+times(60, "X-# %[service]"+strings.Repeat("v", n), "\n"))
	}},
	{"headers × paths", f5, ingress.CodeExpansion, func(c *cluster, n int) {
		c.ingress(paths(n), "location-snippets="+times(90, "add_header X-# "+strings.Repeat("v", n)+";", "\n"))
	}},
	{"aliases × paths", kongProxy, ingress.CodeExpansion, func(c *cluster, n int) { c.ingress(paths(n), "host-aliases="+aliases(32)) }},
	{"conditions × paths", kongProxy, ingress.CodeExpansion, func(c *cluster, n int) {
		c.ingress(paths(n), strings.Fields(times(32, "headers.x-#=~*(a|b)+c{40}#", " "))...)
	}},
	{"condition size × paths", bfeProxy, ingress.CodeExpansion, func(c *cluster, n int) { c.ingress(paths(n), "router.header=X: "+strings.Repeat("v", 100*n)) }},
}

var crdProducts = []product{
	{"middlewares × paths", traefikProxy, ingress.CodeExpansion, func(c *cluster, n int) {
		c.custom("Middleware", "m", `"replacePathRegex":{"regex":"^/x/(a+)/(b+)","replacement":"/$2/$1"}`)
		c.ingress(paths(n), "router.middlewares="+times(60, "default-m@kubernetescrd", ","), "rewrite-target=/x")
	}},
	{"headers × paths", traefikProxy, ingress.CodeExpansion, func(c *cluster, n int) {
		c.custom("Middleware", "m", `"headers":{"customRequestHeaders":{`+times(n, `"X-#":"v"`, ",")+`}}`)
		c.ingress(paths(n), "router.middlewares=default-m@kubernetescrd")
	}},
	{"weighted Services × paths", traefikProxy, ingress.CodeExpansion, func(c *cluster, n int) {
		c.custom("TraefikService", "w", `"weighted":{"services":[`+times(n/4, `{"name":"s#","port":80}`, ",")+`]}`)
		c.ingress(paths(n))
		c.objects[1] = strings.ReplaceAll(c.objects[1], `"service":{"name":"web","port":{"number":80}}`, `"resource":{"apiGroup":"traefik.io","kind":"TraefikService","name":"w"}`)
	}},
	{"hostnames × matches × listeners", cluster{class: "gateway"}, gateway.CodeLimit, func(c *cluster, n int) {
		c.gateway("g", min(n/16, 64))
		c.custom("HTTPRoute", "r", fullRoute(`{"name":"g"}`, toWeb))
	}},
	{"guards × listeners", cluster{class: "gateway"}, gateway.CodeLimit, func(c *cluster, n int) {
		c.gateway("g", min(n/16, 64))
		c.custom("HTTPRoute", "open", `"parentRefs":[{"name":"g"}],"hostnames":[`+times(16, `"h#.shop.example"`, ",")+`],"rules":[{`+toWeb+`}]`)
		c.custom("HTTPRoute", "r", fullRoute(`{"name":"g"}`, someGuard+toWeb))
	}},
	{"conditions × routes", cluster{class: "contour"}, contour.CodeLimit, func(c *cluster, n int) {
		c.custom("HTTPProxy", "root", `"virtualhost":{"fqdn":"shop.example"},"includes":[{"name":"leaf","conditions":[`+times(60, `{"header":{"name":"x-#","regex":"(a|b)+c{40}#"}}`, ",")+`]}]`)
		c.custom("HTTPProxy", "leaf", `"routes":[`+times(n, `{"conditions":[{"prefix":"/p#"}],"services":[{"name":"web","port":80}]}`, ",")+`]`)
	}},
}
