package traefik

import (
	"cmp"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// groups are the API groups of Traefik's objects, the current one first.
var groups = []string{"traefik.io", "traefik.containo.us"}

// crdProvider ends a reference to one of those objects.
const crdProvider = "@kubernetescrd"

// An object is one of Traefik's custom resources.
type object struct {
	namespace, name string
	json            []byte
}

func (r *router) object(kind, namespace, name string) (object, bool) {
	if namespace == "" || name == "" {
		return object{}, false
	}
	return r.lookup(kind, namespace, name)
}

func (r *router) lookup(kind, namespace, name string) (object, bool) {
	if r.cluster.Object == nil {
		return object{}, false
	}
	for _, group := range groups {
		if data, ok := r.cluster.Object(ingress.ObjectRef{Group: group, Kind: kind, Namespace: namespace, Name: name}); ok {
			return object{namespace, name, data}, true
		}
	}
	return object{}, false
}

// resolve returns the object namespace-name@kubernetescrd. Both parts may have
// hyphens, so the Ingress's namespace is tried first, then shorter ones before
// longer. With safeNaming, Traefik joins the parts with an underscore.
func (r *router) resolve(kind, reference string) (object, bool) {
	joined, ok := strings.CutSuffix(reference, crdProvider)
	if !ok {
		return object{}, false
	}
	if namespace, name, ok := strings.Cut(joined, "_"); ok {
		return r.object(kind, namespace, name)
	}
	if name, ok := strings.CutPrefix(joined, r.Source.Namespace+"-"); ok {
		if o, ok := r.object(kind, r.Source.Namespace, name); ok {
			return o, true
		}
	}
	const maxNamespace = 63
	for i := range min(len(joined), maxNamespace+1) {
		if joined[i] == '-' {
			if o, ok := r.object(kind, joined[:i], joined[i+1:]); ok {
				return o, true
			}
		}
	}
	if kind != "Middleware" {
		return object{}, false
	}
	if name, ok := strings.CutPrefix(joined, controllers.TraefikID(r.Source.Namespace)+"-"); ok { // this needs no index of the Cluster
		if o, ok := r.object(kind, r.Source.Namespace, name); ok {
			return o, true
		}
	}
	return r.middlewareByID(joined)
}

// middlewareByID finds a Middleware whose namespace or name Traefik spells differently.
func (r *router) middlewareByID(id string) (object, bool) {
	o, found := r.lookup("Middleware", "", id)
	var whole struct {
		Metadata struct{ Namespace, Name string }
	}
	if !found || jsonread.Unmarshal(o.json, &whole) != nil {
		return object{}, false
	}
	o.namespace, o.name = cmp.Or(whole.Metadata.Namespace, "default"), whole.Metadata.Name
	return o, controllers.TraefikID(o.namespace, o.name) == id
}

// respell returns a reference to a Middleware in the only spelling that Traefik resolves. It
// leaves the form of safeNaming and unrendered templates alone.
func respell(reference string) string {
	joined, ok := strings.CutSuffix(reference, crdProvider)
	if !ok || strings.ContainsAny(joined, "_{") || !strings.Contains(joined, ".") && !strings.Contains(joined, "--") {
		return reference
	}
	return controllers.TraefikID(joined) + crdProvider
}

// readTLSOptions closes the paths unless the TLSOption is known to admit clients
// without a certificate.
func (r *router) readTLSOptions(v dialect.Value) {
	o, found := r.resolve("TLSOption", v.Text)
	if v.Text == "default" { // the option that applies without the annotation; it need not exist
		o, found = r.defaultTLSOption()
		if !found {
			return
		}
	}
	switch s := (step{router: r, at: v.Origin(), failure: v.Class}); {
	case !found:
		s.Record(s.at, v.Name, v.Text, false)
		s.fail(CodeAccess, "TLSOption %.64q was not found and may require client certificates: provide the object, or %v", v.Text, dialect.Handle(v.Name))
	case requiresCertificate(o):
		s.requireCertificate(o, "the TLSOption's clientAuth")
	default:
		s.unsupported(class.Harmless, "the TLSOption", v.Name)
	}
}

// defaultTLSOption returns the TLSOption named default, which may be in any namespace.
func (r *router) defaultTLSOption() (object, bool) {
	if o, found := r.object("TLSOption", r.Source.Namespace, "default"); found {
		return o, true
	}
	return r.lookup("TLSOption", "", "default")
}

// inheritTLSOption applies the default TLSOption to an Ingress that names none.
func (r *router) inheritTLSOption(in *ingress.Ingress) {
	v := r.Get("router.tls.options")
	if v.Text != "" || in.Annotations[v.Key] != "" && r.Handles(v.Name) {
		return
	}
	o, found := r.defaultTLSOption()
	if !found || !requiresCertificate(o) {
		return
	}
	if s := (step{router: r}); r.Get("router.tls").Bool() || len(in.TLS) > 0 || ingress.HasAnnotation(in, prefix+"router.tls.") {
		s.requireCertificate(o, "the clientAuth of the TLSOption named default")
	} else if !r.Handles(v.Name) {
		s.warn(CodeAccess, "the TLSOption named default requires client certificates on entry points with TLS, but here the paths are open: %v", dialect.Handle(v.Name))
	}
}

func requiresCertificate(o object) bool {
	var option struct {
		Spec struct {
			ClientAuth struct {
				SecretNames    []string
				ClientAuthType string
			}
		}
	}
	if jsonread.Unmarshal(o.json, &option) != nil {
		return true
	}
	switch option.Spec.ClientAuth.ClientAuthType {
	case "":
		return len(option.Spec.ClientAuth.SecretNames) > 0
	case "NoClientCert", "RequestClientCert", "VerifyClientCertIfGiven":
		return false
	}
	return true
}
