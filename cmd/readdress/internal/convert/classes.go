package convert

// Keeping ingress classes apart. Each is an entry point, and often one is private.

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
)

// classesOf returns the class of each Ingress that a dialect has read, and the first
// Ingress of each class. One without a class counts as having the name of its dialect.
func classesOf(c *engine.Config) (classes map[ingress.Source]string, first map[string]ingress.Source) {
	written := make(map[ingress.Source]string)
	for _, in := range c.Set.Ingresses() {
		written[in.Source()], _ = new(ingress.Cluster).Class(in)
	}
	classes, first = make(map[ingress.Source]string), make(map[string]ingress.Source)
	for _, d := range slices.Backward(c.Decisions) {
		if class := cmp.Or(written[d.Ingress], d.Rewriter); d.Rewriter != "" {
			classes[d.Ingress], first[class] = class, d.Ingress
		}
	}
	return classes, first
}

// byClass divides c into a conversion for each ingress class, with a Gateway of its own,
// and one for the other kinds of objects. If it cannot, it warns.
func (c conversion) byClass(source *engine.Config) (parts []*conversion) {
	if c.opts.MergeClasses || c.form == "bfe-data" {
		return []*conversion{&c}
	}
	c.checkParents()
	classes, first := classesOf(source)
	if len(first) < 2 {
		return []*conversion{&c}
	}
	taken := make(names)
	for _, class := range slices.Sorted(maps.Keys(first)) {
		if c.opts.Gateway.Name == "" {
			c.warn(CodeClass, first[class], "class %.64q is one of %d, which the output does not tell apart: convert each on its own or with -gateway, or pass -merge-classes", class, len(first))
			continue
		}
		part := c.only(classes, class)
		part.notices, part.opts.Gateway.Name = nil, taken.unique("", c.opts.Gateway.Name+"-"+class)
		part.warn(CodeClass, first[class], "the routes of class %.64q attach to Gateway %v: expose it only where that class is exposed, or pass -merge-classes", class, &part.opts.Gateway)
		parts = append(parts, part)
	}
	switch {
	case parts == nil:
		return []*conversion{&c}
	case len(c.set.HTTPRoutes())+len(c.set.HTTPProxies()) > 0:
		return append(parts, c.only(classes, ""))
	}
	return parts
}

// only returns a copy of c for one class, or with "" for the objects that are not Ingresses.
// An Ingress that no dialect reads stays, because it may guard a path.
func (c conversion) only(classes map[ingress.Source]string, class string) *conversion {
	c.class = class
	c.opts.excludes = func(object ingress.Source) bool { return classes[object] != class }
	c.read.Select = func(o *dialects.Objects) {
		ofOtherClass := func(in *ingress.Ingress) bool { return cmp.Or(classes[in.Source()], class) != class }
		o.Ingresses = slices.DeleteFunc(slices.Clone(o.Ingresses), ofOtherClass)
		if class != "" {
			o.Gateways, o.HTTPRoutes, o.HTTPProxies = nil, nil, nil
		}
	}
	return &c
}

// checkParents warns if the HTTPRoutes of the source belong to different Gateways.
func (c *conversion) checkParents() {
	var usual []string
	for _, r := range c.set.HTTPRoutes() {
		at := ingress.Source{Kind: "HTTPRoute", Namespace: cmp.Or(r.Namespace, "default"), Name: r.Name}.Object()
		var parents []string
		for _, p := range r.Parents {
			parents = append(parents, cmp.Or(p.Namespace, at.Namespace)+"/"+p.Name)
		}
		parents = distinct(parents)
		if usual == nil {
			usual = parents
		} else if parents != nil && !slices.Equal(parents, usual) {
			c.warn(CodeClass, at, "the output does not tell the routes of %.256s from those of %.256s: convert each Gateway on its own, or pass -merge-classes",
				strings.Join(parents, " and "), strings.Join(usual, " and "))
		}
	}
}
