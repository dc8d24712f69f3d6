package nginx_test

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// noImports makes the type checker see only what this package declares.
type noImports struct{}

func (noImports) Import(string) (*types.Package, error) { return nil, errors.ErrUnsupported }

// Each file uses only those that the comment at the top of nginx.go lists before it.
func TestFilesReadInOneOrder(t *testing.T) {
	names, err := filepath.Glob("*.go")
	require.NoError(t, err)
	fset, files, order := token.NewFileSet(), []*ast.File(nil), []string(nil)
	for _, name := range slices.DeleteFunc(names, func(name string) bool { return strings.HasSuffix(name, "_test.go") || name == "doc.go" }) {
		file, err := parser.ParseFile(fset, name, nil, parser.ParseComments)
		require.NoError(t, err)
		files = append(files, file)
		if name == "nginx.go" {
			order = strings.Fields(strings.ReplaceAll(file.Comments[0].Text(), ",", " "))
		}
	}
	info := &types.Info{Uses: make(map[*ast.Ident]types.Object)}
	config := types.Config{Importer: noImports{}, Error: func(error) {}}
	_, _ = config.Check("nginx", fset, files, info) // it lacks the imports

	fileOf := func(at token.Pos) string { return strings.TrimSuffix(fset.Position(at).Filename, ".go") }
	backwards := make(map[string]bool)
	for use, object := range info.Uses {
		user, owner := fileOf(use.Pos()), fileOf(object.Pos())
		if i := slices.Index(order, user); owner != "" && (i < 0 || slices.Index(order, owner) > i) {
			backwards[user+" uses "+object.Name()+" of "+owner] = true
		}
	}
	assert.Empty(t, slices.Sorted(maps.Keys(backwards)))
}
