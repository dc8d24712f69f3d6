package unread

// This file finds the objects that a route depends on, although it does not name them as it usually would.

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/mention"
	"github.com/readdress/readdress/internal/ingress/controllers"
)

// isReachedIndirectly is for an object that has an effect only if something refers to it.
func (c *census) isReachedIndirectly(o *object) bool {
	switch {
	case o.is("Service"):
		return c.isAddressed(o)
	case o.is("ConfigMap"):
		return c.definesMiddleware(o)
	case o.is("Secret"):
		// An annotation such as Contour's tls-cert-namespace can say where a Secret is.
		isElsewhere := c.routeWords()[o.Ref.Name] >= anySecret && c.routeWords()[o.Ref.Namespace] != unmentioned
		return isElsewhere || c.definesMiddleware(o)
	}
	return false
}

var urlHost = regexp.MustCompile(`//(?:\[([:.\w]+)\]|([-.\w]+))`)

// hostsOfRoutes returns the hosts of the URLs in routes, Middlewares and the controllers' ConfigMaps,
// and the external names of Services. A longer one also yields its second and third label, because
// the name of a pod comes before those of its Service and namespace.
func (c *census) hostsOfRoutes() map[string]bool {
	hosts := make(map[string]bool)
	add := func(host string) {
		hosts[host] = true
		if labels := strings.Split(host, "."); len(labels) > 2 {
			hosts[labels[1]+"."+labels[2]] = true
		}
	}
	for _, o := range c.all {
		isOtherConfigMap := o.is("ConfigMap") && o.configures == "" && !o.isFurtherConfigMap
		if !o.isRead() || isOtherConfigMap {
			continue
		}
		for _, v := range c.textsOf(o) {
			if v.path == "spec.externalName" {
				add(v.text)
			}
			for _, m := range urlHost.FindAllStringSubmatch(v.text, -1) {
				add(m[1] + m[2])
			}
		}
	}
	delete(hosts, "")
	return hosts
}

// isAddressed reports whether one of those hosts may lead to a Service: by one of its pods, by its
// address, or by its bare name, which a controller looks up in its own namespace.
func (c *census) isAddressed(service *object) bool {
	var v struct{ Spec struct{ ClusterIP string } }
	_ = service.Decode(&v) // a field of another type stays empty
	hosts, name := c.hosts(), service.Ref.Name
	return hosts[name] || hosts[name+"."+service.Ref.Namespace] || hosts[v.Spec.ClusterIP]
}

// definesMiddleware reports whether a ConfigMap or a Secret may be the file in which Traefik finds
// the sso of a route's sso@file.
func (c *census) definesMiddleware(o *object) bool {
	isNamed := func(w string) bool {
		id := controllers.TraefikID(w) + "@"
		return c.routeWords()[id] != unmentioned
	}
	return slices.ContainsFunc(c.textsOf(o), func(v value) bool {
		words := slices.Collect(maps.Keys(maps.Collect(mention.In(v.text))))
		return slices.Contains(words, "middlewares") && slices.ContainsFunc(words, isNamed)
	})
}
