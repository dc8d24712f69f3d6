package manifests

// This file shows the tool all objects of a survey, so that it can tell which of them have changed.

import (
	"regexp"
	"strings"

	"github.com/readdress/readdress/internal/document"
	"github.com/readdress/readdress/internal/inspect"
)

func init() { inspect.Documents = func(set any) any { return set.(*Set).listDocuments() } }

// alias matches what may be an alias of YAML, whose anchor can be in another object.
var alias = regexp.MustCompile(`[\s\[{,:]\*[^\s.]`)

func (s *survey) listDocuments() []inspect.Document[Object] {
	list := make([]inspect.Document[Object], len(s.documents))
	for i, o := range s.documents {
		list[i] = inspect.Document[Object]{Object: o.Object, Listed: o.listedBy != nil, Moved: !o.hasNamespace || o.movedBy != nil}
		list[i].Renamed = s.renamed[[2]string{o.Ref.Kind, o.Ref.Name}]
		if o.JSON != nil {
			continue
		}
		var end Position
		if i+1 < len(s.documents) && s.documents[i+1].file == o.file {
			end = s.documents[i+1].start
		}
		text, _, _ := strings.Cut(o.file.Between(document.Position(o.start), document.Position(end)), "\n---\n")
		if !alias.MatchString(text) {
			list[i].Text = strings.TrimSpace(text)
		}
	}
	return list
}
