package sheet

// This file decides which columns have the old address, the new address and the status. See sheet.columns.
//
// Sheets come from people and from other tools, so the header may be missing or unclear. A name either "means"
// one address, as "Old URL" does, or only "suggests" it, as "URL" does (see header.go). Browsers remember a
// redirect that leads the wrong way, so the old address is taken to come first unless the header clearly says
// the reverse. The documentation of package redirectcsv has the same rules for users.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

const none = -1

// columns has the index of each column that is read, or none.
type columns struct {
	from, to, status int
	words            int // the one that says temporary or permanent, which may be that of the status
	flags            []flag
	width            int // the number of cells that a row should have
}

// isRead reports whether a column has an address or a status. A flag does not count.
func (c columns) isRead(column int) bool {
	return column == c.from || column == c.to || column == c.status || column == c.words
}

// A sheet is the list of rows with its header, which is the zero row if there is none.
type sheet struct {
	header   row
	list     []row
	warnings *Findings
}

// columns chooses the columns by the header as far as it is understood, and otherwise by the cells.
func (s sheet) columns() (c columns, err error) {
	var isRecognised bool
	c.from, c.to, isRecognised, err = s.addressColumns()
	if err != nil {
		return c, err
	}
	further := s.addressesBeside(c.from, c.to)
	if s.isInDoubt(c.from, oldAddress, further) || s.isInDoubt(c.to, newAddress, further) {
		s.warnings.Addf("%s has addresses too, but the old one is taken from %s and the new one from %s: call the right columns from and to",
			s.describe(further[0]), s.describe(c.from), s.describe(c.to))
	}
	c.width = s.width()
	c.status, err = s.named(status, isStatus, c.from, c.to)
	if err != nil {
		return c, err
	}
	c.words = s.wordColumn()
	if c.status == none || c.status == c.words && s.count(isStatus)[c.status] == 0 {
		c.status = s.guessStatus(isRecognised, c.words)
	}
	if c.from == none { // only one column has valid addresses
		c.from = s.faultyAddresses(c)
	} else if c.to == none {
		c.to = s.faultyAddresses(c)
	}
	c.flags = s.flagColumns(c)
	return c, nil
}

// addressColumns returns the columns of the old and the new address, and whether the header names one.
func (s sheet) addressColumns() (from, to int, isRecognised bool, err error) {
	from, fromErr := s.named(oldAddress, IsAddress)
	to, toErr := s.named(newAddress, IsAddress)
	err = cmp.Or(fromErr, toErr)
	withAddresses := s.addressesBeside()
	// Take the columns whose names mean an address. If only one does, choose the other by its cells and name.
	switch {
	case err != nil && len(withAddresses) > 2: // two names mean the same, and the order cannot decide either
		return none, none, true, err
	case err != nil:
		s.warnOfOrder("is not followed, because two columns have names for the same address")
		from, to = s.inOrder()
		return from, to, true, nil
	case from == none && to == none:
		s.warnOfOrder("is not recognised")
		from, to = s.inOrder()
		return from, to, false, nil
	case from == none:
		from = s.likeliest(oldAddress, s.addressesBeside(to))
	case to == none:
		to = s.likeliest(newAddress, s.addressesBeside(from))
	}
	// One name alone cannot put the old address second: in "Short link,Original URL", the name that sounds old is
	// where the link leads. So that order needs both names, or else the evidence of the cells.
	oldComesSecond := from > to && slices.Contains(withAddresses, from) && slices.Contains(withAddresses, to)
	fromName, toName := s.header.cell(from), s.header.cell(to)
	namesAgree := pointsTo(fromName, oldAddress) && pointsTo(toName, newAddress)
	switch {
	case !oldComesSecond || namesAgree: // as in "New URL,URL", where each name means or suggests its address
	case !namesConflict(fromName, toName) && s.leadsFromPathsToURLs(from, to): // as in "Destination URL,Short link"
		s.warnings.Addf("warning: line %d: the header is unclear, so the old address is taken from %s, "+
			"because it has paths and %s has full URLs: write from and to", s.header.line, s.describe(from), s.describe(to))
	default: // as in "Target URL,Redirect", where both names point to the new address
		s.warnOfOrder("is not followed, because only one of its names puts the new address first")
		from, to = to, from
	}
	return from, to, true, nil
}

// leadsFromPathsToURLs reports whether all addresses in the column from are paths, and all in the
// column to are full URLs.
func (s sheet) leadsFromPathsToURLs(from, to int) bool {
	return s.count(isURL)[from] == 0 && s.count(isPath)[to] == 0
}

