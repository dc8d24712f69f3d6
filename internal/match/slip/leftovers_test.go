package slip

import (
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestLeftover(t *testing.T) {
	for _, c := range []struct {
		kind   Text
		text   string
		want   string
		offset int
	}{
		{Path, "/caf\uFFFD/a", "could not be decoded", 4},
		{Value, "a\uFFFD", "could not be decoded", 1},
		{Path, "/v/<no value>/a", `placeholder "<no value>"`, 3},
		{Name, "{{ .Values.x }}", "placeholder", 0},
		{Value, "Bearer {{token}}", "placeholder", 7},
		{Path, "/<%= prefix %>", "placeholder", 1},
		{Path, "/$(PREFIX)/a", "placeholder", 1},
		{Value, "Bearer ${TOKEN}", "placeholder", 7},
		{Host, "“a.example”", "curly quote “", 0},
		{Path, "/gone 410", `ends in " 410"`, 5},
		{OnlyName, "yes", "not a switch", 0},
		{Path, "“/api”", "curly quote “", 0},
		{Path, "/api”", "curly quote ”", 4},
		{Regex, "‘/a|/b’", "curly quote ‘", 0},
		{Value, "„always“", "curly quote „", 0},
		{Path, `"/api"`, `the quote "`, 0},
		{Path, `/api"`, `the quote "`, 4},
		{DeadRegex, "^/a$, ^/b$", "one path", 4},
		{Regex, "'/old'", "the quote '", 0},
		{Name, "'token'", "the quote '", 0},
		{Path, "/api ", `" " at one end`, 4},
		{Path, "\uFEFF/api", `"\ufeff" at one end`, 0},
		{Regex, "^/a$|^/b$\n", `"\n" at one end`, 9},
		{Name, " token", `" " at one end`, 0},
		{Value, "always\n", `"\n" at one end`, 6},
		{Value, "always\u200B", `"\u200b" at one end`, 6},
		{Path, "/a, /b", `one path, although it has ", /"`, 2},
		{Path, "/a,/b", "one path", 2},
		{Path, "/a /", "one path", 2},
		{Path, "/old https://new.example/", "one path", 4},
		{Path, "/new 302", `ends in " 302"`, 4},
		{Path, "/new?a=1  301!", `ends in "  301!"`, 8},
		{Path, "/index.html 200", `ends in " 200"`, 11},
		{Path, "/new permanent;", `ends in " permanent;"`, 4},
		{Path, "/$1 break", `ends in " break"`, 3},
		{Path, "/new last;", `ends in " last;"`, 4},
		{Path, "/new [R=301,L]", `ends in " [R=301,L]"`, 4},
		{Path, "/new;", `ends in ";"`, 4},
		{OnlyName, "true", "not a switch", 0},
		{Name, "False", "not a switch", 0},
		{Name, "?token", `"?" as part`, 0},
		{Name, "debug=1", `"=" as part`, 5},
		{Name, "ids%5B%5D", `"%5B" as part`, 3},
		{OnlyName, "a, token", `one name, although it has ","`, 1},
		{OnlyName, "a token", `one name, although it has " "`, 1},
	} {
		note, offset := c.kind.Leftover(c.text, strconv.Quote)
		if assert.NotNil(t, note, c.text) {
			assert.ErrorContains(t, note, c.want)
			assert.Equal(t, c.offset, offset, c.text)
			assert.True(t, IsNote(note), c.text)
		}
	}
}

func TestSoundTextHasNoLeftover(t *testing.T) {
	for kind, texts := range map[Text][]string{
		Path: {
			"", "/", "/My Documents", "/Input / Output", "/l’été", "/students’", "/wiki/“Heroes”", `/q?s="a"`, "/users('7')", "/a,b/c", "/a;v=1;",
			"/R&amp;", "/${LANG}/a", "/Error 404", "/Top 200", "/at last", "/photo [Large]", "/a%20", "/q?in=/a,/b", "/a<b", "/日本語", "/\u0D28\u0D4D\u200D",
		},
		Regex:     {`^/a/([^ /]+)$`, `^/([^,/]+);$`, `^/a{2}{3}`, `'`, `'([^']*)'`},
		DeadRegex: {`^/café/[^ /]+$`, `^/l’été`, `^/kids’`, `^/download /$`},
		Name:      {"City, State", "ids[]", "100%", "$filter", "trueType"},
		OnlyName:  {"token", "a.b", "no"},
		Host:      {"bücher.example"},
		Value:     {`"33a64df5"`, `W/"1"`, "Bearer ", "/a, /b", "true", "a=b", `{"a":{"b":1}}`, "it’s", "\u00A0", "<b>"},
		0:         {"<no value>"},
	} {
		for _, text := range texts {
			note, _ := kind.Leftover(text, strconv.Quote)
			assert.Nil(t, note, text)
		}
	}
}

func TestIsPatternValue(t *testing.T) {
	for _, value := range []string{"*", "*bot*", "Mozilla*", "^v2", "https://*.shop.example", ".*Mobile.*", "v.+", "(dev|test)", "dev|test", "v1|v2", "[0-9]+", `\d+`} {
		assert.True(t, IsPatternValue(value), value)
	}
	for _, value := range []string{"", "always", "auth0|42", "application/ld+json", "c++", "2*3=6", "a[1]", "x^2", `C:\data`} {
		assert.False(t, IsPatternValue(value), value)
	}
}
