package manifests

// This file reads a directory of manifests into a Set. The entry point is folder.readAll.
//
// Without Set.Survey, every file has to be a final manifest. With Survey, the directory is a source repository,
// which also has Helm charts and kustomizations. Nothing is rendered. Instead each such source becomes a "gap":
// a problem that says how to render it. For example, web/templates/ingress.yaml is skipped, and its gap says to
// run helm template web. The gap is a warning and not a mere note, because a text search of the skipped file,
// its "sketch", shows that it "matters": it may route requests or guard (restrict) them.

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/ingress/survey"
	"github.com/readdress/readdress/route/ingress"
)

// A folder is the state of reading one directory.
type folder struct {
	set  *Set
	fsys fs.FS
	show func(file string) string // returns the name for positions
	read func(file string) error

	charts         map[string]*gap             // by directory; only with Set.Survey
	kustomizations map[string]*kustomization   // by directory
	ordered        []*kustomization            // the same, in the order of the files
	listers        map[string][]*kustomization // by each file or directory that they list
	changers       map[string]*kustomization   // caches changerOf
	followed       map[string]visit            // caches follow
	patches        map[string]bool             // the files that kustomizations name as patches
	forTool        survey.Folder
}

// readAll reads the files. It fails if it finds no "input": neither a manifest nor an unrendered source of routes.
// Without Survey it also fails for a file that cannot be read and for a contrary or opaque kustomization, which
// with Survey are only problems.
func (f *folder) readAll() error {
	s := f.set
	files, fatalErrs := listFiles(f.fsys, f.show("."))
	f.findSources(files) // first, since they say which files are no manifests
	var fileErrs []error // of the files that cannot be read; the end decides whether they are fatal
	var errNoInput error = &Error{Position{File: f.show(".")}, "there is no file that ends in .yaml, .yml or .json"}
	foundInput := false
	for _, file := range files {
		isPatch := f.patches[file] && f.listers[file] == nil
		if isPatch || slices.Contains(kustomizationNames, path.Base(file)) || f.addToChart(file) {
			continue
		}
		firstOfFile, firstFollowed := len(s.Problems), len(s.followed)
		err := f.read(file)
		if other, ok := errors.AsType[*notManifestError](err); ok { // such as package.json
			errNoInput = other.err
			if !other.empty && f.charts[path.Dir(file)] == nil { // the gap of a chart speaks for its values
				s.reportError(ingress.Note, CodeKind, ingress.Source{}, &Error{other.err.Position, "the file is skipped: it is not a Kubernetes manifest"})
			}
		} else if err != nil { // a broken file, or a template outside a chart
			foundInput = f.skip(file, err) || foundInput
			fileErrs = append(fileErrs, err)
		} else { // a manifest
			foundInput = true
			f.noteUnlisted(file)
			f.noteContradictions(file, s.followed[firstFollowed:])
			f.excuseData(file, s.Problems[firstOfFile:])
		}
		if slices.ContainsFunc(s.byFile[f.show(file)], func(o *surveyed) bool { return o.Ref.Name != "" }) {
			put(&f.forTool.Manifests, file, true)
		}
	}
	hasSources, sourceErrs := f.reportSources(files)
	foundInput, fatalErrs = foundInput || hasSources, append(fatalErrs, sourceErrs...)
	if !foundInput && fileErrs == nil {
		fatalErrs = append(fatalErrs, errNoInput)
	} else if !foundInput || !s.Survey {
		fatalErrs = append(fatalErrs, fileErrs...)
	}
	return errors.Join(fatalErrs...)
}

