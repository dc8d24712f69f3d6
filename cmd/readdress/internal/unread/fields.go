package unread

// This file says which fields are read exactly, and which are harmless. In the tables, a path
// has no indexes and also stands for all that is below it.

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/internal/ingress/traits"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/nginx"
)

// exactFields has, by kind, the fields whose whole effect shows in routes or certificates, unless
// a problem says otherwise. The dialects report all that they skip in the rules of a route.
var exactFields = map[string][]string{
	"Ingress": {
		"spec.tls.hosts", "spec.tls.secretName", "spec.defaultBackend", "spec.backend", "spec.rules.host",
		"spec.rules.http.paths.path", "spec.rules.http.paths.pathType", "spec.rules.http.paths.backend",
	},
	"HTTPRoute": {"spec.hostnames", "spec.rules", "spec.parentRefs"},
	"HTTPProxy": {"spec.routes", "spec.includes", "spec.virtualhost.fqdn", "spec.virtualhost.corsPolicy", "spec.virtualhost.tls.secretName"},
	"Gateway":   {"spec.listeners.name", "spec.listeners.hostname", "spec.listeners.port"},
	"TraefikService": {
		"spec.weighted.services.name", "spec.weighted.services.namespace", "spec.weighted.services.kind", "spec.weighted.services.port",
		"spec.weighted.services.weight", "spec.weighted.services.scheme", "spec.weighted.services.passHostHeader",
	},
	"Middleware": {
		"spec.chain.middlewares", "spec.addPrefix.prefix", "spec.replacePath.path", "spec.stripPrefix.prefixes", "spec.stripPrefixRegex.regex",
		"spec.replacePathRegex.regex", "spec.replacePathRegex.replacement",
		"spec.redirectRegex.regex", "spec.redirectRegex.replacement", "spec.redirectRegex.permanent",
		"spec.redirectScheme.scheme", "spec.redirectScheme.port", "spec.redirectScheme.permanent",
		"spec.headers.customRequestHeaders", "spec.headers.customResponseHeaders", "spec.headers.accessControlAllowCredentials",
		"spec.headers.accessControlAllowHeaders", "spec.headers.accessControlAllowMethods", "spec.headers.accessControlAllowOriginList",
		"spec.headers.accessControlAllowOriginListRegex", "spec.headers.accessControlExposeHeaders", "spec.headers.accessControlMaxAge",
		"spec.buffering.maxRequestBodyBytes", "spec.retry.attempts", "spec.retry.initialInterval",
		"spec.basicAuth.secret", "spec.basicAuth.realm", "spec.basicAuth.headerField", "spec.basicAuth.removeHeader",
		"spec.forwardAuth.address", "spec.forwardAuth.authSigninURL", "spec.forwardAuth.authRequestHeaders", "spec.forwardAuth.authResponseHeaders",
		"spec.ipAllowList", "spec.ipWhiteList", "spec.rateLimit", "spec.inFlightReq",
	},
}

// reportedAtRoutes reports whether the problems of an object are reported for the routes that name
// it. Such a problem does not say which of its fields is left out, so all of them count then.
func (o *object) reportedAtRoutes() bool {
	return o.Ref.Kind == "Middleware" || o.Ref.Kind == "TraefikService"
}

// harmlessFields has, by kind or under "" for all, the fields that change no request. The
// annotations have a list of their own, and only the labels of proxies count.
var harmlessFields = map[string][]string{
	"":             {"apiVersion", "kind", "metadata", "status", "immutable", "spec.replicas"},
	"Service":      {"spec.clusterIP", "spec.clusterIPs", "spec.ipFamilies", "spec.ipFamilyPolicy", "spec.healthCheckNodePort", "spec.ports.nodePort"},
	"GatewayClass": {"spec.description"},
	"HTTPRoute":    {"spec.rules.name"},
}

// usualValues are those that an absent field has.
var usualValues = map[string]string{
	"Service spec.type": "ClusterIP", "Service spec.sessionAffinity": "None", "Service spec.internalTrafficPolicy": "Cluster",
	"Service spec.externalTrafficPolicy": "Cluster", "Service spec.allocateLoadBalancerNodePorts": "true",
	"Service spec.ports.protocol": "TCP", "Secret type": "Opaque",
	"Gateway spec.listeners.allowedRoutes.namespaces.from": "Same", "Gateway spec.listeners.tls.mode": "Terminate",
	"Gateway spec.listeners.tls.certificateRefs.kind": "Secret", "Gateway spec.listeners.tls.certificateRefs.group": "",
}

// within reports whether a path is one of the list, or below one.
func within(list []string, field string) bool {
	return slices.ContainsFunc(list, func(p string) bool { return field == p || strings.HasPrefix(field, p+".") })
}

