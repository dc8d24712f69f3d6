package main

// This file shows the rewriters for other controllers' annotations, which the proxy does not need.

import (
	"fmt"
	"maps"
	"slices"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/haproxy"
	"github.com/readdress/readdress/route/ingress/nginx"
)

// showIngress translates an Ingress that removes /shop, as it is written for each controller.
func (d demo) showIngress() error {
	dispatcher, err := ingress.NewDispatcher(
		ingress.Registration{Rewriter: nginx.New(nil)},
		ingress.Registration{Rewriter: haproxy.New(nil)},
	)
	if err != nil {
		return err
	}
	for _, in := range []*ingress.Ingress{
		newIngress("nginx", ingress.Path{Path: "/shop(/|$)(.*)", Type: "ImplementationSpecific"}, map[string]string{
			"nginx.ingress.kubernetes.io/use-regex":      "true",
			"nginx.ingress.kubernetes.io/rewrite-target": "/$2",
		}),
		newIngress("haproxy", ingress.Path{Path: "/shop", Type: "Prefix"}, map[string]string{
			"haproxy.org/path-rewrite": `/shop(/|$)(.*) /\2`,
		}),
	} {
		d.printIngress(in)
		result := dispatcher.Dispatch([]*ingress.Ingress{in}, nil)
		d.printTranslation(result.Entries, result.Problems)
	}
	return nil
}

func newIngress(class string, path ingress.Path, annotations map[string]string) *ingress.Ingress {
	path.Backend = &ingress.BackendRef{Service: "web", Port: 80}
	rule := ingress.Rule{Host: "example.com", Paths: []ingress.Path{path}}
	return &ingress.Ingress{Name: "web", ClassName: class, Annotations: annotations, Rules: []ingress.Rule{rule}}
}

func (d demo) printIngress(in *ingress.Ingress) {
	fmt.Fprintf(d.out, "  For %s, the path %s with\n", in.ClassName, in.Rules[0].Paths[0].Path)
	for _, key := range slices.Sorted(maps.Keys(in.Annotations)) {
		fmt.Fprintf(d.out, "    %s: %s\n", key, in.Annotations[key])
	}
}

func (d demo) printTranslation(entries []ingress.Entry, problems []ingress.Problem) {
	for _, entry := range entries {
		fmt.Fprintf(d.out, "  becomes the route %v with\n", entry.Pattern)
		for _, rule := range entry.Rules {
			fmt.Fprintf(d.out, "    the rule %v\n", rule.Action)
		}
		for _, backend := range entry.Backends {
			fmt.Fprintf(d.out, "    the backend %s\n", backend.Upstream)
		}
	}
	for _, problem := range problems {
		fmt.Fprintf(d.out, "    %s\n", problem.Error())
	}
}
