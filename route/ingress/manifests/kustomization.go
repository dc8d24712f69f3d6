package manifests

// This file reads a kustomization.yaml, to learn what it would do to routes. Nothing is applied. The entry point
// is folder.addKustomization, which hands each field to readField. That sorts each part of a field, such as one
// patch, by what the user is told of it, and by whether readdress diff has to find it equal in two versions:
//
//	method             for a part that            the user gets        diff compares it
//	addPatch           may change routes          a warning or a note  never: a warning asks for rendered input
//	addUnknown         has an unknown effect      a note               always
//	addAlwaysCompared  is too common for a note   nothing              always
//	addTargeted        changes other objects      nothing              if those may affect a request
//
// addPatch gives a mere note for vars, since a variable may or may not be used in a route.
// addPatchText also keeps the text of a patch, in which diff looks for the values of Helm charts.

import (
	"cmp"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/internal/document"
	"github.com/readdress/readdress/internal/ingress/survey"
	"github.com/readdress/readdress/internal/yamlread"
)

// kustomizationNames are the names of the file that kustomize looks for in a directory.
var kustomizationNames = []string{"kustomization.yaml", "kustomization.yml", "Kustomization"}

// A kustomization is what matters here of a kustomization.yaml. An "overlay" is a kustomization that lists
// another, its "base", among its resources.
type kustomization struct {
	gap        // the problem that says how to render it
	dir        string
	resources  []string         // the paths of its resources, bases and components
	lists      map[string]bool  // the same, as a set
	unlisted   []string         // the objects and kustomizations below dir that it does not list
	components []*document.Node // the items of its field components
	namespace  string
	hasCharts  bool            // it gets further resources from helmCharts
	guards     bool            // it may add or change an access restriction
	mover      *kustomization  // itself or an overlay, whichever sets names or a namespace; or nil
	patcher    *kustomization  // itself or an overlay, whichever has patches for routes; or nil
	targets    map[string]bool // the names of the objects that it patches; "" stands for all

	prefix, suffix string               // namePrefix and nameSuffix
	newNames       map[[2]string]string // the names that its patches set, by kind and old name
	overlays       []*kustomization     // the kustomizations that list it directly
	parts          []*kustomization     // its components
	goesTo         *destination         // caches the namespaces that its resources get

	portPatches map[string][]portPatch // by the name of a Service; "" stands for all

	file      *document.File
	followed  map[string]bool   // the files and directories of its transformers and replacements
	unknown   []unknownField    // from addUnknown
	variables []unknownField    // the items of vars, which join unknown or targeted if they are used
	targeted  []targetedField   // from addTargeted and addAlwaysCompared
	patches   []patch           // which may change what a replacement or a variable copies
	replicas  []change          // likewise
	fragments []survey.Fragment // from addPatchText
}

func (k *kustomization) renames() bool { return k.prefix+k.suffix != "" }

// addKustomization returns nil for a broken file, which is reported later, when it is read as a manifest.
func (f *folder) addKustomization(file string) *kustomization {
	text, _ := f.readSource(file)
	parsed, err := document.Parse(f.show(file), []byte(text))
	if err != nil || len(parsed.Documents) == 0 {
		return nil
	}
	dir := path.Dir(file)
	k := &kustomization{
		gap: *newGap(Position{File: f.show(file), Line: 1, Column: 1},
			"the namespaces, names and patches of a kustomization are not applied: check the output of kubectl kustomize "+shellWord(f.show(dir))+
				", or of the overlay or Flux Kustomization that includes it"),
		dir:  dir,
		file: parsed,
	}
	lines := strings.Split(text, "\n")
	for key, value := range parsed.Documents[0].Members() {
		name := key.Text()
		if key.Kind() == document.Invalid { // a repeated key, which kustomize accepts, so take its name from the text
			name = wordAt(lines, parsed.Position(key))
		}
		f.readField(k, place{name, key}, value)
	}
	if k.namespace != "" || k.renames() {
		k.mover = k
	}
	f.kustomizations[dir], f.gaps = k, append(f.gaps, &k.gap)
	return k
}

var leadingWord = regexp.MustCompile(`^["']?(\w*)`)

// wordAt returns the word that begins at a position, without its quotes.
func wordAt(lines []string, at document.Position) string {
	if at.Line < 1 || at.Line > len(lines) || at.Column < 1 || at.Column > len(lines[at.Line-1]) {
		return ""
	}
	return leadingWord.FindStringSubmatch(lines[at.Line-1][at.Column-1:])[1]
}

