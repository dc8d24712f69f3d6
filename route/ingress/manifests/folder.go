package manifests

// This file reads a directory of manifests into a Set. The entry point is folder.readAll.
//
// Without Set.Survey, every file has to be a final manifest. With Survey, the directory is a source repository,
// which also has Helm charts and kustomizations. Nothing is rendered. Instead each such source becomes a "gap":
// a problem that says how to render it. For example, web/templates/ingress.yaml is skipped, and its gap says to
// run helm template web. The gap is a warning and not a mere note, because a text search of the skipped file,
// its "sketch", shows that it "matters": it may route requests or guard (restrict) them.

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/route/ingress"
)

// A folder is the state of reading one directory. Its maps are empty without Set.Survey.
type folder struct {
	set  *Set
	fsys fs.FS
	show func(file string) string // returns the name for positions
	read func(file string) error
	// around is like fsys, but may reach the files outside the directory that a kustomization names.
	around fs.FS

	charts         map[string]*gap           // by directory
	kustomizations map[string]*kustomization // by directory
	resources      map[string]*kustomization // by each file or directory that they list
	shared         map[string]bool           // the resources that several kustomizations list
	patches        map[string]bool           // the files that kustomizations use as patches
	gaps           []*gap                    // of the charts and kustomizations, in order
}

// readAll reads the files under root. It fails if it finds no "input": neither a manifest nor an unrendered source
// of routes. Without Survey it also fails for a file that cannot be read, which with Survey is only a problem.
func (f *folder) readAll(root string) error {
	s := f.set
	files, fatalErrs := listFiles(f.fsys, root, f.show(root))
	// First find the charts and kustomizations, since they say which files are no manifests.
	var kustomizations []*kustomization
	if s.Survey {
		kustomizations = f.findSources(files)
	} else {
		fatalErrs = append(fatalErrs, f.unappliedGuards(files)...)
	}
	// Then read each file that is neither a mere patch nor a template of a chart.
	var fileErrs []error // of the files that cannot be read; the end decides whether they are fatal
	var errNoInput error = &Error{Position{File: f.show(root)}, "there is no file that ends in .yaml, .yml or .json"}
	foundInput, firstProblem := false, len(s.Problems)
	for _, file := range files {
		if f.patches[file] && f.resources[file] == nil || f.addToChart(file) {
			continue
		}
		firstOfFile, objects := len(s.Problems), len(s.objects)
		err := f.read(file)
		f.addUnlisted(file, s.objects[objects:])                    // for readdress diff: the objects that are not listed
		f.addLooseFile(file)                                        // for diff: a file without objects may hold the values of a chart
		if other, ok := errors.AsType[*notManifestError](err); ok { // such as package.json
			errNoInput = other.err
			if !other.empty {
				s.reportError(ingress.Note, CodeKind, ingress.Source{}, &Error{other.err.Position, "the file is skipped: it is not a Kubernetes manifest"})
			}
		} else if err != nil { // a broken file, or a template outside a chart
			foundInput = f.skip(file, err) || foundInput
			fileErrs = append(fileErrs, err)
		} else { // a manifest
			foundInput = true
			if s.Survey {
				f.relateObjects(file, s.Problems[firstOfFile:])
			}
		}
	}
	// Last, report the sources that were not rendered, and record what the kustomizations do.
	for _, g := range f.gaps { // a chart or kustomization is reported only if something in it was skipped
		if g.sketches != nil {
			s.addGap(g)
			foundInput = foundInput || anyMatters(g.sketches)
		}
	}
	for _, k := range kustomizations {
		f.recordFragments(k)
	}
	f.recordDepartures(kustomizations, files) // what they leave out, take from elsewhere or rename
	f.addVariables(kustomizations)
	f.reportUnknown(kustomizations)
	s.Problems = s.Problems[:firstProblem+len(f.withoutSourceNotes(s.Problems[firstProblem:]))] // filters in place
	if !foundInput && fileErrs == nil {
		fatalErrs = append(fatalErrs, errNoInput)
	} else if !foundInput || !s.Survey {
		fatalErrs = append(fatalErrs, fileErrs...)
	}
	return errors.Join(fatalErrs...)
}

