package main

// This file cuts the Examples out of a package's tests. The other tests of the release
// use internal packages, and need not compile today.

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/doc"
	"go/parser"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// An examplePackage has the Examples of one folder that state their output, and the
// declarations that those use.
type examplePackage struct {
	dir      string
	examples []*doc.Example
	files    map[string][]byte
}

// A testFile is a file of an external test package.
type testFile struct {
	*ast.File
	name string
	text []byte
}

// exampleName returns a name such as rewrite/ExampleCompile.
func exampleName(dir string, e *doc.Example) string { return path.Join(dir, "Example"+e.Name) }

func extract(tree, dir string, isWanted func(name string) bool) (*examplePackage, error) {
	files, err := parseTests(filepath.Join(tree, dir))
	if err != nil {
		return nil, err
	}
	p := &examplePackage{dir: dir, files: make(map[string][]byte)}
	declared := make(map[string][]ast.Decl)
	for _, f := range files {
		p.examples = append(p.examples, doc.Examples(f.File)...)
		for _, d := range f.Decls {
			for _, name := range namesOf(d) {
				declared[name] = append(declared[name], d)
			}
		}
	}
	p.examples = slices.DeleteFunc(p.examples, func(e *doc.Example) bool {
		statesOutput := e.Output != "" || e.EmptyOutput
		return !statesOutput || !isWanted(exampleName(dir, e))
	})

	needed := make(map[ast.Decl]bool)
	var need func(name string)
	need = func(name string) {
		for _, d := range declared[name] {
			if !needed[d] {
				needed[d] = true
				for _, name := range freeNames(d) {
					need(name)
				}
			}
		}
	}
	for _, e := range p.examples {
		need("Example" + e.Name)
	}
	for _, f := range files {
		if text := f.only(dir, needed); text != nil {
			p.files[strings.TrimSuffix(f.name, "_test.go")+"_example.go"] = text
		}
	}
	return p, nil
}

func parseTests(dir string) (files []testFile, err error) {
	names, err := filepath.Glob(filepath.Join(dir, "*_test.go"))
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		f := testFile{name: filepath.Base(name)}
		if f.text, err = os.ReadFile(name); err != nil {
			return nil, err
		}
		if f.File, err = parser.ParseFile(token.NewFileSet(), name, f.text, parser.ParseComments); err != nil {
			return nil, err
		}
		if strings.HasSuffix(f.Name.Name, "_test") {
			files = append(files, f)
		}
	}
	return files, nil
}

// namesOf returns the names that d declares. A method goes with its type.
func namesOf(d ast.Decl) (names []string) {
	switch d := d.(type) {
	case *ast.FuncDecl:
		if d.Recv != nil {
			return freeNames(d.Recv.List[0].Type)
		}
		return []string{d.Name.Name}
	case *ast.GenDecl:
		for _, spec := range d.Specs {
			switch spec := spec.(type) {
			case *ast.TypeSpec:
				names = append(names, spec.Name.Name)
			case *ast.ValueSpec:
				for _, name := range spec.Names {
					names = append(names, name.Name)
				}
			}
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "_" })
}

// freeNames returns the names in n that may be imports or declarations of the package.
func freeNames(n ast.Node) (names []string) {
	var visit func(child ast.Node) bool
	visit = func(child ast.Node) bool {
		switch child := child.(type) {
		case *ast.SelectorExpr:
			ast.Inspect(child.X, visit)
			return false
		case *ast.Ident:
			// The parser resolves the names that are local to n.
			if o := child.Obj; o == nil || o.Pos() < n.Pos() || o.Pos() >= n.End() {
				names = append(names, child.Name)
			}
		}
		return true
	}
	ast.Inspect(n, visit)
	return names
}

// only returns the source of the needed declarations of f with their imports, or nil. The compiler's
// errors in it name the release's file, which is in dir, and its line.
func (f testFile) only(dir string, needed map[ast.Decl]bool) []byte {
	var used []string
	var body []byte
	for _, d := range f.Decls {
		if needed[d] {
			used = append(used, freeNames(d)...)
			line := 1 + bytes.Count(f.text[:d.Pos()-f.FileStart], []byte("\n"))
			body = fmt.Appendf(body, "//line %s:%d\n%s\n", path.Join(dir, f.name), line, f.source(d))
		}
	}
	if body == nil {
		return nil
	}
	head := "package examples\n"
	for _, spec := range f.Imports {
		name, _ := strconv.Unquote(spec.Path.Value) // the parser has checked it
		name = path.Base(strings.TrimSuffix(strings.TrimSuffix(name, "/v2"), "/v3"))
		if spec.Name != nil {
			name = spec.Name.Name
		}
		if slices.Contains(used, name) {
			head += "import " + name + " " + spec.Path.Value + "\n"
		}
	}
	return append([]byte(head), body...)
}

func (f testFile) source(n ast.Node) []byte { return f.text[n.Pos()-f.FileStart : n.End()-f.FileStart] }
