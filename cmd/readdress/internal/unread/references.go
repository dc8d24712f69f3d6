package unread

// This file finds the objects that a route depends on. Where it has to guess, it takes too many.

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/internal/ingress/survey"
	"github.com/readdress/readdress/route/ingress"
)

// proxyGroups are patterns for the API groups of proxies and their controllers.
var proxyGroups = []string{
	"*gateway.*", "traefik.*", "projectcontour.io", "*.konghq.com", "*.nginx.org", "*.haproxy.org", "*istio.io", "*.k8s.aws", "*.gke.io", "cloud.google.com",
}

// namedKinds are the kinds of those groups that have no effect unless something names them,
// or their name is default.
var namedKinds = []string{"Middleware", "TraefikService", "ServersTransport", "TLSOption", "KongPlugin", "KongUpstreamPolicy", "Policy", "GatewayClass"}

// ownKinds are those that the loader reads as routes, or whose whole effect the routes show.
var ownKinds = []string{"Ingress", "HTTPRoute", "HTTPProxy", "ReferenceGrant"}

// add indexes an object by the ways in which a route can depend on it.
func (x *Index) add(o *object) {
	ref, ofProxy := o.Ref, matches(proxyGroups, o.Ref.Group) || o.Ref.Group == "" && slices.Contains(namedKinds, o.Ref.Kind)
	if x.objects[o.source()] == nil || o.isRead() { // a namesake, such as the Service of Knative, comes second
		x.objects[o.source()] = o
	}
	x.all = append(x.all, o)
	x.classify(o)
	name := func(spellings ...string) {
		for _, s := range spellings {
			x.named[s] = append(x.named[s], o)
		}
	}
	switch targets := x.targetsOf(o, ofProxy); {
	case slices.Contains(ownKinds, ref.Kind):
	case ref.Kind == "Gateway" && !strings.HasSuffix(ref.Group, "istio.io"):
		name(o.source().String())
	case ref.Kind == "IngressClass":
		name("class " + strings.ToLower(ref.Name))
	case ofProxy && x.isExempt(o): // it still counts if a route names it
		name(ref.Namespace + "/" + ref.Name)
	case targets != nil:
		o.isAttached = true
		for _, target := range targets {
			x.attached[target] = append(x.attached[target], o)
		}
	case o.configures != "", o.isFurtherConfigMap, isControllers(o), ofProxy && (ref.Name == "default" || !slices.Contains(namedKinds, ref.Kind)):
		x.global = append(x.global, o)
		fallthrough
	case ofProxy, ref.Kind == "Secret", ref.Kind == "ConfigMap":
		name(ref.Namespace+"/"+ref.Name, controllers.TraefikID(ref.Namespace, ref.Name)+"@")
		// Package manifests cannot know all cluster-wide kinds, and kustomize writes a namespace into those that it does not know.
		if ref.Namespace == "" || strings.Contains(ref.Kind, "Cluster") || survey.IsClusterWide(ref.Kind) {
			name(ref.Name)
		}
	}
}

// targetsOf returns the objects to which a policy attaches, or the Service of some endpoints.
// Those of a Service with a selector only follow its pods.
func (x *Index) targetsOf(o *object, ofProxy bool) (targets []ingress.Source) {
	if service := o.Labels["kubernetes.io/service-name"]; o.Ref.Kind == "Endpoints" || o.Ref.Kind == "EndpointSlice" && service != "" {
		var v struct {
			Spec struct{ Selector map[string]any }
		}
		ref := ingress.ObjectRef{Kind: "Service", Namespace: o.Ref.Namespace, Name: cmp.Or(service, o.Ref.Name)}
		if found := x.config.Set.Find(ref); found != nil && found.Decode(&v) == nil && v.Spec.Selector != nil {
			return []ingress.Source{}
		}
		return []ingress.Source{sourceOf(ref.Kind, ref.Namespace, ref.Name)}
	}
	var v struct {
		Spec struct {
			TargetRef       ingress.ObjectRef
			TargetRefs      []ingress.ObjectRef
			TargetSelectors []any
		}
	}
	if !ofProxy || o.Decode(&v) != nil || v.Spec.TargetSelectors != nil {
		return nil
	}
	for _, ref := range append(v.Spec.TargetRefs, v.Spec.TargetRef) {
		target := sourceOf(ref.Kind, cmp.Or(ref.Namespace, o.Ref.Namespace), ref.Name)
		if ref.Name != "" && x.config.Set.Find(ingress.ObjectRef{Kind: ref.Kind, Namespace: target.Namespace, Name: ref.Name}) == nil {
			return nil // routes may depend on a target that is not in the files
		} else if ref.Name != "" {
			targets = append(targets, target)
		}
	}
	return targets
}

