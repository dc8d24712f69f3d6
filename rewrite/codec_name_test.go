package rewrite_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

func ExampleNewAction() {
	words := strings.Fields("replace_path_prefix /api /v2")
	fmt.Println(rewrite.NewAction(words[0], words[1:]...))
	// Output: ReplacePathPrefix("/api", "/v2") <nil>
}

func TestNewActionRoundTrip(t *testing.T) {
	r := testseed.Rand(t, 1, 2)
	for range 1000 {
		want := rewritetest.Action(r)
		got, err := rewrite.NewAction(want.Op().String(), want.Args()...)
		require.NoError(t, err)
		require.True(t, got.Equal(want), "got %v, want %v", got, want)
	}
}

func TestNewActionErrors(t *testing.T) {
	for line, want := range map[string]string{
		"_":                       `unknown action "_"`,
		"Action{}":                "unknown action",
		"strip_prefix /a":         `unknown action "strip_prefix": write one of AddPathPrefix, AddQuery, `,
		"trim-path-prefix":        "TrimPathPrefix takes one or more strings",
		"setQuery a":              "SetQuery takes 2 (name, value)",
		"DROP_QUERY a":            "DropQuery takes no arguments",
		"strip_path_segments":     "StripPathSegments takes 1 (n)",
		"strip_path_segments two": `StripPathSegments: write a whole number`,
		"strip_path_segments /a":  `or TrimPathPrefix("prefix") to remove only a given prefix`,
	} {
		words := strings.Fields(line)
		action, err := rewrite.NewAction(words[0], words[1:]...)
		require.ErrorContains(t, err, want)
		require.Zero(t, action)
	}
}

func TestNewActionKeepsNoEmptyListOfArguments(t *testing.T) {
	fields := []string{"drop_query"}
	action, err := rewrite.NewAction(fields[0], fields[1:]...)
	assert.NoError(t, err)
	assert.Equal(t, rewrite.DropQuery(), action)
	assert.Nil(t, action.Args())
}
