package dialects_test

import (
	"fmt"
	"log"
	"strings"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/manifests"
)

func ExampleLoad() {
	var set manifests.Set
	err := set.Read("shop.yaml", strings.NewReader(`
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata: {name: shop}
spec:
  virtualhost: {fqdn: shop.example}
  routes: [{services: [{name: web, port: 80}]}]
`))
	if err != nil {
		log.Fatal(err)
	}
	s, problems := dialects.Load(&set, nil, nil)
	for _, p := range problems {
		fmt.Println(set.Locate(p.Source, p.Origin), p)
	}
	for r := range s.Routes() {
		fmt.Println(r.Entry.Pattern.Host, r.BackendNames())
	}
	// Output: shop.example [default/web:80]
}

func ExampleAll() {
	d, err := ingress.NewDispatcher(dialects.All(&dialects.Options{Mode: ingress.Compat})...)
	if err != nil {
		log.Fatal(err)
	}
	result := d.Dispatch([]*ingress.Ingress{{Name: "shop", Annotations: map[string]string{"konghq.com/strip-path": "true"}}}, nil)
	fmt.Println(result.Decisions[0].Rewriter)
	// Output: kong
}

func ExampleObjects_Compile() {
	objects := dialects.Objects{
		Gateways: []*gateway.Gateway{{Name: "edge", Listeners: []gateway.Listener{{Name: "http", Protocol: "HTTP", Port: 80}}}},
		HTTPRoutes: []*gateway.HTTPRoute{{
			Name: "shop", Parents: []gateway.ParentRef{{Name: "edge"}},
			Rules: []gateway.Rule{{BackendRefs: []gateway.BackendRef{{Name: "web", Port: 80}}}},
		}},
	}
	config := objects.Compile(nil, &dialects.Options{RequireGateways: true})
	accepted := config.Routes[0].Parents[0].Conditions[0]
	fmt.Println(config.Routes[0].Source, accepted.Type, accepted.Status)
	for r := range config.Gateways[0].Sites[0].Routes() {
		fmt.Println(r.Entry.Pattern, r.BackendNames())
	}
	// Output:
	// HTTPRoute default/shop Accepted True
	// / Prefix [default/web:80]
}
