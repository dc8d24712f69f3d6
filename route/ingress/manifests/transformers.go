package manifests

// This file finds the edits in the transformers and replacements of a kustomization.

import (
	"cmp"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/internal/document"
)

// readTransformers records an item of transformers, which holds their text, or else names
// a file or a directory.
func (f *folder) readTransformers(k *kustomization, at place, item string) {
	objects, _ := parse("", []byte(item))
	if len(objects) > 0 && objects[0].Ref.Kind != "" || strings.Contains(item, "\n") {
		f.readTransformerText(k, at, item)
		return
	}
	directories := 0
	for names := []string{path.Join(k.dir, item)}; len(names) > 0; names = names[1:] {
		name := names[0]
		if k.followed[name] {
			continue
		}
		put(&k.followed, name, true)
		if file := f.kustomizationIn(name); file != "" && directories < maxFollowed {
			directories++
			names = append(names, f.listTransformers(k, at, file)...)
		} else if text, ok := f.follow(k, at, name); ok {
			f.readTransformerText(k, at, text)
		}
	}
}

// follow returns the text of a file of transformers or replacements. One that is there but
// cannot be searched may hold anything. One that is not there may be remote.
func (f *folder) follow(k *kustomization, at place, file string) (text string, ok bool) {
	text, ok = f.readSource(file)
	if ok {
		return text, true
	}
	if info, err := fs.Stat(f.around, file); err == nil && !info.IsDir() {
		k.addPatch("", sketch{matters: true})
	} else {
		k.unknown = append(k.unknown, unknownField{place: at, text: file})
	}
	return "", false
}

// listTransformers returns the resources of a kustomization whose output is transformers.
func (f *folder) listTransformers(k *kustomization, at place, file string) (names []string) {
	text, ok := f.follow(k, at, file)
	if !ok {
		return nil
	}
	parsed, err := document.Parse(file, []byte(text))
	if err != nil {
		k.addBroken(at, text)
		return nil
	}
	dir, root := path.Dir(file), cmp.Or(parsed.Documents...)
	var patches []string
	changesThem := false
	for key, value := range root.Members() {
		switch strings.ToLower(key.Text()) {
		case "apiversion", "kind", "metadata":
		case "resources", "bases", "components":
			for item := range value.Items() {
				names = append(names, path.Join(dir, item.Text()))
			}
		default:
			changesThem = true
			patches = append(patches, namedFiles(dir, value)...)
		}
	}
	if changesThem {
		texts := []string{text}
		for _, patch := range slices.Compact(slices.Sorted(slices.Values(patches))) {
			content, _ := f.readSource(patch)
			texts = append(texts, content)
		}
		k.addOpaque(unknownField{place: at, value: root, dir: dir}, strings.Join(texts, "\n"))
	}
	return names
}

func (f *folder) readTransformerText(k *kustomization, at place, text string) {
	objects, err := parse("", []byte(text))
	if err != nil {
		k.addBroken(at, text)
	}
	for _, o := range objects {
		switch {
		case o.JSON == nil: // its tree lacks a part of the text
			k.addBroken(at, text)
			return
		case o.apiVersion == "builtin":
			f.readBuiltin(k, at, o)
		default:
			k.addPlugin(at, o)
		}
	}
}

// addOpaque records a transformer that is not understood, such as a plugin, unless its text
// mentions a guard. Then it records that.
func (k *kustomization) addOpaque(u unknownField, text string) {
	if mentionsGuard(text) || namesGuard(text) {
		k.addGuard()
	} else {
		k.unknown = append(k.unknown, u)
	}
}

func (k *kustomization) addPlugin(at place, o *Object) {
	k.addOpaque(unknownField{place: at, value: o.root(), dir: k.dir}, string(o.JSON))
}

// addBroken is like addOpaque for a text that cannot be parsed.
func (k *kustomization) addBroken(at place, text string) {
	k.addOpaque(unknownField{place: at, text: text}, text)
}

// annotationName matches a name with a prefix, and the colon that makes it a key.
var annotationName = regexp.MustCompile(`((?:[\w-]+\.)+\w+/[\w.-]+)("?:)?`)

// namesGuard reports whether the name of a guard stands in text other than as a key, as it
// does in the arguments or the script of a plugin.
func namesGuard(text string) bool {
	var found findings
	for _, m := range annotationName.FindAllStringSubmatch(pointerEscapes.Replace(text), -1) {
		if m[2] == "" {
			found.addGuard(m[1], unknownValue)
		}
	}
	return found.guards != nil
}

