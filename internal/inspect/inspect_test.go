package inspect

import (
	"fmt"
	"io"
	"testing"

	"github.com/stretchr/testify/assert"
)

type named struct{}

func (named) String() string { return "named" }

func TestFindChoosesByMethods(t *testing.T) {
	Register(struct{}{})
	Register(named{})
	assert.Equal(t, named{}, Find[fmt.Stringer]())
	assert.Panics(t, func() { Find[io.Reader]() })
}
