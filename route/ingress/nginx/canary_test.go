package nginx_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/nginx"
)

func TestACanaryMayRepeatItsMainIngresses(t *testing.T) {
	const key = "nginx.ingress.kubernetes.io/upstream-vhost"
	for name, c := range map[string]struct {
		change     func(first, second *ingress.Ingress)
		isReported bool
	}{
		"the same in both":  {func(_, _ *ingress.Ingress) {}, false},
		"another text":      {func(_, second *ingress.Ingress) { second.Annotations[key] = "b.example" }, true},
		"missing in one":    {func(first, _ *ingress.Ingress) { delete(first.Annotations, key) }, true},
		"another namespace": {func(_, second *ingress.Ingress) { second.Namespace = "other" }, true},
		"no main Ingress":   {func(first, second *ingress.Ingress) { first.Rules, second.Rules = nil, nil }, true},
	} {
		first, second := made(map[string]string{"upstream-vhost": "a.example"}), made(map[string]string{"upstream-vhost": "a.example"})
		second.Name, second.Rules[0].Host = "second", "second.example"
		canary := made(map[string]string{"upstream-vhost": "a.example", "canary": "true"})
		canary.Name, canary.Rules[0].Paths[0].Backend = "canary", &ingress.BackendRef{Service: "canary", Port: 80}
		canary.Rules = append(canary.Rules, ingress.Rule{Host: "second.example", Paths: canary.Rules[0].Paths})
		c.change(first, second)
		for _, mode := range []nginx.Mode{nginx.Strict, nginx.Compat} {
			got := nginx.New(&nginx.Options{Mode: mode}).Rewrite([]*ingress.Ingress{canary, first, second}, nil)
			isReported := slices.ContainsFunc(got.Problems, func(p ingress.Problem) bool { return p.Code == nginx.CodeCanaryIgnored })
			assert.Equal(t, c.isReported, isReported, "%s in %v", name, mode)
		}
	}
}