// unappliedGuards returns an error for each kustomization that may add a guard. Kustomizations are not
// applied, so its resources would be served without that guard.
func (f *folder) unappliedGuards(files []string) (fatalErrs []error) {
	sources := folder{set: new(Set), fsys: f.fsys, around: f.around, show: f.show}
	for _, k := range sources.findSources(files) {
		if k.guards {
			fatalErrs = append(fatalErrs, &Error{k.Position, "the kustomization restricts access but is not applied: use the output of kubectl kustomize " + shellWord(path.Dir(k.Position.File))})
		}
	}
	return fatalErrs
}

// withoutSourceNotes removes, in place, the notes that a kustomization or a file beside Chart.yaml is no
// manifest. If such a source matters, its gap already says how to render it.
func (f *folder) withoutSourceNotes(problems []Problem) []Problem {
	sources := make(map[string]bool)
	for dir := range f.charts {
		sources[f.show(dir)] = true
	}
	for _, k := range f.kustomizations {
		sources[k.Position.File] = true
	}
	return slices.DeleteFunc(problems, func(p Problem) bool {
		return p.Code == CodeKind && p.Severity == ingress.Note && (sources[p.Position.File] || sources[path.Dir(p.Position.File)])
	})
}

// findSources records the charts and kustomizations among files, links each kustomization to the overlays
// that include it and to its components, and returns the kustomizations.
func (f *folder) findSources(files []string) (all []*kustomization) {
	f.charts, f.patches = make(map[string]*gap), make(map[string]bool)
	f.kustomizations, f.resources = make(map[string]*kustomization), make(map[string]*kustomization)
	for _, file := range files {
		switch dir, name := path.Dir(file), path.Base(file); {
		case name == "Chart.yaml":
			f.charts[dir] = newGap(Position{}, "the templates of this Helm chart are not read: check the output of helm template "+shellWord(f.show(dir)))
			f.gaps = append(f.gaps, f.charts[dir])
		case slices.Contains(kustomizationNames, name):
			if k := f.addKustomization(file); k != nil {
				all = append(all, k)
			}
		}
	}
	all = f.addOutsideComponents(all)
	for _, k := range all {
		f.handDown(k)
		for _, dir := range k.resources {
			if base := f.kustomizations[dir]; base != nil {
				base.overlays = append(base.overlays, k)
			}
		}
		for _, item := range k.components {
			if component := f.kustomizations[path.Join(k.dir, item.Text())]; component != nil {
				k.parts = append(k.parts, component)
				f.impose(k, component.namespace, component.prefix, component.suffix)
			}
		}
	}
	return all
}

// addToChart reports whether a file is a template of a chart, and if so adds its sketches to the chart's gap.
// The gap points to the first template that matters, or else to the first template.
func (f *folder) addToChart(file string) bool {
	for dir := path.Dir(file); dir != "."; dir = path.Dir(dir) {
		if g := f.charts[path.Dir(dir)]; g != nil && path.Base(dir) == "templates" {
			text, _ := readText(f.fsys, file)
			if !strings.Contains(text, "{{") { // a plain manifest among the templates is read as usual
				return false
			}
			list := append(sketchAll(text), sketch{}) // a chart is reported even if nothing in it is recognized
			if g.sketches == nil || g.Severity == ingress.Note && anyMatters(list) {
				g.Position = Position{File: f.show(file), Line: 1, Column: 1}
			}
			g.skip(list)
			return true
		}
	}
	return false
}

// templateAction matches an action of a Go or Jinja template in place of a key or value.
var templateAction = regexp.MustCompile(`(?m)(?:^|[:-] )[ \t]*\{[{%]`)

// variableInFlow matches a variable without quotes in a list or an object on one line.
var variableInFlow = regexp.MustCompile(`[:-] +[\[{][^"'\n]*\$\{\w`)

