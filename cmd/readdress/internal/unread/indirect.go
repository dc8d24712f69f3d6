package unread

// This file finds the objects that a route depends on, although it does not name them as it usually would.

import (
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/internal/document"
	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/internal/ingress/mention"
	"github.com/readdress/readdress/internal/ingress/survey"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// isReachedIndirectly is for an object that has an effect only if something refers to it.
func (c *census) isReachedIndirectly(o *object) bool {
	switch {
	case o.is("Service"):
		return c.isAddressed(o) || c.hasUnseenRoutes && !c.served[o.source()]
	case o.is("ConfigMap"):
		return c.definesMiddleware(o)
	case o.is("Secret"):
		// An annotation such as Contour's tls-cert-namespace can say where a Secret is.
		isElsewhere := c.routeWords()[o.Ref.Name] >= anySecret && c.routeWords()[o.Ref.Namespace] != unmentioned
		return isElsewhere || c.definesMiddleware(o)
	}
	return c.hasUnseenRoutes && !o.is("IngressClass")
}

// takesFromElsewhere reports whether a kustomization has a Helm chart, or other resources than those in its folder.
func takesFromElsewhere(set *manifests.Set) bool { return hasDeparture(set, "resources", "helmcharts") }

// hasDeparture reports whether a kustomization departs from its folder by one of the fields, which are in lower case.
func hasDeparture(set *manifests.Set, fields ...string) bool {
	return slices.ContainsFunc(Departures(set), func(d survey.Departure) bool {
		return d.Target == cause.Ref{} && slices.Contains(fields, strings.ToLower(d.Field))
	})
}

// Departures returns the fields of kustomizations that are not applied, whether or not a problem reports them.
func Departures(set *manifests.Set) (list []survey.Departure) {
	for _, p := range set.Problems {
		if part, ok := errors.AsType[*cause.Unknown](p.Err); ok {
			list = append(list, survey.Departure{Unknown: part, Position: document.Position(p.Position)})
		}
	}
	return append(list, survey.Of(set).Departures...)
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
		return c.routeWords()[id] != unmentioned || c.needs.namerOf("Middleware", anywhere, id) != ""
	}
	return slices.ContainsFunc(c.textsOf(o), func(v value) bool {
		words := slices.Collect(maps.Keys(maps.Collect(mention.In(v.text))))
		return slices.Contains(words, "middlewares") && slices.ContainsFunc(words, isNamed)
	})
}
