package unread

// This file finds the namespaces, prefixes and suffixes that the objects of a directory get from outside.

import (
	"path"
	"strings"

	"github.com/readdress/readdress/internal/ingress/mention"
	"github.com/readdress/readdress/internal/ingress/survey"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// imposed has what some objects may get. A namespace replaces even one that is written.
type imposed struct {
	namespaces []string
	affixes    map[[2]string]bool // a prefix and a suffix for names
}

// maxAffixes keeps the search for names linear.
const maxAffixes = 64

// allowsAnyName reports whether there are too many affixes to keep.
func (i imposed) allowsAnyName() bool { return len(i.affixes) > maxAffixes }

func (i *imposed) add(other imposed) {
	i.namespaces = fewNamespaces(append(i.namespaces, other.namespaces...))
	for affix := range other.affixes {
		if !i.allowsAnyName() {
			put(&i.affixes, affix)
		}
	}
}

// wholeFolder is the directory that has all objects.
const wholeFolder = "."

func (c *census) impose(i survey.Imposition) {
	var more imposed
	switch {
	case mention.HasPlaceholder(i.Namespace):
		more.namespaces = []string{anywhere}
	case i.Namespace != "":
		more.namespaces = []string{i.Namespace}
		put(&c.destinations, i.Namespace)
	}
	if i.Prefix+i.Suffix != "" {
		put(&more.affixes, [2]string{i.Prefix, i.Suffix})
	}
	if more.namespaces != nil || more.affixes != nil {
		all := c.imposed[i.Dir]
		all.add(more)
		c.imposed[i.Dir] = all
	}
}

// imposedOn returns what o may get from the directories that include it, and from those above them.
func (c *census) imposedOn(o *object) (all imposed) {
	all.add(c.imposed[wholeFolder])
	doc := c.documents[o.Object]
	if len(c.imposed) == 0 || doc == nil || doc.Dirs == nil {
		return all
	}
	for _, dir := range doc.Dirs() {
		for ; dir != path.Dir(dir); dir = path.Dir(dir) {
			all.add(c.imposed[dir])
		}
	}
	return all
}

// noteDirs records the directories that include an object.
func (c *census) noteDirs(doc *survey.Document[manifests.Object]) {
	if doc.Dirs == nil {
		return
	}
	for _, dir := range doc.Dirs() {
		for ; dir != path.Dir(dir) && !c.dirs[dir]; dir = path.Dir(dir) {
			put(&c.dirs, dir)
		}
	}
}

// dirAt returns the directory that a path in a repository means. The folder may be only a part of that
// repository, so the longest end of the path decides. If none is found, the folder may lie below the path.
func (c *census) dirAt(inRepository string) string {
	if mention.HasPlaceholder(inRepository) {
		return wholeFolder
	}
	for dir := path.Clean(inRepository); dir != ""; _, dir, _ = strings.Cut(dir, "/") {
		if c.dirs[dir] {
			return dir
		}
	}
	return wholeFolder
}

// noteImposed records what a Flux Kustomization or the sources of an Application do to their directories.
func (c *census) noteImposed(o *object, values []value) {
	texts := make(map[string]string)
	var sources []string
	for _, v := range values {
		texts[v.path] = v.text
		section, field := cutLastField(v.path)
		source, isOfArgo := strings.CutSuffix(section, ".kustomize")
		if isOfArgo && strings.HasPrefix(field, "name") {
			sources = append(sources, source)
		}
	}
	impose := func(source, section, namespaceField string) {
		c.impose(survey.Imposition{
			Dir:       c.dirAt(texts[source+".path"]),
			Namespace: texts[section+"."+namespaceField],
			Prefix:    texts[section+".namePrefix"],
			Suffix:    texts[section+".nameSuffix"],
		})
	}
	if o.Ref.Kind == "Kustomization" {
		impose("spec", "spec", "targetNamespace")
	}
	for _, source := range sources {
		impose(source, source+".kustomize", "namespace")
	}
}
