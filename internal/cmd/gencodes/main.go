// Gencodes generates the catalogue that "readdress codes" prints. Run it at the
// top of the repository:
//
//	go run ./internal/cmd/gencodes
//
// It collects the string constants of type Code or WarningCode, which are
// documented in this form:
//
//	// CodeNoPath: a path is missing and defaults to "/". Fix: set the path.
//	CodeNoPath Code = "no-path"
//
// If several constants share a value, exactly one of them has the "Fix:".
//
// The catalogue is for users of the tool, so it names the flag where the comment names
// a field of the library. Paragraphs after the first are for Go callers and are left out.
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"log"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const output = "cmd/readdress/internal/codes/codes.json"

// prefixes are what the tool prepends to the codes of these packages.
var prefixes = map[string]string{"annotation": "annotation-", "visibility": "visibility-"}

// flags are the tool's flags for the fields that a fix can name.
var flags = map[string]string{
	"Options.Handled":       "-handled",
	"Options.Enforce":       "-enforce",
	"Options.RedirectHosts": "-allow-host",
	"Cluster.Classes":       "-class NAME=DIALECT",
}

// goName matches a name from the library's API, with its preposition.
var goName = regexp.MustCompile(`\b(?:in |with )?(?:dialects\.)?((?:\w*Options|Cluster|Problem|rewrite)\.[A-Z]\w*)`)

func nameFlags(fix string) string {
	return goName.ReplaceAllStringFunc(fix, func(phrase string) string {
		if flag, ok := flags[goName.FindStringSubmatch(phrase)[1]]; ok {
			return "with " + flag
		}
		return phrase
	})
}

type code struct {
	Name      string   `json:"code"`
	Meaning   string   `json:"meaning"`
	Fix       string   `json:"fix"`
	Constants []string `json:"constants,omitempty"`
}

func main() {
	log.SetFlags(0)
	log.SetPrefix("gencodes: ")
	data, err := generate(os.DirFS("."))
	if err != nil {
		log.Fatal(err)
	}
	if err := os.WriteFile(output, data, 0o644); err != nil {
		log.Fatal(err)
	}
}

// generate returns the catalogue of a source tree. It is sorted and has one
// field per line, so that changes to different codes merge without conflicts.
func generate(tree fs.FS) ([]byte, error) {
	codes := make(map[string]code)
	err := fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && name != "." && (d.Name() == "testdata" || d.Name()[0] == '.'):
			return fs.SkipDir
		case name == "examples":
			return fs.SkipDir // the tool cannot report their codes
		case path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go"):
			return nil
		case path.Dir(name) == "rewrite" || path.Dir(name) == "route":
			return nil // their codes label the steps of a trace and are not diagnostics
		}
		return collect(codes, tree, name)
	})
	if err != nil {
		return nil, err
	}
	var list []code
	for _, name := range slices.Sorted(maps.Keys(codes)) {
		if codes[name].Fix == "" {
			return nil, fmt.Errorf(`code %s is undocumented: give its constant the comment "NAME: meaning. Fix: remedy."`, name)
		}
		list = append(list, codes[name])
	}
	var out bytes.Buffer
	enc := json.NewEncoder(&out)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", "\t")
	err = enc.Encode(list)
	return out.Bytes(), err
}

// collect adds the codes that one file declares.
func collect(codes map[string]code, tree fs.FS, name string) error {
	src, err := fs.ReadFile(tree, name)
	if err != nil {
		return err
	}
	file, err := parser.ParseFile(token.NewFileSet(), name, src, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return err
	}
	for _, spec := range constants(file) {
		value, ok := codeValue(spec)
		if !ok {
			continue
		}
		value = prefixes[path.Dir(name)] + value
		c, ident := codes[value], spec.Names[0]
		c.Name = value
		if ident.IsExported() && !strings.Contains("/"+name, "/internal/") {
			c.Constants = append(c.Constants, file.Name.Name+"."+ident.Name)
		}
		paragraph, _, _ := strings.Cut(spec.Doc.Text(), "\n\n")
		doc, named := strings.CutPrefix(strings.Join(strings.Fields(paragraph), " "), ident.Name+": ")
		if meaning, fix, ok := strings.Cut(doc, " Fix: "); ok && named {
			if c.Fix != "" {
				return fmt.Errorf(`%s: code %s is documented twice: keep the "Fix:" on one constant`, name, value)
			}
			c.Meaning, c.Fix = meaning, nameFlags(fix)
			if m := goName.FindStringSubmatch(c.Meaning + " " + c.Fix); m != nil {
				return fmt.Errorf("%s: code %s names %s, for which the tool has no flag: move that to a second paragraph", name, value, m[1])
			}
		}
		codes[value] = c
	}
	return nil
}

// constants returns a file's top-level constants, each with its own doc comment.
func constants(file *ast.File) []*ast.ValueSpec {
	var list []*ast.ValueSpec
	for _, decl := range file.Decls {
		group, ok := decl.(*ast.GenDecl)
		if !ok || group.Tok != token.CONST {
			continue
		}
		for _, spec := range group.Specs {
			spec := spec.(*ast.ValueSpec)
			if !group.Lparen.IsValid() {
				spec.Doc = group.Doc
			}
			list = append(list, spec)
		}
	}
	return list
}

// codeValue returns the value of a constant that defines a code.
func codeValue(spec *ast.ValueSpec) (string, bool) {
	typ := spec.Type
	if qualified, ok := typ.(*ast.SelectorExpr); ok {
		typ = qualified.Sel
	}
	ident, ok := typ.(*ast.Ident)
	if !ok || ident.Name != "Code" && ident.Name != "WarningCode" || len(spec.Values) != 1 {
		return "", false
	}
	literal, ok := spec.Values[0].(*ast.BasicLit)
	if !ok {
		return "", false
	}
	value, err := strconv.Unquote(literal.Value)
	return value, err == nil
}
