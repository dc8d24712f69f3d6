package unread

// This file finds the names and namespaces that objects may have once they are in a cluster.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/mention"
	"github.com/readdress/readdress/internal/survey"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// indexDocuments records what kustomizations do to the names and namespaces of their resources.
func (c *census) indexDocuments() {
	c.documents = make(map[*manifests.Object]*survey.Document[manifests.Object])
	for _, doc := range survey.Of(c.config.Set).Documents {
		c.documents[doc.Object] = doc
		for _, namespace := range doc.Namespaces {
			put(&c.destinations, namespace)
		}
	}
}

// namesOf returns the name of o, and those that kustomizations give to it.
func (c *census) namesOf(o *object) []string {
	names := []string{o.Ref.Name}
	if doc := c.documents[o.Object]; doc != nil {
		names = append(names, doc.NewNames...)
	}
	return names
}

// noteImposed records the namespaces that o gives to the objects of a folder, even to those that have one.
func (c *census) noteImposed(o *object, values []value) {
	for _, v := range values {
		isOfFlux := o.Ref.Kind == "Kustomization" && v.path == "spec.targetNamespace"
		isOfArgo := strings.HasSuffix(v.path, ".kustomize.namespace")
		if isOfFlux || isOfArgo {
			c.impose(v.text)
		}
	}
}

// impose records a namespace that any object may get. Which folder it is for is not known, because a
// path is that of a repository, and the folder may include others.
func (c *census) impose(namespace string) {
	if mention.HasPlaceholder(namespace) {
		namespace = anywhere
	}
	if namespace != "" {
		c.imposed = fewNamespaces(append(c.imposed, namespace))
		put(&c.destinations, namespace)
	}
}

// namespacesOf returns those that o may have in a cluster. The only one is [anywhere] if they are not known.
func (c *census) namespacesOf(o *object) []string {
	namespaces := []string{o.Ref.Namespace}
	if doc := c.documents[o.Object]; doc != nil && doc.Moved {
		namespaces = doc.Namespaces
	}
	if o.isForCluster() || o.Ref.Namespace == "" || namespaces == nil || slices.ContainsFunc(namespaces, mention.HasPlaceholder) {
		return []string{anywhere}
	}
	return fewNamespaces(slices.Concat(namespaces, c.imposed))
}

// homesOf is like namespacesOf, but takes the namespace that is written if the final one is not known. That
// is enough beside the destinations of o, which allow for any.
func (c *census) homesOf(o *object) []string {
	namespaces := c.namespacesOf(o)
	if namespaces[0] == anywhere && !o.isForCluster() {
		return []string{o.Ref.Namespace}
	}
	return namespaces
}

// fewNamespaces returns each of a list once, or [anywhere] in place of too many. It modifies the list.
func fewNamespaces(list []string) []string {
	slices.Sort(list)
	list = slices.Compact(list)
	if len(list) > maxNamespaces || slices.Contains(list, anywhere) {
		return []string{anywhere}
	}
	return list
}
