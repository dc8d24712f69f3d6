package redirectcsv

import (
	"errors"
	"testing"

	"github.com/readdress/readdress/internal/test/stored"
	"github.com/readdress/readdress/rewrite/redirect/redirectcsv/internal/sheet"
)

// The meaning of a file is its rows, each with the answer that a request for its old address gets.
// read_test.go covers the many other names that a column may have.
func TestStoredLists(t *testing.T) {
	type meaning struct {
		Row    sheet.Row
		Answer string
	}
	files := stored.Open(t, "testdata/stored/*.csv", func(data []byte) (rows []meaning, _ error) {
		ask, _ := load(t, string(data))
		list, faults := sheet.Read(data)
		for _, row := range list.Rows {
			rows = append(rows, meaning{row, ask(row.From)})
		}
		return rows, errors.Join(faults...)
	})
	stored.AssertComplete(t, files, stored.Exempt{"sheet.Row.Cut": "a file with such a row is refused"})
}
