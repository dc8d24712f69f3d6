package stored

// This file reads from the source what reflection cannot list: the constants of a type, and the
// implementations of an interface.

import (
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"sync"
	"testing"
)

const module = "github.com/readdress/readdress/"

// constantsOf returns the exported constants of a type of this module, by names such as "route.Exact".
func constantsOf(t testing.TB, of reflect.Type) map[string]constant.Value {
	found := map[string]constant.Value{}
	for _, object := range exportedBeside(t, of) {
		declared, isConstant := object.(*types.Const)
		if isConstant && declared.Type().String() == of.PkgPath()+"."+of.Name() {
			found[nameOf(object)] = declared.Val()
		}
	}
	return found
}

func isEqual(c constant.Value, v reflect.Value) bool {
	switch {
	case v.CanInt():
		return constant.Compare(c, token.EQL, constant.MakeInt64(v.Int()))
	case v.CanUint():
		return constant.Compare(c, token.EQL, constant.MakeUint64(v.Uint()))
	}
	return constant.StringVal(c) == v.String()
}

// implementationsOf returns the exported structs that implement an interface of this module in its own package.
func implementationsOf(t testing.TB, of reflect.Type) (names []string) {
	for _, object := range exportedBeside(t, of) {
		_, isStruct := object.Type().Underlying().(*types.Struct)
		_, isType := object.(*types.TypeName)
		wanted := object.Pkg().Scope().Lookup(of.Name()).Type().Underlying().(*types.Interface)
		if isType && isStruct && types.Implements(types.NewPointer(object.Type()), wanted) {
			names = append(names, nameOf(object))
		}
	}
	return names
}

func nameOf(object types.Object) string { return object.Pkg().Name() + "." + object.Name() }

// exports maps the path of a package that has been read to its exported objects.
var exports sync.Map

// exportedBeside returns what the package of a type exports, or nothing if it is not of this module.
func exportedBeside(t testing.TB, of reflect.Type) (objects []types.Object) {
	path := of.PkgPath()
	if !strings.HasPrefix(path, module) {
		return nil
	}
	if known, ok := exports.Load(path); ok {
		return known.([]types.Object)
	}
	scope := readPackage(t, path).Scope()
	for _, name := range scope.Names() {
		if token.IsExported(name) {
			objects = append(objects, scope.Lookup(name))
		}
	}
	exports.Store(path, objects)
	return objects
}

// readPackage leaves out the imports, which would take seconds, and ignores the errors that follow from that.
func readPackage(t testing.TB, path string) *types.Package {
	names, _ := filepath.Glob(filepath.Join(root(t), strings.TrimPrefix(path, module), "*.go"))
	positions := token.NewFileSet()
	var files []*ast.File
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(positions, name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
	}
	if len(files) == 0 {
		t.Fatalf("the source of %s is not below %s", path, root(t))
	}
	config := types.Config{IgnoreFuncBodies: true, Error: func(error) {}}
	checked, _ := config.Check(path, positions, files, nil)
	return checked
}

// root returns the folder of the module, as a path from that of the test.
func root(t testing.TB) string {
	const maxDepth = 10
	for depth := range maxDepth {
		folder := "./" + strings.Repeat("../", depth)
		_, err := os.Stat(folder + "go.mod")
		if err == nil {
			return folder
		}
	}
	t.Fatal("there is no go.mod above the test")
	return ""
}
