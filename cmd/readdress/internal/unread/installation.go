package unread

// This file finds the objects that install a controller. Where it has to guess, it takes too many.

import (
	"cmp"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/ingress/controllers"
)

// isControllers reports whether o seems to be the Deployment with the flags of a controller, its
// Service or one of its further ConfigMaps.
func isControllers(o *object) bool {
	return o.ofInstallation && slices.Contains([]string{"ConfigMap", "Service", "Deployment", "DaemonSet"}, o.Ref.Kind)
}

// isCalled reports whether a text is a name that the installations of a controller use.
func isCalled(text string) bool {
	return slices.ContainsFunc(controllers.All, func(c controllers.Controller) bool { return slices.Contains(c.Names, text) })
}

// isReleaseName reports whether a name is that of a controller's release, or of its workload.
func isReleaseName(name string) bool {
	name = strings.TrimSuffix(name, "-internal")
	isLikeConfigMap := func(c controllers.Controller) bool { return matches(c.ConfigMaps, name) }
	return isCalled(name) || slices.ContainsFunc(controllers.All, isLikeConfigMap)
}

// namesController reports whether the labels of an object or a pod, or those of a selector, have the name of a controller.
func namesController(labels map[string]string) bool {
	return labels[controllers.NameLabel] == controllers.Chart || isCalled(labels[controllers.NameLabel]) || isCalled(labels["app"])
}

// hasControllersName reports whether the name, the namespace or the label of o is that of a controller.
func hasControllersName(o *object) bool {
	name := strings.TrimSuffix(o.Ref.Name, "-internal")
	switch {
	case o.Ref.Name == "kube-root-ca.crt", o.isRead() && !o.isPassive(): // routes and Gateways are no part of it
		return false
	case namesController(o.Labels), isCalled(name), isCalled(o.Ref.Namespace):
		return true
	case o.Ref.Kind == "ConfigMap":
		return matches([]string{"*tcp-services", "*udp-services", "*ingress*-tcp", "*ingress*-udp"}, name)
	}
	return isReleaseName(name)
}

// otherProxy matches the names of the controllers, meshes and load balancers that have no dialect.
var otherProxy = regexp.MustCompile(`\b(ingress-?(controller|gateway)|load-balancer-controller|envoy-gateway|gateway-helm|nginx-gateway|` +
	`istiod?|cilium|ambassador|emissary|apisix|kgateway|gloo|metallb|cloudflared)\b`)

// installsOtherProxy reports whether the name or the namespace of o is that of such a program.
func installsOtherProxy(o *object) bool {
	isRoute := o.isRead() && !o.isPassive()
	return !isRoute && o.Ref.Name != "kube-root-ca.crt" && otherProxy.MatchString(o.Ref.Namespace+" "+o.Ref.Name)
}

// proxyImage matches the images of controllers that are not simply named after them, and of the
// implementations of the Gateway API.
var proxyImage = regexp.MustCompile(`ingress-nginx/|nginx-gateway-fabric|` +
	`(ingress-controller|nginx-plus-ingress|load-balancer-controller|library-traefik|kong-gateway|envoyproxy/gateway|istio/(pilot|proxyv2)|cloudflared)$`)

func isControllersImage(image string) bool {
	image, _, _ = strings.Cut(image, "@")
	folder, name := path.Split(image)
	name, _, _ = strings.Cut(name, ":")
	return isCalled(name) || name == controllers.Chart || proxyImage.MatchString(folder+name)
}

// controllersFlag matches the flags and variables by which a controller is known whatever its image is called.
var controllersFlag = regexp.MustCompile(`(?i)(^|\s)(--?|TRAEFIK_)(entrypoints[._]|providers[._]kubernetes|controller-class|` +
	`publish-service|default-ssl-certificate|default-backend-service|default-server-tls-secret|nginx-configmaps)|` +
	`^/nginx-ingress-controller$`)

// A part has the fields by which objects of several kinds run pods, or refer to those that do.
type part struct {
	Spec struct {
		podSpec
		Template struct {
			Metadata struct{ Labels map[string]string }
			Spec     podSpec
		}
		Selector, PodSelector     map[string]any
		ScaleTargetRef, TargetRef struct{ Name string }
	}
	Subjects []struct{ Namespace, Name string }
}

type podSpec struct {
	ServiceAccountName         string
	Containers, InitContainers []struct {
		Image         string
		Command, Args []string
		Env           []struct{ Name string }
	}
}

func (p *podSpec) runsController() bool {
	for _, c := range slices.Concat(p.Containers, p.InitContainers) {
		texts := slices.Concat(c.Command, c.Args)
		for _, variable := range c.Env {
			texts = append(texts, variable.Name)
		}
		if isControllersImage(c.Image) || slices.ContainsFunc(texts, controllersFlag.MatchString) {
			return true
		}
	}
	return false
}

// selectorOf returns the labels by which o selects pods, and whether it selects any. Expressions
// are left out, so the selector may match too many.
func (p *part) selectorOf(o *object) (labels map[string]string, selects bool) {
	selector := p.Spec.Selector
	switch o.Ref.Kind {
	case "Service":
		selects = len(selector) > 0
	case "PodDisruptionBudget":
		selects = selector != nil
		selector, _ = selector["matchLabels"].(map[string]any)
	case "NetworkPolicy":
		selects = true
		selector, _ = p.Spec.PodSelector["matchLabels"].(map[string]any)
	default:
		return nil, false
	}
	labels = make(map[string]string)
	for key, value := range selector {
		labels[key], _ = value.(string)
	}
	return labels, selects
}

