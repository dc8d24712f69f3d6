package redirectcsv

// Files as people and spreadsheets save them.

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite/redirect/redirectcsv/internal/sheet"
)

// load returns a function that gives the answer to a request, and the text of Lint.
func load(t *testing.T, file string) (ask func(target string) string, warnings string) {
	t.Helper()
	list, err := Parse([]byte(file))
	require.NoError(t, err, file)
	if err := list.Lint(); err != nil {
		warnings = err.Error()
	}
	return func(target string) string {
		w := httptest.NewRecorder()
		list.Handler(nil).ServeHTTP(w, httptest.NewRequest("GET", target, nil))
		return strings.TrimSpace(fmt.Sprint(w.Code, " ", w.Header().Get("Location")))
	}, warnings
}

func TestHeaders(t *testing.T) {
	for _, names := range [][2]string{
		{"from", "to"}, {"FROM", " To "}, {"old", "new"}, {"Old URL", "New URL"}, {"old_url", "new_url"}, {"oldUrl", "newUrl"},
		{"OLDPATH", "NEWPATH"}, {"source", "target"}, {"Source URLs", "Destination"}, {"Redirect from", "Redirect to"},
		{"movedFrom", "redirectsTo"}, {"Old site permalink", "New site permalink"}, {"Old address", "Redirects to"}, {"Old URL (from)", "New URL / path"},
		{"Old location", "New location"}, {"URL", "New URL"}, {"Old URL", "Redirect URL"}, {"URL to redirect", "Destination"},
	} {
		for _, file := range []string{names[0] + "," + names[1] + "\n/old,/new", names[1] + "," + names[0] + "\n/new,/old"} {
			ask, warnings := load(t, file)
			assert.Equal(t, "301 /new", ask("/old"), file)
			assert.Equal(t, "404", ask("/new"), file)
			assert.Empty(t, warnings, file)
		}
	}
}

func TestUnknownHeadersKeepTheOrder(t *testing.T) {
	for _, header := range []string{"a,b", "von,nach", "url,redirect", "location,redirect", "URL to redirect,where", "status,url", "status,HTTP status", "new owner,old title", "old target,new source"} {
		ask, warnings := load(t, header+"\n/old,/new")
		assert.Equal(t, "301 /new", ask("/old"), header)
		assert.Contains(t, warnings, "line 1: the header is not recognised", header)
	}
}

func TestOneNameDoesNotTurnTheColumns(t *testing.T) {
	for _, header := range []string{
		"Short link,Original URL", "short_url,original_url", "Target URL,Redirect URL", "alias,source", "path,origin", "to,x",
		"target,destination", "from,from", "source,original",
	} {
		for _, file := range []string{header + "\n/old,/new", "id," + header + ",status\n7,/old,/new,301"} {
			ask, warnings := load(t, file)
			assert.Equal(t, "301 /new", ask("/old"), file)
			assert.Equal(t, "404", ask("/new"), file)
			assert.Contains(t, warnings, "line 1: the header is not followed", file)
		}
	}
}

func TestOneNameTurnsTheColumnsIfTheCellsAgree(t *testing.T) {
	for file, want := range map[string]string{
		"Destination URL,Short link\nhttps://a.example/new,/old":                       "301 https://a.example/new",
		"Landing page,Old URL,status\nhttps://a.example/new,/old,\n-,/x,410":           "301 https://a.example/new",
		"Short link,Original URL\n/old,https://a.example/new":                          "301 https://a.example/new",
		"Destination URL,Short link\nhttps://a.example/x,/y\n/old,/new":                "301 /new",
		"Target,Slug\nhttp://example.com/old,/new\nhttp://a.example/,http://b.example": "301 /new",
	} {
		ask, _ := load(t, file)
		assert.Equal(t, want, ask("/old"), file)
	}
}

