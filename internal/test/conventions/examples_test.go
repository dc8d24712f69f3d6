package conventions_test

import (
	"go/doc"
	"go/parser"
	"go/token"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// pkg.go.dev shows an Example as a whole program only if its own file has all that it needs.
func TestReadersCanRunEveryExample(t *testing.T) {
	examples := 0
	for _, p := range packages(t) {
		names, err := filepath.Glob(filepath.Join(p.rel, "*_test.go"))
		require.NoError(t, err)
		for _, name := range names {
			file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments)
			require.NoError(t, err)
			for _, e := range doc.Examples(file) {
				examples++
				assert.NotNil(t, e.Play, "%s: Example%s has to be in a package _test, and use nothing from another file", name, e.Name)
			}
		}
	}
	assert.Positive(t, examples)
}
