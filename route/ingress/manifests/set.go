package manifests

// The Set and the objects that it admits.

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/readdress/readdress/internal/decode/document"
	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/internal/ingress/survey"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/contour"
	"github.com/readdress/readdress/route/ingress/endpoints"
	"github.com/readdress/readdress/route/ingress/gateway"
)

// A Set holds the objects of any number of files, as a cluster would after they
// were applied. The zero Set is empty and ready to use.
//
// An object that has only a generateName gets that prefix and a serial number as
// its name. Of two objects with one kind, namespace and name, the first is used.
//
// Once reading is done, a Set is safe for concurrent use. The objects that its
// methods return share memory with it and must not be modified.
type Set struct {
	// Problems are those found while reading, file by file.
	Problems []Problem
	// Survey, if set before reading, is for checking a source repository. A file of a
	// directory that cannot be read is then a problem rather than an error, unless no
	// file can be read. Helm templates, kustomize patches and encrypted objects are
	// skipped, with a problem that says how to render them.
	//
	// Never serve such a Set, because what was skipped may hold a guard.
	Survey bool

	surveyState
	objects      []*Object                     // that are usable
	byRef        map[ingress.ObjectRef]*Object // by identity, including rejected ones
	namespaced   map[ingress.ObjectRef]*Object // the cluster-wide objects that have a namespace, by identity without it
	paths        map[string]bool               // real paths of the files that ReadPath has added
	defaultTLS   ingress.ObjectRef             // the first TLSOption named default
	traefikIDs   map[string]ingress.ObjectRef  // the first Middleware of each ID
	configMaps   []*Object                     // including rejected ones and duplicates, whose guards still count
	salvaged     map[ingress.Source]*Object    // which Locate may not find by identity
	dropped      []ingress.Entry
	losingGuards []Problem           // those of Problems that may have lost a guard
	followed     []ingress.ObjectRef // those that a kustomization must not contradict, including duplicates
	unreadRoutes []*Object           // the IngressRoutes, including rejected ones and duplicates
	generated    int                 // number of names generated
}

const notAnObject = "this is not a Kubernetes object: write apiVersion, kind and metadata"

func (s *Set) add(o *Object) {
	defer s.noteLostGuards(o, len(s.Problems))
	if o.Ref.Kind == "" {
		s.reportError(ingress.Error, CodeObject, o.Source(), cmp.Or(o.err, o.errorf(nil, notAnObject)))
		s.salvage(o)
		return
	}
	if prefix := o.root().Get("metadata", "generateName").Text(); prefix != "" && o.Ref.Name == "" {
		s.generated++
		o.Ref.Name = fmt.Sprintf("%s%05d", prefix, s.generated)
	}
	if strings.EqualFold(o.Ref.Kind, "ConfigMap") && o.Ref.Group == "" {
		s.configMaps = append(s.configMaps, o)
	}
	if o.Ref.Kind == "IngressRoute" {
		s.unreadRoutes = append(s.unreadRoutes, o)
	}
	if isFollowed(o.Ref) {
		s.followed = append(s.followed, o.Ref)
	}
	if s.byRef == nil {
		s.byRef = make(map[ingress.ObjectRef]*Object)
	}
	if first := s.byRef[identity(o.Ref)]; first == nil {
		s.byRef[identity(o.Ref)] = o
	} else if o.Ref.Name != "" {
		s.reportDuplicate(o, first)
		s.salvage(o)
		return
	}
	if ref := identity(o.Ref); ref.Namespace != "" && survey.IsClusterWide(ref.Kind) {
		ref.Namespace = ""
		put(&s.namespaced, ref, cmp.Or(s.namespaced[ref], o))
	}
	if !isKnown(o.Ref) {
		s.reportUnread(o)
		s.salvage(o)
	} else if isDefaultTLSOption(o.Ref) {
		s.defaultTLS = cmp.Or(s.defaultTLS, o.Ref)
	} else if o.Ref.Kind == "Middleware" {
		id := controllers.TraefikID(o.Ref.Namespace, o.Ref.Name)
		put(&s.traefikIDs, id, cmp.Or(s.traefikIDs[id], o.Ref))
	}
	before := len(s.Problems)
	o.rejected = !s.checkStrings(o) || !s.decode(o)
	if o.rejected {
		if o.Ref.Kind == "Service" {
			o.keepPorts()
			o.keepServiceGuards()
		}
		for i := before; i < len(s.Problems) && s.Survey && !isKnown(o.Ref); i++ {
			s.Problems[i].Severity = ingress.Note // it would not have been read anyway
		}
		s.salvage(o)
		return
	}
	s.objects = append(s.objects, o)
	before = len(s.Problems)
	if isKnown(o.Ref) {
		(validator{s, o}).validate()
		if len(s.Problems) > before && o.misplacesGuard() {
			s.salvage(o)
		} else if !s.Survey && o.mayHavePlaceholders() {
			s.salvageRules(o, false)
		}
	}
	(validator{s, o}).checkSyntax(s.Problems[before:]) // last, so that its warnings close no path
}

