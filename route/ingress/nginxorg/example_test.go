package nginxorg_test

import (
	"fmt"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/nginxorg"
)

func ExampleNew() {
	cafe := &ingress.Ingress{
		Name:        "cafe",
		ClassName:   "nginx",
		Annotations: map[string]string{"nginx.org/rewrites": "serviceName=coffee rewrite=/beans/"},
		Rules: []ingress.Rule{{Host: "cafe.example", Paths: []ingress.Path{
			{Path: "/coffee/", Type: "Prefix", Backend: &ingress.BackendRef{Service: "coffee", Port: 80}},
		}}},
	}
	d, err := ingress.NewDispatcher(ingress.Registration{Rewriter: nginxorg.New(nil)})
	if err != nil {
		panic(err)
	}
	for _, e := range d.Dispatch([]*ingress.Ingress{cafe}, nil).Entries {
		fmt.Println(e.Backends[0].Upstream, e.Rules[0].Action.Args())
	}
	// Output: coffee.default.svc.cluster.local:80 [/coffee/ /beans/]
}
