package main

// This file finds the changes to released types that alter what encoders write and read. Programs
// still compile with them, so apidiff reports none.

import (
	"bytes"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEncodings(t *testing.T) {
	encodingCheck.compare(t, encodingsOf(t, checkOut(t)), encodingsOf(t, top))
}

// encodingsOf describes the exported types of the library in a tree. A type has the names of its
// methods for encoding, and each of its fields has its tag.
func encodingsOf(t *testing.T, tree string) results {
	t.Helper()
	var stderr bytes.Buffer
	list := exec.CommandContext(t.Context(), "go", "list", "-export", "-deps", "-f", "{{.ImportPath}} {{.Export}}",
		"./annotation/...", "./rewrite/...", "./route/...", "./split/...", "./visibility/...")
	list.Dir, list.Stderr, list.Env = tree, &stderr, append(os.Environ(), "GOWORK=off")
	out, err := list.Output()
	require.NoError(t, err, stderr.String())
	exports := make(map[string]string)
	for line := range strings.Lines(string(out)) {
		path, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		exports[path] = file
	}

	imports := importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) })
	all := make(results)
	for path, file := range exports {
		dir, ours := strings.CutPrefix(path, module+"/")
		if !ours || file == "" || slices.Contains(strings.Split(dir, "/"), "internal") {
			continue
		}
		p, err := imports.Import(path)
		require.NoError(t, err)
		for _, name := range p.Scope().Names() {
			if declared, ok := p.Scope().Lookup(name).(*types.TypeName); ok && declared.Exported() {
				all[dir+"."+name] = encodingMethods(declared.Type())
				addTags(all, dir+"."+name, declared.Type())
			}
		}
	}
	require.NotEmpty(t, all)
	return all
}

// encodingMethod matches the methods that encoders and decoders look for.
var encodingMethod = regexp.MustCompile(`^(Marshal\w+|Unmarshal\w+|Append(Text|Binary)|Gob(Encode|Decode)|(Encode|Decode)Msg\w*|IsZero|Scan)$`)

// encodingMethods includes those that the type inherits.
func encodingMethods(t types.Type) string {
	var names []string
	for method := range types.NewMethodSet(types.NewPointer(t)).Methods() {
		if name := method.Obj().Name(); encodingMethod.MatchString(name) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}

// addTags adds the fields of a struct, and those of the structs in it that have no exported name.
func addTags(all results, name string, t types.Type) {
	fields, ok := t.Underlying().(*types.Struct)
	if !ok {
		return
	}
	for i := range fields.NumFields() {
		f := fields.Field(i)
		if f.Exported() {
			all[name+"."+f.Name()] = fields.Tag(i)
		}
		switch named, isNamed := types.Unalias(f.Type()).(*types.Named); {
		case isNamed && named.Obj().Exported():
		case f.Embedded():
			addTags(all, name, f.Type())
		case f.Exported():
			addTags(all, name+"."+f.Name(), f.Type())
		}
	}
}
