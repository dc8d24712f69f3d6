package sheet

// This file splits the text into rows and cells.

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// A row has cells without spaces around them, and not all of them are empty.
type row struct {
	line  int
	cells []string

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

// isComment reports whether r begins with "#", other than in a column of its own that numbers or labels
// the rows, as in "#,from,to" and "#12,/old,/new".
func (r row) isComment() bool {
	first := r.cells[0]
	isNumbering := first == "#" && r.count(isFilled) > 2
	isLabel := r.isComplete() && !strings.Contains(first, "/")
	return strings.HasPrefix(first, "#") && !isNumbering && !isLabel
}

func isFilled(cell string) bool { return cell != "" }

// IsAddress reports whether a cell begins as an address does.
func IsAddress(cell string) bool {
	scheme, _, isURL := strings.Cut(cell, "://")
	return strings.HasPrefix(cell, "/") || isURL && (strings.EqualFold(scheme, "http") || strings.EqualFold(scheme, "https"))
}

// readRows splits data at the separator that makes sense of the most rows. An address can contain
// any of them, so the comma wins a tie, and wherever it leaves pairs of addresses.
func readRows(data []byte) (rows []row, faults []error) {
	if !utf8.Valid(data) {
		return nil, []error{errors.New("the text is not UTF-8: save it as CSV UTF-8")}
	}
	data = bytes.TrimPrefix(data, []byte("\uFEFF")) // spreadsheets write that mark
	if !bytes.Contains(data, []byte("\n")) {
		data = bytes.ReplaceAll(data, []byte("\r"), []byte("\n")) // as in Excel's CSV for the Macintosh
	}
	best := -1
	for _, separator := range ",;\t" {
		tried, triedFaults := split(data, separator)
		if separator == ',' && isPairs(tried) {
			return tried, triedFaults
		}
		if score := usable(tried); score > best {
			rows, faults, best = tried, triedFaults, score
		}
	}
	return rows, faults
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

func split(data []byte, separator rune) (rows []row, faults []error) {
	reader := csv.NewReader(bytes.NewReader(data))
	reader.Comma, reader.FieldsPerRecord = separator, -1
	reader.TrimLeadingSpace = separator != '\t' // it would skip empty cells
	for {
		start := reader.InputOffset()
		cells, err := reader.Read()
		if err == io.EOF {
			return withoutComments(rows), faults
		} else if err != nil {
			text := bytes.TrimSpace(data[start:reader.InputOffset()])
			isOneLine := !bytes.Contains(text, []byte("\n"))
			isComment := isOneLine && bytes.HasPrefix(text, []byte("#")) && !labelled.Match(text)
			if !isComment {
				faults = append(faults, fmt.Errorf("%w: put the whole cell in quotes, and double each quote within it", err))
			}
			continue
		}
		hidesRow := slices.ContainsFunc(cells, addressBelow.MatchString)
		for i, cell := range cells {
			cells[i] = strings.TrimSpace(cell)
		}
		if slices.ContainsFunc(cells, isFilled) {
			line, _ := reader.FieldPos(0)
			rows = append(rows, row{line, cells, hidesRow})
		}
	}
}
