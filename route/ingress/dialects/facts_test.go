package dialects_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/manifests"
)

const annotatedIngress = `
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {ports: [{port: 80}]}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: shop, annotations: {%s}}
spec:
  ingressClassName: %s
  rules: [{host: shop.example, http: {paths: [{path: "%s", pathType: ImplementationSpecific, backend: {service: {name: %s, port: {number: 80}}}}]}}]
`

func TestProblemsCarryTheirFacts(t *testing.T) {
	const nginx, traefik = "nginx.ingress.kubernetes.io/", "traefik.ingress.kubernetes.io/"
	type facts struct {
		nature  ingress.Nature
		missing ingress.ObjectRef
		status  int
	}
	gone := ingress.ObjectRef{Kind: "Service", Namespace: "default", Name: "gone"}
	for _, c := range []struct {
		class, annotation, path, service string
		dropIn                           bool
		code                             ingress.Code
		want                             facts
	}{
		{"nginx", "", "/", "gone", false, "unknown-service", facts{ingress.Mistake, gone, 500}},
		{"nginx", "", "/", "gone", true, "unknown-service", facts{ingress.Mistake, gone, 503}},
		{"nginx", nginx + "auth-url: http://login", "/", "web", false, "nginx-access", facts{nature: ingress.Unsupported, status: 500}},
		{"nginx", nginx + "auth-url: http://login", "/", "web", true, "nginx-access", facts{nature: ingress.Unsupported, status: 503}},
		{"nginx", nginx + "use-regex: 'true'", "/(?!a).*", "web", false, "nginx-regex", facts{nature: ingress.Unsupported}},
		{"nginx", nginx + "use-regex: 'true'", "/(a", "web", false, "nginx-regex", facts{nature: ingress.Mistake}},
		{"nginx", nginx + "rewrite-target: /", "/a", "web", false, "nginx-implied-regex", facts{nature: ingress.Quirk}},
		{"nginx", nginx + "nothing-like-it: a", "/", "web", false, "nginx-unknown", facts{nature: ingress.NoEffect}},
		{"nginx", nginx + "rewrite-targt: /", "/", "web", false, "nginx-unknown", facts{nature: ingress.Mistake}},
		{"nginx", nginx + "custom-headers: extra", "/", "web", false, "nginx-refused",
			facts{nature: ingress.Unsupported, missing: ingress.ObjectRef{Kind: "ConfigMap", Namespace: "default", Name: "extra"}}},
		{"traefik", traefik + "router.middlewares: a-b@file", "/", "web", false, "traefik-middleware",
			facts{ingress.Mistake, ingress.ObjectRef{Group: "traefik.io", Kind: "Middleware", Name: "a-b@file"}, 500}},
	} {
		set := new(manifests.Set)
		require.NoError(t, set.Read("shop.yaml", strings.NewReader(fmt.Sprintf(annotatedIngress, c.annotation, c.class, c.path, c.service))))
		_, problems := dialects.Load(set, nil, &dialects.Options{DropIn: c.dropIn})
		i := slices.IndexFunc(problems, func(p ingress.Problem) bool { return p.Code == c.code })
		require.GreaterOrEqual(t, i, 0, "%s: %v", c.code, problems)
		p := problems[i]
		assert.Equal(t, c.want, facts{p.Nature, p.Missing, p.Status}, p.Error())
		if p.Status != 0 {
			assert.Contains(t, p.Detail, fmt.Sprint(" ", p.Status))
		}
	}
}