// A podLabel is a label in a namespace. With an empty key it stands for every pod there.
type podLabel struct{ namespace, key, value string }

// An installation is what is known about the pods of the controllers.
type installation struct {
	labels              map[podLabel]bool
	selectors           map[podLabel][]map[string]string // of their Services, by the last of their labels
	workloads, accounts map[[2]string]bool               // by namespace and name
}

// markInstallation marks the workloads that run a controller, and the objects that select, scale or authorize those.
func markInstallation(objects []*object) {
	in := installation{selectors: make(map[podLabel][]map[string]string)}
	markCharts(objects)
	for _, o := range objects {
		o.ofInstallation = o.ofInstallation || installsOtherProxy(o)
		if o.ofInstallation && o.is("Service") {
			in.addService(o)
		}
	}
	for _, o := range objects {
		if slices.Contains(workloadKinds, o.Ref.Kind) || o.isForeign() {
			in.addWorkload(o)
		}
	}
	for _, o := range objects {
		if !o.ofInstallation && (!o.isRead() || o.is("Service")) {
			o.ofInstallation = in.isServedBy(o)
		}
	}
}

func partOf(o *object) *part {
	p := new(part)
	_ = o.Decode(p) // a field of another type stays empty
	return p
}

func (in *installation) addService(o *object) {
	if selector, selects := partOf(o).selectorOf(o); selects {
		key := slices.Max(slices.Collect(maps.Keys(selector)))
		label := podLabel{o.Ref.Namespace, key, selector[key]}
		in.selectors[label] = append(in.selectors[label], selector)
	}
}

func (in *installation) addWorkload(o *object) {
	p, namespace := partOf(o), o.Ref.Namespace
	pod, labels := &p.Spec.Template.Spec, p.Spec.Template.Metadata.Labels
	if o.Ref.Kind == "Pod" {
		pod, labels = &p.Spec.podSpec, o.Labels
	}
	o.ofInstallation = o.ofInstallation || pod.runsController() || namesController(labels) || in.hasServiceFor(namespace, labels)
	if !o.ofInstallation || o.isForeign() && labels == nil { // only some of those run pods
		return
	}
	put(&in.workloads, [2]string{namespace, o.Ref.Name})
	put(&in.accounts, [2]string{namespace, pod.ServiceAccountName})
	put(&in.labels, podLabel{namespace: namespace})
	for key, value := range labels {
		put(&in.labels, podLabel{namespace, key, value})
	}
}

// hasServiceFor reports whether a Service of a controller selects a pod.
func (in *installation) hasServiceFor(namespace string, labels map[string]string) bool {
	selects := func(selector map[string]string) bool {
		return all(selector, func(key, value string) bool { return labels[key] == value })
	}
	for key, value := range labels {
		if slices.ContainsFunc(in.selectors[podLabel{namespace, key, value}], selects) {
			return true
		}
	}
	return false
}

// isServedBy reports whether o selects, scales, limits or authorizes the pods of a controller.
func (in *installation) isServedBy(o *object) bool {
	p, namespace := partOf(o), o.Ref.Namespace
	target := cmp.Or(p.Spec.ScaleTargetRef.Name, p.Spec.TargetRef.Name)
	if in.workloads[[2]string{namespace, target}] || isReleaseName(target) {
		return true
	}
	for _, s := range p.Subjects {
		if in.accounts[[2]string{cmp.Or(s.Namespace, namespace), s.Name}] {
			return true
		}
	}
	if o.Ref.Kind == "ResourceQuota" || o.Ref.Kind == "LimitRange" {
		return in.labels[podLabel{namespace: namespace}]
	}
	selector, selects := p.selectorOf(o)
	isOfController := func(key, value string) bool { return in.labels[podLabel{namespace, key, value}] }
	return namesController(selector) || selects && isOfController("", "") && all(selector, isOfController)
}

func all(labels map[string]string, holds func(key, value string) bool) bool {
	for key, value := range labels {
		if !holds(key, value) {
			return false
		}
	}
	return true
}

// chartField matches the fields in which Flux, Argo CD and k3s say what they install, and where.
var chartField = regexp.MustCompile(`^spec\.(url|(.*\.)?(chart|chartRef\.name|path|releaseName|targetNamespace|destination\.namespace))$`)

// markCharts marks the objects that make a tool install a controller. A release may only name the
// object that has the address of its chart.
func markCharts(objects []*object) {
	var sources map[string]bool
	for _, o := range objects {
		if o.isForeign() && installsChart(o) {
			o.ofInstallation = true
			put(&sources, o.Ref.Name)
		}
	}
	refersToSource := func(v value) bool { return v.path == "spec.chartRef.name" && sources[v.text] }
	for _, o := range objects {
		if o.isForeign() && sources != nil && slices.ContainsFunc(o.values(), refersToSource) {
			o.ofInstallation = true
		}
	}
}

func installsChart(o *object) bool {
	return isCalled(strings.TrimPrefix(o.Ref.Name, "rke2-")) || slices.ContainsFunc(o.values(), func(v value) bool {
		if !chartField.MatchString(v.path) {
			return false
		}
		name := path.Base(v.text)
		return isReleaseName(name) || name == controllers.Chart || otherProxy.MatchString(name)
	})
}
