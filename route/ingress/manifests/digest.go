package manifests

// This file identifies a part of a kustomization together with the files that it names.

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/document"
)

// A digester makes the digests for one kustomization.
type digester struct {
	folder *folder           // nil if values name no files
	root   string            // the directory of the kustomization, where its plugins look for their files
	files  map[string]string // by name
	parsed int               // the number of files whose own references were followed
}

func (f *folder) newDigester(k *kustomization) *digester {
	return &digester{folder: f, root: k.dir, files: make(map[string]string)}
}

// maxParsed limits the files whose references a digester follows.
const maxParsed = 64

// value identifies a value that is written in dir. Comments, quotes and the order of keys do not count.
func (d *digester) value(dir string, n *document.Node) string {
	var parts []string
	for item := range n.Items() {
		parts = append(parts, d.value(dir, item))
	}
	for key, value := range n.Members() {
		parts = append(parts, key.Text()+d.value(dir, value))
	}
	if n.Kind() == document.Object {
		slices.Sort(parts)
	}
	if file := fileNamedBy(dir, n); file != "" && d.folder != nil {
		parts = append(parts, d.file(file), d.file(fileNamedBy(d.root, n)))
	}
	return hashOf(fmt.Sprintf("%v %q %q", n.Kind(), n.Text(), parts))
}

// file identifies a file, or the kustomization of a directory, and the files that it names
// in turn. It returns "" if there is none.
func (d *digester) file(name string) string {
	if digest, seen := d.files[name]; seen {
		return digest
	}
	d.files[name] = "" // ends a cycle
	file := cmp.Or(d.folder.kustomizationIn(name), name)
	text, ok := d.folder.readSource(file)
	switch {
	case !ok:
	case !isManifestName(path.Base(file)):
		d.files[name] = hashOf(text)
	case d.parsed == maxParsed: // what is not followed equals nothing in another folder
		d.files[name] = hashOf(d.folder.show(file))
	default:
		d.parsed++
		d.files[name] = d.documents(path.Dir(file), text)
	}
	return d.files[name]
}

func (d *digester) documents(dir, text string) string {
	parsed, err := document.Parse("", []byte(text))
	if err != nil {
		return hashOf(text)
	}
	var parts []string
	for _, root := range parsed.Documents {
		if _, err := parsed.JSON(root); err != nil { // its tree lacks a part of the text
			return hashOf(text)
		}
		parts = append(parts, d.value(dir, root))
	}
	return hashOf(strings.Join(parts, " "))
}

// fileNamedBy returns the file that a value names if it is a path, or a generator's key=path.
func fileNamedBy(dir string, n *document.Node) string {
	name := n.Text()
	if _, after, found := strings.Cut(name, "="); found {
		name = after
	}
	if n.Kind() != document.String || strings.Trim(name, "./") == "" || strings.Contains(name, "\n") {
		return ""
	}
	return path.Join(dir, name)
}

// namedFiles returns the files that the values in n may name.
func namedFiles(dir string, n *document.Node) (files []string) {
	for item := range n.Items() {
		files = append(files, namedFiles(dir, item)...)
	}
	for _, value := range n.Members() {
		files = append(files, namedFiles(dir, value)...)
	}
	if file := fileNamedBy(dir, n); file != "" {
		files = append(files, file)
	}
	return files
}

func hashOf(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])
}
