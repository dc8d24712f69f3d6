package manifests

// This file records the texts of a folder that are no objects, but may become the values of a chart.
// The tool searches them for routes.

import (
	"encoding/json"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/internal/ingress/survey"
)

// addLooseFile records a file unless it has an object with a name. A kind says nothing, since the values
// of some charts have that key.
func (f *folder) addLooseFile(file string) {
	isKustomization := slices.Contains(kustomizationNames, path.Base(file))
	hasObject := slices.ContainsFunc(f.set.byFile[f.show(file)], func(o *surveyed) bool { return o.Ref.Name != "" })
	if f.set.Survey && !isKustomization && !hasObject {
		f.addFragment(survey.Fragment{File: f.show(file), Path: file, Text: textLater(f.fsys, file)})
	}
}

// addPatchText records a patch that makes the given edits.
func (k *kustomization) addPatchText(text string, edits []edit) {
	if edits != nil {
		targets := make([]target, len(edits))
		for i, e := range edits {
			targets[i] = e.target
		}
		k.fragments = append(k.fragments, survey.Fragment{File: k.Position.File, Targets: refsOf(targets), Text: fixed(text)})
	}
}

// asPatch returns the JSON patch that has the same effect as e.
func (e edit) asPatch() string {
	op := map[string]string{"op": "add", "path": "/" + strings.Join(e.path, "/"), "value": e.value}
	text, _ := json.Marshal([]any{op}) // strings cannot fail
	return string(text)
}

// recordFragments records those of k, including the contents of its generators. It needs all overlays to be known.
func (f *folder) recordFragments(k *kustomization) {
	f.addFragment(k.fragments...)
	for _, t := range k.targeted {
		if t.generates == "" {
			continue
		}
		targets := refsOf(k.allTargetsOf(t))
		for literal := range field(t.value, "literals").Items() {
			_, text, _ := strings.Cut(literal.Text(), "=")
			f.addFragment(survey.Fragment{File: k.Position.File, Targets: targets, Text: fixed(text)})
		}
		for _, file := range slices.Concat(namedFiles(k.dir, field(t.value, "files")), namedFiles(k.dir, field(t.value, "envs"))) {
			f.addFragment(survey.Fragment{File: f.show(file), Path: file, Targets: targets, Text: textLater(f.around, file)})
		}
	}
}

func (f *folder) addFragment(fragments ...survey.Fragment) {
	record := f.set.forTool()
	record.Fragments = append(record.Fragments, fragments...)
}

func refsOf(targets []target) (refs []cause.Ref) {
	for _, t := range targets {
		refs = append(refs, cause.Ref{Kind: t.kind, Name: t.name})
	}
	return slices.Compact(refs)
}

func fixed(text string) func() string { return func() string { return text } }

// textLater returns a function that reads a file. Most are never needed.
func textLater(fsys fs.FS, file string) func() string {
	return func() string {
		text, _ := readRegular(fsys, file) // what cannot be read is like a file that is not there
		return text
	}
}
