package document

// A file as package yaml parses it, for a caller that lets that package decode it too.

import (
	"regexp"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Trees are the documents of a file, including the empty ones.
type Trees struct {
	Text      string       // in UTF-8, without byte-order marks
	Documents []*yaml.Node // of the kind yaml.DocumentNode
	// BareTags has the values with the tag "!", as in "! beta", of which package yaml leaves no trace.
	BareTags map[*yaml.Node]bool
}

// ParseTrees parses a stream of YAML documents. With an error, it returns those that are complete before it.
func ParseTrees(data []byte) (Trees, *Error) {
	f, fault := newFile("", data)
	if fault == nil {
		fault = f.checkControls()
	}
	if fault != nil {
		return Trees{}, fault
	}
	trees, positions := Trees{Text: f.text, BareTags: make(map[*yaml.Node]bool)}, converter{file: f}
	hasTags := strings.Contains(f.text, "!")
	err := eachDocument(f.text, func(document *yaml.Node) {
		if hasTags {
			positions.findBareTags(document, trees.BareTags)
		}
		trees.Documents = append(trees.Documents, document)
	})
	if err == nil {
		return trees, nil
	}
	fault = f.syntaxError(err)
	if problem, _ := parts(err); strings.HasPrefix(problem, noDocumentStart) {
		fault.Detail = "this text follows the end of the document: check whether the line is indented less than the first, or a bracket closes early"
	}
	return trees, fault
}

// bareTag matches the beginning of a value with the tag "!", which may follow an anchor.
var bareTag = regexp.MustCompile(`^(?:&[\w-]+\s+)?!\s`)

func (c *converter) findBareTags(n *yaml.Node, found map[*yaml.Node]bool) {
	isWritten := n.Value != "" || n.Kind == yaml.SequenceNode || n.Kind == yaml.MappingNode // a blank has no place of its own
	if isWritten && bareTag.MatchString(c.file.text[c.offset(n):]) {
		found[n] = true
	}
	for _, child := range n.Content {
		c.findBareTags(child, found)
	}
}
