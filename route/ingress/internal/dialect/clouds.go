package dialect

import (
	"maps"
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
)

// This file has the guards of platforms' own controllers, which have no dialect, and closes the paths
// of an Ingress that depends on one.

// A cloud is such a controller or one of the gateways, with the word that identifies it in the name
// or the spec.controller of an IngressClass.
type cloud struct {
	*Controller
	word string
}

var (
	gce = &Controller{"the GKE ingress controller", []string{"cloud.google.com/", "beta.cloud.google.com/"}, []Row[any]{
		{Name: "backend-config", On: Service},
	}}
	alb = &Controller{"the AWS Load Balancer Controller", controllers.PrefixesOf["alb"], withAccess("alb", []Row[any]{
		{Name: "security-groups", Aliases: []string{"security-group-prefix-lists", "frontend-nlb-security-groups"}},
		{Name: "wafv2-acl-arn", Aliases: []string{"wafv2-acl-name", "waf-acl-id", "web-acl-id"}, Off: []string{"none"}},
		{Name: "mutual-authentication", Type: onIf("JSON", func(s string) bool { return strings.Contains(s, "verify") })},
	})}
	openShift = &Controller{"the OpenShift router", controllers.PrefixesOf["openshift"], withAccess("openshift", nil)}

	platforms = []cloud{{gce, "gce"}, {alb, "alb"}, {openShift, "openshift"}}
	clouds    = slices.Concat(platforms, gateways)
)

// An ingressClass is the part of an IngressClass that says whose it is.
type ingressClass struct {
	Controller string
	Parameters struct{ APIGroup, Kind, Name string }
}

// mayBeCloud reports whether the name of a class says nothing of a dialect, and so may have
// been mapped from a cloud.
func mayBeCloud(name string) bool {
	isNamed := func(c controllers.Controller) bool { return strings.Contains(name, c.Dialect) }
	return !slices.ContainsFunc(controllers.All, isNamed)
}

// A cloudClass is the class of an Ingress that may have been written for a cloud. The
// guards of that cloud are in force today, so they are no leftovers.
type cloudClass struct {
	ingressClass
	of        []*Controller
	isHigress bool // the class says so, and is not merely unknown
}

func cloudClassOf(in *ingress.Ingress, c *ingress.Cluster) cloudClass {
	name, _ := new(ingress.Cluster).Class(in)
	if name == "" {
		return cloudClass{}
	}
	spec := specOf(c, ingress.ObjectRef{Group: "networking.k8s.io", Kind: "IngressClass", Name: name})
	named := cloudsOfClass(name, spec.Get("controller").Text())
	if named == nil && !mayBeCloud(name) {
		return cloudClass{}
	}
	class := cloudClass{of: named, isHigress: slices.Contains(named, higress)}
	_ = jsonread.Decode(spec, &class.ingressClass)
	switch hasOnlyName := class.Controller == "" && IsMapped(in, c); {
	case hasOnlyName && named == nil:
		class.of = controllersOf(clouds)
	case hasOnlyName: // a platform's balancer may be named after what it stands in front of
		class.of = append(controllersOf(platforms), named...)
	}
	return class
}

// cloudsOfClass returns those that a class names. Its spec.controller decides before its name,
// because Higress often takes over the class nginx.
func cloudsOfClass(name, controller string) []*Controller {
	if ingress.DialectOf(controller) != "" {
		return nil
	}
	isOurs, _ := path.Match(controllers.ChartID, controller) // its words are those of a namespace and a release
	if named := cloudsIn(controller); named != nil && !isOurs {
		return named
	}
	if !mayBeCloud(name) {
		return nil
	}
	return cloudsIn(name + " " + controller)
}

// cloudsIn returns the clouds whose word is in text.
func cloudsIn(text string) (named []*Controller) {
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool { return !unicode.IsLetter(r) }) {
		for _, cloud := range clouds {
			if strings.EqualFold(word, cloud.word) {
				named = append(named, cloud.Controller)
			}
		}
	}
	return named
}

func controllersOf(list []cloud) (all []*Controller) {
	for _, cloud := range list {
		all = append(all, cloud.Controller)
	}
	return all
}

