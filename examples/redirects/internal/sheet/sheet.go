// Package sheet reads a list of redirects from CSV, as people and spreadsheets save it. It finds
// the separator, the header and the columns, and logs what it has had to guess.
package sheet

import (
	"log"
	"slices"
	"strings"
)

// A List has the rows below the header.
type List struct {
	Rows     []Row
	From, To string // the columns with the old and the new addresses, such as: column 1 ("Old URL")
}

// A Row has the cells of one redirect. A cell that it lacks is empty.
type Row struct {
	Line     int
	From, To string
	Status   string // only the number, if the cell is like 301.0 or "301 Moved Permanently"
	Cut      bool   // it has more cells than the other rows, and one may be the end of an address
}

// Read returns the rows that it can read, and the faults of the others.
func Read(data []byte) (list List, faults []error) {
	f := readFile(data)
	for _, r := range slices.Concat(f.rows, f.comments) {
		if r.hidesRow {
			log.Printf("line %d: a quoted cell goes on in the lines below, which are not read as rows: if they are rows, remove the quotes", r.line)
		}
	}
	var s sheet
	s.header, s.list = cutHeader(f.rows)
	logDoubtfulHeader(s.header, f.rows)
	c, err := s.columns()
	if err != nil {
		return List{}, append(f.faults, err)
	}
	list.From, list.To = s.describe(c.from), s.describe(c.to)
	for _, r := range s.settleComments(f.comments, c) {
		status := statusText.ReplaceAllString(r.cell(c.status), "$1")
		list.Rows = append(list.Rows, Row{r.line, r.cell(c.from), r.cell(c.to), status, isCut(r, c)})
	}
	return list, f.faults
}

func isCut(r row, c columns) bool {
	if c.width == 0 || len(r.cells) <= c.width || !slices.ContainsFunc(r.cells[c.width:], isFilled) {
		return false
	}
	next := max(c.from, c.to) + 1
	return next != c.status && r.cell(next) != "" && !strings.Contains(r.cell(next), " ")
}
