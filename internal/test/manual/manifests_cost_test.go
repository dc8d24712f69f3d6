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
	const object = `{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web, annotations: {%s}}, spec: {rules: [http: {paths: [
		{path: '%s', pathType: ImplementationSpecific, backend: {service: {name: web, port: {number: 80}}}}]}]}}`
	const middleware = `{apiVersion: traefik.io/v1alpha1, kind: Middleware, metadata: {name: cors},
		spec: {headers: {accessControlAllowOriginListRegex: [%s]}}}`
	var origins strings.Builder
	for i := range 105 {
		fmt.Fprintf(&origins, "'%s%d',", strings.Repeat("a{0,999}", 62), i)
	}
	for name, text := range map[string]string{
		"path":    fmt.Sprintf(object, "nginx.ingress.kubernetes.io/rewrite-target: /", "/(?i)["+strings.Repeat(`B-\x{1e942}`, 1000)+"]"),
		"origins": fmt.Sprintf(object+"\n---\n"+middleware, "traefik.ingress.kubernetes.io/router.middlewares: default-cors@kubernetescrd", "/", &origins),
	} {
		b.Run(name, func(b *testing.B) {
			var set manifests.Set
			require.NoError(b, set.Read(name, strings.NewReader(text)))
			for b.Loop() {
				dialects.Load(&set, nil, nil)
			}
			b.ReportMetric(float64(len(text)), "input-bytes")
		})
	}
}