// findSources records the charts and kustomizations among files.
func (f *folder) findSources(files []string) {
	f.charts, f.patches = make(map[string]*gap), make(map[string]bool)
	f.kustomizations, f.listers, f.changers = make(map[string]*kustomization), make(map[string][]*kustomization), make(map[string]*kustomization)
	for _, file := range files {
		switch dir, name := path.Dir(file), path.Base(file); {
		case name == "Chart.yaml" && f.set.Survey:
			f.charts[dir] = newGap(Position{}, "the templates of this Helm chart are not read: check the output of helm template "+shellWord(f.show(dir)))
			f.forTool.Unrendered = cmp.Or(f.forTool.Unrendered, f.show(file))
		case slices.Contains(kustomizationNames, name):
			f.addKustomization(file)
			put(&f.forTool.Manifests, file, true)
		}
	}
	f.compareResources(files)
}

// reportSources reports the charts and kustomizations, once all files are read, and whether one may have routes.
func (f *folder) reportSources(files []string) (mayHaveRoutes bool, errs []error) {
	s := f.set
	for _, dir := range slices.Sorted(maps.Keys(f.charts)) {
		if g := f.charts[dir]; g.sketches != nil { // a chart is reported only if something in it was skipped
			s.addGap(g)
			mayHaveRoutes = mayHaveRoutes || anyMatters(g.sketches)
		}
	}
	if i := slices.IndexFunc(f.ordered, func(k *kustomization) bool { return k.departure == opaque }); i >= 0 {
		// Each may affect any request, but one is enough to say so for all.
		mayHaveRoutes, f.ordered[i].sketches = true, []sketch{{matters: true}}
	}
	for _, k := range f.ordered {
		if k.departure >= contrary && !s.Survey {
			errs = append(errs, &Error{k.Position, k.Detail})
		} else if k.departure != plain {
			s.addGap(&k.gap)
			f.forTool.Unrendered = cmp.Or(f.forTool.Unrendered, k.Position.File)
		}
	}
	if !s.Survey {
		return mayHaveRoutes, errs
	}
	mayRename := slices.ContainsFunc(f.ordered, func(k *kustomization) bool { return k.departure == opaque || k.affix() != nil })
	f.forTool.Homes = make(map[string][]string)
	for _, file := range files {
		home := f.homeOf(file)
		for _, o := range s.byFile[f.show(file)] {
			name := o.Source().Object().String()
			f.forTool.Homes[name] = append(f.forTool.Homes[name], home)
		}
		if k := f.changerOf(file); k != nil {
			for _, o := range s.byFile[f.show(file)] {
				o.changedBy = &k.gap
				s.addName(o.Ref.Kind, o.Ref.Name, o.changedBy)
				if mayRename {
					put(&s.kustomized, [2]string{o.Ref.Kind, o.Ref.Name}, o.changedBy)
				}
			}
		}
	}
	f.forTool.FS, f.forTool.Name, s.forTool().Folder = f.fsys, path.Base(f.show(".")), &f.forTool
	return mayHaveRoutes, errs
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

// excuseData takes the problems of a file that may be unrelated YAML. With Survey, if nothing in it matters, those
// that name no object become notes. If the file is mere data, so do the others, apart from gaps.
func (f *folder) excuseData(file string, problems []Problem) {
	objects := f.set.byFile[f.show(file)]
	if !f.set.Survey || slices.ContainsFunc(objects, (*surveyed).matters) {
		return
	}
	isData := !slices.ContainsFunc(objects, func(o *surveyed) bool { return !o.isData() })
	for i := range problems {
		if (isData || problems[i].Source.Kind == "") && problems[i].Code != CodeUnrendered {
			problems[i].Severity = ingress.Note
		}
	}
}

// homeOf returns the directory of the outermost kustomization above a file, or else the file's own.
func (f *folder) homeOf(file string) string {
	home := path.Dir(file)
	for dir := home; dir != "."; {
		dir = path.Dir(dir)
		if f.kustomizations[dir] != nil {
			home = dir
		}
	}
	return home
}

// shellWord returns a name as it has to be written in a command.
func shellWord(name string) string {
	if consistsOf(name, alnum+"-_./+") {
		return name
	}
	return fmt.Sprintf("'%s'", strings.ReplaceAll(name, "'", `'\''`))
}
