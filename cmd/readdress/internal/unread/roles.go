package unread

// This file says how an object comes to have a say in requests, whether or not it was read.

import (
	"cmp"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// A Role says which requests an object can affect.
type Role int8

// The roles.
const (
	Global Role = iota // any, as far as is known
	Named              // those of the objects that name it
	Inert              // none
)

// Roles knows what matters about the objects of a configuration.
type Roles struct {
	census   *census
	objects  map[*manifests.Object]*object
	settings map[ingress.Source]bool // the ConfigMaps of the controllers, including rejected ones
}

// Roles returns those of the two configurations.
func (s Others) Roles() (a, b *Roles) { return newRoles(s.a), newRoles(s.b) }

func newRoles(all *census) *Roles {
	r, c := &Roles{census: all, objects: make(map[*manifests.Object]*object)}, all.config
	for _, o := range r.census.list {
		r.objects[o.Object] = o
	}
	for _, m := range c.ConfigMaps() {
		put(&r.settings, sourceOf("ConfigMap", m.Namespace, m.Name))
	}
	for _, source := range c.FurtherConfigMaps() {
		put(&r.settings, source)
	}
	return r
}

func (r *Roles) objectOf(o *manifests.Object) *object {
	return cmp.Or(r.objects[o], &object{Object: o})
}

// Of returns the role of an object that is no route.
func (r *Roles) Of(of *manifests.Object) Role {
	switch o := r.objectOf(of); {
	case o.Ref.Kind == "", r.settings[o.source()], o.ofInstallation && r.census.counted[o.identity()]:
		return Global
	case r.census.isExemptOfProxy(o):
		return Named
	case r.census.isExempt(o), o.isOfHarmlessKind(), r.census.isForTool(o):
		return Inert
	case o.is("Namespace"): // [Others] finds each change of one that matters
		return Inert
	case o.is("IngressClass"), o.is("GatewayClass"), o.Ref.Name == "default", o.Labels[globalLabel] != "":
		return Global
	case o.isPassive(), o.is("Endpoints"):
		return Named
	}
	return Global
}

// IsHarmlessAnnotation reports whether an annotation of o changes no request.
func (r *Roles) IsHarmlessAnnotation(o *manifests.Object, key string) bool {
	return r.census.isHarmless(r.objectOf(o), key) && o.Ref.Kind != "IngressClass" // routes show the default class only if they are read
}

// IsHarmlessLabel is the same for a label.
func (r *Roles) IsHarmlessLabel(o *manifests.Object, key string) bool {
	return !r.census.isSelected(r.objectOf(o), key) && !labelCounts(r.objectOf(o), key)
}
