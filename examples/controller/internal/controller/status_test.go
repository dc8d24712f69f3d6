package controller

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/jsonpath"

	"github.com/readdress/readdress/examples/controller/internal/testcluster"
)

// writeCounter counts the writes to the API server, apart from those of the Lease.
type writeCounter struct {
	next   http.RoundTripper
	writes *atomic.Int64
}

func (c writeCounter) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Method != "GET" && !strings.Contains(r.URL.Path, "/leases") {
		c.writes.Add(1)
	}
	return c.next.RoundTrip(r)
}

// TestWrites follows what the leader writes to a real API server, from creation to
// removal.
func TestWrites(t *testing.T) {
	cluster := testcluster.New(t)
	apply := func(k *kind, name, members string) {
		t.Helper()
		key := parseKey(k, "shop", name)
		require.NoError(t, cluster.Apply(t.Context(), key.namespace,
			fmt.Sprintf("apiVersion: %s\nkind: %s\nmetadata: {name: %s}\n%s", k.resource().GroupVersion(), k.name, key.name, members)))
	}
	// expect waits until a JSONPath template yields want for the objects of a kind.
	expect := func(k *kind, template, want string) {
		t.Helper()
		require.EventuallyWithT(t, func(c *assert.CollectT) {
			list, err := cluster.Dynamic.Resource(k.resource()).List(t.Context(), metav1.ListOptions{})
			require.NoError(c, err)
			var got strings.Builder
			path := jsonpath.New("").AllowMissingKeys(true)
			require.NoError(c, path.Parse(template))
			require.NoError(c, path.Execute(&got, list.UnstructuredContent()))
			assert.Equal(c, want, got.String())
		}, time.Minute, 100*time.Millisecond)
	}

	var writes atomic.Int64
	config := rest.CopyConfig(cluster.Config)
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return writeCounter{next, &writes} })
	c := newController(testConfig(Config{REST: config, Admin: "127.0.0.1:10001"}))
	ctx, stop := context.WithCancel(t.Context())
	stopped := make(chan error)
	go func() { stopped <- c.run(ctx) }()
	defer func() {
		stop()
		assert.NoError(t, <-stopped)
	}()

	// Until the controller has an address, an Ingress keeps that of its predecessor.
	const address = `{.items[*].status.loadBalancer.ingress[*].ip}`
	apply(ingresses, "a", ingressSpec("nginx", "a.example", ``))
	taken, err := cluster.Client.NetworkingV1().Ingresses("shop").Patch(ctx, "a", types.MergePatchType,
		[]byte(`{"status": {"loadBalancer": {"ingress": [{"ip": "192.0.2.8"}]}}}`), metav1.PatchOptions{}, "status")
	require.NoError(t, err)
	require.Eventually(t, func() bool {
		o := c.store.get(key{ingresses, "shop", "a"})
		return c.ready.Load() && o != nil && o.resourceVersion == taken.ResourceVersion && same(o, c.ingressBuild.Load().read[o.key])
	}, time.Minute, 100*time.Millisecond)
	require.NoError(t, c.writeIngressStatus(ctx))
	expect(ingresses, address, "192.0.2.8")

	apply(services, "readdress/readdress", `spec: {type: NodePort, selector: {app: proxy}, externalIPs: [192.0.2.9], ports: [{port: 80}]}`)
	apply(services, "web", `spec: {ports: [{port: 80}]}`)
	expect(ingresses, address, "192.0.2.9")

	// The controller is running, so this CRD comes late.
	apply(&kind{group: "apiextensions.k8s.io", version: "v1", name: "CustomResourceDefinition"}, "httpproxies.projectcontour.io",
		`spec: {group: projectcontour.io, scope: Namespaced, names: {kind: HTTPProxy, plural: httpproxies}, versions: [{name: v1, served: true,
		storage: true, subresources: {status: {}}, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}`)
	apply(httpProxies, "bad", `spec: {ingressClassName: nginx, routes: 7}`)
	apply(httpProxies, "good", `spec: {ingressClassName: nginx, virtualhost: {fqdn: b.example}, routes: [{services: [{name: web, port: 80}]}]}`)
	expect(httpProxies, `{.items[*].status.currentStatus}`, "invalid valid")
	expect(&kind{version: "v1", plural: "events"}, `{.items[?(@.reason=="undecodable")].involvedObject.name}`, "bad")

	const gateway = `spec: {gatewayClassName: ours, listeners: [{name: http, port: %d, protocol: HTTP}]}`
	// The port https is that of the Service kubernetes.
	const targets = `{.items[*].spec.ports[*].name} {.items[*].spec.ports[?(@.name=="port-80")].targetPort}`
	apply(gatewayClasses, "ours", `spec: {controllerName: `+Name+`}`)
	apply(gateways, "a", fmt.Sprintf(gateway, 80))
	apply(gateways, "b", fmt.Sprintf(gateway, 80))
	expect(services, targets, "https port-80 port-80 10000 10002")
	expect(gateways, `{.items[*].status.conditions[*].status}`, "True True True True")
	expect(gatewayClasses, `{.items[*].status.supportedFeatures[*].name}`, strings.Trim(fmt.Sprint(slices.Sorted(slices.Values(Features))), "[]"))

	_, err = cluster.Client.CoreV1().Services("readdress").Patch(ctx, "readdress", types.MergePatchType,
		[]byte(`{"metadata": {"annotations": {"load-balancer-scheme": "internal", "load-balancer-name": "main"}}}`), metav1.PatchOptions{})
	require.NoError(t, err)
	expect(services, `{.items[*].metadata.annotations.load-balancer-scheme} {.items[*].metadata.annotations.load-balancer-name}`, "internal internal internal main")

	const parents = `{.items[*].status.parents[*].parentRef.name}`
	apply(httpRoutes, "a", `spec: {parentRefs: [{name: a}, {name: foreign}]}`)
	expect(httpRoutes, parents, "a")
	_, err = cluster.Dynamic.Resource(httpRoutes.resource()).Namespace("shop").Patch(ctx, "a", types.JSONPatchType, []byte(`[
		{"op": "copy", "from": "/status/parents/0", "path": "/status/parents/-"},
		{"op": "replace", "path": "/status/parents/1/parentRef/name", "value": "foreign"},
		{"op": "replace", "path": "/status/parents/1/controllerName", "value": "other.example/controller"}]`), metav1.PatchOptions{}, "status")
	require.NoError(t, err)
	apply(httpRoutes, "a", `spec: {parentRefs: [{name: a}, {name: b, port: 80}, {name: foreign}]}`)
	expect(httpRoutes, parents, "a foreign b")

	settles := func() bool {
		before := writes.Load()
		return c.writeServices(ctx) == nil && c.writeIngressStatus(ctx) == nil && c.writeGatewayStatus(ctx) == nil && writes.Load() == before
	}
	require.Eventually(t, settles, time.Minute, 100*time.Millisecond, "a pass writes although nothing has changed")

	apply(gateways, "b", fmt.Sprintf(gateway, 81))
	expect(services, targets, "https port-80 port-81 10000")

	// Without their class, the Gateways are no longer served, and their status says so.
	const gatewayStatus = `{.items[*].status.conditions[*].status} {.items[*].status.listeners[*].name}`
	require.NoError(t, cluster.Dynamic.Resource(gatewayClasses.resource()).Delete(ctx, "ours", metav1.DeleteOptions{}))
	expect(gateways, gatewayStatus, "Unknown Unknown Unknown Unknown ")
	require.Eventually(t, settles, time.Minute, 100*time.Millisecond, "a pass writes although nothing has changed")
	apply(gatewayClasses, "ours", `spec: {controllerName: `+Name+`}`)
	expect(gateways, gatewayStatus, "True True True True http http")

	require.NoError(t, cluster.Dynamic.Resource(gateways.resource()).Namespace("shop").DeleteCollection(ctx, metav1.DeleteOptions{}, metav1.ListOptions{}))
	expect(services, targets, "https ")
	expect(httpRoutes, parents, "foreign")
	apply(ingresses, "a", ingressSpec("other", "a.example", ``))
	expect(ingresses, address, "")
	apply(httpProxies, "good", `spec: {ingressClassName: other}`)
	expect(httpProxies, `{.items[*].status.currentStatus}`, "invalid")
	require.Eventually(t, settles, time.Minute, 100*time.Millisecond, "a pass writes although nothing has changed")
}
