package document

// Syntax errors: where they are, which package yaml seldom says, and what to do.

import (
	"strings"
	"testing"
)

func TestSyntax(t *testing.T) {
	for document, want := range map[string]string{
		"kind: x\na: [b\n":                                   "f:2:1: this is not YAML: did not find expected ',' or ']': write ]",
		"kind: x\na: [b\nc: d\n":                             "f:2:1: this is not YAML: did not find expected ',' or ']': write ]",
		"kind: x\nm:\n  a: {b: 1\nc: d\n":                    "f:3:3: this is not YAML: did not find expected ',' or '}': write }",
		"kind: x\nm:\n  a: 1\n  b: 2\n c: 3\nd: 4\n":         "f:5:2: this is not YAML: did not find expected key: indent this line",
		"kind: x\nm:\n  s:\n    a: 1\n\n   b: 2\n":           "f:6:4: this is not YAML: did not find expected key: indent this line",
		"a: 1\n---\n\n\nm:\n    a: \"b\" c\n    d: 'e\nf'\n": "f:6:5: this is not YAML: did not find expected key: indent this line like the keys beside it, and write nothing after a closing quote",
		"l:\n  - a\n  - b\n  c: 1\n":                         "f:4:3: this is not YAML: did not find expected '-' indicator: indent this line",
		"kind: Secret\na: *b\n":                              "f:2:4: this is not YAML: unknown anchor: put a string",
		"kind: x\na: *b\n":                                   "f:2:4: this is not YAML: unknown anchor 'b' referenced: put a string",
		"a: &c 1\nd: *c\n---\nl: [x, *b]\nb: &b 1\n":         "f:4:8: this is not YAML: unknown anchor 'b' referenced: put a string",
		"kind: x\nhost: *.example\n":                         "f:2:7: this is not YAML: did not find expected alphabetic or numeric character: put a string that begins with * or & in quotes",
		"kind: x\na: \"\\\\b\\d\"\n":                         "f:2:8: this is not YAML: found unknown escape character: write \\\\ for a backslash, or put the string in single quotes",
		"kind: x\na: \"\\/b\"\n":                             "f:2:5: this is not YAML: \\/ is an escape of JSON: write the character itself in its place",
		"a: \"\\u00e9\\n\\ud83d\\ude00\"\n":                  "f:1:13: this is not YAML: \\ud83d\\ude00 is an escape of JSON: write the character itself in its place",
		"a: ['\\d', \"\\/b\"]\n":                             "f:1:12: this is not YAML: \\/ is an escape of JSON",
		"a: ['\\/', \"\\d\"]\n":                              " this is not YAML: found unknown escape character: write a plain slash",
		"a: \"\\\\/b\\d\"\n":                                 " this is not YAML: found unknown escape character: write \\\\ for a backslash",
		"kind: x\na@b: @c\n":                                 "f:2:6: this is not YAML: found character that cannot start any token: put a string",
		"kind: x\na: b: c\n":                                 "f:2:1: this is not YAML: mapping values are not allowed in this context: put a string with a colon in quotes",
		"kind: x\nfoo\nbar: y\n":                             "f:2:1: this is not YAML: could not find expected ':'",
		"kind: x\na: 'b\nc: d\n":                             "f:2:1: this is not YAML: found unexpected end of stream: write the closing quote",
		"a: !x!y z\n":                                        "f:1:4: this is not YAML: found undefined tag handle: put a string that begins with ! in quotes",
		"kind: x\nm:\n a: !x!y z\n":                          "f:3:5: this is not YAML: found undefined tag handle: put a string that begins with ! in quotes",
		"kind: x\nspec:\n  {{- if .x }}\n":                   "f:3:3: this is not YAML: this looks like a Helm template: render it",
		"kind: x\na: - b\n":                                  "f:2:1: this is not YAML: block sequence entries are not allowed in this context: begin the list on the next line",
		"a: \"x\nb: c\n":                                     "f:1:1: this is not YAML: found unexpected end of stream: write the closing quote",
		"a: [b\nc: d\n":                                      "f:1:1: this is not YAML: did not find expected ',' or ']': write ]",
		"kind: x\na: [b, #c]\n\n":                            "f:2:1: this is not YAML: did not find expected node content",
		"kind: x\nm:\n  a: 'b\n  c: d\n  e: 'f'\n":           "f:3:3: this is not YAML: after the quoted string that begins here, did not find expected key: write its closing quote",
		"kind: x\na: \"b\nc: d\ne: {f: \"/x\", g: h}\n":      "f:2:1: this is not YAML: after the quoted string that begins here, mapping values are not allowed in this context: write",
		"a: 'b\n---\nc: d\n":                                 "f:1:1: this is not YAML: found unexpected document indicator: write the closing quote before",
		"kind: x\nm:\n  a: b\n\n \t c: d\n":                  "f:5:2: this is not YAML: there is a tab: YAML is indented by spaces",
		" kind: x\na: b\n":                                   "f:2:1: this is not YAML: did not find expected <document start>: indent this line like the first one",
		"kind: x\nl:\n  - a: |)(.*)\n":                       "f:3:8: this is not YAML: did not find expected comment or line break: put a string that begins with | or > in quotes",
		"kind: x\na: \"\\xyz\"\n":                            "f:2:1: this is not YAML: did not find expected hexdecimal number: write \\\\ for a backslash",
		"{kind: x":                                           "f:1:1: this is not YAML: did not find expected ',' or '}'",
	} {
		for _, text := range []string{document, strings.ReplaceAll(document, "\n", "\r\n"), strings.ReplaceAll(document, "\n", "\u0085")} {
			want := want
			if strings.Contains(text, "\u0085") {
				want = want[strings.Index(want, " this"):] // editors see one line
			}
			_, err := Parse("f", []byte(text))
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%q: %v, want %q", text, err, want)
			}
		}
	}
}