// reportDuplicate reports o, which is not used. That is an error only if routes may
// depend on the choice, since a repository often describes several clusters.
func (s *Set) reportDuplicate(o, first *Object) {
	severity := ingress.Error
	switch kind := o.Ref.Kind; {
	case kind == "Secret" && !s.Survey: // a server reads its users
	case !isKnown(o.Ref):
		s.reportUnread(o)
		return
	case kind == "Namespace" && maps.Equal(o.Labels, first.Labels), kind == "ConfigMap" && s.Survey && o.configures(nil) == "", s.Survey && o.repeats(first):
		severity = ingress.Note
	}
	fix := "remove or rename one"
	if s.Survey && path.Dir(o.Position().File) != path.Dir(first.Position().File) {
		fix += ", or check the folders separately if they are for different clusters"
	}
	s.report(severity, CodeDuplicate, o, nil, "it is already defined at %v: %s", first.Position(), fix)
}

// keepPorts decodes the spec of a rejected Service, which spares each route to it a second error.
func (o *Object) keepPorts() {
	var whole struct{ Spec json.RawMessage }
	if v := new(endpoints.Service); o.Decode(&whole) == nil && v.UnmarshalJSON(fmt.Appendf(nil, `{"spec": %s}`, whole.Spec)) == nil {
		o.value = v
	}
}

// repeats reports whether o is no route, and means the same to routes as first does.
func (o *Object) repeats(first *Object) bool {
	if v, ok := first.value.(*endpoints.Service); ok {
		var own endpoints.Service
		return o.Decode(&own) == nil && slices.Equal(own.Info.Ports, v.Info.Ports) && maps.Equal(o.Annotations, first.Annotations)
	}
	return !slices.Contains(routeKinds, o.Ref.Kind) && o.JSON != nil && bytes.Equal(o.JSON, first.JSON)
}

// checkStrings reports whether all annotations and labels are strings.
func (s *Set) checkStrings(o *Object) bool {
	before := len(s.Problems)
	for _, field := range []string{"annotations", "labels"} {
		for key, value := range o.root().Get("metadata", field).Members() {
			if key.Kind() != document.String || value.Kind() == document.String || value.IsNull() {
				continue
			}
			fix := "put it in single quotes"
			if _, err := o.file.JSON(value); err != nil {
				fix += "; " + err.Detail
			}
			s.report(ingress.Error, CodeValue, o, value, "metadata.%s[%.320s] is not a string: %s", field, key.Text(), fix)
		}
	}
	return len(s.Problems) == before
}

// decode sets the typed value of o, if its kind has one, and reports success.
func (s *Set) decode(o *Object) bool {
	err := o.err
	if newValue := newValues[o.Ref.Kind]; newValue != nil && isKnown(o.Ref) {
		o.value = newValue()
		err = s.decodeValue(o)
	}
	if err != nil {
		o.value = nil
		s.reportError(ingress.Error, CodeObject, o.Source(), err)
	}
	switch v := o.value.(type) { // a generated name is not in the JSON
	case *ingress.Ingress:
		v.Name = cmp.Or(v.Name, o.Ref.Name)
	case *gateway.Gateway:
		v.Name = cmp.Or(v.Name, o.Ref.Name)
	case *gateway.HTTPRoute:
		v.Name = cmp.Or(v.Name, o.Ref.Name)
	case *contour.HTTPProxy:
		v.Name = cmp.Or(v.Name, o.Ref.Name)
	}
	return err == nil
}

// maxRetries keeps decodeValue linear.
const maxRetries = 32

