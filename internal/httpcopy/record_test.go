package httpcopy

import (
	"reflect"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestRecordFitsItsSizeClass(t *testing.T) {
	const sizeClass, allocatorHeader = 576, 8
	assert.LessOrEqual(t, int(reflect.TypeFor[Record]().Size()), sizeClass-allocatorHeader)
}
