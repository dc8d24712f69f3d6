package main

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestPrintable(t *testing.T) {
	assert.Equal(t, `/café?a=\u009b2J\u001b `+"\ufffd", printable("/café?a=\u009b2J\x1b \x9b"))
}
