package manifests

// Warnings about what the API server would reject or drop. The object is still
// used, since its meaning is mostly clear.

import (
	"cmp"
	"maps"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/decode/document"
	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/internal/faults/names"
	"github.com/readdress/readdress/internal/ingress/survey"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// reportUnread reports an object of a kind that is not read. That is only a note,
// unless requests may depend on it.
func (s *Set) reportUnread(o *Object) {
	name := strings.TrimSuffix(o.Ref.Kind+"."+o.Ref.Group, ".")
	switch meant := meantKind(o.Ref); {
	case meant != "":
		s.report(ingress.Warning, CodeKind, o, o.root().Get("kind"), "there is no kind %q, so the object is not read: write %s%s", o.Ref.Kind, meant, document.Hint(o.Ref.Kind))
	case o.root().Get("items").Kind() == document.List && !strings.HasSuffix(o.Ref.Kind, "List"):
		s.report(ingress.Warning, CodeKind, o, o.root().Get("kind"), "the items of kind %.64q are not read: write List, or a kind such as IngressList", o.Ref.Kind)
	case !kindName.MatchString(o.Ref.Kind):
		s.report(ingress.Warning, CodeKind, o, o.root().Get("kind"), "there is no kind %.64q, so the object is not read: write it in ASCII letters and digits%s", o.Ref.Kind, document.Hint(o.Ref.Kind))
	case slices.Contains(routeKinds, o.Ref.Kind):
		s.report(ingress.Warning, CodeKind, o, o.root().Get("apiVersion"), "objects of kind %.128s are not read: check that the group should not be %s", name, survey.GroupOf(o.Ref.Kind))
	case slices.Contains(trafficKinds, o.Ref.Kind):
		s.report(ingress.Warning, CodeKind, o, nil, "objects of kind %.128s route traffic but are not read: check their requests by hand, or write them as an Ingress or HTTPRoute", name).Nature = ingress.Unsupported
	case o.mayGuard():
		s.report(ingress.Warning, CodeGuard, o, nil, "this %.128s may restrict access but is not read: enforce it in the proxy, and list %.64s or %.128s as handled", name, o.Ref.Kind, o.Ref.Kind+"/"+o.Ref.Name).Nature = ingress.Unsupported
	default:
		s.report(ingress.Note, CodeKind, o, nil, "objects of kind %.128s are not read", name)
	}
}

// mayGuard reports whether o can restrict access to routes that do not refer to it.
func (o *Object) mayGuard() bool {
	switch o.Ref.Kind {
	case "KongClusterPlugin", "KongPlugin":
		return o.Labels["global"] == "true" && o.root().Get("disabled").Text() != "true"
	case "AuthorizationPolicy": // without a target, Istio's covers its namespace
		return true
	}
	spec := o.root().Get("spec")
	if o.Ref.Group == "gateway.envoyproxy.io" && names.Edits(o.Ref.Kind, "SecurityPolicy") <= 2 { // even if its target is misspelled
		return true
	}
	if slices.Contains(extensionKinds, o.Ref.Kind) {
		return authenticates(spec)
	}
	attached := slices.ContainsFunc(targetFields, func(name string) bool { return spec.Get(name) != nil })
	return attached && strings.HasSuffix(o.Ref.Kind, "Policy") && !slices.Contains(upstreamPolicies, o.Ref.Kind) && !onlyTunes(spec)
}

// onlyTunes reports whether a policy has settings, and all are known to keep nobody out.
func onlyTunes(spec *document.Node) (tunes bool) {
	for key, value := range spec.Members() {
		switch name := key.Text(); {
		case slices.Contains(targetFields, name):
		case isTuning(name, value):
			tunes = true
		default:
			return false
		}
	}
	return tunes
}

func isTuning(name string, value *document.Node) bool {
	return slices.Contains(tuningFields, name) && value.Get("clientValidation") == nil
}

var kindNames = survey.Kinds()

// meantKind returns the kind in the group of ref that its kind is a typo of, or "".
func meantKind(ref ingress.ObjectRef) string {
	meant := cmp.Or(findFold(ref.Kind, kindNames), names.Nearest(ref.Kind, kindNames))
	isTypo := meant != "" && names.Edits(strings.ToLower(ref.Kind), strings.ToLower(meant)) <= 2
	if isTypo && !slices.Contains(trafficKinds, ref.Kind) && isKnown(ingress.ObjectRef{Group: ref.Group, Kind: meant}) {
		return meant
	}
	return ""
}

// findFold returns the candidate that equals name in any letter case, or "".
func findFold(name string, candidates []string) string {
	for _, c := range candidates {
		if strings.EqualFold(c, name) {
			return c
		}
	}
	return ""
}

// A validator checks one object of a known kind.
type validator struct {
	set *Set
	*Object
}

func (v validator) warn(n *document.Node, format string, args ...any) *Problem {
	return v.set.report(ingress.Warning, CodeField, v.Object, n, format+"%s", append(args, document.Hint(n.Text()))...)
}

func (v validator) validate() {
	if v.Ref.Kind == "ConfigMap" {
		v.checkFields(v.root(), "the object", configMapSchema)
		if v.configures(nil) == "" && v.root().Get("data").Get("ca.crt") == nil { // a BackendTLSPolicy reads a CA under any name
			v.set.report(ingress.Note, CodeKind, v.Object, nil, "a ConfigMap of this name is read only if it is selected as a controller's")
		}
		return
	}
	v.checkFields(v.root(), "the object", schema{
		"apiVersion": nil, "kind": nil, "metadata": metadataSchema, "spec": specSchemas[v.Ref.Kind], "status": nil,
	})
	v.checkMetadata(v.root().Get("metadata"))
	spec := v.root().Get("spec")
	v.checkSpelling(spec, spellings[v.Ref.Kind])
	switch v.Ref.Kind {
	case "Ingress":
		v.checkIngress(spec)
	case "HTTPRoute":
		for host := range spec.Get("hostnames").Items() {
			v.checkHost(host)
		}
		for rule := range spec.Get("rules").Items() {
			v.checkRouteRule(rule)
		}
	}
}

func (v validator) checkRouteRule(rule *document.Node) {
	for filter := range rule.Get("filters").Items() {
		if filter.Get("type").Text() == "ExtensionRef" && filter.Get("extensionRef").IsNull() {
			v.warn(filter, "Kubernetes rejects this filter without extensionRef: add its group, kind and name")
		}
	}
}

func (v validator) checkFields(n *document.Node, parent string, known schema) {
	if known == nil {
		return
	}
	for item := range n.Items() {
		v.checkFields(item, parent, known)
	}
	for key, value := range n.Members() {
		switch inner, isKnown := known[key.Text()]; {
		case isKnown:
			v.checkFields(value, key.Text(), inner)
		case key.LacksColon(), lacksSpace(key, value):
			v.warn(key, withoutValue, key.Text()).Err = cause.ErrUnknownKey
		default:
			v.warn(key, "%s has no field %.64q, so Kubernetes rejects or drops it: %s", parent, key.Text(), known.advise(key.Text())).Err = cause.ErrUnknownKey
		}
	}
}

// advise says what to do about a field that s does not have.
func (s schema) advise(field string) string {
	fields := slices.Sorted(maps.Keys(s))
	if meant := names.Mistyped(field, fields); meant != "" {
		return "write " + meant
	}
	return "correct its indentation, or write one of " + strings.Join(fields, ", ") + "; " + dialect.RemoveUnlessGuard
}

func (v validator) checkSpelling(n *document.Node, known []string) {
	if len(known) == 0 {
		return
	}
	for item := range n.Items() {
		v.checkSpelling(item, known)
	}
	for key, value := range n.Members() {
		if meant := findFold(key.Text(), known); meant != "" && meant != key.Text() {
			v.warn(key, "field names are case-sensitive, so Kubernetes rejects or drops %q: write %s", key.Text(), meant)
		}
		if !slices.Contains(userKeyed, key.Text()) {
			v.checkSpelling(value, known)
		}
	}
}

var kindName = regexp.MustCompile(`^[-[:alnum:]]+$`)

const (
	lowerAlnum = "abcdefghijklmnopqrstuvwxyz0123456789"
	alnum      = lowerAlnum + "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
)

// consistsOf reports whether s has only the given characters, and at least one.
func consistsOf(s, characters string) bool { return s != "" && strings.TrimLeft(s, characters) == "" }

func isSubdomain(name string) bool {
	for label := range strings.SplitSeq(name, ".") {
		if !consistsOf(label, lowerAlnum+"-") || strings.Trim(label, "-") != label {
			return false
		}
	}
	return true
}

func isAnnotationKey(key string) bool {
	if prefix, name, ok := strings.Cut(key, "/"); ok && consistsOf(prefix, alnum+"-.") {
		key = name
	}
	return consistsOf(key, alnum+"-_.") && strings.Trim(key, "-_.") == key
}

// isControllerAnnotation reports whether a key looks like a controller's annotation.
// Operators use the same prefixes to label what they own.
func isControllerAnnotation(key string) bool {
	prefix, name, _ := strings.Cut(key, "/")
	if strings.Contains(key, "operator") || strings.HasPrefix(name, "owning-") {
		return false
	}
	return key == "kubernetes.io/ingress.class" || slices.ContainsFunc(annotationDomains, func(domain string) bool {
		return prefix == domain || strings.HasSuffix(prefix, "."+domain)
	})
}

func (v validator) checkMetadata(metadata *document.Node) {
	if v.Ref.Name == "" {
		v.warn(metadata, "Kubernetes rejects an object without a name: write metadata.name")
	} else if !isSubdomain(v.Ref.Name) {
		v.warn(metadata.Get("name"), `Kubernetes rejects this name: write lower-case letters and digits, joined by "-" or "."`)
	}
	for key := range metadata.Get("labels").Members() {
		if isControllerAnnotation(key.Text()) {
			v.warn(key, "%.128q has no effect as a label: move it to metadata.annotations", key.Text())
		}
	}
	for key, value := range metadata.Get("annotations").Members() {
		switch {
		case isAnnotationKey(key.Text()): // if it lacks a value, checkSyntax says so
		case key.LacksColon(), lacksSpace(key, value):
			v.warn(key, withoutValue, key.Text()).Err = cause.ErrUnknownKey
		default:
			v.warn(key, `Kubernetes rejects the annotation name %.128q: write [prefix/]name with letters and digits, joined by "-", "_" or "."`, key.Text())
		}
	}
}

func (v validator) checkIngress(spec *document.Node) {
	for rule := range spec.Get("rules").Items() {
		v.checkHost(rule.Get("host"))
	}
	for tls := range spec.Get("tls").Items() {
		for host := range tls.Get("hosts").Items() {
			v.checkHost(host)
		}
	}
	if v.apiVersion != "" && !slices.Contains(ingressVersions, v.apiVersion) {
		v.warn(v.root().Get("apiVersion"), "Kubernetes has no Ingress in %.64q: write %s", v.apiVersion, ingressVersions[0])
	} else if strings.HasSuffix(v.apiVersion, "/v1beta1") && v.set.Survey {
		v.set.report(ingress.Note, CodeField, v.Object, v.root().Get("apiVersion"), "Kubernetes 1.22 and later reject this version: write %s", ingressVersions[0])
	}
	if v.apiVersion != "networking.k8s.io/v1" {
		return
	}
	v.checkRemoved(spec, "backend", "defaultBackend")
	v.checkBackend(spec.Get("defaultBackend"))
	for rule := range spec.Get("rules").Items() {
		for path := range rule.Get("http", "paths").Items() {
			v.checkBackend(path.Get("backend"))
			if path.Get("pathType").IsNull() {
				// Only a note, since package ingress gives such a path a meaning.
				v.set.report(ingress.Note, CodeField, v.Object, path, "Kubernetes rejects a path without a pathType: write Prefix, Exact or ImplementationSpecific")
			}
		}
	}
}

func (v validator) checkBackend(backend *document.Node) {
	v.checkRemoved(backend, "serviceName", "service.name")
	v.checkRemoved(backend, "servicePort", "service.port.number or service.port.name")
}

func (v validator) checkRemoved(n *document.Node, name, instead string) {
	if key, _ := n.Member(name); key != nil {
		v.warn(key, "%s is a field of v1beta1, which Kubernetes rejects in v1: write %s", name, instead)
	}
}

var withPort = regexp.MustCompile(`^[^:]+:\d+$`)

func (v validator) checkHost(n *document.Node) {
	host := n.Text()
	switch _, err := netip.ParseAddr(host); {
	case err == nil:
		v.warn(n, "host %.64q is an IP address, which Kubernetes does not allow: write a DNS name, or no host", host)
	case host == "" || isSubdomain(strings.TrimPrefix(host, "*.")):
	case withPort.MatchString(host):
		v.warn(n, "host %.64q has a port, which Kubernetes rejects: remove the port", host)
	default:
		v.warn(n, `Kubernetes rejects the host %.64q: write a DNS name in lower-case ASCII, which may begin with "*."`, host).Err = cause.ErrHost
	}
}
