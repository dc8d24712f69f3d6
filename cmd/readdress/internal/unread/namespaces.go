package unread

// This file finds the names and namespaces that objects may have once they are in a cluster.

import (
	"slices"

	"github.com/readdress/readdress/internal/ingress/mention"
	"github.com/readdress/readdress/internal/ingress/survey"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// indexDocuments records what kustomizations do to the names and namespaces of their resources.
func (c *census) indexDocuments() {
	c.imposed = make(map[string]imposed)
	c.documents = make(map[*manifests.Object]*survey.Document[manifests.Object])
	for _, doc := range survey.Of(c.config.Set).Documents {
		c.documents[doc.Object] = doc
		c.noteDirs(doc)
		for _, namespace := range doc.Namespaces {
			put(&c.destinations, namespace)
		}
	}
	for _, imposition := range survey.Of(c.config.Set).Impositions {
		c.impose(imposition)
	}
}

// namesOf returns the name of o, and those that it may get.
func (c *census) namesOf(o *object) []string {
	names := []string{o.Ref.Name}
	if doc := c.documents[o.Object]; doc != nil {
		names = append(names, doc.NewNames...)
	}
	affixes := c.imposedOn(o).affixes
	for _, name := range names {
		for affix := range affixes {
			names = append(names, affix[0]+name+affix[1])
		}
	}
	return names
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
	return fewNamespaces(slices.Concat(namespaces, c.imposedOn(o).namespaces))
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
