package spelling

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestOrdinarySpellingsDoNotAllocate(t *testing.T) {
	const query = "pageSize=10&debug=0&q=a%20b"
	names := []string{"debug", "key"}
	var paths []string
	var read string
	assert.Zero(t, testing.AllocsPerRun(10, func() {
		paths, read = Readings("/files/a%20b", "@"), Query(query, names)
	}))
	assert.Nil(t, paths)
	assert.Equal(t, query, read)
	assert.Zero(t, testing.AllocsPerRun(10, func() { paths = RareReadings("/.well-known/a%20b/c%2Bd.tar.gz") }))
	assert.Nil(t, paths)
}
