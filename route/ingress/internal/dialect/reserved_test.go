package dialect

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/controllers"
)

// Otherwise diff -harmless could exempt a guard.
func TestEveryGuardIsReserved(t *testing.T) {
	for key := range guards {
		assert.True(t, slices.ContainsFunc(controllers.Reserved, func(prefix string) bool { return strings.HasPrefix(key, prefix) }), key)
	}
}
