package manifests

// This file reads the patches of a kustomization by what they touch.

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/document"
)

// A target selects the objects to change. An empty field selects all.
type target struct{ kind, name string }

func targetOf(selector *document.Node) target {
	return target{field(selector, "kind").Text(), field(selector, "name").Text()}
}

// patchText returns a patch that is written in n, or in the file that n names. It keeps
// that file from being read as a manifest.
func (f *folder) patchText(k *kustomization, n *document.Node) string {
	text := n.Text()
	if file := path.Join(k.dir, text); !strings.Contains(text, ":") {
		f.patches[file] = true
		text, _ = f.readSource(file)
	}
	return text
}

// readPatch records a patch for the objects of a selector, which may be nil.
func (k *kustomization) readPatch(selector *document.Node, text string) {
	to := targetOf(selector)
	changes := sketchPatch(text, to)
	k.addPatch(to.name, changes...)
	if len(changes) > 0 && selector.Kind() == document.Object { // the name in the patch then selects nothing
		put(&k.targets, to.name, true)
	}
	k.addNewName(selector, text)
	if len(changes) > 0 && !k.guards {
		k.guards = mentionsGuard(text) || strongest(editsOfPatch(text, selector)) == changesGuard
	}
}

// addPatch records changes to the object with a name, or else to those that they name.
func (k *kustomization) addPatch(name string, changes ...sketch) {
	k.skip(changes)
	for _, change := range changes {
		k.patcher = k
		put(&k.targets, cmp.Or(name, change.name), true)
	}
}

// addGuard records a change to a guard of any object.
func (k *kustomization) addGuard() {
	k.addPatch("", sketch{matters: true})
	k.guards = true
}

// addNewName records the name that a JSON patch gives to its target.
func (k *kustomization) addNewName(target *document.Node, patch string) {
	parsed, err := document.Parse("", []byte(patch))
	if err != nil {
		return
	}
	for op := range cmp.Or(parsed.Documents...).Items() {
		if op.Get("path").Text() == "/metadata/name" {
			put(&k.newNames, [2]string{field(target, "kind").Text(), field(target, "name").Text()}, op.Get("value").Text())
		}
	}
}

// pointerEnd matches the last key in the path of a JSON patch.
var pointerEnd = regexp.MustCompile(`/(?:annotations|spec(?:/\w+)*)/([\w.~/-]+)`)

// mentionsGuard reports whether a patch has a guard as a key, or in a path.
func mentionsGuard(patch string) bool {
	return sketchOne(strings.ReplaceAll(pointerEnd.ReplaceAllString(patch, "- , $1: , "), "~1", "/")).guards != nil
}

// sketchPatch describes a patch, as far as it matters.
func sketchPatch(text string, to target) []sketch {
	list := sketchAll(text)
	switch kind := to.kind; {
	case kind == "Service": // the annotation may be in the path of a JSON patch
		list = []sketch{{matters: slices.ContainsFunc(annotationDomains, func(domain string) bool { return strings.Contains(text, domain) })}}
	case kind == "ConfigMap":
		list = []sketch{{matters: dialectOfName(to.name) != ""}}
	case kind != "":
		list = []sketch{{matters: selectsRoutes(kind)}}
	case list == nil:
		list = []sketch{{matters: true}}
	}
	return slices.DeleteFunc(list, func(k sketch) bool { return !k.matters })
}

// selectsRoutes reports whether the kind of a target, which is a regular expression, may
// match one that shapes routes.
func selectsRoutes(kind string) bool {
	if strings.Contains(kind, "*") || slices.ContainsFunc(strings.Split(strings.Trim(kind, "^()$"), "|"), shapesRoutes) {
		return true
	}
	if consistsOf(kind, alnum) {
		return false
	}
	pattern, err := regexp.Compile("^(?:" + kind + ")$")
	return err == nil && slices.ContainsFunc(kindNames, func(name string) bool { return pattern.MatchString(name) && shapesRoutes(name) })
}

// editsOfPatch returns the fields that a JSON patch or a strategic merge patch sets or
// removes, or nil if it cannot be parsed. selector may be nil.
func editsOfPatch(text string, selector *document.Node) (edits []edit) {
	parsed, err := document.Parse("", []byte(text))
	if err != nil {
		return nil
	}
	to := targetOf(selector)
	for _, root := range parsed.Documents {
		for op := range root.Items() {
			edits = appendEdits(edits, to, splitPointer(op.Get("path").Text()), op.Get("value"))
			if op.Get("op").Text() == "move" {
				edits = appendEdits(edits, to, splitPointer(op.Get("from").Text()), nil)
			}
		}
		for _, own := range targetsOfMerge(root, selector) {
			edits = appendMerge(edits, own, root)
		}
	}
	return edits
}

// targetsOfMerge returns the objects that a strategic merge patch may change. Beside a selector,
// kustomize ignores the kind and the name in the patch, so people write "name: not-important". Both
// are still kept as hints, because they may be all that is known about objects from elsewhere.
func targetsOfMerge(patch, selector *document.Node) []target {
	to := targetOf(selector)
	hinted := target{cmp.Or(to.kind, patch.Get("kind").Text()), cmp.Or(to.name, patch.Get("metadata", "name").Text())}
	if selector.Kind() != document.Object {
		return []target{hinted}
	}
	return slices.Compact([]target{hinted, {hinted.kind, to.name}, to})
}

// appendMerge appends the edits that a strategic merge patch makes to the objects of a target.
func appendMerge(edits []edit, to target, patch *document.Node) []edit {
	for key, value := range patch.Members() {
		switch key.Text() {
		case "apiVersion", "kind":
		case "metadata":
			for name, inner := range value.Members() {
				if name.Text() != "name" && name.Text() != "namespace" { // those select the object
					edits = appendEdits(edits, to, []string{"metadata", name.Text()}, inner)
				}
			}
		default:
			edits = appendEdits(edits, to, []string{key.Text()}, value)
		}
	}
	return edits
}

// appendEdits appends the edits that put a value at a path. Objects are taken apart down to
// the depth of an annotation.
func appendEdits(edits []edit, to target, at []string, value *document.Node) []edit {
	if len(at) >= 3 || value.Kind() != document.Object || isEmpty(value) {
		return append(edits, edit{to, at, cmp.Or(value.Text(), unknownValue)})
	}
	for key, inner := range value.Members() {
		edits = appendEdits(edits, to, append(slices.Clip(at), key.Text()), inner)
	}
	return edits
}

var pointerEscapes = strings.NewReplacer("~1", "/", "~0", "~")

func splitPointer(pointer string) []string {
	steps := strings.Split(strings.TrimPrefix(pointer, "/"), "/")
	for i, step := range steps {
		steps[i] = pointerEscapes.Replace(step)
	}
	return steps
}
