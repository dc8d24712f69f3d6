package manifests

// Replacements and variables copy a value from one object, their source, into others. If the value may land in
// an object that affects requests, diff has to notice when the value changes. So the digest of a part that copies
// includes what the source holds in its file, and each change that a kustomization may make to that field.
//
// A change concerns the field if one of the two paths begins with the other. All items of a list count as one:
//
//	copied field  containers.[name=web].ports.0.containerPort
//	counts        containers.0.ports, and containers.1 as a whole
//	does not      containers.0.image

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/internal/document"
)

// source returns the selector of the source of a replacement or a variable, or nil, and the path of the copied value.
func (u *unknownField) source() (selector *document.Node, steps []string) {
	selector = field(u.value, "source")
	fieldPath := field(selector, "fieldPath").Text()
	if object := field(u.value, "objref"); object != nil {
		selector = object
		// A variable writes ports[0].port, where a replacement writes ports.[0].port.
		fieldPath = strings.ReplaceAll(field(field(u.value, "fieldref"), "fieldpath").Text(), "[", ".[")
		fieldPath = strings.ReplaceAll(fieldPath, "..[", ".[")
	}
	return selector, splitPath(cmp.Or(fieldPath, "metadata.name"), '.')
}

// A sourceIndex finds what decides the value that is copied from a source.
type sourceIndex struct {
	objects map[target][]*Object // by kind and name, and also by each of the two alone
	// oldNames has the name in the files for each name that a prefix, a suffix or a patch gives to an object.
	oldNames map[string]string
	values   map[*document.Node]string // caches the digests of copied values
	changes  map[changedField]string   // one digest for all the changes to a field
	// common has one digest for each image, label or annotation that is set without naming an object. The key
	// with an empty name has all of its kind.
	common map[target]string
}

// A changedField names a field of some objects. Their kind or name is empty if the change does not say it, and
// anyWord in the keys that serve a source which does not say it.
type changedField struct {
	target
	path  string // as made by pathsDownTo
	below bool   // the change is not to the field itself, but to one inside it
}

const anyWord = "*"

func (f *folder) indexSources(all []*kustomization) *sourceIndex {
	x := &sourceIndex{objects: make(map[target][]*Object), changes: make(map[changedField]string)}
	for _, o := range f.set.objects {
		for _, key := range []target{{o.Ref.Kind, o.Ref.Name}, {kind: o.Ref.Kind}, {name: o.Ref.Name}} {
			x.objects[key] = append(x.objects[key], o)
		}
	}
	x.addNewNames(f.set, all)
	// A replacement passes on what has been changed before it, so keep to the order of kustomize.
	for _, k := range f.basesFirst(all) {
		d := f.newDigester(k)
		x.add(k.replicas...)
		for _, p := range k.patches {
			x.add(p.changes()...)
		}
		for _, t := range k.targeted {
			if selector, _ := t.source(); selector == nil && !t.isPatch() {
				x.addPart(d, t)
			}
		}
		for _, t := range k.targeted {
			if selector, _ := t.source(); selector != nil {
				x.addReplacement(d, t)
			}
		}
	}
	return x
}

// basesFirst returns the kustomizations in an order in which each follows those that it includes.
func (f *folder) basesFirst(all []*kustomization) (ordered []*kustomization) {
	seen := make(map[*kustomization]bool)
	var visit func(k *kustomization)
	visit = func(k *kustomization) {
		if k == nil || seen[k] {
			return
		}
		seen[k] = true
		for _, dir := range k.resources {
			visit(f.kustomizations[dir])
		}
		ordered = append(ordered, k)
	}
	for _, k := range all {
		visit(k)
	}
	return ordered
}

func (x *sourceIndex) addNewNames(s *Set, all []*kustomization) {
	add := func(name, old string) {
		if x.objects[target{name: name}] == nil {
			put(&x.oldNames, name, old)
		}
	}
	for _, file := range slices.Sorted(maps.Keys(s.byFile)) {
		for _, o := range s.byFile[file] {
			for _, name := range o.document.NewNames {
				add(name, o.Ref.Name)
			}
		}
	}
	for _, k := range all {
		for _, t := range k.targeted {
			if t.generates != "" {
				for _, to := range k.allTargetsOf(t) {
					add(to.name, t.generates)
				}
			}
		}
	}
}

// resolve returns t with the name that its object has in the files.
func (x *sourceIndex) resolve(t target) target {
	return target{unlessPattern(t.kind), cmp.Or(x.oldNames[t.name], unlessPattern(t.name))}
}

