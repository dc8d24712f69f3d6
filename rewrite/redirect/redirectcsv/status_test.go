package redirectcsv

// Columns that give the status in another way than by a number under "status".

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAColumnOfTrueAndFalse(t *testing.T) {
	for _, name := range []string{"permanent", "Permanent?", "is_permanent", "isPermanent", "Permanent redirect (Y/N)"} {
		for _, cells := range [][2]string{{"true", "false"}, {"TRUE", "FALSE"}, {"Yes", "No"}, {"y", "n"}, {"1", "0"}, {"on", "off"}, {"", "false"}} {
			file := fmt.Sprintf("source,destination,%s\n/old,/new,%s\n/sale,/offers,%s", name, cells[0], cells[1])
			ask, warnings := load(t, file)
			assert.Equal(t, "301 /new", ask("/old"), file)
			assert.Equal(t, "307 /offers", ask("/sale"), file)
			assert.Empty(t, warnings, file)
		}
	}
}

func TestWhichOfSeveralColumnsGivesTheStatus(t *testing.T) {
	for file, want := range map[string]string{
		"from,to,temporary\n/a,/b,true":                  "307 /b",
		"from,to,temporary\n/a,/b,false":                 "301 /b",
		"permanent;von;nach\nfalse;/a;/b":                "307 /b",
		"from,to,permanent\n/a,/b,temporary":             "307 /b",
		"from,to,status,permanent\n/a,/b,302,false":      "302 /b",
		"from,to,status,permanent\n/a,/b,308,maybe":      "308 /b",
		"from,to,status,permanent\n/a,/b,,false":         "307 /b",
		"from,to,status,permanent\n/a,,410,false":        "410",
		"from,to,type,permanent\n/a,/b,permanent,false":  "307 /b",
		"from,to,type,permanent\n/a,/b,temporary,true":   "307 /b",
		"from,to,permanent,temporary\n/a,/b,,yes":        "307 /b",
		"from,to,type,code\n/a,/b,Found,302":             "302 /b",
		"from,to,type\n/a,/b,Found (302)":                "302 /b",
		"from,to,status\n/a,/b,Sommeraktion (302)":       "302 /b",
		"URL,Permanent redirect\n/a,/b":                  "301 /b",
		"from,to,code\n/a,/b,Rebrand (302)\n/c,/d,307\n": "302 /b",
	} {
		ask, _ := load(t, file)
		assert.Equal(t, want, ask("/a"), file)
	}
}

func TestAFlagThatIsNeitherTrueNorFalseIsRefused(t *testing.T) {
	for _, cell := range []string{"FALSCH", "x", "302", "-", "flase"} {
		_, err := Parse([]byte("from,to,permanent\n/a,/b,true\n/c,/d," + cell))
		assert.EqualError(t, err, fmt.Sprintf(`line 3: %q in the column "permanent" is neither true nor false: `+
			"write one of those, or put a number in a column status", cell))
	}
}

func TestTheEndOfAnAddressIsNotTakenForAFlag(t *testing.T) {
	_, err := Parse([]byte("from,to,permanent\n/a,/map?at=1,0,true"))
	assert.ErrorContains(t, err, "line 2: wrong number of fields")
}

func TestACellThatIsMeantAsAStatusIsRefused(t *testing.T) {
	for _, cell := range []string{
		"302.5", "302,5", "Found", "R=302", "R302", "[R=302,L]", "302!", "'302", "3O2", "HTTP 302", "HTTP/1.1 302 Found", "302-temporary", "302: Found",
		"301/302", "See Other", "Gone", "TEMPORARY_REDIRECT", "MovedTemporarily", "StatusFound", "Redirect 307",
	} {
		for _, name := range []string{"code", "type", "Redirect type", "HTTP code"} {
			_, err := Parse(fmt.Appendf(nil, "from;to;%s\n/a;/b;\n/c;/d;%s", name, cell))
			assert.ErrorContains(t, err, fmt.Sprintf("line 3: %q is not a status", cell), name)
		}
	}
	_, err := Parse([]byte("from,to,type,code\n/a,/b,permanent,R=302"))
	assert.ErrorContains(t, err, `line 2: "R=302" is not a status`)
}

func TestOtherCellsMakeNoColumnTheStatus(t *testing.T) {
	for file, warning := range map[string]string{
		"from,to,code\n/a,/b,SKU-17":       "",
		"from,to,code\n/a,/b,13025":        "",
		"from,to,code\n/a,/b,301302":       "",
		"from,to,type\n/a,/b,template":     "",
		"from,to,type\n/a,/b,permalink":    "",
		"from,to,type\n/a,/b,redirect":     "",
		"from,to,type\n/a,/b,Lost & found": "",
		"from,to,note\n/a,/b,Found":        "",

		"from,to,code\n/a,/b,R-301":                     `line 1: the column "code" is not read`,
		"from,to,code\n/a,/b,SKU-302":                   `line 1: the column "code" is not read`,
		"from,to,code\n/a,/b,200":                       `line 1: the column "code" is not read`,
		"from,to,type\n/a,/b,Rebrand (302)\n/c,/d,page": `line 1: the column "type" is not read`,
		"von,nach,Notiz\n/a,/b,Rebrand (302)\n/c,/d,":   `line 1: the column "Notiz" is not read`,
		"/a,/b,Rebrand (410)":                           "line 1: column 3 is not read",
	} {
		ask, warnings := load(t, file)
		assert.Equal(t, "301 /b", ask("/a"), file)
		assert.Contains(t, warnings, warning, file)
		assert.Equal(t, warning == "", warnings == "", file)
	}
}
