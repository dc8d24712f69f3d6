package manifests

// This file keeps the guards of rejected objects that have no paths of their own. Without them, the
// routes of other objects would be open.

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/decode/document"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// eachField calls visit for the fields of o at any depth, including duplicates. parent is the name of
// the field that holds the field, or holds a list with it.
func (o *Object) eachField(visit func(parent, name string, value *document.Node)) {
	budget := maxSalvaged
	var descend func(parent string, n *document.Node)
	descend = func(parent string, n *document.Node) {
		budget--
		if budget <= 0 {
			return
		}
		for item := range n.Items() {
			descend(parent, item)
		}
		for key, value := range n.Members() {
			visit(parent, key.KeyName(), value)
			descend(key.KeyName(), value)
		}
	}
	descend("", o.root())
}

// keepServiceGuards gives a value to each guard of a rejected Service that could not be read, because
// it is a list or stands in one. An annotation without a value would keep nobody out.
func (o *Object) keepServiceGuards() {
	o.eachField(func(parent, name string, value *document.Node) {
		if parent != "annotations" || o.Annotations[name] != "" {
			return
		}
		if dialect.GuardsService(name, meantText(value)) {
			put(&o.Annotations, name, unknownValue)
		}
	})
}

// meantText returns the string that n may stand for. That of a list has a line for each item.
func meantText(n *document.Node) string {
	if n.Kind() == document.Object {
		return unknownValue
	}
	lines := []string{n.Text()}
	for item := range n.Items() {
		lines = append(lines, cmp.Or(item.Text(), unknownValue))
	}
	return strings.TrimSpace(strings.Join(lines, "\n"))
}

// onlyTargets returns the JSON of a BackendTLSPolicy that has nothing but the targets that o
// names. Such a policy is invalid, so their backends answer 500.
func (o *Object) onlyTargets() []byte {
	var targets []map[string]string
	o.eachField(func(parent, name string, value *document.Node) {
		if name == "name" && slices.Contains(targetFields, parent) {
			targets = append(targets, map[string]string{"name": value.Text()})
		}
	})
	data, _ := json.Marshal(map[string]any{"spec": map[string]any{"targetRefs": targets}}) // it has only strings
	return data
}
