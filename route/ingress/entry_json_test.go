package ingress_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
)

// The loops end at the first value without a name, so they include future ones.
func TestJSONKeepsEveryPathTypeAndTest(t *testing.T) {
	var when route.Conditions
	for test := route.Equals; !strings.HasPrefix(test.String(), "Test("); test++ {
		when.Query = append(when.Query, route.Condition{Name: "a", Test: test})
	}
	for kind := route.Prefix; !strings.HasPrefix(kind.String(), "PathType("); kind++ {
		want := ingress.Entry{Pattern: route.Pattern{Path: "/users/{id}", Type: kind}, When: when}
		text, err := json.Marshal(want)
		require.NoError(t, err)
		var got ingress.Entry
		require.NoError(t, json.Unmarshal(text, &got))
		assert.Equal(t, want.Pattern, got.Pattern)
		assert.Equal(t, want.When, got.When)
	}
}