func TestCellsDoNotOverruleTheOtherName(t *testing.T) {
	for _, header := range []string{"Target URL,Redirect", "Destination,Redirect path", "URL,Source", "Link,Original"} {
		ask, warnings := load(t, header+"\nhttp://example.com/old,/new")
		assert.Equal(t, "301 /new", ask("/old"), header)
		assert.Equal(t, "404", ask("/new"), header)
		assert.Contains(t, warnings, "line 1: the header is not followed", header)
	}
}

func TestAPlainNameAndTheCellsOverruleAVagueName(t *testing.T) {
	for _, header := range []string{"URL,From", "Page,Old path", "New URL,Redirect", "To,Redirect path"} {
		ask, _ := load(t, header+"\nhttps://a.example/new,/old")
		assert.Equal(t, "301 https://a.example/new", ask("/old"), header)
	}
}

func TestCellsThatDecideAreReported(t *testing.T) {
	_, warnings := load(t, "Destination URL,Short link\nhttps://a.example/new,/old")
	assert.Contains(t, warnings, `warning: line 1: the header is unclear, so the old address is taken from column 2 ("Short link")`)
}

func TestAddressesWithoutTheirSchemeAreQuoted(t *testing.T) {
	for file, want := range map[string]string{
		"docs.example/old,https://www.example/new,302,TRUE": `line 1: "docs.example/old" is not an address: it needs a scheme`,
		"docs.example/,https://www.example/new":             `line 1: "docs.example/" is not an address: it needs a scheme`,
		"source,target\ndocs.example/old,/new":              `line 2: "docs.example/old" is not an address: it needs a scheme`,
		"docs.example,https://www.example,301":              `line 1: "docs.example" is not an address: it has no leading slash and no scheme`,
	} {
		_, err := Parse([]byte(file))
		assert.ErrorContains(t, err, want, file)
	}
	ask, _ := load(t, "docs.example/referrer,/old,410")
	assert.Equal(t, "410", ask("/old"))
}

func TestComments(t *testing.T) {
	for file, comments := range map[string]int{
		"from,to\n# Old shop\n/x,/y\n  # Spring, summer\n/old,/new\n#": 3,

		"# see shop.example/a\n/old,/new":           1,
		"/x;/y\n# a, b;;\n/old;/new":                1,
		"#/new,/old,301\n/old,/new\n# /new,/x":      2,
		"/old,/new\n# the \"old\" shop":             1,
		"to,from\n# new pages, old shop\n/new,/old": 1,
		"to,from,status\n#/x,/new,410\n/new,/old":   1,
		"status,from,to\n#301,/new,/x\n,/old,/new":  1,
		"/old,/new\n# and/or,/new,/x":               1,
		"id,from,to\n#N/A,/new,\n1,/old,/new":       1,

		"date,from,to\n# 01/05/2026,/old,/x\n02/09/2026,/old,/new": 1,
		"## 01/05/2026,/new,,410\n02/09/2026,/old,/new":            1,
		"seen at,from,to\n#/blog,/new,/x\n/shop,/old,/new":         1,

		"# to,from\n/new,/old":                    0,
		"#,to,from\n1,/new,/old":                  0,
		"id,from,to\n#1 / #2,/old,/new":           0,
		"#12,/old,/new":                           0,
		"ticket,from,to\n#a7,/old,/new":           0,
		"clicks,from,to\n7,/x,/y\n#N/A,/old,/new": 0,
		"#DIV/0!,/old,/new\n7,/x,/y":              0,
		"#2026/17;/old;/new":                      0,
		"ticket,URL,Target\n#2026/17,/old,/new":   0,
	} {
		ask, warnings := load(t, file)
		assert.Equal(t, "301 /new", ask("/old"), file)
		assert.Equal(t, "404", ask("/new"), file)
		if comments == 0 {
			assert.Empty(t, warnings, file)
		} else {
			assert.Contains(t, warnings, fmt.Sprintf("skipped %d line", comments), file)
		}
	}
	for _, file := range []string{"clicks,from,to,status\n7,/x,/y,\n#N/A,/old,,410", "7,/x,/y\n#N/A,/old,,410", "to,from,status\n/y,/x,\n#N/A,/old,410"} {
		ask, _ := load(t, file)
		assert.Equal(t, "410", ask("/old"), file)
	}
}

