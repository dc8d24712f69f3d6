package main

import (
	"io/fs"
	"os"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

func TestCatalogueIsCurrent(t *testing.T) {
	repository := os.DirFS("../../..")
	files, err := generate(repository)
	require.NoError(t, err)
	for name, want := range files {
		got, err := fs.ReadFile(repository, name)
		require.NoError(t, err)
		if string(got) != string(want) {
			t.Errorf("%s is out of date: go run ./internal/cmd/gencodes", name)
		}
	}
}

func TestGenerate(t *testing.T) {
	documented := &fstest.MapFile{Data: []byte("package a\n// CodeX: it is\n// wrong. Fix: correct it.\nconst CodeX ingress.Code = \"x\" // traits: Quirk, Drops")}
	bare := &fstest.MapFile{Data: []byte("package b\nconst (\nCodeX Code = \"x\"\nAlias Code = CodeX\nOther = \"y\"\n)")}

	got, err := generate(fstest.MapFS{"a/a.go": documented, "b/b.go": bare, "internal/b/b.go": bare})
	require.NoError(t, err)
	require.JSONEq(t, `[{"code": "x", "meaning": "it is wrong.", "fix": "correct it.", "constants": ["a.CodeX", "b.CodeX"]}]`, string(got[output]))
	require.Contains(t, string(got[traitsOutput]), `"x": Quirk | Drops,`)

	_, err = generate(fstest.MapFS{"b/b.go": bare})
	require.ErrorContains(t, err, "code x is undocumented")

	_, err = generate(fstest.MapFS{"a/a.go": documented, "c/a.go": documented})
	require.ErrorContains(t, err, "code x is documented twice")
}
