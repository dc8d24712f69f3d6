package manifests

// This file judges a kustomization.yaml by the names of its fields and by the files that it lists. Nothing
// is applied, and nothing is predicted: whoever needs more has to render it.

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/decode/document"
	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/route/ingress"
)

// kustomizationNames are the names of the file that kustomize looks for in a directory.
var kustomizationNames = []string{"kustomization.yaml", "kustomization.yml", "Kustomization"}

// A departure says how far the output of a kustomization can differ from the files below it.
type departure int

const (
	plain    departure = iota // not at all: it lists exactly the manifests and kustomizations below it
	mild                      // it may choose among the files or rename their objects, but adds no route and no guard
	contrary                  // it is mild, but leaves out, moves or renames an object that isFollowed, so the files do not say what is served
	opaque                    // in any way
)

// These are the fields that are not opaque, in lower case, because kustomize ignores the case of names.
var (
	plainFields = strings.Fields("apiversion kind metadata resources bases")
	mildFields  = strings.Fields("namespace nameprefix namesuffix labels commonlabels images replicas secretgenerator generatoroptions")
)

// A kustomization is what matters here of a kustomization.yaml.
type kustomization struct {
	gap // the problem that says how to render it
	departure
	dir       string
	resources map[string]*document.Node // the items of resources and bases, by the path of their file or directory
	renamers  map[string]*document.Node // the values of namespace, nameprefix and namesuffix that are not empty
	file      *document.File
}

func (k *kustomization) affix() *document.Node {
	return cmp.Or(k.renamers["nameprefix"], k.renamers["namesuffix"])
}

// depart records one way in which k differs from its files. The gap names the first of the worst. at may be nil.
func (k *kustomization) depart(how departure, at *document.Node, what string) {
	if how <= k.departure {
		return
	}
	k.Position.Line, k.Position.Column = 1, 1
	if at != nil {
		k.Position = Position(k.file.Position(at))
	}
	if how >= contrary {
		k.Severity = ingress.Warning
	}
	k.departure, k.Err = how, nil
	if how == contrary {
		k.Err = cause.ErrContraryRoute
	}
	k.Detail = "the kustomization " + what + ", and is not applied: use the output of kubectl kustomize " +
		shellWord(path.Dir(k.Position.File)) + ", or that of the overlay which includes it"
}

// addKustomization reads the fields of a kustomization, and records the files that it names as patches.
func (f *folder) addKustomization(file string) {
	k := &kustomization{gap: *newGap(Position{File: f.show(file), Line: 1, Column: 1}, ""), dir: path.Dir(file)}
	f.kustomizations[k.dir], f.ordered = k, append(f.ordered, k)
	text, isRead := readText(f.fsys, file)
	parsed, err := document.Parse(f.show(file), []byte(text))
	if !isRead || err != nil || len(parsed.Documents) != 1 || parsed.Documents[0].Kind() != document.Object {
		k.depart(opaque, nil, "is not a single valid YAML mapping")
		return
	}
	k.file = parsed
	isSeen := make(map[string]bool)
	for key, value := range parsed.Documents[0].Members() {
		name := strings.ToLower(key.Text())
		switch {
		case key.Kind() == document.Invalid, isSeen[name], parsed.HasOverrides(): // kustomize lets one of the two win
			k.depart(opaque, key, "has a key twice")
		case (name == "resources" || name == "bases") && value.Kind() != document.List && !value.IsNull():
			k.depart(opaque, key, "has resources that are no list")
		case slices.Contains(plainFields, name), isEmpty(value):
		case slices.Contains(mildFields, name) && setsOtherFields(value):
			k.depart(opaque, key, "has "+key.Text()+" with fields")
		case slices.Contains(mildFields, name):
			k.depart(mild, key, "has the field "+key.Text())
		default:
			k.depart(opaque, key, "has the field "+shellWord(key.Text()[:min(len(key.Text()), 64)]))
		}
		isSeen[name] = true
		if slices.Contains(mildFields, name) && value.Text() != "" {
			put(&k.renamers, name, value)
		}
		for item := range value.Items() {
			if name == "resources" || name == "bases" {
				put(&k.resources, path.Join(k.dir, item.Text()), item)
			} else if strings.HasPrefix(name, "patches") {
				f.patches[path.Join(k.dir, cmp.Or(field(item, "path"), item).Text())] = true
			}
		}
	}
}

