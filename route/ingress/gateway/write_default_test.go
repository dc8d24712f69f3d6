package gateway_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/gateway"
)

// The default backend of an Ingress is a rule for every path.
func TestWriteTurnsADefaultBackendIntoARuleWithoutMatches(t *testing.T) {
	for _, kind := range []route.PathType{route.Regex, route.RegexFirst} {
		entries := []ingress.Entry{{
			Source:   ingress.Source{Kind: "Ingress", Namespace: "a", Name: "b", Rule: -1, Path: -1},
			Pattern:  route.Pattern{Host: "h.example", Path: "/", Type: kind},
			Backends: []ingress.Backend{{Service: ingress.Service{Namespace: "a", Name: "s", Port: 80}, Upstream: "s.a.svc.cluster.local:80", Weight: 1}},
		}}
		routes, problems := gateway.Write(entries, nil)
		for i := range problems {
			t.Errorf("%v: %v", kind, &problems[i])
		}
		text, err := json.Marshal(routes)
		if err != nil || len(routes) != 1 || len(routes[0].Rules) != 1 || len(routes[0].Rules[0].Matches) != 0 {
			t.Errorf("%v: %s, %v", kind, text, err)
		}
	}
}

// The rule stays, without backends, even if its conditions cannot be written.
func TestWriteFixedResponse(t *testing.T) {
	for _, when := range []route.Conditions{{}, {Headers: []route.Condition{{Name: "Key", Test: route.Absent}}}} {
		for _, status := range []int{200, 403} {
			e := ingress.Entry{Source: ingress.Source{Kind: "Ingress", Namespace: "a", Name: "b"}, Pattern: route.Pattern{Path: "/metrics"}, When: when}
			e.Respond(status, "")
			routes, problems := gateway.Write([]ingress.Entry{e}, nil)
			if len(routes) != 1 || len(routes[0].Rules) != 1 || routes[0].Rules[0].BackendRefs != nil || !strings.Contains(fmt.Sprint(problems), "fixed response") {
				t.Errorf("%d: %v, %v", status, routes, problems)
			}
		}
	}
}
