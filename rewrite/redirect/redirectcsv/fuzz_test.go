package redirectcsv

import (
	"bytes"
	"encoding/csv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite/redirect/redirectcsv/internal/sheet"
)

// saved returns rows as a spreadsheet saves them. The bits of style choose among the ways to do that.
func saved(t *testing.T, rows []sheet.Row, style byte) []byte {
	var file bytes.Buffer
	if style&1 != 0 {
		file.WriteString("\uFEFF")
	}
	w := csv.NewWriter(&file)
	w.UseCRLF, w.Comma = style&2 != 0, rune(",;\t"[style/8%3])
	var records [][]string
	for _, r := range append([]sheet.Row{{From: "from", To: "to", Status: "status"}}, rows...) {
		if style&4 != 0 {
			r.From, r.To = r.To, r.From
		}
		records = append(records, []string{r.From, r.To, r.Status})
	}
	require.NoError(t, w.WriteAll(records))
	return file.Bytes()
}

// cellsOf returns the rows of a file without their lines.
func cellsOf(list sheet.List) []sheet.Row {
	for i := range list.Rows {
		list.Rows[i].Line = 0
	}
	return list.Rows
}

// FuzzRead checks that no file causes a panic, and that the rows of a valid one are the same after
// a spreadsheet has saved them again.
func FuzzRead(f *testing.F) {
	for i, file := range []string{
		"from,to\n/old,/new\n/a?b=1,https://shop.example/#top",
		"Redirects\r\n\r\nNew URL;Old URL;Status\r\n/new;\"/a;b,c\";302 Found\r\n;/gone;410",
		"\uFEFF# to,from\n#12\t/old\t/new\n#N/A\t/é\t/\"",
		"/old,/new\r/a,/b,301.0\r", "\"/a\n/b,/c", "\xff",
	} {
		f.Add([]byte(file), byte(5*i))
	}
	f.Fuzz(func(t *testing.T, file []byte, style byte) {
		_, err := Parse(file)
		if err != nil {
			return
		}
		list, _ := sheet.Read(file)
		rows := cellsOf(list)
		for _, r := range rows {
			if strings.Contains(r.From+r.To, "\r") {
				t.Skip("package csv does not keep a carriage return in a cell")
			}
		}
		again := saved(t, rows, style)
		list, faults := sheet.Read(again)
		require.Empty(t, faults, "%q", again)
		require.Equal(t, rows, cellsOf(list), "%q", again)
	})
}
