package route

// Matching mixed segments, which have both text and parameters, such as report-{x}.json.
//
// The tree of templates (template_tree.go) matches a path up to the segment's first parameter: report-. The
// rest of the segment, with {} for each parameter, is its form: {}.json. What follows the last parameter is its
// last text: .json. Many forms may start at one place. To avoid trying each, addMixedSegments builds a suffix tree of
// their last texts. searchSuffixTree walks that tree while it reads the request's segment backwards. Each node skips
// size bytes from the end, and the byte before those chooses a child. For {}.json, {}.geojson and {}.xml:
//
//	size 0 ─┬─ l ─ size 4, {}.xml
//	        └─ n ─ size 4 ─┬─ . ─ size 5, {}.json
//	                       └─ o ─ size 8, {}.geojson
//
// For a.json the search reads the n, goes on to the dot, and arrives at {}.json. It has not compared the bytes
// in between, so every form that it finds must still be matched in full.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/pathtemplate"
)

// A suffixNode is a node of a suffix tree. index.suffixNodes[0] is unused, so that 0 means none.
type suffixNode struct {
	size               uint32 // the length of the suffix that the last texts at and below this node share
	firstForm, endForm uint32 // the range in index.forms of the forms whose last text is just that suffix
	children           fork   // maps the byte before the suffix to a suffixNode
}

// A form is a mixed segment from its first parameter on.
type form struct {
	text, size uint32 // its place in index.text
	next       uint32 // the node of the tree of templates that continues after the segment
}

// A reversedForm is a form with its last text written backwards, for sorting.
type reversedForm struct {
	form
	backwards string
}

// addMixedSegments builds a suffix tree, and returns its root. records are the numbers of templates that
// agree in their first depth bytes, after which each has a form. The bytes are those of the template's
// outline, in which marks replace the parameters: /report-{}.json. That {} is mixedMark.
func (x *index) addMixedSegments(records []uint32, depth int) uint32 {
	formOf := func(at uint32) string {
		rest := x.pathOf(&x.records[at])[depth:]
		return rest[:indexOrLen(rest, '/')]
	}
	// Group the templates by form. They need a new sort, because in the order of whole outlines, {}a-b
	// separates {}a from {}a/b, although those two have the same form.
	slices.SortStableFunc(records, func(a, b uint32) int { return strings.Compare(formOf(a), formOf(b)) })
	var sorted []reversedForm
	for same := range runs(records, func(a, b uint32) bool { return formOf(a) == formOf(b) }) {
		text := formOf(same[0])
		// addTree builds the tree for what follows the segment in these templates.
		f := form{text: x.records[same[0]].path + uint32(depth), size: uint32(len(text)), next: x.addTree(same, depth+len(text))}
		backwards := []byte(pathtemplate.LastText(text))
		slices.Reverse(backwards)
		sorted = append(sorted, reversedForm{f, string(backwards)})
	}
	slices.SortFunc(sorted, func(a, b reversedForm) int { return strings.Compare(a.backwards, b.backwards) })
	if x.suffixNodes == nil {
		x.suffixNodes = make([]suffixNode, 1)
	}
	return x.addSuffixTree(sorted, 0)
}

// addSuffixTree builds the subtree for forms whose last texts share a suffix of at least size bytes, and
// returns its root. The forms are sorted, so all of them share what the first and the last share.
func (x *index) addSuffixTree(sorted []reversedForm, size int) uint32 {
	first, last := sorted[0].backwards, sorted[len(sorted)-1].backwards
	for size < len(first) && first[size] == last[size] {
		size++
	}
	e := suffixNode{size: uint32(size), firstForm: uint32(len(x.forms))}
	// Forms whose last text ends here stay in this node. The others go to a child, by their next byte.
	for ; len(sorted) > 0 && len(sorted[0].backwards) == size; sorted = sorted[1:] {
		x.forms = append(x.forms, sorted[0].form)
	}
	e.endForm = uint32(len(x.forms))
	var children []branch
	for same := range runs(sorted, func(a, b reversedForm) bool { return a.backwards[size] == b.backwards[size] }) {
		children = append(children, branch{same[0].backwards[size], x.addSuffixTree(same, size+1)})
	}
	e.children = x.addFork(children)
	x.suffixNodes = append(x.suffixNodes, e)
	return uint32(len(x.suffixNodes) - 1)
}

// searchSuffixTree matches s.padded[pos:end], the rest of the request's segment, against the forms at and
// below the node id. For each form that matches, the search s goes on with the next segment of the path.
// s.padded is the request's path, with spare bytes at its end.
func (x *index) searchSuffixTree(s *treeSearch, id uint32, pos, end int) {
	for id != 0 {
		e := &x.suffixNodes[id]
		suffixStart := end - int(e.size)
		if suffixStart <= pos { // no byte is left for a parameter
			return
		}
		for _, f := range x.forms[e.firstForm:e.endForm] {
			form, matches := x.text[f.text:f.text+f.size], false
			if f.size == e.size+uint32(len(mixedMark)) { // {} and the last text, as in {}.json, allow a faster test
				matches = pathtemplate.ValueLen(form[len(mixedMark):], s.padded[pos:end]) > 0
			} else {
				matches = pathtemplate.Split(form, s.padded[pos:end], nil)
			}
			if matches {
				x.searchTree(s, f.next, end)
			}
		}
		id = x.child(&e.children, s.padded[suffixStart-1])
	}
}

// A crowd is a set of forms at one place that the suffix tree cannot tell apart, because they differ only
// between their parameters, as {}-{}.zip and {}_{}.zip do. A lookup tries them one by one, so their number
// is limited. The struct is the key under which a builder lists those forms.
type crowd struct {
	host        uint32
	first, last string // the outline up to the segment's first mark, and the text after its last
}

// joinCrowds adds the mixed segments of an outline to their crowds. If one of those is full, it adds none.
func (b *builder) joinCrowds(host uint32, outline string) error {
	type newForm struct {
		crowd
		form string
	}
	var newForms []newForm
	for end := 0; strings.Contains(outline[end:], mixedMark); {
		start := end + strings.Index(outline[end:], mixedMark)
		end = start + indexOrLen(outline[start:], '/')
		form := outline[start:end]
		if strings.Count(form, mixedMark) == 1 {
			continue // with one parameter, the text before and after it identifies the form
		}
		c := crowd{host, outline[:start], pathtemplate.LastText(form)}
		switch forms := b.crowds[c]; {
		case slices.Contains(forms, form): // already counted
		case len(forms) == pathtemplate.MaxCrowd:
			return pathtemplate.ErrCrowd
		default:
			newForms = append(newForms, newForm{c, form})
		}
	}
	for _, a := range newForms {
		b.crowds[a.crowd] = append(b.crowds[a.crowd], a.form)
	}
	return nil
}
