package manifests

// This file judges a change to one field by the objects and the field that it touches.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/document"
	"github.com/readdress/readdress/internal/ingress/controllers"
)

// An edit sets one field in the objects of a target.
type edit struct {
	target
	path  []string
	value string
}

// An effect is what an edit can do to requests.
type effect int

const (
	noEffect effect = iota
	unknownEffect
	changesRoutes
	changesGuard
)

// workloadFields are in the spec of workloads, and of no object that routes depend on.
var workloadFields = strings.Fields(`activeDeadlineSeconds affinity backoffLimit completions concurrencyPolicy containers
	ephemeralContainers imagePullSecrets initContainers jobTemplate maxReplicas minReadySeconds minReplicas nodeSelector
	parallelism podSelector progressDeadlineSeconds replicas resources revisionHistoryLimit scaleTargetRef schedule
	securityContext selector serviceAccountName serviceName storageClassName strategy suspend template tolerations
	updateStrategy volumeClaimTemplates volumes`)

// routeFields are in the spec of Ingresses, HTTPRoutes, HTTPProxies and Gateways.
var routeFields = strings.Fields(`backend defaultBackend gatewayClassName hostnames includes ingressClassName listeners
	parentRefs routes rules tcpproxy tls virtualhost`)

// middlewareGuards are the fields of Traefik's Middleware that keep clients out.
var middlewareGuards = strings.Fields("basicAuth digestAuth forwardAuth ipAllowList ipWhiteList")

func (e edit) effect() effect {
	switch {
	case e.changesService():
		return unknownEffect
	case e.kind != "" && len(sketchPatch(strings.Join(e.path, "/"), e.target)) == 0, e.isBelow("metadata", "labels"):
		return noEffect
	case e.setsGuard():
		return changesGuard
	case e.isBelow("metadata", "annotations") && len(e.path) > 2:
		return effectOfAnnotation(e.step(2))
	case e.kind != "":
		return changesRoutes
	}
	return e.effectOnAnyKind()
}

// changesService reports whether e may change where a route to a Service leads.
func (e edit) changesService() bool {
	isLabel := e.isBelow("metadata", "labels") || e.isBelow("spec", "selector") && len(e.path) == 2
	return e.kind == "Service" && !isLabel && !e.isBelow("metadata", "annotations")
}

// setsSelector reports whether e may set the selector of a Service.
func (e edit) setsSelector() bool {
	return (e.kind == "Service" || e.kind == "") && slices.Equal(e.path, []string{"spec", "selector"})
}

func effectOfAnnotation(key string) effect {
	switch {
	case isControllerAnnotation(key):
		return changesRoutes
	case controllers.IsHarmless(key):
		return noEffect
	}
	return unknownEffect
}

// effectOnAnyKind goes by the path, which tells the kinds that can have the field.
func (e edit) effectOnAnyKind() effect {
	inSpec, inData := e.isBelow("spec"), e.isBelow("data")
	switch {
	case e.isBelow("metadata", "annotations"), inSpec && slices.Contains(routeFields, e.step(1)), inData && dialectOfName(e.name) != "":
		return changesRoutes
	case inSpec && slices.Contains(workloadFields, e.step(1)), slices.Contains(e.path, "matchLabels"), e.step(len(e.path)-1) == "image":
		return noEffect
	}
	return unknownEffect
}

func (e edit) setsGuard() bool {
	if e.isBelow("spec") && slices.Contains(workloadFields, e.step(1)) {
		return false // no controller reads the annotations of a pod
	}
	var found findings
	for _, step := range e.path {
		found.addGuard(step, e.value)
	}
	ofMiddleware := e.isBelow("spec") && slices.Contains(middlewareGuards, e.step(1))
	ofController := e.isBelow("data") && dialectOfName(e.name) != "" && isGuardOfConfigMap(e.step(1), e.value)
	return found.guards != nil || ofMiddleware || ofController
}

// renames reports whether e sets the name or the namespace of its objects.
func (e edit) renames() bool {
	return e.isBelow("metadata", "name") || e.isBelow("metadata", "namespace")
}

// isBelow reports whether the path of e begins with the given steps.
func (e edit) isBelow(steps ...string) bool {
	return len(e.path) >= len(steps) && slices.Equal(e.path[:len(steps)], steps)
}

// step returns a step of the path, or "" if there is none.
func (e edit) step(i int) string {
	if i < 0 || i >= len(e.path) {
		return ""
	}
	return e.path[i]
}

// strongest returns the greatest effect of the edits.
func strongest(edits []edit) (result effect) {
	for _, e := range edits {
		result = max(result, e.effect())
	}
	return result
}

// addEdits records the edits that source asks for. Those that change routes count as
// patches. If the effect of one is not known, neither is that of source.
func (k *kustomization) addEdits(at place, source *document.Node, edits []edit) {
	known := true
	for _, e := range edits {
		k.addPatchText(e.asPatch(), []edit{e})
		switch e.effect() {
		case unknownEffect:
			known = false
		case changesGuard:
			k.guards = true
			fallthrough
		case changesRoutes:
			k.addPatch(e.name, sketch{matters: true})
		}
	}
	if slices.ContainsFunc(edits, edit.setsSelector) {
		k.addAlwaysCompared(at, source, "") // the pods need not get the same labels
	}
	if !known {
		k.addUnknown(at, source)
	} else {
		k.addTargeted(at, source, targetsOf(edits)...)
	}
}

// addAnnotations records annotations for all objects.
func (k *kustomization) addAnnotations(pairs *document.Node) {
	for key, value := range pairs.Members() {
		result := edit{path: []string{"metadata", "annotations", key.Text()}, value: value.Text()}.effect()
		if result >= changesRoutes {
			k.skip([]sketch{{matters: true}})
		}
		k.guards = k.guards || result == changesGuard
	}
}

// splitPath splits a path as kustomize does. A separator is part of a step if it follows a
// backslash or stands in brackets. The brackets are removed.
func splitPath(path string, separator byte) (steps []string) {
	var step []byte
	inBrackets := false
	for i := 0; i < len(path); i++ {
		switch c := path[i]; {
		case c == '\\' && i+1 < len(path) && path[i+1] == separator:
			step = append(step, separator)
			i++
		case c == '[' || c == ']':
			inBrackets = c == '['
		case c != separator || inBrackets:
			step = append(step, c)
		case len(step) > 0:
			steps, step = append(steps, string(step)), nil
		}
	}
	return append(steps, string(step))
}
