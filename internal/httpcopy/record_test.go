package httpcopy

import (
	"reflect"
	"testing"

	"github.com/stretchr/testify/assert"
)

// Each rewrite of a request allocates this much. If a new field needs the next class, measure that
// with BenchmarkHandler of rewritehttp before you try to save the room.
func TestRecordFitsItsSizeClass(t *testing.T) {
	const sizeClass, allocatorHeader = 640, 8
	assert.LessOrEqual(t, int(reflect.TypeFor[Record]().Size()), sizeClass-allocatorHeader)
}