// readField records what one field of k does. at has the field's name and position. Like kustomize, it ignores
// the case of names.
func (f *folder) readField(k *kustomization, at place, value *document.Node) {
	switch strings.ToLower(at.field) {
	case "apiversion", "kind", "metadata", "buildmetadata", "sortoptions", "validators": // these change no route
	case "generatoroptions":
		k.addOptions(at, "", value)
	case "commonlabels":
		k.addPairs(at, cause.Label, value)
		k.addSelectors(at, value)
	case "images", "imagetags":
		for item := range value.Items() {
			k.addImage(at, item)
		}
	case "replicas":
		for item := range value.Items() {
			k.addReplicas(at, item)
		}
	case "namespace":
		k.namespace = value.Text()
	case "nameprefix":
		k.prefix = value.Text()
	case "namesuffix":
		k.suffix = value.Text()
	case "components":
		k.components = slices.AppendSeq(k.components, value.Items())
		fallthrough
	case "resources", "bases":
		for item := range value.Items() {
			name := path.Join(k.dir, item.Text())
			if f.resources[name] != nil {
				put(&f.shared, name, true)
			}
			k.resources, f.resources[name] = append(k.resources, name), k
			put(&k.lists, name, true)
		}
	case "commonannotations":
		k.addAnnotations(value)
		k.addPairs(at, cause.Annotation, value)
	case "labels":
		for item := range value.Items() {
			k.addEdits(at, item, editsOfPairs(field(item, "fields"), field(item, "pairs")))
			k.addPairs(at, cause.Label, field(item, "pairs"))
			if on, _ := yamlread.ParseBool(field(item, "includeSelectors").Text()); on {
				k.addSelectors(at, field(item, "pairs"))
			}
		}
	case "patches", "patchesstrategicmerge", "patchesjson6902":
		for item := range value.Items() {
			selector, text := field(item, "target"), f.patchText(k, cmp.Or(field(item, "patch"), field(item, "path"), item))
			k.readPatch(selector, text)           // calls addPatch for what may change routes
			edits := editsOfPatch(text, selector) // one for each field that the patch sets
			k.addPatchText(text, edits)
			k.patches = append(k.patches, patch{text, selector})
			k.addPortPatch(selector, text, edits)                // it may add a port that a route seems to miss
			if slices.ContainsFunc(edits, edit.changesService) { // it may change where a route leads
				k.addUnknown(at, item)
			} else {
				k.addTargeted(at, item, targetsOf(edits)...)
			}
		}
	case "replacements":
		f.readReplacements(k, at, value)
	case "transformers":
		for item := range value.Items() {
			f.readTransformers(k, place{at.field, item}, item.Text())
		}
	case "vars":
		for item := range value.Items() {
			k.addPatch("", sketch{}) // a variable may be used in any object; the empty sketch makes it only a note
			k.variables = append(k.variables, unknownField{place: place{at.field, item}, value: item, dir: k.dir})
		}
	case "configmapgenerator":
		k.addGenerated(at.field, "ConfigMap", value)
	case "secretgenerator":
		k.addGenerated(at.field, "Secret", value)
	case "helmcharts":
		k.hasCharts = value.Item(0) != nil
		f.set.installsCharts = f.set.installsCharts || k.hasCharts
		fallthrough
	default:
		if !isEmpty(value) {
			k.addUnknown(at, value)
		}
	}
}

// field is like [document.Node.Get] for one name in any letter case.
func field(n *document.Node, name string) *document.Node {
	for key, value := range n.Members() {
		if strings.EqualFold(key.Text(), name) {
			return value
		}
	}
	return nil
}

func isEmpty(n *document.Node) bool {
	for range n.Members() {
		return false
	}
	return n.Item(0) == nil && n.Text() == ""
}

// readSource returns the text of a file that a kustomization names.
func (f *folder) readSource(file string) (text string, ok bool) { return readRegular(f.around, file) }

// readRegular is like readText, but opens no device or pipe, which could block for ever.
func readRegular(fsys fs.FS, file string) (text string, ok bool) {
	info, err := fs.Stat(fsys, file)
	if err != nil || !info.Mode().IsRegular() {
		return "", false
	}
	return readText(fsys, file)
}

// kustomizationIn returns the file that makes a directory a kustomization, or "".
func (f *folder) kustomizationIn(dir string) string {
	for _, name := range kustomizationNames {
		if _, err := fs.Stat(f.around, path.Join(dir, name)); err == nil {
			return path.Join(dir, name)
		}
	}
	return ""
}

// maxFollowed limits the files that are reached only through the names in others. Symbolic
// links can give one file any number of names.
const maxFollowed = 256

// addOutsideComponents appends to all the components that lie outside the directory. Unlike a
// base there, a component changes the resources of the kustomization that names it.
func (f *folder) addOutsideComponents(all []*kustomization) []*kustomization {
	limit := len(all) + maxFollowed
	for i := 0; i < len(all); i++ {
		k := all[i]
		for _, item := range k.components {
			dir := path.Join(k.dir, item.Text())
			if f.kustomizations[dir] != nil {
				continue
			}
			var component *kustomization
			if file := f.kustomizationIn(dir); file != "" && len(all) < limit {
				component = f.addKustomization(file)
			}
			if component == nil {
				k.addUnknown(place{"components", item}, item)
			} else {
				all = append(all, component)
			}
		}
	}
	return all
}

// handDown gives the mover and the patcher of k to its bases, and to theirs, unless they have their own.
// It descends only where something changes, so a cycle of kustomizations ends.
func (f *folder) handDown(k *kustomization) {
	for _, dir := range k.resources {
		base := f.kustomizations[dir]
		if base == nil {
			continue
		}
		gainsMover := base.mover == nil && k.mover != nil
		gainsPatcher := base.patcher == nil && k.patcher != nil
		if gainsMover || gainsPatcher {
			base.mover, base.patcher = cmp.Or(base.mover, k.mover), cmp.Or(base.patcher, k.patcher)
			f.handDown(base)
		}
	}
}
