package manifests

// This file identifies an object by what kubectl would send for it.

import (
	"crypto/sha256"
	"fmt"
	"path"
	"slices"

	"github.com/readdress/readdress/internal/decode/document"
)

// recordMerged notes for the tool the documents of f in which kubectl reads a << differently.
func (s *Set) recordMerged(f *document.File) {
	if !s.Survey || !f.HasOverrides() {
		return
	}
	record := s.forTool()
	for _, root := range f.Documents {
		if digest, isOverridden := digestAsSent(f, root); isOverridden {
			name := root.Get("kind").Text() + " " + path.Join(root.Get("metadata", "namespace").Text(), root.Get("metadata", "name").Text())
			put(&record.Merged, name, hashOf(record.Merged[name]+digest)) // several can have one name
		}
	}
}

// digestAsSent identifies n, a value of f. Comments, quotes and the order of keys do not count.
func digestAsSent(f *document.File, n *document.Node) (digest string, isOverridden bool) {
	var parts []string
	add := func(key string, value *document.Node) {
		digest, hasOverride := digestAsSent(f, value)
		parts, isOverridden = append(parts, key+digest), isOverridden || hasOverride
	}
	for item := range n.Items() {
		add("", item)
	}
	for key, value := range n.Members() {
		if o := f.Override(n, key.Text()); o != nil {
			value, isOverridden = o.Sent(), true
		}
		add(key.Text(), value)
	}
	if n.Kind() == document.Object {
		slices.Sort(parts)
	}
	return hashOf(fmt.Sprintf("%v %q %q", n.Kind(), n.Text(), parts)), isOverridden
}

func hashOf(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }
