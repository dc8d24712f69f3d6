package lint

// SARIF 2.1.0, the format of code scanning services. Section numbers refer to
// https://docs.oasis-open.org/sarif/sarif/v2.1.0/sarif-v2.1.0.html.

import (
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"unicode/utf16"

	"github.com/readdress/readdress/cmd/readdress/internal/codes"
	"github.com/readdress/readdress/cmd/readdress/internal/term"
	"github.com/readdress/readdress/internal/decode/document"
	"github.com/readdress/readdress/route/ingress/manifests"
)

type jsonObject = map[string]any

// SARIF returns the log of a sorted list, to be encoded as JSON.
func SARIF(list []Diagnostic, all []codes.Code, version string) any {
	rules, results := []jsonObject{}, []jsonObject{} // null would mean that the run failed
	ruleIndex := make(map[string]int)
	var columns columnCounter
	for _, d := range list {
		if _, ok := ruleIndex[d.Code]; !ok {
			ruleIndex[d.Code] = len(rules)
			rules = append(rules, sarifRule(all, d.Code))
		}
		result := jsonObject{"ruleId": d.Code, "ruleIndex": ruleIndex[d.Code], "level": d.Level.String(), "message": sarifText(d.Message())}
		if d.At.File != "" {
			result["locations"] = []jsonObject{{"physicalLocation": sarifLocation(d.At, &columns)}}
		}
		results = append(results, result)
	}
	return jsonObject{
		"$schema": "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json",
		"version": "2.1.0",
		"runs": []jsonObject{{
			"tool":       jsonObject{"driver": jsonObject{"name": "readdress", "version": version, "rules": rules}},
			"columnKind": "utf16CodeUnits",
			"results":    results,
		}},
	}
}

func sarifRule(all []codes.Code, name string) jsonObject {
	c, err := codes.Find(all, name)
	if err != nil {
		return jsonObject{"id": name}
	}
	return jsonObject{"id": name, "shortDescription": sarifText(c.Summary()), "fullDescription": sarifText(c.Meaning), "help": sarifText("Fix: " + c.Fix)}
}

var (
	placeholderEscapes = strings.NewReplacer("{", "{{", "}", "}}")
	linkEscapes        = strings.NewReplacer(`\`, `\\`, "[", `\[`, "]", `\]`)
)

// sarifText returns a message without placeholders (3.11.5) or links (3.11.6).
func sarifText(s string) jsonObject {
	s = placeholderEscapes.Replace(term.Printable(s))
	if strings.Contains(s, "](") {
		s = linkEscapes.Replace(s)
	}
	return jsonObject{"text": s}
}

func sarifLocation(at manifests.Position, columns *columnCounter) jsonObject {
	uri := url.URL{Path: filepath.ToSlash(at.File)}
	if filepath.IsAbs(at.File) {
		uri.Scheme, uri.Path = "file", "/"+strings.TrimPrefix(uri.Path, "/")
	}
	location := jsonObject{"artifactLocation": jsonObject{"uri": uri.String()}}
	if at.Line > 0 {
		region := jsonObject{"startLine": at.Line}
		if column, ok := columns.convert(at); ok {
			region["startColumn"] = column
		}
		location["region"] = region
	}
	return location
}

// A columnCounter converts columns from bytes, which SARIF cannot express, to
// UTF-16. It continues from the last position to stay linear on long lines.
type columnCounter struct {
	file               string
	lines              []string
	line, bytes, units int
}

// convert reports false if the file cannot be read again, as with a pipe.
func (c *columnCounter) convert(at manifests.Position) (column int, ok bool) {
	if at.File != c.file {
		*c = columnCounter{file: at.File}
		if info, err := os.Stat(at.File); err == nil && info.Mode().IsRegular() && at.File != "-" {
			data, _ := os.ReadFile(at.File) // the finding is still useful without a column
			c.lines = document.Lines(data)
		}
	}
	if at.Line > len(c.lines) || at.Column-1 > len(c.lines[at.Line-1]) {
		return 0, false
	}
	if at.Line != c.line {
		c.line, c.bytes, c.units = at.Line, 0, 0
	}
	for _, r := range c.lines[at.Line-1][c.bytes : at.Column-1] {
		c.units += utf16.RuneLen(r)
	}
	c.bytes = at.Column - 1
	return c.units + 1, true
}
