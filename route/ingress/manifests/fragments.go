package manifests

// This file records the texts of a folder that are no objects, but may become the values of a chart.
// The tool searches them for routes.

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/internal/document"
	"github.com/readdress/readdress/internal/survey"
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

// addPatchText records a patch of k that makes the given edits.
func (f *folder) addPatchText(k *kustomization, text string, edits []edit) {
	var targets []cause.Ref
	for _, e := range edits {
		targets = append(targets, cause.Ref{Kind: e.kind, Name: e.name})
	}
	if targets != nil {
		f.addFragment(survey.Fragment{File: k.Position.File, Targets: slices.Compact(targets), Text: func() string { return text }})
	}
}

// addGeneratedTexts records the contents of the objects that a list of generators makes.
func (f *folder) addGeneratedTexts(k *kustomization, kind string, generators *document.Node) {
	for generator := range generators.Items() {
		targets := []cause.Ref{{Kind: kind, Name: field(generator, "name").Text()}}
		for literal := range field(generator, "literals").Items() {
			_, text, _ := strings.Cut(literal.Text(), "=")
			f.addFragment(survey.Fragment{File: k.Position.File, Targets: targets, Text: func() string { return text }})
		}
		for _, file := range slices.Concat(namedFiles(k.dir, field(generator, "files")), namedFiles(k.dir, field(generator, "envs"))) {
			f.addFragment(survey.Fragment{File: f.show(file), Path: file, Targets: targets, Text: textLater(f.around, file)})
		}
	}
}

func (f *folder) addFragment(fragment survey.Fragment) {
	record := f.set.forTool()
	record.Fragments = append(record.Fragments, fragment)
}

// textLater returns a function that reads a file. Most are never needed.
func textLater(fsys fs.FS, file string) func() string {
	return func() string {
		text, _ := readRegular(fsys, file) // what cannot be read is like a file that is not there
		return text
	}
}
