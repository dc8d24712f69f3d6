package survey

import (
	"regexp"
	"strings"

	"github.com/readdress/readdress/internal/decode/document"
)

// A Document is an object as its file has it.
type Document[Object any] struct {
	Object *Object
	Moved  bool // it names no namespace, so it may get any before it reaches a cluster

	file       *document.File
	start, end document.Position // end is zero for the last object of the file
}

// Add records d, whose object begins at start. The objects of a file have to be added in order.
func (r *Record[Object]) Add(d *Document[Object], file *document.File, start document.Position) {
	d.file, d.start = file, start
	if n := len(r.Documents); n > 0 && r.Documents[n-1].file == file {
		r.Documents[n-1].end = start
	}
	r.Documents = append(r.Documents, d)
}

// alias matches what may be an alias of YAML, whose anchor can be in another object.
var alias = regexp.MustCompile(`[\s\[{,:]\*[^\s.]`)

// Text returns the source of the object, to stand in for JSON that it lacks. The result is empty
// if the object may depend on other text.
func (d *Document[Object]) Text() string {
	text, _, _ := strings.Cut(d.file.Between(d.start, d.end), "\n---\n")
	if alias.MatchString(text) {
		return ""
	}
	return strings.TrimSpace(text)
}
