package conventions_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/repo"
)

// rewording may look into a Detail, because it only says it in other words.
const rewording = "route/ingress/remedy.go"

// A Detail is for people, and its wording may change. Code may print it, copy it and add to it.
func TestNothingReadsDetail(t *testing.T) {
	repo.Enter(t)
	var files []goFile
	for _, p := range packages(t) {
		files = append(files, p.files...)
	}
	controller, _ := filepath.Glob("examples/controller/internal/controller/*.go") // the pattern is valid
	for _, name := range controller {
		if file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0); err != nil {
			t.Fatal(err)
		} else if !strings.HasSuffix(name, "_test.go") {
			files = append(files, goFile{name, file})
		}
	}
	for _, f := range files {
		if how := readsDetail(f.ast); how != "" && f.name != rewording {
			t.Errorf("%s %s a Detail: give the problem a field, or an Err from internal/faults/cause", f.name, how)
		}
	}
}

func TestReadsDetail(t *testing.T) {
	for statement, want := range map[string]string{
		`strings.Contains(p.Detail, "x")`:     "searches",
		`re.MatchString(prefix + p.Detail)`:   "searches",
		`p.Detail = r.Replace(p.Detail)`:      "searches",
		`_ = p.Detail[:3]`:                    "cuts",
		`_ = p.Detail == "x"`:                 "compares",
		`_ = p.Detail != ""`:                  "",
		`p.Detail += fmt.Sprint(d.Detail, 1)`: "",
	} {
		file, err := parser.ParseFile(token.NewFileSet(), "", "package p; func f() {"+statement+"}", 0)
		if err != nil {
			t.Fatal(err)
		}
		if got := readsDetail(file); got != want {
			t.Errorf("%s: got %q, want %q", statement, got, want)
		}
	}
}

// readsDetail says how a file looks into a field named Detail, or returns "".
func readsDetail(file *ast.File) (how string) {
	for n := range ast.Preorder(file) {
		switch n := n.(type) {
		case *ast.CallExpr:
			for _, arg := range n.Args {
				if searches(n.Fun) && hasDetail(arg) {
					return "searches"
				}
			}
		case *ast.SliceExpr:
			if hasDetail(n.X) {
				return "cuts"
			}
		case *ast.BinaryExpr:
			if text, ok := n.Y.(*ast.BasicLit); ok && text.Value != `""` && (n.Op == token.EQL || n.Op == token.NEQ) && hasDetail(n.X) {
				return "compares"
			}
		}
	}
	return ""
}

// searches reports whether a function is one of package strings, or a method of an expression
// or a replacer.
func searches(function ast.Expr) bool {
	f, ok := function.(*ast.SelectorExpr)
	if !ok {
		return false
	}
	pkg, _ := f.X.(*ast.Ident)
	name := f.Sel.Name
	return pkg != nil && pkg.Name == "strings" || strings.HasPrefix(name, "Match") || strings.HasPrefix(name, "Find") || strings.HasPrefix(name, "Replace")
}

func hasDetail(e ast.Expr) bool {
	for n := range ast.Preorder(e) {
		if field, ok := n.(*ast.SelectorExpr); ok && field.Sel.Name == "Detail" {
			return true
		}
	}
	return false
}
