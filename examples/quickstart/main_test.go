package main

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func read(t *testing.T, name string) string {
	text, err := os.ReadFile(name)
	require.NoError(t, err)
	return string(text)
}

func TestTheReadmeShowsTheOutput(t *testing.T) {
	var out strings.Builder
	require.NoError(t, demonstrate(&out))
	assert.Contains(t, read(t, "../../README.md"), "$ go run ./examples/quickstart\n"+out.String()+"```")
}

func TestTheReadmeHasTheSameProxy(t *testing.T) {
	statements := regexp.MustCompile(`(?s)\tqueryRules := .*?\thandler := .*?\n`).FindString(read(t, "main.go"))
	require.NotEmpty(t, statements)
	assert.Contains(t, read(t, "../../README.md"), statements)
}
