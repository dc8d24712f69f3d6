package sheet

// This file finds the header, and reads the names of the columns.

import (
	"regexp"
	"slices"
	"strings"
)

// A meaning is what the name of a column says that it has.
type meaning string

const (
	unknown     meaning = ""
	oldAddress  meaning = "old address"
	newAddress  meaning = "new address"
	status      meaning = "status"
	maybeStatus meaning = "type"
)

// meanings has the words that give a name its meaning.
var meanings = map[meaning][]string{
	oldAddress:  strings.Fields("from old source src origin original legacy previous former before request requested broken"),
	newAddress:  strings.Fields("to new target destination dest dst after final replacement"),
	status:      strings.Fields("status"),
	maybeStatus: strings.Fields("code type http response"),
}

// fillers are the words that may stand beside those. Any other makes a name unknown, as "old title" is.
var fillers = strings.Fields(`url uri path address link perma page location slug route href site website web
	redirect moved full relative absolute required optional the`)

var (
	hump  = regexp.MustCompile(`(\p{Ll})(\p{Lu})`)
	gap   = regexp.MustCompile(`\PL+`)
	nouns = regexp.MustCompile(`(url|uri|path|address|link|page|status|redirect)(?:(?:s|es|ed|ion)\b)?`)
)

// referrer matches the name for the page that has a link to the old address.
var referrer = regexp.MustCompile(`(?i)linked.?from`)

// maxName is the most bytes of a name that has a meaning. Names are read many times, which is slow for a long text.
const maxName = 256

// splitWords returns the words of names such as "Old URLs", "old_url", "movedFrom" and "oldurl", in
// lower case and without endings. A longer text than maxName has none.
func splitWords(name string) []string {
	if len(name) > maxName {
		return nil
	}
	name = hump.ReplaceAllString(name, "$1 $2")
	name = gap.ReplaceAllString(strings.ToLower(name), " ")
	return strings.Fields(nouns.ReplaceAllString(name, " $1 "))
}

// lettersOf returns only the letters of a name, in lower case.
func lettersOf(name string) string { return gap.ReplaceAllString(strings.ToLower(name), "") }

// meaningOf returns the meaning of the name of a column.
func meaningOf(name string) meaning {
	if mayBeAddress(name) || referrer.MatchString(name) {
		return unknown
	}
	list := splitWords(name)
	if i := slices.Index(list, "to"); i >= 0 && slices.Contains(list[i:], "redirect") {
		return unknown // the URL to redirect is the old one
	}
	found := make(map[meaning]bool)
	for _, word := range list {
		if m := meaningOfWord(word); m != unknown {
			found[m] = true
		} else if !slices.Contains(fillers, word) {
			return unknown
		}
	}
	if found[status] {
		delete(found, maybeStatus) // as in "status code"
	}
	if len(found) == 1 {
		for m := range found {
			return m
		}
	}
	return unknown
}

// suggestedBy returns what a name such as "URL" or "Redirect URL" usually means. By itself that is too
// weak to overrule the order of two columns, but it chooses among more.
func suggestedBy(name string) meaning {
	switch strings.Join(splitWords(name), " ") {
	case "url", "uri", "path", "address", "page", "link", "url to redirect":
		return oldAddress
	case "redirect", "redirect url", "redirect uri", "redirect path":
		return newAddress
	}
	return unknown
}

// pointsTo reports whether a name means or suggests m.
func pointsTo(name string, m meaning) bool { return meaningOf(name) == m || suggestedBy(name) == m }

// namesConflict reports whether one of the names that are taken for the old and the new address says the
// opposite. A "Target" may be the broken link, but a word such as "from" or "new" leaves no doubt.
func namesConflict(from, to string) bool {
	isPlain := func(word string) bool { return slices.Contains([]string{"from", "old", "to", "new"}, word) }
	leavesNoDoubt := func(name string, m meaning) bool {
		return meaningOf(name) == m && slices.ContainsFunc(splitWords(name), isPlain)
	}
	if leavesNoDoubt(from, oldAddress) || leavesNoDoubt(to, newAddress) {
		return false
	}
	return pointsTo(from, newAddress) || pointsTo(to, oldAddress)
}

func meaningOfWord(word string) meaning {
	for m, list := range meanings {
		if slices.Contains(list, word) {
			return m
		}
	}
	return unknown
}

// mayBeAddress reports whether a cell may be an address, even one that lacks its beginning.
func mayBeAddress(cell string) bool {
	return IsAddress(cell) || strings.ContainsAny(cell, "/.") && !strings.Contains(cell, " ")
}

// preamble returns the rows before the first complete one.
func preamble(rows []row) []row {
	if i := slices.IndexFunc(rows, row.isComplete); i >= 0 {
		return rows[:i]
	}
	return rows
}

func namesAddress(cell string) bool {
	return meaningOf(cell) == oldAddress || meaningOf(cell) == newAddress
}

// countNames returns how many cells name the old or the new address, or 0 if r cannot be a header.
func (r row) countNames() int {
	if r.count(isFilled) < 2 || r.count(IsAddress) > 0 {
		return 0
	}
	return r.count(namesAddress)
}

// isNamed reports whether r can be a header that names the old or the new address.
func (r row) isNamed() bool { return r.names > 0 }

// isSlug reports whether a cell is like "old-page" or "page2", which may be a name or a path.
func isSlug(cell string) bool {
	return strings.ContainsAny(cell, "-0123456789") && !strings.Contains(cell, " ")
}

// namedHeader returns the index of the row that names the old or the new address, or -1. If a title
// does too, the later row counts. But if no row is complete, the later ones may be paths without
// their slashes, such as "old-page,new-page", so they have to be as good a header.
func namedHeader(rows []row) int {
	above, found := preamble(rows), -1
	for i, r := range above {
		switch {
		case !r.isNamed():
		case found < 0, len(above) < len(rows):
			found = i
		case r.count(isSlug) == 0 && r.names >= rows[found].names:
			found = i
		}
	}
	return found
}

// warnOfDoubtfulHeader warns if the header, which is one of rows, may be a redirect without its slashes.
func (s sheet) warnOfDoubtfulHeader(rows []row) {
	header := s.header
	hasRival := slices.ContainsFunc(preamble(rows), func(r row) bool { return r.line < header.line && r.isNamed() })
	hasList := slices.ContainsFunc(rows, row.isComplete)
	cell, isDoubtful := header.cell(0), hasRival && !hasList
	if header.count(isSlug) >= 2 {
		cell = header.cells[slices.IndexFunc(header.cells, isSlug)]
		isDoubtful = hasRival || !hasList || strings.ContainsAny(cell, "0123456789")
	}
	if isDoubtful {
		s.warnings.AddAt(header.line, "this is taken for the header: if %.128q is an address, it lacks its leading slash", cell)
	}
}

// cutHeader returns the header, which may be zero, and the rows below it and the titles. Unless a
// header shows where the list begins, a row that may be a faulty part of it is no title.
func cutHeader(rows []row) (header row, list []row) {
	if i := namedHeader(rows); i >= 0 {
		return rows[i], rows[i+1:]
	}
	for i, r := range rows {
		isLone := r.count(isFilled) == 1
		switch {
		case isLone && r.count(mayBeAddress) == 0:
		case header.line == 0 && !strings.ContainsAny(strings.Join(r.cells, ""), "/."):
			header = r
		default:
			return header, rows[i:]
		}
	}
	return header, nil
}
