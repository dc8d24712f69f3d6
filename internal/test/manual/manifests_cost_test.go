package manual_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// BenchmarkCostlyManifests has the objects that docs/gateway/gateway.md warns of.
func BenchmarkCostlyManifests(b *testing.B) {
	const objects = `
{apiVersion: networking.k8s.io/v1, kind: Ingress,
  metadata: {name: web, annotations: {traefik.ingress.kubernetes.io/router.middlewares: default-cors@kubernetescrd}},
  spec: {rules: [http: {paths: [{path: /, pathType: ImplementationSpecific, backend: {service: {name: web, port: {number: 80}}}}]}]}}
---
{apiVersion: traefik.io/v1alpha1, kind: Middleware, metadata: {name: cors}, spec: {headers: {accessControlAllowOriginListRegex: [%s]}}}`
	var origins strings.Builder
	for i := range 105 {
		fmt.Fprintf(&origins, "'%s%d',", strings.Repeat("a{0,999}", 62), i)
	}
	text := fmt.Sprintf(objects, &origins)
	var set manifests.Set
	require.NoError(b, set.Read("origins.yaml", strings.NewReader(text)))
	for b.Loop() {
		dialects.Load(&set, nil, nil)
	}
	b.ReportMetric(float64(len(text)), "input-bytes")
}
