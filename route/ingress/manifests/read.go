package manifests

// Readers, files and directories.

import (
	"cmp"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/decode/document"
)

// Read adds the objects in r. The name appears in positions. If r cannot be parsed,
// holds no object, or holds a guarded route that SOPS has encrypted, the Set is
// unchanged and [errors.As] finds an [*Error].
func (s *Set) Read(name string, r io.Reader) error {
	data, err := io.ReadAll(io.LimitReader(r, document.MaxSize+1))
	if err != nil {
		return fmt.Errorf("reading %s: %w", name, err)
	}
	objects, syntax := parse(name, data)
	switch {
	case syntax != nil && !manifestField.Match(data):
		return &notManifestError{err: syntax}
	case syntax != nil:
		return syntax
	case len(objects) == 0:
		err := &Error{Position{File: name, Line: 1, Column: 1}, "there is no object in this file: write one with kind and metadata.name"}
		return &notManifestError{err: err, empty: true}
	case !slices.ContainsFunc(objects, func(o *Object) bool { return o.Ref.Kind != "" && !o.isBareJSON(name) }):
		err := cmp.Or(objects[0].err, objects[0].errorf(nil, notAnObject))
		if objects[0].root().Get("metadata") != nil && objects[0].apiVersion != "" {
			return err // only the kind is missing
		}
		return &notManifestError{err: err}
	}
	if i := slices.IndexFunc(objects, (*Object).hidesGuard); i >= 0 && !s.Survey {
		return objects[i].errorf(nil, "the object is encrypted and restricts access: use the output of sops --decrypt")
	}
	s.reportBareLists(objects[0].file)
	s.reportStrayAliases(objects)
	s.recordMerged(objects[0].file)
	objects[0].file.Documents = nil
	for _, o := range objects {
		usable := len(s.objects)
		if !s.Survey || s.examine(o) {
			s.add(o)
		}
		s.recordUse(o, len(s.objects) > usable)
		o.release()
	}
	return nil
}

// manifestField matches a file that may be a broken manifest. A NUL byte counts,
// since the words cannot be seen in UTF-16.
var manifestField = regexp.MustCompile(`apiVersion|\bkind\b|\x00`)

// A notManifestError is the error for a file that a directory may hold beside
// its manifests.
type notManifestError struct {
	err   *Error
	empty bool
}

func (e *notManifestError) Error() string { return e.err.Error() }
func (e *notManifestError) Unwrap() error { return e.err }

// ReadPath adds the objects in a file, or in a directory and its subdirectories.
//
// In a directory it reads the files that end in .yaml, .yml or .json, in any
// letter case, and those named Kustomization, in lexical order. It skips those that are
// not manifests, such as the values of a Helm chart, with a note in Problems. It goes on
// after a file that cannot be read, and joins the errors. A kustomization that may change
// routes is an error too, as the package documentation describes. Do not serve the Set then:
// the paths that an unreadable file seems to guard are in [Set.Dropped], but that is only a guess.
// A directory without any manifest is an error.
//
// A file that was added before, under any name, is not added again.
func (s *Set) ReadPath(name string) error {
	if info, err := os.Stat(name); err != nil || !info.IsDir() {
		return s.readOnce(name)
	}
	show := func(file string) string { return filepath.ToSlash(filepath.Join(name, file)) }
	read := func(file string) error { return s.readOnce(filepath.Join(name, file)) }
	f := folder{set: s, fsys: os.DirFS(name), show: show, read: read}
	return f.readAll()
}

func (s *Set) readOnce(name string) error {
	id := realPath(name)
	if s.paths[id] {
		return nil
	}
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	if s.paths == nil {
		s.paths = make(map[string]bool)
	}
	err = s.Read(filepath.ToSlash(filepath.Clean(name)), f)
	s.paths[id] = err == nil
	return err
}

// realPath resolves a name as far as possible. That of a pipe stays as it is.
func realPath(name string) string {
	if abs, err := filepath.Abs(name); err == nil {
		name = abs
	}
	if target, err := filepath.EvalSymlinks(name); err == nil {
		name = target
	}
	return name
}

// ReadFS is like [Set.ReadPath] for a file or directory of fsys; "." is all of it.
// It does not recognize files that were added before.
func (s *Set) ReadFS(fsys fs.FS, name string) error {
	read := func(file string) error {
		f, err := fsys.Open(file)
		if err != nil {
			return err
		}
		defer f.Close()
		return s.Read(file, f)
	}
	if info, err := fs.Stat(fsys, name); err != nil || !info.IsDir() {
		return read(name)
	}
	dir, err := fs.Sub(fsys, name)
	if err != nil {
		return err
	}
	show := func(file string) string { return path.Join(name, file) }
	f := folder{set: s, fsys: dir, show: show, read: func(file string) error { return read(show(file)) }}
	return f.readAll()
}

func listFiles(fsys fs.FS, label string) (files []string, errs []error) {
	err := fs.WalkDir(fsys, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			errs = append(errs, fmt.Errorf("reading %s: %w", label, err))
		} else if !d.IsDir() && isManifestName(d.Name()) {
			files = append(files, name)
		}
		return nil
	})
	return files, append(errs, err)
}

func isManifestName(name string) bool {
	ext := strings.ToLower(path.Ext(name))
	return ext == ".yaml" || ext == ".yml" || ext == ".json" || slices.Contains(kustomizationNames, name)
}

// isBareJSON reports whether o is in a JSON file and has nothing of an object but a kind.
func (o *Object) isBareJSON(file string) bool {
	return strings.HasSuffix(file, ".json") && o.apiVersion == "" && o.root().Get("metadata") == nil && o.root().Get("spec") == nil
}
