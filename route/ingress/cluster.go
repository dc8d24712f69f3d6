package ingress

// Cluster: what the caller knows of the cluster beside the Ingresses, and the
// questions that every rewriter asks of it.

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/budget"
	"github.com/readdress/readdress/route/ingress/policy"
)

// A Cluster provides the context for a translation: classes, Services and other
// referenced objects. A nil or zero Cluster is valid. This package never
// modifies it, so it can be shared.
type Cluster struct {
	// Classes maps lower-case ingress class names to rewriter names, as an
	// IngressClass does. It is applied once, and empty values are ignored.
	// See [DialectOf].
	Classes map[string]string
	// Known lists classes that belong to some controller, even if its rewriter is
	// not registered. A Dispatcher adds the built-in and registered names.
	Known []string
	// Domain is the cluster's DNS domain. The default is cluster.local.
	Domain string
	// Rewrite has the options for compiling rules, redirects and mappings, and Table those for the
	// table that Build returns. Unless they set other sizes, a regular expression can have only 512
	// bytes and 200 instructions, because the entries may come from many tenants.
	Rewrite *rewrite.Options
	Table   *route.Options

	// Service looks up a Service. If it is nil, every Service is assumed to exist.
	Service func(namespace, name string) (ServiceInfo, bool)
	// Object returns the JSON of a referenced object, such as a Middleware. If it
	// is nil, no such objects exist. Traefik's TLSOption named default applies from
	// any namespace, so it is also asked for without one. So is a Middleware that was not
	// found otherwise; its Name is then the namespace and name as Traefik joins them, with
	// one hyphen for each run of dots and hyphens.
	Object func(ref ObjectRef) (json []byte, ok bool)
	// Grant reports whether a ReferenceGrant allows the kind and namespace in from
	// to refer to the object to. If it is nil, nothing is granted.
	Grant func(from, to ObjectRef) bool

	// AssumePort, if set, lets a Service exist although it is unknown or has no ports,
	// as suits files that hold only part of a cluster. It returns the number of the
	// port, or 0 if there is none. s.Port is 0 for a name other than http and https.
	AssumePort func(s Service) int

	// Enforce is offered the policies that the dialects find. If it is nil, a path with
	// a guard is closed, and a path with a limit is served without it.
	Enforce EnforceFunc

	// AlwaysHTTPS keeps https for the hosts that haproxy-ingress and F5's controller serve
	// only over http, because spec.tls lacks them. It matters only with RefuseLikeController.
	AlwaysHTTPS bool

	// DeferProtection is for a loader that joins several tables, and knows more about each than
	// its translator does. The caller then has to call [Translation.Protect] once for each table,
	// with its Outside entries, or broader routes may serve guarded paths.
	DeferProtection bool

	// RouteBudget is the number of routes that the objects of one namespace may multiply their
	// paths to; see [CodeExpansion]. 0 stands for 25,000, and a negative number for no limit.
	RouteBudget int

	// foreignExpressions is set by a Dispatcher for each rewriter; see hostsWithExpressions.
	foreignExpressions func() map[string]bool

	//lint:ignore U1000 package budget reaches it through a promoted method
	ledgerCarrier
}

//lint:ignore U1000 the alias keeps the field of Cluster unexported
type ledgerCarrier = budget.Carrier

// An EnforceFunc takes responsibility for a valid policy by returning a value for its
// Enforcer field. The proxy that serves the entries must then apply it. The function
// returns nil if it does not support the policy, and an error if the policy cannot
// work, for example because c lacks its Secret. The error appears in a [Problem].
//
// The Enforce method of guard.Guard is one, for package sitehttp.
type EnforceFunc func(spec policy.Spec, c *Cluster) (enforcer any, err error)

// An ObjectRef names an object, or with an empty Name a kind in a namespace.
type ObjectRef struct {
	Group, Kind, Namespace, Name string
}

// String returns the reference in one line, such as
// "traefik.io Middleware default/strip".
func (r ObjectRef) String() string {
	s := r.Kind + " " + r.Namespace + "/" + r.Name
	if r.Group != "" {
		s = r.Group + " " + s
	}
	return s
}

// ServiceInfo holds the parts of a Service that affect routing.
type ServiceInfo struct {
	Ports       []ServicePort
	Annotations map[string]string
	// External marks the type ExternalName, which ingress-nginx reaches on any port.
	External bool
}