// decodeValue decodes o into o.value. Where a string is expected, an unquoted word
// such as yes or on can only be meant as one, so it is read that way with a warning.
func (s *Set) decodeValue(o *Object) *Error {
	for {
		n, err := o.decode(o.value)
		isWord := n.Kind() == document.Bool && findFold(n.Text(), []string{"true", "false"}) == ""
		if !isWord || len(o.asStrings) == maxRetries {
			return err
		}
		s.report(ingress.Warning, CodeField, o, n, "Kubernetes reads an unquoted %s as a boolean and rejects it here: put it in quotes", n.Text())
		o.asStrings = append(o.asStrings, n)
		o.JSON, _ = o.file.JSON(o.root(), o.asStrings...) // it succeeded before
	}
}

// Objects returns all usable objects in the order they were read.
func (s *Set) Objects() []*Object { return slices.Clone(s.objects) }

// OfKind returns the usable objects of a kind in an API group, in the order they
// were read. The group of core kinds, such as ConfigMap, is "".
//
// For the kinds that this module reads, it also returns the objects without an
// apiVersion and those in a former group, such as Ingresses in "extensions".
func (s *Set) OfKind(group, kind string) []*Object {
	want := identity(ingress.ObjectRef{Group: group, Kind: kind})
	var objects []*Object
	for _, o := range s.objects {
		if o.Ref.Kind == kind && identity(o.Ref).Group == want.Group {
			objects = append(objects, o)
		}
	}
	return objects
}

// Find returns the usable object that ref names, or nil. It treats groups as
// [Set.OfKind] does. A ref without a namespace also finds a cluster-wide object,
// such as a GatewayClass, into which kustomize has written one.
func (s *Set) Find(ref ingress.ObjectRef) *Object {
	if o := s.lookUp(ref); o != nil && !o.rejected {
		return o
	}
	return nil
}

// lookUp is Find, but also returns a rejected object. The API server drops the namespace of a cluster-wide one.
func (s *Set) lookUp(ref ingress.ObjectRef) *Object {
	ref = identity(ref)
	return cmp.Or(s.byRef[ref], s.namespaced[ref])
}

// Ingresses returns the Ingresses in the order they were read. Like the API
// server, it gives those without a class the default IngressClass, if there is one.
func (s *Set) Ingresses() []*ingress.Ingress {
	ingresses, class := s.values[ingress.Ingress](), s.defaultClass()
	for i, in := range ingresses {
		if _, annotated := in.Annotations["kubernetes.io/ingress.class"]; !annotated && in.ClassName == "" {
			ingresses[i] = new(*in)
			ingresses[i].ClassName = class
		}
	}
	return ingresses
}

func (s *Set) defaultClass() string {
	var classes []ingress.IngressClass
	for _, o := range s.objects {
		if class, ok := o.value.(*ingressClass); ok {
			created, _ := time.Parse(time.RFC3339, class.Metadata.CreationTimestamp) // files seldom have one
			classes = append(classes, ingress.IngressClass{Name: o.Ref.Name, Created: created, Annotations: o.Annotations})
		}
	}
	return ingress.DefaultClass(classes)
}

// Gateways returns the Gateways of the Gateway API in the order they were read.
func (s *Set) Gateways() []*gateway.Gateway { return s.values[gateway.Gateway]() }

// HTTPRoutes returns the HTTPRoutes in the order they were read.
func (s *Set) HTTPRoutes() []*gateway.HTTPRoute { return s.values[gateway.HTTPRoute]() }

// BackendTLSPolicies returns the BackendTLSPolicies by namespace and name. It includes
// rejected ones, whose Services would otherwise be reached without TLS.
func (s *Set) BackendTLSPolicies() (list []*gateway.BackendTLSPolicy) {
	for ref, o := range s.byRef {
		if ref.Kind != "BackendTLSPolicy" || !isKnown(ref) {
			continue
		}
		data := o.JSON
		if data == nil { // as with a duplicate key
			data = o.onlyTargets()
		}
		if p := new(gateway.BackendTLSPolicy); p.UnmarshalJSON(data) == nil { // Problems has the error
			p.Namespace, p.Name, list = ref.Namespace, ref.Name, append(list, p)
		}
	}
	slices.SortFunc(list, func(a, b *gateway.BackendTLSPolicy) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	return list
}

// HTTPProxies returns Contour's HTTPProxies in the order they were read.
func (s *Set) HTTPProxies() []*contour.HTTPProxy { return s.values[contour.HTTPProxy]() }

func (s *Set) values[T any]() []*T {
	var list []*T
	for _, o := range s.objects {
		if v, ok := o.value.(*T); ok {
			list = append(list, v)
		}
	}
	return list
}