// faultyAddresses is for a sheet in which only one column has valid addresses. It returns the column that was
// probably meant to have the others, such as "new-page" without its slash, so that the errors can quote its
// cells. It returns none if there is no such column, or if every row is a 410 and needs no new address.
func (s sheet) faultyAddresses(c columns) int {
	for _, fits := range []func(cell string) bool{mayBeAddress, isText} {
		for _, r := range s.list {
			if c.from != none && isGone(r.cell(c.status)) {
				continue
			}
			for column, cell := range r.cells {
				if !c.isRead(column) && fits(cell) && !strings.HasPrefix(cell, "#") {
					return column
				}
			}
		}
	}
	return none
}

// warnOfOrder says why the header, if there is one, does not decide on the order of the columns.
func (s sheet) warnOfOrder(why string) {
	if s.header.line != 0 {
		s.warnings.AddAt(s.header.line, "the header %s, so the old address is taken to come first: write from and to", why)
	}
}

// named returns the column that is not taken and whose name means m, or none. Of several such columns, it picks
// the only one with a cell that fits, because a column "source" may also say who has reported a row.
func (s sheet) named(m meaning, fits func(cell string) bool, taken ...int) (int, error) {
	var all []int
	for column, name := range s.header.cells {
		if meaningOf(name) == m && !slices.Contains(taken, column) {
			all = append(all, column)
		}
	}
	switch len(all) {
	case 0:
		return none, nil
	case 1:
		return all[0], nil
	}
	fitting := s.count(fits)
	used := slices.DeleteFunc(slices.Clone(all), func(column int) bool { return fitting[column] == 0 })
	switch len(used) {
	case 0:
		used = all
	case 1:
		return used[0], nil
	}
	return none, fmt.Errorf("line %d: the columns %.128q and %.128q both name the %s: rename one",
		s.header.line, s.header.cell(used[0]), s.header.cell(used[1]), m)
}

// count returns, by column, for how many cells test is true. It has a key for each column.
func (s sheet) count(test func(cell string) bool) map[int]int {
	counts := make(map[int]int)
	for _, r := range s.list {
		for column, cell := range r.cells {
			n := counts[column]
			if test(cell) {
				n++
			}
			counts[column] = n
		}
	}
	return counts
}

// inOrder chooses the columns without the header: the first with an address, and the next that is no status.
func (s sheet) inOrder() (from, to int) {
	i := slices.IndexFunc(s.list, row.isComplete) // the first row with two addresses, or with an address and a status
	if i < 0 {
		return 0, 1
	}
	first := s.list[i]
	from = slices.IndexFunc(first.cells, IsAddress)
	lacksOne := first.count(IsAddress) == 1 && first.count(isGone) == 0
	// A row such as "old.html,/new,301" is refused either way, but this choice lets the error quote "old.html".
	if lacksOne && mayBeAddress(first.cell(from-1)) {
		return from - 1, from
	}
	if s.count(isStatus)[from+1] > s.count(IsAddress)[from+1] { // as in "/old,301,/new"
		return from, from + 2
	}
	return from, from + 1
}

// addressesBeside returns the columns that have an address in some row, apart from the taken ones.
func (s sheet) addressesBeside(taken ...int) (others []int) {
	addresses := s.count(IsAddress)
	for column := range len(addresses) {
		if addresses[column] > 0 && !slices.Contains(taken, column) {
			others = append(others, column)
		}
	}
	return others
}

// likeliest returns the first of the candidates whose name suggests m, or else the first of all.
func (s sheet) likeliest(m meaning, candidates []int) int {
	for _, column := range candidates {
		if suggestedBy(s.header.cell(column)) == m {
			return column
		}
	}
	if len(candidates) == 0 {
		return none
	}
	return candidates[0]
}

// isInDoubt reports whether, by the header, the address m (old or new) may be in one of the further columns
// instead of the chosen column. The first case that equals m decides.
func (s sheet) isInDoubt(column int, m meaning, further []int) bool {
	name := s.header.cell(column)
	meant, suggested := meaningOf(name), suggestedBy(name)
	return slices.ContainsFunc(further, func(other int) bool {
		rival := s.header.cell(other)
		switch m {
		case suggestedBy(rival): // the chosen "Source" may be the page with the link, and the rival "URL" the old address
			return true
		case meant: // the chosen column is clearly named
			return false
		case suggested: // "Page" is no clearer than a rival with a noun, as "Current URL", except "Linked from"
			return nouns.MatchString(strings.ToLower(rival)) && !referrer.MatchString(rival)
		}
		return true
	})
}

// describe returns the number of a column, and its name if it has one.
func (s sheet) describe(column int) string {
	if column == none {
		return "no column"
	}
	name := s.header.cell(column)
	if name == "" {
		return fmt.Sprintf("column %d", column+1)
	}
	return fmt.Sprintf("column %d (%.128q)", column+1, name)
}

// width returns the length of the header, or else that of the shortest row that has a whole redirect.
func (s sheet) width() int {
	width := len(s.header.cells)
	if width > 0 {
		return width
	}
	for _, r := range s.list {
		if r.isComplete() && (width == 0 || len(r.cells) < width) {
			width = len(r.cells)
		}
	}
	return width
}
