package sheet

// This file tells comments from rows that merely begin with "#", as a ticket's number or the #N/A of
// a spreadsheet does. Only the columns can decide that, but comments must not influence the choice
// of the columns. So likely comments are set aside first, and looked at again afterwards.

import (
	"cmp"
	"log"
	"slices"
	"strings"
	"unicode"
)

func (r row) hasMark() bool { return strings.HasPrefix(r.cell(0), "#") }

// isLikelyComment reports whether r begins with "#", other than in a column of its own that numbers
// or labels the rows, as in "#,from,to" and "#12,/old,/new".
func (r row) isLikelyComment() bool {
	first := r.cell(0)
	isNumbering := first == "#" && r.count(isFilled) > 2
	isLabel := r.isComplete() && !strings.Contains(first, "/")
	return r.hasMark() && !isNumbering && !isLabel
}

// hidesAddress reports whether the first cell has an address behind its "#".
func (r row) hidesAddress() bool {
	return slices.ContainsFunc(strings.Fields(strings.TrimLeft(r.cell(0), "#")), IsAddress)
}

// isTurnedOff reports whether a space or an address follows the "#" of a likely comment, as neither
// does in #N/A or #2026/17.
func (r row) isTurnedOff() bool {
	text := strings.TrimLeft(r.cell(0), "#")
	hasSpace := strings.IndexFunc(text, unicode.IsSpace) == 0
	return r.isLikelyComment() && (hasSpace || IsAddress(text))
}

// mayBeRedirect reports whether a likely comment has a redirect behind its first cell.
func (r row) mayBeRedirect() bool {
	addresses := r.count(IsAddress)
	hasRedirect := addresses >= 2 || addresses == 1 && r.count(isGone) > 0
	return hasRedirect && !r.isTurnedOff() && !r.hidesAddress()
}

// setCommentsAside moves the likely comments out of the rows. It leaves one such as "# from,to" that
// is the only header, and possible redirects unless the first column has addresses.
func (f *file) setCommentsAside() {
	all := f.rows
	plain := slices.DeleteFunc(slices.Clone(all), row.isLikelyComment)
	beginsWithAddresses := slices.ContainsFunc(plain, func(r row) bool { return IsAddress(r.cell(0)) })
	headerLine := 0
	if i := namedHeader(plain); i >= 0 {
		headerLine = plain[i].line
	} else if i := namedHeader(all); i >= 0 {
		headerLine = all[i].line
	}
	f.rows = nil
	for _, r := range all {
		mayShowColumns := !beginsWithAddresses && r.line > headerLine && r.mayBeRedirect()
		if r.isLikelyComment() && r.line != headerLine && !mayShowColumns {
			f.comments = append(f.comments, r)
		} else {
			f.rows = append(f.rows, r)
		}
	}
}

// settleComments returns the rows of the list, now that its columns are known, and logs how many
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
		log.Printf("skipped 1 line as a comment: line %d", skipped[0])
	} else if len(skipped) > 1 {
		log.Printf("skipped %d lines as comments, beginning with line %d", len(skipped), skipped[0])
	}
	return list
}

// isComment reports whether r is a comment in a list with these columns.
func (c columns) isComment(r row) bool {
	hasOld := IsAddress(r.cell(c.from))
	isMoved, isRemoved := hasOld && IsAddress(r.cell(c.to)), hasOld && isGone(r.cell(c.status))
	switch {
	case !r.hasMark():
		return r.cells == nil
	case r.isTurnedOff():
		return true
	case c.to == 0 && isRemoved: // that cell is not needed, and may be #N/A
		return r.hidesAddress()
	case c.isRead(0):
		return true
	}
	return r.isLikelyComment() && !isMoved && !isRemoved
}
