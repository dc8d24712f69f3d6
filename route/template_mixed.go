package route

// The mixed segments that branch off at one node of a template tree, such as {x}.json and {x}.xml.
//
// The nodes above have matched their first text. A second tree tells them apart by their last text,
// which it reads backwards from the end of the request's segment. It tests only the bytes at which
// those texts differ, because the candidates that it finds are matched in full anyway.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/pathtemplate"
)

// An ending is a node of that tree. The first element of index.endings is unused, so that 0 means none.
type ending struct {
	size               uint32 // in how many bytes at their end all texts at or below it agree
	firstForm, endForm uint32 // in index.forms: those whose last text has just these bytes
	children           fork   // by the byte before them
}

// A form is a mixed segment from its first parameter on.
type form struct {
	text, size uint32 // its place in index.text
	next       uint32 // the node that continues after the segment
}

// A sibling is a form with its last text reversed.
type sibling struct {
	form
	backwards string
}

// addMixedSegments is addTree for records that have a mixedMark after their first depth bytes. It
// returns the root of their endings.
func (x *index) addMixedSegments(records []uint32, depth int) uint32 {
	formOf := func(at uint32) string {
		rest := x.pathOf(&x.records[at])[depth:]
		return rest[:indexOrLen(rest, '/')]
	}
	// The records of one form need not be neighbors: {}a-b sorts between {}a and {}a/b.
	slices.SortStableFunc(records, func(a, b uint32) int { return strings.Compare(formOf(a), formOf(b)) })
	var siblings []sibling
	for same := range runs(records, func(a, b uint32) bool { return formOf(a) == formOf(b) }) {
		text := formOf(same[0])
		f := form{text: x.records[same[0]].path + uint32(depth), size: uint32(len(text)), next: x.addTree(same, depth+len(text))}
		backwards := []byte(pathtemplate.LastText(text))
		slices.Reverse(backwards)
		siblings = append(siblings, sibling{f, string(backwards)})
	}
	slices.SortFunc(siblings, func(a, b sibling) int { return strings.Compare(a.backwards, b.backwards) })
	if x.endings == nil {
		x.endings = make([]ending, 1)
	}
	return x.addEndings(siblings, 0)
}

// addEndings builds the subtree for sorted siblings that agree in at least size bytes, and returns its root.
func (x *index) addEndings(siblings []sibling, size int) uint32 {
	first, last := siblings[0].backwards, siblings[len(siblings)-1].backwards
	for size < len(first) && first[size] == last[size] {
		size++
	}
	e := ending{size: uint32(size), firstForm: uint32(len(x.forms))}
	for ; len(siblings) > 0 && len(siblings[0].backwards) == size; siblings = siblings[1:] {
		x.forms = append(x.forms, siblings[0].form)
	}
	e.endForm = uint32(len(x.forms))
	var children []branch
	for same := range runs(siblings, func(a, b sibling) bool { return a.backwards[size] == b.backwards[size] }) {
		children = append(children, branch{same[0].backwards[size], x.addEndings(same, size+1)})
	}
	e.children = x.addFork(children)
	x.endings = append(x.endings, e)
	return uint32(len(x.endings) - 1)
}

// searchEndings is searchTree for the mixed segments below an ending. s.padded[pos:end] is what
// remains of the request's segment.
func (x *index) searchEndings(s *treeSearch, id uint32, pos, end int) {
	for id != 0 {
		e := &x.endings[id]
		left := end - int(e.size)
		if left <= pos {
			return
		}
		for _, f := range x.forms[e.firstForm:e.endForm] {
			form, matches := x.text[f.text:f.text+f.size], false
			if f.size == e.size+uint32(len(mixedMark)) {
				matches = pathtemplate.ValueLen(form[len(mixedMark):], s.padded[pos:end]) > 0
			} else {
				matches = pathtemplate.Split(form, s.padded[pos:end], nil)
			}
			if matches {
				x.searchTree(s, f.next, end)
			}
		}
		id = x.child(&e.children, s.padded[left-1])
	}
}

// A crowd is the mixed segments that neither tree can tell apart, because they differ only in
// the text between their parameters. A lookup compares them one by one.
type crowd struct {
	host        uint32
	first, last string // the outline up to the segment's first mark, and the text after its last
}

// joinCrowds adds the mixed segments of an outline to their crowds, unless one of those is full.
func (b *builder) joinCrowds(host uint32, outline string) error {
	type arrival struct {
		crowd
		form string
	}
	var arrivals []arrival
	for end := 0; strings.Contains(outline[end:], mixedMark); {
		start := end + strings.Index(outline[end:], mixedMark)
		end = start + indexOrLen(outline[start:], '/')
		form := outline[start:end]
		if strings.Count(form, mixedMark) == 1 {
			continue // no other has the same first and last text, and nothing between them
		}
		c := crowd{host, outline[:start], pathtemplate.LastText(form)}
		switch forms := b.crowds[c]; {
		case slices.Contains(forms, form):
		case len(forms) == pathtemplate.MaxCrowd:
			return pathtemplate.ErrCrowd
		default:
			arrivals = append(arrivals, arrival{c, form})
		}
	}
	for _, a := range arrivals {
		b.crowds[a.crowd] = append(b.crowds[a.crowd], a.form)
	}
	return nil
}
