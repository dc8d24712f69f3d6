package manifests

// Replacements and variables copy a value from one object, their source, into others. If the value may land in
// an object that affects requests, diff has to notice when the value changes. So the digest of a part that copies
// includes what the source holds in its file, and each change that a kustomization may make to that field.

import (
	"cmp"
	"fmt"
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
	// changes has one digest for all changes to the same field. A change also
	// counts under the keys that have anyWord in place of some of its words.
	changes map[changedField]string
}

// A changedField names objects, and the first two steps of a path in them, such as data and host.
// An empty word means that the change may affect any kind, name or step.
type changedField struct {
	target
	first, second string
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
	for _, k := range all {
		for _, p := range k.patches {
			x.addPatch(p)
		}
	}
	// The parts that copy come last, as in kustomize, because they may pass on what another part has changed.
	for _, copies := range []bool{false, true} {
		for _, k := range all {
			d := f.newDigester(k)
			for _, t := range k.targeted {
				if selector, _ := t.source(); copies == (selector != nil) && !t.isPatch() {
					x.addPart(d, t)
				}
			}
		}
	}
	return x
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

// resolve returns t with the name that its object has in the files, or without a name if it is a regular expression.
func (x *sourceIndex) resolve(t target) target {
	if strings.ContainsAny(t.name, `*+?|[({\^$`) {
		t.name = ""
	}
	return target{t.kind, cmp.Or(x.oldNames[t.name], t.name)}
}

// A patch is an item of patches, or of one of the two older fields for patches.
type patch struct {
	text  string
	edits []edit
}

func (p place) isPatch() bool { return strings.HasPrefix(strings.ToLower(p.field), "patches") }

func (x *sourceIndex) addPatch(p patch) {
	whole := hashOf(p.text)
	for _, e := range p.edits {
		at := changedField{e.target, e.step(0), e.step(1)}
		if strings.HasPrefix(at.first, "$") { // a directive such as $patch: replace affects all fields beside it
			at.first, at.second = "", ""
		} else if strings.HasPrefix(at.second, "$") {
			at.second = ""
		}
		if e.value == unknownValue {
			x.add(at, whole)
		} else {
			x.add(at, fmt.Sprintf("%q %q", e.path, e.value))
		}
	}
}

// addPart adds a part that is no patch. It may change any field of its targets, unless it is a generator.
func (x *sourceIndex) addPart(d *digester, t targetedField) {
	whole := t.digest(d, func() *sourceIndex { return x })
	if t.generates == "" {
		for _, to := range t.targets {
			x.add(changedField{target: to}, whole)
		}
		return
	}
	generated := t.targets[0]
	x.add(changedField{generated, "metadata", ""}, whole) // its name ends in a hash of all its data
	for key, value := range t.value.Members() {
		if !strings.EqualFold(key.Text(), "literals") {
			x.add(changedField{target: generated}, key.Text()+d.value(t.dir, value))
		}
	}
	for literal := range field(t.value, "literals").Items() {
		key, _, _ := strings.Cut(literal.Text(), "=")
		x.add(changedField{generated, "data", key}, literal.Text())
	}
}

func (x *sourceIndex) add(at changedField, change string) {
	at.target = x.resolve(at.target)
	for _, to := range []target{at.target, {at.kind, anyWord}, {anyWord, at.name}, {anyWord, anyWord}} {
		for _, key := range []changedField{{to, at.first, at.second}, {to, at.first, anyWord}} {
			x.changes[key] = hashOf(x.changes[key] + change)
		}
	}
}

// digest identifies the value at a path of a source.
func (x *sourceIndex) digest(source target, steps []string) string {
	source = x.resolve(source)
	digest := x.copiedValues(x.objects[source], steps)
	copied := edit{path: steps}
	for _, kind := range keysFor(source.kind) {
		for _, name := range keysFor(source.name) {
			digest += x.changes[changedField{target: target{kind, name}}]
			for _, second := range keysFor(copied.step(1)) {
				digest += x.changes[changedField{target{kind, name}, copied.step(0), second}]
			}
		}
	}
	// The fields images, labels and commonAnnotations change values without naming an object.
	for _, kind := range sharedKindsAt(steps) {
		digest += x.changes[changedField{target: target{kind, anyWord}}]
	}
	return digest
}

// keysFor returns the words in the keys of sourceIndex.changes that may stand for one word of a source.
func keysFor(word string) []string {
	if word == "" {
		return []string{anyWord}
	}
	return []string{word, ""}
}

// sharedKindsAt returns those of cause.Image, cause.Label and cause.Annotation that the value at a path may hold.
func sharedKindsAt(steps []string) (kinds []string) {
	for i, step := range steps {
		switch step = strings.ToLower(step); {
		case step == "image", strings.HasSuffix(step, "containers") && i+2 >= len(steps): // or whole containers
			kinds = append(kinds, cause.Image)
		case strings.HasSuffix(step, "labels"):
			kinds = append(kinds, cause.Label)
		case step == "annotations":
			kinds = append(kinds, cause.Annotation)
		}
	}
	return kinds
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
