package unread

// This file applies what the user says is harmless.

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/internal/ingress/indialects"
	"github.com/readdress/readdress/internal/ingress/survey"
)

// Harmless lists kinds, as Kind or Kind.group, and annotations whose changes affect no request.
// An item may end in "*". Each has to pass [CheckHarmless].
type Harmless []string

var (
	kindPattern       = regexp.MustCompile(`^[A-Z][[:alnum:]]*(\.[-.a-z0-9]*)?\*?$`)
	annotationPattern = regexp.MustCompile(`^([-.[:alnum:]]+/[-\w.]+|[-.a-z0-9]+\.[-\w.]+|[-.a-z0-9]+/?[-\w.]*\*)$`)
)

// CheckHarmless returns an error if an item is malformed, or covers what nobody may call harmless.
func CheckHarmless(item string) error {
	covered := ""
	switch {
	case kindPattern.MatchString(item):
		covered = reservedKindIn(item)
	case annotationPattern.MatchString(item):
		covered = reservedAnnotationIn(item)
	default:
		return errors.New("write a kind such as HelmRelease or Certificate.cert-manager.io, " +
			"or an annotation such as example.com/build; a * may only stand at the end of one")
	}
	if covered != "" {
		return fmt.Errorf("it covers %s, which readdress reads or which can keep clients out: name something else, or less", covered)
	}
	return nil
}

func reservedKindIn(item string) string {
	name, group, hasGroup := strings.Cut(item, ".")
	if hasGroup && !strings.HasSuffix(group, "*") && !isReservedKind(group, name) {
		return "" // a namesake
	}
	for _, kind := range slices.Concat(survey.Kinds(), reservedKinds) {
		if covers(name, kind) {
			return "the kind " + kind
		}
	}
	return ""
}

func reservedAnnotationIn(item string) string {
	for _, prefix := range controllers.Reserved {
		if strings.HasPrefix(item, prefix) || covers(item, prefix) {
			return "an annotation that begins with " + prefix
		}
	}
	return ""
}

func covers(item, name string) bool {
	prefix, isOpen := strings.CutSuffix(item, "*")
	return item == name || isOpen && strings.HasPrefix(name, prefix)
}

func (h Harmless) hasKind(group, kind string) bool {
	return slices.ContainsFunc(h, func(item string) bool { return covers(item, kind) || covers(item, kind+"."+group) })
}

func (h Harmless) hasAnnotation(key string) bool {
	return slices.ContainsFunc(h, func(item string) bool { return covers(item, key) && !kindPattern.MatchString(item) })
}

// Assumptions returns what a proof assumes because of h.
func (h Harmless) Assumptions() (list []string) {
	for _, item := range slices.Compact(slices.Sorted(slices.Values(h))) {
		what := "the annotation "
		if kindPattern.MatchString(item) {
			what = "an object of the kind "
		}
		list = append(list, what+item+" affects no request, as -harmless says")
	}
	return list
}

// classify records whether o belongs to a controller by its names, and whether its kind can be exempt.
func (x *Index) classify(o *object) {
	o.ofInstallation = hasControllersName(o)
	o.exemptible = o.isForeign() && !x.guards[o.source()]
}

// isExempt reports whether the user has exempted the kind of o, and could do so.
func (x *Index) isExempt(o *object) bool {
	return o.exemptible && !o.ofInstallation && x.harmless.hasKind(o.Ref.Group, o.Ref.Kind)
}

// isExemptOfProxy reports whether o is exempt but belongs to a proxy, so that it still counts if a route names it.
func (x *Index) isExemptOfProxy(o *object) bool {
	return x.isExempt(o) && matches(proxyGroups, o.Ref.Group)
}

// isHarmless reports whether an annotation of o changes no request.
func (x *Index) isHarmless(o *object, key string) bool {
	isBuiltIn := controllers.IsHarmless(key) && !slices.Contains(deployingAnnotations, key)
	isExempt := !o.ofInstallation && x.harmless.hasAnnotation(key)
	return isBuiltIn || isExempt && !o.hasGuard(key)
}

// hasGuard reports whether an annotation of o keeps clients out. [CheckHarmless] accepts the prefixes
// of some controllers without a dialect, but that exempts only their other annotations.
func (o *object) hasGuard(key string) bool {
	return o.Object != nil && indialects.IsGuard(key, o.Annotations[key])
}

// deployingAnnotations belong to harmless tools, but decide whether or how an object reaches the cluster.
var deployingAnnotations = []string{
	"helm.sh/hook", "argocd.argoproj.io/hook",
	"kustomize.toolkit.fluxcd.io/ssa", "kustomize.toolkit.fluxcd.io/reconcile", "kustomize.toolkit.fluxcd.io/substitute",
}

// exemptionOf returns the narrowest item of [Harmless] that exempts an annotation or a field of o. It
// returns "" if there is none, or if the user has given it and o counts all the same.
func (x *Index) exemptionOf(o *object, name string) string {
	_, isAnnotation := o.Annotations[name]
	switch {
	case o.ofInstallation, o.hasGuard(name):
		return ""
	case isAnnotation:
		return firstValid(name)
	case o.exemptible && !x.isExempt(o):
		return firstValid(o.Ref.Kind, o.Ref.Kind+"."+o.Ref.Group)
	}
	return ""
}

func firstValid(items ...string) string {
	for _, item := range items {
		if CheckHarmless(item) == nil {
			return item
		}
	}
	return ""
}