// The advice names a line above only if the fault is there.
func TestSyntaxPointsAbove(t *testing.T) {
	const (
		orLess = "; if that line has only a value, indent this one less"
		colon  = "write a colon after the key on the line above" + orLess
		dash   = "write a space after the dash on the line above"
		indent = "this key is indented more than the one on the line above, which has a value: indent the two alike, " +
			"or put that value in quotes if it goes on here"
		quotes = "put a string with a colon in quotes, or correct the indentation"
		own    = "indent this line like the keys beside it, and write nothing after a closing quote"
	)
	for document, want := range map[string]string{
		"m:\n  name shop\n  b: c\n":                  colon,
		"m:\n  name shop # a: b\n  b: c\n":           colon,
		"m:\n  name \"shop\"\n  \"b\": c\n":          colon,
		"apiVersion v1\nkind: x\n":                   strings.TrimSuffix(colon, orLess),
		"hosts:\n  - a.example\n    secretName: x\n": colon,
		"m:\n  labels\n    b: c\n":                   colon,
		"m:\n  rules\n  - host: a\n":                 colon,
		"l:\n- host a\n  http:\n":                    colon,
		"m:\n  name shop\n\n  # a\n  b: c\n":         "write a colon after the key on the line that is 3 lines above" + orLess,
		"l:\n- hosts\n  - a\n  secretName: b\n":      "write a colon after the key on the line that is 2 lines above" + orLess,
		"l:\n  -host: a\n    http:\n":                dash,
		"l:\n-host: \"a\"\n  http:\n":                dash,
		"l:\n-hosts:\n  - a\n  b: c\n":               "write a space after the dash on the line that is 2 lines above",
		"m:\nl:\n  - a\n  b: c\n":                    indentLikeItems + ", or indent the key on the line that is 2 lines above like this one",
		"m:\nname: shop\n  b: c\n":                   indent,
		"m:\n name: \"shop\"\n  b: c\n":              indent,
		"l:\n- a: b\n   c: d\n":                      indent,
		"m:\n  a: b\n  c: d: e\n":                    quotes,
		"m:\n  a: b\n    and then: c\n":              quotes,
		"m:\n  a: |\n    text\n b: c\n":              own,
		"m:\n  l:\n  - a\n b: c\n":                   own,
		"m:\n  a: [\n    b\n  ]\n   c: d\n":          own,
		"m:\n  a: b\n  c: \"d\" e\n":                 own,
	} {
		for _, text := range []string{document, strings.ReplaceAll(document, "\n", "\r\n")} {
			_, err := Parse("f", []byte(text))
			if err == nil || !strings.HasSuffix(err.Error(), ": "+want) {
				t.Errorf("%q: %v, want %q", text, err, want)
			}
		}
	}
}

// TestSyntaxJSON has files that are JSON but for a fault, of which package yaml
// would say where the outermost object begins.
func TestSyntaxJSON(t *testing.T) {
	for document, want := range map[string]string{
		"{\n \"kind\": \"x\"\n \"a\": [1],\n \"b\": 2\n}\n": `f:3:2: this is not JSON: invalid character '"' after object key:value pair`,
		"[{\"kind: \n \"x\": 3,\n \"y\": 4}]\n":             `f:1:10: this is not JSON: invalid character '`,
		"\ufeff{\"a\": \"x\"\n 1}":                          "f:2:2: this is not JSON: invalid character '1' after object key:value pair",
		"{\"a\":\n [1\n\n":                                  "f:2:3: this is not JSON: the file ends here, before all brackets and braces are closed",
		"{\"a\": 1}\n---\na: [b\n":                          "f:3:1: this is not YAML: did not find expected ',' or ']'",
		"{\"a\": 1,\n 'b': [2}\n":                           "f:2:2: this is not JSON: invalid character '\\'' looking for",
		"{a: 1,\n \"b\": [2}\n":                             "f:2:2: this is not YAML: did not find expected ',' or ']'",
	} {
		for _, text := range []string{document, strings.ReplaceAll(document, "\n", "\r\n")} {
			_, err := Parse("f", []byte(text))
			if err == nil || !strings.HasPrefix(err.Error(), want) {
				t.Errorf("%q: %v, want %q", text, err, want)
			}
		}
	}
}