// serviceName matches the beginning of a host in a URL or on its own, and captures what would be the
// name and the namespace of a Service.
var serviceName = regexp.MustCompile(`(?://|^)([a-z0-9-]+)(?:\.([a-z0-9-]+))?`)

// servicesIn returns the Services that the URLs in a text, or the text as a host, may lead to.
func (x *Index) servicesIn(namespace, text string) (list []*object) {
	for _, m := range serviceName.FindAllStringSubmatch(text, -1) {
		if o := x.objects[sourceOf("Service", cmp.Or(m[2], namespace), m[1])]; o != nil && (m[2] != "" || m[0][0] == '/') {
			list = append(list, o)
		}
	}
	return list
}

// objectsInText returns the objects whose names are among the words of a text, in their order. Unless
// kind is empty, it returns only those of that kind.
func (x *Index) objectsInText(namespace, text, kind string) (list []*object) {
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(`,;:="'`, r) }) {
		spellings := []string{namespace + "/" + word, word}
		if id, _, ok := strings.Cut(word, "@"); ok {
			spellings = []string{controllers.TraefikID(id) + "@"}
		}
		for _, s := range spellings {
			list = append(list, x.named[s]...)
		}
	}
	return slices.DeleteFunc(list, func(o *object) bool { return kind != "" && o.Ref.Kind != kind })
}

// objectsOfField returns the objects that the text of a field of o names.
func (x *Index) objectsOfField(o *object, field, text string) []*object {
	switch lower := strings.ToLower(field); {
	case o.configures != "":
		return append(x.objectsInText(o.Ref.Namespace, text, ""), x.servicesIn(o.Ref.Namespace, text)...)
	case strings.Contains(lower, "secret") && o.Ref.Kind != "Secret":
		return x.objectsInText(o.Ref.Namespace, text, "Secret")
	case strings.HasSuffix(lower, "serverstransport"):
		return x.objectsInText(o.Ref.Namespace, text, "ServersTransport")
	case field == "spec.gatewayClassName":
		return x.objectsInText("", text, "GatewayClass")
	case !slices.Contains(ownKinds, o.Ref.Kind) && o.Ref.Kind != "Secret":
		return x.servicesIn(o.Ref.Namespace, text)
	}
	return nil
}

// objectsOfReference returns the objects that a reference with a name and perhaps a kind points to.
func (x *Index) objectsOfReference(o *object, field string, ref map[string]any) []*object {
	text := func(key string) string {
		s, _ := ref[key].(string)
		return s
	}
	kind, namespace, lower := text("kind"), cmp.Or(text("namespace"), o.Ref.Namespace), strings.ToLower(field)
	switch {
	case strings.HasSuffix(field, "middlewares"):
		kind = "Middleware"
	case strings.HasSuffix(field, "certificateRefs"):
		kind = cmp.Or(kind, "Secret")
	case kind != "" && kind != "Service":
	case slices.Contains(ownKinds, o.Ref.Kind) && ref["mirror"] != true, !strings.Contains(lower, "service") && !strings.Contains(lower, "backend"):
		return nil // routes have their own backends, apart from the mirrors of an HTTPProxy
	default:
		return x.servicesIn(namespace, "//"+text("name"))
	}
	return x.objectsInText(namespace, text("name"), kind)
}
