// Package repo gives tests the files of this repository. They have to be in a folder beside it.
package repo

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// Module is the path of the main module.
const Module = "github.com/readdress/readdress"

var root, _ = filepath.Abs("../../..")

// Enter runs the rest of a test in the root of the repository. TestMain cannot do that for all
// tests: the go command would not notice, and would keep a cached result after a page has changed.
func Enter(t *testing.T) { t.Chdir(root) }

// Read calls Enter, and returns the text of a file.
func Read(t *testing.T, name string) string {
	t.Helper()
	Enter(t)
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// WithStderr adds what a command said to its exit status.
func WithStderr(err error) error {
	exit, ok := errors.AsType[*exec.ExitError](err)
	if ok {
		return errors.New(exit.Error() + "\n" + string(exit.Stderr))
	}
	return err
}