func TestAddressesWithoutTheirSlashAreQuoted(t *testing.T) {
	for file, want := range map[string]string{
		"old_path_or_query,new_path\nabout us,team":     `line 2: "about us"`,
		"id,old_path_or_query,new_path\n1,a.php?b,/c":   `line 2: "a.php?b"`,
		"Old URL,Leads\n/a,100%.html":                   `line 2: "100%.html"`,
		"old-path-1,new-path-1\nold-path-2,new-path-2":  `line 2: "old-path-2"`,
		"old_path_or_query,new_path\nold-page,new-page": `line 2: "old-page"`,
	} {
		_, err := Parse([]byte(file))
		assert.ErrorContains(t, err, want+" is not an address: it has no leading slash", file)
	}
	for _, file := range []string{"old-page,new-page", "from,to\nold-page,new-page\n/a,/b"} {
		_, warnings := load(t, file)
		assert.Contains(t, warnings, `if "old-page" is an address, it lacks its leading slash`, file)
	}
}

func TestTheColumnsAreDescribed(t *testing.T) {
	for file, want := range map[string][2]string{
		"New URL,URL\n/new,/old": {`column 2 ("URL")`, `column 1 ("New URL")`},
		"/old,/new":              {"column 1", "column 2"},
		"from,status\n/old,410":  {`column 1 ("from")`, "no column"},
	} {
		list, _ := sheet.Read([]byte(file))
		assert.Equal(t, want, [2]string{list.From, list.To}, file)
	}
}

func TestFormsOfAFile(t *testing.T) {
	for _, file := range []string{
		"/old,/new", "/old;/new", "/old\t/new", "\uFEFFto;from\r\n/new;/old\r\n", "from,to\r/x,/y\r/old,/new\r",
		`"from";"to"` + "\n" + `"/old"; "/new"`, "sep=;\nfrom;to\n/old;/new",
		"\n\nto,from\n\n,\n , ,\n/new,/old\n,,\n",
		"Redirects\nto,from\n/new,/old", "Old to new;;\n;;\nto;from;\n/new;/old;", "Redirects of shop.example\n/old,/new",
		"Site:,https://shop.example\nExported 1.2.2026, by Ann\nto,from\n/new,/old", "Source:,Search report\nto,from\n/new,/old",
		"from,to,\n/old,/new,", "/old,/new,moved", "/x,/y\n/old,/new,moved in May", ",/old,/new", "7,/old,/new",
		"No.\tNew URL\tNote\tOld URL\n1\t/new\t\t/old", "from,to,source\n/old,/new,Ann", "from,to,archive\n/old,/new,/other",
		"from;to;note\n/old;/new;see /x,/y", "from,to,type\n/old,/new,page", "from,to,status\n/old,/new",
		"from,to,note\n/old,/new,\"moved,\nand/or renamed\"", "/old,/new\n/a\u200Cb,/c",
	} {
		ask, warnings := load(t, file)
		assert.Equal(t, "301 /new", ask("/old"), file)
		assert.Empty(t, warnings, file)
	}
}

