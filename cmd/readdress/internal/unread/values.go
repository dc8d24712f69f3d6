package unread

// This file takes apart an object that is compared as a whole.

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/ingress/controllers"
)

// A value is a field that has no parts.
type value struct {
	path, text string
	key        string // the path and the type, in a form that no other value has
}

func (v value) isNull() bool { return strings.HasSuffix(v.key, " <nil>") }

// values returns all fields of o but its metadata and status. Unlike leaves, they assume nothing about the kind.
func (o *object) values() (list []value) {
	root, _ := treeOf(o.JSON).(map[string]any)
	if o.is("Secret") {
		prepareSecret(root)
	}
	for _, name := range slices.Sorted(maps.Keys(root)) {
		// The items of a typed list have no version of their own.
		if name != "kind" && name != "metadata" && name != "status" && root[name] != "v1" {
			list = appendValues(list, name, strconv.Quote(name), root[name])
		}
	}
	return list
}

// treeOf decodes valid JSON, and keeps its numbers as they are written.
func treeOf(data []byte) (root any) {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	_ = decoder.Decode(&root)
	return root
}

func appendValues(list []value, path, key string, v any) []value {
	before := len(list)
	switch v := v.(type) {
	case []any:
		for i, item := range v {
			index := "[" + strconv.Itoa(i) + "]"
			list = appendValues(list, path+index, key+index, item)
		}
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			list = appendValues(list, path+"."+name, key+strconv.Quote(name), v[name])
		}
	}
	if len(list) > before {
		return list
	}
	return append(list, value{path, fmt.Sprint(v), fmt.Sprintf("%s %T", key, v)})
}

var indexes = regexp.MustCompile(`\[\d+\]`)

// isUsual reports whether a value of o is the same as none. Of the number of a controller's pods,
// only 0 is not.
func (o *object) isUsual(v value) bool {
	switch {
	case o.isForeign(): // even null means something in the values of a chart
		return false
	case v.path == "spec.replicas":
		return v.text != "0"
	case v.path == "spec.clusterIP":
		return v.text != "None"
	}
	plain := indexes.ReplaceAllString(v.path, "")
	usual, ok := usualValues[o.Ref.Kind+" "+plain]
	isIdle := within(harmlessFields[o.Ref.Kind], plain) && !strings.HasSuffix(plain, "Port") // clients may use a node's port
	return ok && usual == v.text || isIdle || v.isNull()
}

// fieldsOf returns the fields of o that have to be the same on both sides. Unless whole is set, those
// are only the labels that a selector may ask for, an unusual version, and the guards and routes in an
// object that is exempt.
func (c *census) fieldsOf(o *object, whole bool) (fields []Field) {
	for _, key := range slices.Sorted(maps.Keys(o.Labels)) {
		if c.isSelected(o, key) || whole && labelCounts(o, key) {
			fields = append(fields, Field{Of: o.source(), Name: "label " + key, key: "label " + key, value: o.Labels[key]})
		}
	}
	if version := o.unusualVersion(); version != "" {
		fields = append(fields, Field{Of: o.source(), Name: "apiVersion", key: "version", value: version})
	}
	if !whole && !c.isExempt(o) {
		return fields
	}
	add := func(name, key, text string, ofGuard bool) {
		if whole || ofGuard {
			fields = append(fields, Field{Of: o.source(), Name: name, key: key, value: text, ofGuard: ofGuard})
		}
	}
	for _, key := range slices.Sorted(maps.Keys(o.Annotations)) {
		if !c.isHarmless(o, key) {
			add(key, "annotation "+key, normal(o.Annotations[key]), mentionsReserved(key))
		}
	}
	if whole && o.is("IngressClass") && o.Annotations[controllers.DefaultClassAnnotation] == "true" {
		add(controllers.DefaultClassAnnotation, "default class", "true", true)
	}
	if o.is("Namespace") { // its other fields belong to the cluster
		return fields
	}
	values := o.values()
	ofGuards := valuesOfGuards(values)
	for _, v := range values {
		if !o.isUsual(v) || v.path == "spec.clusterIP" && c.hosts()[v.text] {
			add(v.path, v.key, v.text, ofGuards[v.key])
		}
	}
	for _, v := range withDestinations(o.routes(), values) {
		fields = append(fields, Field{Of: o.source(), Name: v.path, Why: whyRoutes, key: v.key, value: v.text, ofGuard: true})
	}
	return fields
}

// activeLabels mean something to Kubernetes or Istio by themselves.
var activeLabels = []string{"kubernetes.io/service-name", "service.kubernetes.io/service-proxy-name", "istio-injection"}

// isActiveLabel reports whether a label is one of those, or belongs to a proxy.
func isActiveLabel(key string) bool {
	domain, _, _ := strings.Cut(key, "/")
	return matches(proxyGroups, domain) || domain == "konghq.com" || slices.Contains(activeLabels, key)
}

// labelCounts reports whether a label may mean something even if no selector in the files asks for it.
func labelCounts(o *object, key string) bool {
	if isActiveLabel(key) {
		return true
	}
	domain, _, _ := strings.Cut(key, "/")
	if domain == "app.kubernetes.io" || domain == "kubernetes.io" || controllers.IsHarmless(key) && key != globalLabel {
		return false
	}
	isPolicy := matches(proxyGroups, o.Ref.Group) && !o.isRead()
	holdsController := o.is("Namespace") && isCalled(o.Ref.Name) // a label there can keep it from running
	return o.isForeign() || isPolicy || holdsController
}

// globalLabel makes a plugin of Kong apply to all routes.
const globalLabel = "global"
