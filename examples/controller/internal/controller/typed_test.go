package controller

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	networkingv1 "k8s.io/api/networking/v1"

	"github.com/readdress/readdress/route/ingress"
)

// This is the advice of docs/rewriters.md. An object from a typed client has neither a kind nor an apiVersion.
func TestATypedIngressConvertsByWayOfJSON(t *testing.T) {
	annotations := map[string]string{"nginx.ingress.kubernetes.io/rewrite-target": "/"}
	service := &networkingv1.IngressServiceBackend{Name: "web", Port: networkingv1.ServiceBackendPort{Number: 80}}
	paths := &networkingv1.HTTPIngressRuleValue{Paths: []networkingv1.HTTPIngressPath{
		{Path: "/shop", PathType: new(networkingv1.PathTypePrefix), Backend: networkingv1.IngressBackend{Service: service}},
	}}
	data, err := json.Marshal(networkingv1.Ingress{
		Namespace: "shop", Name: "web", Annotations: annotations,
		Spec: networkingv1.IngressSpec{
			IngressClassName: new("nginx"),
			TLS:              []networkingv1.IngressTLS{{Hosts: []string{"shop.example"}}},
			Rules:            []networkingv1.IngressRule{{Host: "shop.example", HTTP: paths}},
		},
	})
	require.NoError(t, err)

	var in ingress.Ingress
	require.NoError(t, json.Unmarshal(data, &in))
	assert.Equal(t, ingress.Ingress{
		Namespace: "shop", Name: "web", Annotations: annotations, ClassName: "nginx",
		TLS: []ingress.TLS{{Hosts: []string{"shop.example"}}},
		Rules: []ingress.Rule{{Host: "shop.example", Paths: []ingress.Path{
			{Path: "/shop", Type: "Prefix", Backend: &ingress.BackendRef{Service: "web", Port: 80}},
		}}},
	}, in)
}
