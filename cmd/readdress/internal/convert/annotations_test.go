package convert

import (
	"strings"
	"testing"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// The class that is written takes no asterisk in a path: what is written has to
// be served.
func TestAsterisk(t *testing.T) {
	entry := ingress.Entry{
		Pattern:  route.Pattern{Host: "*.shop.example", Path: "/old/(.*)", Type: route.Prefix},
		Backends: []ingress.Backend{{Service: ingress.Service{Namespace: "shop", Name: "web", Port: 80}, Weight: 1}},
	}
	out, problems, err := Write("annotations", []ingress.Entry{entry}, new(manifests.Set), &Options{})
	if err != nil || len(out) != 0 || len(problems) != 1 || problems[0].Code != CodeLeftOut || !strings.Contains(problems[0].Detail, "asterisk") {
		t.Errorf("%q, %v, %v", out, problems, err)
	}
}

func TestHostsAreValid(t *testing.T) {
	backends := []ingress.Backend{{Service: ingress.Service{Name: "web", Port: 80}, Weight: 1}}
	out, problems, err := Write("annotations", []ingress.Entry{
		{Pattern: route.Pattern{Host: "Shop.example"}, Backends: backends},
		{Pattern: route.Pattern{Host: "a_b"}, Backends: backends},
	}, new(manifests.Set), nil)
	if err != nil || !strings.Contains(string(out), "host: shop.example") || len(problems) != 1 || problems[0].Code != CodeLeftOut {
		t.Errorf("%s, %v, %v", out, problems, err)
	}
}

func TestPriorities(t *testing.T) {
	for _, host := range []string{"shop.example", "*.shop.example", ""} {
		for high, warnings := range map[string]int{"/": 1, "/api": 1, "/api/v1": 0, "/other": 0} {
			backends := []ingress.Backend{{Service: ingress.Service{Name: "web", Port: 80}, Weight: 1}}
			out, problems, err := Write("annotations", []ingress.Entry{
				{Source: ingress.Source{Name: "b"}, Pattern: route.Pattern{Host: host, Path: high, Priority: 1}, Backends: backends},
				{Source: ingress.Source{Name: "a"}, Pattern: route.Pattern{Host: host, Path: "/api"}, Backends: backends},
			}, new(manifests.Set), &Options{})
			if err != nil || strings.Count(string(out), "pathType") != 2 || len(problems) != warnings {
				t.Errorf("%s%s before /api: %q, %v, %v", host, high, out, problems, err)
			}
			for _, p := range problems {
				if p.Code != CodePartly || p.Source.Name != "a" || p.Related[0].Name != "b" {
					t.Errorf("%s%s before /api: %v", host, high, p)
				}
			}
		}
	}
}
