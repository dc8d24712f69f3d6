// Package controllers is the table of the ingress controllers that have a dialect.
package controllers

import (
	"iter"
	"slices"
	"strings"
	"unicode"
)

// A Controller says how the objects of an ingress controller are recognised.
type Controller struct {
	Dialect  string   // the name of its dialect, which is also a known class
	ID       string   // what the spec.controller of its IngressClasses begins with
	Prefixes []string // of its annotations; if a name is set under several, the first wins
	// ConfigMaps are patterns for the names that its Helm chart and installation manifests give
	// its ConfigMap. It is nil if the controller has none.
	ConfigMaps []string
	// Namesake is the dialect of the controller that has the same default class, or "".
	Namesake string
	// OneClass is set if each installation serves the one class that it is given by name. Otherwise
	// it serves all that have its spec.controller.
	OneClass bool
	// Names are those that its installations give to their namespace, their objects or their
	// label app.kubernetes.io/name.
	Names []string
	// Defaults are patterns for the keys of its ConfigMap whose whole effect entries show.
	Defaults []string
	// DropInDefaults are those for which that is so only if the proxy takes the controller's place.
	DropInDefaults []string
}

// ACMEPath begins the paths of ACME challenges, which have to be open over http.
const ACMEPath = "/.well-known/acme-challenge"

// SharedPrefix is read by several controllers.
const SharedPrefix = "ingress.kubernetes.io/"

// The texts in Source.Part that name some of the redirects which dialects add. They must not
// change, because a stored entry gets its ingress.Role from them.
const (
	PartAppRoot   = "app-root"
	PartUpgrade   = "redirect-scheme"
	PartOtherPort = "redirect other ports"
)

// PartUnder and the name of a host end the Source.Part of a route that this host has inherited from
// a wider one.
const PartUnder = "under "

// The Helm chart of this project's own controller is recognised by the label
// app.kubernetes.io/name of its objects, and by a pattern for its spec.controller.
const (
	Chart        = "readdress"
	ChartID      = "readdress.example/*/*"
	ChartDialect = "nginx"
)

// A class and a ConfigMap belong to one release of a chart if these two labels and this annotation are equal.
const (
	NameLabel                  = "app.kubernetes.io/name"
	InstanceLabel              = "app.kubernetes.io/instance"
	ReleaseNamespaceAnnotation = "meta.helm.sh/release-namespace"
)

// All must not be modified.
var All = []Controller{
	{
		Dialect: "nginx", Names: []string{"ingress-nginx"},
		ID: "k8s.io/ingress-nginx", Prefixes: []string{"nginx.ingress.kubernetes.io/"}, Namesake: "nginxorg",
		ConfigMaps:     []string{"*ingress-nginx*-controller", "*nginx-ingress-controller", "nginx-configuration", "nginx-load-balancer*-conf"},
		Defaults:       []string{"*list-source-range", "*ssl-redirect", "http-redirect-code", "proxy-body-size", "proxy-*-timeout"},
		DropInDefaults: []string{"hsts*"},
	},
	{
		Dialect: "nginxorg", Names: []string{"nginx-ingress"},
		ID: "nginx.org/", Prefixes: []string{"nginx.org/"}, Namesake: "nginx", OneClass: true,
		ConfigMaps: []string{"*nginx-ingress", "nginx-config"},
	},
	{
		Dialect: "haproxy", Names: []string{"haproxy-controller", "kubernetes-ingress"},
		ID: "haproxy.org/", Prefixes: []string{"haproxy.org/", "haproxy.com/", SharedPrefix}, Namesake: "haproxy-ingress",
		ConfigMaps: []string{"*kubernetes-ingress"},
	},
	{
		Dialect: "haproxy-ingress", Names: []string{"haproxy-ingress"},
		ID: "haproxy-ingress.github.io/", Prefixes: []string{"haproxy-ingress.github.io/", SharedPrefix}, Namesake: "haproxy",
		ConfigMaps: []string{"*haproxy-ingress"},
	},
	{
		Dialect: "traefik", Names: []string{"traefik"},
		ID: "traefik.io/", Prefixes: []string{"traefik.ingress.kubernetes.io/", SharedPrefix},
	},
	{
		Dialect: "contour", Names: []string{"contour", "projectcontour"},
		ID: "projectcontour.io/", Prefixes: []string{"projectcontour.io/"},
	},
	{Dialect: "kong", Names: []string{"kong"}, ID: "ingress-controllers.konghq.com/", Prefixes: []string{"konghq.com/"}},
	{Dialect: "bfe", Names: []string{"ingress-bfe"}, ID: "bfe-networks.com/", Prefixes: []string{"bfe.ingress.kubernetes.io/"}},
}

// Of returns the controller of a dialect, or the zero Controller.
func Of(dialect string) Controller {
	if i := slices.IndexFunc(All, func(c Controller) bool { return c.Dialect == dialect }); i >= 0 {
		return All[i]
	}
	return Controller{}
}

// OwnPrefixes returns the prefixes that no other controller reads.
func (c Controller) OwnPrefixes() []string {
	return slices.DeleteFunc(slices.Clone(c.Prefixes), func(prefix string) bool { return prefix == SharedPrefix })
}

// Dialects returns the names of all dialects in alphabetical order, and of those with a ConfigMap.
func Dialects() (all, configurable []string) {
	for _, c := range All {
		all = append(all, c.Dialect)
		if c.ConfigMaps != nil {
			configurable = append(configurable, c.Dialect)
		}
	}
	slices.Sort(all)
	slices.Sort(configurable)
	return all, configurable
}

// TraefikID returns how Traefik spells the name of a Middleware, or its namespace and name:
// one hyphen stands for each run of characters that are neither letters nor digits.
func TraefikID(parts ...string) string {
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsNumber(r) }
	return strings.Join(strings.FieldsFunc(strings.Join(parts, "-"), isSeparator), "-")
}

// TraefikFinds reports whether Traefik resolves an ExtensionRef to a Middleware. It registers
// the Middleware under its [TraefikID], but looks it up as it is written.
func TraefikFinds(namespace, name string) bool {
	return TraefikID(namespace, name) == namespace+"-"+name
}

// NamesOfMissing iterates over the names that a missing object can have. Traefik refers to a Middleware as
// namespace-name@provider, which does not say where the namespace ends.
func NamesOfMissing(kind, name string) iter.Seq[string] {
	return func(yield func(string) bool) {
		name, _, _ := strings.Cut(name, "@")
		for more := true; more && yield(name) && kind == "Middleware"; {
			_, name, more = strings.Cut(name, "-")
		}
	}
}

// Spellings returns the names under which [NamesOfMissing] can yield an object.
func Spellings(kind, name string) []string {
	if kind == "Middleware" {
		return []string{name, TraefikID(name)}
	}
	return []string{name}
}

// OwnKind is ingress.KindController.
const OwnKind = "Controller"

// IsSourceKind reports whether an entry with this kind of source was made by a dialect.
func IsSourceKind(kind string) bool {
	return slices.Contains([]string{"Ingress", "HTTPRoute", "HTTPProxy", OwnKind}, kind)
}
