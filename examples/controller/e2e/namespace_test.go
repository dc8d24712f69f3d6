package e2e

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/readdress/readdress/examples/controller/internal/testcluster"
)

// A namespace belongs to one test.
type namespace struct {
	t    *testing.T
	name string
}

// newNamespace starts the cluster if necessary, and returns a new namespace with an
// echoing backend for each of the Services.
func newNamespace(t *testing.T, services ...string) *namespace {
	t.Helper()
	testcluster.Require(t)
	require.NoError(t, startCluster())
	ns := &namespace{t, "test-" + strings.ToLower(rand.Text()[:8])}
	for _, name := range services {
		ns.service(name, newBackend(t, name, nil))
	}
	return ns
}

func newBackend(t *testing.T, name string, h http.Handler) *testcluster.Backend {
	b := testcluster.NewBackend(name, h)
	t.Cleanup(b.Close)
	return b
}

func (ns *namespace) service(name string, backends ...*testcluster.Backend) {
	ns.t.Helper()
	require.NoError(ns.t, cluster.SetService(ns.t.Context(), ns.name, name, backends...))
}

// apply applies one object until the test ends or remove is called.
func (ns *namespace) apply(format string, args ...any) (remove func()) {
	ns.t.Helper()
	manifest := fmt.Sprintf(format, args...)
	require.NoError(ns.t, cluster.Apply(ns.t.Context(), ns.name, manifest))
	remove = func() {
		if err := cluster.Delete(context.Background(), ns.name, manifest); !apierrors.IsNotFound(err) {
			assert.NoError(ns.t, err)
		}
	}
	ns.t.Cleanup(remove)
	return remove
}

type values = map[string]string

// A spec describes an Ingress with one path.
type spec struct {
	host, path  string // by default, NAME.test and /
	pathType    string // by default, Prefix unless the path looks like an expression
	class       string // by default, that of deploy/
	service     string // by default, web
	secret      string // for TLS
	annotations values // keys without a slash are those of ingress-nginx
}

func (ns *namespace) ingress(name string, s spec) (remove func()) {
	ns.t.Helper()
	annotations := values{}
	for key, value := range s.annotations {
		if !strings.Contains(key, "/") {
			key = "nginx.ingress.kubernetes.io/" + key
		}
		annotations[key] = value
	}
	host, pathType, tls := cmp.Or(s.host, name+".test"), cmp.Or(s.pathType, "Prefix"), ""
	if strings.ContainsAny(s.path, ".([") {
		pathType = "ImplementationSpecific"
	}
	if s.secret != "" {
		tls = fmt.Sprintf("{hosts: [%q], secretName: %s}", host, s.secret)
	}
	return ns.apply(`
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: %s, annotations: %s}
spec:
  ingressClassName: %s
  tls: [%s]
  rules:
  - host: %q
    http:
      paths:
      - {path: %q, pathType: %s, backend: {service: {name: %s, port: {name: http}}}}
`, name, encode(annotations), cmp.Or(s.class, own), tls, host, cmp.Or(s.path, "/"), pathType, cmp.Or(s.service, "web"))
}

func encode(v values) []byte {
	data, _ := json.Marshal(v) // strings always encode
	return data
}

func (ns *namespace) secret(name string, kind corev1.SecretType, data values) (remove func()) {
	ns.t.Helper()
	return ns.apply("apiVersion: v1\nkind: Secret\nmetadata: {name: %s}\ntype: %s\nstringData: %s", name, kind, encode(data))
}

// configure sets the controller's ConfigMap until the test ends.
func configure(t *testing.T, data values) {
	t.Helper()
	set := func(data values) {
		m := &corev1.ConfigMap{Name: own, Data: data}
		_, err := cluster.Client.CoreV1().ConfigMaps(own).Update(context.Background(), m, metav1.UpdateOptions{})
		require.NoError(t, err)
	}
	set(data)
	t.Cleanup(func() { set(nil) })
}

func (ns *namespace) get(ingress string) *networkingv1.Ingress {
	ns.t.Helper()
	in, err := cluster.Client.NetworkingV1().Ingresses(ns.name).Get(ns.t.Context(), ingress, metav1.GetOptions{})
	require.NoError(ns.t, err)
	return in
}

// awaitAddress waits until the status of an Ingress has exactly these addresses.
func (ns *namespace) awaitAddress(ingress string, want ...string) {
	ns.t.Helper()
	await(ns.t, want, func() (ips []string) {
		for _, address := range ns.get(ingress).Status.LoadBalancer.Ingress {
			ips = append(ips, address.IP)
		}
		return ips
	}, ingress)
}

// warnings returns the Events of that type about an object.
func (ns *namespace) warnings(object string) []corev1.Event {
	ns.t.Helper()
	list, err := cluster.Client.CoreV1().Events(ns.name).List(ns.t.Context(), metav1.ListOptions{FieldSelector: "type=Warning,involvedObject.name=" + object})
	require.NoError(ns.t, err)
	return list.Items
}

func (ns *namespace) awaitWarning(object, text string) {
	ns.t.Helper()
	await(ns.t, true, func() bool {
		return slices.ContainsFunc(ns.warnings(object), func(e corev1.Event) bool { return strings.Contains(e.Reason+": "+e.Message, text) })
	}, "no Event about "+object+" says "+text)
}

// settle waits for a leader to write the status and the Event of a new Ingress, twice.
// By then it has finished a pass over all earlier Ingresses.
func (ns *namespace) settle() {
	ns.t.Helper()
	for range 2 {
		name := "marker-" + strings.ToLower(rand.Text()[:8])
		ns.ingress(name, spec{service: "absent"})
		ns.awaitAddress(name, publicIP)
		ns.awaitWarning(name, "absent")
	}
}