// unlessPattern returns a kind or a name, or "" if it is a regular expression, which may select any.
func unlessPattern(word string) string {
	if strings.ContainsAny(word, `*+?|[({\^$`) {
		return ""
	}
	return word
}

// addPart adds a part that is neither a patch nor a replacement.
func (x *sourceIndex) addPart(d *digester, t targetedField) {
	whole := t.digest(d, nil)
	if t.generates != "" {
		x.add(changesOfGenerator(d, t, whole)...)
		return
	}
	for _, to := range t.targets {
		if slices.Contains([]string{cause.Image, cause.Label, cause.Annotation, cause.Selector}, to.kind) {
			put(&x.common, to, hashOf(x.common[to]+whole))
			all := target{kind: to.kind}
			put(&x.common, all, hashOf(x.common[all]+whole))
		} else {
			x.add(change{target: to, digest: whole})
		}
	}
}

// addReplacement adds the fields to which t copies. A variable has none.
func (x *sourceIndex) addReplacement(d *digester, t targetedField) {
	whole := t.digest(d, func() *sourceIndex { return x })
	for _, e := range editsOfReplacement(t.value) {
		x.add(change{e.target, e.path, whole})
	}
}

func (x *sourceIndex) add(changes ...change) {
	for _, c := range changes {
		own, paths := x.resolve(c.target), pathsDownTo(c.path)
		for _, to := range []target{own, {own.kind, anyWord}, {anyWord, own.name}, {anyWord, anyWord}} {
			for i, path := range paths {
				key := changedField{to, path, i < len(paths)-1}
				x.changes[key] = hashOf(x.changes[key] + c.digest)
			}
		}
	}
}

// maxSteps is the depth down to which fields are told apart.
const maxSteps = 10

// pathsDownTo returns the path of the whole object, and then a longer one for each step. Every step into a list
// is written as a hyphen, so spec, ports and 0 give "", "/spec", "/spec/ports" and "/spec/ports/-".
func pathsDownTo(steps []string) []string {
	paths := []string{""}
	for i, step := range steps[:min(len(steps), maxSteps)] {
		if isListStep(step) {
			step = "-"
		}
		paths = append(paths, paths[i]+"/"+strings.ToLower(step))
	}
	return paths
}

// isListStep reports whether a step selects items of a list, as 0, -, * and name=web do.
func isListStep(step string) bool {
	return strings.Trim(step, "-*0123456789") == "" || strings.Contains(step, "=")
}

// digest identifies the value at a path of a source.
func (x *sourceIndex) digest(source target, steps []string) string {
	source = x.resolve(source)
	paths := pathsDownTo(steps)
	digest := x.copiedValues(x.objects[source], steps)
	for _, kind := range keysFor(source.kind) {
		for _, name := range keysFor(source.name) {
			for _, path := range paths {
				digest += x.changes[changedField{target{kind, name}, path, false}]
			}
			digest += x.changes[changedField{target{kind, name}, paths[len(paths)-1], true}]
		}
	}
	for _, key := range commonKeysAt(steps) {
		digest += x.common[key]
	}
	return digest
}

// keysFor returns the kinds or names in the keys of sourceIndex.changes that may stand for that of a source.
func keysFor(word string) []string {
	if word == "" {
		return []string{anyWord}
	}
	return []string{word, ""}
}

// commonKeysAt returns the keys of sourceIndex.common for what the value at a path may hold.
func commonKeysAt(steps []string) (keys []target) {
	copied := edit{path: steps}
	for i, step := range steps {
		switch step = strings.ToLower(step); {
		case step == "image", strings.HasSuffix(step, "containers") && i+2 >= len(steps): // or whole containers
			keys = append(keys, target{kind: cause.Image})
		case strings.HasSuffix(step, "labels"), step == "selector":
			keys = append(keys, target{cause.Label, copied.step(i + 1)})
		case step == "annotations":
			keys = append(keys, target{cause.Annotation, copied.step(i + 1)})
		}
	}
	return keys
}

// maxSources limits the objects that are searched for the source of a replacement. kustomize accepts only one.
const maxSources = 16

// copiedValues identifies what the selected objects hold at a path. Where the path goes on
// into a list, the whole list counts.
func (x *sourceIndex) copiedValues(selected []*Object, steps []string) (digest string) {
	for _, o := range selected[:min(len(selected), maxSources)] {
		value := o.root()
		for i := 0; i < len(steps) && value.Kind() == document.Object; i++ {
			value = value.Get(steps[i])
		}
		if x.values[value] == "" {
			put(&x.values, value, new(digester).value("", value))
		}
		digest += x.values[value]
	}
	return digest
}
