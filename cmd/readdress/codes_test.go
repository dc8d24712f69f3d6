package main

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/cmd/readdress/internal/codes"
	"github.com/readdress/readdress/route/ingress/bfe"
)

// root is the top of the repository.
const root = "../.."

var update = flag.Bool("update", false, "rewrite golden files")

// listedCodes returns what "readdress codes -json" prints.
func listedCodes(t *testing.T) []codes.Code {
	t.Helper()
	var out bytes.Buffer
	require.Equal(t, exitOK, run(&environment{nil, &out, &out}, []string{"codes", "-json"}), out.String())
	var all []codes.Code
	require.NoError(t, json.Unmarshal(out.Bytes(), &all))
	require.NotEmpty(t, all)
	return all
}

// TestCodeExamples checks that the example shown for a code produces that code.
func TestCodeExamples(t *testing.T) {
	for _, c := range listedCodes(t) {
		t.Run(c.Name, func(t *testing.T) {
			require.NotEmpty(t, c.Example.Input, "add internal/codes/examples/%s.yaml", c.Name)
			if c.Example.Command == "" {
				return // a fragment of a program
			}
			name := regexp.QuoteMeta(c.Name)
			out := runExample(t, c.Example)
			assert.Regexp(t, `: `+name+`: |\[`+name+`\]\n`, out)
			if c.Example.Command != "bfe.Read" {
				assert.NotRegexp(t, `(Options|Cluster)\.[A-Z]`, out, "give the problem a Remedy")
			}
		})
	}
}

// runExample returns the diagnostics for an example.
func runExample(t *testing.T, e codes.Example) string {
	t.Helper()
	var out bytes.Buffer
	if e.Command == "bfe.Read" {
		_, problems := bfe.Read([]byte(e.Input), nil)
		for _, p := range problems {
			out.WriteString(p.Error() + "\n")
		}
		return out.String()
	}
	args := strings.Fields(e.Command)
	require.Equal(t, "readdress", args[0], "start the example with a comment such as '# readdress lint web.yaml'")
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile(args[len(args)-1], []byte(e.Input), 0o644))
	run(&environment{nil, &out, &out}, args[1:])
	return out.String()
}

func TestCodeExamplesAreUsed(t *testing.T) {
	all := listedCodes(t)
	files, err := os.ReadDir("internal/codes/examples")
	require.NoError(t, err)
	for _, f := range files {
		_, err := codes.Find(all, strings.TrimSuffix(f.Name(), filepath.Ext(f.Name())))
		assert.NoError(t, err, "remove %s, or run: go run ./internal/cmd/gencodes", f.Name())
	}
}
