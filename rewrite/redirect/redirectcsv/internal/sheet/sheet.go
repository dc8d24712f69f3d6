// Package sheet reads a list of redirects from CSV, as people and spreadsheets save it. It finds
// the separator, the header and the columns, and warns of what it has had to guess.
package sheet

import (
	"regexp"
	"slices"
	"strings"
)

// A List has the rows below the header.
type List struct {
	Rows     []Row
	From, To string // the columns with the old and the new addresses, such as: column 1 ("Old URL")
	Warnings Findings
}

// A Row has the cells of one redirect. A cell that it lacks is empty.
type Row struct {
	Line     int
	From, To string
	Status   string // only the number, if the cell is like 301.0, "301 Moved Permanently" or "temporary"
	Cut      bool   // it has more cells than the other rows, and one may be the end of an address
}

// Read returns the rows that it can read, and the faults of the others.
func Read(data []byte) (list List, faults Findings) {
	f := readFile(data)
	s := sheet{warnings: &list.Warnings}
	for _, r := range slices.Concat(f.rows, f.comments) {
		if r.hidesRow {
			s.warnings.AddAt(r.line, "a quoted cell goes on in the lines below, which are not read as rows: if they are rows, remove the quotes")
		}
	}
	s.header, s.list = cutHeader(f.rows)
	s.warnOfDoubtfulHeader(f.rows)
	c, err := s.columns()
	if err != nil {
		return List{}, append(f.faults, err)
	}
	list.From, list.To = s.describe(c.from), s.describe(c.to)
	s.list = s.settleComments(f.comments, c)
	for _, r := range s.list {
		status, err := c.statusOf(r)
		if err != nil {
			f.faults.AddAt(r.line, "%w", err)
			continue
		}
		list.Rows = append(list.Rows, Row{r.line, r.cell(c.from), r.cell(c.to), status, isCut(r, c)})
	}
	return list, append(f.faults, s.checkNarrowing(c)...)
}

// narrowing matches the letters of a name under which other tools keep a row's query, its host, its switch or its dates.
// The group is set for a switch.
var narrowing = regexp.MustCompile(`^(?:from|old|source|src|origin|original|request|match|url|is)*` +
	`(?:query(?:string|params?|parameters?)?|(?:host|(?:sub)?domain)(?:name)?s?|((?:en|dis)abled?|(?:in)?active)(?:yn|yesno)?|` +
	`(?:date)?(?:(?:start|begin|end|expire)s?|expiry|expiration|(?:valid|active)(?:from|to|until)|(?:from|to)date)(?:date|time|at|on|utc)*)$`)

// switchedOff matches the name of a switch and a cell that turns its row off.
var switchedOff = regexp.MustCompile(`(?i)^(?:(?:enabled?|active) (?:false|no?|0|off)|(?:disabled?|inactive) (?:true|y|yes|1|on))$`)

// checkNarrowing reports such columns. Skipping one would redirect clients for whom a row is not meant.
func (s sheet) checkNarrowing(c columns) (faults Findings) {
	for column, name := range s.header.cells {
		match := narrowing.FindStringSubmatch(lettersOf(name))
		if match == nil || c.isRead(column) {
			continue
		}
		narrows := func(r row) bool {
			cell := r.cell(column)
			isOff := cell != "" && switchedOff.MatchString(match[1]+" "+cell)
			return isOff || strings.Contains(cell, "=") || !strings.EqualFold(cell, s.list[0].cell(column))
		}
		isNotInAddress := func(r row) bool {
			cell := r.cell(column)
			return match[1] != "" || cell != "" && !strings.Contains(strings.ToLower(r.cell(c.from)), strings.ToLower(cell))
		}
		if slices.ContainsFunc(s.list, narrows) && slices.ContainsFunc(s.list, isNotInAddress) {
			faults.AddAt(s.header.line, "the column %.128q seems to limit its rows, but is not read: "+
				"delete the rows that are not in force, move any host or query into its old address, and then remove the column", name)
		}
	}
	return faults
}

func isCut(r row, c columns) bool {
	if c.width == 0 || len(r.cells) <= c.width || !slices.ContainsFunc(r.cells[c.width:], isFilled) {
		return false
	}
	next := max(c.from, c.to) + 1
	return !c.isRead(next) && r.cell(next) != "" && !strings.Contains(r.cell(next), " ")
}
