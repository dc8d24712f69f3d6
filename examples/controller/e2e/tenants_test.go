package e2e

import (
	"encoding/json"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

func TestIngressStaysInItsNamespace(t *testing.T) {
	ns, other := newNamespace(t, "web"), newNamespace(t, "private")
	other.certificate("private", "private", "tls.test", "proxy.test")
	other.secret("users", "Opaque", values{"auth": annBcrypt})
	ns.apply("apiVersion: v1\nkind: Service\nmetadata: {name: alias}\nspec: {type: ExternalName, externalName: %s, ports: [{name: http, port: 80}]}",
		"private."+other.name+".svc.cluster.local")
	ns.ingress("service", spec{service: "private"})
	ns.ingress("alias", spec{service: "alias"})
	ns.ingress("users", spec{annotations: values{"auth-type": "basic", "auth-secret": other.name + "/users"}})
	ns.ingress("tls", spec{secret: "private"})
	ns.httpProxy("proxy", "{fqdn: proxy.test, tls: {secretName: "+other.name+"/private}}", "[{services: [{name: web, port: 80}]}]")
	ns.certificate("default", "default")
	r := start(t, "-default-certificate", ns.name+"/default")
	r.expect("500", "http://service.test/")
	r.expect("500", "http://alias.test/")
	r.expect("500", "http://users.test/", asAnn)
	r.awaitCertificate("default", "https://tls.test/")
	r.awaitCertificate("default", "https://proxy.test/")
	ns.awaitWarning("alias", "ExternalName")
	ns.awaitWarning("users", "another namespace")
	ns.awaitWarning("proxy", "another namespace")
}

func TestHostOwners(t *testing.T) {
	shop, other := newNamespace(t, "web", "next"), newNamespace(t, "web", "next")
	// Of two Ingresses of one second, that of the first namespace by name is the older.
	if other.name < shop.name {
		shop, other = other, shop
	}
	shop.ingress("shop", spec{})
	other.ingress("canary", spec{host: "shop.test", service: "next", annotations: values{"canary": "true", "canary-weight": "100"}})
	r := start(t)
	r.expect("200 next /", "http://shop.test/")
	shop.awaitWarning("shop", other.name+"/canary of another namespace affects")
	other.awaitWarning("canary", "also affects Ingress "+shop.name+"/shop")
	require.NoError(t, r.Signal(syscall.SIGTERM)) // it releases the Lease
	require.NoError(t, r.Wait())

	r = start(t, "-host-owners")
	r.expect("200 web /", "http://shop.test/")
	shop.awaitWarning("shop", other.name+"/canary of another namespace is refused")
	other.awaitWarning("canary", "nothing of it is served")
}

func TestGatewayNeedsGrants(t *testing.T) {
	const url = "https://shop.test:" + gatewayPort + "/"
	ns, other := newNamespace(t), newNamespace(t, "private")
	other.certificate("private", "private", "shop.test")
	grant := func(from, to string) (revoke func()) {
		return other.apply(`
apiVersion: gateway.networking.k8s.io/v1beta1
kind: ReferenceGrant
metadata: {name: %s}
spec:
  from: [{group: gateway.networking.k8s.io, kind: %s, namespace: %s}]
  to: [{group: "", kind: %s, name: private}]
`, strings.ToLower(to), from, ns.name, to)
	}
	route := func(annotations values) {
		ns.apply(`
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: shop, annotations: %s}
spec:
  parentRefs: [{name: shop}]
  rules: [{backendRefs: [{namespace: %s, name: private, port: 80}]}]
`, encode(annotations), other.name)
	}
	removeGateway := ns.apply(`
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: shop}
spec:
  gatewayClassName: readdress
  listeners: [{name: https, protocol: HTTPS, port: %s, tls: {certificateRefs: [{namespace: %s, name: private}]}}]
`, gatewayPort, other.name)
	route(values{})
	r := start(t)
	ns.awaitResolvedRefs("gateways", "shop", "RefNotPermitted")
	r.awaitCertificate("none", url)

	revokeSecret := grant("Gateway", "Secret")
	r.awaitCertificate("private", url)
	r.expect("500", url)
	ns.awaitResolvedRefs("httproutes", "shop", "RefNotPermitted")
	revokeService := grant("HTTPRoute", "Service")
	r.await("200 private /", url)
	ns.awaitResolvedRefs("httproutes", "shop", "ResolvedRefs")

	// The controller enforces no guards on HTTPRoutes, so they close.
	route(values{"konghq.com/plugins": "basic-auth"})
	r.await("500", url)
	route(values{})
	r.await("200 private /", url)

	revokeService()
	r.await("500", url)
	revokeSecret()
	r.awaitCertificate("none", url)
	removeGateway()
	await(t, 1, func() int {
		services, err := cluster.Client.CoreV1().Services(own).List(t.Context(), metav1.ListOptions{})
		require.NoError(t, err)
		return len(services.Items)
	}, "the Gateway's Service was not deleted")
}

// awaitResolvedRefs waits for the reason of that condition, in the listener of a
// Gateway or the parent of a route.
func (ns *namespace) awaitResolvedRefs(resource, name, want string) {
	ns.t.Helper()
	client := cluster.Dynamic.Resource(schema.GroupVersionResource{Group: "gateway.networking.k8s.io", Version: "v1", Resource: resource})
	await(ns.t, want, func() string {
		u, err := client.Namespace(ns.name).Get(ns.t.Context(), name, metav1.GetOptions{})
		require.NoError(ns.t, err)
		var object struct {
			Status struct {
				Listeners, Parents []struct{ Conditions []metav1.Condition }
			}
		}
		data, err := u.MarshalJSON()
		require.NoError(ns.t, err)
		require.NoError(ns.t, json.Unmarshal(data, &object))
		for _, item := range append(object.Status.Listeners, object.Status.Parents...) {
			if c := meta.FindStatusCondition(item.Conditions, "ResolvedRefs"); c != nil {
				return c.Reason
			}
		}
		return ""
	}, resource)
}
