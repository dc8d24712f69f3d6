package unread

// This file finds the files that may have the values of a chart, and tells whether their routes have changed.

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// isCalledValues reports whether the path of a file says that it has the values of a chart.
func isCalledValues(file string) bool { return strings.Contains(strings.ToLower(file), "values") }

// valuesFileField matches the fields in which Argo CD and Flux name a file of values.
var valuesFileField = regexp.MustCompile(`\.values?Files\[\d+\]$`)

// noteValuesFiles records the files from which a release takes values.
func (c *census) noteValuesFiles(values []value) {
	for _, v := range values {
		if valuesFileField.MatchString(v.path) {
			c.valuesFiles.add(v.text)
		}
	}
}

// fileNames are the names of files without their directories, in lower case as the words of a patch are.
type fileNames struct{ exact, patterns map[string]bool }

// maxPatterns keeps the search linear. With more of them, any file is taken to be named.
const maxPatterns = 64

var variable = regexp.MustCompile(`\{\{.*?\}\}|\$\{.*?\}`)

func (n *fileNames) add(file string) {
	name := strings.ToLower(path.Base(variable.ReplaceAllString(file, "*")))
	if strings.Contains(name, "*") {
		put(&n.patterns, name)
	} else {
		put(&n.exact, name)
	}
}

func (n *fileNames) has(file string) bool {
	name := strings.ToLower(path.Base(file))
	return n.exact[name] || len(n.patterns) > maxPatterns || matches(slices.Collect(maps.Keys(n.patterns)), name)
}

// A fileOfRoutes has the values about routes in a file.
type fileOfRoutes struct {
	name   string // for messages
	fields []Field
}

// routesInFiles returns the files of values whose routes are not turned off, by their paths in the folder.
func (c *census) routesInFiles() map[string]fileOfRoutes {
	files := make(map[string]fileOfRoutes)
	for _, f := range c.fragments() {
		mayBeValues := isCalledValues(f.Path) || c.valuesFiles.has(f.Path)
		if f.Targets != nil || !mayBeValues {
			continue
		}
		routes := valuesOfRoutes(valuesOf(f))
		if !mayMakeRoutes(routes) {
			continue
		}
		fields := files[f.Path].fields
		for _, v := range routes {
			fields = append(fields, Field{key: v.key, value: v.text})
		}
		files[f.Path] = fileOfRoutes{f.File, fields}
	}
	return files
}

// ChangedValuesFiles returns the files whose values look like routes and differ.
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