// readBuiltin records one of kustomize's own transformers.
func (f *folder) readBuiltin(k *kustomization, at place, o *Object) {
	kind, config := o.Ref.Kind, o.root()
	specs := field(config, "fieldSpecs")
	switch kind {
	case "HashTransformer":
	case "AnnotationsTransformer":
		k.addEdits(at, config, editsOfPairs(specs, field(config, "annotations")))
		if specs.Item(0) == nil { // it does nothing, but says what the author has meant
			k.addAnnotations(field(config, "annotations"))
		}
	case "LabelTransformer":
		k.addEdits(at, config, editsOfPairs(specs, field(config, "labels")))
		k.addPairs(at, cause.Label, field(config, "labels"))
	case "ImageTagTransformer", "ReplicaCountTransformer":
		k.addImage(at, field(config, "imageTag"))
		k.addReplicas(at, field(config, "replica"))
		k.addEdits(at, config, slices.DeleteFunc(editsOfSpecs(specs), func(e edit) bool { return e.effect() == unknownEffect }))
	case "NamespaceTransformer", "PrefixTransformer", "SuffixTransformer", "PrefixSuffixTransformer":
		f.impose(k, config.Get("metadata", "namespace").Text(), field(config, "prefix").Text(), field(config, "suffix").Text())
		edits := editsOfSpecs(specs)
		if kind == "NamespaceTransformer" || slices.ContainsFunc(edits, func(e edit) bool { return e.renames() && e.effect() != noEffect }) {
			k.addUnknown(at, config) // like the field namespace, it leaves the routes fit to be checked
		}
		k.addEdits(at, config, slices.DeleteFunc(edits, edit.renames))
	case "PatchTransformer", "PatchJson6902Transformer", "PatchStrategicMergeTransformer":
		f.readPatchTransformer(k, at, config)
	case "ReplacementTransformer":
		f.readReplacements(k, at, field(config, "replacements"))
	case "ValueAddTransformer":
		f.readValueAdd(k, at, config)
	default:
		k.addPlugin(at, o)
	}
}

// editsOfSpecs returns an edit for each item of a list of fieldSpecs.
func editsOfSpecs(specs *document.Node) (edits []edit) {
	for spec := range specs.Items() {
		edits = append(edits, edit{target{kind: field(spec, "kind").Text()}, splitPath(field(spec, "path").Text(), '/'), unknownValue})
	}
	return edits
}

// editsOfPairs returns the edits that put labels or annotations where a list of fieldSpecs
// says. Those decide which of the two they become.
func editsOfPairs(specs, pairs *document.Node) (edits []edit) {
	for _, e := range editsOfSpecs(specs) {
		if !e.isBelow("metadata", "annotations") {
			edits = append(edits, e)
			continue
		}
		for key, value := range pairs.Members() {
			edits = append(edits, edit{e.target, append(slices.Clip(e.path), key.Text()), value.Text()})
		}
	}
	return edits
}

func (f *folder) readPatchTransformer(k *kustomization, at place, config *document.Node) {
	selector := field(config, "target")
	patches := slices.Collect(field(config, "paths").Items())
	for _, name := range []string{"path", "patch", "patches", "jsonOp"} {
		if n := field(config, name); n.Text() != "" {
			patches = append(patches, n)
		}
	}
	known := true
	for _, n := range patches {
		text := f.patchText(k, n)
		edits := editsOfPatch(text, selector)
		k.addPatchText(text, edits)
		k.addPortPatch(selector, text, edits)
		result := strongest(edits)
		if edits == nil || result >= changesRoutes {
			k.readPatch(selector, text)
		}
		known = known && result != unknownEffect
		k.addTargeted(at, config, targetsOf(edits)...)
	}
	if !known {
		k.addUnknown(at, config)
	}
}

func (f *folder) readValueAdd(k *kustomization, at place, config *document.Node) {
	lists := []*document.Node{field(config, "targets")}
	if name := field(config, "targetFilePath").Text(); name != "" {
		lists = append(lists, field(f.readSettings(k, at, name), "targets"))
	}
	var edits []edit
	for _, list := range lists {
		for item := range list.Items() {
			edits = append(edits, edit{targetOf(field(item, "selector")), splitPath(field(item, "fieldPath").Text(), '/'), unknownValue})
		}
	}
	k.addEdits(at, config, edits)
}

// readReplacements records a list whose items are replacements, or name a file with one or more.
func (f *folder) readReplacements(k *kustomization, at place, list *document.Node) {
	for item := range list.Items() {
		replacements := []*document.Node{item}
		if name := field(item, "path").Text(); name != "" {
			root := f.readSettings(k, at, name)
			replacements = slices.AppendSeq(append(replacements, root), root.Items())
		}
		for _, replacement := range replacements {
			k.addEdits(at, replacement, editsOfReplacement(replacement))
		}
	}
}

func editsOfReplacement(replacement *document.Node) (edits []edit) {
	for item := range field(replacement, "targets").Items() {
		to, paths := targetOf(field(item, "select")), field(item, "fieldPaths")
		if paths.Item(0) == nil {
			edits = append(edits, edit{to, []string{"metadata", "name"}, unknownValue})
		}
		for n := range paths.Items() {
			edits = append(edits, edit{to, splitPath(n.Text(), '.'), unknownValue})
		}
	}
	return edits
}

// readSettings returns the document in a file of replacements or targets, or nil if there is
// none or k has named the file before. It keeps the file from being read as a manifest.
func (f *folder) readSettings(k *kustomization, at place, name string) *document.Node {
	file := path.Join(k.dir, name)
	if k.followed[file] {
		return nil
	}
	put(&k.followed, file, true)
	text, ok := f.follow(k, at, file)
	if !ok {
		return nil
	}
	f.patches[file] = true
	parsed, err := document.Parse(file, []byte(text))
	if err != nil {
		k.addBroken(at, text)
		return nil
	}
	return cmp.Or(parsed.Documents...)
}
