package sheet

// This file splits the text into rows and cells.

import (
	"encoding/csv"
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/text/textfile"
)

// maxColumns limits the width of a sheet, because some checks read all rows for each column.
const maxColumns = 256

// A row has cells without spaces around them, and not all of them are empty.
type row struct {
	line  int
	cells []string

	names    int  // the result of countNames, which is slow and often needed
	hidesRow bool // a quoted cell goes on in a line with an address
}

// cell returns "" for a column that the row does not have.
func (r row) cell(column int) string {
	if column < 0 || column >= len(r.cells) {
		return ""
	}
	return r.cells[column]
}

// count returns for how many cells test is true.
func (r row) count(test func(cell string) bool) (n int) {
	for _, cell := range r.cells {
		if test(cell) {
			n++
		}
	}
	return n
}

// isComplete reports whether r has all that a row of the list needs.
func (r row) isComplete() bool {
	addresses := r.count(IsAddress)
	return addresses >= 2 || addresses == 1 && slices.ContainsFunc(r.cells, isStatus)
}

func isFilled(cell string) bool { return cell != "" }

func isText(cell string) bool { return strings.ContainsFunc(cell, unicode.IsLetter) }

// IsAddress reports whether a cell begins as an address does.
func IsAddress(cell string) bool { return isPath(cell) || isURL(cell) }

func isPath(cell string) bool { return strings.HasPrefix(cell, "/") }

func isURL(cell string) bool {
	scheme, _, found := strings.Cut(cell, "://")
	return found && (strings.EqualFold(scheme, "http") || strings.EqualFold(scheme, "https"))
}

// A file is a text that has been split at one separator.
type file struct {
	rows     []row
	comments []row // as far as that is known before the columns are; a faulty one has no cells
	faults   Findings
}

// readFile splits data at the separator that makes sense of the most rows. An address can contain
// any of them, so the comma wins a tie, and wherever it leaves pairs of addresses.
func readFile(data []byte) (f file) {
	text := textfile.Decode(data)
	if !strings.Contains(text, "\n") {
		text = strings.ReplaceAll(text, "\r", "\n") // as in Excel's CSV for the Macintosh
	}
	beginsWithNUL := strings.Contains(text[:min(2, len(text))], "\x00") // as UTF-32 does, and UTF-16 without its mark
	if beginsWithNUL || !utf8.ValidString(text) {
		f.faults.AddAt(firstDamagedLine(text), "the text is not UTF-8, or has a damaged character: check that the file is complete, and save it as CSV UTF-8")
		return f
	}
	best := -1
	for _, separator := range ",;\t" {
		tried := split(text, separator)
		if separator == ',' && isPairs(tried.rows) {
			return tried
		}
		if score := usable(tried.rows); score > best {
			f, best = tried, score
		}
	}
	return f
}

// firstDamagedLine returns the first line that is not UTF-8, or else 1.
func firstDamagedLine(text string) int {
	lines := strings.Split(text, "\n")
	return 1 + max(slices.IndexFunc(lines, func(line string) bool { return !utf8.ValidString(line) }), 0)
}

// isPairs reports whether there are two columns, with nothing but addresses below the first row.
func isPairs(rows []row) bool {
	for i, r := range rows {
		mayBeHeader := i == 0 && len(rows) > 1
		if len(r.cells) != 2 || r.count(IsAddress) != 2 && !mayBeHeader {
			return false
		}
	}
	return len(rows) > 0
}

// usable returns how many rows are complete or are the header.
func usable(rows []row) (n int) {
	for _, r := range rows {
		if r.isComplete() {
			n++
		}
	}
	if namedHeader(rows) >= 0 {
		n++
	}
	return n
}

// addressBelow matches a later line of a cell that looks like a row of the list.
var addressBelow = regexp.MustCompile(`(?i)\n(?:.*[,;\t])? *(?:/|https?://)`)

// labelled matches a line such as "#12,/old,/new", whose faults count although it begins as a comment.
var labelled = regexp.MustCompile(`(?i)^#[^/]*[,;\t] *"?(?:/|https?://)`)

func split(text string, separator rune) (f file) {
	reader := csv.NewReader(strings.NewReader(text))
	reader.Comma, reader.FieldsPerRecord = separator, -1
	reader.TrimLeadingSpace = separator != '\t' // it would skip empty cells
	for {
		start := reader.InputOffset()
		cells, err := reader.Read()
		if err == io.EOF {
			f.setCommentsAside()
			return f
		}
		if fault, ok := errors.AsType[*csv.ParseError](err); ok {
			record := strings.TrimSpace(text[start:reader.InputOffset()])
			isOneLine := !strings.Contains(record, "\n")
			isComment := isOneLine && strings.HasPrefix(record, "#") && !labelled.MatchString(record)
			if isComment {
				f.comments = append(f.comments, row{line: fault.StartLine})
			} else {
				f.faults.AddAt(fault.StartLine, "%w at line %d, column %d: put the whole cell in quotes, and double each quote within it",
					fault.Err, fault.Line, fault.Column)
			}
			continue
		}
		line, _ := reader.FieldPos(0)
		f.add(line, cells)
	}
}

// add adds a row unless it is empty. Empty cells at its end do not count as columns, since a spreadsheet may save thousands.
func (f *file) add(line int, cells []string) {
	r := row{line: line, cells: cells[:min(len(cells), maxColumns)], hidesRow: slices.ContainsFunc(cells, addressBelow.MatchString)}
	for i, cell := range cells {
		cells[i] = strings.TrimSpace(cell)
	}
	if slices.ContainsFunc(cells[len(r.cells):], isFilled) {
		f.faults.AddAt(line, "the row has more than %d columns: delete those that only have notes, "+
			"and give each redirect a line of its own", maxColumns)
	}
	if slices.ContainsFunc(r.cells, isFilled) {
		r.names = r.countNames()
		f.rows = append(f.rows, r)
	}
}
