package main

import (
	"log"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestTheSampleIsServed(t *testing.T) {
	list, err := load("redirects.csv")
	require.NoError(t, err)
	assert.NoError(t, list.Lint())
	w := httptest.NewRecorder()
	list.Handler(nil).ServeHTTP(w, httptest.NewRequest("GET", "/index.php?p=42", nil))
	assert.Equal(t, "/posts/hello", w.Header().Get("Location"))
}

func TestWarningsAreLoggedAndFaultsStopTheStart(t *testing.T) {
	var logged strings.Builder
	defer log.SetOutput(log.Writer())
	log.SetOutput(&logged)
	file := filepath.Join(t.TempDir(), "list.csv")

	require.NoError(t, os.WriteFile(file, []byte("/a/*.png,/b\n/c/*.png,/d"), 0o600))
	_, err := load(file)
	require.NoError(t, err)
	assert.Regexp(t, `^.+ line 1: .+ pattern.+\n.+ line 2: .+ pattern.+\n$`, logged.String())

	require.NoError(t, os.WriteFile(file, []byte("/a,/a"), 0o600))
	_, err = load(file)
	assert.ErrorContains(t, err, "list.csv has errors:\nline 1: the redirects from here never end")
}
