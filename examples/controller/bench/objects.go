package main

import (
	"context"
	"fmt"
	"strings"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/readdress/readdress/examples/controller/internal/testcluster"
)

const (
	class        = "nginx"
	loadBalancer = "127.0.0.1"
	namespaces   = 100
)

// externalService lets an unmodified proxy reach a backend on loopback, which an
// EndpointSlice may not name.
const externalService = `
apiVersion: v1
kind: Service
metadata: {name: external}
spec: {type: ExternalName, externalName: 127.0.0.1, ports: [{name: http, port: %d}]}
`

// setUp deploys the controller, and creates the only two Ingresses that get
// requests: "external", whose path changes, and "rolling", whose endpoints do.
func (b *bench) setUp(ctx context.Context, external *testcluster.Backend) (err error) {
	if b.kubeconfig, err = b.cluster.Deploy(ctx); err != nil {
		return err
	}
	if err := b.cluster.AssignLoadBalancers(ctx, func(*corev1.Service) string { return loadBalancer }); err != nil {
		return err
	}
	var manifests strings.Builder
	fmt.Fprintf(&manifests, externalService, external.Port)
	for i := range namespaces {
		fmt.Fprintf(&manifests, "---\n{apiVersion: v1, kind: Namespace, metadata: {name: team-%d}}\n", i)
	}
	if err := b.cluster.Apply(ctx, "default", manifests.String()); err != nil {
		return err
	}
	if err := b.cluster.SetService(ctx, "default", "rolling"); err != nil {
		return err
	}
	for name, path := range map[string]string{"external": b.path(), "rolling": "/"} {
		if err := b.createIngress(ctx, newIngress("default", name, path)); err != nil {
			return err
		}
		b.ingresses++
	}
	return nil
}

// path returns the current path of the Ingress "external". No path is a prefix of
// another, because Traefik does not match by segment.
func (b *bench) path() string { return fmt.Sprintf("/v%06d", b.revision) }

// grow adds applications until there are size Ingresses.
func (b *bench) grow(ctx context.Context, size int) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(16)
	for i := b.ingresses; i < size; i++ {
		group.Go(func() error { return b.createApplication(ctx, i) })
	}
	b.ingresses = size
	return group.Wait()
}

// createApplication creates a Service, its two endpoints and its Ingress.
func (b *bench) createApplication(ctx context.Context, i int) error {
	namespace, name := fmt.Sprint("team-", i%namespaces), fmt.Sprint("app-", i)
	_, err := b.cluster.Client.CoreV1().Services(namespace).Create(ctx, &corev1.Service{
		Name: name,
		// Allocating cluster IPs is slow, and neither proxy uses them.
		Spec: corev1.ServiceSpec{ClusterIP: corev1.ClusterIPNone, Ports: []corev1.ServicePort{{Name: "http", Port: 80}}},
	}, metav1.CreateOptions{})
	if err != nil {
		return err
	}
	ready := discoveryv1.EndpointConditions{Ready: new(true), Serving: new(true)}
	_, err = b.cluster.Client.DiscoveryV1().EndpointSlices(namespace).Create(ctx, &discoveryv1.EndpointSlice{
		Name: name, Labels: map[string]string{discoveryv1.LabelServiceName: name},
		AddressType: discoveryv1.AddressTypeIPv4,
		Ports:       []discoveryv1.EndpointPort{{Name: new("http"), Port: new(int32(80))}},
		Endpoints: []discoveryv1.Endpoint{
			{Addresses: []string{"203.0.113.1"}, Conditions: ready},
			{Addresses: []string{"203.0.113.2"}, Conditions: ready},
		},
	}, metav1.CreateOptions{})
	if err != nil {
		return err
	}

	ingress := newIngress(namespace, name, "/"+name)
	if i%5 == 0 {
		ingress.Annotations["nginx.ingress.kubernetes.io/use-regex"] = "true"
		ingress.Annotations["nginx.ingress.kubernetes.io/rewrite-target"] = "/$2"
		path := &ingress.Spec.Rules[0].HTTP.Paths[0]
		path.Path += "(/|$)(.*)"
		path.PathType = new(networkingv1.PathTypeImplementationSpecific)
	}
	return b.createIngress(ctx, ingress)
}

// newIngress returns an Ingress from the host name.example to the Service name.
func newIngress(namespace, name, path string) *networkingv1.Ingress {
	service := &networkingv1.IngressServiceBackend{Name: name, Port: networkingv1.ServiceBackendPort{Name: "http"}}
	paths := []networkingv1.HTTPIngressPath{
		{Path: path, PathType: new(networkingv1.PathTypePrefix), Backend: networkingv1.IngressBackend{Service: service}},
	}
	rule := networkingv1.IngressRule{Host: name + ".example", HTTP: &networkingv1.HTTPIngressRuleValue{Paths: paths}}
	// An IngressClass would name one controller, but all can follow the annotation.
	annotations := map[string]string{"kubernetes.io/ingress.class": class}
	return &networkingv1.Ingress{
		Namespace: namespace, Name: name, Annotations: annotations,
		Spec: networkingv1.IngressSpec{Rules: []networkingv1.IngressRule{rule}},
	}
}

// createIngress also sets the status that the Ingress would have in a running
// cluster. The controller's rate limit would spread that over minutes.
func (b *bench) createIngress(ctx context.Context, ingress *networkingv1.Ingress) error {
	client := b.cluster.Client.NetworkingV1().Ingresses(ingress.Namespace)
	ingress, err := client.Create(ctx, ingress, metav1.CreateOptions{})
	if err != nil {
		return err
	}
	ingress.Status.LoadBalancer.Ingress = []networkingv1.IngressLoadBalancerIngress{{IP: loadBalancer}}
	_, err = client.UpdateStatus(ctx, ingress, metav1.UpdateOptions{})
	return err
}
