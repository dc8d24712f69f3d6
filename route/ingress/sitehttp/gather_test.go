package sitehttp

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
)

type writeSizes chan int

func (w writeSizes) Write(p []byte) (int, error) { w <- len(p); return len(p), nil }

func TestGatherer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		writes, piece, start := make(writeSizes, 16), make([]byte, 16<<10), time.Now()
		g := newGatherer(writes, 12*16<<10)
		for range 10 {
			g.Write(piece)
		}
		assert.Equal(t, 128<<10, <-writes, "a full buffer")
		assert.Equal(t, 32<<10, <-writes, "the client pauses")
		g.Write(piece)
		g.Write(piece)
		assert.Equal(t, 32<<10, <-writes, "the end")
		assert.Equal(t, gatherDelay, time.Since(start))
	})
}
