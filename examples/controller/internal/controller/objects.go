package controller

// The kinds that are watched, and what is kept of each object.

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/contour"
	"github.com/readdress/readdress/route/ingress/endpoints"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// A kind is a type of object in the Kubernetes API.
type kind struct {
	group, version, name, plural string
	decode                       func(data []byte) (any, error)
}

var (
	namespaces      = &kind{"", "v1", "Namespace", "namespaces", decode[namespace]}
	configMaps      = &kind{"", "v1", "ConfigMap", "configmaps", decode[corev1.ConfigMap]}
	secrets         = &kind{"", "v1", "Secret", "secrets", decode[secret]}
	services        = &kind{"", "v1", "Service", "services", decode[endpoints.Service]}
	endpointSlices  = &kind{"discovery.k8s.io", "v1", "EndpointSlice", "endpointslices", decode[endpoints.Slice]}
	ingressClasses  = &kind{"networking.k8s.io", "v1", "IngressClass", "ingressclasses", decode[ingressClass]}
	ingresses       = &kind{"networking.k8s.io", "v1", "Ingress", "ingresses", decode[ingress.Ingress]}
	gatewayClasses  = &kind{gatewayv1.GroupName, "v1", "GatewayClass", "gatewayclasses", keepJSON}
	gateways        = &kind{gatewayv1.GroupName, "v1", "Gateway", "gateways", decodeGateway}
	httpRoutes      = &kind{gatewayv1.GroupName, "v1", "HTTPRoute", "httproutes", decode[gateway.HTTPRoute]}
	referenceGrants = &kind{gatewayv1.GroupName, "v1beta1", "ReferenceGrant", "referencegrants", decode[referenceGrant]}
	tlsPolicies     = &kind{gatewayv1.GroupName, "v1", "BackendTLSPolicy", "backendtlspolicies", decode[gateway.BackendTLSPolicy]}
	httpProxies     = &kind{"projectcontour.io", "v1", "HTTPProxy", "httpproxies", decode[contour.HTTPProxy]}

	// ownServices are those in the controller's namespace, with all their fields.
	ownServices = &kind{"", "v1", "Service", "services", decode[corev1.Service]}
	// otherConfigMaps are those that no flag names. They may have CAs and headers.
	otherConfigMaps = &kind{"", "v1", "ConfigMap", "configmaps", decode[corev1.ConfigMap]}

	kinds = []*kind{
		ingresses, httpRoutes, httpProxies, gateways, ingressClasses, gatewayClasses, referenceGrants, tlsPolicies,
		namespaces, configMaps, otherConfigMaps, secrets, services, ownServices, endpointSlices,
		{"traefik.io", "v1alpha1", "Middleware", "middlewares", keepJSON},
		{"traefik.io", "v1alpha1", "TraefikService", "traefikservices", keepJSON},
		{"traefik.io", "v1alpha1", "TLSOption", "tlsoptions", keepJSON},
		{"traefik.containo.us", "v1alpha1", "Middleware", "middlewares", keepJSON},
		{"traefik.containo.us", "v1alpha1", "TraefikService", "traefikservices", keepJSON},
		{"traefik.containo.us", "v1alpha1", "TLSOption", "tlsoptions", keepJSON},
	}
)

type ingressClass struct {
	Metadata struct{ Annotations map[string]string }
	Spec     struct{ Controller string }
}

type namespace struct {
	Metadata struct {
		Labels            map[string]string `json:"labels"`
		DeletionTimestamp string            `json:"deletionTimestamp,omitempty"`
	} `json:"metadata"`
}

type referenceGrant struct {
	Spec struct{ From, To []ingress.ObjectRef }
}

func decode[T any](data []byte) (any, error) {
	value := new(T)
	return value, json.Unmarshal(data, value)
}

// keepJSON is for the kinds that the library reads through Cluster.Object.
func keepJSON(data []byte) (any, error) { return data, nil }

func (k *kind) resource() schema.GroupVersionResource {
	return schema.GroupVersionResource{Group: k.group, Version: k.version, Resource: k.plural}
}

// onDemand reports whether only the metadata of k is watched. See contents.go.
func (k *kind) onDemand() bool { return k == secrets || k == otherConfigMaps }

func (k *kind) isTraefik() bool { return strings.HasPrefix(k.group, "traefik.") }

