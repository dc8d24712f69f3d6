package sheet

// This file tells comments from rows that merely begin with "#". The line "#12,/old,/new" is a comment under the
// header "from,to". Under "id,from,to" it is a redirect, and #12 is its "label". So the columns decide, yet comments
// must not influence the choice of the columns. Hence there are two passes. setCommentsAside guesses, and hides most
// of the likely comments from that choice. Once the columns are known, settleComments asks isComment about each line:
//
//	line            isLikelyComment  isAlwaysComment  mayHaveLabel  isComment under "id,from,to"
//	# a remark      yes              yes              no            yes
//	#/old,/new      yes              yes              no            yes
//	#N/A,/old,/new  yes              no               yes           no
//	#12,/old,/new   no               no               yes           no

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
)

func (r row) startsWithHash() bool { return strings.HasPrefix(r.cell(0), "#") }

// isLikelyComment is the guess: r begins with "#", and that is not plainly a label, as in "#12,/old,/new", or
// the title of the labels, as in "#,from,to". A first cell with a slash may be an address that is commented out,
// so even #N/A is a likely comment.
func (r row) isLikelyComment() bool {
	first := r.cell(0)
	isNumbering := first == "#" && r.count(isFilled) > 2
	isLabel := r.isComplete() && !strings.Contains(first, "/") // complete: two addresses, or one and a status
	return r.startsWithHash() && !isNumbering && !isLabel
}

// hasAddressAfterHash reports whether any word of the first cell is an address, as in "#was /old".
func (r row) hasAddressAfterHash() bool {
	return slices.ContainsFunc(strings.Fields(strings.TrimLeft(r.cell(0), "#")), IsAddress)
}

// isAlwaysComment reports whether r is a comment whatever the columns are: a space or an address follows the "#".
func (r row) isAlwaysComment() bool {
	text := strings.TrimLeft(r.cell(0), "#")
	hasSpace := strings.IndexFunc(text, unicode.IsSpace) == 0
	return r.isLikelyComment() && (hasSpace || IsAddress(text))
}

// mayHaveLabel reports whether r, which begins with "#", may be a label followed by a redirect.
func (r row) mayHaveLabel() bool {
	addresses := r.count(IsAddress)
	hasRedirect := addresses >= 2 || addresses == 1 && r.count(isGone) > 0 // a 410 (Gone) needs no new address
	return hasRedirect && !r.isAlwaysComment() && !r.hasAddressAfterHash()
}

// setCommentsAside moves the likely comments from f.rows to f.comments, with two exceptions.
func (f *file) setCommentsAside() {
	all := f.rows
	nonComments := slices.DeleteFunc(slices.Clone(all), row.isLikelyComment)
	beginsWithAddresses := slices.ContainsFunc(nonComments, func(r row) bool { return IsAddress(r.cell(0)) })
	// The header stays. It may be a line such as "# from,to", but only if there is no other.
	headerLine := 0
	if i := namedHeader(nonComments); i >= 0 {
		headerLine = nonComments[i].line
	} else if i := namedHeader(all); i >= 0 {
		headerLine = all[i].line
	}
	f.rows = nil
	for _, r := range all {
		// A row such as "#N/A,/old,/new" stays too. But if other rows begin with addresses, there are no labels.
		helpsToFindColumns := !beginsWithAddresses && r.line > headerLine && r.mayHaveLabel()
		if r.isLikelyComment() && r.line != headerLine && !helpsToFindColumns {
			f.comments = append(f.comments, r)
		} else {
			f.rows = append(f.rows, r)
		}
	}
}

// settleComments returns the rows of the list, now that its columns are known, and says how many
// lines are comments. likely has the lines that were set aside.
func (s sheet) settleComments(likely []row, c columns) (list []row) {
	all := slices.Concat(s.list, likely)
	slices.SortFunc(all, func(a, b row) int { return cmp.Compare(a.line, b.line) })
	var skipped []int
	for _, r := range all {
		if r.line < s.header.line || c.isComment(r) {
			skipped = append(skipped, r.line)
		} else {
			list = append(list, r)
		}
	}
	if len(skipped) == 1 {
		s.warnings.Addf("skipped 1 line as a comment: line %d", skipped[0])
	} else if len(skipped) > 1 {
		s.warnings.Addf("skipped %d lines as comments, beginning with line %d", len(skipped), skipped[0])
	}
	return list
}

// isComment reports whether r is a comment in a list with these columns.
func (c columns) isComment(r row) bool {
	hasOld := IsAddress(r.cell(c.from))
	isMoved, isRemoved := hasOld && IsAddress(r.cell(c.to)), hasOld && isGone(r.cell(c.status))
	switch {
	case !r.startsWithHash():
		return r.cells == nil // a comment that was no valid CSV has been kept without its cells
	case r.isAlwaysComment():
		return true
	case c.to == 0 && isRemoved: // rare: "#N/A,/old,410" under "to,from,status": a 410 needs no new address
		return r.hasAddressAfterHash()
	case c.isRead(0): // as under "from,to": no address or status begins with "#"
		return true
	}
	// As under "id,from,to", the first column is not read. So a whole redirect in the other columns is in force.
	return r.isLikelyComment() && !isMoved && !isRemoved
}
