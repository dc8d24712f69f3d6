package policy_test

import (
	"fmt"
	"log"
	"net/netip"

	"github.com/readdress/readdress/route/ingress/policy"
)

func ExampleAccess_Decide() {
	access := &policy.Access{Any: true, Basic: &policy.BasicAuth{Secret: policy.Secret{Namespace: "shop", Name: "staff"}}}
	for _, network := range []string{"192.0.2.7", "2001:db8::/32", "192.0.2.0/24"} {
		if err := access.Allow.Add(network); err != nil {
			log.Fatal(err)
		}
	}
	fmt.Println(access)
	fmt.Println(access.Decide(netip.MustParseAddr("192.0.2.1")))
	fmt.Println(access.Decide(netip.MustParseAddr("203.0.113.1")))
	// Output:
	// any of (allow 192.0.2.0/24, 2001:db8::/32; basic authentication with Secret shop/staff)
	// admitted
	// needs login
}