func TestFurtherColumnsWithAddresses(t *testing.T) {
	for file, want := range map[string]string{
		"Referrer,URL,Redirect to\n/x,/old,/new":           "",
		"Section,Page,New URL\n/x,/old,/new":               "",
		"Linked from,URL,New URL\n/x,/old,/new":            "",
		"Old URL,Referrer,Redirect\n/old,/x,/new":          "",
		"Old URL,Old canonical,Redirect URL\n/old,/x,/new": "",
		"Old URL,Staging URL,New URL\n/old,/x,/new":        "",

		"/old,/new,/x":                          "column 3 has addresses too, but the old one is taken from column 1 and the new one from column 2",
		"Old URL,Live,Staging\n/old,/new,/x":    `the new one from column 2 ("Live")`,
		"Source,URL,Target\n/old,/x,/new":       `column 2 ("URL") has addresses too`,
		"Current URL,Page,Target\n/x,/old,/new": `the old one is taken from column 2 ("Page")`,
	} {
		ask, warnings := load(t, file)
		assert.Equal(t, "301 /new", ask("/old"), file)
		assert.Contains(t, warnings, want, file)
		assert.Equal(t, want == "", warnings == "", file)
	}
}

func TestSeparatorsInAddresses(t *testing.T) {
	for file, want := range map[string][2]string{
		"/a;b,/c;d":             {"/a;b", "301 /c;d"},
		"to;x,y\n/a,/b;410":     {"/a", "301 /b;410"},
		"/a;/b,/c":              {"/a;/b", "301 /c"},
		"/a,/b;/c;302":          {"/a", "301 /b;/c;302"},
		"/a\t/b,/c\td":          {"/a%09/b", "301 /c%09d"},
		"/a,\t/b\t":             {"/a", "301 /b"},
		"/a,b;/c,d":             {"/a,b", "301 /c,d"},
		"/a;b,c\t/d;e":          {"/a;b,c", "301 /d;e"},
		`"/a,b","/c?d=1,2",302`: {"/a,b", "302 /c?d=1,2"},
	} {
		ask, _ := load(t, file)
		assert.Equal(t, want[1], ask(want[0]), file)
	}
}

func TestStatuses(t *testing.T) {
	const rows = "/a,/1,301\n/b,/2,302\n/c,/3,307 Temporary Redirect\n/d,/4,308.0\n/e,,410\n/f,/6,\n"
	for _, file := range []string{
		rows, "from,to\n" + rows, "from,to,status\n" + rows, "Old Url,New Url,HTTP Status Code\n" + rows, "from,to,Redirect type\n" + rows,
		"alt,neu,Antwort\n" + rows,
		"/e\t410\t\n/a\t301\t/1\n/b\t302\t/2\n/c\t307\t/3\n/d\t308\t/4\n/f\t\t/6",
		"statusCode;to;from\n410;-;/e\n301;/1;/a\n302;/2;/b\n307;/3;/c\n308;/4;/d\n;/6;/f",
	} {
		ask, _ := load(t, file)
		for target, want := range map[string]string{"/a": "301 /1", "/b": "302 /2", "/c": "307 /3", "/d": "308 /4", "/e": "410", "/f": "301 /6"} {
			assert.Equal(t, want, ask(target), file)
		}
	}
	for _, file := range []string{"/a;;410", "/a,410", "from,status\n/a,410"} {
		ask, _ := load(t, file)
		assert.Equal(t, "410", ask("/a"), file)
	}
}

func TestStatusesInWords(t *testing.T) {
	for file, want := range map[string]string{
		"from;to;type\n/old;/new;PERMANENT\n/sale;/offers;TEMPORARY":                      "307",
		"from,to,status\n/old,/new,301\n/sale,/offers,temporary":                          "307",
		"from,to,Redirect Type\n/old,/new,Permanent (301)\n/sale,/offers,Temporary (302)": "302",
		"from,to,type\n/old,/new,Moved Permanently\n/sale,/offers,temp":                   "307",
		"/old,/new,\n/sale,/offers,Temporary":                                             "307",
		"from,to,type,code\n/old,/new,permanent,301\n/sale,/offers,temporary,302":         "302",
		"from,to,status,code\n/old,/new,permanent,301\n/sale,/offers,temporary,302":       "302",
		"from,to,type,code\n/old,/new,permanent,301\n/sale,/offers,temporary,":            "307",
		"from,to,note\n/old,/new,see the ticket\n/sale,/offers,permanent":                 "301",
	} {
		ask, _ := load(t, file)
		assert.Equal(t, "301 /new", ask("/old"), file)
		assert.Equal(t, want+" /offers", ask("/sale"), file)
	}
	_, err := Parse([]byte("from,to,type\n/old,/new,permanent\n/sale,/offers,proxy"))
	assert.ErrorContains(t, err, "line 3")
}

