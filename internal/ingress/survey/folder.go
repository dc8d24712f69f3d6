package survey

import (
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"path"
	"sync"
)

// A Folder is a directory that a Set has read. A nil Folder has no files.
type Folder struct {
	FS   fs.FS
	Name string // the last element of its path, as it was given
	// Unrendered is the name of a Chart.yaml or of a kustomization that is not plain, or "".
	Unrendered string
	// Manifests has the paths of the kustomizations, and of the files in which an object has a name.
	Manifests map[string]bool
	// Homes has the directories in which each object is defined, by its kind and name. All that is
	// below a kustomization is deployed together, and so has the directory of the outermost one.
	Homes map[string][]string

	walk  sync.Once
	files []string
}

// HasObjects reports whether a file is among f.Manifests.
func (f *Folder) HasObjects(file string) bool { return f != nil && f.Manifests[file] }

// Unknown stands for contents that could not be read. They equal no others.
const Unknown = "\x00unknown"

// Files returns the paths of all files but those of Git. A directory that cannot be listed counts as one.
func (f *Folder) Files() []string {
	if f == nil {
		return nil
	}
	f.walk.Do(func() { _ = fs.WalkDir(f.FS, ".", f.add) }) // add returns no error
	return f.files
}

func (f *Folder) add(name string, d fs.DirEntry, err error) error {
	switch {
	case err == nil && d.Name() == ".git" && d.IsDir():
		return fs.SkipDir
	case err != nil, d.Name() != ".git" && !d.IsDir():
		f.files = append(f.files, name)
	}
	return nil
}

// Digests identifies the contents of the wanted files, by their paths.
func (f *Folder) Digests(isWanted func(file string) bool) map[string]string {
	digests := make(map[string]string)
	for _, file := range f.Files() {
		if isWanted(file) {
			digests[file] = f.digest(file)
		}
	}
	return digests
}

func (f *Folder) digest(name string) string {
	target, err := fs.ReadLink(f.FS, name)
	if err == nil && !path.IsAbs(target) && fs.ValidPath(path.Join(path.Dir(name), target)) {
		if info, err := fs.Stat(f.FS, name); err == nil && info.IsDir() {
			return "link to " + target // whose files are compared under their own paths
		}
	}
	if info, err := fs.Stat(f.FS, name); err != nil || !info.Mode().IsRegular() { // a pipe could block for ever
		return Unknown
	}
	file, err := f.FS.Open(name)
	if err != nil {
		return Unknown
	}
	defer file.Close()
	hash := sha256.New()
	if _, err := io.Copy(hash, file); err != nil {
		return Unknown
	}
	return fmt.Sprintf("%x", hash.Sum(nil))
}
