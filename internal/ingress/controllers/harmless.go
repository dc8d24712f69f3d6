package controllers

// This file lists the annotations that no controller reads, and those that nobody may call harmless.

import (
	"path"
	"slices"
	"strings"
)

// IgnoreAnnotation lists the codes that lint does not report for an object.
const IgnoreAnnotation = "readdress/ignore"

// DefaultClassAnnotation marks the IngressClass of the Ingresses that name none.
const DefaultClassAnnotation = "ingressclass.kubernetes.io/is-default-class"

// toolDomains belong to tools that apply or watch objects, and so do their subdomains.
var toolDomains = []string{
	"kubectl.kubernetes.io", "deployment.kubernetes.io", "helm.sh", "argoproj.io", "fluxcd.io", "cattle.io", "prometheus.io", "checksum",
}

// harmlessAnnotations are patterns for further ones. Most are notes for people.
var harmlessAnnotations = []string{
	IgnoreAnnotation, DefaultClassAnnotation, "*/description", "*/owner", "*/team", "*/contact", "*/change-cause",
}

// IsHarmless reports whether an annotation changes no request. By the convention of Kubernetes,
// one without a prefix is private to the user. The labels of Traefik 1 have dots instead.
func IsHarmless(key string) bool {
	if !strings.ContainsAny(key, "./") {
		return true
	}
	prefix, _, hasPrefix := strings.Cut(key, "/")
	if hasPrefix && slices.ContainsFunc(toolDomains, func(domain string) bool { return strings.HasSuffix("."+prefix, "."+domain) }) {
		return true
	}
	return slices.ContainsFunc(harmlessAnnotations, func(pattern string) bool {
		ok, _ := path.Match(pattern, key)
		return ok
	})
}

// Reserved has the beginnings of the annotations that a dialect reads, or that keep clients out in
// another controller or in a load balancer. It must not be modified.
var Reserved = func() []string {
	list := []string{
		"kubernetes.io/ingress.", "nginx.com/", "appprotect.f5.com/", "appprotectdos.f5.com/", "traefik.frontend.",
		"alb.ingress.kubernetes.io/", "haproxy.router.openshift.io/", "service.beta.kubernetes.io/",
		"cloud.google.com/backend-config", "beta.cloud.google.com/backend-config", "cloud.google.com/load-balancer-type",
		"networking.gke.io/v1beta1.FrontendConfig", "networking.gke.io/load-balancer-type",
	}
	for _, c := range All {
		list = append(list, c.Prefixes...)
	}
	return list
}()

// IsReserved reports whether an annotation begins with one of [Reserved].
func IsReserved(key string) bool {
	return slices.ContainsFunc(Reserved, func(prefix string) bool { return strings.HasPrefix(key, prefix) })
}
