package unread

// This file finds the files that may have the values of a chart, and tells whether their routes have changed.

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/ingress/mention"
	"github.com/readdress/readdress/route/ingress"
)

// isCalledValues reports whether the path of a file says that it has the values of a chart.
func isCalledValues(file string) bool { return strings.Contains(strings.ToLower(file), "values") }

var (
	// valuesFileField matches the fields in which Argo CD and Flux name a file of values. It captures
	// the source of an Application.
	valuesFileField = regexp.MustCompile(`^(?:(.*)\.helm|.*)\.values?Files\[\d+\]$`)
	// sourcePathField matches the fields in which Argo CD names a directory, which may be a chart.
	sourcePathField = regexp.MustCompile(`\.sources?(\[\d+\])?\.path$`)
)

// noteValuesFiles records that a release takes some files to its destinations. A file that is not
// found by its path may be any of that name.
func (c *census) noteValuesFiles(values []value, destinations []string) {
	note := func(inRepository string, mustExist bool) {
		if file := c.looseFileAt(inRepository); file != "" {
			c.holders.at(keyOfFile(file)).add(destinations, false)
		} else if mustExist || mention.HasPlaceholder(inRepository) {
			c.valuesFiles.add(inRepository)
		}
	}
	dirs := make(map[string]string) // by source
	for _, v := range values {
		if source, _ := cutLastField(v.path); sourcePathField.MatchString(v.path) {
			dirs[source] = v.text
			note(path.Join(v.text, "values.yaml"), false) // Helm reads that unasked
		}
	}
	for _, v := range values {
		m := valuesFileField.FindStringSubmatch(v.path)
		if m == nil {
			continue
		}
		file := path.Join(dirs[m[1]], v.text)
		if strings.HasPrefix(v.text, "$") || path.IsAbs(v.text) { // from the root of a repository
			file = v.text
		}
		note(file, true)
	}
}

// keyOfFile is its key among the holders. No object lacks a kind.
func keyOfFile(file string) ingress.Source { return ingress.Source{Name: file} }

// looseFileAt returns the file that a path in a repository means, or "". As in dirAt, the longest end
// of the path decides, but a bare values.yaml says too little.
func (c *census) looseFileAt(inRepository string) string {
	if mention.HasPlaceholder(inRepository) {
		return ""
	}
	for file := path.Clean(inRepository); strings.Contains(file, "/"); _, file, _ = strings.Cut(file, "/") {
		if c.looseFiles[file] {
			return file
		}
	}
	return ""
}

// holderOfFile returns nil if a file does not seem to have values. One that a release may name in an
// unknown way, or that only sounds like values, may be for any namespace.
func (c *census) holderOfFile(file string) *holder {
	known := c.holders[keyOfFile(file)]
	if c.valuesFiles.has(file) || known == nil && isCalledValues(file) {
		return &holder{destinations: []string{anywhere}, feedsRoute: known != nil && known.feedsRoute}
	}
	return known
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
		if f.Targets != nil || c.holderOfFile(f.Path) == nil {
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
