package sheet

// This file finds the status of a row. It can be a number, a word such as "temporary", or a flag:
// true or false in a column with a name such as "permanent" (flags.go). Three tests tell which column has numbers:
//
//	cell            isStatus  isPlainStatus  isFaultyStatus
//	301             yes       yes            no
//	Rebrand (301)   yes       no             no
//	R=302, Found    no        no             yes
//	SKU-17          no        no             no

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// temporary is the status of a row that only says that it is not permanent.
const temporary = "307"

// statusText matches a status as 301, 301.0, "301 Moved Permanently" or "Temporary (302)".
var statusText = regexp.MustCompile(`^(?:[\pL ]+ \()?([34]\d\d)(?:\)|[.,]0+| [\pL ()-]+)?$`)

func isStatus(cell string) bool { return statusText.MatchString(cell) }

func isGone(cell string) bool { return strings.HasPrefix(cell, "410") && isStatus(cell) }

// statusWord matches the words that some tools write in place of a status.
var statusWord = regexp.MustCompile(`(?i)^(?:moved )?(temp|perm)(?:orary|orarily|anent|anently)?(?: redirect)?$`)

const (
	statusNumber = `r?(?:3[0o]\d|410)(?:[.,]\d+)?` // also with Apache's R, and with the letter o for a zero
	statusPhrase = `found|gone|see.?other|temp(?:or\pL+)?|perm(?:anen\pL+)?`
	statusFiller = `http(?:/[\d.]+)?|status|code|redirect(?:ion)?|moved?|r ?=|[^\pL\d]`
	apacheFlags  = `l|nc|ne|qsa`
)

// statusTerms matches a cell that speaks of a status and of nothing else, even if that cannot be read:
// 302.5, Found or [R=302,L], but not SKU-302 or "Rebrand (301)".
var statusTerms = regexp.MustCompile(`(?i)^(?:` + statusFiller + `)*(?:` + statusNumber + `|` + statusPhrase + `)` +
	`(?:` + statusFiller + `|` + statusPhrase + `|` + apacheFlags + `|\W(?:` + statusNumber + `))*$`)

// statusHint matches a cell that has a status among other text, or one that is no redirect.
var statusHint = regexp.MustCompile(`(?i)\b(?:200|30\d|410)\b|tempor`)

// isPlainStatus is like isStatus, but is false for a note such as "Rebrand (301)".
func isPlainStatus(cell string) bool {
	return isStatus(cell) && (unicode.IsDigit(rune(cell[0])) || statusTerms.MatchString(cell))
}

// isFaultyStatus reports whether a cell is meant as a status, but is in no form that can be read.
func isFaultyStatus(cell string) bool {
	return statusTerms.MatchString(cell) && !isStatus(cell) && !statusWord.MatchString(cell)
}

// statusOf returns the status of a row, or "" for the default. A number wins over words and flags.
// Among those, one that says temporary wins, because browsers remember a permanent redirect.
func (c columns) statusOf(r row) (string, error) {
	cell := cmp.Or(r.cell(c.status), r.cell(c.words))
	word := statusWord.FindStringSubmatch(cell)
	if word == nil && cell != "" {
		return statusText.ReplaceAllString(cell, "$1"), nil
	}
	if word != nil && strings.EqualFold(word[1], "temp") {
		return temporary, nil
	}
	for _, f := range c.flags {
		isTemporary, err := f.saysTemporary(r.cell(f.column))
		if err != nil {
			return "", err
		}
		if isTemporary {
			return temporary, nil
		}
	}
	return "", nil
}

// guessStatus returns a column that is not called status but plainly has statuses, or none. If the header is
// recognised, a column with a name such as "hits" is not taken, because its 301 may be any number.
// words is the column that says temporary or permanent, or none.
func (s sheet) guessStatus(isRecognised bool, words int) int {
	statuses := s.count(isStatus)
	plain := s.count(isPlainStatus)
	filled := s.count(isFilled)
	faulty := none
	for column := range len(filled) {
		name := s.header.cell(column)
		isLikeCode := meaningOf(name) == maybeStatus
		hasMostlyStatuses := statuses[column] > 0 && 2*statuses[column] >= filled[column] // a few other cells would be typing mistakes
		mayGoByCells := name == "" || !isRecognised
		switch {
		case plain[column] > 0 && (isLikeCode || hasMostlyStatuses && mayGoByCells):
			return column
		case column == words:
		case isLikeCode && s.has(column, isFaultyStatus):
			faulty = column // a later column with valid statuses still wins
		case hasMostlyStatuses, isLikeCode && s.has(column, statusHint.MatchString):
			s.warnings.AddAt(max(s.header.line, 1), "%s is not read: if it has the status, call it status", s.nameOrNumber(column))
		}
	}
	return faulty
}

// nameOrNumber returns how a message refers to a column.
func (s sheet) nameOrNumber(column int) string {
	name := s.header.cell(column)
	if name == "" {
		return s.describe(column)
	}
	return fmt.Sprintf("the column %.128q", name)
}

// has reports whether test is true for a cell of a column that is not empty.
func (s sheet) has(column int, test func(cell string) bool) bool {
	return slices.ContainsFunc(s.list, func(r row) bool { return r.cell(column) != "" && test(r.cell(column)) })
}

// wordColumn returns the first column with a statusWord that has nothing else, or whose name is like "type", or none.
func (s sheet) wordColumn() int {
	words, filled := s.count(statusWord.MatchString), s.count(isFilled)
	for column := range len(words) {
		m := meaningOf(s.header.cell(column))
		if words[column] > 0 && (words[column] == filled[column] || m == status || m == maybeStatus) {
			return column
		}
	}
	return none
}