// The package's documentation states this limit, which follows from skipping the titles above a header.
func TestLaterHeaderDecidesTheOrder(t *testing.T) {
	for row, warns := range map[string]bool{"new-page,old-page": true, "new,old": false} {
		ask, warnings := load(t, "from,to\n"+row+"\n/a,/b")
		assert.Equal(t, "301 /a", ask("/b"), row)
		assert.Equal(t, warns, strings.Contains(warnings, "taken for the header"), row)
	}
}

func TestWarnings(t *testing.T) {
	for file, want := range map[string]struct{ answer, warnings string }{
		"":                            {"404", "no rows"},
		"\uFEFF\n,\n":                 {"404", "no rows"},
		"from,to\nold,new":            {"404", `line 2: this is taken for the header: if "old" is an address`},
		"Redirects\nfrom;to\n":        {"404", "no rows"},
		"from,to,hits\n/a,/b,410":     {"301 /b", `line 1: the column "hits" is not read`},
		"from,to,status\n/a,/b,410":   {"410", "line 2: the status is 410, so the new address is not used"},
		"/b/*.png,/b\n/u/:id,/b":      {"404", "line 2: the old address looks like a pattern, but is matched as it is written"},
		"/x,/y\n/blog/{slug}.html,/b": {"404", "line 2: the old address looks like a pattern, but is matched as it is written"},

		"from,to,note\n/x,/y,\"5 inch\n/a,/b,6\"": {"404", "line 2: a quoted cell goes on"},
		"1;/x;/y;\"\n2;/a;/b;\"":                  {"404", "line 1: a quoted cell goes on"},
		"/a\u200B,/a":                             {"404", `line 1: an address has the invisible character "\u200b": remove it, or write %E2%80%8B`},
	} {
		ask, warnings := load(t, file)
		assert.Equal(t, want.answer, ask("/a"), file)
		assert.Contains(t, warnings, want.warnings, file)
	}
}

func TestANoteOfLintIsNotCalledAPattern(t *testing.T) {
	ask, warnings := load(t, "/a?true=*,/b\n\"/c,/d\",/e\n\"/f;\",/g")
	assert.Equal(t, "301 /b", ask("/a?true=*"))
	assert.Contains(t, warnings, `line 2: "/c,/d" is one path`)
	assert.Contains(t, warnings, `line 3: "/f;" ends in`)
	assert.NotContains(t, warnings, "pattern")
}

func TestASeparateAccentIsNamedAndKept(t *testing.T) {
	ask, warnings := load(t, "/cafe\u0301,/b")
	assert.Contains(t, warnings, `line 1: an address has the accent "\u0301" apart from its letter`)
	assert.Equal(t, "301 /b", ask("/cafe%CC%81"))
	assert.Equal(t, "404", ask("/caf%C3%A9"))

	_, warnings = load(t, "/cafe%CC%81,/b\n/caf\u00E9,/b\n/\u0E14\u0E35,/b")
	assert.NotContains(t, warnings, "accent")
}

