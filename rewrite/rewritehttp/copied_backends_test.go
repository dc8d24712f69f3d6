package rewritehttp_test

// The hard case of the handler in example_backends_test.go.

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/mounttest"
	"github.com/readdress/readdress/internal/test/tempdir"
	"github.com/readdress/readdress/rewrite"
)

func TestHandlerWithBackendsRemovesUploads(t *testing.T) {
	folder := t.TempDir()
	tempdir.Set(t, folder)
	files := func() int {
		list, err := os.ReadDir(folder)
		require.NoError(t, err)
		return len(list)
	}
	backend := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		require.NoError(t, r.ParseMultipartForm(mounttest.MaxMemory))
		fmt.Fprint(w, files())
	})
	r := httptest.NewRequest("POST", "/old", nil)
	mounttest.Upload(r)
	assert.Equal(t, "1", outcome(handlerWithBackends(rules(rewrite.Last(rewrite.SetPath("/new"))), []http.Handler{backend}), r))
	assert.Zero(t, files())
}
