package controllers

// This file lists the annotations that no controller reads.

import (
	"path"
	"slices"
	"strings"
)

// harmlessAnnotations are those of the tools that apply or watch objects, and notes for people.
var harmlessAnnotations = []string{
	"kubectl.kubernetes.io/*", "deployment.kubernetes.io/*", "*helm.sh/*", "argocd.argoproj.io/*", "*.fluxcd.io/*", "*.cattle.io/*",
	"prometheus.io/*", "checksum/*", "ingressclass.kubernetes.io/is-default-class",
	"*/description", "*/owner", "*/team", "*/contact", "*/change-cause",
}

// IsHarmless reports whether an annotation changes no request. By the convention of Kubernetes,
// one without a prefix is private to the user. The labels of Traefik 1 have dots instead.
func IsHarmless(key string) bool {
	return !strings.ContainsAny(key, "./") || slices.ContainsFunc(harmlessAnnotations, func(pattern string) bool {
		ok, _ := path.Match(pattern, key)
		return ok
	})
}
