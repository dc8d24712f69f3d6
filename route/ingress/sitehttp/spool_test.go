package sitehttp

import (
	"net/http"
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestFullDisk(t *testing.T) {
	full, err := os.OpenFile("/dev/full", os.O_WRONLY, 0)
	if err != nil {
		t.Skip(err)
	}
	s := spool{storage: newStorage(Buffers{}), file: full, unlinked: true}
	var failure *statusError
	s.write([]byte("a"))
	require.ErrorAs(t, s.full, &failure)
	assert.Equal(t, http.StatusInsufficientStorage, failure.status)
	assert.ErrorContains(t, failure, "no space left on device")
	kept := make([]byte, 2)
	n, err := s.readAt(kept, 0)
	require.NoError(t, err)
	assert.Equal(t, "a", string(kept[:n]), "the body can still be streamed")
	s.reset()
	assert.Zero(t, s.disk.used.Load())
}