func isEmpty(n *document.Node) bool {
	for range n.Members() {
		return false
	}
	return n.IsNull() || n.Kind() == document.Object || n.Kind() == document.List && n.Item(0) == nil
}

// setsOtherFields reports whether an item of a list, as of labels, says into which fields it is written.
func setsOtherFields(list *document.Node) bool {
	return slices.ContainsFunc(slices.Collect(list.Items()), func(item *document.Node) bool { return field(item, "fields") != nil })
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

// owner returns the kustomization of the closest directory above a file or directory, or nil.
func (f *folder) owner(name string) *kustomization {
	for dir := name; dir != path.Dir(dir); {
		dir = path.Dir(dir)
		if k := f.kustomizations[dir]; k != nil {
			return k
		}
	}
	return nil
}

// compareResources compares what the kustomizations list with files, which are all in the folder that may be manifests.
func (f *folder) compareResources(files []string) {
	isFile := make(map[string]bool, len(files))
	for _, file := range files {
		isFile[file] = true
	}
	for _, k := range f.ordered {
		f.noteUnlisted(k.dir)
		for _, name := range slices.Sorted(maps.Keys(k.resources)) {
			item := k.resources[name]
			switch {
			case path.IsAbs(item.Text()), !isFile[name] && f.kustomizations[name] == nil:
				k.depart(opaque, item, fmt.Sprintf("lists %.128q, which is no YAML or JSON file and no kustomization in the folder that is read", item.Text()))
			case f.owner(name) != k:
				k.depart(mild, item, "has a resource from another folder")
			}
			f.listers[name] = append(f.listers[name], k)
		}
	}
}

// noteUnlisted takes the path of a manifest or the directory of a kustomization, which its owner should list.
func (f *folder) noteUnlisted(name string) {
	if k := f.owner(name); k != nil && k.resources[name] == nil {
		k.depart(mild, nil, "does not list "+shellWord(f.show(name)))
	}
}

// isFollowed reports whether an object decides what is served, or to whom. Other groups have a Gateway too.
func isFollowed(ref ingress.ObjectRef) bool {
	return slices.Contains(routeKinds, ref.Kind) || ref.Kind == "IngressRoute" ||
		isKnown(ref) && slices.Contains([]string{"Gateway", "ReferenceGrant", "BackendTLSPolicy"}, ref.Kind)
}

// noteContradictions marks the kustomizations that contradict such objects of a file.
func (f *folder) noteContradictions(file string, refs []ingress.ObjectRef) {
	for _, ref := range refs {
		if omitted := f.follow(file, ref.Kind, ref.Namespace); omitted != "" {
			f.owner(omitted).depart(contrary, nil, "does not list "+shellWord(f.show(omitted))+" with its "+ref.Kind)
		}
	}
}

// follow takes a file or a directory with an object in namespace through every kustomization that lists it, and marks
// those that move or rename the object. If that is not deployed, it returns the path that its owner leaves out.
func (f *folder) follow(name, kind, namespace string) (omitted string) {
	if known, isKnown := f.followed[name]; isKnown && (known.namespace == namespace || known.namespace == "") {
		return known.omitted
	} else if isKnown {
		namespace = "" // objects in two namespaces contradict any, so no third visit is needed
	}
	if f.owner(name) != nil {
		omitted = name
	}
	put(&f.followed, name, visit{namespace, omitted}) // which ends a cycle of kustomizations
	for _, k := range f.listers[name] {
		if to := k.renamers["namespace"]; to != nil && to.Text() != namespace {
			k.depart(contrary, to, "moves its "+kind+" to another namespace")
		} else if k.affix() != nil {
			k.depart(contrary, k.affix(), "renames its "+kind)
		}
		if above := f.follow(k.dir, kind, namespace); omitted != "" {
			omitted = above
		}
	}
	f.followed[name] = visit{namespace, omitted}
	return omitted
}

type visit struct{ namespace, omitted string }

// changerOf returns a kustomization that is not plain and may change or leave out a file or a directory, or nil.
func (f *folder) changerOf(name string) *kustomization {
	if known, isKnown := f.changers[name]; isKnown {
		return known
	}
	f.changers[name] = nil // which ends a cycle of kustomizations
	candidates := f.listers[name]
	if k := f.owner(name); k != nil {
		candidates = append(slices.Clip(candidates), k)
	}
	for _, k := range candidates {
		if k.departure == plain {
			k = f.changerOf(k.dir)
		}
		f.changers[name] = cmp.Or(f.changers[name], k)
	}
	return f.changers[name]
}