func matches(patterns []string, name string) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		ok, _ := path.Match(pattern, name) // an invalid pattern matches nothing
		return ok
	})
}

func (x *Index) isHandled(names ...string) bool {
	return slices.ContainsFunc(x.config.Handled(), func(handled string) bool { return slices.Contains(names, handled) })
}

// isExactField reports whether routes show the whole effect of a field of o. Its path is given
// with and without indexes.
func (x *Index) isExactField(o *object, field, plain string) bool {
	for i := range len(field) + 1 {
		if (i == len(field) || field[i] == '.' || field[i] == '[') && o.inexact[field[:i]] {
			return false
		}
	}
	if key, ok := strings.CutPrefix(field, "data."); ok && o.configures != "" {
		c := controllers.Of(o.configures)
		isShown := matches(c.Defaults, key) || x.config.IsDropIn() && matches(c.DropInDefaults, key)
		return isShown && !x.isHandled(key)
	}
	return within(exactFields[o.Ref.Kind], plain) && !x.isHandled(strings.Split(plain, ".")...)
}

// markOverBudget records that no route shows what o makes in excess of the budget, although its own
// controller serves that. The excess of a root may come from any other HTTPProxy.
func (x *Index) markOverBudget(o *object) {
	if o.overBudget {
		return
	}
	list := []*object{o}
	if o.Ref.Kind == "HTTPProxy" {
		for _, proxy := range x.config.Set.OfKind(o.Ref.Group, o.Ref.Kind) {
			list = append(list, x.objects[sourceOf(proxy.Ref.Kind, proxy.Ref.Namespace, proxy.Ref.Name)])
		}
	}
	for _, o := range list {
		o.overBudget = true
		put(&o.inexact, "spec")
	}
	x.global = append(x.global, list...)
}

// markProblems records what the problems of the loader say about annotations and fields.
func (x *Index) markProblems() {
	for _, p := range x.config.Problems {
		o, key := x.objects[p.Source.Object()], p.Origin.Key
		if o == nil || p.Code == ingress.CodeBypass { // the caller compares the routes without that protection too
			continue
		}
		switch _, isAnnotation := o.Annotations[key]; {
		case p.Remedy != nil && slices.Contains(p.Remedy.Options, ingress.OptionRouteBudget):
			x.markOverBudget(o)
		case p.Code == nginx.CodeForeign && p.Status == 0 && !controllers.IsReserved(key): // its own controller may serve the Ingress too
		case p.Nature == ingress.NoEffect && p.Status == 0 && !traits.Has(p.Code, traits.Naming|traits.Unapplied):
			put(&o.idle, key)
		case !leavesOut(&p):
		case lostItem(&p) != "":
			put(&o.inexact, lostItem(&p))
		case isAnnotation, strings.HasPrefix(key, "spec."), strings.HasPrefix(key, "data."):
			put(&o.inexact, key)
		case strings.Contains(key, "/"): // an annotation of a Service, and those are all unread
		case p.Source.Kind == "Ingress" && p.Source.Rule >= 0 && p.Source.Path >= 0:
			put(&o.inexact, fmt.Sprintf("%s%d].http.paths[%d]", ruleList, p.Source.Rule, p.Source.Path))
		default:
			put(&o.inexact, "spec")
		}
	}
}

// itemOfRoute matches the path of a backend or a filter in an HTTPRoute or an HTTPProxy.
var itemOfRoute = regexp.MustCompile(`^spec\.\w+\[\d+\]\.(backendRefs|services|filters)\[\d+\]`)

// lostItem returns the path of the backend or filter that a problem with one of its fields leaves out as a
// whole, or "". No route shows the other fields of a backend that is closed, or of a mirror that gets no copies.
func lostItem(p *ingress.Problem) string {
	isOfMirror := strings.Contains(strings.ToLower(p.Origin.Key), "mirror")
	if p.Status == 0 && !isOfMirror {
		return ""
	}
	return itemOfRoute.FindString(p.Origin.Key)
}

// leavesOut reports whether a problem is about input that is skipped, or applied in another way
// than by its controller.
func leavesOut(p *ingress.Problem) bool {
	return p.Nature == ingress.Unsupported || p.Nature == ingress.NoEffect || traits.Has(p.Code, traits.Unapplied) ||
		p.Nature == ingress.Mistake && p.Severity != ingress.Note && !traits.Has(p.Code, traits.Portable)
}

func put[K comparable](set *map[K]bool, key K) {
	if *set == nil {
		*set = make(map[K]bool)
	}
	(*set)[key] = true
}