// optional reports whether some installations can do without the right to watch k.
func (k *kind) optional() bool {
	return k.isTraefik() || k.group == gatewayv1.GroupName || k == httpProxies || k == namespaces || k == otherConfigMaps
}

// A key identifies an object.
type key struct {
	kind            *kind
	namespace, name string
}

// parseKey reads "namespace/name", or a name in the given namespace.
func parseKey(k *kind, namespace, name string) key {
	if namespace, name, ok := strings.Cut(name, "/"); ok {
		return key{k, namespace, name}
	}
	return key{k, namespace, name}
}

func keyOf(s ingress.Source) key {
	for _, k := range kinds {
		if k.name == s.Kind {
			return key{k, s.Namespace, s.Name}
		}
	}
	return key{}
}

func (k key) String() string { return k.namespace + "/" + k.name }

func (k key) ref() ingress.ObjectRef {
	return ingress.ObjectRef{Group: k.kind.group, Kind: k.kind.name, Namespace: k.namespace, Name: k.name}
}

func (k key) source() ingress.Source {
	return ingress.Source{Kind: k.kind.name, Namespace: k.namespace, Name: k.name}.Object()
}

// An object is one version of a Kubernetes object. It is immutable once stored.
type object struct {
	key
	uid, resourceVersion string
	generation, created  int64
	class                string            // for a GatewayClass, its controllerName
	digest               [sha256.Size]byte // of all that value depends on
	value                any               // the result of kind.decode, or nil
	err                  error             // why value is nil
	dropped              []ingress.Entry   // the guarded paths, if value is nil
	stub                 bool              // it has only metadata
	status               []byte            // as JSON
	statusWriters        []string          // the field managers of status
}

// newObject decodes u, and modifies it. Objects are decoded as they arrive, so a
// rebuild decodes nothing and the much larger u is not kept.
func newObject(k *kind, u *unstructured.Unstructured) *object {
	text := func(path ...string) string {
		s, _, _ := unstructured.NestedString(u.Object, path...)
		return s
	}
	o := &object{
		key:             key{k, u.GetNamespace(), u.GetName()},
		uid:             string(u.GetUID()),
		resourceVersion: u.GetResourceVersion(),
		generation:      u.GetGeneration(),
		created:         u.GetCreationTimestamp().Unix(),
		class: cmp.Or(text("spec", "gatewayClassName"), text("spec", "controllerName"), text("spec", "ingressClassName"),
			text("metadata", "annotations", "kubernetes.io/ingress.class")),
	}
	if k == httpProxies {
		o.class = cmp.Or(text("metadata", "annotations", "projectcontour.io/ingress.class"), o.class)
	}
	if k == ingresses || k == httpProxies || k == gateways {
		for _, m := range u.GetManagedFields() {
			if m.Subresource == "status" {
				o.statusWriters = append(o.statusWriters, m.Manager)
			}
		}
	}

	// u was read from JSON, so encoding it cannot fail.
	o.status, _ = json.Marshal(u.Object["status"])
	if k != ownServices {
		delete(u.Object, "status")
	}
	u.SetResourceVersion("")
	u.SetManagedFields(nil)
	unstructured.RemoveNestedField(u.Object, "metadata", "annotations", corev1.LastAppliedConfigAnnotation)
	data, _ := json.Marshal(u.Object)
	o.digest = sha256.Sum256(data)
	o.value, o.err = k.decode(data)
	if o.err != nil {
		var set manifests.Set
		_ = set.Read(o.name, bytes.NewReader(data)) // it is valid JSON
		o.value, o.dropped = nil, set.Dropped()
	}
	return o
}

// These methods let client-go hold an object in its lists and indexes.

func (o *object) GetObjectKind() schema.ObjectKind { return schema.EmptyObjectKind }
func (o *object) DeepCopyObject() runtime.Object   { return o }

func (o *object) GetObjectMeta() metav1.Object {
	return &metav1.ObjectMeta{Namespace: o.namespace, Name: o.name, ResourceVersion: o.resourceVersion}
}

// same reports whether a and b, which may be nil, differ at most in their status.
func same(a, b *object) bool {
	return a == b || a != nil && b != nil && a.digest == b.digest
}

// valueOf returns the value of o, or nil if o is nil or could not be decoded.
func valueOf[T any](o *object) *T {
	if o == nil {
		return nil
	}
	value, _ := o.value.(*T)
	return value
}
