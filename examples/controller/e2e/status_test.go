package e2e

import (
	"context"
	"fmt"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// terminate stops a replica as the kubelet does.
func (r *replica) terminate() {
	r.t.Helper()
	require.NoError(r.t, r.Signal(syscall.SIGTERM))
	require.NoError(r.t, r.Wait())
}

var misspelled = values{"rewrite-taget": "/"}

func TestStatusAndEventsAreWrittenOnce(t *testing.T) {
	ns := newNamespace(t, "web")
	ns.ingress("shop", spec{annotations: misspelled})
	r := start(t)
	ns.awaitAddress("shop", publicIP)
	ns.awaitWarning("shop", "did you mean")
	shop, events := ns.get("shop"), ns.warnings("shop")
	require.Len(t, events, 1)
	assert.Equal(t, shop.UID, events[0].InvolvedObject.UID, "kubectl describe finds Events by UID")

	// Neither rebuilds nor a new leader repeat them.
	ns.settle()
	r.terminate()
	assert.NotContains(t, r.Log(), "forbidden")
	start(t)
	ns.settle()
	assert.Equal(t, shop, ns.get("shop"))
	assert.Equal(t, events, ns.warnings("shop"))
}

func TestStatusFollowsChanges(t *testing.T) {
	ns := newNamespace(t, "web")
	ns.ingress("shop", spec{})
	r := start(t)
	ns.awaitAddress("shop", publicIP)

	t.Cleanup(func() { assert.NoError(t, publish(context.Background(), publicIP)) })
	require.NoError(t, publish(t.Context(), "198.51.100.2"))
	ns.awaitAddress("shop", "198.51.100.2")
	ns.ingress("shop", spec{class: "other"})
	r.await("404", "http://shop.test/")
	ns.awaitAddress("shop")
}

func TestBesideAnotherController(t *testing.T) {
	ns := newNamespace(t, "web")
	ns.ingress("theirs", spec{class: "nginx", annotations: misspelled})
	theirs, err := cluster.Client.NetworkingV1().Ingresses(ns.name).
		Patch(t.Context(), "theirs", types.MergePatchType, addressPatch("198.51.100.9"), metav1.PatchOptions{}, "status")
	require.NoError(t, err)
	ns.apply(`
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: classless}
spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}
`)
	classless := ns.get("classless")

	r := start(t)
	r.expect("404", "http://theirs.test/")
	ns.settle()
	r.terminate()

	r = start(t, "-ingress-class=nginx", "-no-status")
	r.expect("200 web /", "http://theirs.test/")
	// It writes nothing else to wait for, so wait while it renews the Lease.
	r.awaitMetric(1, "leader")
	versions := make(map[string]bool)
	await(t, 4, func() int {
		lease, err := cluster.Client.CoordinationV1().Leases(own).Get(t.Context(), own, metav1.GetOptions{})
		require.NoError(t, err)
		versions[lease.ResourceVersion] = true
		return len(versions)
	})
	assert.Equal(t, theirs, ns.get("theirs"))
	assert.Equal(t, classless, ns.get("classless"))
	assert.Empty(t, ns.warnings("theirs"))
}

func TestMetrics(t *testing.T) {
	ns := newNamespace(t, "web")
	remove := ns.ingress("shop", spec{})
	ns.ingress("office", spec{annotations: values{"whitelist-source-range": office}})
	ns.ingress("closed", spec{annotations: values{"enable-modsecurity": "true"}})
	r := start(t)
	r.tally(3, "http://shop.test/")
	r.expect("403", "http://office.test/")
	r.expect("404", "http://chosen-by-a-client.test/")

	requests := func(name, code string) string {
		return fmt.Sprintf(`requests_total{code=%q,kind="Ingress",name=%q,namespace=%q}`, code, name, ns.name)
	}
	r.awaitMetric(3, requests("shop", "2xx"))
	r.awaitMetric(1, requests("office", "4xx"))
	r.awaitMetric(5, "request_duration_seconds_count")
	r.awaitMetric(3, "routes")
	r.awaitMetric(1, `problems{severity="error"}`)
	assert.NotContains(t, r.expect("200", admin+"/metrics").body, "chosen-by-a-client")
	remove()
	r.awaitMetric(-1, requests("shop", "2xx"))
	r.awaitMetric(2, "routes")
}

func TestEventsAreOnlyForFaults(t *testing.T) {
	ns := newNamespace(t, "web")
	ns.certificate("tls", "tls", "*.test")
	ns.ingress("bare", spec{})
	ns.ingress("secure", spec{path: "/shop/", secret: "tls"})
	ns.ingress("rewrite", spec{path: "/api(/|$)(.*)", annotations: values{"rewrite-target": "/$2"}})
	ns.ingress("foreign", spec{class: "other"})
	ns.ingress("closed", spec{annotations: values{"enable-modsecurity": "true"}})
	r := start(t)
	r.awaitLog("add -ingress-class class=other")
	r.awaitMetric(1, fmt.Sprintf(`object_errors{kind="Ingress",name="closed",namespace=%q}`, ns.name))
	ns.settle()
	events := cluster.Client.CoreV1().Events(ns.name)
	// The API server writes Events of its own, when it checks the address of a new Service.
	list, err := events.List(t.Context(), metav1.ListOptions{FieldSelector: "source=readdress"})
	require.NoError(t, err)
	require.NotEmpty(t, list.Items)
	for _, e := range list.Items {
		assert.Regexp(t, "^(closed|marker)", e.InvolvedObject.Name, e.Reason+": "+e.Message)
	}

	// An Event that expires comes back while its path is closed.
	require.NoError(t, events.DeleteCollection(t.Context(), metav1.DeleteOptions{}, metav1.ListOptions{}))
	ns.awaitWarning("closed", "500")
}

func TestTwoInstallationsOfOneClass(t *testing.T) {
	ns := newNamespace(t, "web")
	ns.ingress("shop", spec{})
	r := start(t, "-service=another", "-election-id="+own, "-publish-status-address=198.51.100.3")
	for range 3 {
		ns.awaitAddress("shop", "198.51.100.3")
		_, err := cluster.Client.NetworkingV1().Ingresses(ns.name).
			Patch(t.Context(), "shop", types.MergePatchType, addressPatch("198.51.100.9"), metav1.PatchOptions{}, "status")
		require.NoError(t, err)
	}
	r.awaitLog("another controller keeps replacing it")
	ns.awaitAddress("shop", "198.51.100.9")
}
