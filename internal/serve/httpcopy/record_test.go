package httpcopy

import (
	"net/http"
	"reflect"
	"testing"

	"github.com/stretchr/testify/assert"
)

// Each rewrite of a request allocates this much. If a new field needs the next class, measure that
// with BenchmarkHandler of rewritehttp before you try to save the room.
func TestRecordFitsItsSizeClass(t *testing.T) {
	const sizeClass, allocatorHeader, requestSize = 640, 8, 304
	own := reflect.TypeFor[Record]().Size() - reflect.TypeFor[http.Request]().Size() // which may grow with Go
	assert.LessOrEqual(t, int(own)+requestSize, sizeClass-allocatorHeader)
}
