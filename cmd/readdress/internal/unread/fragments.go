package unread

// This file finds the values of charts that are in no object: in the patches and generators of
// kustomizations, and in files of their own.

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/internal/mention"
	"github.com/readdress/readdress/internal/survey"
)

func (c *census) fragments() []survey.Fragment { return survey.Of(c.config.Set).Fragments }

// valuesOf returns the values in a fragment.
func valuesOf(f survey.Fragment) []value { return valuesInText(value{text: f.Text()}) }

// findNeedsOfFragments records what the routes in those values may need.
func (c *census) findNeedsOfFragments(n needs, holders holders) {
	var generated map[string]bool // the files whose release is known
	for _, f := range c.fragments() {
		if h := holders.ofTargets(f.Targets); h != nil {
			c.addNeeds(n, f.File, valuesOf(f), h)
			put(&generated, f.Path)
		}
	}
	for _, f := range c.fragments() {
		mayBeValues := c.isValuesFile(f.Path) || isCalledValues(f.Path) && !generated[f.Path]
		if f.Targets == nil && mayBeValues {
			c.addNeeds(n, f.File, valuesOf(f), &holder{destinations: []string{anywhere}})
		}
	}
}

// ofTargets returns what is known about the objects that get a text, or nil if none of them has values.
func (all holders) ofTargets(targets []cause.Ref) *holder {
	var merged holder
	for _, target := range targets {
		if h := all[sourceOf(target.Kind, somewhere, target.Name)]; h != nil {
			merged.add(h.destinations, h.feedsRoute)
		} else if mayDeploy(target) { // it is selected by a label or an expression, or is not in the files
			merged.add([]string{anywhere}, false)
		}
	}
	if merged.destinations == nil {
		return nil
	}
	return &merged
}

// isCalledValues reports whether the path of a file says that it has the values of a chart.
func isCalledValues(file string) bool { return strings.Contains(strings.ToLower(file), "values") }

var (
	// valuesFileField matches the fields in which Argo CD and Flux name a file of values.
	valuesFileField = regexp.MustCompile(`\.values?Files\[\d+\]$`)
	// sourcePathField matches the fields in which Argo CD names a folder, which may be a chart with its values.yaml.
	sourcePathField = regexp.MustCompile(`\.sources?(\[\d+\])?\.path$`)
)

// anyFile stands for the name of a file that has a placeholder or a wildcard.
const anyFile = "*"

// noteValuesFiles records the names of the files from which a release takes values. Their folders are
// left out, because they are those of a repository, whose root is not known.
func (c *census) noteValuesFiles(values []value) {
	for _, v := range values {
		switch name := nameOfFile(v.text); {
		case sourcePathField.MatchString(v.path):
			put(&c.valuesFiles, "values.yaml")
		case !valuesFileField.MatchString(v.path):
		case mention.HasPlaceholder(name), strings.Contains(name, "*"):
			put(&c.valuesFiles, anyFile)
		default:
			put(&c.valuesFiles, name)
		}
	}
}

// nameOfFile is in lower case, as the words of a patch are.
func nameOfFile(file string) string { return strings.ToLower(path.Base(file)) }

// isValuesFile reports whether a release may name a file. JSON is seldom used for values, and often for other things.
func (c *census) isValuesFile(file string) bool {
	return c.valuesFiles[nameOfFile(file)] || c.valuesFiles[anyFile] && path.Ext(file) != ".json"
}

// A fileOfRoutes has the values about routes in a file that a release names.
type fileOfRoutes struct {
	name   string // for messages
	fields []Field
}

// routesInFiles returns them by their paths in the folder.
func (c *census) routesInFiles() map[string]fileOfRoutes {
	files := make(map[string]fileOfRoutes)
	for _, f := range c.fragments() {
		if f.Targets != nil || !c.isValuesFile(f.Path) {
			continue
		}
		fields := files[f.Path].fields
		for _, v := range valuesOfRoutes(valuesOf(f)) {
			fields = append(fields, Field{key: v.key, value: v.text})
		}
		files[f.Path] = fileOfRoutes{f.File, fields}
	}
	return files
}

// ChangedValuesFiles returns the files that a release names, and whose values about routes differ.
func (s Others) ChangedValuesFiles() (names []string) {
	was, now := s.a.routesInFiles(), s.b.routesInFiles()
	either := maps.Clone(was)
	maps.Copy(either, now)
	for _, file := range slices.Sorted(maps.Keys(either)) {
		before, after := was[file].fields, now[file].fields
		if Missing(before, after) != nil || Missing(after, before) != nil {
			names = append(names, either[file].name)
		}
	}
	return names
}