// A ServicePort is one of a Service's spec.ports.
type ServicePort struct {
	Name        string
	Number      int
	AppProtocol string // such as kubernetes.io/h2c
}

// DialectOf returns the dialect for the spec.controller of an IngressClass, as a
// value for Cluster.Classes, or "" if the controller is unknown.
//
// The class names nginx and haproxy are each the default of two controllers. An
// entry in Classes says which one is meant. Without it, the annotations of each
// Ingress decide.
func DialectOf(controller string) string {
	for _, known := range controllers.All {
		if strings.HasPrefix(controller, known.ID) {
			return known.Dialect
		}
	}
	return ""
}

// An IngressClass holds what decides whether a class is the default.
type IngressClass struct {
	Name        string
	Created     time.Time
	Annotations map[string]string
}

// DefaultClass returns the class of the Ingresses that name none, or "". Like the API server, it
// takes the newest that is marked as the default, and of equally new ones the first by name.
func DefaultClass(classes []IngressClass) string {
	var best IngressClass
	for _, c := range classes {
		isDefault := c.Annotations[controllers.DefaultClassAnnotation] == "true"
		if isDefault && (best.Name == "" || cmp.Or(best.Created.Compare(c.Created), cmp.Compare(c.Name, best.Name)) < 0) {
			best = c
		}
	}
	return best.Name
}

// classAnnotation is how the class was named before spec.ingressClassName.
const classAnnotation = "kubernetes.io/ingress.class"

// Class returns the class of in, or "" if it has none, and whether it is listed
// in Known. It reads spec.ingressClassName or else the annotation
// kubernetes.io/ingress.class, lower-cases it and maps it through Classes. The
// caller must apply any default class to Ingress.ClassName beforehand. It
// corresponds to dekube's get_ingress_class.
func (c *Cluster) Class(in *Ingress) (name string, known bool) {
	if in == nil {
		return "", false
	}
	name = in.ClassName
	if name == "" {
		name = in.Annotations[classAnnotation]
	}
	name = strings.ToLower(name)
	if c == nil || name == "" {
		return name, false
	}
	if to := c.Classes[name]; to != "" {
		name = strings.ToLower(to)
	}
	return name, containsFold(c.Known, name)
}

// containsFold reports whether name is in list, without regard to letter case.
func containsFold(list []string, name string) bool {
	return slices.ContainsFunc(list, func(s string) bool { return strings.EqualFold(s, name) })
}

// Claims implements the usual Rewriter.Match. It returns true for the
// rewriter's own classes, ignoring case, and false for other known classes or a
// nil Ingress. Otherwise it reports whether an annotation has one of the
// prefixes, such as "haproxy.org/".
func (c *Cluster) Claims(in *Ingress, classes, prefixes []string) bool {
	if in == nil {
		return false
	}
	class, known := c.Class(in)
	switch {
	case class != "" && containsFold(classes, class):
		return true
	case known:
		return false
	}
	return HasAnnotation(in, prefixes...)
}

// HasAnnotation reports whether in has an annotation whose key begins with one
// of the prefixes. A nil Ingress has none.
func HasAnnotation(in *Ingress, prefixes ...string) bool {
	if in == nil {
		return false
	}
	for key := range in.Annotations {
		for _, prefix := range prefixes {
			if strings.HasPrefix(key, prefix) {
				return true
			}
		}
	}
	return false
}

// ledger returns the accounts of the translation that c, which may be nil, belongs to.
func (c *Cluster) ledger() *budget.Ledger {
	if c == nil {
		return budget.New(0)
	}
	return budget.LedgerOf(c, c.RouteBudget)
}

func (c *Cluster) domain() string {
	if c == nil || c.Domain == "" {
		return "cluster.local"
	}
	return c.Domain
}

// HasTLS reports whether in's spec.tls names host, exactly or by a wildcard of
// one label, or names no hosts at all.
func (in *Ingress) HasTLS(host string) bool {
	for _, t := range in.TLS {
		if len(t.Hosts) == 0 {
			return true
		}
		for _, h := range t.Hosts {
			if strings.EqualFold(h, host) {
				return true
			}
			if suffix, ok := strings.CutPrefix(h, "*"); ok && len(host) > len(suffix) {
				label := host[:len(host)-len(suffix)]
				if strings.EqualFold(host[len(label):], suffix) && !strings.Contains(label, ".") {
					return true
				}
			}
		}
	}
	return false
}