// closeForClass closes the paths if the IngressClassParams of AWS restrict their clients.
func (r *Reader[S]) closeForClass(class cloudClass) {
	if p := class.Parameters; p.Kind == "IngressClassParams" {
		spec := specOf(r.cluster, ingress.ObjectRef{Group: p.APIGroup, Kind: p.Kind, Name: p.Name})
		for _, field := range []string{"inboundCIDRs", "prefixListsIDs", "wafv2AclArn", "wafv2AclName"} {
			if value := CanonicalJSON(spec.Get(field)); value != "" && !strings.Contains(value, `"0.0.0.0/0"`) {
				r.closeFor(alb, p.Kind+"."+field, value)
			}
		}
	}
}

// closeForCloud closes the paths if the annotations of the Ingress or of a Service have
// guards of its cloud. It returns the other annotations.
func (r *Reader[S]) closeForCloud(class cloudClass, on Scope, annotations map[string]string) map[string]string {
	if class.of == nil {
		return annotations
	}
	rest := maps.Clone(annotations)
	for _, key := range slices.Sorted(maps.Keys(annotations)) {
		_, isRead := r.Table.byKey[key]
		onlyHigressReads := class.isHigress && on == Ingress && !isRead
		switch g, value := guards[key], annotations[key]; {
		case strings.HasPrefix(key, alb.Prefixes[0]+"conditions.") && strings.Contains(value, "source-ip") && slices.Contains(class.of, alb):
			r.closeFor(alb, key, value)
		case onlyHigressReads && higressEnforces(key, value):
			r.closeFor(higress, key, value)
		case g == nil || !slices.Contains(class.of, g[0].of) || !g[0].inForce(on, key, annotations):
			continue
		case g[0].of != gce || r.backendConfigsGuard(value):
			r.closeFor(g[0].of, key, value)
		}
		delete(rest, key)
	}
	return rest
}

func (r *Reader[S]) closeFor(cloud *Controller, key, value string) {
	at, handled := rewrite.Origin{Key: key}, slices.Contains(r.Handled, key)
	r.Record(at, key, value, handled)
	if !handled {
		r.Fail(class.Guard, codeForeign, at, "%s can restrict access in %s, for which this Ingress was written, and is unsupported: "+
			"replace it with the access control of %s, or %v", key, cloud.Name, r.Table.Name, Handle(""))
	}
}

// backendConfigsGuard reports whether one of the BackendConfigs that an annotation names
// has a login or a firewall, or is unknown.
func (r *Reader[S]) backendConfigsGuard(value string) bool {
	var names struct {
		Default string
		Ports   map[string]string
	}
	return jsonread.Unmarshal([]byte(value), &names) != nil ||
		slices.ContainsFunc(append(slices.Collect(maps.Values(names.Ports)), names.Default), func(name string) bool {
			spec := specOf(r.cluster, ingress.ObjectRef{Group: "cloud.google.com", Kind: "BackendConfig", Namespace: r.Source.Namespace, Name: name})
			return name != "" && (!spec.Exists() || spec.Get("iap", "enabled").Raw == "true" || spec.Get("securityPolicy", "name").Text() != "")
		})
}

// ShareGroupGuards returns the Ingresses with the guards that they get from other members
// of their group. AWS gives a group one load balancer, and most of its guards cover all of that.
func ShareGroupGuards(list []*ingress.Ingress) []*ingress.Ingress {
	const group = "alb.ingress.kubernetes.io/group.name"
	shared := make(map[string]map[string]string)
	for _, in := range list {
		if in == nil || in.Annotations[group] == "" {
			continue
		}
		name := in.Annotations[group]
		if shared[name] == nil {
			shared[name] = make(map[string]string)
		}
		for key, value := range in.Annotations {
			if g := guards[key]; g != nil && g[0].of == alb && g[0].row.On != both && g[0].inForce(Ingress, key, in.Annotations) {
				shared[name][key] = max(shared[name][key], value)
			}
		}
	}
	list = slices.Clone(list)
	for i, in := range list {
		if in != nil && len(shared[in.Annotations[group]]) > 0 {
			list[i] = new(*in)
			list[i].Annotations = maps.Clone(shared[in.Annotations[group]])
			maps.Copy(list[i].Annotations, in.Annotations)
		}
	}
	return list
}
