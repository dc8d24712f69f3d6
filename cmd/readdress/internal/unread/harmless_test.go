package unread

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/ingress/controllers"
)

func TestCheckHarmless(t *testing.T) {
	for want, items := range map[string]string{
		"": `HelmRelease Helm* Certificate.cert-manager.io Service.serving.knative.dev Policy.kyverno.io IngressRoute
			example.com/build example.com/* example.com* example.com.build cert-manager.io/*`,
		"write a kind": "* helmrelease *.example.com/x example.com/*/x Helm*Release HelmRelease,Certificate example.com/",
		"the kind": `Ingress Ingress.networking.k8s.io Ingress.net* I* Service ConfigMap Secret Middleware.traefik.io Namespace
			KongPlugin SecurityPolicy AuthorizationPolicy.security.istio.io`,
		"an annotation that begins with": `nginx.ingress.kubernetes.io/auth-url nginx.ingress.kubernetes.io/* nginx.* n* konghq.com/plugins
			kubernetes.io/* alb.ingress.kubernetes.io/inbound-cidrs service.beta.kubernetes.io/load-balancer-source-ranges`,
	} {
		for item := range strings.FieldsSeq(items) {
			if want == "" {
				assert.NoError(t, CheckHarmless(item))
			} else {
				assert.ErrorContains(t, CheckHarmless(item), want, item)
			}
		}
	}
}

func TestToolsIncludeTheirSubdomains(t *testing.T) {
	for key, want := range map[string]bool{
		"link.argocd.argoproj.io/docs": true, "notifications.argoproj.io/subscribe": true,
		"fluxcd.io/ignore": true, "a.prometheus.io/b": true,
		"overwhelm.sh/a": false, "helm.sh.example.com/a": false, "readdress/other": false,
	} {
		assert.Equal(t, want, controllers.IsHarmless(key), key)
	}
}