// skip handles a file that cannot be read, and with Survey adds a gap for it. It reports whether the file is a
// template or has variables, and may yield routes once rendered. A file that is merely broken may have been meant
// to guard some paths, so salvageSketches makes those paths answer with an error instead of leaving them open.
// With Survey, that is done only if a sketch of the file matters. Without Survey, it is done for templates too.
func (f *folder) skip(file string, err error) (isSource bool) {
	text, searched := readText(f.fsys, file)
	list, name := sketchAll(text), f.show(file)
	// A file that cannot even be searched may hold anything, unless it is a link to nothing or to a directory.
	if info, err := fs.Stat(f.fsys, file); !searched && !errors.Is(err, fs.ErrNotExist) && (err != nil || !info.IsDir()) {
		list = []sketch{{matters: true}}
	}
	g := newGap(Position{File: name}, err.Error())
	if cause, ok := errors.AsType[*Error](err); ok {
		g.Position, g.Detail = cause.Position, cause.Detail
	}
	g.skip(list) // makes the gap a warning if a sketch matters, and otherwise leaves it a note
	switch {
	case !f.set.Survey:
		f.set.salvageSketches(name, list)
		return false
	case templateAction.MatchString(text):
		g.Detail = "the file is a template and is not read: check the output of helm template, or of the program that renders it"
	case variableInFlow.MatchString(text):
		g.Detail = "the file is not YAML until its variables are substituted: set them, and check the output of flux envsubst < " + shellWord(name)
	case g.Severity == ingress.Note: // no sketch matters
		g.Code, g.Detail = CodeUnreadable, "the file is skipped, and seems to have no routes: "+g.Detail
	default:
		g.Code, g.Severity, g.Detail = CodeUnreadable, ingress.Error, "the file is skipped, although it may affect routes: "+g.Detail
		f.set.salvageSketches(name, list)
	}
	f.set.addGap(g)
	return g.Severity == ingress.Warning // only a template or a file with variables can still be a warning
}

// relateObjects records what kustomizations may still do to the objects of a file that was read with Survey. If
// prod/kustomization.yaml lists the file and sets namespace: prod, its objects are "moved" by that kustomization.
func (f *folder) relateObjects(file string, problems []Problem) {
	objects := f.set.byFile[f.show(file)]
	// First, a side job. The file may be unrelated YAML, so if nothing in it matters, the problems that name
	// no object become notes. If the file is mere data, so do the others, apart from gaps.
	if !slices.ContainsFunc(objects, (*surveyed).matters) {
		isData := !slices.ContainsFunc(objects, func(o *surveyed) bool { return !o.isData() })
		for i := range problems {
			if (isData || problems[i].Source.Kind == "") && problems[i].Code != CodeUnrendered {
				problems[i].Severity = ingress.Note
			}
		}
	}
	// k is the kustomization that lists the file. k.patcher and k.mover are k itself or a kustomization that
	// includes k: the one that patches routes, and the one that sets names or a namespace.
	k := f.resources[file]
	dirs := dirsOf(file, k)
	for _, o := range objects {
		o.document.Dirs = dirs
	}
	if k == nil {
		return
	}
	to := k.destination()
	if f.shared[file] { // k is only one of several kustomizations, so the namespaces are not known
		to = nil
	}
	for _, o := range objects {
		// Record what may still change o, so that Set.Attribute can blame a problem of o on that.
		o.listedBy = k
		if p := k.patcher; p != nil && (p.targets[""] || p.targets[o.Ref.Name]) {
			o.patchedBy = &p.gap
		}
		if m := k.mover; m != nil && (m.renames() || m.namespace != o.Ref.Namespace) {
			o.movedBy = &m.gap
			if slices.Contains(routeKinds, o.Ref.Kind) {
				m.skip([]sketch{{}}) // an empty sketch gets the kustomization reported, as a note at least
			}
		} else if !o.hasNamespace { // Flux and Argo CD can set a namespace from outside
			o.movedBy = &k.gap
		}
		// The readdress tool follows references, so tell it the namespaces and names that o may have once rendered.
		o.document.Listed, o.document.Destination, o.document.Namespaces = true, to.only(), to.namespacesOf(o)
		o.document.Moved = o.movedBy != nil || !slices.Equal(o.document.Namespaces, []string{o.Ref.Namespace})
		f.set.place(o)
		f.set.addName(o.Ref.Kind, o.Ref.Name, o.movedBy)
		for _, r := range k.renamingsOf(o.Ref.Kind, o.Ref.Name) {
			o.document.NewNames = append(o.document.NewNames, r.name)
			f.set.addName(o.Ref.Kind, r.name, &r.by.gap)
		}
	}
}

// shellWord returns a name as it has to be written in a command.
func shellWord(name string) string {
	if consistsOf(name, alnum+"-_./+") {
		return name
	}
	return fmt.Sprintf("'%s'", strings.ReplaceAll(name, "'", `'\''`))
}