func TestFaultyFiles(t *testing.T) {
	for file, want := range map[string]string{
		"from,from,to\n/a,/b,/c":                `line 1: the columns "from" and "from" both name the old address`,
		"Title\nold;new;Target\n/a;/b;/c":       `line 2: the columns "new" and "Target" both name the new address`,
		"#1,/a,/b\n#2,/c,/d\"e":                 "line 2, column 9",
		"/a,/b\n# one,\"two\n/c,/d":             "put the whole cell in quotes",
		"old,new,source\n/a,/b,/c":              "both name the old address",
		"from,to,status,Status\n/a,/b,301,302":  "both name the status",
		"from,to,status\n/a,/b,404":             `line 2: "404" is not a status`,
		"from,to,status\n/a,/b,done":            `line 2: "done" is not a status`,
		"/a,/b,303":                             `line 1: "303" is not a status`,
		"/a,/b,302\n/c,/d,3O2":                  `line 2: "3O2" is not a status`,
		"from,to,status\n/a,,301":               `line 2: "" is not an address`,
		"/a,/b,301\n/a,/b,302":                  "line 2: line 1 gives the same address the status 301",
		"from,to\n/a,/map?at=1,2":               "line 2: wrong number of fields",
		"from,to,note\n/a,/map?at=1,2,in May":   "line 2: wrong number of fields",
		"/a,b,/c":                               `line 1: "b" is not an address`,
		"from,to\nold.html,new.html\n/a,/b":     `line 2: "old.html" is not an address`,
		"old/page,new/page\n/a,/b":              `line 1: "old/page" is not an address`,
		"/lone\n/a,/b":                          `line 1: "" is not an address`,
		"about,contact\nhelp,faq\n/a,/b":        `line 2: "help" is not an address`,
		"/a,/b\"c":                              "line 1, column 6",
		"/web/https://old.example/a,/b":         "write one slash, which matches any number of them",
		"to;from;status\n/b;/a;307\n/a;/b;302":  "line 3: the redirects from here never end",
		"http://h:8080/a,http://h:8080/a?again": "line 1: the redirects from here never end",
	} {
		_, err := Parse([]byte(file))
		assert.ErrorContains(t, err, want, file)
	}
}

func TestRedirectsThatEnd(t *testing.T) {
	for _, file := range []string{
		"http://a.example:8080/a,http://a.example/a", "http://a.example/a,http://a.example:8443/a",
		"/a?p=1,/a", "/a,/b,301\n/b,,410", "/a,/b\n/b,https://new.example/a",
	} {
		load(t, file)
	}
}

func TestALongLoop(t *testing.T) {
	var file strings.Builder
	for i := range 20_000 {
		fmt.Fprintf(&file, "/%d,/%d\n", i, (i+1)%20_000)
	}
	_, err := Parse([]byte(file.String()))
	require.ErrorContains(t, err, "line 1: the redirects from here never end")
	assert.Less(t, strings.Count(err.Error(), "\n"), 10)
}

func TestUTF16NeedsItsMarkAndWholeCharacters(t *testing.T) {
	encode := func(order binary.AppendByteOrder, text string) (data []byte) {
		for _, unit := range utf16.Encode([]rune(text)) {
			data = order.AppendUint16(data, unit)
		}
		return data
	}
	const text = "\uFEFFfrom\tto\r\n/café\t/😀"
	want, faults := sheet.Read([]byte(text))
	require.Empty(t, faults)
	for _, order := range []binary.AppendByteOrder{binary.LittleEndian, binary.BigEndian} {
		data := encode(order, text)
		got, faults := sheet.Read(data)
		assert.Empty(t, faults, order)
		assert.Equal(t, want, got, order)

		for _, cut := range []int{1, 2, 3} {
			_, faults = sheet.Read(data[:len(data)-cut])
			assert.ErrorContains(t, errors.Join(faults...), "a damaged character", order)
		}
		_, faults = sheet.Read(encode(order, "from,to\n/a,/b"))
		assert.ErrorContains(t, errors.Join(faults...), "save it as CSV UTF-8", "%v without its mark", order)
	}
	_, faults = sheet.Read([]byte("\xFF\xFE\x00\x00/\x00\x00\x00"))
	assert.ErrorContains(t, errors.Join(faults...), "save it as CSV UTF-8", "UTF-32")
}
